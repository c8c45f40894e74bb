"""Viewing a folder repeats its run, and executes no code of somebody else unannounced."""

import json
import os
import pty
import shutil
import subprocess
import unittest

from support import OK, PROGRAM, SMALL, TIME_LIMIT_S, USAGE, CliTest, clean_environment

SCENARIO = """\
seed: 1
python: [ticker.py]
platform: { star: { hosts: 1 } }
agents: [{ group: node, count: 1, stack: [ticker], workload: { requests: 2 } }]
stop_at: 1s
"""
PROTOCOL = """\
import os
import conclave
import helper
os.write(int(os.environ["EXECUTED"]), b"x")  # a repetition may not open a file for writing
@conclave.protocol("ticker")
class Ticker(conclave.Agent):
    def on_request(self, number, payload_bytes):
        pass
"""
EXPORT = ("trace", "export", "--format", "shiviz", "-o", "-")
NOTICE = "executes code: received/inputs/ticker.py, received/inputs/helper.py"


class FolderCode(CliTest):
    def setUp(self):
        super().setUp()
        self.marks = os.open(self.folder / "marks", os.O_WRONLY | os.O_CREAT | os.O_APPEND)
        self.addCleanup(os.close, self.marks)
        self.environment = {"XDG_STATE_HOME": str(self.folder / "state"), "CONCLAVE_FOLDER_CODE": "", "EXECUTED": str(self.marks)}
        self.write("ticker.py", PROTOCOL)
        self.write("helper.py", "")
        self.view("run", self.write("s.yaml", SCENARIO), "--no-trace", "--out", "own")
        shutil.copytree(self.folder / "own", self.folder / "received")
        self.change_verdict("received", trace_omitted=True)

    def change_verdict(self, folder, **keys):
        verdict = self.folder / folder / "verdict.json"
        verdict.write_text(json.dumps(json.loads(verdict.read_text()) | keys))

    def executed(self):
        """Since the last call."""
        found = os.fstat(self.marks).st_size > 0
        os.truncate(self.marks, 0)
        return found

    def view(self, *arguments, code=OK, **environment):
        """Whether the code ran, and the messages."""
        result = self.conclave(*arguments, environment=self.environment | environment, stdin=subprocess.DEVNULL,
                               pass_fds=[self.marks])
        self.expect(code, result)
        return self.executed(), result.stderr

    def answer(self, typed, *arguments):
        """The same at a terminal."""
        terminal, other_end = pty.openpty()
        self.addCleanup(os.close, terminal)
        self.addCleanup(os.close, other_end)
        os.write(terminal, typed)
        subprocess.run([PROGRAM, *arguments], cwd=self.folder, env=clean_environment(self.environment), check=True,
                       stdin=other_end, stderr=other_end, stdout=subprocess.DEVNULL, timeout=TIME_LIMIT_S, pass_fds=[self.marks])
        os.write(other_end, b"END")
        shown = b""
        while not shown.endswith(b"END"):
            shown += os.read(terminal, 4096)
        return self.executed(), shown.decode()

    def test_only_an_unchanged_folder_of_the_same_user_needs_no_notice(self):
        (self.folder / "own").rename(self.folder / "moved")
        self.assertEqual((True, "conclave: moved has no trace, so its run is repeated\n"), self.view(*EXPORT, "moved"))
        self.assertIn("executes code", self.view(*EXPORT, "moved", XDG_STATE_HOME=str(self.folder / "other"))[1])
        shutil.copytree(self.folder / "moved", self.folder / "copy")
        self.assertIn("executes code", self.view(*EXPORT, "copy")[1])
        self.write("moved/inputs/helper.py", "# changed")
        self.assertIn("executes code", self.view(*EXPORT, "moved")[1])

    def test_scripts_go_on_after_the_notice(self):
        for command in (("report", "received"), ("diff", "received", "own"), (*EXPORT, "received")):
            executed, messages = self.view(*command)
            self.assertTrue(executed)
            self.assertIn(NOTICE, messages)

    def test_a_terminal_asks(self):
        for typed, flags, executes in ((b"\n", (), False), (b"\x04", (), False), (b"y\n", (), True),
                                       (b"", ("--folder-code", "allow"), True)):
            executed, shown = self.answer(typed, "report", "received", *flags)
            self.assertEqual((executes, not flags, not executes), (executed, "[y/N]" in shown, "the page has no trace" in shown))
            self.assertIn(NOTICE, shown)

    def test_forbidden_code_leaves_the_page_without_a_trace(self):
        for flags, variable in ((("--folder-code", "forbid"), "allow"), ((), "forbid")):
            executed, messages = self.view("report", "received", *flags, CONCLAVE_FOLDER_CODE=variable)
            self.assertFalse(executed)
            self.assertRegex(messages, "the page has no trace.*received/inputs/ticker.py.*\n.*--folder-code allow")
            self.assertTrue((self.folder / "report.html").exists())
        for command in ((*EXPORT, "own"), ("report", "received", "-o", "why.svg")):
            self.assertFalse(self.view(*command, "--folder-code", "forbid", code=USAGE)[0])
        self.assertFalse(self.view("diff", "own", "received", "--folder-code", "forbid")[0])  # by the stored fingerprints
        self.assertFalse(self.view("report", "received", code=USAGE, CONCLAVE_FOLDER_CODE="never")[0])

    def test_the_original_files_pass_the_gate_too(self):
        shutil.rmtree(self.folder / "received/inputs")
        self.assertIn(f"executes code: {self.folder}/ticker.py", self.view(*EXPORT, "received")[1])
        self.assertFalse(self.view(*EXPORT, "received", "--folder-code", "forbid", code=USAGE)[0])

    def test_included_files_and_compiled_platforms_are_code(self):
        self.write("received/base.yaml", (self.folder / "received/scenario.yaml").read_text())
        self.write("received/scenario.yaml", "include: base.yaml\n")
        self.assertIn("ticker.py", self.view(*EXPORT, "received", "--folder-code", "forbid", code=USAGE)[1])
        self.write("received/p.so", "")
        self.write("received/scenario.yaml", SMALL.replace("{ star: { hosts: 5, latency: 500us } }", "{ file: p.so }"))
        self.assertIn("execute received/p.so", self.view(*EXPORT, "received", "--folder-code", "forbid", code=USAGE)[1])

    def test_a_folder_without_code_is_repeated_under_any_setting(self):
        self.view("run", self.write("plain.yaml"), "--no-trace", "--out", "plain")
        self.assertNotIn("code", self.view(*EXPORT, "plain", "--folder-code", "forbid")[1])


if __name__ == "__main__":
    unittest.main()
