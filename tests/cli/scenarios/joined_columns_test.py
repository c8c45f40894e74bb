"""The columns of `costs` and `qualities` are joined by their titles."""

import unittest

from allocation_support import notes
from support import CHECK_FAILED, OK, USAGE, CliTest

MARKET = """
agents:
  - { group: buyer, stack: [auctioneer], workload: { requests: 4, every: 10s } }
  - { group: model, count: 2, stack: [bidder], bidder: { costs: costs.csv, qualities: qualities.csv } }
"""
COSTS = "model,summary,coding\nsmall,10,12\nlarge,20,30\n"
ROWS = "\nsmall,0.9,0.1\nlarge,0.8,0.9\n"


class JoinedColumns(CliTest):
    def simulate(self, qualities, *arguments, code=OK):
        self.write("costs.csv", COSTS)
        self.write("qualities.csv", qualities)
        return self.run_json(self.write("s.yaml", MARKET), "--strict", *arguments, code=code)

    def error(self, qualities):
        self.write("costs.csv", COSTS)
        self.write("qualities.csv", qualities)
        return self.expect(USAGE, self.conclave("run", self.write("s.yaml", MARKET))).stderr

    def test_the_order_of_the_columns_does_not_matter(self):
        plain = self.simulate("model,summary,coding" + ROWS)
        self.assertEqual([], notes(plain, "unmatched_column"))

        for case in (["model,coding,summary\nsmall,0.1,0.9\nlarge,0.9,0.8\n"],
                     ["Model;Coding;Maths;Summary\r\nlarge;0,9;1;0,8\r\nsmall;0,1;-;0,9\r\n"],
                     ["", "--set=agents.model.bidder.qualities=[[coding, summary], [0.1, 0.9], 0.9 0.8]"],
                     ["", "--set=agents.model.bidder={costs: [['1', '2'], 10 12, 20 30], "
                          "qualities: [['0', '1'], 0.9 0.1, 0.8 0.9]}"]):
            with self.subTest(case):
                report = self.simulate(*case)
                self.assertEqual(plain["outcome"], report["outcome"])
                self.assertEqual([], notes(report, "unmatched_column"))

    def test_titles_without_a_match_are_reported(self):
        (found,) = notes(self.simulate("model,first,second" + ROWS), "unmatched_column")
        self.assertIn("has no title `summary`", found["text"])
        self.assertIn("has no title `summary`", self.error("model,coding,sumary" + ROWS))

    def test_repeated_titles_are_joined_in_their_order(self):
        costs = "--set=agents.model.bidder.costs=[[a, a, c], 10 20 30, 11 22 34]"
        self.assertEqual(self.simulate("model,a,a,c\nsmall,0.9,0.1,0.2\nlarge,0.1,0.9,0.9\n", costs)["outcome"],
                         self.simulate("model,c,a,a\nsmall,0.2,0.9,0.1\nlarge,0.9,0.1,0.9\n", costs)["outcome"])

    def test_a_missing_or_spare_column_is_named(self):
        self.assertIn("the cost of `coding` and the quality of `summary`", self.error("model,summary\nsmall,0.9\nlarge,0.8\n"))
        report = self.simulate("model,maths,coding,summary\nsmall,1,0.1,0.9\nlarge,1,0.9,0.8\n",
                               "--set=agents.buyer.workload.requests=2", code=CHECK_FAILED)
        self.assertIn("`maths` is unused", notes(report, "unused_columns")[0]["text"])


if __name__ == "__main__":
    unittest.main()
