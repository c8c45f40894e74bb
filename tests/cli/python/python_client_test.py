"""A protocol in Python submits requests to built-in groups, and the family's checks judge them."""

import unittest

from consensus_protocols import PROTOCOLS
from sizes import in_both_sizes, only_in_full, sample
from support import CHECK_FAILED, OK, PROJECT, USAGE, CliTest

WRITER = """\
import asyncio
import conclave
from conclave.consensus import Client

@conclave.protocol("writer")
class Writer(Client):
    shards: list[str] = conclave.option(["east", "west"], "the groups to which it writes")

    async def on_request(self, number, payload_bytes):
        self.emit(conclave.WorkUnitStarted(kind="writes", number=number, request=number))
        results = await asyncio.gather(*(self.submit(shard) for shard in self.shards))
        assert len({result.state for result in results}) == len(results)
        self.emit(conclave.WorkUnitEnded(kind="writes", number=number))

@conclave.protocol("submitter")
class Submitter(Client):
    async def on_request(self, number, payload_bytes):
        await self.submit("east")
"""
SCENARIO = """\
seed: 1
python: [writer.py]
platform: { star: { hosts: 9 } }
agents:
  - { group: east, count: 4, stack: [raft] }
  - { group: west, count: 4, stack: [raft] }
  - { group: writer, count: 1, stack: [writer], workload: { requests: 4, start: 1s, every: 1s } }
stop_at: 30s
checks: [agreement, validity, belief, deadlock, { progress: { within: 15s } }]
"""


class Submit(CliTest):
    def results(self, *settings, code=OK, scenario=SCENARIO):
        self.write("writer.py", WRITER)
        changes = [part for setting in settings for part in ("--set", setting)]
        return self.run_json(self.write("s.yaml", scenario), "--cause-runs=0", *changes, code=code)

    def completed(self, results):
        return [each["work"]["requests"]["completed"] for each in results["instances"].values()]

    @in_both_sizes
    def test_requests_survive_losses_and_a_crashed_leader(self):
        faults = 'faults=[{link: loss, probability: 20%, until: 4s}, {behaviour: crash, agents: "west[0]", at: 1500ms}]'
        for protocol in sample(PROTOCOLS, 3):
            with self.subTest(protocol):
                results = self.results(f"agents.west.stack=[{protocol}]", faults, "heal_at=4s")
                self.assertEqual(([4, 4], 4), (self.completed(results), results["work"]["writes"]["completed"]))

    def test_progress_blames_the_group_that_does_not_answer(self):
        results = self.results("faults=[{behaviour: crash, agents: west, at: 2500ms}]", code=CHECK_FAILED)
        self.assertEqual([4, 2], self.completed(results))
        blamed = ["west", "other groups"]  # the writer's own units wait for `west` too
        self.assertEqual((blamed, 2), tuple(results["checks"][4]["values"][key] for key in ("instances", "count")))

    def test_a_client_that_has_lost_its_state_is_served_again(self):
        restart = "faults=[{behaviour: crash_recover, agents: writer, at: 2001ms, until: 2500ms, state: lost}]"
        self.assertEqual([3, 3], self.completed(self.results(restart)))

    @in_both_sizes
    def test_work_and_latency_are_those_of_the_built_in_client(self):
        def figures(*settings):
            results = self.results("checks=[]", "stop_at=3s", "agents.writer.workload={requests: 20, start: 1s, every: 1ms}",
                                   *settings)
            return results["work"]["requests"], results["work_timing"]["requests"]["latency_ns"]

        settings = ("faults=[]", "agents.writer.handling=3ms", "faults=[{behaviour: crash, agents: writer, at: 1010500us}]",
                    "faults=[{behaviour: pause, agents: writer, at: 900ms, lasts: 1s}]")
        for setting in sample(settings, 4, 1):
            with self.subTest(setting):
                self.assertEqual(
                    figures(setting, "agents.writer.stack=[consensus_client]",
                            "agents.writer.consensus_client={replicas: east, outstanding: 1}"),
                    figures(setting, "agents.writer.stack=[submitter]", "agents.writer.submitter.consensus_client.outstanding=1"))

    def test_progress_includes_the_wait_for_a_session(self):
        results = self.results("agents.writer.workload={requests: 100, start: 1s, every: 10us}",
                               "checks=[{progress: {within: 50ms}}]", "stop_at=3s",
                               "agents.writer.writer.consensus_client.outstanding=1", code=CHECK_FAILED)
        self.assertEqual(["east", "west", "other groups"], results["checks"][0]["values"]["instances"])

    def test_one_group_is_one_instance(self):
        scenario = SCENARIO.replace("  - { group: west, count: 4, stack: [raft] }\n", "")
        results = self.results("agents.writer.writer.shards=[east]", scenario=scenario)
        self.assertEqual((4 + 4, False), (results["checks"][4]["judged"], "instances" in results))  # requests and writes

    def test_the_options_of_the_built_in_client_apply(self):
        def worst(retry):
            lost = "faults=[{link: loss, probability: 100%, senders: writer, from: 2s, until: 2100ms}]"
            results = self.results(lost, f"agents.writer.writer.consensus_client={{retry: {retry}}}")
            return results["work_timing"]["requests"]["latency_ns"]["max"]

        self.assertLess(worst("200ms"), 0.5e9)
        self.assertGreater(worst("3s"), 3e9)
        for options, text in (("{rerty: 1s}", "`retry`"), ("{replicas: east}", "names its group")):
            rejected = self.conclave("validate", "s.yaml", "--set", f"agents.writer.writer.consensus_client={options}")
            self.assertIn(text, self.expect(USAGE, rejected).stderr)

    def test_a_wrong_group_is_an_error_with_the_nearest_name(self):
        for name, text in (("wset", "`west`"), ("writer", "own group")):
            results = self.results(f"agents.writer.writer.shards=[{name}]", code=CHECK_FAILED)
            self.assertIn(text, results["checks"][-1]["detail"])

    @only_in_full
    def test_explore_finds_the_bug_of_the_hasty_coordinator_only(self):
        found = self.conclave("explore", PROJECT / "scenarios/python/transactions_hasty.yaml", "--schedules=300")
        self.assertIn("executes abort of", self.expect(CHECK_FAILED, found).stdout)
        self.expect(OK, self.conclave("explore", PROJECT / "scenarios/python/transactions.yaml", "--schedules=60"))


if __name__ == "__main__":
    unittest.main()
