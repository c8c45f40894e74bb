"""Disks on the engine: invalid settings, metrics, faults, executors and the search. Raft is the protocol that stores."""

import json
import unittest

from sizes import count, in_both_sizes
from support import CHECK_FAILED, OK, PROJECT, USAGE, CliTest

MS = 1_000_000
RAFT = """\
seed: 3
platform: { star: { hosts: 4, latency: 500us } }
agents:
  - { group: replica, count: 3, stack: [raft], disk: { sync: 5ms } }
  - { group: client, count: 1, stack: [consensus_client], workload: { requests: 20, every: 50ms, start: 1s } }
stop_at: 4s
checks: [agreement, durability]
"""


class DiskTest(CliTest):
    def setUp(self):
        super().setUp()
        self.write("s.yaml", RAFT)

    def result(self, *changes, threads=1, code=OK):
        return self.run_json("s.yaml", "--threads", threads, *(f"--set={change}" for change in changes), code=code)

    def emitted(self, result, name):
        """Time, agent and fields of each record of that kind."""
        events = map(json.loads, (self.folder / result["results"] / "trace.jsonl").read_text().splitlines())
        return [{"t": event["t"], "agent": event["agent"], **event["record"]}
                for event in events if event.get("event") == "emitted" and event["record"]["name"] == name]


class BesideTheProcessor(DiskTest):
    def test_a_disk_that_takes_no_time_changes_no_latency(self):
        self.write("s.yaml", RAFT.replace("disk: { sync: 5ms }", "handling: 1ms").replace("count: 3", "count: 4"))
        for protocol in ("raft", "pbft"):
            def latency(*changes):
                result = self.result(f"agents.replica.stack=[{protocol}]", "platform.star.hosts=5", *changes)
                return result["work_timing"]["requests"]["latency_ns"]["mean"]

            plain = latency()
            for sync, executor in (("0s", "windowed"), ("1us", "windowed"), ("1us", "exact")):
                with self.subTest(protocol, sync=sync, executor=executor):
                    self.assertAlmostEqual(plain, latency(f"agents.replica.disk.sync={sync}", f"executor={executor}"), delta=10_000)


class InvalidSettings(DiskTest):
    def assert_rejected(self, text, reason):
        self.write("bad.yaml", text)
        errors = self.expect(USAGE, self.conclave("validate", "bad.yaml")).stderr
        self.assertRegex(errors, r"bad\.yaml:\d+:\d+: error")
        self.assertIn(reason, errors)

    def test_disk_options(self):
        for disk, reason in {
            "5ms": "such as `{ sync: 1ms }`", "{ synk: 5ms }": "`sync`", "{ sync: 5 }": "unit", "{ jitter: {} }": "`mean`",
            "{ jitter: { mean: 1ms, alpha: 2 } }": "`distribution: pareto`", "{ bandwidth: 0bps }": "1bps",
            "{ jitter: { distribution: pareto, mean: 1ms, alpha: 1 } }": "has no mean",
        }.items():
            with self.subTest(disk):
                self.assert_rejected(RAFT.replace("{ sync: 5ms }", disk), reason)

    def test_a_protocol_that_stores_nothing_has_no_disk(self):
        self.assert_rejected(RAFT.replace("[consensus_client]", "[consensus_client], disk: {}"),
                             "`consensus_client` stores nothing")

    def test_faults(self):
        for fault, reason in {
            "power_failure, agents: client, at: 1s, lasts: 1s": "`consensus_client` of the group `client` stores nothing",
            "power_failure, agents: replica, at: 1s": "has no end",
            "power_failure, agents: replica, lasts: 1s": "has no beginning",
            "disk_stall, agents: replica, at: 1s, after_write: 3": "more than one beginning",
            "disk_stall, agents: replica, after_write: 3, until: 2s": "`until` goes only with `at`",
            "disk_stall, agents: replica, at: 2s, until: 1s": "before it begins",
            "power_failure, agents: replica, at: 1s, lasts: 1s, keeps: most": "`all` or `random`",
        }.items():
            with self.subTest(fault):
                self.assert_rejected(RAFT + f"faults: [{{ behaviour: {fault} }}]\n", reason)
        self.assert_rejected(RAFT.replace(", disk: { sync: 5ms }", "")
                             + "faults: [{ behaviour: disk_stall, agents: replica, at: 1s }]\n", "the group `replica` has none")


class Metrics(DiskTest):
    def test_counts_agree_with_the_trace(self):
        result = self.result()
        disk, written = result["metrics"]["disk"], self.emitted(result, "disk_written")
        self.assertGreaterEqual(len(written), 3 * 20)
        self.assertEqual((len(written), sum(each["bytes"] for each in written)), (disk["writes"], disk["bytes_written"]))
        self.assertEqual(disk["writes"], disk["writes_synced"])
        self.assertEqual((5 * MS, 5 * MS), (disk["sync_ns"]["mean"], disk["sync_ns"]["max"]))
        self.assertAlmostEqual(20 * 5 / 959, disk["utilisation"], delta=0.001)  # the work takes 959 ms
        self.assertFalse(self.result("agents.client.workload.every=100ms")["metrics"]["disk"]["bottleneck"])

    def test_every_number_is_explained(self):
        explained = self.expect(OK, self.conclave("explain", "metrics")).stdout
        for key, value in self.result()["metrics"]["disk"].items():
            for path, leaf in [(f"{key}.{inner}", value[inner]) for inner in value] if isinstance(value, dict) else [(key, value)]:
                self.assertEqual(not isinstance(leaf, str), f"metrics.disk.{path} " in explained, path)

    def test_a_run_without_disks_has_no_disk_metrics(self):
        self.write("s.yaml", RAFT.replace(", disk: { sync: 5ms }", ""))
        self.assertNotIn("disk", self.result()["metrics"])

    def test_the_disk_is_named_only_if_it_is_the_bottleneck(self):
        loaded = ("run", "s.yaml", "--no-trace", "--set", "agents.client.workload={requests: 2000, every: 1ms}")
        console = self.expect(OK, self.conclave(*loaded, "--set", "agents.client.consensus_client={outstanding: 4}")).stdout
        self.assertRegex(console, r"bottleneck: replica\[\d\] disk, 9\d% utilised")
        self.assertRegex(console, r"cause: replica\[\d\]'s disk was saturated")
        console = self.expect(OK, self.conclave(*loaded, "--set", "agents.replica.handling=4ms",
                                                "--set", "agents.client.consensus_client={outstanding: 1}",
                                                "--set", "agents.replica.disk.sync=3ms",
                                                "--set", "expect.warnings=[incomplete_work]")).stdout
        self.assertRegex(console, r"cause: \S+ message handling was the bottleneck")
        self.assertNotIn(" disk, ", console)

    def test_an_endless_stall_is_named_as_the_cause_of_open_work(self):
        result = self.result("faults=[{behaviour: disk_stall, agents: replica, at: 1500ms}]", code=CHECK_FAILED)
        self.assertGreater(result["work"]["requests"]["open"], 0)
        self.assertRegex(" ".join(result["causes"]),
                         r"^the disks of replica\[0\], replica\[1\] and replica\[2\] blocked their syncs for up to 2\.4\d* s")

    def test_a_stall_counts_only_until_the_run_ends(self):
        self.write("s.yaml", RAFT.replace("count: 3, stack: [raft]", "count: 4, stack: [pbft]").replace("hosts: 4", "hosts: 5"))
        disk = self.result('faults=[{behaviour: disk_stall, agents: "replica[3]", at: 1950ms}]', "stop_at=60s")["metrics"]["disk"]
        self.assertTrue(0 < disk["blocked_ns"] < 20 * MS, disk)  # the last request takes 20 ms from 1950 ms
        self.assertLess(disk["utilisation"], 0.25)  # of the period of the work, which begins at 1 s

    def test_idle_time_does_not_hide_a_slow_disk(self):
        result = self.run_json("s.yaml", "--set", "agents.replica.disk.sync=100ms", "--set", "stop_at=60s",
                               "--set", "agents.client.consensus_client={outstanding: 1}",
                               "--set", "checks=[{progress: {within: 500ms}}]", code=CHECK_FAILED)
        self.assertGreater(result["metrics"]["disk"]["utilisation"], 0.9)
        self.assertRegex(result["causes"][0], "waited for disks$")
        self.assertRegex(result["causes"][1], r"disk was saturated, busy for 9\d%")

    def test_a_sync_that_outlasts_the_run_counts(self):
        self.write("s.yaml", RAFT.replace("count: 3, stack: [raft]", "count: 4, stack: [pbft]").replace("hosts: 4", "hosts: 5"))
        result = self.run_json("s.yaml", "--set", "agents.replica.disk.sync=30s", "--set", "stop_at=20s", code=CHECK_FAILED)
        self.assertAlmostEqual(0.999, result["metrics"]["disk"]["utilisation"], delta=0.001)
        self.assertIn("replica[0]'s disk was saturated", result["causes"][0])

    def test_timers_allow_for_a_slow_disk(self):
        result = self.result("agents.replica.disk.sync=700ms", "stop_at=60s")
        self.assertEqual(20, result["work"]["requests"]["completed"])


class Faults(DiskTest):
    def test_a_host_outage_is_a_power_failure(self):
        hosts = ", ".join(f"{{host: host-{i}, at: 1503ms, until: 1600ms}}" for i in range(3))
        result = self.result(f"outages=[{hosts}]")
        self.assertEqual([1600 * MS] * 3, [each["t"] for each in self.emitted(result, "disk_recovered")])
        self.assertEqual([1] * 3, [each["unsynced"] for each in self.emitted(result, "disk_interrupted")])
        self.assertEqual(20, result["work"]["requests"]["completed"])

    def test_a_restart_with_state_is_no_power_failure(self):
        result = self.result("faults=[{behaviour: crash_recover, agents: replica, at: 1503ms, until: 1600ms}]")
        self.assertEqual(0, result["metrics"]["disk"]["recoveries"])
        self.assertEqual(20, result["work"]["requests"]["completed"])

    def test_a_fault_of_the_leader_applies_to_it_alone(self):
        result = self.result('faults=[{behaviour: power_failure, agents: "replica[leader]", at: 1502ms, lasts: 1s, keeps: 0}]')
        [stopped] = self.emitted(result, "disk_interrupted")
        self.assertEqual(1, stopped["lost"])

    def test_syncs_take_true_time(self):
        result = self.result("faults=[{behaviour: clock_drift, agents: replica, rate: 0.5}]")
        self.assertEqual(5 * MS, min(each["waited"] for each in self.emitted(result, "disk_synced")))

    def test_executors_threads_and_the_recorded_scenario_agree(self):
        faults = ('faults=[{behaviour: power_failure, agents: replica, at: 1203ms, lasts: 50ms},'
                  ' {behaviour: process_kill, agents: "replica[leader]", at: 1900ms, lasts: 50ms},'
                  ' {behaviour: disk_stall, agents: replica, after_write: 4, lasts: 30ms}]')
        common = (faults, "agents.replica.disk.jitter={distribution: exponential, mean: 2ms}", "agents.replica.handling=5us",
                  "outages=[{host: host-1, at: 1100ms, until: 1220ms}]")
        exact = self.result(*common, "executor=exact")
        self.assertEqual(4, exact["metrics"]["disk"]["recoveries"])
        again = self.run_json(self.folder / exact["results"] / "scenario.yaml", "--out", "again")
        self.assertEqual(exact["fingerprint"], again["fingerprint"])
        for threads in (1, 2):
            windowed = self.result(*common, "executor=windowed", threads=threads)
            self.assertEqual((exact["fingerprint"], exact["metrics"]["disk"]),
                             (windowed["fingerprint"], windowed["metrics"]["disk"]))


class LostWrites(DiskTest):
    def blackout(self, code, fsync, lasts):
        return self.run_json("s.yaml", "--set", f"agents.replica.raft.fsync={fsync}", "--set", "checks=[durability]", "--set",
                             f"faults=[{{behaviour: power_failure, agents: replica, at: 1990ms, lasts: {lasts}, keeps: 0}}]",
                             code=code)

    def test_they_are_the_first_cause(self):
        causes = self.blackout(CHECK_FAILED, "periodic", "100ms")["causes"]
        self.assertRegex(causes[0], r"lost \d+ unsynced writes .*`fsync: periodic`")
        self.assertNotIn("tolerates", " ".join(causes))

    def test_a_certain_loss_fails_while_all_replicas_are_down(self):
        self.assertIn("went down without it on its disk", self.blackout(CHECK_FAILED, "never", "100s")["checks"][0]["detail"])

    def test_otherwise_the_check_says_that_it_could_not_judge(self):
        result = self.blackout(OK, "always", "100s")
        self.assertIn("20 could not be judged", result["checks"][0]["detail"])
        self.assertIn("`durability`: could not judge 20 acknowledged writes", " ".join(result["warnings"]))
        self.assertEqual([], self.blackout(OK, "always", "100ms")["warnings"])


class Search(DiskTest):
    def explore(self, code, *arguments):
        scenario = PROJECT / "scenarios/raft/three_replicas.yaml"
        return json.loads(self.expect(code, self.conclave("explore", scenario, "--json", "--set", "heal_at=1s", *arguments)).stdout)

    def test_an_acknowledgement_before_the_sync_is_found_and_reproduced(self):
        unsafe = ("--set", "agents.replica.raft.fsync=periodic", "--set", "checks=[durability]", "--set", "promised_checks=false")
        self.assertIn("behaviour: power_failure", " ".join(self.explore(CHECK_FAILED, *unsafe)["found"]["faults"]))
        # Shrinking ties a fault to the steps of at most two agents.
        found = self.explore(CHECK_FAILED, *unsafe, "--set=agents.replica.count=2", "--method=single", "-o", "found.yaml")["found"]
        self.assertEqual(1, found["deviations"])
        for fault in found["faults"]:  # one for each agent that it needs
            self.assertRegex(fault, "behaviour: power_failure.*after:")
        self.assertIn("acknowledged at", self.run_json("found.yaml", code=CHECK_FAILED)["checks"][0]["detail"])
        self.run_json("found_good.yaml")

    @in_both_sizes
    def test_the_safe_setting_passes_and_a_saved_search_resumes(self):
        first = self.explore(OK, "--schedules", count(50, 300), "--state", "state.json")
        self.assertEqual(3, first["fault_model"]["disks"])
        resumed = self.explore(OK, "--schedules", count(150, 1300), "--state", "state.json")
        self.assertGreater(resumed["single"], first["single"])
        self.assertEqual(resumed["kinds"], self.explore(OK, "--schedules", count(200, 1600))["kinds"])

    def test_reliable_links_rule_out_power_failures(self):
        report = self.explore(OK, "--reliable", "--schedules", 100, "--set", "agents.replica.raft.fsync=never")
        self.assertEqual(0, report["fault_model"]["disks"])


if __name__ == "__main__":
    unittest.main()
