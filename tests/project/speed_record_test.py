"""New measurements enter the record from which the manual's speed figures are generated."""

import copy
import json
import sys
import unittest

from support import PROJECT

sys.path.insert(0, str(PROJECT / "tests/project/docs"))
from speed_record import RECORD, RecordError, current_release, take_benchmark  # noqa: E402
from speed_tables import Table, tcp  # noqa: E402

WAKU = "tcp/waku: 1000 nodes, 500 kB"


def measured(title, seconds_by_case):
    """A row as conclave_bench writes it."""
    return {"work": title, "calibration_s": 0.5,
            "cases": [{"name": name, "amount": 1, "events": 1234567, "median_s": seconds, "peak_mib": 77.2,
                       "all_s": [seconds] * 2} for name, seconds in seconds_by_case.items()]}


class Record(unittest.TestCase):
    def setUp(self):
        self.rows = {title: row | {"release": "0.1.0"} for title, row in json.loads(RECORD.read_text()).items()}

    def test_only_measured_rows_are_replaced(self):
        before = copy.deepcopy(self.rows)
        take_benchmark(self.rows, [measured(WAKU, {"conclave": 9, "without TCP": 2}), measured("new", {"a": 3})])
        self.assertEqual({"release": current_release(), "runs": 2,
                          "cases": {"a": {"seconds": 3, "calibrated": 6, "mib": 77.2, "amount": 1, "events": 1234567}}},
                         self.rows.pop("new"))
        self.assertEqual(9, self.rows[WAKU]["cases"]["conclave"]["seconds"])
        self.assertEqual(before | {WAKU: self.rows[WAKU]}, self.rows)

    def test_table_names_releases_only_if_one_is_earlier(self):
        take_benchmark(self.rows, [measured(WAKU, {"conclave": 9, "without TCP": 2})])
        self.assertIn(f"| 9.0 s | 77 MiB | 4.5 × | {current_release()} |\n", tcp(self.rows))
        self.assertIn("| 0.1.0 |\n", tcp(self.rows))
        self.assertIn("| 4.5 × |\n", tcp({title: row | {"release": current_release()} for title, row in self.rows.items()}))

    def test_releases_are_ordered_by_their_numbers(self):
        rows = {release: {"release": release, "cases": {"conclave": {"seconds": 1}}} for release in ("0.10.0", "0.9.0")}
        table = Table(rows, "case | new | old", "---|---|---")
        table.add("a", *map(table.time, rows))
        self.assertIn("| 0.9.0, 0.10.0 |", table.text())

    def test_count_of_a_guard_is_recorded_as_its_next_reference(self):
        take_benchmark(self.rows, [measured("new", {"a": 3}) | {"instructions": 123456789.0}])
        self.assertEqual("123456789", json.dumps(self.rows["new"]["instructions"]))
        for count, kept in (2e8, 123456789), (1e8, 100000000):
            take_benchmark(self.rows, [measured("new", {"a": 3}) | {"instructions": count}])
            self.assertEqual(kept, self.rows["new"]["instructions"])

    def test_row_with_a_missing_case_is_rejected(self):
        with self.assertRaisesRegex(RecordError, "has no case `without TCP`"):
            take_benchmark(self.rows, [measured(WAKU, {"conclave": 9})])


if __name__ == "__main__":
    unittest.main()
