"""The CSV file of each kind of figure has the values that the trace or `sweep export` gives, and the drawing shows them."""

import collections
import csv
import io
import re
import statistics
import unittest

from page_copies import CONSENSUS, Checked, Rows, RunFigures, column
from support import OK

CRASH = CONSENSUS.replace("5s", "3s") + 'faults: [{ behaviour: crash, agents: "replica[0]", at: 2s }]\n'
ALL_KINDS = """\
scenario: a.yaml
set: { over_time: { every: 1s } }
designs: { crash: {}, healthy: { faults: [] } }
parameters: [{ grid: { agents.replica.count: [4, 5] } }]
repetitions: 2
metrics:
  latencies: performance.latency_histogram
  slowest: performance.latency_ns.max
  sent: metrics.messages_sent
  time: over_time.requests.steps[].at_s
  done: over_time.requests.steps[].done_per_s
  waits: work_timing.requests.waits.mean_ns
figures:
  - { x: { of: latencies, unit: ms } }
  - { x: { of: time, unit: s }, y: done }
  - { x: count, y: { of: slowest, unit: ms } }
  - { x: sent, y: { of: slowest, unit: ms } }
  - { x: count, y: design, colour: sent }
  - { y: { of: waits, unit: ms } }
"""
TWO_JOBS = """\
platform: { star: { cores: 12 } }
agents:
  - { group: member, count: 2, stack: [hierarchy_member] }
  - { group: owner, stack: [job_owner], job_owner: { job: { tasks: 30, work: 1Gf } }, workload: { requests: 2, every: 1s } }
"""


class Sweeps(Checked):
    def runs_of(self, design: str, count: str) -> dict[str, list[float]]:
        """The values of each metric in the runs of a point."""
        values = collections.defaultdict(list)
        for row in self.export:
            if (row["design"], row["agents.replica.count"]) == (design, count):
                values[row["metric"]].append(float(row["value"]))
        return values

    def curves(self, rows: Rows):
        """Yields the rows of each point, and the values of its runs."""
        for design in ("crash", "healthy"):
            for count in "45":
                yield [row for row in rows if row["line"] == f"{design}, replica count {count}"], self.runs_of(design, count)

    def check_distribution(self, rows: Rows) -> None:
        for own, runs in self.curves(rows):
            buckets = {int(name[10:-1]): sum(counts) for name, counts in runs.items() if name.startswith("latencies[")}
            longer = [sum(count for other, count in buckets.items() if other > end) for end in sorted(buckets)]
            self.assert_close([end / 1e6 for end in sorted(buckets)], column(own, "latencies [ms]"))
            self.assert_close([100 * count / sum(buckets.values()) for count in longer], column(own, "value"))

    def check_timeline(self, rows: Rows) -> None:
        for own, runs in self.curves(rows):
            steps = [step for step in range(len(own)) if f"done[{step}]" in runs]
            self.assertGreaterEqual(len(steps), 3)
            self.assert_close([runs[f"time[{step}]"][0] for step in steps], column(own, "time [s]")[:len(steps)])
            self.assert_close([statistics.mean(runs[f"done[{step}]"]) for step in steps], column(own, "value")[:len(steps)])

    def means(self, **titles: str):
        """Returns the check of a figure with a row for each point. Each keyword is a metric, with the title of its column."""
        def check(rows: Rows) -> None:
            self.assertEqual(4, len(rows))
            for metric, title in titles.items():
                factor = 1e6 if title.endswith("[ms]") else 1
                runs = [self.runs_of(row["design"], row["replica count"])[metric] for row in rows]
                self.assert_close([statistics.mean(values) / factor for values in runs], column(rows, title))
        return check

    def test_each_kind_of_figure(self) -> None:
        self.write("a.yaml", CRASH)
        self.open_sweep(ALL_KINDS)
        self.export = list(csv.DictReader(io.StringIO(self.expect(OK, self.conclave("sweep", "export", "s.yaml")).stdout)))
        self.check_figures({
            "share that took longer against latencies": self.check_distribution,
            "done against time": self.check_timeline,
            "slowest against replica count": self.means(slowest="slowest [ms]"),
            "slowest against sent": self.means(slowest="slowest [ms]", sent="sent"),
            "sent against replica count, design": self.means(sent="sent"),
            "Parts of the mean latency of requests": self.means(**{"waits.travel": "travel [ms]", "waits.timer": "timer [ms]"}),
        })

        # Even a distribution with one bucket is a line, which ends on the frame.
        drawing = self.drawing("share that took longer against latencies")
        frame = drawing.find(".//*[@class='frame']")
        lines = [re.findall(r"\S+ (\S+)", line.get("points")) for line in drawing.findall(".//{*}polyline")]
        self.assertEqual([float(frame.get("y")) + float(frame.get("height"))] * 4, [float(heights[-1]) for heights in lines])
        self.assertTrue(all(heights[0] != heights[-1] for heights in lines))

    def test_a_curve_that_is_only_in_the_legend_has_a_note(self) -> None:
        self.write("a.yaml", CRASH)
        self.open_sweep("""
            scenario: a.yaml
            designs: { one: {}, two: { "faults[0].agents": "replica[0..1]", "faults[0].at": 0s } }
            metrics: { latencies: performance.latency_histogram }""".replace("\n            ", "\n"))
        self.save_all()
        [title] = self.copies["figures"]
        self.assertEqual(1, len(self.drawing(title).findall(".//{*}polyline")))
        self.assertIn("1 curve (two) has no value that the axes can show.", self.words_in(title))


class Runs(RunFigures):
    def check_messages(self, rows: Rows) -> None:
        arrivals = [event["t"] for event in self.events if event["event"] in ("delivered", "dropped")]
        self.assert_close(arrivals, column(rows, "arrived or lost [ns]"))

    def test_each_figure_of_a_consensus_run(self) -> None:
        self.open_run(self.write("a.yaml", CRASH))
        ends = [event["t"] for event in self.records("request_completed")]
        latencies = [(end - number * 100_000_000) / 1e6 for number, end in enumerate(ends)]

        def check_distribution(rows: Rows) -> None:
            reached = dict(zip(column(rows, "latency [ms]"), column(rows, "completed within [%]")))
            self.assert_close(sorted(set(latencies)), list(reached))
            self.assert_close([100 * sum(one <= limit for one in latencies) / len(ends) for limit in sorted(set(latencies))],
                              list(reached.values()))

        def check_parts(rows: Rows) -> None:
            mean = self.timing["requests"]["waits"]["mean_ns"]
            self.assert_close([ns / 1e6 for ns in mean.values()], [float(rows[1][f"{part} [ms]"]) for part in mean])

        self.check_figures({
            "Request latency": lambda rows: self.assert_close(latencies, column(rows, "latency [ms]")),
            "Throughput": self.rates("request_completed", "completed requests"),
            "Decisions": self.rates("decided", "decisions of all replicas"),
            "Distribution of the latency of requests": check_distribution,
            "Parts of the latency of requests": check_parts,
            "Space-time diagram": self.check_messages,
        })
        self.assertIn("Timers: ", self.words_in("Parts of the latency of requests"))

    def test_the_gantt_chart_names_the_job_of_each_task(self) -> None:
        self.open_run(self.write("a.yaml", TWO_JOBS))
        self.save_all()
        rows = self.values("Task execution")
        started = self.records("task_started")
        self.assertEqual([(event["t"], f"task {event['record']['task']}, job {event['record']['job'] % 2**32} of owner[0]")
                          for event in started], [(int(row["from [ns]"]), row["task"]) for row in rows])
        self.assert_close([event["t"] for event in self.records("task_finished")], sorted(column(rows, "until [ns]")))


if __name__ == "__main__":
    unittest.main()
