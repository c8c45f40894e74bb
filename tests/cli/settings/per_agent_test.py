"""`per_agent`: options for single agents of a group. All routes have 10 ms."""

import json
import subprocess
import unittest

import yaml

from consensus_protocols import PROTOCOLS, with_trait
from sizes import count, in_both_sizes, sample
from support import OK, PROGRAM, PROJECT, USAGE, CliTest

MS = 10**6
FAILOVER = {"first_leader": 0, "heartbeat": "50ms", "election_timeout": "1s", "election_spread": "0s"}
CRASH = {"behaviour": "crash", "agents": "replica[0]", "at": "1s"}
BATCHES = {"batch": 10, "batch_delay": "20ms"}

OWN = """\
import conclave


@conclave.event
class Said:
    word: str


@conclave.protocol("plain")
class Plain(conclave.Agent):
    word: str = conclave.option("common")
    size: int = conclave.option(1)

    def on_start(self):
        self.emit(Said(self.word))


@conclave.protocol("marked")
class Marked(Plain):
    word: str = conclave.option("common", may_differ=True)


@conclave.protocol("execution")
class Namesake(Plain):
    pass
"""


def cluster(protocol, options, *entries, replicas=4, layers=(), workload=None, **sections):
    group = {"group": "replica", "count": replicas, "stack": [*layers, protocol], protocol: options, "per_agent": list(entries)}
    client = {"group": "client", "stack": [*layers, "consensus_client"], "workload": workload or {"requests": 10, "burst": 10}}
    return {"platform": {"star": {"hosts": 8, "latency": "5ms"}}, "agents": [group, client], **sections}


def entry(ranks, **components):
    return {"agents": f"replica[{ranks}]", **components}


def differing_options(component):
    listed = json.loads(subprocess.run([PROGRAM, "explain", component, "--json"], capture_output=True, check=True).stdout)
    return [option for option in listed[0]["options"] if option.get("may_differ") and "same_as" not in option]


class PerAgentTest(CliTest):
    def simulate(self, content, *arguments):
        return self.run_json(self.write("s.yaml", json.dumps(content)), *arguments)

    def refusal(self, content):
        return self.expect(USAGE, self.conclave("run", self.write("s.yaml", json.dumps(content)))).stderr

    def events(self, content, name):
        """The time in milliseconds and the agent of each record with this name."""
        self.result = self.simulate(content, "--out", "out", "--trace")
        lines = map(json.loads, (self.folder / "out/trace.jsonl").read_text().splitlines()[1:])
        return [(line["t"] // MS, line["agent"], line["record"]) for line in lines if line.get("record", {}).get("name") == name]

    def recorded_entries(self, folder="out"):
        return yaml.safe_load((self.folder / folder / "scenario.yaml").read_text())["agents"][0]["per_agent"]

    def assert_folder_repeats(self, content):
        first = self.simulate(content, "--out", "out")
        again = self.run_json("out/scenario.yaml", "--out", "again")
        self.assertEqual(first["fingerprint"], again["fingerprint"])
        self.assertEqual(self.recorded_entries(), self.recorded_entries("again"))
        return first

    def texts(self, content, level):
        return "\n".join(self.simulate(content)[level])


class KnownAnswers(PerAgentTest):
    def test_one_replica_times_out_first(self):
        content = cluster("raft", FAILOVER, entry(3, raft={"election_timeout": "250ms"}), replicas=5, faults=[CRASH],
                          workload={"requests": 1, "start": "1100ms"})
        content["agents"][1]["consensus_client"] = {"retry": "20ms"}
        self.assertEqual([(1230, 3)], [event[:2] for event in self.events(content, "phase_timed_out")])

        path = "agents.replica.per_agent[0].raft.election_timeout"
        timers = {each["option"]: each["value_ns"] for each in self.result["outcome"]["consensus"]["timers"]}
        self.assertEqual(250 * MS, timers[path])
        self.assertEqual(path, self.result["work_timing"]["requests"]["waits"]["timers"][0]["option"])
        self.assertIn(f"`{path}`", self.conclave("run", "s.yaml").stdout)
        [recorded] = self.recorded_entries()
        self.assertEqual(("replica[3]", "250ms"), (recorded["agents"], recorded["raft"]["election_timeout"]))

    def test_only_the_batch_of_the_primary_counts(self):
        for rank, slots in (0, 5), (1, 1):
            result = self.simulate(cluster("pbft", BATCHES, entry(rank, pbft={"batch": 2})))
            self.assertEqual(slots, result["outcome"]["consensus"]["rounds_decided"])

    def test_entries_are_merged_key_by_key_and_the_later_wins(self):
        def fingerprint(*entries):
            return self.simulate(cluster("raft", FAILOVER, *entries, replicas=5, layers=["exactly_once"], faults=[CRASH],
                                         workload={"requests": 1, "start": "1100ms"}))["fingerprint"]
        short, polite = {"election_timeout": "250ms"}, {"pre_vote": True}
        merged = fingerprint(entry(3, raft={"election_timeout": "500ms"}), entry(3, raft=short),
                             entry("3..4", raft=polite, exactly_once={"attempts": 5}))
        self.assertEqual(merged, fingerprint(entry(3, raft={**short, **polite}, exactly_once={"attempts": 5}),
                                             entry(4, raft=polite, exactly_once={"attempts": 5})))
        self.assertNotEqual(merged, fingerprint(entry(3, raft=short)))
        self.assertNotEqual(merged, fingerprint(entry("3..4", raft=polite)))

    def test_an_entry_that_repeats_the_group_changes_nothing(self):
        for protocol, options in ("tendermint", {"timeout": "300ms"}), ("raft", FAILOVER), ("pbft", BATCHES):
            with self.subTest(protocol):
                common = {"faults": [{"behaviour": "crash", "agents": "replica[1]", "at": "0s"}]}
                repeated = {key: value for key, value in options.items() if key != "first_leader"}
                with_entry = self.simulate(cluster(protocol, options, entry(2, **{protocol: repeated}), **common))
                self.assertEqual(self.simulate(cluster(protocol, options, **common))["fingerprint"], with_entry["fingerprint"])

    def test_replicas_with_other_options_count_the_same_votes_for_nil(self):
        common = {"faults": [{"behaviour": "crash", "agents": "replica[1]", "at": "0s"}], "replicas": 7}
        with_entry = self.simulate(cluster("tendermint", {}, entry("2..3", tendermint={"timeout_max": "1h"}), **common))
        self.assertEqual(self.simulate(cluster("tendermint", {}, **common))["fingerprint"], with_entry["fingerprint"])

    def test_a_slower_executor_delays_only_its_replica(self):
        def latency(*entries, **group):
            content = cluster("pbft", {}, *entries, workload={"requests": 1})
            content["agents"][0].update(group)
            return self.assert_folder_repeats(content)["work_timing"]["requests"]["latency_ns"]["max"] // MS
        slow, usual = {"per_block": "400ms"}, {"execution": {"per_block": "40ms", "per_request": "5ms"}}
        self.assertEqual(95, latency(entry("0..1", execution=slow), **usual))
        self.assertEqual(455, latency(entry("0..2", execution=slow), **usual))
        self.assertEqual(450, latency(entry("0..2", execution=slow)))


class Derivation(PerAgentTest):
    def test_an_option_means_what_it_means_for_a_group(self):
        stated = {"exactly_once": {"timeout": "300ms", "factor": 3}, "raft": {"election_timeout": "45ms"}}
        loss = {"link": "loss", "probability": "20%", "until": "1s"}
        whole = cluster("raft", stated["raft"], layers=["exactly_once"], faults=[loss])
        whole["agents"][0]["exactly_once"] = stated["exactly_once"]
        each = cluster("raft", {}, entry("0..3", **stated), layers=["exactly_once"], faults=[loss])
        for content in whole, each:
            content["agents"][1]["consensus_client"] = {"retry": "200ms"}
        self.assertEqual(self.simulate(whole)["fingerprint"], self.assert_folder_repeats(each)["fingerprint"])

    def test_a_run_folder_has_the_derived_values_of_each_set(self):
        overlapping = entry("0..1", raft={"election_timeout": "45ms"}), entry("1..2", raft={"pre_vote": True})
        self.assert_folder_repeats(cluster("raft", {}, *overlapping))
        self.assertEqual({"replica[0]": "15ms", "replica[1]": "15ms"},
                         {each["agents"]: each["raft"]["heartbeat"] for each in self.recorded_entries()[2:]})

    def test_a_set_can_lack_a_value_that_is_derived_for_the_group(self):
        content = cluster("tendermint", {}, entry(2, tendermint={"timeout": "10s"}), workload={"requests": 5, "rate": "1/s"})
        content["agents"][0]["execution"] = {"per_block": "2s", "lag": 0}
        self.assert_folder_repeats(content)
        self.assertIsNone(self.recorded_entries()[0]["tendermint"]["timeout_precommit"])

    def test_the_bound_of_progress_follows_the_longest_timer(self):
        content = cluster("raft", FAILOVER, entry("1..2", raft={"election_timeout": "1min", "election_spread": "1s"}), replicas=3,
                          faults=[CRASH], workload={"requests": 1, "start": "1100ms"})
        self.assertGreater(self.simulate(content)["work_timing"]["requests"]["latency_ns"]["max"], 59_000 * MS)

    def test_warnings_and_notes_name_the_entry(self):
        self.assertIn("`agents.replica.per_agent[0].raft.election_timeout` is 15ms, but it needs",
                      self.texts(cluster("raft", {}, entry(1, raft={"election_timeout": "15ms", "pre_vote": True})), "warnings"))
        self.assertIn("`agents.replica.per_agent[0].pbft.batch_delay` has no effect",
                      self.texts(cluster("pbft", {"batch": 1}, entry(1, pbft={"batch_delay": "5ms"})), "notes"))

        content = cluster("raft", {}, entry(1, raft={"fsync": "never"}))
        self.assertIn("with `per_agent[0]`, `fsync` has no effect", self.refusal(content))
        content["agents"][0]["disk"] = {}
        self.assertIn("`agents.replica.per_agent[0].raft.fsync` is `never`, which is unsafe", self.texts(content, "warnings"))

    def test_a_lease_must_not_outlast_the_shortest_timeout(self):
        def is_unsafe(ranks, timeout, **options):
            content = cluster("raft", {"reads": "lease", **options}, entry(ranks, raft={"election_timeout": timeout}))
            return "unsafe_option" in [each["kind"] for each in self.simulate(content)["advisories"]]
        self.assertTrue(is_unsafe(1, "250ms", election_timeout="1s"))
        self.assertTrue(is_unsafe(1, "2s"))
        self.assertTrue(is_unsafe(1, "250ms", election_timeout="1s", lease="500ms"))
        self.assertFalse(is_unsafe(1, "600ms", election_timeout="1s", lease="500ms"))
        self.assertFalse(is_unsafe("0..3", "250ms", election_timeout="1s"))


class Scenarios(PerAgentTest):
    def test_mistakes_are_named(self):
        for wrong, message in (
                (entry(1, hotstuff={"batch": 2}), "`batch` must be the same for all agents of `replica`"),
                (entry(1, hotstuff={"f": 1}), "options of `hotstuff` that may differ: timeout, timeout_max, resend"),
                (entry(1, hotstuff={"timeout": 2}), "unit"),
                (entry(1, hotstuff={"timout": "2s"}), "did you mean `timeout`?"),
                (entry(1, hotstuff="2s"), "expected a map of options"),
                (entry(1, timeout="2s"), "write `hotstuff: { timeout: VALUE }`"),
                (entry(1, raft={}), "`raft` is not in the stack"),
                (entry(1, handling="1ms"), "`handling` is a key of the whole group"),
                (entry("leader", hotstuff={}), "options are fixed before the run"),
                (entry(4, hotstuff={}), "there is no replica[4]"),
                ({"agents": "client[0]"}, "`client[0]` is not in the group `replica`"),
                ({"hotstuff": {}}, "missing key `agents`"),
                ("replica[1]", "expected an entry such as")):
            with self.subTest(message):
                self.assertIn(message, self.refusal(cluster("hotstuff", {}, wrong)))

    def test_overrides_reach_an_entry_and_its_options_leave_with_their_component(self):
        content = cluster("pbft", BATCHES, entry(0, pbft={"batch": 2}))
        result = self.simulate(content, "--set=agents.replica.per_agent[0].pbft.batch=5")
        self.assertEqual(2, result["outcome"]["consensus"]["rounds_decided"])
        result = self.simulate(content, "--set=agents.replica.stack=[hotstuff]")
        self.assertIn("`agents.replica.per_agent[0]` has no effect", json.dumps(result["notes"]))

    def test_a_sweep_varies_an_entry(self):
        self.write("s.yaml", json.dumps(cluster("pbft", BATCHES, entry(0, pbft={"batch": 2}, execution={"per_block": "1ms"}))))
        printed = self.expect(OK, self.conclave("sweep", "sensitivity", "s.yaml", "--seeds=1")).stdout
        self.assertIn("per_agent[0].pbft.batch", printed)

    def test_a_restart_keeps_the_options(self):
        restart = {"behaviour": "crash_recover", "agents": "replica[3]", "at": "200ms", "until": "300ms", "state": "disk"}
        content = cluster("raft", FAILOVER, entry(3, raft={"election_timeout": "250ms"}), replicas=5, faults=[restart, CRASH],
                          workload={"requests": 1, "start": "1100ms"})
        content["agents"][0]["disk"] = {"sync": "0s"}
        self.assertEqual([(1230, 3)], [event[:2] for event in self.events(content, "phase_timed_out")])

    def test_it_holds_over_tcp_and_at_a_byzantine_replica(self):
        twins = {"behaviour": "twins", "agents": "replica[0]"}
        for sections in {"network": {"transport": "tcp"}}, {"faults": [twins]}:
            with self.subTest(sections):
                proposed = self.events(cluster("pbft", BATCHES, entry(0, pbft={"batch": 2}), **sections), "proposed")
                self.assertEqual(5, max(record["sequence"] for _, _, record in proposed))

    def test_an_agent_that_joins_later_has_its_options(self):
        for protocol in with_trait("reconfiguration"):
            with self.subTest(protocol):
                content = cluster(protocol, {}, entry(4, execution={"per_block": "7ms"}), replicas=5,
                                  workload={"requests": 20, "rate": "20/s"})
                content["agents"][0] |= {"members": "replica[0..3]", "changes": [{"at": "300ms", "add": "replica[4]"}]}
                executed = self.events(content, "block_executed")
                self.assertEqual({(4, 7 * MS)}, {(agent, record["took"]) for _, agent, record in executed})

    def test_the_shipped_scenario_fails_over_with_the_short_timeout(self):
        timers = self.run_json(PROJECT / "scenarios/raft/preferred_leader.yaml")["outcome"]["consensus"]["timers"]
        self.assertEqual(["agents.replica.per_agent[0].raft.election_timeout"],
                         [each["option"] for each in timers if each["option"].endswith("election_timeout")])

    def test_an_own_component_allows_its_marked_options_or_else_all(self):
        def own(protocol, **options):
            group = {"group": "replica", "count": 2, "stack": [protocol], protocol: {"word": "usual"},
                     "per_agent": [entry(1, **{protocol: options})]}
            return {"python": [str(self.write("own.py", OWN))], "agents": [group], "stop_at": "1s"}
        for content in own("plain", word="other", size=2), own("marked", word="other"), own("execution", word="other"):
            self.assertEqual(["usual", "other"], [record["word"] for _, _, record in self.events(content, "own_said")])
        self.assertIn("options of `marked` that may differ: word", self.refusal(own("marked", size=2)))


class MarkedOptions(PerAgentTest):
    """One agent deviates in each option that may differ."""

    VALUES = {"true or false": [True, False], "duration": ["130ms", "3s"], "integer": [1, 7], "size": ["1B"], "number": [3]}

    def deviations(self, component):
        return [{option["name"]: value} for option in differing_options(component)
                for value in self.VALUES.get(option["type"], [])]

    @in_both_sizes
    def test_a_search_finds_no_violation_of_safety(self):
        for protocol in PROTOCOLS:
            for options in sample(self.deviations(protocol), 9):
                with self.subTest(protocol=protocol, options=options):
                    content = cluster(protocol, {}, entry(1, **{protocol: options}), workload={"requests": 3})
                    self.assert_folder_repeats(content)
                    self.expect(OK, self.conclave("explore", "s.yaml", f"--schedules={count(10, 300)}", timeout=3600))

    @in_both_sizes
    def test_the_other_families_pass_their_checks(self):
        for file, group, component in (("swarm/exactly_once.yaml", None, "exactly_once"),
                                       ("swarm/pbft.yaml", "client", "consensus_client"),
                                       ("swarm/auction.yaml", None, "bidder"), ("swarm/hierarchy.yaml", None, "hierarchy_member"),
                                       ("gossip/push_loss.yaml", None, "push"), ("membership/crash.yaml", None, "swim")):
            groups = yaml.safe_load((PROJECT / "scenarios" / file).read_text())["agents"]
            name = group or next(each["group"] for each in groups if component in each["stack"])
            for options in sample(self.deviations(component), 3):
                with self.subTest(component=component, options=options):
                    entries = json.dumps([{"agents": f"{name}[0]", component: options}])
                    self.run_json(PROJECT / "scenarios" / file, f"--set=agents.{name}.per_agent={entries}")


if __name__ == "__main__":
    unittest.main()
