"""Byzantine fault-tolerant protocols with disks: syncs per decision, compaction, slow disks, and reads after a restart."""

import json
import statistics
import unittest

from consensus_protocols import BYZANTINE, for_each, with_option
from consensus_support import ConsensusTest, scenario

SYNCS_PER_REQUEST = for_each(BYZANTINE, pbft=3, hotstuff=4, tendermint=3, simplex=3, mysticeti=5)  # one for each round
SHORT_LOGS = {name: {"history": 8} if name in with_option("history") else {"checkpoint": 4, "window": 8} for name in BYZANTINE}


def with_disks(content, sync, *faults):
    content["agents"][0]["disk"] = {"sync": sync}
    return {**content, "faults": list(faults), "checks": [*content["checks"], "durability", "integrity"]}


def power_failure(at, agents="replica"):
    return {"behaviour": "power_failure", "agents": agents, "at": at, "lasts": "50ms", "keeps": 0}


class DisksTest(ConsensusTest):
    def emitted(self, content, name):
        """The records of one kind that a passing run emits."""
        self.runs = getattr(self, "runs", 0) + 1
        out = self.folder / f"out{self.runs}"
        self.run_json(self.write("s.yaml", json.dumps(content)), "--trace", "--threads", "1", "--out", out)
        records = (json.loads(line).get("record", {}) for line in (out / "trace.jsonl").read_text().splitlines())
        return [record for record in records if record.get("name") == name]

    def test_a_request_takes_the_documented_number_of_syncs(self):
        for protocol, syncs in SYNCS_PER_REQUEST.items():
            with self.subTest(protocol):
                without, with_disk = (
                    self.complete(content)["consensus"]["request_latency_ns"]["max"]
                    for content in (scenario(protocol, 4, {"requests": 1}),
                                    with_disks(scenario(protocol, 4, {"requests": 1}), "10ms")))
                self.assertAlmostEqual(syncs * 10**7, with_disk - without, delta=10**4)

    def test_a_hotstuff_view_under_load_takes_one_sync(self):
        content = scenario("hotstuff", 4, {"requests": 40, "every": "1us"}, options={"batch": 1}, client={"outstanding": 40})
        times = [each["proposed_at_ns"] for each in self.complete(with_disks(content, "10ms"))["consensus"]["rounds"]]
        view = statistics.median(later - earlier for earlier, later in zip(times, times[1:]))
        self.assertAlmostEqual(10**7 + 2 * 10**6, view, delta=10**5)

    def test_compaction_bounds_the_log(self):
        for protocol, options in SHORT_LOGS.items():
            with self.subTest(protocol):
                content = scenario(protocol, 4, {"requests": 101, "every": "20ms"}, options=options)
                recovered = self.emitted(with_disks(content, "100us", power_failure("5s")), "disk_recovered")
                self.assertEqual(4, len(recovered))
                self.assertLess(max(each["records"] for each in recovered), 30)

    def test_view_changes_without_a_checkpoint_do_not_grow_the_log_of_pbft(self):
        options = {"checkpoint": 1, "window": 1, "view_timeout": "20ms"}
        content = with_disks(scenario("pbft", 4, {"requests": 1}, options=options, stop_at="90s"), "100us",
                             {"link": "loss", "kinds": ["commit"], "until": "61s"}, power_failure("60s"))
        self.assertGreater(self.complete(content)["consensus"]["highest_view"], 30)
        self.assertLess(max(each["records"] for each in self.emitted(content, "disk_recovered")), 30)

    def test_default_timers_allow_for_slow_disks(self):
        for protocol in SYNCS_PER_REQUEST:
            with self.subTest(protocol):
                content = scenario(protocol, 4, {"requests": 10, "every": "1s"}, client={"outstanding": 10}, stop_at="5min")
                self.complete(with_disks(content, "3s"))
                self.assertEqual([], self.emitted(with_disks(content, "3s"), "phase_timed_out"))

    def test_a_replica_with_a_stalled_disk_still_executes(self):
        for protocol in SYNCS_PER_REQUEST:
            with self.subTest(protocol):
                options = {"leaders": [0]} if protocol in with_option("leaders") else {}
                stall = {"behaviour": "disk_stall", "agents": "replica[3]", "at": "1us", "until": "1h"}
                content = with_disks(scenario(protocol, 4, {"requests": 5, "every": "50ms"}, options=options), "1ms", stall)
                self.assertEqual(4 * 5, len(self.emitted(content, "executed")))

    def test_a_transferred_state_survives_a_power_failure(self):
        for protocol, options in SHORT_LOGS.items():
            with self.subTest(protocol):
                content = scenario(protocol, 4, {"requests": 60, "every": "500ms"}, options={**options, "state": "1MB"},
                                   client={"outstanding": 8}, stop_at="2min")
                absence = {"behaviour": "process_kill", "agents": "replica[3]", "at": "1s", "until": "20s"}
                crash = {"behaviour": "crash", "agents": "replica[1]", "at": "26s"}
                result = self.complete(with_disks(content, "1ms", absence, power_failure("25s"), crash))
                self.assertGreater(result["sent"]["state" if protocol == "pbft" else "state_content"], 0)

    def test_pbft_answers_no_read_from_the_state_before_an_acknowledged_write(self):
        content = scenario("pbft", 4, {"requests": 1}, client={"quorum_replies": True}, star={"hosts": 6})
        content["agents"].append({"group": "reader", "count": 1, "stack": ["consensus_client"],
                                  "consensus_client": {"read_only": "100%"}, "workload": {"requests": 2, "every": "300ms"}})
        lost_commits = {"link": "loss", "kinds": ["commit"], "from": "100ms", "until": "1s"}
        result = self.simulate(with_disks(content, "1ms", power_failure("100ms"), lost_commits))
        self.assertEqual(3, result["consensus"]["requests_completed"])

    def test_both_executors_agree(self):
        for protocol, options in SHORT_LOGS.items():
            with self.subTest(protocol):
                content = with_disks(scenario(protocol, 7, {"requests": 20, "every": "5ms"}, options=options), "1ms",
                                     power_failure("43ms"))
                exact, windowed = (self.complete({**content, "executor": name}) for name in ("exact", "windowed"))
                self.assertEqual(exact["fingerprint"], windowed["fingerprint"])


if __name__ == "__main__":
    unittest.main()
