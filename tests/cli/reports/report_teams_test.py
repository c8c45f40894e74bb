"""The pages of hierarchies with a given chart, with backfilling and with elastic workers."""

import unittest

import report_test
from support import PROJECT


class TeamPages(report_test.Pages):
    def test_each_page_shows_its_figures_and_its_charts(self):
        for name, figure in ("chart", "given structure"), ("backfill", "without backfilling"), ("elastic", "6 worker starts"):
            with self.subTest(name):
                self.open(self.report(PROJECT / f"scenarios/hierarchy/{name}.yaml"))
                text = "".join(self.text("body"))
                for shown in figure, "Reporting structure", "Task execution":
                    self.assertIn(shown, text)


if __name__ == "__main__":
    unittest.main()
