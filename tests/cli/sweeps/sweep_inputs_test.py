"""conclave sweep: which files its results depend on, and what happens when they change."""

import json
import os
import resource
import shutil
import subprocess
import unittest

from sizes import only_in_full
from support import OK, PROGRAM, TIME_LIMIT_S, USAGE, clean_environment, end, wait_until
from sweep_support import RAFT, RaftSweeps

PLATFORM = """\
<?xml version='1.0'?>
<!DOCTYPE platform SYSTEM "https://simgrid.org/simgrid.dtd">
<platform version="4.1"><zone id="z" routing="Full">
<host id="a" speed="1Gf"/><host id="b" speed="1Gf"/>
<link id="l" bandwidth="1Gbps" %s/>
<route src="a" dst="b"><link_ctn id="l"/></route>
</zone></platform>
"""

NODE = """\
#!/usr/bin/python3
import json, sys
from logic import answer
for line in sys.stdin:
    message = json.loads(line)
    body = message["body"]
    reply = {"type": body["type"] + "_ok", "in_reply_to": body["msg_id"]}
    if body["type"] == "echo":
        reply["echo"] = answer(body["echo"])
    print(json.dumps({"src": message["dest"], "dest": message["src"], "body": reply}), flush=True)
"""
GOOD, BROKEN = "def answer(x): return x\n", "def answer(x): return 'no'\n"

WORKFLOW = """\
seed: 1
platform: { star: { hosts: 6 } }
agents:
  - { group: member, count: 5, stack: [hierarchy_member] }
  - { group: owner, count: 1, stack: [job_owner], job_owner: { job: { file: tasks.dot, work: 1Gf } }, workload: { requests: 1 } }
stop_at: 20s
"""


class Identity(RaftSweeps):
    def latencies_after(self, name, *contents):
        """Writes each content, runs the sweep, and returns its latency and whether it had to be run."""
        found = []
        for content in contents:
            self.write(name, content)
            ran = " 0 runs done" not in self.run_sweep().stdout
            found.append((*self.latencies_ms("sweep.yaml"), ran))
        return found

    def test_covers_a_table_of_an_include_in_another_folder(self):
        self.write("common/base.yaml", "include: ../raft.yaml\nplatform: { regions: { file: rtt.csv, hosts: 3 } }\n")
        self.write("top.yaml", "include: common/base.yaml\n")
        self.design(scenario="top.yaml")
        tables = [f",a,b\na,1,{ms}\nb,{ms},1\n" for ms in (20, 80, 20)]
        self.assertEqual([(10, True), (40, True), (10, False)], self.latencies_after("common/rtt.csv", *tables))
        self.write("common/base.yaml", "# a comment\n" + (self.folder / "common/base.yaml").read_text())
        self.assertIn(" 0 runs done", self.run_sweep().stdout)

    def test_covers_a_platform_of_an_include_in_another_folder(self):
        self.write("common/base.yaml", "include: ../raft.yaml\nplatform: { file: two.xml }\n")
        self.design(scenario="common/../top.yaml")
        self.write("top.yaml", "include: common/base.yaml\n")
        platforms = [PLATFORM % f'latency="{ms}ms"' for ms in (3, 30)]
        self.assertEqual([(3, True), (30, True)], self.latencies_after("common/two.xml", *platforms))

    def test_covers_profiles(self):
        self.write("net/two.xml", PLATFORM % 'latency="1ms" latency_file="lat.txt"')
        self.design("set: { platform: { file: net/two.xml } }")
        self.assertEqual([(2, True), (20, True)], self.latencies_after("net/lat.txt", "0.1 0.002\n", "0.1 0.020\n"))

    def test_covers_the_files_of_every_point(self):
        self.write("a.csv", ",a,b\na,1,20\nb,20,1\n")
        self.design("set: { platform: { regions: { hosts: 3 } } }\nparameters: [grid: { platform.regions.file: [a.csv, b.csv] }]")
        tables = [f",a,b\na,1,{ms}\nb,{ms},1\n" for ms in (40, 60)]
        self.assertEqual([(10, 20, True), (10, 30, True)], self.latencies_after("b.csv", *tables))
        self.assertEqual(2, self.status()["other_runs"])
        self.write("b.csv", tables[0].replace("40", "50"))
        self.assertIn("1 run done", self.run_sweep().stdout)  # the point with a.csv is reused

    def test_covers_workflows(self):
        self.write("job.yaml", WORKFLOW)
        self.design(scenario="job.yaml")
        graphs = ["digraph { a -> b }", "digraph { a -> b }", "digraph { a -> b -> c }"]
        self.assertEqual([True, False, True], [ran for _, ran in self.latencies_after("tasks.dot", *graphs)])

    def test_covers_declared_files_and_folders(self):
        self.write("notes.txt", "1")
        self.write("data/deep/table", "1")
        self.design("inputs: [notes.txt, data]")
        self.assertEqual([(10, True), (10, False), (10, True)], self.latencies_after("notes.txt", "1", "1", "2"))
        self.assertEqual([(10, True)], self.latencies_after("data/deep/table", "2"))
        self.assertEqual([(10, True)], self.latencies_after("data/new", ""))
        self.assertEqual([(10, False)], self.latencies_after("data/.hidden", ""))
        plan = json.loads(self.expect(OK, self.conclave("sweep", "plan", "sweep.yaml", "--json")).stdout)
        self.assertIn(str(self.folder / "data/deep/table"), [file["path"] for file in plan["inputs"]])
        (self.folder / "notes.txt").unlink()
        self.assertIn("notes.txt: there is no such file", self.run_sweep(code=USAGE).stderr)

    def test_survives_moving_the_project(self):
        self.write("a/raft.yaml", RAFT)
        self.write("a/two.xml", PLATFORM % 'latency="3ms"')
        self.write("a/sweep.yaml", "scenario: raft.yaml\nset: { platform: { file: two.xml } }\ninputs: [two.xml]\n")
        self.run_sweep(cwd=self.folder / "a")
        shutil.move(self.folder / "a", self.folder / "b")
        self.assertIn(" 0 runs done", self.run_sweep(cwd=self.folder / "b").stdout)

    def test_force_repeats_the_selected_runs_and_keeps_the_old_ones(self):
        self.design("parameters: [grid: { agents.replica.count: [3, 5] }]")
        self.run_sweep()
        before = self.export()
        self.assertIn("1 run done", self.run_sweep("--force", "--where", "count = 3").stdout)
        self.assertIn("2 runs done", self.run_sweep("--force").stdout)
        self.assertEqual((2, 3), (self.status()["runs"], self.status()["other_runs"]))
        self.assertEqual(before, self.export())


class Programs(RaftSweeps):
    def setUp(self):
        super().setUp()
        self.write("node.py", NODE).chmod(0o755)
        self.write("logic.py", GOOD)
        self.scenario = self.expect(OK, self.conclave(
            "maelstrom", "test", "-w", "echo", "--bin", "./node.py", "--node-count", 1, "--time-limit", 1, "--scenario")).stdout
        self.write("echo.yaml", self.scenario)
        self.design(scenario="echo.yaml")

    def verdict(self):
        ran = " 0 runs done" not in self.run_sweep().stdout
        return self.rows("--wide")[0]["verdict"], ran

    def test_imported_modules_count_also_when_python_reads_its_cache(self):
        subprocess.run(["/usr/bin/python3", "-m", "py_compile", "logic.py"], cwd=self.folder, check=True)
        self.assertEqual([("pass", True), ("pass", False)], [self.verdict(), self.verdict()])
        self.assertEqual(self.run_json("echo.yaml")["fingerprint"], self.rows("--wide")[0]["fingerprint"])
        self.write("logic.py", BROKEN)
        self.assertIn("another version of logic.py", self.expect(USAGE, self.conclave("sweep", "export", "sweep.yaml")).stderr)
        self.assertEqual(("fail", True), self.verdict())
        self.assertEqual(1, self.status()["other_runs"])
        self.write("logic.py", GOOD)
        self.assertEqual(("pass", False), self.verdict())

    def test_a_huge_file_that_the_program_opens_counts_by_its_size_and_time(self):
        with open(self.folder / "huge", "wb") as file:
            file.truncate(50 << 30)
        self.write("logic.py", f"open({str(self.folder / 'huge')!r}).close()\n{GOOD}")
        self.assertEqual([("pass", True), ("pass", False)], [self.verdict(), self.verdict()])
        with open(self.folder / "huge", "r+b") as file:
            file.write(b"changed")
        self.assertEqual(("pass", True), self.verdict())

    def test_journals_with_an_old_module_are_not_reused(self):
        shard = ("--shard", "1/1", "--journals", "shards")
        self.run_sweep(*shard)
        self.assertIn(" 0 runs done", self.run_sweep(*shard).stdout)
        self.write("logic.py", BROKEN)
        self.assertIn("1 run done", self.run_sweep(*shard).stdout)
        self.expect(OK, self.conclave("sweep", "merge", "results/sweep.sqlite", "shards"))
        self.assertEqual(("fail", False), self.verdict())

    def test_files_that_a_program_writes_do_not_count(self):
        log = self.write("node.log", "")
        self.write("logic.py", f"open({str(log)!r}, 'a').write(open({str(log)!r}).read() + 'x')\n" + GOOD)
        self.design("repetitions: 2", scenario="echo.yaml")
        self.assertEqual([("pass", True), ("pass", False)], [self.verdict(), self.verdict()])
        self.assertEqual("xxx", log.read_text())


class EditsDuringASweep(RaftSweeps):
    def start(self):
        """Returns when the first of many runs have been stored."""
        sweep = subprocess.Popen([PROGRAM, "sweep", "run", "sweep.yaml", "--jobs", "1"], cwd=self.folder, text=True,
                                 env=clean_environment(), stdout=subprocess.PIPE, stderr=subprocess.PIPE)
        self.addCleanup(end, sweep)
        wait_until(lambda: " ok" in self.conclave("sweep", "status", "results/sweep.sqlite").stdout, "the first runs")
        return sweep

    def test_of_an_include_change_nothing(self):
        self.write("top.yaml", "include: raft.yaml\n")
        self.design("repetitions: 300", scenario="top.yaml")
        sweep = self.start()
        self.write("raft.yaml", RAFT.replace("5ms", "2ms"))
        self.assertLess(self.status()["runs"], 300, "the edit came too late to show anything")
        self.assertEqual(OK, sweep.wait(TIME_LIMIT_S))
        self.assertEqual([10] * 300, self.latencies_ms())

    def test_of_a_platform_stop_it(self):
        self.write("two.xml", PLATFORM % 'latency="3ms"')
        self.design("set: { platform: { file: two.xml } }\nrepetitions: 5000")
        sweep = self.start()
        self.write("two.xml", PLATFORM % 'latency="9ms"')
        self.assertEqual(USAGE, sweep.wait(TIME_LIMIT_S))
        self.assertIn("two.xml changed during the sweep", sweep.stderr.read())
        self.assertEqual({3}, set(self.latencies_ms()))


class Limits(RaftSweeps):
    def test_huge_files_are_rejected_without_being_read(self):
        with open(self.folder / "big.yaml", "wb") as file:
            file.truncate(3 << 30)
        self.write("include.yaml", "include: big.yaml\n")
        self.write("two.xml", PLATFORM % 'latency="1ms" latency_file="big.yaml"')
        self.write("of_big.yaml", "scenario: big.yaml\n")
        self.design("set: { platform: { file: two.xml } }")
        self.write("job.yaml", WORKFLOW.replace("tasks.dot", "big.yaml"))

        def limit():
            resource.setrlimit(resource.RLIMIT_CPU, (5, 5))
            if not os.environ.get("CONCLAVE_SANITIZED"):  # sanitizers reserve terabytes of address space
                resource.setrlimit(resource.RLIMIT_AS, (1 << 30, 1 << 30))

        for command in (["validate", "include.yaml"], ["validate", "big.yaml"],
                        ["run", "raft.yaml", "--set", "platform={regions: {file: big.yaml}}"],
                        ["run", "raft.yaml", "--set", "platform={file: big.yaml}"],
                        ["run", "raft.yaml", "--set", "platform={file: two.xml}"], ["run", "job.yaml"],
                        ["sweep", "plan", "big.yaml"], ["sweep", "run", "big.yaml"], ["sweep", "status", "big.yaml"],
                        ["sweep", "run", "of_big.yaml"], ["sweep", "run", "sweep.yaml"]):
            with self.subTest(command):
                result = self.expect(USAGE, self.conclave(*command, preexec_fn=limit))
                self.assertRegex(result.stderr, r"big\.yaml.*larger than \d+ bytes")
        merge = self.conclave("sweep", "merge", "x.sqlite", "big.yaml", preexec_fn=limit)
        self.assertIn("big.yaml:1: this is not a journal", self.expect(USAGE, merge).stderr)

    def test_files_above_the_limit_are_not_hashed(self):
        for name, size in (("huge", 50 << 30), ("half1", 3 << 29), ("half2", 3 << 29)):
            with open(self.folder / name, "wb") as file:
                file.truncate(size)
        (self.folder / "huge").chmod(0o755)
        self.write("echo.yaml", RAFT.split("agents")[0] + "agents: [{ group: n, count: 1, program: [./huge] }]\nstop_at: 1s")
        for text, scenario in (("inputs: [huge]", "raft.yaml"), ("inputs: [half1, half2]", "raft.yaml"), ("", "echo.yaml")):
            self.design(text, scenario)
            result = self.conclave("sweep", "plan", "sweep.yaml",
                                   preexec_fn=lambda: resource.setrlimit(resource.RLIMIT_CPU, (2, 2)))
            self.assertIn("larger than 2 GiB", self.expect(USAGE, result).stderr)

    @only_in_full
    def test_a_workflow_of_100000_tasks_is_accepted(self):
        self.write("tasks.dot", "digraph {\n" + "".join(f"t{i};\n" for i in range(100_000)) + "}\n")
        self.write("job.yaml", WORKFLOW)
        self.design(scenario="job.yaml")
        self.expect(OK, self.conclave("sweep", "plan", "sweep.yaml"))


if __name__ == "__main__":
    unittest.main()
