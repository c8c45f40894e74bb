"""SWIM on the real engine: its rules, recovery, profiles, checkers, outcome and layer."""

import collections
import csv
import json
import re
import unittest

from membership_support import crash, outcome, restart, scenario, simulate
from support import CHECK_FAILED, OK, USAGE, CliTest

STRICT = {"membership_accuracy": {"mode": "strict"}}
PARTITION = {"link": "partition", "between": ["member[0..3]", "member[4..9]"], "from": "5s", "until": "200s"}


def accuser(**options):
    return {"behaviour": "false_suspicion", "agents": "member[1]", "victims": ["member[2]"], **options}


def records(document, name):
    return [(event["t"] / 1e9, event["agent"], event["record"])
            for event in simulate(document, containing=f'"record":{{"name":"{name}"')["events"]]


def sent(document, kind):
    return [event for event in simulate(document, containing=f'"kind":"{kind}')["events"] if event["event"] == "sent"]


class Rules(unittest.TestCase):
    def test_indirect_probes_bridge_a_broken_pair(self):
        cut = [{"link": "loss", "probability": "100%", "between": ["member[0]", "member[1]"]}]
        self.assertEqual(0, outcome(scenario(6, 30, cut))["failed_probes"])
        self.assertGreater(outcome(scenario(6, 30, cut, indirect_probes=0))["false_suspicions"], 0)

    def test_the_fallback_ping_passes_a_firewall_that_drops_datagrams(self):
        datagrams = ["swim_ping", "swim_ack", "swim_ping_request", "swim_nack", "swim_gossip"]
        firewall = [{"link": "partition", "agents": "member[2]", "kinds": datagrams}]
        self.assertEqual(0, outcome(scenario(3, 60, firewall))["failed_probes"])
        self.assertGreater(outcome(scenario(3, 60, firewall, fallback_ping=False))["false_deaths"], 0)

    def test_each_member_sends_an_update_a_limited_number_of_times(self):
        copies = collections.Counter()
        for event in sent(scenario(12, 28, [crash(5, 1)]), "swim_"):
            copies[event["agent"]] += sum(update["state"] == 2 for update in event["body"]["updates"]["entries"])
        self.assertEqual({member: 0 if member == 5 else 8 for member in range(12)}, dict(copies))

    def test_a_packet_stays_within_its_size(self):
        events = sent(scenario(60, 12, [crash("30..59", 1)], packet_size="400B", reconnect_interval="0s"), "swim_")
        header = min(event["bytes"] for event in events if event["kind"] == "swim_ack") - 16
        self.assertTrue(400 - 64 < max(event["bytes"] for event in events) - header <= 400)

    def test_a_full_exchange_has_the_size_of_the_whole_list_and_a_scaled_interval(self):
        events = sent(scenario(70, 220, [restart(3, 5, 30)], reconnect_interval="0s"), "swim_exchange")
        periodic = [event for event in events if not event["body"]["join"]]
        self.assertEqual(1, len({event["bytes"] for event in periodic}))
        self.assertTrue(70 * 64 < periodic[0]["bytes"] < 71 * 64)
        self.assertEqual({1}, {len(event["body"]["updates"]["entries"]) for event in periodic})
        first, second = [event["t"] for event in periodic if event["agent"] == 0 and not event["body"]["reply"]]
        self.assertEqual(90e9, second - first)

    def test_gossip_reaches_the_recently_dead_only(self):
        def gossip_to_first(second_crash):
            events = sent(scenario(5, second_crash + 15, [crash(0, 1), crash(1, second_crash)]), "swim_gossip")
            return sum(event["to"] == 0 and event["t"] > second_crash * 1e9 for event in events)
        self.assertGreater(gossip_to_first(15), 0)
        self.assertEqual(0, gossip_to_first(60))

    def test_missing_nacks_slow_a_member_down_and_nacks_do_not(self):
        def probe_gaps(fault):
            pings = sent(scenario(12, 60, [fault], probe_timeout="200ms", suspicion_timeout="1h"), 'swim_ping"')
            times = [event["t"] for event in pings if event["agent"] == 0 and event["body"]["begins_probe"]]
            return [round((later - earlier) / 1e9) for earlier, later in zip(times, times[1:])]
        self.assertEqual([1, 4, 7, 8, 8], probe_gaps({"link": "loss", "probability": "100%", "receivers": "member[0]"})[:5])
        self.assertEqual({1}, set(probe_gaps(crash(5, 0))))

    def test_lifeguard_keeps_a_member_with_a_bad_link_from_accusing_others(self):
        bad = [{"link": "loss", "probability": "85%", "receivers": "member[0]"}]
        with_it = outcome(scenario(20, 200, bad))
        without = outcome(scenario(20, 200, bad, health_max_multiplier=1, suspicion_max_multiplier=1))
        self.assertLess(2 * with_it["false_deaths"], without["false_deaths"])

    def test_executors_and_threads_agree(self):
        faults = [crash(1, 2), restart(2, 3, 20), {"link": "loss", "probability": "5%"}, {**accuser(), "agents": "member[3]"}]
        document = scenario(40, 30, faults, ["failure_detection", STRICT])
        runs = [simulate(document, "--set", f"executor={executor}", "--threads", threads)
                for executor, threads in (("exact", "1"), ("windowed", "1"), ("windowed", "2"))]
        self.assertEqual(1, len({json.dumps([run["fingerprint"], run["outcome"], run["checks"]]) for run in runs}))


class Recovery(unittest.TestCase):
    CHECKS = [{"failure_detection": {"within": "30s"}}, {"membership_accuracy": {"mode": "strict", "within": "5s"}}]

    def test_a_member_rejoins_and_learns_what_it_missed(self):
        absences = {"lost": [restart(2, 5, 100)], "kept": [restart(2, 5, 100, "kept")], "outage": []}
        for name, faults in absences.items():
            with self.subTest(name):
                document = scenario(12, 104, faults + [crash(7, 20)], self.CHECKS, reconnect_interval="0s")
                document["outages"] = [{"host": "host-2", "at": "5s", "until": "100s"}] * (not faults)
                report = simulate(document)
                self.assertEqual(("pass", []), (report["verdict"], report["warnings"]))
                result = report["outcome"]["membership"]
                self.assertEqual((1, 0, 0), (result["rejoin_ns"]["count"], result["false_deaths"], result["false_suspicions"]))
                self.assertEqual(1, result["series"][-1]["listed_dead"])

    def test_a_second_restart_overtakes_the_first_incarnation(self):
        refuted = records(scenario(8, 70, [restart(2, 5, 25), restart(2, 35, 60)]), "claim_refuted")
        self.assertEqual([(2, 1), (2, 2)], [(agent, record["incarnation"]) for _, agent, record in refuted])

    def test_a_lost_join_is_repeated(self):
        lost = {"link": "loss", "probability": "100%", "kinds": ["swim_exchange"], "until": "102s"}
        result = outcome(scenario(8, 106, [restart(2, 5, 100), lost], exchange_interval="0s", reconnect_interval="0s"))
        self.assertEqual((1, 0), (result["rejoin_ns"]["count"], result["live_listed_dead_at_end"]))

    def test_a_paused_member_is_detected_and_rejoins(self):
        pause = {"behaviour": "pause", "agents": "member[2]", "from": "5s", "until": "70s"}
        report = simulate(scenario(8, 80, [pause], self.CHECKS))
        self.assertEqual("pass", report["verdict"])
        self.assertEqual([1, 1], [work["completed"] for work in report["work"].values()])

    def test_a_long_partition_heals_only_by_reconnecting(self):
        document = {**scenario(10, 600, [PARTITION], ["membership_accuracy"]), "heal_at": "200s"}
        report = simulate(document)
        self.assertEqual(("pass", 10), (report["verdict"], report["work"]["rejoins"]["completed"]))
        report = simulate(document, "--set", "agents.member.swim.reconnect_interval=0s")
        self.assertRegex(report["checks"][0]["detail"], r"listed member\[\d\] as dead from .* after `heal_at`")
        self.assertIn("`reconnect_interval`", " ".join(report["causes"]))

    def test_groups_of_one_and_two(self):
        self.assertEqual(0, outcome(scenario(1, 70, [restart(0, 5, 6)]))["messages"])
        result = outcome(scenario(2, 70, [restart(0, 5, 60)]))
        self.assertEqual((1, 1), (result["detected"], result["rejoin_ns"]["count"]))


class Profiles(CliTest):
    def resolved(self, *options, **arguments):
        report = simulate(scenario(20, 300, **arguments))
        return [re.search(rf"^ +{option}: (.*)$", report["resolved"], re.M).group(1) for option in options], report["warnings"]

    def test_the_profile_follows_the_round_trip(self):
        for latency, wanted in (("50ms", ["lan", "1s", "500ms"]), ("70ms", ["wan", "5s", "3s"]), ("1s", ["wan", "13s", "4100ms"])):
            self.assertEqual((wanted, []), self.resolved("profile", "probe_interval", "probe_timeout", latency=latency))
            self.assertEqual(0, outcome(scenario(20, 100, latency=latency))["failed_probes"])

    def test_a_chosen_profile_stays_and_the_run_names_the_option(self):
        values, warnings = self.resolved("probe_timeout", latency="200ms", profile="lan")
        self.assertEqual(["500ms"], values)
        self.assertIn("`agents.member.swim.probe_timeout` is 500ms, but it needs at least 810ms", warnings[0])

    def test_one_probe_timer_adjusts_the_other(self):
        self.assertEqual((["100ms"], []), self.resolved("probe_timeout", probe_interval="200ms"))
        self.assertEqual((["4s"], []), self.resolved("probe_interval", probe_timeout="2s"))

    def test_the_paper_uses_probe_messages_only(self):
        # 3 ceil(ln 21) = 12
        self.assertEqual((["12", "24s"], []), self.resolved("transmissions", "suspicion_timeout", profile="paper"))
        report = simulate(scenario(20, 100, [crash(3, 5)], ["failure_detection"], profile="paper"))
        self.assertEqual({"swim_ping", "swim_ack", "swim_ping_request"}, set(report["metrics"]["messages_by_kind"]))
        failure, = report["outcome"]["membership"]["detections"]
        self.assertEqual(24e9, failure["first_declaration_ns"] - failure["first_suspicion_ns"])
        self.assertIsNotNone(failure["all_informed_ns"])

    def test_the_recorded_scenario_reproduces_the_run(self):
        for profile in ("automatic", "paper"):
            report = simulate(scenario(8, 60, [crash(3, 5)], latency="400ms", profile=profile))
            self.assertEqual(report["fingerprint"], self.run_json(self.write("again.yaml", report["resolved"]))["fingerprint"])

    def test_bad_options_are_errors(self):
        for document, message in (
                (scenario(4, 1, probe_timeout="1s", probe_interval="1s"), "expected less than `probe_interval`"),
                (scenario(4, 1, transmissions=0), "expected 1 to 10000"),
                (scenario(4, 1, entry_size="12B"), "13B"),
                (scenario(4, 1, entry_size="1KiB", packet_size="100B"), "expected at least 1044B"),
                (scenario(4, 1, packet_size="83B"), "expected at least 84B"),
                (scenario(4, 1, profile="wann"), "`wan`"),
                (scenario(4, 1, [accuser(victims=["member[4]"])]), "there is no agent `member[4]`")):
            error = self.expect(USAGE, self.conclave("run", self.write("bad.yaml", json.dumps(document)))).stderr
            self.assertRegex(error, r"bad\.yaml:1:\d+")
            self.assertIn(message, error)


class Checks(unittest.TestCase):
    def test_the_deadline_of_a_detection_is_exact(self):
        took = outcome(scenario(10, 30, [crash(3, 5)]))["all_informed_ns"]["max"]
        in_time, late = (simulate(scenario(10, 30, [crash(3, 5)], [{"failure_detection": {"within": f"{within}ns"}}]))
                         for within in (took, took - 1))
        self.assertEqual(("pass", "fail"), (in_time["verdict"], late["verdict"]))
        self.assertRegex(late["checks"][0]["detail"], r"member\[3\] went down at 5.000 s.* listed it as dead only at")

    def test_the_deadline_of_a_rejoin_is_exact(self):
        faults = [restart(3, 5, 25)]
        took = outcome(scenario(10, 30, faults))["rejoin_ns"]["max"]
        verdicts = [simulate(scenario(10, 30, faults, [{"membership_accuracy": {"within": f"{within}ns"}}]))["verdict"]
                    for within in (took, took - 1)]
        self.assertEqual(["pass", "fail"], verdicts)

    def test_the_default_deadline_fails_a_detector_without_dissemination(self):
        deaf = scenario(100, 90, [crash(3, 1)], ["failure_detection"], gossip_fanout=0, transmissions=1)
        self.assertIn("the deadline was 80.000 s, 79 s after that", simulate(deaf)["checks"][0]["detail"])

    def test_a_crash_near_the_end_is_open_work(self):
        report = simulate(scenario(10, 30, [crash(2, 1), crash(3, 28)], ["failure_detection", STRICT]))
        self.assertEqual(("pass", 1), (report["verdict"], report["work"]["detections"]["open"]))
        self.assertIn("member[3] went down 2 s before the end", report["causes"][0])
        self.assertRegex(report["checks"][0]["detail"], "^1 of 2 failures detected by all")
        self.assertIn("`failure_detection`: 1 failure could not be judged, because the run ended before the deadline",
                      report["warnings"])

    def test_a_check_that_judges_no_failure_is_vacuous(self):
        for reason, faults, options in (("no live member was left", [crash("0..4", 5)], {}),
                                        ("the run ended before the deadline", [crash(3, 5)], {"suspicion_timeout": "1000s"}),
                                        ("1 failure ended before the deadline", [restart(3, 5, 6)], {})):
            with self.subTest(reason):
                document = scenario(5, 200, faults, ["failure_detection", STRICT], **options)
                self.assertEqual("vacuous", simulate(document)["checks"][0]["state"])
                detection, accuracy = simulate({**document, "promised_checks": False})["checks"]  # only a promise needs no case
                self.assertEqual(("fail", 0), (detection["verdict"], detection["judged"]))
                self.assertIn(reason, detection["detail"])
                self.assertRegex(accuracy["detail"], "none listed as dead while up$")

    def test_only_heal_at_postpones_a_given_deadline(self):
        cut = {"link": "partition", "between": ["member[8]", "member[9]"]}
        checks = [{"failure_detection": {"within": "2s"}}]
        self.assertIn("the deadline was 7.000 s", simulate(scenario(10, 60, [crash(3, 5), cut], checks))["checks"][0]["detail"])
        report = simulate({**scenario(10, 60, [crash(3, 5), cut], checks), "heal_at": "30s"})
        self.assertEqual(("pass", []), (report["verdict"], report["warnings"]))
        self.assertIn("was extended to count from `heal_at`", report["checks"][0]["detail"])
        report = simulate(scenario(10, 100, [PARTITION], [{"membership_accuracy": {"within": "40s"}}]))
        self.assertIn("set `heal_at` to the end of the partition", report["checks"][0]["detail"])

    def test_an_unrelated_cut_does_not_postpone_the_default_deadline(self):
        for sides in (["member[8]", "member[9]"], ["member[3]", "member[4..99]"]):
            with self.subTest(sides):
                faults = [crash(3, 1), {"link": "partition", "between": sides, "from": "1s"}]
                deaf = scenario(100, 90, faults, ["failure_detection"], gossip_fanout=0, transmissions=1)
                self.assertIn("the deadline was 80.000 s, 79 s after that", simulate(deaf)["checks"][0]["detail"])

    def test_the_default_deadline_counts_from_the_end_of_a_partition(self):
        report = simulate(scenario(10, 700, [{**PARTITION, "until": "500s"}], ["membership_accuracy"]))
        self.assertEqual(("pass", []), (report["verdict"], report["warnings"]))
        self.assertIn("was extended to count from `heal_at`, at 500.000 s", report["checks"][0]["detail"])

    def test_a_permanent_partition_extends_the_default_deadline_with_a_warning(self):
        """The members of one side are wrongly listed as dead until they crash."""
        cut = {key: value for key, value in PARTITION.items() if key != "until"}
        report = simulate(scenario(10, 700, [cut, crash("0..3", 500)], ["membership_accuracy"]))
        self.assertEqual("pass", report["verdict"])
        for text in (report["checks"][0]["detail"], *report["warnings"][:1]):
            self.assertIn("was extended to count from a message that a partition", text)
        self.assertEqual(1, len(report["warnings"]))

    def test_a_partition_breaks_strict_accuracy(self):
        checks = ["failure_detection", STRICT]
        report = simulate(scenario(10, 700, [PARTITION, crash(0, 3)], checks))
        self.assertEqual(["pass", "fail"], [check["verdict"] for check in report["checks"]])
        self.assertIn("no refutation arrived in time", report["checks"][1]["detail"])

    def test_a_pause_counts_from_its_planned_start(self):
        pause = {"behaviour": "pause", "agents": "member[1]", "from": "5s", "until": "100s"}
        document = scenario(2, 120, [pause], profile="wan")
        (declared, _, _), = records(document, "member_dead")
        failure, = outcome(document)["detections"]
        self.assertEqual((5e9, 95e9), (failure["down_at_ns"], failure["restart_ns"]))
        self.assertAlmostEqual(declared - 5, failure["all_informed_ns"] / 1e9)
        document["checks"] = [{"failure_detection": {"within": f"{failure['all_informed_ns'] - 1}ns"}}]
        self.assertIn("member[1] went down at 5.000 s", simulate(document)["checks"][0]["detail"])

    def test_a_member_that_all_still_list_as_dead_is_detected_at_once(self):
        report = simulate(scenario(6, 50, [restart(2, 5, 30), restart(2, 30.0001, 45, "kept")], ["failure_detection"]))
        result = report["outcome"]["membership"]
        self.assertEqual((2, 2, 0), (result["failures"], result["detected"], result["detections"][1]["all_informed_ns"]))
        self.assertRegex(report["checks"][0]["detail"], "^2 of 2 failures detected by all")

    def test_false_suspicions_are_refuted_and_false_deaths_are_counted(self):
        report = simulate(scenario(10, 30, [accuser(until="18s", accusers=3)], [STRICT]))
        result = report["outcome"]["membership"]
        self.assertEqual(("pass", 4, 4, 0),
                         (report["verdict"], result["false_suspicions"], result["refutations"], result["false_deaths"]))
        report = simulate(scenario(10, 30, [accuser(until="18s", claim="dead")], [STRICT]))
        self.assertIn("the claim came from member[1]", report["checks"][0]["detail"])
        result = report["outcome"]["membership"]
        self.assertEqual((4, 0), (result["false_deaths"], result["live_listed_dead_at_end"]))


class Results(CliTest):
    def test_the_outcome_matches_the_trace_and_the_metrics(self):
        document = scenario(10, 30, [crash(3, 5), accuser(until="1s")])
        report = simulate(document)
        result = report["outcome"]["membership"]
        self.assertEqual(report["metrics"]["messages_sent"], result["messages"])
        self.assertEqual(report["metrics"]["bytes_sent"], result["bytes"])
        self.assertAlmostEqual(result["messages"] / (9 * 30 + 5), result["messages_per_member_period"], delta=0.02)
        deaths = [time for time, agent, _ in records(document, "member_dead") if agent != 1]
        self.assertAlmostEqual(min(deaths) - 5, result["first_declaration_ns"]["mean"] / 1e9)
        self.assertAlmostEqual(max(deaths) - 5, result["all_informed_ns"]["mean"] / 1e9)
        levels = [(step["down"], step["listed_dead"]) for step in result["series"]]
        self.assertEqual([(0, 0), (1, 0), (1, 1)], [levels[3], levels[6], levels[-1]])

    def test_a_sweep_reads_the_outcome(self):
        self.write("base.yaml", json.dumps(scenario(10, 40, [crash(3, 5)], suspicion_multiplier=4)))
        self.write("sweep.yaml", json.dumps({
            "scenario": "base.yaml", "parameters": [{"grid": {"agents.member.swim.suspicion_timeout": ["2s", "12s"]}}],
            "repetitions": 1, "metrics": {"informed": "outcome.membership.all_informed_ns.mean"}}))
        self.expect(OK, self.conclave("sweep", "run", "sweep.yaml"))
        exported = self.expect(OK, self.conclave("sweep", "export", "sweep.yaml")).stdout
        short, long = (float(row["value"]) for row in csv.DictReader(exported.splitlines()) if row["metric"] == "informed")
        self.assertAlmostEqual(10e9, long - short, delta=3e9)

    def test_a_sweep_tells_an_empty_metric_from_a_misspelt_one(self):
        self.write("base.yaml", json.dumps(scenario(4, 5)))
        self.write("sweep.yaml", "scenario: base.yaml\nrepetitions: 1\nmetrics: { rejoin: outcome.membership.rejoin_ns.mean }\n")
        error = self.expect(CHECK_FAILED, self.conclave("sweep", "run", "sweep.yaml")).stderr
        self.assertIn("`outcome.membership.rejoin_ns.mean` exists, but is null", error)
        self.assertNotIn("did you mean", error)


LISTENER = '''
import conclave

Notice = conclave.built_in("membership_notice")


@conclave.event(name="noticed")
class Noticed:
    member: conclave.AgentId
    state: str


@conclave.protocol("listener", family="any")
class Listener(conclave.Agent):
    """reports its notices"""
    def on_start(self):
        self.broadcast(Notice(member=0, state="forged"))

    def on_message(self, sender, notice):
        assert sender == self.id
        self.emit(Noticed(notice.member, notice.state))
'''


GUESSER = '''
import conclave


@conclave.protocol("guesser", family="membership")
class Guesser(conclave.Agent):
    """lists member 2 as dead after 10 s"""
    def on_start(self):
        self.set_timer("guess", 10)

    def on_timer(self, key):
        self.emit(conclave.built_in("member_dead")(member=2, incarnation=0, accuser=self.id))
'''


class OwnProtocol(CliTest):
    def test_is_checked_by_its_events(self):
        for crashed, verdicts in ((2, ["pass", "pass"]), (3, ["fail", "fail"])):
            document = scenario(4, 30, [crash(crashed, 5)], [{"failure_detection": {"within": "6s"}}, STRICT])
            document["python"] = [str(self.write("guesser.py", GUESSER))]
            document["agents"] = [{"group": "member", "count": 4, "stack": ["guesser"]}]
            checks = {check["name"]: check["verdict"] for check in simulate(document)["checks"]}
            self.assertEqual(verdicts, [checks["failure_detection"], checks["membership_accuracy"]])


class Layer(CliTest):
    def test_the_inner_protocol_hears_each_change_and_nothing_else(self):
        document = {**scenario(4, 40, [restart(2, 5, 30, "kept")]), "python": [str(self.write("listener.py", LISTENER))]}
        document["agents"] = [{"group": "member", "count": 4, "stack": ["swim_layer", "listener"]}]
        noticed = collections.defaultdict(list)
        for _, agent, record in records(document, "noticed"):
            noticed[agent].append((record["member"], record["state"]))
        self.assertEqual(dict.fromkeys((0, 1, 3), [(2, "suspect"), (2, "dead"), (2, "alive")]), noticed)

    def test_beside_a_delivery_layer(self):
        for stack, options in ((["swim_layer", "exactly_once", "traffic"], {"notify": False}),
                               (["exactly_once", "swim_layer", "traffic"], {})):
            document = scenario(4, 60, [restart(2, 5, 30, "kept")], ["failure_detection", STRICT, "no_duplication"])
            document["agents"] = [{"group": "member", "count": 4, "stack": stack, "swim_layer": options,
                                   "workload": {"requests": 3, "every": "1s"}}]
            report = simulate(document, containing='"delivery_refused"')
            self.assertEqual(("pass", []), (report["verdict"], report["events"]))
            self.assertEqual(1, report["work"]["rejoins"]["completed"])


if __name__ == "__main__":
    unittest.main()
