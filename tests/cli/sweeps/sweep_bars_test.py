"""A sweep's figures mark missing values, and draw the parts of a latency as stacked bars."""

import sqlite3
import unittest
from xml.etree import ElementTree

from support import OK, USAGE
from sweep_support import RARE_SWEEP, RARE_VALUES, Sweeps

# A message crosses two links, and the fault then holds it back.
PARTS = """\
scenario:
  agents: [{ group: peer, count: 2, stack: [traffic], workload: { requests: 2 } }]
  faults: [{ behaviour: delay, agents: peer, by: 6ms }]
parameters: [{ grid: { platform.star.latency: [1ms, 3ms] } }]
metrics: { waits: work_timing.messages.waits.mean_ns }
"""
WARM_UP = """\
scenario:
  agents:
    - { group: replica, count: 3, stack: [raft] }
    - { group: client, stack: [consensus_client], workload: { rate: 10/s, duration: 5s } }
  over_time: { every: 1s, after: 3s }
parameters: [{ zip: { platform.star.latency: [500us, 1ms], agents.replica.raft.election_timeout: [1s, 100ms] } }]
metrics: { waits: work_timing.requests.waits.mean_ns }
"""


class Figures(Sweeps):
    def figure(self, sweep: str) -> ElementTree.Element:
        self.write("sweep.yaml", sweep)
        self.console = self.run_sweep("--jobs", "1").stdout
        self.expect(OK, self.conclave("report", "sweep.yaml", "-o", "figure.svg"))
        return ElementTree.parse(self.folder / "figure.svg").getroot()

    def test_a_mean_of_only_some_runs_has_the_mark_of_the_table(self) -> None:
        self.write("a.yaml", RARE_VALUES)
        drawing = self.figure(RARE_SWEEP)
        _, rare = (point.get("d").split("m")[0] for point in drawing.findall(".//*[@class='point']"))
        self.assertRegex(drawing.find(".//*[@class='missing']").get("d"), f"^{rare}m[^M]*$")
        self.assertIn("missing values", drawing.itertext())

        unmarked = self.figure(RARE_SWEEP + "figures: [{ marks: [failed] }]")
        self.assertIsNone(unmarked.find(".//*[@class='missing']"))
        self.assertIn("Not marked: incomplete, missing.", unmarked.findtext("{*}desc"))

    def test_each_point_has_a_bar_of_its_parts(self) -> None:
        for figures in ("", "figures: [{ y: { of: waits, unit: ms } }]"):
            bars = self.figure(PARTS + figures).findall(".//*[@class='stack']")
            parts = [dict(title.text.split(",")[0].split(": ") for title in bar.findall(".//{*}title")) for bar in bars]
            self.assertEqual([("2 ms", "6 ms"), ("6 ms", "6 ms")], [(bar["travel"], bar["fault delay"]) for bar in parts])
        self.assertIn("waits.travel", self.console)
        self.assertNotIn("waits.disk", self.console)

    def test_later_work_of_a_stored_sweep_is_drawn_as_waiting(self) -> None:
        """Releases up to 0.15.0 stored that key. The test gives it the values of `fault_delay`."""
        self.figure(PARTS)
        with sqlite3.connect(self.folder / "results/sweep.sqlite") as database:
            for table, column in ("meta", "value"), ("metric_names", "name"):
                for key, stored in ("waiting", "unused"), ("fault_delay", "later_work"), ("unused", "fault_delay"):
                    database.execute(f"UPDATE {table} SET {column} = replace({column}, ?, ?)", (key, stored))
        database.close()
        self.expect(OK, self.conclave("report", "results/sweep.sqlite", "-o", "stored.svg"))
        self.assertIn("waiting: 6 ms, 75%", (self.folder / "stored.svg").read_text())

    def test_bars_leave_out_a_warm_up_like_the_latency(self) -> None:
        """The first election would reverse the order of the points."""
        bars = self.figure(WARM_UP).findall(".//*[@class='stack']")
        self.assertEqual(["travel: 4 ms, 100%", "travel: 8 ms, 100%"], [bar.findtext(".//{*}title") for bar in bars])

    def test_bars_reject_what_they_cannot_show(self) -> None:
        median = PARTS.replace("waits: work", "waits: { summary: median, path: work").replace("mean_ns", "mean_ns }")
        for sweep, problem in ((PARTS + "figures: [{ x: latency, y: waits }]", "each point has a bar"),
                               (PARTS + "figures: [{ y: [waits, waits.link] }]", "a figure of their own"),
                               (PARTS + "figures: [{ y: { of: waits, log: true } }]", "only a `label` and a `unit`"),
                               (median, "add up only as means")):
            self.write("sweep.yaml", sweep)
            self.assertIn(problem, self.run_sweep(code=USAGE).stderr)


if __name__ == "__main__":
    unittest.main()
