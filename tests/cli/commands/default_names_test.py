"""Under a default name, a command replaces only its own unedited file, and never the results of another scenario."""

import json
import os
import subprocess
import sys
import unittest

from support import CHECK_FAILED, OK, PROJECT, SMALL, USAGE, CliTest, clean_environment

FAILING = SMALL.replace("within: 1s", "within: 1us") + "faults: [{ behaviour: crash, agents: client, at: 5s }]\n"
ECHO = """\
#!/usr/bin/python3
import json, sys
for line in sys.stdin:
    message = json.loads(line)
    body = {**message["body"], "type": message["body"]["type"] + "_ok", "in_reply_to": message["body"]["msg_id"]}
    print(json.dumps({"src": message["dest"], "dest": message["src"], "body": body}), flush=True)
"""


class DefaultNames(CliTest):
    def edit(self, name):
        """Returns the new content."""
        return self.write(name, (self.folder / name).read_bytes().replace(b"e", b"E", 1)).read_bytes()

    def names(self, pattern):
        return sorted(str(path.relative_to(self.folder)) for path in self.folder.glob(pattern))


class SingleFiles(DefaultNames):
    def check_numbered(self, name, code, *command):
        stem, extension = os.path.splitext(name)
        second, third, pattern = f"{stem}_2{extension}", f"{stem}_3{extension}", f"{stem}*{extension}"
        self.write(name, "# mine\n")
        for _ in range(2):
            self.assertIn(second, self.expect(code, self.conclave(*command)).stdout)
            self.assertEqual([name, second], self.names(pattern))

        edited = self.edit(second)
        self.assertIn(third, self.expect(code, self.conclave(*command)).stdout)
        self.assertEqual([b"# mine\n", edited], [(self.folder / each).read_bytes() for each in (name, second)])

    def test_shrink(self):
        self.check_numbered("small.yaml", CHECK_FAILED, "shrink", self.write("s.yaml", FAILING))

    def test_explore(self):
        self.check_numbered("found.yaml", CHECK_FAILED, "explore", self.write("s.yaml", FAILING))

    def test_report(self):
        self.run_json(self.write("s.yaml"))
        self.check_numbered("report.html", OK, "report", "results/s-7")

    def test_trace_export(self):
        self.run_json(self.write("s.yaml"))
        self.check_numbered("results/s-7/trace.shiviz.log", OK, "trace", "export", "results/s-7", "--format=shiviz")

    def test_sensitivity(self):
        self.check_numbered("results/s_sensitivity.yaml", OK, "sweep", "sensitivity", self.write("s.yaml"), "--plan")

    def test_the_search_of_a_test(self):
        self.write("s.yaml", SMALL + "explore: { byzantine: 2, schedules: 1000 }\n")
        self.write("results/found/s.yaml", "# Found by `conclave test s.yaml`.\n# mine\n")
        self.assertIn("results/found/s_2.yaml", self.expect(CHECK_FAILED, self.conclave("test", "s.yaml")).stdout)
        self.assertIn("# mine", (self.folder / "results/found/s.yaml").read_text())

    def test_the_counterexample_of_another_scenario_stays(self):
        for name in ("a.yaml", "b.yaml", "a.yaml"):
            self.expect(CHECK_FAILED, self.conclave("explore", self.write(name, FAILING).name))
        self.assertEqual(["# Found by `conclave explore a.yaml`.", "# Found by `conclave explore b.yaml`."],
                         [(self.folder / name).read_text().splitlines()[0] for name in self.names("found*")])

    def test_the_passing_scenario_of_a_counterexample_is_protected_too(self):
        self.write("found_good.yaml", "# mine\n")
        done = self.expect(CHECK_FAILED, self.conclave("explore", self.write("s.yaml", FAILING), "--json"))
        self.assertEqual("found_2.yaml", json.loads(done.stdout)["found"]["scenario"])

    def test_a_given_name_is_replaced(self):
        self.write("small.yaml")
        self.expect(CHECK_FAILED, self.conclave("shrink", self.write("s.yaml", FAILING), "-o", "small.yaml"))
        self.assertIn("Minimised", (self.folder / "small.yaml").read_text())

    def test_explore_in_python(self):
        self.write("s.yaml", FAILING)
        command = [sys.executable, "-c", "import conclave; print(conclave.explore('s.yaml').counterexample.scenario.name)"]

        def explore():
            environment = clean_environment({"PYTHONPATH": str(PROJECT / "src/python")})
            return subprocess.check_output(command, cwd=self.folder, env=environment, text=True,
                                           stderr=subprocess.DEVNULL).strip()
        self.assertEqual(["s_found.yaml"] * 2, [explore(), explore()])
        edited = self.edit("results/s_found.yaml")
        self.assertEqual("s_found_2.yaml", explore())
        self.assertEqual(edited, (self.folder / "results/s_found.yaml").read_bytes())


class ResultFolders(DefaultNames):
    def folder_of(self, *arguments, **options):
        return os.path.basename(self.run_json(*arguments, **options)["results"])

    def test_scenarios_of_one_name_have_their_own_folders(self):
        self.write("lan/base.yaml")
        self.write("wan/base.yaml", SMALL.replace("500us", "5ms"))
        lan, wan = self.folder_of("lan/base.yaml"), self.folder_of("wan/base.yaml")
        self.assertEqual("base-7", lan)
        self.assertRegex(wan, "^base-7-[0-9a-f]{8}$")

        self.write("lan/base.yaml", SMALL.replace("500us", "1ms"))
        self.assertEqual([lan, wan], [self.folder_of(self.folder / "lan/base.yaml"), self.folder_of("./wan/base.yaml")])

    def test_a_folder_that_was_named_with_out_belongs_to_its_scenario(self):
        self.run_json(self.write("lan/base.yaml"), "--out", "results/base-7")
        self.assertNotEqual("base-7", self.folder_of(self.write("wan/base.yaml")))
        self.assertEqual("base-7", self.folder_of("lan/base.yaml"))

    def test_scenarios_on_the_standard_input_differ_by_their_text(self):
        first, other, again = (self.folder_of("-", input=text) for text in (SMALL, SMALL.replace("500us", "5ms"), SMALL))
        self.assertEqual(first, again)
        self.assertNotEqual(first, other)

    def test_an_edited_result_is_not_replaced(self):
        self.write("s.yaml")
        for name in ("work_units.csv", "metrics.json", "verdict.json"):
            self.run_json("s.yaml")
            file = self.folder / "results/s-7" / name
            original = file.read_text()
            file.write_text(original + "\n")
            self.assertIn(f"{name}: was edited", self.expect(USAGE, self.conclave("run", "s.yaml")).stderr)
            self.assertEqual(original + "\n", file.read_text())
            file.write_text(original)

    def test_programs_have_their_own_folders_and_keep_an_edited_log(self):
        def test(program, code):
            return self.expect(code, self.conclave("maelstrom", "test", "-w", "echo", "--time-limit", 1, "--bin", program))
        for name in ("a.py", "b.py"):
            self.write(name, ECHO).chmod(0o755)
            test(f"./{name}", OK)
        self.assertEqual(2, len(self.names("results/maelstrom-echo-1*")))

        self.write(self.names("results/maelstrom-echo-1/node-logs/*.log")[0], "mine")
        self.assertIn(".log: was edited", test("./a.py", USAGE).stderr)


if __name__ == "__main__":
    unittest.main()
