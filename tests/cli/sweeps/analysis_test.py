"""analysis/: the module that reads results into pandas, and the figures of the documentation."""

import contextlib
import math
import sqlite3
import sys
import unittest

from sizes import in_both_sizes, sample
from support import OK, PROJECT, SMALL
from sweep_support import SWEEP, Sweeps

sys.path.insert(0, str(PROJECT / "analysis"))
import conclave_results as conclave

JITTER = "faults: [ { link: jitter, distribution: exponential, mean: 2ms } ]\n"


class Sweep(Sweeps):
    def setUp(self):
        super().setUp()
        self.write("tiny.yaml", SMALL + JITTER)
        self.run_sweep()
        self.frame = conclave.load_sweep(self.folder / "results/sweep.sqlite")

    def test_offers_the_settings_of_each_point(self):
        settings = conclave.load_sweep(self.folder / "results/sweep.sqlite", settings=True)
        self.assertEqual([[row["setting"], row["value"], row["origin"]] for row in self.rows("--settings")],
                         settings[["setting", "text", "origin"]].values.tolist())
        latencies = settings[settings["setting"] == "platform.star.latency"]
        self.assertEqual([[500_000, 500_000], [1_000_000, 1_000_000]] * 2, latencies[["latency", "value"]].values.tolist())

    def test_has_a_row_for_each_run_with_parameters_as_numbers(self):
        self.assertEqual(12, len(self.frame))
        self.assertEqual({4, 7}, set(self.frame["count"]))
        self.assertEqual({500_000, 1_000_000}, set(self.frame["latency"]))  # ns, as in all results
        self.assertEqual("agents.replica.count", self.frame.attrs["paths"]["count"])
        self.assertEqual("ns", self.frame.attrs["units"]["metrics.latency_ns.p50"])
        exported = {(row["fingerprint"], float(row["metrics.messages_sent [1]"])) for row in self.rows("--wide")}
        self.assertEqual(exported, set(zip(self.frame["fingerprint"], self.frame["metrics.messages_sent"])))

    def test_has_the_main_figures_first_under_the_names_of_a_study(self):
        self.write("plain.yaml", "scenario: tiny.yaml\nrepetitions: 2\n")
        self.write("study.yaml", "scenario: tiny.yaml\nrepetitions: 2\ndesigns: { only: {} }\n")
        frames = []
        for name in ("plain", "study"):
            self.expect(OK, self.conclave("sweep", "run", f"{name}.yaml"))
            frames.append(conclave.load_sweep(self.folder / f"results/{name}.sqlite"))

        plain, study = frames
        first = list(plain.columns[plain.columns.get_loc("notes") + 1:])
        names = list(conclave.MAIN_FIGURES.values())
        self.assertEqual(names, first[:len(names)])
        self.assertEqual(study[names].values.tolist(), plain[names].values.tolist())
        self.assertEqual(*(conclave.mean_ci(frame, ["point"], "median_latency")["mean"].tolist() for frame in frames))

        # A parameter keeps its name.
        self.assertLess(*map(self.frame.columns.get_loc, ("performance.latency_ns.mean", "median_latency")))

    def test_orders_a_series_by_its_index(self):
        self.write("steps.yaml", "scenario: tiny.yaml\nset: { over_time: { every: 20ms } }\n"
                                 "metrics: { done: 'over_time.requests.steps[].done_per_s' }\n")
        self.expect(OK, self.conclave("sweep", "run", "steps.yaml"))
        names = [name for name in conclave.load_sweep(self.folder / "results/steps.sqlite") if name.startswith("done")]
        self.assertEqual([f"done[{i}]" for i in range(max(len(names), 11))], names)

    def test_gives_means_with_confidence_intervals(self):
        means = conclave.mean_ci(self.frame, ["count", "latency"], "metrics.latency_ns.mean")
        self.assertEqual([3] * 4, list(means["runs"]))
        first = self.frame[(self.frame["count"] == 4) & (self.frame["latency"] == 500_000)]["metrics.latency_ns.mean"]
        mean = sum(first) / 3
        deviation = math.sqrt(sum((value - mean) ** 2 for value in first) / 2)
        self.assertGreater(deviation, 0)
        self.assertAlmostEqual(mean, means["mean"][0])
        self.assertAlmostEqual(4.303 * deviation / math.sqrt(3), means["ci"][0])  # Student's t of two degrees of freedom

    def test_shares_have_the_intervals_of_the_command_line(self):
        self.write("sweep.yaml", "scenario: tiny.yaml\nparameters: [grid: { stop_at: [5ms, 215ms, 9s] }]\nrepetitions: 8\n"
                                 "metrics: { passed: verdict, done: { path: performance.completed_share, unit: '%' } }\n")
        self.run_sweep()
        with contextlib.chdir(self.folder):
            means = conclave.mean_ci(conclave.load_sweep("sweep.yaml"), "stop_at", ["passed", "done"])
        rows = sorted(self.status()["estimates"], key=lambda row: row["metric"] == "done")
        for row, own in zip(rows, means.to_dict("records"), strict=True):
            self.assertEqual(row["metric"], own["metric"])
            for end in ("low", "high"):
                self.assertAlmostEqual(row[end], own[end], delta=0.01)

    def test_keeps_points_without_a_grouped_parameter_and_has_no_interval_for_one_run(self):
        self.write("sweep.yaml", "scenario: tiny.yaml\nparameters: [grid: { stop_at: [9s] }]\ninclude: [{ heal_at: 1s }]\n")
        self.run_sweep()
        means = conclave.mean_ci(conclave.load_sweep(self.folder / "results/sweep.sqlite"), "stop_at", "metrics.messages_sent")
        self.assertEqual([False, True], list(means["stop_at"].isna()))
        self.assertEqual([True, True], list(means["ci"].isna()))

    def test_names_failed_checks_in_a_folder_with_special_characters(self):
        self.write("tiny.yaml", SMALL.replace("within: 1s", "within: 1us"))
        self.run_sweep("--db", "run#2?%41/loss.sqlite")
        frame = conclave.load_sweep(self.folder / "run#2?%41/loss.sqlite")
        self.assertEqual({("progress", "")}, set(zip(frame["failed_checks"], frame["warnings"])))
        self.assertFalse((self.folder / "run").exists())

    def test_keeps_metrics_apart_from_what_is_called_like_them(self):
        self.write("sweep.yaml", SWEEP + "metrics: { latency: metrics.latency_ns.p50, seed: metrics.messages_sent }\n")
        self.run_sweep()
        frame = conclave.load_sweep(self.folder / "results/sweep.sqlite")
        self.assertEqual({500_000, 1_000_000}, set(frame["platform.star.latency"]))
        self.assertTrue((frame["latency"] > 1_000_000).all())
        self.assertEqual({"10", "11", "12"}, set(frame["seed"]))
        self.assertTrue((frame["metrics.seed"] > 50).all())

    def test_has_series(self):
        self.write("sweep.yaml", SWEEP + "metrics: { rounds: 'outcome.consensus.rounds[].latency_ns' }\n")
        self.run_sweep()
        rounds = conclave.series(conclave.load_sweep(self.folder / "results/sweep.sqlite"), "rounds")
        self.assertEqual([0, 1, 2] * 12, list(rounds["position"]))
        self.assertTrue((rounds["rounds"] > 1_000_000).all())
        with self.assertRaisesRegex(KeyError, "no series of that name"):
            conclave.series(self.frame, "rounds")

    def test_must_be_there_and_of_this_schema(self):
        with self.assertRaisesRegex(FileNotFoundError, "there is no such database"):
            conclave.load_sweep(self.folder / "nowhere.sqlite")
        with sqlite3.connect(self.folder / "results/sweep.sqlite") as connection:
            connection.execute("PRAGMA user_version=7")
        with self.assertRaisesRegex(ValueError, "its schema is 7, and this module reads 1"):
            conclave.load_sweep(self.folder / "results/sweep.sqlite")


class Run(Sweeps):
    def test_has_events_rounds_and_metrics(self):
        for option in ([], ["--compress"]):
            report = self.run_json("tiny.yaml", "--out", "out", *option)
            run = conclave.load_run(self.folder / "out")
            self.assertEqual(report["metrics"], run.metrics)
            self.assertEqual("pass", run.verdict["verdict"])
            self.assertEqual(report["metrics"]["messages_delivered"], (run.events["event"] == "delivered").sum())
            self.assertEqual([1], list(run.rounds["round_id"]))
            self.assertEqual(["completed"], list(run.work()["state"]))

    def test_warns_about_shortened_rounds(self):
        self.write("long.yaml", "seed: 1\nplatform: { star: { hosts: 2 } }\nstop_at: 12s\nagents:\n"
                                "  - { group: replica, count: 1, stack: [raft] }\n"
                                "  - { group: client, count: 1, stack: [consensus_client],\n"
                                "      workload: { requests: 110, every: 10ms } }\n")
        total = self.run_json("long.yaml", "--no-trace", "--out", "out")["outcome"]["consensus"]["rounds_decided"]
        with self.assertWarnsRegex(UserWarning, f"only 100 of {total} rounds"):
            self.assertEqual(100, len(conclave.load_run(self.folder / "out").rounds))
        self.run_json("long.yaml", "--no-trace", "--tables", "--out", "out")
        self.assertEqual(total, len(conclave.load_run(self.folder / "out").rounds))


class Figures(Sweeps):
    """What `make figures` runs: it takes minutes, so here only whether it can begin."""

    @in_both_sizes
    def test_have_valid_sweeps(self):
        sweeps = [path for path in PROJECT.glob("analysis/s*/*.yaml") if ".scenario" not in path.name]
        self.assertIn("crashed_workers", {path.stem for path in sweeps})
        for sweep in sample(sorted(sweeps), 5):
            with self.subTest(sweep.name):
                self.expect(OK, self.conclave("sweep", "plan", sweep))


if __name__ == "__main__":
    unittest.main()
