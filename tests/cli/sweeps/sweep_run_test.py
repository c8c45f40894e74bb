"""conclave sweep plan and run: what is run, what is kept, and what is not run again."""

import csv
import io
import json
import math
import resource
import unittest

from support import CHECK_FAILED, ENDLESS, OK, USAGE
from sweep_support import SWEEP, TINY, Sweeps


class Plan(Sweeps):
    def test_lists_points_and_runs(self):
        result = self.expect(OK, self.conclave("sweep", "plan", "sweep.yaml"))
        self.assertIn("agents.replica.count=4 agents.replica.pbft.f=1 platform.star.hosts=5 "
                      "platform.star.latency=500us\n", result.stdout)
        self.assertIn("4 points, of 3 repetitions each from seed 10: 12 runs\n", result.stdout)
        self.assertEqual(["sweep.yaml", "tiny.yaml"], self.files())

    def test_of_a_part(self):
        result = self.expect(OK, self.conclave("sweep", "plan", "sweep.yaml", "--json", "--where", "count > 4"))
        self.assertEqual([2, 3], [point["point"] for point in json.loads(result.stdout)["points"]])


class Run(Sweeps):
    def test_gives_what_single_runs_give(self):
        result = self.run_sweep()
        self.assertIn("4 points: 12 runs done", result.stdout)
        rows = self.rows("--wide")
        self.assertEqual(12, len(rows))
        row = next(row for row in rows if row["agents.replica.count"] == "7" and row["seed"] == "11" and
                   row["platform.star.latency"] == "1ms")
        single = self.run_json("tiny.yaml", "--seed", 11, "--set", "agents.replica.count=7",
                               "--set", "agents.replica.pbft.f=2", "--set", "platform.star.hosts=8",
                               "--set", "platform.star.latency=1ms")
        self.assertEqual(single["fingerprint"], row["fingerprint"])
        self.assertEqual(single["decisions_fingerprint"], row["decisions_fingerprint"])
        self.assertEqual(str(single["metrics"]["messages_sent"]), row["metrics.messages_sent [1]"])
        self.assertEqual(str(single["metrics"]["latency_ns"]["p50"]), row["metrics.latency_ns.p50 [ns]"])

    def test_gives_the_same_on_platforms_that_change_and_on_networks_of_all_kinds(self):
        links = "".join(f"<link id='l{i}' bandwidth='1MBps' latency='1ms'/>" for i in range(5)).replace(
            "latency='1ms'", "latency='1ms' bandwidth_file='rate' latency_file='latency'", 1)
        pairs = "".join(f"<route src='h{i}' dst='h{j}'><link_ctn id='l{i}'/><link_ctn id='l{j}'/></route>"
                        for i in range(5) for j in range(i + 1, 5))
        self.write("platform.xml", "<?xml version='1.0'?>\n<!DOCTYPE platform SYSTEM 'https://simgrid.org/simgrid.dtd'>\n"
                   "<platform version='4.1'><zone id='z' routing='Full'>" +
                   "".join(f"<host id='h{i}' speed='1Gf'/>" for i in range(5)) + links + pairs + "</zone></platform>")
        self.write("rate", "0.05 20000\n")
        self.write("latency", "0.15 0.02\n")
        self.write("tiny.yaml", TINY)
        self.write("sweep.yaml", "scenario: tiny.yaml\nparameters:\n  - grid:\n"
                   "      platform: [{ star: { hosts: 5, latency: 2ms } }, { file: platform.xml }]\n"
                   "      network.model: [message, flow]\n      network.fluid: [CM02, LV08]\n")
        self.run_sweep("--jobs", 2)
        rows = self.rows("--wide")
        self.assertEqual(8, len(rows))
        for row in rows:
            settings = [f"{name}={row[name]}" for name in ("platform", "network.model", "network.fluid")]
            single = self.run_json("tiny.yaml", *(word for setting in settings for word in ("--set", setting)))
            self.assertEqual(single["fingerprint"], row["fingerprint"], settings)

    def test_has_common_random_numbers(self):
        self.run_sweep()
        seeds = {}
        for row in self.rows("--wide"):
            seeds.setdefault(row["point"], []).append(row["seed"])
        self.assertEqual([["10", "11", "12"]] * 4, list(seeds.values()))

    def test_again_does_nothing(self):
        self.run_sweep()
        before = self.export()
        result = self.run_sweep()
        self.assertIn("0 runs done", result.stdout)
        self.assertIn("12 reused", result.stdout)
        self.assertEqual(before, self.export())

    def test_exports_do_not_hang_on_the_number_of_workers(self):
        for jobs in (1, 2, 7):
            self.run_sweep("--jobs", jobs, "--db", f"{jobs}.sqlite")
        one = self.export("1.sqlite")
        self.assertEqual(one, self.export("2.sqlite"))
        self.assertEqual(one, self.export("7.sqlite"))
        self.assertEqual(self.export("1.sqlite", "--format", "jsonl"), self.export("7.sqlite", "--format", "jsonl"))

    def test_grows_without_doing_old_runs_again(self):
        self.run_sweep()
        self.write("sweep.yaml", SWEEP.replace("repetitions: 3", "repetitions: 5").replace("[500us, 1ms]",
                                                                                          "[500us, 700us, 1ms]"))
        result = self.run_sweep()
        self.assertIn("6 points: 18 runs done", result.stdout)
        self.assertIn("12 reused", result.stdout)
        self.run_sweep("--db", "fresh.sqlite")
        self.assertEqual(self.export("fresh.sqlite"), self.export())

    def test_of_another_scenario_is_another_campaign(self):
        self.run_sweep()
        self.write("tiny.yaml", "# a comment changes nothing\n" + TINY)
        self.assertIn("0 runs done", self.run_sweep().stdout)
        self.write("tiny.yaml", TINY.replace("every: 100ms", "every: 90ms"))
        self.assertIn("12 runs done", self.run_sweep().stdout)
        self.assertEqual(12, self.status()["runs"])
        self.assertEqual(12, self.status()["other_runs"])

    def test_notices_what_is_in_the_platform_file_however_it_is_named(self):
        def latency(text):
            self.write("net/two.xml", f"""\
<?xml version='1.0'?>
<!DOCTYPE platform SYSTEM "https://simgrid.org/simgrid.dtd">
<platform version="4.1">
  <zone id="z" routing="Full">
    <host id="a" speed="1Gf"/> <host id="b" speed="1Gf"/>
    <link id="l" bandwidth="1GBps" latency="{text}"/>
    <route src="a" dst="b"><link_ctn id="l"/></route>
  </zone>
</platform>
""")
        by_file = "parameters: [ { grid: { platform.file: [net/two.xml] } } ]\n"
        whole = "parameters: [ { list: [ { platform: { file: net/two.xml } } ] } ]\n"
        by_set = "set: { platform: { file: net/two.xml } }\nparameters: [ { grid: { stop_at: [9s] } } ]\n"
        self.write("tiny.yaml", TINY.replace("{ star: { hosts: 5, latency: 500us } }", "{ file: net/other.xml }"))
        for name, design in (("file", by_file), ("whole", whole), ("set", by_set)):
            with self.subTest(name):
                self.write("sweep.yaml", f"scenario: tiny.yaml\n{design}metrics: {{ worst: metrics.latency_ns.max }}\n")
                values = []
                for text in ("10ms", "77ms", "10ms"):
                    latency(text)
                    result = self.run_sweep("--db", f"{name}.sqlite")
                    values.append((float(self.worst(f"{name}.sqlite")) // 1e6, "1 run done" in result.stdout))
                self.assertEqual([(10, True), (77, True), (10, False)], values)

    def worst(self, database):
        return next(csv.DictReader(io.StringIO(self.export(database))))["value"]

    def test_of_one_name_in_two_folders_do_not_answer_for_each_other(self):
        for folder, every in (("a", "100ms"), ("b", "90ms")):
            self.write(f"{folder}/tiny.yaml", TINY.replace("100ms", every))
            self.write(f"{folder}/sweep.yml", SWEEP)
        self.expect(OK, self.conclave("sweep", "run", "a/sweep.yml"))
        before = self.export("a/sweep.yml")
        for command in ("status", "export"):
            result = self.expect(USAGE, self.conclave("sweep", command, "b/sweep.yml"))
            self.assertIn("another scenario", result.stderr)
            self.assertEqual("", result.stdout)
        self.expect(OK, self.conclave("sweep", "run", "b/sweep.yml"))
        self.assertNotEqual(before, self.export("b/sweep.yml"))
        self.expect(USAGE, self.conclave("sweep", "export", "a/sweep.yml"))
        self.assertIn("0 runs done", self.expect(OK, self.conclave("sweep", "run", "a/sweep.yml")).stdout)
        self.assertEqual(before, self.export("a/sweep.yml"))

    def test_reuses_what_comes_to_the_same(self):
        """A new axis that holds the scenario's own value, another order, a value written in another way."""
        self.run_sweep()
        self.write("sweep.yaml", SWEEP.replace("- grid: { platform.star.latency: [500us, 1ms] }",
                                               "- grid: { stop_at: [9s, 10s], platform.star.latency: [1000us, 0.5ms] }"))
        result = self.run_sweep()
        self.assertIn("8 points: 12 runs done", result.stdout)
        self.assertIn("12 reused", result.stdout)
        self.run_sweep("--db", "fresh.sqlite")
        self.assertEqual(self.export("fresh.sqlite"), self.export())
        self.write("tiny.yaml", TINY.replace("stop_at: 10s", "stop_at: 2s").replace("four", "4"))
        self.assertIn("0 runs done", self.run_sweep().stdout)  # the sweep sets it anyway

    def test_shows_what_the_stop_rule_asks_for_now(self):
        self.write("tiny.yaml", TINY + "faults: [ { link: jitter, distribution: exponential, mean: 2ms } ]\n")
        rule = "metrics: { latency: 'max(outcome.consensus.rounds[].latency_ns)' }\n" \
               "until: { metric: latency, rel_ci: %s, max: 40 }\n"
        runs = []
        for enough in ("0.1", "0.5", "0.2"):
            self.write("sweep.yaml", SWEEP + rule % enough)
            if runs:
                stale = self.expect(USAGE, self.conclave("sweep", "export", "sweep.yaml"))
                self.assertIn("another stop rule", stale.stderr)
            self.run_sweep()
            self.run_sweep("--db", f"{enough}.sqlite")
            self.assertEqual(self.export(f"{enough}.sqlite"), self.export())
            runs.append(self.status()["runs"])
        self.assertTrue(runs[0] > runs[2] >= runs[1], runs)

    def test_keeps_series(self):
        self.write("tiny.yaml", TINY.replace("requests: 1", "requests: 40") + "over_time: { every: 1s, after: 1s }\n")
        self.write("sweep.yaml", "scenario: tiny.yaml\nmetrics:\n  rate: over_time.requests.done_per_s\n"
                                 "  course: over_time.requests.steps[].done_per_s\n")
        self.run_sweep()
        self.assertEqual([("course[0]", "10"), ("course[1]", "10"), ("course[2]", "10"), ("rate", "10")],
                         [(row["metric"], row["value"]) for row in self.rows()])

    def test_shows_fewer_repetitions_at_once(self):
        self.run_sweep()
        self.write("sweep.yaml", SWEEP.replace("repetitions: 3", "repetitions: 2"))
        rows = self.export("sweep.yaml", "--wide").splitlines()
        self.assertEqual(1 + 8, len(rows))

    def test_shows_the_repetitions_that_are_asked_for(self):
        self.run_sweep()
        for seed, repetitions in ((10, 2), (9, 2), (11, 1)):
            self.write("sweep.yaml", SWEEP.replace("seed: 10", f"seed: {seed}").replace("repetitions: 3",
                                                                                        f"repetitions: {repetitions}"))
            self.run_sweep()
            self.run_sweep("--db", "fresh.sqlite")
            self.assertEqual(4 * repetitions, self.status()["runs"])
            self.assertEqual({str(seed + i) for i in range(repetitions)}, {row["seed"] for row in self.rows("--wide")})
            self.assertEqual(self.export("fresh.sqlite"), self.export())

    def test_of_a_part(self):
        self.assertIn("2 points: 6 runs done", self.run_sweep("--where", "latency = 1000us").stdout)
        self.assertEqual({"1ms"}, {row["platform.star.latency"] for row in self.rows()})
        self.assertIn("6 runs done", self.run_sweep().stdout)

    def test_keeps_named_metrics(self):
        self.write("sweep.yaml", SWEEP + """\
metrics:
  latency: max(outcome.consensus.rounds[].latency_ns)
  decided: { path: outcome.consensus.rounds_decided, unit: rounds }
""")
        self.run_sweep()
        rows = self.rows()
        self.assertEqual({("latency", "ns"), ("decided", "rounds")}, {(row["metric"], row["unit"]) for row in rows})
        self.assertEqual({"1"}, {row["value"] for row in rows if row["metric"] == "decided"})

    def test_says_when_no_run_has_a_metric(self):
        self.write("sweep.yaml", SWEEP + "metrics: { sent: metrics.messages_by_kind.comit }\n")
        result = self.run_sweep(code=CHECK_FAILED)
        hint = "did you mean `metrics.messages_by_kind.commit`?"
        self.assertEqual(["conclave: warning: no run has the metric `sent` so far; " + hint,
                          "conclave: error: no run has the metric `sent`; " + hint],
                         result.stderr.splitlines())

    def test_stops_when_the_mean_is_known(self):
        self.write("tiny.yaml", TINY + "faults: [ { link: jitter, distribution: exponential, mean: 2ms } ]\n")
        self.write("sweep.yaml", SWEEP + """\
metrics: { latency: "max(outcome.consensus.rounds[].latency_ns)" }
until: { metric: latency, rel_ci: 0.1, max: 60, every: 2 }
""")
        self.run_sweep("--jobs", 1, "--db", "1.sqlite")
        self.run_sweep("--jobs", 5, "--db", "5.sqlite")
        self.assertEqual(self.export("1.sqlite"), self.export("5.sqlite"))
        status = self.status("1.sqlite")
        self.assertGreater(status["runs"], 12)
        self.assertLess(status["runs"], 4 * 60)


class Failures(Sweeps):
    def test_of_a_check_is_a_result(self):
        self.write("tiny.yaml", TINY.replace("within: 1s", "within: 1us"))
        self.run_sweep()
        self.assertEqual({("ok", "fail")}, {(row["status"], row["verdict"]) for row in self.rows("--wide")})
        self.assertEqual(12, self.status()["checks_failed"])

    def test_of_a_point_is_a_row(self):
        self.write("sweep.yaml", SWEEP.replace("pbft.f: [1, 2]", "pbft.f: [1, 3]"))
        result = self.run_sweep(code=CHECK_FAILED)
        self.assertIn("12 runs done", result.stdout)
        self.assertIn("6 without results", result.stdout)
        self.assertIn("reproduce: conclave run tiny.yaml --seed 10 --set agents.replica.count=7 --set "
                      "agents.replica.pbft.f=3", result.stdout)
        failed = [row for row in self.rows("--wide") if row["status"] != "ok"]
        self.assertEqual(6, len(failed))
        self.assertEqual({"refused"}, {row["status"] for row in failed})
        self.assertIn("--set agents.replica.pbft.f=3", failed[0]["reason"])

    def test_of_the_time_limit_is_a_row_that_can_be_retried(self):
        self.write("tiny.yaml", ENDLESS)
        self.write("sweep.yaml", "scenario: tiny.yaml\nparameters: [ { grid: { stop_at: [1s, 2000h] } } ]\n"
                                 "time_limit: 1500ms\n")
        result = self.run_sweep(code=CHECK_FAILED)
        self.assertIn("timed out: stop_at=2000h", result.stdout)
        self.assertEqual({"ok": 1, "timed out": 1}, self.status()["by_status"])
        self.assertIn("0 runs done", self.run_sweep(code=CHECK_FAILED).stdout)
        self.assertIn("1 run done", self.run_sweep("--retry", code=CHECK_FAILED).stdout)

    def test_of_the_memory_limit_is_a_row(self):
        self.write("tiny.yaml", TINY.replace("{ hosts: 5", "{ hosts: 5000"))
        self.write("sweep.yaml", "scenario: tiny.yaml\nmemory_limit: 300MiB\n"
                                 "parameters: [ { zip: { agents.client.count: [1, 400000], platform.star.hosts: [5, 5000] } } ]\n")
        result = self.run_sweep(code=CHECK_FAILED)
        self.assertIn("out of memory: agents.client.count=400000", result.stdout)
        self.assertEqual({"ok": 1, "out of memory": 1}, self.status()["by_status"])

    def test_of_the_process_is_a_row(self):
        # The kernel kills what uses far more of its processor than a sweep does: the endless run, as a crash would.
        self.write("tiny.yaml", ENDLESS)
        sweep = "scenario: tiny.yaml\nparameters: [ { grid: { stop_at: [1s] } } ]\n"
        self.write("sweep.yaml", sweep)
        before = resource.getrusage(resource.RUSAGE_CHILDREN).ru_utime
        self.run_sweep("--jobs", 1, "--db", "short.sqlite")
        seconds = 1 + math.ceil(2 * (resource.getrusage(resource.RUSAGE_CHILDREN).ru_utime - before))
        self.write("sweep.yaml", sweep.replace("[1s]", "[1s, 2000h, 2s]"))
        limit = lambda: resource.setrlimit(resource.RLIMIT_CPU, (seconds, seconds))
        self.run_sweep("--jobs", 1, code=CHECK_FAILED, preexec_fn=limit)
        rows = self.rows("--wide")
        self.assertEqual(["ok", "crashed", "ok"], [row["status"] for row in rows])
        self.assertRegex(rows[1]["reason"], r"signal \d+ \(.+\)")


if __name__ == "__main__":
    unittest.main()
