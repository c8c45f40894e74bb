"""Calls for bids that go to a sample of the bidders."""

import json
import unittest

from support import USAGE
from sweep_support import Sweeps

MARKET = """\
platform: { star: { latency: 20ms } }
agents:
  - group: seller
    stack: [auctioneer]
    auctioneer: { invite: 5, tasks: [{ operations: 2Gf }] }
    workload: { requests: 40, rate: 10/s }
  - { group: bidder, count: 100, stack: [bidder] }
"""
SELLER = "agents.seller.auctioneer"
ONE_TASK = "agents.seller.workload.requests=1"


class Invite(Sweeps):
    def market(self, *settings: str, text: str = MARKET) -> dict:
        return self.run_json(self.write("s.yaml", text), "-o", "out", *(f"--set={each}" for each in settings))

    def test_a_task_costs_the_messages_of_a_market_of_that_size(self) -> None:
        # There are 5 calls, 5 bids and 4 rejections, and then the award, its answer, the start, the result and the payment.
        result = self.market(ONE_TASK)
        self.assertEqual(19, result["metrics"]["messages_sent"])
        self.assertEqual([5], [auction["asked"] for auction in result["outcome"]["auction"]["auctions"]])

    def test_auctions_run_side_by_side(self) -> None:
        busy = "agents.seller.workload.rate=20/s"
        # A task that need not wait takes 2 s and six messages of 40 ms.
        self.assertAlmostEqual(2.24, self.market(busy)["performance"]["latency_ns"]["p90"] / 1e9, places=3)
        result = self.market(busy, text=MARKET.replace("invite: 5, ", ""))
        self.assertGreater(result["performance"]["latency_ns"]["p90"], 2.6e9)
        self.assertIn("`invite`", str(result["notes"]))

    def test_the_price_is_the_lowest_cost_of_a_sample_and_the_optimum_that_of_all(self) -> None:
        # The lowest of k costs between 10 and 50 has the mean 10 + 40 / (k + 1). For k = 3, its deviation is 7.7.
        outcome = self.market(f"{SELLER}.mechanism=first_price", f"{SELLER}.invite=3",
                              "agents.seller.workload={requests: 200, every: 3s}")["outcome"]["auction"]
        self.assertAlmostEqual(10 + 40 / 4, outcome["paid"] / 200, delta=3 * 7.7 / 200 ** 0.5)
        self.assertAlmostEqual(100 - (10 + 40 / 101), outcome["optimum"] / 200, delta=0.1)

    def test_inviting_everybody_changes_nothing(self) -> None:
        self.assertEqual(self.market(text=MARKET.replace("invite: 5, ", ""))["fingerprint"],
                         self.market(f"{SELLER}.invite=100")["fingerprint"])

    def test_no_holder_of_a_contract_is_invited_while_others_are_free(self) -> None:
        outcome = self.market(f"{SELLER}.invite=1", "agents.bidder.count=12",
                              "agents.seller.workload={requests: 12, every: 100ms}")["outcome"]["auction"]
        self.assertEqual((12, 12), (outcome["done"], outcome["auctions_total"]))

    def test_the_only_able_bidder_is_found_and_a_task_for_nobody_fails_after_one_pass(self) -> None:
        members = [{"cost": 200}] * 100
        outcome = self.market(ONE_TASK, f"agents.bidder.bidder.members={json.dumps(members)}",
                              "promised_checks=false")["outcome"]["auction"]
        self.assertEqual((1, 20), (outcome["failed"], outcome["auctions_total"]))

        members[77] = {"cost": 30}
        result = self.market("agents.seller.workload={requests: 10, every: 5s}",
                             f"agents.bidder.bidder.members={json.dumps(members)}")
        self.assertEqual(300, result["outcome"]["auction"]["paid"])
        # At most 19 calls fail before that, and each takes a round trip of 80 ms.
        self.assertLess(result["performance"]["latency_ns"]["max"] / 1e9, 2.24 + 19 * 0.081)

    def test_a_queue_is_served_although_most_bidders_have_crashed(self) -> None:
        result = self.market(f"{SELLER}.busy_wait=1h", 'faults=[{behaviour: crash, agents: bidder, count: 90, at: 1s}]')
        self.assertEqual(40, result["performance"]["completed"])

    def test_every_mechanism_completes_its_tasks_under_crashes_and_loss(self) -> None:
        faults = "faults=[{behaviour: crash, agents: bidder, count: 20, at: 2s}, {link: loss, probability: 3%}]"
        for options in ("mechanism: contract_net", "mechanism: confirmed_contract_net", "mechanism: second_price",
                        "mechanism: vcg, lot: 2", "acknowledge: false"):
            with self.subTest(options):
                outcome = self.market(faults, text=MARKET.replace("invite: 5", f"invite: 5, {options}"))["outcome"]["auction"]
                self.assertEqual(outcome["tasks"], outcome["done"])

    def test_a_sweep_over_the_market_keeps_the_messages_of_a_task(self) -> None:
        self.write("s.yaml", MARKET)
        self.write("sweep.yaml", """\
scenario: s.yaml
set: { agents.seller.workload: { requests: 5, every: 3s } }
parameters: [{ grid: { agents.bidder.count: [20, 200], agents.seller.auctioneer.invite: [2, 10] } }]
metrics: { messages: metrics.messages_sent }
""")
        self.run_sweep("--jobs", "1")
        self.assertEqual(2 * [5 * (3 * 2 + 4)] + 2 * [5 * (3 * 10 + 4)], sorted(float(row["value"]) for row in self.rows()))

    def test_errors(self) -> None:
        for setting, message in ((f"{SELLER}.mechanism=bertsekas", "`bertsekas` quotes its prices to all bidders"),
                                 (f"{SELLER}.invite=0", "`0` is out of range"),
                                 (f"{SELLER}.lot=6", "a lot of 6 tasks needs as many winners, but a call invites only 5"),
                                 ("agents.bidder.bidder.strategy=equilibrium", "calls that `invite` only some of the rivals")):
            result = self.expect(USAGE, self.conclave("validate", self.write("s.yaml", MARKET), f"--set={setting}"))
            self.assertIn(message, result.stderr)


if __name__ == "__main__":
    unittest.main()
