"""A search is not blinded by the scenario's own faults or by failed tasks, and says what it could not try."""

import json
import unittest

from support import CHECK_FAILED, OK, CliTest

FRAGILE = """\
import conclave

@conclave.layer("fragile", traits=conclave.Traits(idle_when_silent=True))
class Fragile(conclave.Layer):
    "passes everything on"
    def on_restart(self):
        raise RuntimeError("restarted")
"""
PEERS = """\
python: [fragile.py]
agents: [{ group: peer, count: 2, stack: [exactly_once, fragile, traffic], workload: { requests: 2 } }]
"""
REPLICAS = """\
agents:
  - { group: replica, count: 4, stack: [%s] }
  - { group: client, count: 2, stack: [consensus_client], workload: { rate: 4/s, duration: 2s } }
"""
MARKET = """\
agents:
  - { group: auctioneer, stack: [auctioneer], auctioneer: { tasks: [{ reserve: 80 }] }, workload: { requests: 3, every: 1s } }
  - { group: bidder, stack: [bidder] }
explore: { crashes: { bidder: 1 }, method: crashes }
"""


class SearchTest(CliTest):
    def explore(self, scenario, *changes, schedules=30, code=OK):
        result = self.conclave("explore", self.write("a.yaml", scenario), "--json", "--jobs=1", f"--schedules={schedules}",
                               *(f"--set={each}" for each in changes))
        return json.loads(self.expect(code, result).stdout)


class WrittenFaults(SearchTest):
    def test_a_brief_slowness_hides_no_restart(self):
        self.write("fragile.py", FRAGILE)
        found = self.explore(PEERS, "faults=[{behaviour: slow, agents: peer, by: 1ms, until: 10ms}]", code=CHECK_FAILED)["found"]
        self.assertIn("crash_recover", found["faults"][-1])

    def test_a_crash_before_a_written_fault_gives_a_valid_counterexample(self):
        slow = "faults=[{behaviour: slow, agents: [auctioneer, bidder], by: 1ms, from: 9999ms, until: 10s}]"
        self.assertTrue(self.explore(MARKET, slow, "heal_at=10s", code=CHECK_FAILED)["found"]["confirmed"])

    def test_only_a_lasting_fault_of_the_leader_uses_up_f(self):
        fault = 'faults=[{agents: "replica[leader]", at: 1s, behaviour: %s}]'
        paused = self.explore(REPLICAS % "pbft", fault % "pause, lasts: 10ms", schedules=1)
        self.assertEqual((1, {"replica": 1}), (paused["liars"], paused["fault_model"]["crashes"]))
        crashed = self.explore(REPLICAS % "pbft", fault % "crash", "agents.client.count=1", schedules=1)
        self.assertEqual({}, crashed["fault_model"]["crashes"])
        self.assertIn("use up f; remove one", crashed["not_tried"]["byzantine"])
        self.assertIn("`count: 2`", crashed["not_tried"]["competing_clients"])
        self.assertNotIn("competing_clients", paused["not_tried"])


class Markets(SearchTest):
    def test_one_that_never_works_again_fails(self):
        self.explore(MARKET, code=CHECK_FAILED)
        self.assertIn("has not recovered", self.expect(CHECK_FAILED, self.conclave("run", "found.yaml")).stdout)

    def test_a_remaining_bidder_may_do_the_task_or_be_too_expensive(self):
        for cost in (20, 90):
            report = self.explore(MARKET, "agents.bidder.count=2", f"agents.bidder.bidder.members=[{{cost: 10}}, {{cost: {cost}}}]")
            self.assertIn("which must succeed", report["changed"][0])

    def test_the_scenario_may_stop_its_own_market(self):
        report = self.explore(MARKET, "explore=false", "faults=[{behaviour: crash, agents: bidder, at: 5s}]",
                              "expect={warnings: [fault_after_work]}", schedules=2)
        self.assertIn("the recovery", report["relaxed"][-1])


class Situations(SearchTest):
    def test_a_checkpoint_is_no_rival_of_its_slot(self):
        report = self.explore(REPLICAS % "pbft", "agents.replica.pbft={checkpoint: 2, window: 4, batch: 1}", schedules=1)
        self.assertEqual({0}, set(report["situations"].values()))


if __name__ == "__main__":
    unittest.main()
