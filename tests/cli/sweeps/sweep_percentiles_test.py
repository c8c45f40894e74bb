"""Pooled percentiles and changes in per cent, in every output of a sweep.

`percentiles_0_14/` has a database and a journal without histograms. Version 0.14.0 wrote them, and they are never made anew:

    conclave sweep run short.yaml
    conclave sweep run short.yaml --shard 1/1 --journals .
"""

import csv
import io
import json
import math
import pathlib
import shutil
import statistics
import sys
import unittest

from support import OK, PROJECT
from sweep_support import Sweeps

sys.path.insert(0, str(PROJECT / "analysis"))
import conclave_results as conclave  # noqa: E402

# A run has 10 messages, whose delay is exponential with a mean of 10 ms. So their p99 is 46.05 ms, and their maximum 29 ms.
SHORT = """\
scenario:
  platform: { star: { latency: 1us, bandwidth: 100Gbps } }
  agents:
    - { group: a, stack: [traffic], traffic: { to: b }, workload: { requests: 10, every: 100ms } }
    - { group: b, stack: [traffic] }
  faults: [{ link: jitter, distribution: exponential, mean: 10ms }]
"""
P99 = "metrics: { p99: { path: performance.latency_ns.p99, unit: ms } }\n"
DESIGNS = 'designs: { slow: {}, fast: { "faults[0].mean": 8ms, platform.star.latency: 200us } }\n'


class Estimates(Sweeps):
    def study(self, text: str, *arguments: str) -> str:
        self.write("sweep.yaml", SHORT + text)
        return self.run_sweep("--jobs", "1", *arguments).stdout

    def estimates(self, metric: str, database: str = "results/sweep.sqlite") -> list[dict]:
        return [row for row in self.status(database)["estimates"] if row["metric"] == metric]

    def figure(self, source: str = "sweep.yaml") -> str:
        result = self.expect(OK, self.conclave("report", source, "-o", "figure.svg"))
        return result.stderr + (self.folder / "figure.svg").read_text()


class Percentiles(Estimates):
    def test_short_runs_give_the_percentile_of_all_units_in_every_output(self) -> None:
        said = self.study(DESIGNS + "repetitions: 100\nmetrics: { p99: { path: performance.latency_ns.p99, unit: ms }, "
                                    "worst: { path: performance.latency_ns.max, unit: ms } }")
        slow, fast = self.estimates("p99")
        self.assertEqual(("pooled", 1000, 100), (slow["summary"], slow["units"], slow["values"]))
        self.assertTrue(self.estimates("worst")[0]["high"] < slow["low"] < 46.05 < slow["high"], slow)
        self.assertAlmostEqual(fast["estimate"] - slow["estimate"], fast["difference"])
        self.assertAlmostEqual(fast["estimate"] / slow["estimate"] - 1, fast["change"])
        self.assertLess(fast["difference_high"], 0)  # The intervals of the designs overlap, so this needs the pairs.

        text = f"{slow['estimate']:.1f} ± {slow['high'] - slow['estimate']:.1f}"
        self.assertIn(text, said)
        self.assertIn(text, self.export("sweep.yaml", "--format", "markdown"))
        self.assertIn(repr(slow["estimate"]), self.export("sweep.yaml", "--summary"))
        self.assertIn("pooled percentile", self.figure())

        frame = conclave.load_sweep(self.folder / "results/sweep.sqlite")
        frame["p99"] /= 1000
        pooled = conclave.mean_ci(frame, "design", "p99").set_index("design").loc["slow"]
        self.assertAlmostEqual(slow["estimate"], 1000 * pooled["mean"])
        self.assertAlmostEqual(slow["high"] - slow["estimate"], 1000 * pooled["ci"], places=2)

    def test_the_estimate_is_the_percentile_of_the_units_of_the_single_runs(self) -> None:
        self.study("repetitions: 5\nmetrics: [performance.latency_ns.p90, outcome.delivery.latency_ns.median]")
        latencies = []
        for seed in range(1, 6):
            self.expect(OK, self.conclave("run", "sweep.yaml", "--seed", seed, "--tables", "--out", f"run{seed}"))
            latencies += list(conclave.load_run(self.folder / f"run{seed}").work()["latency_ns"])
        self.assertEqual([sorted(latencies)[44], int(statistics.median(latencies))],
                         [row["estimate"] for row in self.status()["estimates"]])

        seeds = json.loads(self.expect(OK, self.conclave("run", "sweep.yaml", "--seeds", 5, "--json")).stdout)
        self.assertEqual(int(statistics.median(latencies)), seeds["numbers"]["performance.latency_ns.p50"]["pooled"]["estimate"])

    def test_too_few_units_give_a_reason_and_no_value(self) -> None:
        said = self.study('parameters: [grid: { agents.a.workload.requests: [10, 200] }]\nrepetitions: 3\n' + P99)
        self.assertRegex(said, r"(?s)– T +\d.*\n  T  too few units")
        few = self.estimates("p99")[0]
        self.assertEqual((None, "too few units: the runs have 30, and a p99 needs 500"), (few["estimate"], few["reason"]))
        self.assertIn("Not drawn: 1 point with too few units", self.figure())
        with self.assertWarnsRegex(UserWarning, "too few units"):
            means = conclave.mean_ci(conclave.load_sweep(self.folder / "results/sweep.sqlite"), "requests", "p99")
        self.assertEqual([True, False], list(means["mean"].isna()))

    def test_a_reason_says_if_it_is_the_baseline_that_has_too_few_units(self) -> None:
        self.study("designs: { short: {}, long: { agents.a.workload.requests: 200 } }\nrepetitions: 3\n" + P99)
        long = self.estimates("p99")[1]
        self.assertEqual((600, "the baseline has too few units: the runs have 30, and a p99 needs 500"),
                         (long["units"], long["reason"]))

    def test_the_stop_rule_uses_the_same_estimate(self) -> None:
        rule = "repetitions: 2\nuntil: { metric: p99, rel_ci: %s, max: 400 }\n" + P99
        for share in (0.15, 0.4):  # The second rule hides runs that the first has done.
            self.assertIn("1 of 1 points reached", self.study(rule % share))
            status = self.status()
            (precision,), (estimate,) = status["precision"], status["estimates"]
            self.assertTrue(status["complete"])
            self.assertGreaterEqual(precision["runs"], 60)
            self.assertEqual(estimate["estimate"], precision["mean"])
            self.assertAlmostEqual(estimate["high"] - estimate["estimate"], precision["half_width"])
        self.assertLess(precision["runs"], 80)

    def test_shards_and_reused_runs_keep_their_histograms(self) -> None:
        self.study("repetitions: 5\nmetrics: [performance.latency_ns.mean]")
        self.assertIn(" 0 runs done", self.study("repetitions: 5\nmetrics: { p90: performance.latency_ns.p90 }"))
        for shard in ("1/2", "2/2"):
            self.run_sweep("--shard", shard, "--journals", "journals")
        self.expect(OK, self.conclave("sweep", "merge", "merged.sqlite", *sorted((self.folder / "journals").iterdir())))
        self.assertEqual(50, self.estimates("p90")[0]["units"])
        self.assertEqual(self.estimates("p90"), self.estimates("p90", "merged.sqlite"))

    def test_arithmetic_on_percentiles_says_that_it_is_not_pooled(self) -> None:
        said = self.study("repetitions: 2\nmetrics: { gap: performance.latency_ns.p99 - performance.latency_ns.p50 }")
        self.assertIn("gap [ms], mean of each run's percentile", said)

    def test_runs_without_histograms_keep_their_figures_and_say_what_they_are(self) -> None:
        shutil.copytree(pathlib.Path(__file__).parent / "percentiles_0_14", self.folder, dirs_exist_ok=True)
        self.expect(OK, self.conclave("sweep", "merge", "merged.sqlite", "short.shard-1-of-1.journal"))
        for database in ("results/short.sqlite", "merged.sqlite"):
            runs = [float(row["value"]) for row in csv.DictReader(io.StringIO(self.export(database, "--where", "point = 0")))]
            first = self.estimates("p99", database)[0]
            self.assertEqual("mean_of_percentiles", first["summary"])
            self.assertAlmostEqual(statistics.mean(runs), first["estimate"])
            for output in (self.conclave("sweep", "status", database).stdout, self.export(database, "--format", "latex"),
                           self.figure(database)):
                self.assertIn("mean of each run's percentile", output)

            with self.assertWarnsRegex(UserWarning, "mean of each run's percentile"):
                means = conclave.mean_ci(conclave.load_sweep(self.folder / database), "point", "p99")
            self.assertAlmostEqual(first["estimate"], means["mean"][0])


class PointsWithoutValues(Estimates):
    def test_the_summary_has_a_row_with_the_reason(self) -> None:
        self.study('designs: { cut: { "faults[+]": { link: loss, probability: 100% } }, whole: {}, later: { stop_at: 9s } }\n'
                   "repetitions: 2\nmetrics: { latency: performance.latency_ns.mean }", "--where", "design != later")
        expected = [("cut", False, "no run has the metric"), ("whole", True, "the baseline has no value for these seeds"),
                    ("later", False, "no run is done, or none is selected")]
        self.assertEqual(expected, [(row["design"], bool(row["estimate"]), row["reason"]) for row in self.rows("--summary")])
        self.assertEqual([reason for *_, reason in expected], [row["reason"] for row in self.estimates("latency")])

        (alone,) = self.rows("--summary", "--where", "design = cut")
        self.assertEqual(("latency", "2", "0"), (alone["metric"], alone["runs"], alone["values"]))


class Changes(Estimates):
    def test_the_interval_holds_the_changes_that_a_paired_t_test_accepts(self) -> None:
        said = self.study(DESIGNS + "repetitions: 6\nmetrics: { latency: performance.latency_ns.mean }")
        slow, fast = ([float(row["value"]) for row in self.rows("--where", f"design = {name}")] for name in ("slow", "fast"))
        row = self.estimates("latency")[1]

        def t_statistic(change: float) -> float:
            residuals = [after - (1 + change) * before for before, after in zip(slow, fast)]
            return statistics.mean(residuals) / statistics.stdev(residuals) * math.sqrt(6)

        for key, expected in (("change_low", 2.5706), ("change", 0), ("change_high", -2.5706)):
            self.assertAlmostEqual(expected, t_statistic(row[key]), places=3)

        text = f"{100 * row['change']:.1f} [{100 * row['change_low']:.1f}, {100 * row['change_high']:.1f}]"
        self.assertRegex(said, r"change \[%\] +" + text.replace("[", r"\["))
        self.assertIn(f"{-100 * row['change']:.1f}", self.export("sweep.yaml", "--format", "latex"))
        self.assertEqual(row["change"], float(self.rows("--summary")[1]["change"]))

    def test_there_is_no_change_against_a_baseline_that_may_be_0(self) -> None:
        said = self.study('designs: { rare: { "faults[+]": { link: loss, probability: 9% } }, '
                          'often: { "faults[+]": { link: loss, probability: 50% } } }\n'
                          "repetitions: 4\nmetrics: { lost: metrics.messages_dropped }")
        rare, often = self.estimates("lost")
        self.assertTrue(rare["low"] < 0 < rare["estimate"], rare)
        self.assertEqual((None, "the baseline is 0, or its interval includes 0"), (often["change"], often["reason"]))
        self.assertRegex(said, r"(?s)change \[%\] +– Z\n.*\n  Z  zero")


if __name__ == "__main__":
    unittest.main()
