"""Comparisons: named designs, shared and computed metrics, numeric faults and loads, the console's table and figures."""

import json
import math
import random
import re
import statistics
import unittest
from xml.etree import ElementTree

import yaml
from support import OK, PROJECT, SMALL, USAGE
from sweep_support import Sweeps

STUDY = PROJECT / "analysis/studies/crashed_workers.yaml"

# A message takes two links and an exponential jitter.
DESIGNS = """\
scenario:
  platform: { star: { hosts: 2, latency: 1ms } }
  agents:
    - { group: a, count: 1, stack: [traffic], traffic: { to: b }, workload: { requests: 5, every: 1s } }
    - { group: b, count: 1, stack: [traffic] }
  faults: [{ link: jitter, distribution: exponential }]
  stop_at: 10s
designs:
  near: { "faults[0].mean": $jitter }
  far and <wide> 🐢: { "faults[0].mean": $jitter, platform.star.latency: 6ms }
parameters: [grid: { jitter: [1ms, 10ms, 100ms] }]
repetitions: 4
"""
FAR = "far and <wide> 🐢"
LATENCY = "metrics: { latency: performance.latency_ns.mean }\n"


class Comparison(Sweeps):
    def run_text(self, text: str, *arguments: str) -> str:
        self.write("sweep.yaml", text)
        return self.run_sweep("--jobs", "1", *arguments).stdout

    def values(self, metric: str, where: str = "point >= 0") -> list[float]:
        return [float(row["value"]) for row in self.rows("--where", where) if row["metric"] == metric]

    def figure(self, *arguments: str, source: str = "sweep.yaml") -> ElementTree.Element:
        self.expect(OK, self.conclave("report", source, "-o", "figure.svg", *arguments))
        return ElementTree.parse(self.folder / "figure.svg").getroot()


class Designs(Comparison):
    def test_table_has_means_and_paired_differences(self) -> None:
        said = self.run_text(DESIGNS + LATENCY)
        far = [value / 1e6 for value in self.values("latency", f'design = "{FAR}" and jitter = 100ms')]
        self.assertRegex(said, f"{FAR} .* {statistics.mean(far):.0f} ± {3.182 * statistics.stdev(far) / 2:.0f}\n")
        self.assertRegex(said, r"difference( +\+10 ± 0){3}\n")  # the jitter cancels

    def test_only_an_edited_design_runs_again(self) -> None:
        self.run_text(DESIGNS)
        self.assertIn(" 12 runs done", self.run_text(DESIGNS.replace("6ms", "7ms")))
        self.assertIn(" 0 runs done", self.run_text(DESIGNS.replace("near", "close")))
        self.assertEqual({"close", FAR}, {row["design"] for row in self.rows()})

    def test_journals_keep_designs_and_figures(self) -> None:
        self.run_text(DESIGNS + "metrics: [performance.completed]\nlabels: { jitter: noise }\n"
                      "set: { stop_at: 2ms, checks: [delivery_integrity] }\n", "--shard=1/1")
        self.expect(OK, self.conclave("sweep", "merge", "merged.sqlite", "results"))
        said = self.conclave("sweep", "status", "merged.sqlite").stdout
        self.assertIn("conclave run sweep.yaml --seed 1 --set stop_at=2ms", said)
        self.assertIn("--set 'faults[0].mean=1ms'\n", said)
        self.assertRegex(said, r"near +0 ± 0 F4(?! I)")
        self.assertLessEqual({"noise [ms]", "failed runs"}, set(self.figure(source="merged.sqlite").itertext()))

    def test_arithmetic_keeps_units(self) -> None:
        self.run_text(DESIGNS + """metrics:
  latency: performance.latency_ns.mean
  in_ms: (performance.latency_ns.mean - 1s) / 1ms
  flow: metrics.bytes_sent / work_timing.messages.until_ns
  bytes: performance.bytes_per_unit
  hosts: max(1, 2 * count(metrics.hosts[]))
  some: 1 / floor(performance.latency_ns.min / 12ms)
""")
        self.assertAlmostEqual(self.values("latency")[0] / 1e6 - 1000, self.values("in_ms")[0])
        self.assertAlmostEqual(self.values("bytes")[0], self.values("flow")[0])
        self.assertEqual({4}, set(self.values("hosts")))
        self.assertEqual([], self.values("some", "point = 0"))
        self.assertLessEqual({("flow", "B/s"), ("in_ms", "1")}, {(row["metric"], row["unit"]) for row in self.rows()})

    def test_plan_rejects_before_any_run(self) -> None:
        for more, problem in (
                ("metrics: [work.messages.completd / 2]", "did you mean `work.messages.completed`?"),
                ("metrics: [sim_time_s + metrics.bytes_sent]", "do not match: s and B"),
                ("metrics: [performance.latency_ns]", "not a single number"),
                ("metrics: [work.jobs.failed]", "no work of the kind `jobs`"),
                ("metrics: [outcome.auction.gap]", "no agent runs"),
                ("metrics: [over_time.messages.done]", "no time series"),
                ("include: [{ design: near, jitter: 5kB }]", "invalid at 1 of 7 points"),
                ("include: [{ design: nar, jitter: 5ms }]", "did you mean `near`?"),
                ("figures: [y: latncy]", "did you mean `latency`?"),
                ("figures: [y: { of: latency, unit: kB }]", "cannot be converted"),
                ("figures: [where: design = nar]", "did you mean `near`?"),
                ("labels: { jiter: noise }", "did you mean `jitter`?")):
            with self.subTest(more):
                self.write("sweep.yaml", f"{DESIGNS}{more}\n")
                self.assertRegex(self.expect(USAGE, self.conclave("sweep", "plan", "sweep.yaml")).stderr,
                                 rf"(?s)sweep.yaml:\d+:\d+: error.*{re.escape(problem)}")

    def test_plan_warns_of_lost_values(self) -> None:
        whole = DESIGNS.replace("platform.star.latency: 6ms", "agents.a.workload: { requests: 2, every: 2s }")
        for more, warning in (("set: { agents.a.workload.rate: 4 }", "overrides a value that the design `far"),
                              ("set: { agents.a.workload.start: 1s }", "^$")):
            self.write("sweep.yaml", f"{whole}{more}\n")
            self.assertRegex(self.expect(OK, self.conclave("sweep", "plan", "sweep.yaml")).stderr, warning)

    def test_random_metrics_are_errors_and_never_crashes(self) -> None:
        words = [*"()[].,+-*/ 0é", "[]", "//", "1ms", "max(", "p0(", "floor(", "sim_time_s", "work.", "outcome.", "metrics.hosts"]
        sample = random.Random(1)
        metrics = ["".join(sample.choices(words, k=sample.randrange(8))) for _ in range(1500)]
        self.write("sweep.yaml", f"scenario: tiny.yaml\nmetrics: {json.dumps(metrics)}\n")
        self.assertIn("the metric", self.run_sweep(code=USAGE).stderr)


class Figures(Comparison):
    def test_follow_the_file_without_new_runs(self) -> None:
        self.run_text(DESIGNS + LATENCY)
        both = self.figure()
        self.assertEqual("240pt", both.get("width"))
        near, far = both.findall(".//{*}polyline")
        self.assertNotEqual(near.get("stroke-dasharray"), far.get("stroke-dasharray"))
        self.write("sweep.yaml", DESIGNS + LATENCY + """figures:
  - { panels: design }
  - { name: far, where: design != near, x: { of: jitter, unit: s }, y: { of: latency, label: delay, unit: us, log: true } }
""")
        self.assertEqual(2, len(self.figure().findall(".//*[@class='frame']")))
        one = self.figure("--figure", "far")
        self.assertLessEqual({FAR, "delay [us]", "jitter [s]", "0.01"}, set(one.itertext()))
        [line] = one.findall(".//{*}polyline")
        self.assertEqual(far.get("stroke"), line.get("stroke"))
        ticks = one.find(".//*[@class='y-axis']")
        (low, low_y), (high, high_y) = ((float(ticks[i + 1].text.replace(" ", "")), float(ticks[i].get("y1"))) for i in (0, -2))
        values = self.values("latency", "point = 4")
        ends = re.findall(r" ([\d.]+)V([\d.]+)", one.find(".//*[@class='bars']").get("d"))[1]
        for sign, y in zip((-1, 1), ends):
            end_us = (statistics.mean(values) + sign * 3.182 * statistics.stdev(values) / 2) / 1e3
            self.assertAlmostEqual(low_y + (high_y - low_y) * math.log(end_us / low, high / low), float(y), delta=0.3)


class Performance(Comparison):
    def test_idle_time_does_not_count(self) -> None:
        study = yaml.safe_load(STUDY.read_text())
        study.update(repetitions=1, labels={}, parameters=[{"grid": {"stop_at": ["20s", "40s"]}}],
                     set={"stop_early": False, "agents.owner.workload.requests": 20, "faults[0].count": 0})
        study["metrics"]["all"] = "metrics.messages_sent"
        self.run_text(json.dumps(study))
        (short, long), per_task = self.values("all", "design = hierarchy"), self.values("messages")
        self.assertGreater(long, 1.3 * short)
        self.assertEqual(per_task[0::2], per_task[1::2])
        self.assertAlmostEqual(1, 20 * per_task[0] / self.values("all")[0], delta=0.05)  # an auction is silent when idle

    def test_counts_each_receiver_and_omits_the_warm_up(self) -> None:
        whole = self.run_json(self.write("a.yaml", SMALL + "measure: requests\n"))
        later = self.run_json("a.yaml", "--set", "over_time={ every: 1s, after: 50ms }")["performance"]
        self.assertEqual((2, 2), (later["offered"], later["latency_ns"]["count"]))
        self.assertEqual([1 + 3 + 9 + 12 + 4] * 2, [each["messages_per_unit"] for each in (whole["performance"], later)])

    def test_cost_is_that_of_model_calls(self) -> None:
        run = self.run_json("scenarios/models/study_vote.yaml")
        self.assertAlmostEqual(run["outcome"]["models"]["cost"] / run["work"]["polls"]["completed"],
                               run["performance"]["cost_per_unit"])

    def test_several_kinds_need_a_choice(self) -> None:
        sweep = ("scenario: tiny.yaml\nmetrics: { units: performance.offered }\n"
                 'set:\n  "agents[+]": { group: peer, count: 2, stack: [traffic], workload: { requests: 4 } }\n')
        self.write("sweep.yaml", sweep)
        self.assertIn("`measure: requests`", self.run_sweep(code=USAGE).stderr)
        self.run_text(sweep + "designs: { a: { measure: requests }, b: { measure: messages } }\n")
        self.assertEqual([1, 8], self.values("units"))


class Numbers(Comparison):
    def victims(self, group: str, seed: int, *counts: object) -> list[set[str]]:
        self.write("a.yaml", json.dumps({
            "agents": [{"group": group, "count": 9, "stack": ["traffic"], "workload": {"requests": 1}}],
            "expect": {"warnings": ["optional fault_after_work"]},  # all agents may crash, which only finished work survives
            "faults": [{"behaviour": "crash", "agents": group, "count": count, "at": "1s"} for count in counts]}))
        self.run_json("a.yaml", "--seed", seed, "--out", "out")
        faults = yaml.safe_load((self.folder / "out/scenario.yaml").read_text())["faults"]
        return [{name.removeprefix(group) for name in fault["agents"]} for fault in faults]

    def test_victims_are_random_nested_and_paired(self) -> None:
        [two], [four, five] = self.victims("a", 1, 2), self.victims("b", 1, "50%", 5)
        self.assertEqual((2, 4, 9), (len(two), len(four), len(four | five)))
        self.assertLess(two, four)
        self.assertNotEqual([four], self.victims("b", 2, 4))
        self.assertEqual([], self.victims("a", 1, 0))
        self.assertIn("only 9 agents", self.expect(USAGE, self.conclave("run", "a.yaml", "--set", "faults[0].count=10")).stderr)

    def test_a_load_is_an_open_loop_unless_the_sessions_are_stated(self) -> None:
        self.run_text("""scenario: tiny.yaml
set: { platform.star.latency: 5ms, agents.client.workload.requests: 10 }
designs:
  rate: { agents.client.workload.rate: 200/s }
  every: { agents.client.workload.every: 5ms }
  one session: { agents.client.workload.rate: 200/s, agents.client.consensus_client.outstanding: 1 }
""" + LATENCY)
        by_rate, by_interval, in_one_session = self.values("latency")
        self.assertEqual(by_rate, by_interval)
        self.assertLess(by_rate, in_one_session / 4)

    def test_rate_is_that_of_the_group(self) -> None:
        self.write("a.yaml", SMALL.replace("count: 1", "count: 2"))
        self.write("b.yaml", "include: a.yaml\nagents: [{ group: client, workload: { rate: 4/s } }]\n")
        runs = [self.run_json("a.yaml", *(f"--set=agents.client.workload.{key}" for key in load))
                for load in (["every=500ms", "phase=staggered"], ["rate=4"], ["rate=240/min"])]
        self.assertEqual({self.run_json("b.yaml")["fingerprint"]}, {run["fingerprint"] for run in runs})
        for wrong, problem in (("rate: 5/s, every: 1s", "both give the load"), ("rate: 0", "a rate above 0")):
            self.write("a.yaml", SMALL.replace("every: 100ms", wrong))
            self.assertIn(problem, self.expect(USAGE, self.conclave("run", "a.yaml")).stderr)


if __name__ == "__main__":
    unittest.main()
