"""No command destroys a file of the user's: not an input, not a scenario or database, not a note in a run folder."""

import concurrent.futures
import json
import os
import unittest

from sizes import in_both_sizes, sample
from support import CHECK_FAILED, OK, PROJECT, SMALL, USAGE, CliTest

SILENT = 'faults: [{ behaviour: silent, agents: "replica[0..1]" }]\n'
SWARM = "swarm: { of: replica, victims: 1, faults: 1..1, draw: [{ behaviour: silent }] }\n"
SWEEP = "scenario: s.yaml\nparameters: [{ grid: { stop_at: [5s, 6s] } }]\nmetrics: { sent: metrics.messages_sent }\n"


class OutputsTest(CliTest):
    def contents(self):
        return {name: (self.folder / name).read_bytes() for name in self.files() if (self.folder / name).is_file()}

    def refused(self, *arguments, says):
        before = self.contents()
        self.assertIn(says, self.expect(USAGE, self.conclave(*arguments)).stderr)
        self.assertEqual(before, self.contents())


class RunFolders(OutputsTest):
    def test_a_run_replaces_only_the_files_of_a_run(self):
        self.write("s.yaml")
        self.run_json("s.yaml", "--out", "out", "--set", "over_time.every=1s")
        self.run_json("s.yaml", "--out", "out/nested")
        self.write("out/notes.txt", "my notes")
        self.write("out/.git/HEAD", "ref: refs/heads/main")
        self.write("out/mine.yaml")
        others = {name: data for name, data in self.contents().items() if name.count("/") > 1 or "notes" in name}
        result = self.run_json("out/mine.yaml", "--out", "out", "--no-trace", "--seed", "8")
        self.assertEqual(result["fingerprint"], json.loads((self.folder / "out/verdict.json").read_text())["fingerprint"])
        self.assertEqual([".git", "metrics.json", "mine.yaml", "nested", "notes.txt", "outcome.json", "scenario.yaml",
                          "verdict.json"], sorted(os.listdir(self.folder / "out")))
        self.assertLessEqual(others.items(), self.contents().items())

    def test_a_verdict_of_another_tool_does_not_make_a_run_folder(self):
        self.write("s.yaml")
        self.write("court/verdict.json", '{"verdict": "guilty"}')
        self.write("court/metrics.json", "{}")
        self.refused("run", "s.yaml", "--out", "court", says="is not a run folder")

    def test_an_edited_scenario_in_a_run_folder_is_an_input(self):
        self.write("s.yaml")
        self.run_json("s.yaml", "--out", "out")
        self.run_json("out/scenario.yaml", "--out", "out")  # writes the same text
        self.write("out/scenario.yaml", SMALL + "# my edit\n")
        self.refused("run", "out/scenario.yaml", "--out", "out", says="is an input")
        self.write("top.yaml", "include: out/scenario.yaml\n")
        self.refused("run", "top.yaml", "--out", "out", says="is an input")

    def test_a_file_with_the_name_of_a_result_is_not_replaced(self):
        self.write("s.yaml")
        for number, name in enumerate(("scenario.yaml", "metrics.json", "over_time.json")):
            self.run_json("s.yaml", "--out", f"out{number}")
            self.write(f"out{number}/{name}")
            self.refused("run", "s.yaml", "--out", f"out{number}", says=f"{name}: was edited or not written by a run")

    def test_concurrent_runs_leave_the_files_of_one(self):
        self.write("s.yaml")
        with concurrent.futures.ThreadPoolExecutor(6) as pool:
            list(pool.map(lambda seed: self.run_json("s.yaml", "--out", "out", "--seed", seed), range(1, 13)))
        seed = json.loads((self.folder / "out/verdict.json").read_text())["seed"]
        self.assertIn(f"seed: {seed}\n", (self.folder / "out/scenario.yaml").read_text())
        self.assertEqual(seed, json.loads((self.folder / "out/trace.jsonl").read_text().split("\n")[0])["seed"])
        self.assertEqual(["out", "s.yaml"], sorted(os.listdir(self.folder)))


class Files(OutputsTest):
    def setUp(self):
        super().setUp()
        self.write("common/net.xml", (PROJECT / "platforms/wan_5_regions.xml").read_bytes())
        self.write("common/base.inc", "stop_at: 20s\nplatform: { file: net.xml }\n")
        own = "".join(line for line in SMALL.splitlines(True) if not line.startswith(("platform", "stop_at")))
        self.write("s.yaml", "include: common/base.inc\n" + own + SWARM)
        self.write("other.yaml", "title: [not even valid\n")
        self.write("other.json", json.dumps({"stop_at": "1s", "agents": []}))
        self.write("sweep.yaml", SWEEP)
        self.expect(OK, self.conclave("sweep", "run", "sweep.yaml", "--db", "data.db"))
        self.run_json("s.yaml", "--out", "out")
        os.symlink("s.yaml", self.folder / "soft")
        os.link(self.folder / "common/net.xml", self.folder / "hard")

    @in_both_sizes
    def test_no_command_overwrites_an_input(self):
        commands = (("report", "s.yaml", "-o"), ("report", "out", "s.yaml", "-o"), ("test", "s.yaml", "--junit"),
                    ("swarm", "s.yaml", "--junit"), ("shrink", "s.yaml", "-o"), ("explore", "s.yaml", "-o"),
                    ("explore", "s.yaml", "--state"))
        for position, command in enumerate(commands):
            for target in sample(("s.yaml", "soft", "common/base.inc", "common/../common/net.xml", "hard"), 3, position):
                with self.subTest(command=command, target=target):
                    self.refused(*command, target, says="would be overwritten")

    @in_both_sizes
    def test_no_command_replaces_a_file_with_another_kind(self):
        kinds = {"sweep.yaml": "a sweep", "data.db": "a database", "out/metrics.json": "a result of a run"}
        scenarios = {"other.yaml": "a scenario", "other.json": "a scenario"}
        cases = ((("report", "out", "-o"), kinds | scenarios), (("test", "s.yaml", "--junit"), kinds | scenarios),
                 (("swarm", "s.yaml", "--junit"), kinds | scenarios),
                 (("trace", "export", "out", "--format", "shiviz", "-o"), kinds | scenarios),
                 (("explore", "s.yaml", "--state"), kinds | scenarios),
                 (("shrink", "s.yaml", "-o"), kinds), (("explore", "s.yaml", "-o"), kinds))
        for position, (command, targets) in enumerate(cases):
            for target, kind in sample(targets.items(), 3, position):
                with self.subTest(command=command, target=target):
                    self.refused(*command, target, says=f"is {kind}")
        self.expect(OK, self.conclave("explore", "s.yaml", "--schedules", 2, "--state", "progress"))
        self.refused("report", "out", "-o", "progress", says="is the saved state")
        self.refused("report", "data.db", "-o", "data.db", says="would be overwritten")

    def test_junit_does_not_replace_the_expectations(self):
        self.expect(OK, self.conclave("test", "--update", "s.yaml"))
        self.refused("test", "s.yaml", "--junit", "expected.txt", says="is an input")

    def test_other_files_that_a_test_may_need_stay(self):
        self.write("old", "#!/bin/sh\n")
        self.refused("test", "s.yaml", "--against", "./old", "--junit", "old", says="is an input")
        self.write("expected.txt", "mine\n")
        self.refused("test", "--update", "s.yaml", says="holds no expected results")
        node = PROJECT / "tests/programs/node.py"
        scenario = self.expect(OK, self.conclave("maelstrom", "test", "-w", "echo", "--bin", node, "--scenario")).stdout
        self.write("programs.yaml", scenario)
        self.write("helper.py", "VALUE = 1\n")
        for command, option in (("report", "-o"), ("test", "--junit"), ("shrink", "-o"), ("explore", "-o")):
            self.refused(command, "programs.yaml", option, "helper.py", says="may be read by the scenario's programs")

    def test_earlier_output_is_replaced(self):
        self.write("fails.yaml", SMALL + SILENT)
        for _ in range(2):
            self.expect(OK, self.conclave("report", "out", "-o", "page.html"))
            self.expect(OK, self.conclave("swarm", "s.yaml", "--seeds", "1", "--junit", "junit.xml", "--set", "checks=[agreement]"))
            self.expect(OK, self.conclave("trace", "export", "out", "--format", "shiviz"))
            self.expect(CHECK_FAILED, self.conclave("shrink", "fails.yaml"))


class FirstSteps(OutputsTest):
    def setUp(self):
        super().setUp()
        self.write("s.yaml")
        self.write("sweep.yaml", SWEEP)

    def test_a_sweep_is_recognised_by_its_content(self):
        self.assertIn("ok", self.expect(OK, self.conclave("validate", "sweep.yaml")).stdout)
        self.write("bad.yaml", SWEEP.replace("parameters", "parametres"))
        self.assertIn("parameters", self.expect(USAGE, self.conclave("validate", "bad.yaml")).stderr)
        for command in (("run",), ("test",), ("swarm",), ("explore",), ("shrink",), ("diff", "s.yaml")):
            self.refused(*command, "sweep.yaml", says="is a sweep, not a scenario")

    def test_report_takes_a_sweep_or_its_database_under_any_name(self):
        self.expect(OK, self.conclave("sweep", "run", "sweep.yaml"))
        self.expect(OK, self.conclave("sweep", "run", "sweep.yaml", "--db", "x.db"))
        for source in ("sweep.yaml", "x.db"):
            self.expect(OK, self.conclave("report", source))
        self.refused("run", "x.db", says="is a database, not a scenario")
        self.refused("report", "x.db", "--set", "seed=2", says="apply to scenarios")

    def test_report_finds_shipped_scenarios(self):
        self.expect(OK, self.conclave("report", "scenarios/byzantine/two_faced_f_plus_1.yaml", "-o", "report.svg"))
        self.assertIn("<svg", (self.folder / "report.svg").read_text())
        self.assertNotIn("var(--", (self.folder / "report.svg").read_text())  # converters to PDF would omit the arrows

    def test_an_override_that_cannot_apply_is_rejected(self):
        self.run_json("s.yaml", "--out", "a")
        self.refused("diff", "a", "a", "--set-b", "stop_at=1s", says="--set-b cannot change a")
        self.refused("diff", "a", "a", "--seed", "3", says="--seed cannot change a")
        self.refused("report", "a", "--set", "stop_at=1s", says="--set cannot change a")
        self.refused("report", "s.yaml", "--set-b", "stop_at=1s", says="needs a second scenario")
        self.refused("report", "a", "a", "-o", "two.svg", says="shows one run")
        self.expect(CHECK_FAILED, self.conclave("diff", "a", "s.yaml", "--set", "agents.client.workload.requests=1"))

    def test_an_option_without_effect_gets_a_warning(self):
        echo = ("maelstrom", "test", "-w", "echo", "--bin", "tests/programs/node.py", "--scenario")
        self.assertEqual("", self.expect(OK, self.conclave(*echo)).stderr)
        for arguments, option in ((("run", "s.yaml", "--seed", 3, "--set", "seed=4"), "seed=4"),
                                  (("run", "s.yaml", "--threads", 2), "--threads"),
                                  (("run", "s.yaml", "--no-trace", "--compress"), "--compress"),
                                  ((*echo, "--key-count", 3), "--key-count"), ((*echo, "--json"), "--json")):
            self.assertRegex(self.expect(OK, self.conclave(*arguments)).stderr, f"warning: .*{option}.* no effect")
        self.refused("shrink", "s.yaml", "--check", "progres", says="did you mean `progress`")

    def test_a_scenario_name_may_begin_like_a_comment(self):
        self.write("#1.yaml")
        self.expect(OK, self.conclave("test", "--update", "#1.yaml"))
        self.expect(OK, self.conclave("test", "#1.yaml"))

    def test_explore_rejects_a_search_that_can_find_nothing(self):
        untested = ("explore", "s.yaml", "--set", "checks=[reliable_broadcast]")
        self.refused(*untested, says="a check is untested: `reliable_broadcast`")
        self.refused(*untested, "--set", "promised_checks=false", says="every check is untested")
        self.refused("explore", "s.yaml", "--set", "agents.client.workload.requests=0", says="nothing to explore")

    def test_each_command_has_examples_of_its_own(self):
        for command in ("run", "validate", "test", "swarm", "explore", "shrink", "diff", "report", "trace export", "list",
                        "explain", "schema", "new protocol", "maelstrom test", "sweep plan", "sweep run", "sweep status",
                        "sweep export", "sweep merge", "sweep submit", "sweep cancel"):
            text = self.expect(OK, self.conclave(*command.split(), "--help")).stdout
            self.assertIn(f"conclave {command} ", text.partition("Examples:")[2], command)
            self.assertNotIn("UINT:", text)


if __name__ == "__main__":
    unittest.main()
