"""Tables that other programs saved give the right result in a whole run, and an ambiguous one is refused."""

import json
import re
import unittest

from support import SMALL, USAGE, CliTest

AUCTION = """\
seed: 1
platform: { star: { hosts: 4 } }
agents:
  - group: auctioneer
    count: 1
    stack: [auctioneer]
    auctioneer: { tasks: [{ operations: 200Mf }], mechanism: vcg, lot: 3 }
    workload: { requests: 1 }
  - { group: bidder, count: 3, stack: [bidder], bidder: { costs: costs.csv } }
stop_at: 300s
checks: [auction_optimum]
"""
REGIONS = SMALL.replace("star: { hosts: 5, latency: 500us }", "regions: { file: rtt.csv, hosts: 3 }")
COSTS = [[30, 40, 60], [50, 20, 60], [70, 70, 10]]


class Tables(CliTest):
    def cost_of_the_assignment(self, table):
        self.write("costs.csv", table)
        auction = self.run_json(self.write("a.yaml", AUCTION), "--no-trace")["outcome"]["auction"]["auctions"][0]
        prices = {(bid["task"], bid["bidder"]): bid["price"] for bid in auction["bids"]}
        return sum(prices[task["task"], task["winner"]] for task in auction["tasks"])

    def test_the_cheapest_assignment_is_the_diagonal(self):
        tables = {
            "numeric labels": "robot,a,b,c\n11,30,40,60\n12,50,20,60\n15,70,70,10\n",
            "inf": "30,inf,60\n50,20,60\n70,inf,10\n",
            "numpy.savetxt": "".join(" ".join(f"{cost:.18e}" for cost in row) + "\n" for row in COSTS),
            "pandas": ",0,1,2\n0,30,40,60\n1,50,20,60\n2,70,70,10\n",
            "pandas without the index": "0,1,2\n30,40,60\n50,20,60\n70,70,10\n",
        }
        for name, table in tables.items():
            with self.subTest(name):
                self.assertEqual(60, self.cost_of_the_assignment(table))

    def test_computed_costs_are_rounded_to_six_decimals(self):
        table = "30.123456789012,40,60\n50,20.333333333333332,60\n70,70,10\n"
        self.assertAlmostEqual(60.45679, self.cost_of_the_assignment(table), places=9)

    def test_a_shifted_row_is_rejected_with_its_position(self):
        self.write("costs.csv", "1\n2\n3\n")
        self.write("tasks.csv", "name,reserve,x\na,60,5,1\n")
        result = self.conclave("run", self.write("a.yaml", AUCTION), "--set", "agents.auctioneer.auctioneer.tasks=tasks.csv")
        self.assertIn("tasks.csv, line 2, column 4: the row has 4 cells, but the header has 3", self.expect(USAGE, result).stderr)

    def test_a_table_of_round_trips_equals_the_matrix_written_out(self):
        self.write("rtt.csv", "RTT (us),a,b\na,100,900\nb,900,100\n")
        matrix = "platform={regions: {hosts: 3, names: [a, b], round_trips: [[100us, 900us], [900us, 100us]]}}"
        from_table = self.run_json(self.write("a.yaml", REGIONS), "--no-trace")
        self.assertEqual(self.run_json("a.yaml", "--no-trace", "--set", matrix)["fingerprint"], from_table["fingerprint"])

    def test_an_ambiguous_number_is_refused_and_both_remedies_work(self):
        table = 'RTT,a,b\na,1,"%s"\n'
        self.write("rtt.csv", table % "1,280")
        error = " ".join(self.expect(USAGE, self.conclave("validate", self.write("a.yaml", REGIONS))).stderr.split())
        for remedy, meant in zip(re.search("is ambiguous.*write `(.*?)` or `(.*?)`", error).groups(), ("1280", "1.28")):
            fingerprints = set()
            for cell in remedy, meant:
                self.write("rtt.csv", table % cell)
                fingerprints.add(json.loads(self.conclave("run", "a.yaml", "--no-trace", "--json").stdout)["fingerprint"])
            self.assertEqual(1, len(fingerprints), remedy)


if __name__ == "__main__":
    unittest.main()
