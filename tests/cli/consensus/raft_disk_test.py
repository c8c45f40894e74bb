"""Raft with a disk on the real engine: the cost of syncs, compaction, stalls, and acknowledgements before the sync."""

import collections
import json
import unittest

from consensus_support import ConsensusTest, failed_checks, scenario
from support import CHECK_FAILED, OK, PROJECT

PERIODIC_FSYNC = PROJECT / "scenarios/raft/periodic_fsync.yaml"
CHECKS = ["agreement", "durability", "integrity", "total_order", "certificates", "belief"]


def with_disk(sync, n=3, workload=None, **more):
    content = scenario("raft", n, workload or {"requests": 10, "every": "200ms", "start": "1s"},
                       **{"star": {"latency": "5ms"}, "stop_at": "5s", "checks": CHECKS, **more})
    content["agents"][0]["disk"] = {"sync": sync}
    return content


class RaftDiskTest(ConsensusTest):
    def emitted(self, content):
        """The events of a run that passes, by the name of their record."""
        self.run_json(self.write("s.yaml", json.dumps(content)), "--trace", "--out", self.folder / "traced")
        events = collections.defaultdict(list)
        for line in (self.folder / "traced/trace.jsonl").read_text().splitlines():
            if '"emitted"' in line:
                event = json.loads(line)
                events[event["record"]["name"]].append(event)
        return events


class Syncs(RaftDiskTest):
    def test_a_commit_takes_one_round_trip_and_one_sync(self):
        for n, sync_ms, commit_ms in ((3, 7, 27), (5, 30, 50), (1, 7, 7)):
            with self.subTest(n=n):
                latency = self.complete(with_disk(f"{sync_ms}ms", n))["consensus"]["request_latency_ns"]["p50"]
                self.assertAlmostEqual(commit_ms, latency / 1e6 - 20, delta=0.1)  # less the client's round trip

    def test_heartbeats_need_no_sync(self):
        syncs = self.emitted(with_disk("1ms", workload={"requests": 1, "start": "1s"}))["disk_synced"]
        self.assertEqual(3, sum(event["t"] > 1e9 for event in syncs))

    def test_the_leader_counts_itself_only_once_synced(self):
        stall = {"behaviour": "disk_stall", "agents": "replica[leader]", "at": "900ms", "lasts": "1s"}
        worst = [self.complete(with_disk("1ms", n, faults=[stall]))["consensus"]["request_latency_ns"]["max"] for n in (3, 2)]
        self.assertLess(worst[0], 0.1e9)  # two followers are a majority
        self.assertGreater(worst[1], 0.9e9)

    def test_default_timers_allow_for_a_slow_disk(self):
        content = with_disk("800ms", 5, {"requests": 5, "every": "2s", "start": "20s"}, stop_at="40s",
                            options={"check_quorum": True})
        result = self.complete(content)
        self.assertLessEqual(result["consensus"]["highest_view"], 2)
        self.assertLessEqual(result["sent"]["request"], 5 + 1)  # no retry, but the first can be forwarded


class LargeState(RaftDiskTest):
    """Writing the state takes 2 s, which is 13 election timeouts."""

    ABSENCE = {"behaviour": "process_kill", "agents": "replica[2]", "at": "10ms", "lasts": "3s"}

    def large_state(self, faults):
        content = with_disk("1ms", 3, {"requests": 400, "every": "20ms", "start": "1s"}, faults=faults, stop_at="12s",
                            options={"state": "200MB", "history": 20, "check_quorum": True, "first_leader": 0},
                            star={"latency": "500us", "bandwidth": "10Gbps"})
        content["agents"][0]["disk"]["bandwidth"] = "800Mbps"
        return content

    def test_compaction_causes_no_stall_and_no_election(self):
        consensus = self.complete(self.large_state([]))["consensus"]
        self.assertEqual(1, consensus["highest_view"])
        self.assertLess(consensus["request_latency_ns"]["max"], 0.01e9)

    def test_a_follower_catches_up_with_one_snapshot(self):
        events = self.emitted(self.large_state([self.ABSENCE]))
        self.assertEqual(1, sum(event["record"]["bytes"] > 200e6 for event in events["disk_written"]))
        self.assertEqual(3, sum(event["record"]["request"] == 400 for event in events["executed"]))

    def test_the_leader_waits_for_a_follower_that_it_needs(self):
        crash = {"behaviour": "crash", "agents": "replica[1]", "at": "3100ms"}
        kill = {**self.ABSENCE, "at": "4s", "lasts": "10ms"}  # during the write
        for faults in ([crash], [crash, kill]):
            with self.subTest(faults=len(faults)):
                consensus = self.complete(self.large_state([self.ABSENCE, *faults]))["consensus"]
                self.assertEqual(1, consensus["highest_view"])
                self.assertGreater(consensus["request_latency_ns"]["max"], 2e9)


class Recovery(RaftDiskTest):
    def test_compaction_bounds_the_disk(self):
        kills = [{"behaviour": "process_kill", "agents": "replica", "at": at, "lasts": "50ms"} for at in ("2s", "3s", "4s")]
        for n in (1, 3):
            with self.subTest(n=n):
                events = self.emitted(with_disk("1ms", n, {"requests": 150, "every": "25ms"}, options={"history": 10}, faults=kills,
                                                client={"outstanding": 2, "retry": "100ms"}, stop_at="8s"))
                self.assertEqual(150, len(events["request_completed"]))
                self.assertGreater(max(event["record"]["sequence"] for event in events["log_recovered"]), 60)
                self.assertLess(max(event["record"]["records"] for event in events["disk_recovered"]), 20)

    def test_an_acknowledgement_before_the_sync_loses_a_write(self):
        lost = ["agreement", "durability", "total_order"]
        for fsync, failed in (("periodic", lost), ("never", lost), ("always", [])):
            with self.subTest(fsync):
                setting = f"--set=agents.replica.raft.fsync={fsync}"
                result = self.run_json(PERIODIC_FSYNC, setting, "--no-trace", code=CHECK_FAILED if failed else OK)
                self.assertEqual(failed, sorted(failed_checks(result)))
                self.assertEqual(bool(failed), "which is unsafe" in " ".join(result["warnings"]))

    def test_a_periodic_sync_saves_older_writes(self):
        self.run_json(PERIODIC_FSYNC, "--set=agents.replica.raft.fsync_interval=20ms", "--no-trace")


if __name__ == "__main__":
    unittest.main()
