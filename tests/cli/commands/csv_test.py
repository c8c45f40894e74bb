"""No cell or header that `conclave sweep export` writes is a formula to a spreadsheet."""

import csv
import io
import unittest

from support import OK, CliTest

SWEEP = """\
scenario: a.yaml
parameters:
  - grid: { title: [=1+1, +cmd, -2+3, -2.5, a;=1] }
metrics: { "=2+2": metrics.messages_sent, "@x": metrics.messages_sent }
"""


class Formulas(CliTest):
    def test_are_guarded_in_both_layouts(self):
        self.write("a.yaml")
        self.expect(OK, self.conclave("sweep", "run", self.write("sweep.yaml", SWEEP)))
        for layout, unit in (([], ""), (["--wide"], " [1]")):
            with self.subTest(layout):
                text = self.expect(OK, self.conclave("sweep", "export", "results/sweep.sqlite", *layout)).stdout
                header, *rows = csv.reader(io.StringIO(text))
                self.assertEqual({"'=1+1", "'+cmd", "'-2+3", "-2.5", "a;=1"}, {row[header.index("title")] for row in rows})
                self.assertLessEqual({f"'=2+2{unit}", f"'@x{unit}"}, {cell for row in (header, *rows) for cell in row})
                self.assertIn(',"a;=1",', text)  # some spreadsheets also split at semicolons


if __name__ == "__main__":
    unittest.main()
