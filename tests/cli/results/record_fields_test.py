"""`conclave explain` describes the fields of each kind of record as the trace writes them."""

import functools
import json
import re
import unittest

from sizes import only_in_full
from support import OK, PROJECT, CliTest

SALE = """\
agents:
  - { group: auctioneer, stack: [auctioneer], auctioneer: { tasks: [{ operations: 200Mf, reserve: 80 }] },
      workload: { requests: 1 } }
  - { group: bidder, count: 3, stack: [bidder], bidder: { cost_least: 10, cost_most: 50 } }
"""


def unlisted_paths(value, listed, path=""):
    if value is None or path in listed:
        return set()
    if isinstance(value, list):
        return {inner for item in value for inner in unlisted_paths(item, listed, path + "[]")}
    if isinstance(value, dict):
        return {inner for key, item in value.items() for inner in unlisted_paths(item, listed, f"{path}.{key}" if path else key)}
    return {path}


class RecordFields(CliTest):
    def fields(self, kind):
        _, table = self.expect(OK, self.conclave("explain", kind)).stdout.split("these fields in the trace\n")
        return dict(re.findall(r"^  (\S+)  +(.*)", re.sub(r"\n {4,}", " ", table), re.MULTILINE))

    def records(self):
        events = map(json.loads, (self.folder / "out/trace.jsonl").read_text().splitlines())
        return [event[key] for event in events for key in ("record", "body") if key in event]

    def test_units_and_enumerations_explain_the_trace(self):
        paid = float(re.search(r"paid ([\d.]+)", self.conclave("run", self.write("a.yaml", SALE), "--out", "out").stdout)[1])
        last = {record["name"]: record for record in self.records()}
        self.assertEqual("integer; money, in millionths", self.fields("bidder_paid")["amount"])
        self.assertAlmostEqual(paid, last["bidder_paid"]["amount"] / 1e6, places=3)
        self.assertRegex(self.fields("contract_ended")["end"], f"{last['contract_ended']['end']} fulfilled.* 5 below_specification")

    def test_fields_that_a_blank_record_lacks_are_listed(self):
        self.assertEqual("integer; optional", self.fields("call_for_bids")["tasks[].needs.cores"])

    def test_a_misspelt_kind_gets_the_nearest(self):
        self.assertIn("did you mean `contract_ended`?", self.conclave("explain", "contract_endet").stderr)

    @only_in_full
    def test_every_field_in_the_traces_of_the_starters_is_listed(self):
        fields = functools.cache(self.fields)
        for family in ("consensus", "auction", "hierarchy", "delivery", "models"):
            self.expect(OK, self.conclave("run", PROJECT / f"docs/templates/starters/{family}.yaml", "--trace", "--out", "out"))
            for record in self.records():
                kind = record.pop("name")
                self.assertEqual(set(), unlisted_paths(record, fields(kind)), kind)

    @only_in_full
    def test_every_enumeration_and_amount_has_its_legend(self):
        """Amounts are the only signed integers, and enumerations have 8 bits."""
        unexplained = []
        for kind in re.findall(r"\w+", self.conclave("explain", "record_kinds").stdout.split("\n", 1)[1]):
            for path, text in self.fields(kind).items():
                if text.startswith(("signed", "8-bit")):
                    unexplained.append(f"{kind}.{path}")
        self.assertEqual(["collusion.face"], unexplained)  # a plain number


if __name__ == "__main__":
    unittest.main()
