"""New measurements enter the record from which the manual's speed figures are generated."""

import copy
import json
import sys
import unittest

from support import PROJECT

sys.path.insert(0, str(PROJECT / "tests/docs"))
from speed_record import RECORD, RecordError, current_release, take_benchmark  # noqa: E402
from speed_tables import tcp  # noqa: E402

WAKU = "tcp/waku: 1000 nodes, 500 kB"


def measured(title, seconds_by_case):
    """A row as conclave_bench writes it."""
    return {"work": title, "cases": [{"name": name, "amount": 1, "median_s": seconds, "peak_mib": 77.2, "all_s": [seconds] * 2}
                                     for name, seconds in seconds_by_case.items()]}


class Record(unittest.TestCase):
    def setUp(self):
        self.rows = {title: row | {"release": "0.1.0"} for title, row in json.loads(RECORD.read_text()).items()}

    def test_only_measured_rows_are_replaced(self):
        before = copy.deepcopy(self.rows)
        taken = take_benchmark(self.rows, [measured(WAKU, {"conclave": 9, "without TCP": 2}), measured("other", {"a": 1})])
        self.assertEqual([WAKU], taken)
        self.assertEqual({"release": current_release(), "runs": 2,
                          "cases": {"conclave": {"seconds": 9, "mib": 77.2}, "without TCP": {"seconds": 2}}}, self.rows[WAKU])
        self.assertEqual(before | {WAKU: self.rows[WAKU]}, self.rows)

    def test_table_names_the_rows_of_an_earlier_release(self):
        self.assertIn("These figures were measured with release 0.1.0 and not again.", tcp(self.rows))
        take_benchmark(self.rows, [measured(WAKU, {"conclave": 9, "without TCP": 2})])
        table, note = tcp(self.rows).split("\n\n")
        self.assertIn("| 9.0 s | 77 MiB | 4.5 × |", table)
        self.assertRegex(note, "^The figures for PBFT .* and for GossipSub .* release 0.1.0")

    def test_row_with_a_missing_case_is_rejected(self):
        with self.assertRaisesRegex(RecordError, "has no case `without TCP`"):
            take_benchmark(self.rows, [measured(WAKU, {"conclave": 9})])


if __name__ == "__main__":
    unittest.main()
