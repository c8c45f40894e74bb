"""conclave sweep: each row says what ran and how it ended."""

import json
import shlex
import shutil
import unittest

from sizes import in_both_sizes, sample
from support import CHECK_FAILED, OK, USAGE
from sweep_support import RaftSweeps


class Parameters(RaftSweeps):
    def fingerprint(self, *arguments):
        return json.loads(self.conclave("run", "raft.yaml", "--json", "--no-trace", *arguments).stdout)["fingerprint"]

    def test_seed_as_an_axis(self):
        self.design("parameters: [grid: { seed: [3, 9, 27] }]\nrepetitions: 2")
        self.assertIn("1 point: 2 runs done", self.run_sweep("--where", "seed = 9").stdout)
        self.assertIn("4 runs done", self.run_sweep().stdout)
        rows = self.rows("--wide")
        self.assertEqual([(first, r, first + r) for first in (3, 9, 27) for r in (0, 1)],
                         [(int(row["first_seed"]), int(row["repetition"]), int(row["seed"])) for row in rows])
        self.assertEqual([self.fingerprint("--seed", row["seed"]) for row in rows], [row["fingerprint"] for row in rows])
        for part in range(1, 5):
            self.run_sweep("--shard", f"{part}/4", "--journals", "shards")
        self.expect(OK, self.conclave("sweep", "merge", "merged.sqlite", "shards"))
        self.assertEqual(self.export(), self.export("merged.sqlite"))

    def test_seed_and_first_seed_select_the_same_points_in_every_command(self):
        self.design("parameters: [grid: { seed: [10, 20] }]\nrepetitions: 2")
        self.assertIn("1 point: 2 runs done", self.run_sweep("--where", "seed = 11").stdout)
        for where, points in (("first_seed = 20", 1), ("seed > 10", 2), ("seed > 11 and seed < 20", 0), ("seed != 10", 2)):
            result = self.expect(OK, self.conclave("sweep", "plan", "sweep.yaml", "--json", "--where", where))
            self.assertEqual(points, len(json.loads(result.stdout)["points"]), where)
        self.run_sweep()
        self.assertEqual(["10", "11"], [row["seed"] for row in self.rows("--where", "first_seed = 10")])

    def test_seed_in_set(self):
        self.design("set: { seed: 9 }")
        self.run_sweep()
        self.assertEqual([("9", self.fingerprint("--seed", 9))], [(row["seed"], row["fingerprint"]) for row in self.rows()])
        self.design("set: { seed: 9 }\nseed: 4")
        self.assertIn("warning: `seed` overrides the seed in `set`", self.run_sweep().stderr)

    def test_overlapping_axes_apply_from_general_to_specific(self):
        part, whole = "grid: { platform.star.latency: [1ms, 9ms] }", "grid: { platform: [{ star: { hosts: 8, latency: 2ms } }] }"
        for blocks in (f"{part}, {whole}", f"{whole}, {part}"):
            self.design(f"parameters: [{blocks}]")
            self.run_sweep("--force")
            self.assertEqual([2, 18], self.latencies_ms())
        self.design(f"set: {{ platform.star.latency: 3ms }}\nparameters: [{whole}]")
        self.run_sweep()
        self.assertEqual([6], self.latencies_ms())

    def test_two_names_of_one_key_are_refused(self):
        self.design('parameters: [grid: { "agents[0].count": [3], agents.replica.count: [5] }]')
        self.assertIn("`agents[0].count` and `agents.replica.count` are the same", self.run_sweep(code=USAGE).stderr)

    def test_a_timer_set_to_its_default_is_not_the_run_with_a_derived_timer(self):
        far = "set: { platform.star.latency: 200ms }\n"
        self.design(far)
        self.run_sweep()
        self.design(far + "parameters: [grid: { agents.replica.raft.election_timeout: [150ms] }]")
        self.assertIn("1 run done", self.run_sweep().stdout)

    def test_derived(self):
        self.write("sweep.yaml", "scenario: tiny.yaml\nparameters: [grid: { agents.replica.count: [4, 9] }]\n"
                                 "derive: { platform.star.hosts: count + 1, agents.replica.pbft.f: (count - 1) // 3 }\n")
        self.run_sweep()
        rows = self.rows("--wide")
        self.assertEqual([("5", "1"), ("10", "2")], [(row["platform.star.hosts"], row["agents.replica.pbft.f"]) for row in rows])
        single = self.run_json("tiny.yaml", "--set", "agents.replica.count=9", "--set", "platform.star.hosts=10",
                               "--set", "agents.replica.pbft.f=2")
        self.assertEqual(single["fingerprint"], rows[1]["fingerprint"])


class Failures(RaftSweeps):
    def test_failed_checks_are_named_everywhere(self):
        self.design('set: { stop_at: 4s }\nparameters: [grid: { "faults[0].probability": [0%, 90%] }]\nrepetitions: 2')
        first, again = self.run_sweep().stdout, self.run_sweep().stdout
        status = self.expect(OK, self.conclave("sweep", "status", "sweep.yaml")).stdout
        for text in (first, again, status):
            self.assertRegex(text, r"2  with failed checks\n(.*\n)* +2    progress, for example: \S")
        command = next(line for line in status.splitlines() if "reproduce:" in line).split("reproduce: ")[1]
        self.assertIn("--set stop_at=4s", command)
        single = self.run_json(*shlex.split(command)[2:], code=CHECK_FAILED)
        failed = [check for check in single["checks"] if check["verdict"] == "fail"]
        row, other = self.rows("--wide", "--where", "failed_check = progress")
        self.assertEqual((single["fingerprint"], ", ".join(check["name"] for check in failed)),
                         (row["fingerprint"], row["failed_checks"]))
        self.assertEqual(["", ""], [row["failed_checks"] for row in self.rows("--wide", "--where", "failed_check != progress")])
        line = json.loads(self.export("sweep.yaml", "--format", "jsonl").splitlines()[2])
        self.assertIn("missed their deadline", line["failed_checks"][-1]["detail"])
        self.assertEqual([{key: check[key] for key in ("name", "detail", "state")} for check in failed], line["failed_checks"])
        self.assertEqual(2, self.status()["by_failed_check"]["progress"])

    def test_warnings_are_stored_also_through_journals(self):
        idle = "[{ link: reset, at: 1ms }]"
        self.design(f"set: {{ faults: {idle}, expect: {{ warnings: [idle_link_fault] }} }}")
        warning, = self.run_json("raft.yaml", "--set", f"faults={idle}", code=CHECK_FAILED)["warnings"]
        self.assertIn(f"1    {warning}", self.run_sweep("--shard", "1/1", "--journals", "shards").stdout)
        self.expect(OK, self.conclave("sweep", "merge", "results/sweep.sqlite", "shards"))
        self.assertEqual(warning, self.rows("--wide")[0]["warnings"])
        self.assertEqual({warning: 1}, self.status()["by_warning"])

    def test_the_same_state_gives_the_same_exit_code(self):
        self.design("parameters: [grid: { agents.replica.count: [3, 0] }]")
        for arguments in ((), (), ("--shard", "1/1"), ("--shard", "1/1")):
            said = self.run_sweep(*arguments, code=CHECK_FAILED).stdout
            self.assertIn("1 without results", said)
            self.assertIn("refused: agents.replica.count=0", said)
        self.run_sweep("--where", "count = 3", "--retry")
        self.assertEqual({"ok": 1, "refused": 1}, self.status()["by_status"])  # --retry forgets nothing outside --where
        self.write("sweep.yaml", "scenario: raft.yaml\nmetrics: { sent: metrics.messages_by_kind.none }\n")
        for _ in range(2):
            self.assertIn("error: no run has the metric `sent`", self.run_sweep(code=CHECK_FAILED).stderr)


class Commands(RaftSweeps):
    def test_find_shipped_sweeps(self):
        sweep = "analysis/sweeps/consensus_latency.yaml"
        self.expect(OK, self.conclave("sweep", "run", sweep, "--where", "point = 0"))
        self.assertEqual(1, self.status(sweep)["points_with_runs"])
        self.assertIn("consensus_latency,0,", self.export(sweep))
        self.assertIn("no job", self.expect(OK, self.conclave("sweep", "cancel", sweep)).stdout)

    def test_recognise_files_by_content(self):
        self.design()
        shutil.copy(self.folder / "sweep.yaml", self.folder / "design.txt")
        self.expect(OK, self.conclave("sweep", "run", "design.txt"))
        self.run_sweep("--db", "odd.yaml")
        self.assertEqual([[10]] * 2, [self.latencies_ms("design.txt"), self.latencies_ms("odd.yaml")])
        self.assertEqual(self.export("odd.yaml"), self.export("sweep.yaml", "--db", "odd.yaml"))
        for file, kind in (("odd.yaml", "a database, not a sweep"), ("raft.yaml", "a scenario, not a sweep")):
            self.assertEqual(1, self.expect(USAGE, self.conclave("sweep", "run", file)).stderr.count(f"error: this is {kind}"))

    def test_say_when_an_option_has_no_effect(self):
        self.design("parameters: [grid: { agents.replica.count: [3, 5] }]")
        for arguments, message in ((("run", "--where", "status = ok"), "`status` is ignored"),
                                   (("plan", "--where", "seed = 2"), "`seed` is ignored"),
                                   (("run", "--confirm", 5), "this sweep has 2 runs"),
                                   (("run", "--shard", "1/2", "--db", "none.sqlite"), "none.sqlite does not exist"),
                                   (("export", "--format", "jsonl", "--wide"), "--wide has no effect")):
            with self.subTest(arguments):
                result = self.conclave("sweep", arguments[0], "sweep.yaml", *arguments[1:])
                self.assertIn(message, self.expect(OK, result).stderr)
        self.assertIn("1 point,", self.expect(OK, self.conclave("sweep", "plan", "sweep.yaml", "--where", "count = 3")).stdout)

    def test_name_the_nearest_value_of_a_condition(self):
        self.design("parameters: [grid: { agents.replica.count: [3, 5] }]")
        self.run_sweep()
        for where, code, message in (("verdict = failed", USAGE, "`fail`"), ("failed_check = progres", USAGE, "`progress`"),
                                     ("count = 40", OK, "no point has `agents.replica.count=40`")):
            for command in ("export", "status", "run"):
                self.assertIn(message, self.expect(code, self.conclave("sweep", command, "sweep.yaml", "--where", where)).stderr)
        self.assertEqual([], self.rows("--where", "failed_check = agreement"))

    def test_recognise_a_scenario_that_only_includes_another(self):
        for text in ("include: raft.yaml", "include: [raft.yaml]\nseed: 2"):
            self.write("short.yaml", text)
            self.assertIn("this is a scenario", self.expect(USAGE, self.conclave("sweep", "run", "short.yaml")).stderr)

    def test_say_where_a_missing_file_was_looked_for(self):
        (self.folder / "sub").mkdir()
        (self.folder / "raft.yaml").rename(self.folder / "sub/raft.yaml")
        self.write("rtt.csv", ",a,b\na,1,20\n")
        self.design("parameters: [grid: { platform: [{ regions: { file: rtt.csv } }] }]", scenario="sub/raft.yaml")
        self.assertIn("looked in `sub`", self.run_sweep(code=USAGE).stderr)

    def test_report_and_export_protect_inputs_and_the_files_of_the_database(self):
        tables = {name: ",a,b\na,1,20\n" for name in ("first.csv", "second.csv", "notes.txt")}
        for name, text in tables.items():
            self.write(name, text)
        self.design("set: { platform: { regions: { file: first.csv, hosts: 3 } } }\ninputs: [notes.txt]\n"
                    "parameters: [grid: { platform.regions.file: [first.csv, second.csv] }]")
        self.run_sweep()
        beside = [f"results/sweep.sqlite{end}" for end in ("-wal", "-shm", "-journal")]
        for command in (["report"], ["sweep", "export"]):
            for source, files in (("sweep.yaml", [*tables, *beside]), ("results/sweep.sqlite", ["second.csv", *beside])):
                for file in files:
                    with self.subTest(command=command, source=source, file=file):
                        self.assertIn("name another file", self.expect(USAGE, self.conclave(*command, source, "-o", file)).stderr)
            self.expect(OK, self.conclave(*command, "sweep.yaml", "-o", "new-journal"))
        self.assertEqual(tables, {name: (self.folder / name).read_text() for name in tables})

    def test_report_warns_of_svg_under_another_name(self):
        for file, warns in (("x.html", True), ("x.svg", False)):
            result = self.expect(OK, self.conclave("report", "tiny.yaml", "--until", "900ms", "-o", file))
            self.assertEqual(warns, "holds SVG" in result.stderr)

    @in_both_sizes
    def test_overwrite_no_input_and_no_file_of_another_kind(self):
        self.write("rtt.csv", ",a,b\na,1,20\nb,20,1\n")
        self.write("empty.txt", "")
        self.design("set: { platform: { regions: { file: rtt.csv, hosts: 3 } } }\ninputs: [empty.txt]")
        self.run_sweep()
        self.run_sweep("--shard", "1/1", "--journals", "shards")
        journal = str(next((self.folder / "shards").glob("*.journal")))
        protected = sample(["sweep.yaml", "raft.yaml", "tiny.yaml", "rtt.csv", journal], 3, first=1)
        commands = [["export", source, "-o", file] for source in ("sweep.yaml", "results/sweep.sqlite")
                    for file in (*protected, "results/sweep.sqlite")]
        for file in protected:
            commands += [["run", "sweep.yaml", "--db", file], ["merge", file, "shards"],
                         ["run", "sweep.yaml", "--shard", "1/1", "--journals", file]]
        commands += [["submit", "sweep.yaml", "--jobs", 1, "--dry-run", "--db", file] for file in protected]
        commands += [["run", "sweep.yaml", "--db", "empty.txt"]]

        def contents():
            return {path: path.read_bytes() for path in self.folder.rglob("*") if path.is_file()}

        before = contents()
        for command in commands:
            with self.subTest(command):
                self.expect(USAGE, self.conclave("sweep", *command))
                self.assertEqual(before, contents())


if __name__ == "__main__":
    unittest.main()
