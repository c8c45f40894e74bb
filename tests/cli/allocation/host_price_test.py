"""The price of a group's hosts, which gives a market and a hierarchy a cost in the same money."""

import unittest

from support import USAGE
from sweep_support import Sweeps

# The price is 0.01 for each second.
MARKET = """\
agents:
  - group: seller
    stack: [auctioneer]
    auctioneer: { bidders: worker, mechanism: first_price, tasks: [{ operations: 4Gf }] }
    workload: { requests: 3, every: 10s }
  - { group: worker, count: 3, stack: [bidder], host_speed: [500Mf, 2Gf, 1Gf], host_price: 36/h }
"""
TEAM = """\
agents:
  - { group: owner, stack: [job_owner], job_owner: { job: { tasks: 4, work: 4Gf } }, workload: { requests: 2, every: 30s } }
  - { group: member, count: 5, stack: [hierarchy_member], host_price: 36/h }
"""


def period_s(result: dict) -> float:
    """The time from the first offer to the end of the second job, which is offered 30 s later."""
    return 30 + result["outcome"]["hierarchy"]["jobs"][1]["latency_ns"] / 1e9


class HostPrice(Sweeps):
    def priced(self, text: str, *settings: str) -> dict:
        return self.run_json(self.write("s.yaml", text), "-o", "out", *(f"--set={each}" for each in settings))

    def paid(self, *settings: str) -> float:
        return self.priced(MARKET, *settings)["outcome"]["auction"]["paid"]

    def test_a_bidder_costs_the_price_of_its_core_time(self) -> None:
        result = self.priced(MARKET)
        self.assertNotIn("no effect", str(result["notes"]))
        self.assertAlmostEqual(3 * 0.02, result["outcome"]["auction"]["paid"])
        self.assertAlmostEqual(3 * (100 - 0.02), result["outcome"]["auction"]["optimum"])
        self.assertAlmostEqual(3 * 0.04, self.paid("agents.seller.auctioneer.mechanism=second_price"))
        self.assertAlmostEqual(3 * 0.02, self.paid("agents.worker.host_price=0.6/min"))
        self.assertAlmostEqual(3 * 0.02 / 4, self.paid("platform.star.cores=4"))

    def test_the_default_rule_prefers_the_cheaper_of_two_equal_bidders(self) -> None:
        dear = "{group: dear, count: 3, stack: [bidder], host_speed: 2Gf, host_price: 72/h}"
        qualities = [f"agents.{group}.bidder={{quality_least: 0.8, quality_most: 0.8}}" for group in ("worker", "dear")]
        self.assertAlmostEqual(3 * 0.02, self.paid(f"agents[+]={dear}", "agents.seller.auctioneer.bidders=[dear, worker]",
                                                   "agents.seller.auctioneer.mechanism=contract_net", *qualities))

    def test_stated_costs_take_precedence(self) -> None:
        result = self.priced(MARKET, "agents.worker.bidder={cost_least: 20, cost_most: 20}")
        self.assertEqual(60, result["outcome"]["auction"]["paid"])
        self.assertIn("`host_price`, which has no effect on bidders with stated costs", str(result["notes"]))
        self.assertAlmostEqual(3 * 0.04, self.paid("agents.worker.bidder.members=[{}, {cost: 5}, {}]"))

    def test_a_crashed_bidder_is_not_paid(self) -> None:
        self.assertAlmostEqual(0.02 + 2 * 0.04, self.paid('faults=[{behaviour: crash, agents: "worker[1]", at: 11s}]'))

    def test_a_hierarchy_pays_each_member_for_the_period_of_the_work_even_if_it_crashes(self) -> None:
        for faults in "[]", '[{behaviour: crash, agents: "member[4]", at: 31s}]':
            result = self.priced(TEAM, f"faults={faults}")
            self.assertNotIn("host_price", str(result["notes"]))
            self.assertAlmostEqual(5 * 0.01 * period_s(result), result["outcome"]["hierarchy"]["paid"])

    def test_an_elastic_pool_pays_while_its_workers_are_on(self) -> None:
        outcome = self.priced(TEAM, "agents.member.hierarchy_member.elastic={least: 0, start_up: 1s, keep_alive: 2s}")
        hierarchy = outcome["outcome"]["hierarchy"]
        self.assertAlmostEqual(0.01 * hierarchy["pool"]["worker_ns"] / 1e9, hierarchy["paid"])
        self.assertAlmostEqual(2 * 4 * (1 + 4 + 2) * 0.01, hierarchy["paid"], delta=0.01)

    def test_members_that_share_a_host_pay_it_once(self) -> None:
        shared = "platform.star={hosts: 6, cores: 4}", "agents.member.hosts=[host-0, host-1]"
        result = self.priced(TEAM, *shared)
        self.assertAlmostEqual(2 * 0.01 * period_s(result), result["outcome"]["hierarchy"]["paid"])
        self.assertEqual(2, result["outcome"]["hierarchy"]["paid_hosts"])

        # Two workers are on at the same time on each host.
        elastic = "agents.member.hierarchy_member={all_cores: false, elastic: {least: 0, start_up: 1s, keep_alive: 2s}}"
        pool = self.priced(TEAM, *shared, elastic)["outcome"]["hierarchy"]
        self.assertAlmostEqual(2 * 2 * (1 + 4 + 2) * 0.01, pool["paid"], delta=0.01)
        self.assertAlmostEqual(0.01 * pool["pool"]["worker_ns"] / 1e9 / 2, pool["paid"], delta=0.01)

    def test_a_unit_of_money_in_which_rounding_would_choose_the_winner_is_refused(self) -> None:
        small = "agents.seller.auctioneer.tasks=[{operations: 100Mf}]"
        result = self.conclave("run", self.write("s.yaml", MARKET), f"--set={small}", "--set=agents.worker.host_price=0.4/h")
        self.assertIn("in a smaller unit of money", self.expect(USAGE, result).stderr)
        self.assertAlmostEqual(3 * 0.05 * 400 / 3600, self.paid(small, "agents.worker.host_price=400/h"), places=5)

    def test_a_hierarchy_that_sells_its_tasks_pays_for_both(self) -> None:
        result = self.priced(TEAM, "agents.member.stack=[auctioned, hierarchy_member]", "measure=jobs",
                             "agents.member.auctioned.auctioneer={bidders: worker, invite: 2}",
                             "agents[+]={group: worker, count: 20, stack: [bidder], host_price: 72/h}")
        self.assertAlmostEqual((5 * 0.01 * period_s(result) + 8 * 4 * 0.02) / 2, result["performance"]["paid_per_unit"])

    def test_the_stored_scenario_reproduces_the_run(self) -> None:
        for text in MARKET, TEAM:
            first, second = self.priced(text), self.run_json("out/scenario.yaml", "--strict")
            for key in "fingerprint", "performance":
                self.assertEqual(first[key], second[key])
            self.assertEqual([], second["notes"])

    def test_a_sweep_varies_the_price(self) -> None:
        self.write("s.yaml", MARKET)
        self.write("sweep.yaml", """\
scenario: s.yaml
parameters: [{ grid: { agents.worker.host_price: [0/h, 36/h, 1/s] } }]
metrics: { cost: performance.paid_per_unit }
""")
        self.run_sweep("--jobs", "1")
        self.assertEqual([0, 0.02, 2], [round(float(row["value"]), 9) for row in self.rows()])

    def test_a_price_that_nothing_reads_is_noted(self) -> None:
        self.assertIn("`agents.owner.host_price` has no effect", str(self.priced(TEAM, "agents.owner.host_price=1/h")["notes"]))

    def test_errors(self) -> None:
        for setting, message in (("host_price=0.4", "such as `0.4/h`"), ("host_price=-1/h", "such as `0.4/h`"),
                                 ("host_price=[1/h]", "such as `0.4/h`"),
                                 ("bidder.strategy=equilibrium", "no equilibrium is known for costs that follow from")):
            result = self.conclave("run", self.write("s.yaml", MARKET), f"--set=agents.worker.{setting}")
            self.assertIn(message, self.expect(USAGE, result).stderr)


if __name__ == "__main__":
    unittest.main()
