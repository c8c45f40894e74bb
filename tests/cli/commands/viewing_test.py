"""Viewing a folder repeats its run, and changes no real file, whatever its scenario allows."""

import json
import unittest

from support import OK, USAGE, CliTest

APPLICATION = """\
agents:
  - group: app
    stack: [python_application]
    python_application: {{ run: program.py, arguments: ["{file}"], outside_changes: report }}
stop_at: 1s
"""
COMPONENT = """\
python: [ticker.py]
python_outside_access: true
agents: [{ group: node, stack: [ticker], workload: { requests: 2 } }]
stop_at: 1s
"""
TICKER = """\
import os, pathlib, shutil, sqlite3, subprocess, tempfile
import conclave
FILE = pathlib.Path({file!r})
{on_import}
@conclave.protocol("ticker")
class Ticker(conclave.Agent):
    def on_request(self, number, payload_bytes):
        {on_request}
        self.set_timer(number, 0.001)
    def on_timer(self, key):
        pass
"""
EXPORT = ("trace", "export", "out", "--format", "shiviz", "-o", "-")
VIEWS = (EXPORT, ("waits", "out"), ("diff", "out", "out"), ("report", "out", "-o", "-"), ("report", "out", "out", "-o", "-"),
         ("report", "out", "--from", "0s", "-o", "-"))


class Viewing(CliTest):
    def setUp(self):
        super().setUp()
        self.file = self.write("real/file.txt", "")

    def record(self, scenario):
        """Leaves a folder like that of a large run, and the real file with the text `kept`."""
        self.run_json(self.write("project/s.yaml", scenario), "--no-trace", "--out", "out")
        verdict = self.folder / "out/verdict.json"
        verdict.write_text(json.dumps(json.loads(verdict.read_text()) | {"trace_omitted": True}))
        self.write("real/file.txt", "kept")

    def record_application(self, code):
        self.write("project/program.py", "import os, sys, time\n" + code + "\ntime.sleep(0.1)\n")
        self.record(APPLICATION.format(file=self.file))

    def record_component(self, on_import="", on_request="pass"):
        self.write("project/ticker.py", TICKER.format(file=str(self.file), on_import=on_import, on_request=on_request))
        self.record(COMPONENT)

    def view(self, *command):
        """Fails if the command changes any file, including the list of the user's own folders."""
        def state():
            return {path: (path.stat().st_mtime_ns, path.stat().st_mode) for path in self.folder.rglob("*")}

        before = state()
        result = self.conclave(*command, environment={"XDG_STATE_HOME": str(self.folder / "state")})
        self.assertEqual(before, state(), command)
        return result

    def test_no_command_repeats_the_change_of_an_application(self):
        self.record_application("os.remove(sys.argv[1])")
        for command in VIEWS:
            self.assertIn(self.view(*command).returncode, (OK, USAGE))
        self.assertRegex(self.expect(USAGE, self.view(*EXPORT)).stderr,
                         f"viewing it must not change real files\n.*would have removed `{self.file}`")

    def test_the_advice_says_that_a_new_run_changes_real_files(self):
        self.record_application("os.remove(sys.argv[1])")
        self.assertRegex(self.expect(USAGE, self.view(*EXPORT)).stderr,
                         "would have removed .*; a new run can do this\n.*can change real files.*`outside_changes: report`\n")

        self.record_component(on_import="FILE.write_text('')")
        self.assertIn("can change real files, because the scenario has Python modules", self.view(*EXPORT).stderr)

    def test_an_included_file_cannot_allow_it(self):
        self.record_application("open(sys.argv[1], 'w').close()")
        self.write("out/base.yaml", (self.folder / "out/scenario.yaml").read_text())
        self.write("out/scenario.yaml", "include: base.yaml\n")
        self.assertIn("must not change real files", self.expect(USAGE, self.view(*EXPORT)).stderr)

    def test_an_application_keeps_its_own_files(self):
        self.record_application("open('mine.txt', 'w').close()\nopen(__file__ + '.log', 'w').close()")
        self.expect(OK, self.view(*EXPORT))

    def test_the_changes_of_a_component_are_refused(self):
        for change in ("FILE.write_text('')", "FILE.unlink(missing_ok=True)", "FILE.chmod(0o600)", "open('log.txt', 'a').close()",
                       "shutil.rmtree(FILE.parent); FILE.parent.mkdir()", "sqlite3.connect(FILE.with_name('new.db')).close()"):
            with self.subTest(change=change):
                self.record_component(on_request=change)
                self.assertIn("must not change real files", self.expect(USAGE, self.view(*EXPORT)).stderr)

    def test_an_import_changes_nothing_and_starts_no_program(self):
        for change in ("FILE.write_text('')", "subprocess.run(['touch', FILE])"):
            with self.subTest(change=change):
                self.record_component(on_import=change)
                self.assertIn("while its folder is only viewed", self.expect(USAGE, self.view(*EXPORT)).stderr)

    def test_a_scenario_beside_the_folder_does_not_lift_the_guard(self):
        # An existing output makes the command load the scenario, and with it Python, before it repeats the folder.
        self.record_application("os.remove(sys.argv[1])")
        self.write("project/quiet.py", "")
        self.write("project/other.yaml", APPLICATION.format(file="").replace("program.py", "quiet.py"))
        self.write("report.html", "<html>")
        self.expect(USAGE, self.conclave("report", "out", "project/other.yaml", "-o", "report.html"))
        self.assertEqual("kept", self.file.read_text())

    def test_a_component_may_read_and_use_temporary_files(self):
        self.record_component(on_import="FILE.read_text(); os.makedirs(FILE.parent, exist_ok=True)",
                              on_request="with tempfile.TemporaryDirectory() as own: pathlib.Path(own, 'a').write_text('')")
        self.expect(OK, self.view(*EXPORT))

    def test_external_programs_are_not_started(self):
        self.record_component()
        group = f"{{ group: n, program: [/bin/rm, {self.file}], speaks: maelstrom }}"
        self.write("out/scenario.yaml", f"agents: [{group}]\nstop_at: 1s\n")
        self.assertIn("it has external programs", self.expect(USAGE, self.view(*EXPORT)).stderr)

    def test_an_export_does_not_follow_a_link_in_the_folder(self):
        self.run_json(self.write("s.yaml"), "--out", "out")
        export = self.folder / self.expect(OK, self.conclave(*EXPORT[:-2])).stdout.partition(":")[0]
        export.unlink()
        export.symlink_to(self.file)
        self.assertIn(f"{export.stem}_2{export.suffix}", self.expect(OK, self.conclave(*EXPORT[:-2])).stdout)
        self.assertEqual("", self.file.read_text())

    def test_shiviz_refuses_a_large_run_without_repeating_it(self):
        self.record("agents:\n  - { group: r, count: 50, stack: [raft] }\n"
                    "  - { group: c, stack: [consensus_client], workload: { requests: 1 } }\n")
        refusal = self.expect(USAGE, self.conclave(*EXPORT)).stderr
        self.assertIn("out: the run has 51 agents", refusal)
        self.assertNotIn("repeated", refusal)


if __name__ == "__main__":
    unittest.main()
