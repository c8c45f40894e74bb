"""Sweeps over variants of a scenario, quoted values, paired points, notes, the stop rule and the writer lock."""

import json
import os
import pathlib
import shlex
import subprocess
import sys
import unittest

from support import CHECK_FAILED, ENDLESS, OK, PROGRAM, PROJECT, USAGE, clean_environment, end, wait_until
from sweep_support import RAFT, RARE_SWEEP, RARE_VALUES, TINY, RaftSweeps

sys.path.insert(0, str(PROJECT / "analysis"))
import conclave_results as conclave  # noqa: E402

PLATFORM = "platform: { star: { hosts: 5, latency: 500us } }\n"
JOBS = """\
seed: 1
platform: { star: { hosts: 12 } }
agents:
  - { group: member, count: 3, stack: [hierarchy_member], hierarchy_member: { structure: flat } }
  - { group: owner, count: 1, stack: [job_owner], job_owner: { job: { tasks: 4, work: 1Gf, spread: 80% } },
      workload: { requests: 1 } }
stop_at: 10s
"""
AUCTION = """\
seed: 1
platform: { star: { hosts: 8 } }
agents:
  - { group: bystander, count: 2, stack: [traffic] }
  - { group: buyer, count: 1, stack: [auctioneer], workload: { requests: 2 } }
  - { group: bidder, count: 3, stack: [bidder] }
stop_at: 10s
"""
RARE_LOSS = """\
seed: 100
platform: { star: { hosts: 2 } }
agents: [{ group: peer, count: 2, stack: [exactly_once, traffic], workload: { requests: 2 } }]
faults: [{ link: loss, probability: 0% }]
stop_at: 10s
"""


class Designs(RaftSweeps):
    def points(self):
        plan = json.loads(self.expect(OK, self.conclave("sweep", "plan", "sweep.yaml", "--json")).stdout)
        return [tuple(point["parameters"].values()) for point in plan["points"]]


class Variants(Designs):
    def test_include_is_a_parameter(self):
        self.write("lan.yaml", PLATFORM)
        self.write("wan.yaml", PLATFORM.replace("500us", "50ms"))
        self.write("tiny.yaml", TINY.replace(PLATFORM, "include: lan.yaml\n"))
        self.design("parameters: [grid: { include: [lan.yaml, wan.yaml, missing.yaml] }]", "tiny.yaml")
        self.assertIn("cannot find `missing.yaml`", self.run_sweep(code=CHECK_FAILED).stdout)
        self.assertEqual([("ok", "1"), ("ok", "100"), ("refused", "")], [(row["status"], row["value"][:-6]) for row in self.rows()])
        self.write("wan.yaml", PLATFORM.replace("500us", "70ms"))
        self.assertIn("another scenario", self.expect(USAGE, self.conclave("sweep", "export", "sweep.yaml")).stderr)
        self.run_sweep(code=CHECK_FAILED)
        self.assertEqual(["1", "140", ""], [row["value"][:-6] for row in self.rows()])

    def test_a_list_of_scenarios_is_a_parameter(self):
        self.write("other/raft.yaml", RAFT.replace("5ms", "20ms"))
        self.design("parameters: [grid: { agents.replica.count: [4] }]", "[tiny.yaml, other/raft.yaml]")
        self.run_sweep()
        self.assertEqual([1, 40], self.latencies_ms())
        self.assertEqual([("tiny.yaml",) * 2, ("other/raft.yaml",) * 2],
                         [(row["scenario_file"], row["scenario"]) for row in self.rows()])
        self.write("other/raft.yaml", RAFT.replace("5ms", "30ms").replace("within: 2s", "within: 1ms"))
        said = self.run_sweep().stdout
        self.assertIn("1 run done", said)
        self.assertEqual([1, 60], self.latencies_ms())
        command = shlex.split(said.split("reproduce: ")[1].splitlines()[0])
        self.assertEqual(self.rows()[1]["fingerprint"], self.run_json(*command[2:], code=CHECK_FAILED)["fingerprint"])
        self.design("", "[tiny.yaml, nowhere.yaml]")
        self.assertIn("sweep.yaml:1:11: error: the scenario nowhere.yaml is no file", self.run_sweep(code=USAGE).stderr)

    def test_each_variant_has_its_own_options(self):
        self.write("tiny.yaml", TINY.replace("stack: [pbft]", "stack: [pbft], pbft: { f: 1 }"))
        self.design("""parameters:
  - variants:
      - { agents.replica.stack: [[pbft]], agents.replica.pbft.batch: [1, 2] }
      - { agents.replica.stack: [[raft]], agents.replica.raft.heartbeat: 10ms }""", "tiny.yaml")
        self.assertEqual([("[pbft]", "1"), ("[pbft]", "2"), ("[raft]", "10ms")], self.points())
        self.assertIn("3 runs done", self.run_sweep().stdout)
        overridden = self.conclave("run", "tiny.yaml", "--set", "agents.replica.pbft.batch=2",
                                   "--set", "agents.replica.stack=[raft]")
        self.assertIn("`pbft` is not in the stack", self.expect(USAGE, overridden).stderr)

    def test_exclude_names_a_stack(self):
        for written in ("[[pbft]]", "[pbft]", '"[pbft]"', "pbft"):
            self.design("parameters: [grid: { agents.replica.stack: [[raft], [pbft]], agents.replica.count: [3, 4] }]\n"
                        f"exclude: [{{ agents.replica.stack: {written}, agents.replica.count: 3 }}]", "tiny.yaml")
            self.assertEqual([("[raft]", "3"), ("[raft]", "4"), ("[pbft]", "4")], self.points())

    def test_a_sweep_in_json_equals_one_in_yaml(self):
        self.design("parameters: [grid: { platform.star.latency: [1ms, 2ms, 10ms], agents.replica.count: [4], "
                    "agents.replica.stack: [[pbft]] }]\nexclude: [{ platform.star.latency: 5ms..20ms }]", "tiny.yaml")
        self.run_sweep()
        plain = self.export()
        grid = {"platform.star.latency": ["1ms", "2ms", "10ms"], "agents.replica.count": ["4"], "agents.replica.stack": [["pbft"]]}
        self.write("sweep.yaml", json.dumps({"scenario": "tiny.yaml", "metrics": {"worst": "metrics.latency_ns.max"},
                                             "parameters": [{"grid": grid}], "exclude": [{"platform.star.latency": "5ms..20ms"}]}))
        self.assertIn("0 runs done", self.run_sweep().stdout)
        self.assertEqual(plain, self.export())
        self.assertEqual(["2ms"], [row["platform.star.latency"] for row in self.rows("--where", "latency >= 2ms")])


class Pairing(Designs):
    def values(self, scenario, group, metric):
        self.write("case.yaml", scenario)
        self.write("sweep.yaml", f"scenario: case.yaml\nmetrics: {{ x: '{metric}' }}\n"
                                 f"parameters: [grid: {{ agents.{group}.count: [3, 4, 5] }}]\nrepetitions: 2\n")
        self.run_sweep()
        return {(row["seed"], row["value"]) for row in self.rows()}

    def test_every_size_of_a_group_gets_the_same_jobs_and_costs(self):
        for case in ((JOBS, "member", "outcome.hierarchy.jobs[0].complexity.work_flops"),
                     (AUCTION, "bystander", "sum(outcome.auction.auctions[].bids[].price)")):
            paired = self.values(*case)
            self.assertEqual((2, 2), (len(paired), len({value for _, value in paired})))


class Notes(Designs):
    def test_are_stored_like_warnings(self):
        note, = self.run_json("tiny.yaml", "--set", "agents.replica.pbft.mac=1ms")["notes"]
        self.design("set: { agents.replica.pbft.mac: 1ms }", "tiny.yaml")
        self.assertIn(note, self.run_sweep().stdout)
        self.run_sweep("--shard", "1/1", "--journals", "parts")
        self.expect(OK, self.conclave("sweep", "merge", "merged.sqlite", "parts"))
        for database in ("results/sweep.sqlite", "merged.sqlite"):
            self.assertEqual({note: 1}, self.status(database)["by_note"])
            self.assertEqual([note], json.loads(self.export(database, "--format", "jsonl"))["notes"])
            self.assertEqual([note], list(conclave.load_sweep(self.folder / database)["notes"]))
        self.assertEqual([(note, "")], [(row["notes"], row["warnings"]) for row in self.rows()])


class FurtherMetrics(Designs):
    def keep(self, metrics, *options, code=OK):
        self.write("sweep.yaml", f"scenario: raft.yaml\nrepetitions: 2\nmetrics: {json.dumps(metrics)}\n")
        return self.run_sweep(*options, code=code).stdout

    def test_are_read_from_stored_results(self):
        self.keep(["metrics.messages_sent", "max(outcome.consensus.rounds[].latency_ns)"])
        more = ["metrics.messages_sent", "sim_time_s", "mean(outcome.consensus.rounds[].latency_ns)"]
        self.assertIn(": 0 runs done", self.keep(more))
        self.assertIn(": 2 runs done", self.keep(more, "--db", "fresh.sqlite"))
        self.assertEqual(self.export("fresh.sqlite"), self.export())
        self.assertIn(": 2 runs done", self.keep(["metrics.messages_by_kind.none"], code=CHECK_FAILED))
        self.write("raft.yaml", RAFT.replace("5ms", "6ms"))
        self.assertIn(": 2 runs done", self.keep(["metrics.bytes_sent"]))

    def test_a_list_that_no_metric_has_read_needs_the_runs_again(self):
        for number, metric in enumerate(("mean(outcome.consensus.rounds[].latency_ns)", "count(outcome.consensus.rounds[1].view)")):
            self.keep(["sim_time_s"], "--db", f"{number}.sqlite")
            self.assertIn(": 2 runs done", self.keep([metric], "--db", f"{number}.sqlite"))
            self.keep([metric], "--db", f"fresh{number}.sqlite")
            self.assertEqual(self.export(f"fresh{number}.sqlite"), self.export(f"{number}.sqlite"))


class StopRule(Designs):
    def run_until(self, rule, parameters=""):
        self.write("rare.yaml", RARE_LOSS)
        self.design(f"repetitions: 3\nuntil: {{ metric: worst, {rule} }}\n{parameters}", "rare.yaml")
        return self.run_sweep().stdout, self.status()["precision"]

    def test_equal_values_must_be_many_enough_to_exclude_a_rare_event(self):
        said, (point,) = self.run_until("rel_ci: 0.25, max: 5")
        self.assertIn("0 of 1 points reached ±25%", said)
        self.assertIn("5  runs, not reached: all values are equal", said)
        _, (point,) = self.run_until("rel_ci: 0.25, max: 50")
        self.assertEqual((11, True, True), (point["runs"], point["all_equal"], point["reached"]))  # 0.75^11 < 5% < 0.75^10

    def test_the_precision_of_each_point_is_reported(self):
        said, (point,) = self.run_until("rel_ci: 0.001, max: 4", "set: { faults: [{ link: jitter, mean: 5ms }] }")
        values = conclave.load_sweep(self.folder / "results/sweep.sqlite")["worst"]
        expected = 3.182446 * values.std() / 2 / values.mean()
        self.assertAlmostEqual(expected, point["rel_ci"], places=5)
        self.assertIn(f"4  runs, not reached: ±{expected * 100:.3g}%", said)

    def test_a_mean_gives_its_number_of_values_and_needs_twelve(self):
        self.write("a.yaml", RARE_VALUES)
        self.write("sweep.yaml", RARE_SWEEP + "until: { metric: latency, rel_ci: 0.9, max: 200 }\n")
        self.run_sweep("--where", "probability > 1%")
        status = self.status()
        (point,) = status["precision"]
        self.assertEqual(12, point["values"])
        said = self.expect(OK, self.conclave("sweep", "status", "sweep.yaml")).stdout
        self.assertIn(f"(12 of {point['runs']} runs have a value)", said)
        self.assertIn(f"{point['runs']} of at most {point['runs'] + 200} runs are done", said)
        self.assertFalse(status["complete"])


class Progress(Designs):
    def test_is_counted_against_the_planned_runs_of_the_selected_points(self):
        self.design("repetitions: 2\nparameters: [grid: { stop_at: [1s, 1000ms, 2s, 3s] }]")
        self.assertIn("`stop_at=1000ms` is the same point as `stop_at=1s`", self.run_sweep("--where", "stop_at = 1s").stderr)
        self.assertEqual([2, 6, False], [self.status()[key] for key in ("runs_done", "runs_planned", "complete")])
        for where, text in (("stop_at < 3s", "2 of 4"), ("seed = 1", "2 of 6")):
            said = self.expect(OK, self.conclave("sweep", "status", "sweep.yaml", "--where", where)).stdout
            self.assertIn(f"\n{text} runs are done\n", said)
        self.run_sweep()
        self.assertEqual([6, 6, True], [self.status()[key] for key in ("runs_done", "runs_planned", "complete")])


class Writers(Designs):
    def test_a_second_writer_is_refused_under_any_name(self):
        self.write("endless.yaml", ENDLESS)
        self.write("first.yaml", "scenario: endless.yaml\n")
        self.design("", "tiny.yaml")
        first = subprocess.Popen([PROGRAM, "sweep", "run", "first.yaml", "--jobs", "1", "--db", "study.sqlite"], cwd=self.folder,
                                 env=clean_environment(), stdout=subprocess.PIPE, stderr=subprocess.PIPE)
        self.addCleanup(end, first)
        wait_until(lambda: self.conclave("sweep", "status", "study.sqlite").returncode == OK, "the first writer to store its plan")
        (self.folder / "symbolic.sqlite").symlink_to("study.sqlite")
        os.link(self.folder / "study.sqlite", self.folder / "hard.sqlite")
        for name in ("symbolic.sqlite", "hard.sqlite"):
            self.assertIn("is writing to this database", self.run_sweep("--db", name, code=USAGE).stderr)
        first.terminate()
        first.wait()
        self.run_sweep("--db", "symbolic.sqlite")


class Slurm(Designs):
    def test_a_percent_sign_in_the_folder_of_logs_is_escaped(self):
        self.write("loss5%jitter.yaml", "scenario: tiny.yaml\nrepetitions: 2\n")
        path = f"{pathlib.Path(__file__).parent / 'slurm_stand_ins'}:{os.environ['PATH']}"
        result = self.conclave("sweep", "submit", "loss5%jitter.yaml", "--jobs", 2, "--dry-run", environment={"PATH": path})
        self.assertIn("loss5%%jitter.parts/slurm-%A_%a.log", self.expect(OK, result).stdout)


if __name__ == "__main__":
    unittest.main()
