"""Runs, seeds, tests and sweeps show the same main figures."""

import csv
import unittest

from sizes import in_both_sizes, sample
from support import CHECK_FAILED, OK, USAGE, CliTest

MARKET = """\
agents:
  - group: auctioneer
    stack: [auctioneer]
    auctioneer: { criteria: [{ of: cost, unit: EUR, better: lower, most: 100, weight: 1 }] }
    workload: { rate: 2/s, duration: 5s }
  - { group: bidder, count: 10, stack: [bidder] }
"""
PEERS = """\
agents:
  - { group: peer, count: 2, stack: [at_least_once, traffic], workload: { rate: 100/s, duration: 5s, payload: 100B } }
"""
RAFT = """\
agents:
  - { group: replica, count: 3, stack: [raft] }
  - { group: client, stack: [consensus_client], workload: { rate: 100/s, duration: 4s } }
faults: [{ behaviour: crash, agents: "replica[leader]", at: 2s }]
"""
OUTCOME = """\
import conclave


@conclave.outcome("shop", figures={"net_profit": "higher"})
class Shop(conclave.Outcome):
    def results(self):
        return {"net_profit": -40, "visitors": 3}
"""
SWEEPS = ("scenario: s.yaml\nparameters: [{ grid: { agents.bidder.count: [3, 6] } }]\n",
          "scenario: s.yaml\nparameters: [{ grid: { agents.bidder.count: [3, 6] } }]\nfigures: [{ y: p99_latency }]\n")


class MainFigures(CliTest):
    def said(self, *arguments, code=OK):
        return self.expect(code, self.conclave(*arguments)).stdout

    def tables(self):
        yield self.said("run", "s.yaml", "--seeds", 2)
        for number, sweep in enumerate(SWEEPS):
            yield self.said("sweep", "run", self.write(f"w{number}.yaml", sweep))
            yield self.said("sweep", "status", f"results/w{number}.sqlite")

    def test_every_command_shows_them(self):
        self.assertRegex(self.said("run", self.write("s.yaml", MARKET)), r"(?s)throughput.*median.*p99.*paid \d.*welfare \d")
        for table in self.tables():
            for label in ("mean latency", "median latency", "99th percentile latency", "throughput", "completed",
                          "longest gap in service", "welfare", "payments", "messages sent", "bytes sent"):
                self.assertIn(label, table)
            self.assertNotIn("failed work", table)

    def test_a_tolerance_guards_each(self):
        lossy = PEERS.replace("workload", "at_least_once: { attempts: 1 }, workload") + "faults: [{ link: loss, probability: 1% }]"
        for scenario, old, new, worse in ((MARKET, "lower", "higher", "payments, welfare"), (PEERS, "100B", "4kB", "bytes sent"),
                                          (lossy, "1%", "6%", "failed messages")):
            with self.subTest(worse):
                self.said("test", self.write("s.yaml", scenario), "--update")
                self.write("s.yaml", scenario.replace(old, new))
                self.assertRegex(self.said("test", "s.yaml", "--tolerance", "10%", code=CHECK_FAILED), f"{worse}.* got more than")

    @in_both_sizes
    def test_an_outcome_declares_its_own(self):
        self.write("shop.py", OUTCOME)
        self.assertRegex(self.said("run", self.write("s.yaml", MARKET + "python: [shop.py]\n")), "net profit -40 · visitors 3\n")
        for table in self.tables():
            self.assertRegex(table, r"(?s)net profit.*-40")
            self.assertIn("messages sent", table)
        self.said("test", "s.yaml", "--update")
        for profit, code in sample((("-20", OK), ("-43", OK), ("-50", CHECK_FAILED)), 2):
            self.write("shop.py", OUTCOME.replace("-40", profit))
            self.assertIn(f"net profit: -40 → {profit}", self.said("test", "s.yaml", "--tolerance", "10%", code=code))
        self.assertIn("the figures changed", self.said("test", "s.yaml", code=CHECK_FAILED))
        self.write("shop.py", OUTCOME.replace("net_profit", "net_proft", 1))
        self.assertIn("did you mean `outcome.shop.net_profit`", self.said("run", "s.yaml", "--strict", code=CHECK_FAILED))
        self.write("shop.py", OUTCOME.replace("higher", "more"))
        self.assertIn('expected "lower" or "higher"', self.expect(USAGE, self.conclave("run", "s.yaml")).stderr)

    def test_a_sweep_shows_all_numbers_of_an_outcome_that_declares_none(self):
        self.write("shop.py", OUTCOME.replace(', figures={"net_profit": "higher"}', ""))
        self.write("s.yaml", MARKET + "python: [shop.py]\n")
        for table in (self.said("sweep", "run", self.write("w.yaml", SWEEPS[0])), self.said("sweep", "status", "results/w.sqlite")):
            self.assertRegex(table, r"(?s)shop.net_profit.*-40 +-40\n.*shop.visitors.*3 +3\n")

    def test_a_failover_is_told_from_the_first_election(self):
        self.assertRegex(self.said("run", self.write("s.yaml", RAFT)), r"(?s)gap in service.* \(at 2 s\).*leader had term")
        slow_start = RAFT.replace("faults: [", "faults: [{ link: loss, until: 1200ms }, ").replace("at: 2s", "at: 3500ms")
        self.assertRegex(self.said("run", self.write("s.yaml", slow_start)), r"\(at 0 s\)\n.* first completion .* \(at 3.5 s\)")

    def test_a_gap_that_never_ends_says_so(self):
        halted = self.write("s.yaml", RAFT.replace("[leader]", "[0..1]"))
        self.assertIn("service never resumed", self.said("run", halted, code=CHECK_FAILED))

    def test_lost_work_is_a_gap_only_until_other_work_completes(self):
        bare, five = PEERS.replace("at_least_once, ", ""), PEERS.replace("count: 2", "count: 5")
        for scenario, loss, gap_s in ((bare, "probability: 30%", 0), (bare, "probability: 100%, from: 1s, until: 3s", 2),
                                      (five, 'probability: 100%, agents: "peer[2]", from: 3s', 0)):
            with self.subTest(loss):
                result = self.run_json(self.write("s.yaml", f"{scenario}faults: [{{ link: loss, {loss} }}]"))
                self.assertAlmostEqual(gap_s, result["performance"]["longest_gap_ns"] / 1e9, delta=0.15)

    def test_a_warning_does_not_list_checks_that_could_not_apply(self):
        jobs = ("faults: [{ link: loss, kinds: [new_view] }]\nexpect: { warnings: [idle_link_fault] }\nagents:\n"
                "  - { group: member, count: 4, stack: [hierarchy_member] }\n"
                "  - { group: owner, stack: [job_owner], workload: { requests: 1 } }\n")
        said = self.said("run", self.write("s.yaml", jobs))
        self.assertIn("warning", said)
        self.assertNotIn("job_stop", said)

    def test_messages_that_were_given_up_either_failed_or_arrived(self):
        once = PEERS.replace("workload", "at_least_once: { attempts: 1 }, workload") + "faults: [{ link: loss, probability: 20% }]"
        result = self.run_json(self.write("s.yaml", once))
        given_up, failed = result["outcome"]["delivery"]["given_up"], result["work"]["messages"]["failed"]
        self.assertIn(f"{given_up} given up, of which {given_up - failed} arrived", self.said("run", "s.yaml"))

    def test_the_gap_of_a_long_run(self):
        """So many units are examined in slices of time. Work is always open, so the gaps lie between the completions."""
        busy = PEERS.replace("100/s", "14000/s") + "faults: [{ link: slow, by: 40ms, from: 2490ms, until: 2600ms }]"
        gap = self.run_json(self.write("s.yaml", busy), "--tables", "--out", "out")["performance"]["longest_gap_ns"]
        with open(self.folder / "out/work_units.csv", encoding="utf-8") as table:
            ends = sorted(int(row["ended_ns"]) for row in csv.DictReader(table))
        self.assertEqual(max(later - earlier for earlier, later in zip(ends, ends[1:])), gap)


if __name__ == "__main__":
    unittest.main()
