"""Unknown names get a hint, common spellings are accepted, and users' text keeps XML well-formed."""

import unittest
import xml.etree.ElementTree as ElementTree

from support import CHECK_FAILED, OK, SMALL, USAGE, CliTest

UNKNOWN_NAMES = """\
seed: 1
duration: 10s
stop_at: 10s
platform: { star: { hosts: 4 } }
agents:
  - { group: replica, count: 3, stack: [raft], raft: { heartbeat_interval: 50ms } }
  - { group: peer, count: 4, stack: [gossip] }
faults:
  - { link: loss, rate: 2% }
  - { behaviour: traitor, agents: replica }
checks: [exactly_once]
"""
COSTS = """\
seed: 1
platform: { star: { hosts: 2 } }
agents:
  - { group: buyer, count: 1, stack: [auctioneer], auctioneer: { tasks: [{ name: dock }] }, workload: { requests: 1 } }
  - { group: bidder, count: 1, stack: [bidder], bidder: { costs: costs.csv } }
stop_at: 10s
"""
RAISES = """\
import conclave

@conclave.protocol("raises")
class Raises(conclave.Agent):
    def on_start(self):
        raise ValueError("bad <key> \\uffff\\ufffe end")
"""


class Hints(CliTest):
    def test_every_unknown_name_gets_one(self):
        errors = self.expect(USAGE, self.conclave("validate", self.write("x.yaml", UNKNOWN_NAMES))).stderr.split("error: ")
        for name, hint in (("duration", "stop_at"), ("heartbeat_interval", "`heartbeat: 50ms`"), ("gossip", "scenario gossip"),
                           ("rate", "probability"), ("traitor", "`conclave list behaviours`"),
                           ("exactly_once", "`conclave list checkers`")):
            error, = [error for error in errors if f"`{name}`" in error.splitlines()[0]]
            self.assertIn(hint, error.partition("      = ")[2], name)
        for kind in ("protocols", "layers", "behaviours", "checkers"):
            self.expect(OK, self.conclave("list", kind))

    def test_quotes_are_named_and_booleans_have_three_spellings(self):
        result = self.conclave("validate", self.write("x.yaml", SMALL.replace("seed: 7", 'seed: "7"\nstrict: "true"')))
        self.assertIn("found `7` in quotes, expected an integer", self.expect(USAGE, result).stderr)
        self.assertIn("found `true` in quotes", result.stderr)
        for spelling, strict in (("TRUE", True), ("False", False)):
            checks = self.run_json(self.write("x.yaml", SMALL + f"strict: {spelling}\n"))["checks"]
            self.assertEqual(strict, "strict" in [check["name"] for check in checks])

    def test_a_column_of_costs_may_be_in_another_case(self):
        self.write("costs.csv", "robot,lift,DOCK\nalpha,1,12.5\n")
        auction, = self.run_json(self.write("x.yaml", COSTS))["outcome"]["auction"]["auctions"]
        self.assertEqual([12.5], [bid["price"] for bid in auction["bids"]])

    def test_characters_that_xml_forbids_are_left_out(self):
        self.write("raises.py", RAISES)
        self.write("x.yaml", "seed: 1\npython: [raises.py]\nplatform: { star: { hosts: 1 } }\nstop_at: 1s\n"
                             "agents: [{ group: a, count: 1, stack: [raises] }]\nexpect: { verdict: pass }\n")
        self.expect(CHECK_FAILED, self.conclave("test", "x.yaml", "--junit", "out.xml"))
        self.expect(OK, self.conclave("report", "x.yaml", "-o", "out.svg"))
        for file in ("out.xml", "out.svg"):
            self.assertIn("<key>", "".join(ElementTree.parse(self.folder / file).getroot().itertext()))


if __name__ == "__main__":
    unittest.main()
