"""Studies: shares of runs, medians, units, the search for a limit, sampled parameters and the further kinds of figure."""

import csv
import io
import json
import math
import re
import statistics
import unittest
from typing import Any
from xml.etree import ElementTree

import sizes
from support import OK, USAGE
from sweep_support import Sweeps

# One message, which takes twice the latency and is lost with some probability.
MESSAGE: dict[str, Any] = {
    "seed": 1, "platform": {"star": {"hosts": 2, "latency": "1ms"}}, "stop_at": "10s",
    "agents": [{"group": "a", "count": 1, "stack": ["traffic"], "traffic": {"to": "b"}, "workload": {"requests": 1}},
               {"group": "b", "count": 1, "stack": ["traffic"]}],
    "faults": [{"link": "loss", "probability": "0%"}], "checks": ["delivery_integrity"]}
LOSS, LATENCY = "faults[0].probability", "platform.star.latency"
DELAY = {"delay": "performance.latency_ns.mean"}
FLOW = {"agents.a.workload": {"arrivals": "poisson", "rate": "50/s", "duration": "4s"}, "over_time": {"every": "1s"},
        "faults": [{"link": "jitter", "mean": "20ms", "distribution": "exponential"}]}
SERIES = {"time": "over_time.messages.steps[].at_s", "done": "over_time.messages.steps[].done_per_s"}


def grid(values: dict[str, Any]) -> list[dict[str, Any]]:
    return [{"grid": values}]


def wilson(successes: int, runs: int) -> list[float]:
    """The two shares from which the observed one is 1.96 standard deviations away."""
    z, share = 1.959964, successes / runs
    a, b, c = 1 + z * z / runs, -2 * share - z * z / runs, share * share
    return [(-b + sign * math.sqrt(b * b - 4 * a * c)) / (2 * a) for sign in (-1, 1)]


class Study(Sweeps):
    def design(self, **keys: Any) -> None:
        self.write("sweep.yaml", json.dumps({"scenario": MESSAGE, **keys}, indent=1))

    def study(self, *arguments: str, **keys: Any) -> str:
        self.design(**keys)
        return str(self.run_sweep("--jobs", "1", *arguments).stdout)

    def estimates(self, metric: str) -> list[dict[str, Any]]:
        return [row for row in self.status()["estimates"] if row["metric"] == metric]

    def values(self, metric: str, point: int) -> list[float]:
        return [float(row["value"]) for row in self.rows("--where", f"point = {point}") if row["metric"] == metric]

    def figure(self) -> ElementTree.Element:
        self.expect(OK, self.conclave("report", "sweep.yaml", "-o", "figure.svg"))
        return ElementTree.parse(self.folder / "figure.svg").getroot()

    def assert_rejected(self, problem: str, **keys: Any) -> None:
        with self.subTest(problem):
            self.design(**keys)
            self.assertRegex(self.expect(USAGE, self.conclave("sweep", "plan", "sweep.yaml")).stderr,
                             rf"(?s)sweep.yaml:\d+:\d+: error.*{re.escape(problem)}")


class Shares(Study):
    def test_verdicts_have_wilsons_interval(self) -> None:
        expect = {"values": {"work.messages.completed": 1}}
        metrics = {"passed": "verdict", "check": "checks.delivery_integrity", "all": "expectations",
                   "one": "expectations.values.work.messages.completed"}
        said = self.study(scenario={**MESSAGE, "expect": expect}, metrics=metrics, repetitions=30,
                          designs={"whole": {}, "lossy": {LOSS: "20%"}})
        passed = sum(row["verdict"] == "pass" for row in self.rows("--wide", "--where", "design = lossy"))
        self.assertTrue(15 < passed < 30, passed)
        for metric in metrics:
            for row, successes in zip(self.estimates(metric), (30, passed), strict=True):
                self.assertAlmostEqual(successes / 30, row["estimate"])
                for wanted, end in zip(wilson(successes, 30), ("low", "high")):
                    self.assertAlmostEqual(wanted, row[end])
        self.assertRegex(said, rf"whole +100.0 \[88.6, 100.0\]\n +lossy .*\] F{30 - passed}\s")

    def test_all_work_is_no_less_certain_than_nearly_all(self) -> None:
        self.study(set={"agents.a.workload": {"requests": 200, "every": "1ms"}}, repetitions=5,
                   parameters=grid({LOSS: ["0%", "0.5%"]}), metrics=["performance.completed_share"])
        whole, nearly = self.status()["estimates"]
        self.assertTrue(nearly["low"] < nearly["estimate"] < whole["low"] == 1, (whole, nearly))

    def test_a_mean_of_fractions_stays_below_all(self) -> None:
        self.study(set={"agents.a.workload.requests": 20, LOSS: "2%"}, repetitions=4, metrics=["performance.completed_share"])
        [row] = self.status()["estimates"]
        self.assertTrue(row["low"] < row["estimate"] < row["high"] == 1, row)

    def test_a_difference_of_fractions_stays_within_all(self) -> None:
        self.study(set={"agents.a.workload.requests": 10}, designs={"whole": {}, "lossy": {LOSS: "50%"}}, repetitions=2,
                   metrics=["performance.completed_share"])
        row = self.status()["estimates"][1]
        self.assertTrue(-1 == row["difference_low"] < row["difference"] < row["difference_high"], row)

    def test_medians_and_paired_differences_are_exported(self) -> None:
        self.study(set={"faults": FLOW["faults"]}, designs={"near": {}, "far": {LATENCY: "6ms"}}, repetitions=9,
                   metrics={"delay": {"path": DELAY["delay"], "unit": "ms", "summary": "median"}})
        near, far = csv.DictReader(io.StringIO(self.export("sweep.yaml", "--summary")))
        values = sorted(self.values("delay", 1))
        self.assertEqual([values[i] for i in (4, 1, 7)], [float(far[key]) for key in ("estimate", "low", "high")])
        self.assertEqual(("", "0", "9", "far"), (near["difference"], far["baseline"], far["pairs"], far["design"]))
        self.assertAlmostEqual(10, float(far["difference"]))

    def test_a_unit_converts_unless_the_arithmetic_may_have(self) -> None:
        units = {"a": ("performance.completed_share", "%"), "b": ("performance.completed_per_s", "messages/min"),
                 "c": ("performance.completed_per_s * 2 * 1min", "messages/min"), "d": ("performance.offered", "letters"),
                 "e": ("performance.completed_share * 50%", "%")}
        self.design(set={"agents.a.workload": {"rate": "5/s", "requests": 10}},
                    metrics={name: {"path": path, "unit": unit} for name, (path, unit) in units.items()})
        self.assertEqual("", self.run_sweep().stderr)
        self.assertEqual([100, 300, 600, 10, 50], [round(self.values(name, 0)[0], 6) for name in units])
        for path, unit in ("100 * performance.completed_share", "%"), ("performance.latency_ns.mean * 2", "ms"):
            self.assert_rejected("a factor that may convert it already", metrics={"m": {"path": path, "unit": unit}})

    def test_plan_rejects_verdicts_that_no_run_has(self) -> None:
        self.assert_rejected("did you mean `checks.delivery_integrity`?", metrics=["checks.delivery_integrty"])
        self.assert_rejected("no such statement", metrics=["expectations"])
        self.assert_rejected("has no median", metrics={"a": {"path": "verdict", "summary": "median"}})


class Limits(Study):
    STEPS = grid({LATENCY: {"range": "1ms..100ms", "step": "1ms"}})

    def test_bisection_agrees_with_the_whole_grid_and_resumes(self) -> None:
        keys = {"set": {"faults": FLOW["faults"]}, "metrics": DELAY, "repetitions": 10,
                "parameters": grid({LATENCY: {"range": "1ms..48ms", "step": "1ms"}})}
        limit = {"highest": "latency", "target": {"delay": "< 70ms"}}
        self.study(limit=limit, **keys)
        [found], runs = self.status()["limits"], self.status()["runs"]
        self.assertLessEqual(runs, 150)
        self.assertTrue(self.status()["complete"])
        self.assertIn(" 0 runs done", self.study(limit=limit, **keys))
        self.assertIn(f": {480 - runs} run", self.study(**keys))
        met = [0] * 49
        for row in self.rows():
            met[int(row[LATENCY][:-2])] += float(row["value"]) < 70e6
        last = {least: max(ms for ms, count in enumerate(met) if count >= least) for least in (9, 5, 2)}
        self.assertEqual([f"{last[9]}ms", f"{last[5]}ms", f"{last[2] + 1}ms"], [found[key] for key in ("low", "limit", "high")])

    def test_each_design_has_its_own_and_an_unfinished_one_says_so(self) -> None:
        keys = {"designs": {"plain": {}, "slow": {"faults": [{"link": "slow", "by": "20ms"}]}}, "parameters": self.STEPS,
                "derive": {"stop_at": "100 * latency + 1s"}, "metrics": DELAY,
                "limit": {"lowest": "latency", "target": {"delay": ">= 60ms"}}}
        self.assertIn("`repetitions: 6`", self.study("--where", "design = plain", **keys))
        self.assertEqual([("30ms", True), (None, False)], [(each["limit"], each["finished"]) for each in self.status()["limits"]])
        self.assertFalse(self.status()["complete"])
        self.assertRegex(self.study(**keys), r"plain +30ms .*\n +slow +20ms ")
        self.assertIn("cannot be divided", self.run_sweep("--shard", "1/2", code=USAGE).stderr)

    def test_the_ends_of_the_range_and_a_response_that_is_not_monotonic(self) -> None:
        for bounds, answer in (({"a": "< 1s"}, "100ms or more"), ({"a": "< 1ms"}, "none"),
                               ({"a": "< 121ms", "b": "> 20ms"}, "not monotonic: 1ms misses the target, but 60ms meets it")):
            said = self.study(parameters=self.STEPS, metrics=dict.fromkeys("ab", DELAY["delay"]),
                              limit={"highest": "latency", "target": bounds})
            self.assertIn(answer, said)

    def test_the_default_target_is_the_scenarios(self) -> None:
        self.study(scenario={**MESSAGE, "expect": {"values": {DELAY["delay"]: "< 15ms"}}}, parameters=self.STEPS, metrics=DELAY,
                   limit={"highest": "latency"})
        self.assertEqual("7ms", self.status()["limits"][0]["limit"])

    def test_lost_work_misses_a_target_that_does_not_bound_it(self) -> None:
        bounded = {"expect": {"values": {"work.messages.completed": ">= 80%"}}}
        for target, stated, limit in (({"delay": "< 1s"}, {}, "0%"), ({"done": "<= 100%"}, {}, "0%"), ({}, {}, "0%"),
                                      ({"done": ">= 80%"}, {}, "10%"), ({}, bounded, "10%")):
            self.study("--force", scenario={**MESSAGE, **stated}, set={"agents.a.workload": {"requests": 100, "every": "1ms"}},
                       parameters=grid({LOSS: ["0%", "10%", "50%"]}), metrics={**DELAY, "done": "performance.completed_share"},
                       limit={"highest": "probability", "target": target})
            self.assertEqual(limit, self.status()["limits"][0]["limit"], (target, stated))

    def test_a_saturated_run_misses_the_target(self) -> None:
        self.study(set={"agents.b.handling": "10ms", "agents.a.workload": {"duration": "2s"}}, metrics=DELAY,
                   parameters=grid({"agents.a.workload.rate": ["50/s", "200/s"]}),
                   limit={"highest": "rate", "target": {"delay": "< 9s"}})
        self.assertEqual("50/s", self.status()["limits"][0]["limit"])

    def test_refused_work_misses_the_target(self) -> None:
        agents = [{"group": "member", "count": 3, "stack": ["hierarchy_member"], "hierarchy_member": {"job_limit": 1}},
                  {"group": "owner", "count": 1, "stack": ["job_owner"], "job_owner": {"job": {"tasks": 1, "work": "500Mf"}},
                   "workload": {"requests": 5}}]
        said = self.study(scenario={**MESSAGE, "agents": agents, "faults": [], "checks": []}, metrics=DELAY,
                          parameters=grid({"agents.owner.workload.rate": ["1/s", "10/s"]}),
                          limit={"highest": "rate", "target": {"delay": "< 9s"}})
        self.assertEqual("1/s", self.status()["limits"][0]["limit"])
        self.assertIn("jobs expired or were refused", said)

    def test_a_parameter_that_follows_the_searched_one_is_named(self) -> None:
        for second, named in ((["2ms", "3ms"], False), (["3ms", "4ms"], True)):
            variants = [{"stop_at": "5s", LATENCY: ["1ms", "2ms"]}, {"stop_at": "6s", LATENCY: second}]
            said = self.study(parameters=[{"variants": variants}], metrics=DELAY, limit={"highest": "latency"})
            self.assertEqual(named, "`stop_at` changes together with `latency`" in said)
            self.assertEqual(1 if named else 2, len(self.status()["limits"]))

    def test_a_selection_shows_the_metrics_at_a_limit_outside_it(self) -> None:
        said = self.study("--where", "latency > 50ms", parameters=self.STEPS, metrics=DELAY,
                          limit={"highest": "latency", "target": {"delay": "< 15ms"}})
        self.assertRegex(said, r"7ms .* 1 of 1 +14")

    @sizes.in_both_sizes
    def test_the_load_at_which_a_queue_reaches_a_mean_wait(self) -> None:
        """In M/D/1 the mean wait is S load / (2 (1 - load)). With S = 10 ms, it is 5 ms at 50 arrivals per second."""
        self.study(set={"agents.b.handling": "10ms", "stop_at": "1h", "faults": [],
                        "agents.a.workload": {"arrivals": "poisson", "requests": sizes.count(2000, 10000)}},
                   parameters=grid({"agents.a.workload.rate": {"range": "20/s..90/s", "step": "0.5/s"}}), repetitions=12,
                   metrics={"wait": "performance.latency_ns.mean - performance.latency_ns.min"},
                   limit={"highest": "rate", "target": {"wait": "<= 5ms"}})
        [found] = self.status()["limits"]
        low, limit, high = (float(found[key][:-2]) for key in ("low", "limit", "high"))
        self.assertTrue(46 <= low <= 50 <= high <= 54 and low <= limit < high and found["monotonic"], found)

    def test_plan_rejects_what_cannot_be_searched(self) -> None:
        for limit, problem in (({}, "either `highest` or `lowest`"), ({"highest": "latncy"}, "names no parameter"),
                               ({"highest": "design"}, "is not a number"),
                               ({"highest": "latency", "target": {"dely": "< 1s"}}, "did you mean `delay`?"),
                               ({"highest": "latency", "target": {"delay": "1s"}}, "a bound such as"),
                               ({"highest": "latency", "target": {"delay": "< 5kB"}}, "can be converted")):
            self.assert_rejected(problem, designs={"a": {}}, parameters=self.STEPS, metrics=DELAY, limit=limit)
        self.assert_rejected("did you mean `>= 99%`?", parameters=self.STEPS, metrics={"done": "performance.completed_share"},
                             limit={"highest": "latency", "target": {"done": ">= 99"}})
        self.assert_rejected("is sampled together", limit={"highest": "latency"},
                             parameters=[{"sobol": {"points": 4, "over": {LATENCY: "1ms..9ms", "stop_at": "1s..2s"}}}])


class Figures(Study):
    @staticmethod
    def corners(element: ElementTree.Element | None) -> list[tuple[float, float]]:
        assert element is not None
        return [(float(x), float(y)) for x, y in re.findall(r"(\S+) (\S+)", element.attrib["points"])]

    def test_a_timeline_has_a_band_and_marks_the_fault(self) -> None:
        outage = [{"link": "loss", "from": "2s", "until": "3s"}]
        self.study(set={**FLOW, "faults": outage}, metrics=SERIES, repetitions=4)
        drawing = self.figure()
        steps, band = self.corners(drawing.find(".//{*}polyline")), self.corners(drawing.find(".//*[@class='band']"))
        [[line, label]] = drawing.findall(".//*[@class='fault']")
        self.assertEqual(("loss", steps[4][0]), (label.text, float(line.attrib["d"][1:].split()[0])))
        frame = drawing.findall(".//*[@class='frame']")[0].attrib
        zero = float(frame["y"]) + float(frame["height"])
        first = self.values("done[0]", 0)
        self.assertAlmostEqual(statistics.mean(self.values("done[2]", 0)) / statistics.mean(first),
                               (zero - steps[4][1]) / (zero - steps[0][1]), places=2)
        self.assertAlmostEqual(3.182 * statistics.stdev(first) / 2 / statistics.mean(first),
                               (band[0][1] - steps[0][1]) / (zero - steps[0][1]), places=2)

    def test_a_distribution_pools_all_runs_on_a_logarithmic_axis(self) -> None:
        self.study(set=FLOW, repetitions=5, figures=[{"x": {"of": "all", "unit": "ms", "log": False, "target": 50}}],
                   metrics={"all": "performance.latency_histogram", "count": "performance.completed",
                            "worst": "performance.latency_ns.max"})
        buckets = [(int(row["metric"][4:-1]), int(row["value"])) for row in self.rows() if row["metric"].startswith("all[")]
        total = sum(count for _, count in buckets)
        self.assertEqual(sum(self.values("count", 0)), total)
        self.assertTrue(1 <= max(buckets)[0] / max(self.values("worst", 0)) <= 1.032)
        drawing = self.figure()
        self.assertIn(f"pools {total:,} values".replace(",", " "), re.sub(r"\s", " ", "".join(drawing.itertext())))
        curve = self.corners(drawing.find(".//{*}polyline"))
        target = float(drawing.findall(".//*[@class='target']")[0].attrib["d"][1:].split()[0])
        slower, last = (sum(count for end, count in buckets if end >= least) for least in (50e6, max(buckets)[0]))
        at_target = next(y for x, y in curve if x > target)
        self.assertAlmostEqual(math.log(total / slower) / math.log(total / last),
                               (at_target - curve[0][1]) / (curve[-2][1] - curve[0][1]), places=2)

    def test_a_heat_map_has_a_cell_for_each_pair(self) -> None:
        self.study(set={"faults": [{"link": "slow", "by": "1ms"}]}, metrics=DELAY, designs={"a": {}, "b": {"stop_at": "9s"}},
                   parameters=grid({LATENCY: ["20ms", "10ms", "30ms"], "faults[0].by": ["1ms", "5ms"]}),
                   figures=[{"x": "latency", "y": "by", "colour": "delay"}])
        panels = self.figure().findall(".//*[@class='cells']")
        self.assertEqual(2, len(panels))
        texts = sorted((-float(each.attrib["y"]), float(each.attrib["x"]), each.text) for each in panels[0].findall("{*}text"))
        self.assertEqual(["21", "41", "61", "25", "45", "65"], [text for _, _, text in texts])
        self.assertEqual(6, len({cell.get("fill") for cell in panels[0].findall("{*}rect")}))

    def test_each_sampled_parameter_has_a_correlation_and_a_scatter_plot(self) -> None:
        said = self.study(set={"faults": [{"link": "slow", "by": "1ms"}]}, metrics=DELAY, parameters=[
            {"sobol": {"points": 32, "over": {"stop_at": "1s..2s", LATENCY: "1ms..20ms", "faults[0].by": "1ms..10ms"}}}])
        rows = self.rows()
        scale = {"ns": "", "us": "e3", "ms": "e6"}
        columns = ([float(row[LATENCY][:-2] + scale[row[LATENCY][-2:]]) for row in rows], [float(row["value"]) for row in rows])
        ranks = [[sum(other < value for other in column) + column.count(value) / 2 for value in column] for column in columns]
        idle, strong, _ = self.status()["correlations"]
        self.assertAlmostEqual(statistics.correlation(*ranks), strong["correlation"])
        self.assertTrue(idle["low"] < 0 < idle["high"] < strong["low"])
        self.assertRegex(said, r"latency +\+0\.9")
        drawing = self.figure()
        self.assertEqual((3, 0, 96), tuple(len(drawing.findall(f".//{what}"))
                                           for what in ("*[@class='frame']", "{*}polyline", "*[@class='point']")))

    def test_a_logarithmic_axis_loses_nothing_in_silence(self) -> None:
        self.study(set={**FLOW, "faults": [{"link": "loss", "from": "0.5s", "until": "2.5s"}]}, metrics=SERIES,
                   figures=[{"x": "time", "y": {"of": "done", "log": True}}])
        self.assertIn("1 curve has steps at or below zero", self.conclave("report", "sweep.yaml", "-o", "figure.svg").stderr)
        self.study(parameters=grid({LATENCY: ["1ms", "100ms"]}), metrics=DELAY,
                   figures=[{"y": {"of": "delay", "unit": "ms", "target": 0}}])
        self.assertNotIn("NaN", ElementTree.tostring(self.figure(), encoding="unicode"))

    def test_undone_work_marks_only_latencies_and_can_be_hidden(self) -> None:
        for metric, marks, shown in (("latency_ns.mean", {}, True), ("latency_ns.mean", {"marks": ["failed"]}, False),
                                     ("offered", {}, False)):
            self.study(parameters=grid({LOSS: ["0%", "80%"]}), metrics=[f"performance.{metric}"], figures=[marks],
                       set={"agents.a.workload.requests": 50})
            said = self.conclave("sweep", "status", "sweep.yaml").stdout
            self.assertEqual(metric != "offered", "incomplete: a run has" in said)
            self.assertEqual(shown, "hollow: incomplete" in self.figure().itertext())

    def test_plan_rejects_what_report_would(self) -> None:
        metrics = {**SERIES, **DELAY, "all": "performance.latency_histogram"}
        parameters = grid({LATENCY: ["1ms", "2ms"], "stop_at": ["5s", "6s"], "faults[0].mean": ["1ms", "2ms"]})
        for figure, problem in (({"x": "latency", "y": "done"}, "mixes a time series"),
                                ({"x": "time", "y": "delay"}, "mixes a time series"),
                                ({"y": "all"}, "its histogram as `x`"),
                                ({"x": "latency", "y": "delay", "colour": "delay"}, "two parameters"),
                                ({"x": "latency", "y": "stop_at", "colour": "delay"}, "differ in `faults[0].mean`"),
                                ({"y": {"of": "delay", "target": 5}}, "needs a `unit`"),
                                ({"y": {"of": "delay", "unit": "ms", "log": True, "target": 0}}, "no `target` at 0"),
                                ({"x": "latency", "y": "stop_at", "colour": {"of": "delay", "unit": "ms", "target": 5},
                                  "panels": "mean"}, "a colour has no line"),
                                ({"x": "all", "marks": []}, "a curve has no markers"),
                                ({"marks": ["faild"]}, "did you mean `failed`?")):
            self.assert_rejected(problem, set=FLOW, metrics=metrics, parameters=parameters, figures=[figure])
        self.assert_rejected("a single number", set=FLOW, metrics=SERIES, parameters=parameters, figures=[{"x": "latency"}])


class Commands(Study):
    def test_help_and_completion(self) -> None:
        usual = self.conclave("sweep", "run", "--help").stdout
        self.assertEqual(usual, self.expect(OK, self.conclave("help", "sweep", "run")).stdout)
        self.assertIn("auction\t", self.conclave("complete", "--", "new", "protocol", "a", "--family", "").stdout)
        self.assertIn("scenarios/consensus/pbft_4.yaml\t", self.conclave("complete", "--", "run", "scenarios/cons").stdout)
        self.write("scenario.yaml", "")
        self.assertEqual("", self.conclave("complete", "--", "run", "scen").stdout)


if __name__ == "__main__":
    unittest.main()
