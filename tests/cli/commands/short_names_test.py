"""Short names and everyday spellings on the command line are accepted, or answered with the whole name."""

import unittest

from support import OK, USAGE, CliTest

MARKET = """\
agents:
  - { group: buyer, stack: [auctioneer], workload: { requests: 2, every: 2s } }
  - { group: bidder, count: 3, stack: [bidder] }
"""


class ShortNames(CliTest):
    def output(self, *arguments: str) -> str:
        return self.expect(OK, self.conclave(*arguments)).stdout

    def error(self, *arguments: str) -> str:
        return self.expect(USAGE, self.conclave(*arguments)).stderr

    def test_table_takes_the_end_of_a_path(self) -> None:
        self.output("run", str(self.write("s.yaml", MARKET)), "-o", "out")
        whole = self.output("table", "out", "outcome.auction.auctions[].bids")
        for name in ("bids", "auctions[].bids", "auctions.bids"):
            self.assertEqual(whole, self.output("table", "out", name))
        self.assertIn("no list `ids`", self.error("table", "out", "ids"))
        self.write("out/outcome.json", '{"a": {"rows": [{"x": 1}]}, "b": {"rows": []}}')
        self.assertIn("expected one of: outcome.a.rows, outcome.b.rows", self.error("table", "out", "rows"))

    def test_set_suggests_the_whole_path(self) -> None:
        self.write("s.yaml", MARKET)
        for short, whole in (("bidder.count", "agents.bidder.count"), ("bidder.capacity", "agents.bidder.bidder.capacity"),
                             ("buyer.workload.requests", "agents.buyer.workload.requests"), ("count", "agents.buyer.count")):
            self.assertIn(f"did you mean `{whole}`", self.error("validate", "s.yaml", f"--set={short}=7"))
            self.output("validate", "s.yaml", f"--set={whole}=7")

    def test_explain_knows_terms_and_searches_descriptions(self) -> None:
        for term, answer in (("data context", "`context`"), ("criteria weights", "`criteria`"), ("partial order", "`dag`"),
                             ("serves", "kind of work")):
            self.assertIn(answer, self.output("explain", term))
        for words, name in (("stragglers", "slow"), ("aversion", "auctioneer.risk_aversion"), ("host speed", "host_speed")):
            self.assertIn(name, self.error("explain", words))
            self.output("explain", name)

    def test_commands(self) -> None:
        self.assertEqual(self.output("--version"), self.output("version"))
        self.assertRegex(self.error("s.yaml"), r"did you mean `\S+ run s.yaml`")
        self.assertRegex(self.error("sweep", "s.yaml"), r"did you mean `\S+ sweep run s.yaml`")
        self.assertRegex(self.error("xyzzy"), r"expected one of: (?!.*\bcomplete\b).*completion")

    def test_an_untested_check_is_not_blamed_on_absent_faults(self) -> None:
        summary = self.conclave("run", self.write("s.yaml", MARKET + "checks: [progress]\n")).stdout
        self.assertIn("FAIL", summary)
        self.assertNotIn("without any fault", summary)


if __name__ == "__main__":
    unittest.main()
