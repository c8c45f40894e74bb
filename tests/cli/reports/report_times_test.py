"""The times that a report draws are those that the run has measured, also under faults."""

import json
import re
import unittest

from report_test import Pages
from support import OK, USAGE

UNITS_NS = {"ns": 1, "µs": 1e3, "ms": 1e6, "s": 1e9}
CRASH = "faults=[{ behaviour: crash, agents: 'member[10..14]', at: 4100ms }]"


def times_in(text):
    return [float(number) * UNITS_NS[unit] for number, unit in re.findall(r"([\d.]+) ([nµm]?s)\b", text)]


class DrawnTimes(Pages):
    def opened_starter(self, family, *settings):
        if not (self.folder / f"{family}.yaml").exists():
            self.expect(OK, self.conclave("new", "scenario", family))
        run = self.conclave("run", f"{family}.yaml", "--json", "--trace", "--tables", "--out", "out", "--cause-runs=0",
                            *(f"--set={each}" for each in settings))
        self.assertNotEqual(USAGE, run.returncode, run.stderr)
        self.open(self.report("out"))
        return json.loads(run.stdout)

    def bars(self):
        """The start, the end, the width and the title of each."""
        found = self.browser.run("[...document.querySelectorAll('rect.bar')].map(bar => [bar.textContent, bar.getBBox().width])")
        return [(*times_in(title)[-3:-1], width, title) for title, width in found]

    def test_each_bar_of_a_hierarchy_is_an_execution(self):
        ends = set()
        for settings in ((), ("agents.owner.job_owner.deadline=250ms",), (CRASH, "stop_at=5100ms")):
            with self.subTest(settings):
                outcome = self.opened_starter("hierarchy", *settings)["outcome"]["hierarchy"]
                bars, executions = self.bars(), outcome["executions"]
                ends |= {each["end"] for each in executions}
                scale = max(width for _, _, width, _ in bars) / max(until - since for since, until, _, _ in bars)
                for (since, until, width, title), execution in zip(bars, executions, strict=True):
                    self.assertAlmostEqual(execution["started_ns"], since, delta=501, msg=title)  # a title has microseconds
                    self.assertAlmostEqual(execution["ended_ns"], until, delta=501, msg=title)
                    self.assertAlmostEqual(max(1, (until - since) * scale), width, delta=0.11)
                busy = self.plotted("Busy agents")
                self.assertAlmostEqual(outcome["busy_ns"] / 1e9, sum(row[1] for row in busy) * 2 * busy[0][0], places=3)
        self.assertLessEqual({"finished", "recalled", "crashed", "running"}, ends)

    def test_a_contract_ends_with_the_crash_of_its_bidder(self):
        results = self.opened_starter("auction", "faults=[{ behaviour: crash, agents: bidder, at: 2200ms }]", "stop_at=5s")
        crashed, = (each["ended_ns"] for each in results["outcome"]["auction"]["executions"] if each["end"] == "crashed")
        self.assertEqual(crashed, round(max(until for _, until, _, _ in self.bars())))

    def test_the_figures_and_the_parts_of_the_latency_are_the_ledgers(self):
        timing = self.opened_starter("hierarchy")["work_timing"]["jobs"]
        self.browser.run("document.querySelector('[aria-labelledby=where-the-time-went] .fold').open = true")
        _, *parts = self.exported("Parts of the latency of jobs", "CSV").splitlines()[2].split(",")
        mean, gap = (times_in(self.rows("work")[0][title])[0] for title in ("mean latency", "longest gap in service"))
        for expected, shown in ((timing["latency_ns"]["mean"], 1e6 * sum(map(float, parts))),
                                (timing["latency_ns"]["mean"], mean), (timing["longest_gap_ns"], gap)):
            self.assertAlmostEqual(1, shown / expected, delta=5e-4)  # four digits
        self.assertRegex(self.text("h1"), r"All \d+ checks pass")

    def test_an_auction_shows_its_welfare_and_every_award(self):
        outcome = self.opened_starter("auction")["outcome"]["auction"]
        self.assertRegex(self.text(".main-figures"), rf"welfare \d.* · payments {outcome['paid']:.4g} · messages sent")
        repeated = next(task["awards"] for auction in outcome["auctions"] for task in auction["tasks"] if task["awards"] > 1)
        self.assertEqual((2, 2), (repeated, self.text(".causes").count(" awards ")))

    def test_no_picture_file_gets_html(self):
        self.assertIn("rsvg-convert", self.expect(USAGE, self.conclave("report", self.write("s.yaml"), "-o", "a.pdf")).stderr)
        self.assertFalse((self.folder / "a.pdf").exists())


if __name__ == "__main__":
    unittest.main()
