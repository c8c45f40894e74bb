"""Mysticeti: its known latency, the decision rules, fetching, garbage collection and the validators' own transactions."""

import collections
import json
import sys
import unittest

from consensus_support import ConsensusTest, scenario
from sizes import in_both_sizes, sample
from support import CHECK_FAILED, PROGRAM, PROJECT, USAGE

sys.path.insert(0, str(PROJECT / "analysis"))
import mysticeti_latency  # noqa: E402

DELTA = 10_000_000  # from host to host, in ns
INSTANT = {"latency": "5ms", "bandwidth": "1000000Gbps"}  # a block takes under 1 ns on a link
BUSY = {"requests": 40, "every": "10ms"}
SESSIONS = {"outstanding": 16}


def mysticeti(n, workload, **more):
    content = scenario("mysticeti", n, workload, **more)
    content["checks"] += ["integrity"]
    return content


def generating(n, workload, options=None, **sections):
    """Validators with a workload of their own, and no clients."""
    content = mysticeti(n, None, options=options, **sections)
    content["agents"] = [{**content["agents"][0], "workload": workload}]
    return content


class MysticetiTest(ConsensusTest):
    def traced(self, content):
        """The emitted records by name, each with its `t` and `agent`."""
        self.result = self.run_json(self.write("s.yaml", json.dumps(content)), "--trace", "--out", self.folder / "traced")
        records = collections.defaultdict(list)
        for line in (self.folder / "traced/trace.jsonl").read_text().splitlines():
            if '"emitted"' in line:
                event = json.loads(line)
                records[event["record"]["name"]].append({**event["record"], "t": event["t"], "agent": event["agent"]})
        return records


class KnownAnswers(MysticetiTest):
    def test_a_leader_is_committed_after_three_delays_and_a_round_takes_one(self):
        for n in (4, 7):
            with self.subTest(n):
                records = self.traced(mysticeti(n, BUSY, client=SESSIONS, star=INSTANT))
                proposed = {each["sequence"]: each["t"] for each in records["proposed"]}
                steady = [each for each in records["decided"] if each["view"] > 1]  # one validator starts round 1 alone
                self.assertGreater(len(steady), 70 * n)
                self.assertEqual({3}, {round((each["t"] - proposed[each["sequence"]]) / DELTA, 4) for each in steady})
                made = [each["t"] for each in records["dag_block_made"] if each["agent"] == 0 and each["round"] > 1]
                self.assertEqual({1}, {round((later - earlier) / DELTA, 4) for earlier, later in zip(made, made[1:])})
                self.assertEqual({True}, {each["committed"] and each["direct"] for each in records["dag_leader_decided"]})

    def test_slot_i_of_round_r_belongs_to_r_plus_i(self):
        for options, shift, slots in (({}, 0, 2), ({"leaders_per_round": 3, "first_leader": 4}, 3, 3)):
            for each in self.traced(mysticeti(7, {"requests": 3}, options=options))["dag_leader_decided"]:
                self.assertEqual((each["round"] + shift + (each["sequence"] - 1) % slots) % 7, each["leader"])

    def test_a_round_costs_one_block_from_each_to_each_and_an_idle_group_nothing(self):
        result = self.complete(mysticeti(7, {"requests": 3, "every": "10s"}))
        rounds = result["consensus"]["highest_view"]
        self.assertLessEqual(rounds, 3 * 5)
        self.assertEqual({"request": 3, "reply": 3 * 7, "mysticeti_block": rounds * 7 * 6}, result["sent"])

    @in_both_sizes
    def test_the_measured_medians_on_aws(self):
        for setting in sample(((10, 2), (7, 2)), 2, 1):  # the manual's table has the 49 validators as well
            measured = mysticeti_latency.MEASURED_MS[setting][0]
            self.assertAlmostEqual(measured, mysticeti_latency.simulated_ms(PROGRAM, *setting, 8)[0], delta=0.2 * measured)

    def test_percentiles_are_interpolated_in_the_buckets_of_the_authors(self):
        latencies = [200] * 20 + [260] * 60 + [510] * 20
        self.assertEqual([375, 625, 737.5], [mysticeti_latency.interpolated_percentile(latencies, each) for each in (50, 90, 99)])


class Faults(MysticetiTest):
    def test_crashed_leaders_are_skipped_and_cost_one_timeout_in_all(self):
        faults = [{"behaviour": "crash", "agents": agents, "at": "0s"} for agents in ("replica[2]", "replica[5]")]
        records = self.traced(mysticeti(7, BUSY, client={"ask": "all", **SESSIONS}, star=INSTANT, faults=faults))
        self.assertEqual(40, len(records["request_completed"]))
        self.assertEqual([0, 1, 3, 4, 6], sorted(each["agent"] for each in records["phase_timed_out"]))
        for each in records["dag_leader_decided"]:
            self.assertEqual((each["leader"] not in (2, 5), True), (each["committed"], each["direct"]))

    def test_a_leader_that_half_of_the_validators_receive_late_is_decided_indirectly(self):
        late = [{"link": "slow", "senders": "replica[1]", "receivers": "replica[2..3]", "by": "60ms"}]
        records = self.traced(mysticeti(4, BUSY, client=SESSIONS, star=INSTANT, faults=late, options={"timeout": "2ms"}))
        self.assertEqual(40, len(records["request_completed"]))
        self.assertIn(False, {each["direct"] for each in records["dag_leader_decided"]})

    def test_blocks_that_their_author_withholds_are_fetched_without_a_timeout(self):
        faults = [{"behaviour": "starve", "agents": "replica[1]", "victims": ["replica[2]"]}]
        records = self.traced(mysticeti(4, BUSY, client=SESSIONS, star=INSTANT, faults=faults))
        self.assertEqual(40, sum(each["agent"] == 2 for each in records["executed"]))
        self.assertEqual([], [each for each in records["phase_timed_out"] if each["agent"] != 1])

    def test_second_blocks_are_fetched_although_their_author_and_their_sender_give_no_answer(self):
        faults = [{"behaviour": "two_faced", "agents": "replica[2]"},
                  {"link": "partition", "senders": "replica[2]", "kinds": ["mysticeti_blocks"]},
                  {"behaviour": "crash", "agents": "replica[4]", "at": "50ms"},
                  {"link": "jitter", "mean": "30ms"}, {"link": "loss", "probability": "15%", "until": "5s"}]
        for seed in (1, 34):  # a second block and its parent are missing at a validator that every quorum needs
            with self.subTest(seed):
                self.complete(mysticeti(7, {"requests": 5}, clients=2, star=INSTANT, faults=faults, seed=seed))

    def test_a_validator_that_cannot_catch_up_asks_for_newer_blocks_once_per_round_trip_or_retry(self):
        faults = [{"behaviour": "twins", "agents": "replica[1]"},  # replica[2] asks for its second blocks by wrong digests
                  {"behaviour": "equivocate", "agents": "replica[2]", "kinds": ["mysticeti_fetch"], "share": "100%"}]
        self.traced(mysticeti(7, {"requests": 20}, clients=2, star={"latency": "50ms"}, faults=faults, stop_at="30s"))
        events = map(json.loads, (self.folder / "traced/trace.jsonl").read_text().splitlines())
        sent = [each["body"] for each in events if each.get("event") == "sent" and each["agent"] == 2]
        retries = sum(body["name"] == "mysticeti_status" and not body["reply"] for body in sent) // 6
        self.assertGreater(retries, 10)
        self.assertLess(sum(bool(body.get("above")) for body in sent), 30 / 0.2 + retries)  # a round trip takes 0.2 s

    def test_blocks_with_invented_parents_do_not_keep_their_receivers_behind(self):
        workload = {"arrivals": "poisson", "every": "200ms", "duration": "60s", "payload": "4166B"}
        content = generating(7, workload, star={"latency": "40ms", "bandwidth": "10Mbps"}, seed=3, stop_at="75s",
                             faults=[{"behaviour": "equivocate", "agents": "replica[6]"}])
        content["agents"][0]["disk"] = {"sync": "3ms"}
        result = self.simulate(content)
        self.assertEqual(0, result["work"]["transactions"]["open"])
        self.assertLess(result["work_timing"]["transactions"]["latency_ns"]["max"], 8e9)

    def test_two_blocks_of_one_round_convict_their_author(self):
        for behaviour in ("twins", "equivocate"):
            with self.subTest(behaviour):
                records = self.traced(mysticeti(7, BUSY, clients=2, client={"ask": "all", **SESSIONS},
                                                faults=[{"behaviour": behaviour, "agents": "replica[3]"}]))
                self.assertEqual(80, len(records["request_completed"]))
                self.assertEqual({(3, True)}, {(each["accused"], each["transferable"]) for each in records["accused"]})

    def test_too_many_liars_are_convicted(self):
        content = mysticeti(4, {"requests": 5}, clients=2, client={"ask": "all"}, stop_at="10s",
                            faults=[{"behaviour": "two_faced", "agents": "replica[0..1]"}])
        content["checks"] = ["forensics"]
        self.assertIn("proven guilty: replica[0], replica[1]", self.simulate(content, CHECK_FAILED)["checks"][0]["detail"])

    def test_a_validator_catches_up_from_blocks_or_from_a_snapshot(self):
        for state in ("kept", "lost"):
            for options, snapshot in (({}, False), ({"gc_depth": 5}, False), ({"gc_depth": 5, "history": 10}, True)):
                with self.subTest(state=state, **options):
                    faults = [{"behaviour": "crash_recover", "agents": "replica[3]", "at": "250ms", "until": "4s", "state": state},
                              {"behaviour": "crash", "agents": "replica[1]", "at": "5s"}]  # then each quorum needs replica[3]
                    result = self.complete(mysticeti(4, {"requests": 60, "every": "100ms"}, client={"ask": "all"},
                                                     options=options, faults=faults))
                    self.assertEqual(snapshot, "state_content" in result["sent"])

    def test_stake_decides_who_is_a_quorum(self):
        for crashed, completed in (("replica[1..3]", 5), ("replica[0]", 0)):
            content = mysticeti(4, {"requests": 5}, client={"ask": "all"}, stop_at="10s",
                                faults=[{"behaviour": "crash", "agents": crashed, "at": "0s"}])
            content["agents"][0]["stake"] = [70, 10, 10, 10]
            content["checks"] = ["certificates"] if completed else []
            result = self.simulate(content) if completed else self.stall(content)
            self.assertEqual(completed, result["consensus"]["requests_completed"])


class CatchingUp(MysticetiTest):
    def loaded(self, faults, network, duration_s):
        """Seven validators whose transactions use 30% of each link."""
        workload = {"arrivals": "poisson", "every": "100ms", "duration": f"{duration_s}s", "payload": "12500B"}
        result = self.simulate(generating(7, workload, star={"latency": "20ms", "bandwidth": "20Mbps"}, network=network,
                                          faults=faults, stop_at=f"{duration_s + 20}s"))
        self.assertEqual(0, result["work"]["transactions"]["open"])
        return result

    def test_after_a_partition_no_block_and_no_transaction_is_sent_a_third_time(self):
        missed_bytes = 10 * 6 * 125_000  # in 10 s, after which TCP resumes
        for network in ({}, {"transport": "tcp"}):
            with self.subTest(**network):
                cut = [{"link": "partition", "agents": "replica[2]", "at": "2s", "lasts": "5s"}]
                usual, extra = (self.loaded(faults, network, 15)["bytes"] for faults in ([], cut))
                self.assertLess(extra - usual, 2 * missed_bytes)

    def test_what_tcp_retransmits_is_not_fetched_as_well(self):
        tcp = {"transport": "tcp"}
        usual, lossy = (self.loaded(faults, tcp, 20) for faults in ([], [{"link": "loss", "probability": "1%"}]))
        self.assertLess(lossy["bytes"], 1.1 * usual["bytes"])

    def test_a_short_stall_under_tcp_causes_no_fetch_and_a_long_one_does(self):
        for delay, fetches in (("400ms", False), ("1200ms", True)):
            with self.subTest(delay):
                late = [{"link": "slow", "senders": "replica[1..2]", "kinds": ["mysticeti_block"], "by": delay}]
                sent = self.simulate(generating(4, {"requests": 1}, network={"transport": "tcp"}, faults=late))["sent"]
                self.assertIn("mysticeti_status", sent)
                self.assertEqual(fetches, "mysticeti_fetch" in sent)

    def test_a_fault_on_the_blocks_of_leaders_also_strikes_fetched_ones(self):
        content = generating(7, {"requests": 4, "every": "500ms"}, faults=[{"link": "loss", "when": {"role": "proposal"}}],
                             stop_at="5s")
        self.assertEqual(0, self.stall({**content, "checks": []})["work"]["transactions"]["completed"])


class Transactions(MysticetiTest):
    def test_twins_may_give_two_bundles_one_number(self):
        workload = {"arrivals": "poisson", "every": "20ms", "duration": "2s", "payload": "512B"}
        records = self.traced(generating(4, workload, star={"latency": "20ms"}, seed=1, stop_at="10s",
                                         faults=[{"behaviour": "twins", "agents": "replica[1]"}]))
        numbers = [each["request"] for each in records["executed"] if (each["agent"], each["client"]) == (0, 1)]
        self.assertGreater(len(numbers), len(set(numbers)))

    def test_those_of_a_distant_validator_are_not_collected(self):
        content = generating(7, {"requests": 200, "every": "5ms"}, stop_at="3s")
        content["platform"] = {"regions": {"names": ["east", "west"], "sizes": [6, 1],
                                           "round_trips": [["2ms", "200ms"], ["200ms", "2ms"]]}}
        content["agents"][0]["stake"] = [1] * 6 + [0]
        result = self.simulate(content)
        self.assertEqual(1400, result["work"]["transactions"]["completed"])
        self.assertLess(result["work_timing"]["transactions"]["latency_ns"]["max"], 450e6)  # two round trips
        content["agents"][0]["mysticeti"] = {"gc_depth": 50}
        self.assertIn("a quorum can be 200 rounds ahead", " ".join(self.simulate(content)["notes"]))

    def test_each_is_carried_and_counted(self):
        result = self.simulate(generating(4, {"requests": 1000, "every": "100us", "payload": "1kB"}))
        self.assertEqual((4000, 4000), tuple(result["work"]["transactions"][key] for key in ("offered", "completed")))
        self.assertAlmostEqual(4000 * 3 * 1000, result["bytes"], delta=0.1 * 4000 * 3 * 1000)
        self.assertEqual(["mysticeti_block"], list(result["sent"]))

    def test_those_in_a_collected_block_are_proposed_again(self):
        cut = [{"link": "loss", "senders": "replica[3]", "from": "50ms", "until": "1s"}]
        records = self.traced(generating(4, {"requests": 200, "every": "5ms"}, {"gc_depth": 4, "timeout": "50ms"}, star=INSTANT,
                                         faults=cut))
        self.assertEqual(800, self.result["work"]["transactions"]["completed"])
        bundles = sum(each["agent"] == 3 for each in records["request_issued"])
        self.assertGreater(sum(each["requests"] for each in records["dag_block_made"] if each["agent"] == 3), bundles)

    def test_batch_bytes_limits_a_block(self):
        records = self.traced(generating(4, {"requests": 50, "every": "1us", "payload": "1kB"}, {"batch_bytes": "5kB"}))
        numbers = [each["request"] for each in records["request_issued"] if each["agent"] == 0]
        self.assertEqual((5, 50), (max(later - earlier for earlier, later in zip(numbers, numbers[1:])), numbers[-1]))

    def test_they_complete_after_a_power_failure(self):
        content = generating(4, {"requests": 100, "every": "10ms"},
                             faults=[{"behaviour": "power_failure", "agents": "replica", "at": "305ms", "lasts": "100ms"}])
        content["agents"][0]["disk"] = {"sync": "2ms"}
        content["checks"] += ["durability", {"progress": {"within": "2s"}}]
        self.assertGreaterEqual(self.simulate(content)["work"]["transactions"]["completed"], 4 * 85)


class Options(MysticetiTest):
    def test_round_delay_spaces_the_blocks(self):
        records = self.traced(mysticeti(4, BUSY, client=SESSIONS, options={"round_delay": "20ms"}))
        made = [each["t"] for each in records["dag_block_made"] if each["agent"] == 0]
        self.assertAlmostEqual(20e6, (made[-1] - made[0]) / (len(made) - 1), delta=1e6)

    def test_more_leaders_than_validators_are_an_error(self):
        content = mysticeti(4, BUSY, options={"leaders_per_round": 5})
        error = self.expect(USAGE, self.conclave("validate", self.write("bad.yaml", json.dumps(content)))).stderr
        self.assertRegex(error, r"bad.yaml:1:\d+: error: a round of 4 validators cannot have 5 leaders")


if __name__ == "__main__":
    unittest.main()
