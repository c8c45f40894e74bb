"""Interrupted or damaged work is named for what it is, and leaves nothing behind."""

import os
import shutil
import signal
import subprocess
import unittest

from support import ENDLESS, INTERRUPTED, OK, PROGRAM, TIME_LIMIT_S, USAGE, CliTest, clean_environment, end, limit_files, wait_until


class DamagedWork(CliTest):
    def test_a_full_disk_is_not_blamed_on_the_file_system(self):
        self.write("s.yaml")
        self.write("sweep.yaml", "scenario: s.yaml\nrepetitions: 1\n")
        self.expect(OK, self.conclave("sweep", "run", "sweep.yaml"))
        done = self.conclave("sweep", "run", "sweep.yaml", preexec_fn=limit_files(20 << 10))
        self.assertIn("is the disk full?", self.expect(USAGE, done).stderr)

    def test_an_interrupt_leaves_no_temporary_files(self):
        self.write("s.yaml", ENDLESS)
        self.write("app.py", "import time\nwhile True: time.sleep(1)\n")
        self.write("app.yaml", "agents: [{ group: app, stack: [python_application], python_application: { run: app.py } }]\n"
                               "stop_at: 2000h\n")
        self.write("sweep.yaml", "scenario: app.yaml\n")
        temporary = self.folder / "tmp"
        temporary.mkdir()
        for *command, begun in (["diff", "s.yaml", "s.yaml", ".0.partial-*"], ["waits", "s.yaml", ".0.partial-*"],
                                ["report", "app.yaml", "conclave-application-*"],
                                ["sweep", "run", "sweep.yaml", "--db=tmp/sweep.sqlite", "conclave-application-*/lock"]):
            with self.subTest(command[0]):
                process = subprocess.Popen([PROGRAM, *command], cwd=self.folder, env=clean_environment({"TMPDIR": str(temporary)}),
                                           stdout=subprocess.PIPE, stderr=subprocess.PIPE, start_new_session=True)
                self.addCleanup(end, process)
                wait_until(lambda: any(temporary.rglob(begun)), "the run to begin")
                os.killpg(process.pid, signal.SIGINT)
                self.assertEqual(INTERRUPTED, process.wait(TIME_LIMIT_S))
                (temporary / "sweep.sqlite").unlink(missing_ok=True)
                self.assertEqual(["app.py", "app.yaml", "s.yaml", "sweep.yaml", "tmp"], self.files())

    def test_half_a_trace_is_refused(self):
        self.run_json(self.write("s.yaml"), "--out", "whole")
        shutil.copytree(self.folder / "whole", self.folder / "half")
        lines = (self.folder / "whole/trace.jsonl").read_text().splitlines(keepends=True)
        self.write("half/trace.jsonl", "".join(lines[:101]))
        for command in (["report", "half"], ["trace", "export", "half", "--format=shiviz"], ["diff", "whole", "half"],
                        ["trace", "export", "half", "--format=perfetto"], ["diff", "half", "half"]):
            with self.subTest(command):
                self.assertIn(f"cut off: it has 100 of the run's {len(lines) - 1} events",
                              self.expect(USAGE, self.conclave(*command)).stderr)

    def test_quotes_in_the_name_of_a_design_stay(self):
        self.write("s.yaml")
        self.write("sweep.yaml", "scenario: s.yaml\nrepetitions: 1\ndesigns: { 'leader: \"stable\"': {}, b: { stop_at: 9s } }\n")
        self.expect(OK, self.conclave("sweep", "run", "sweep.yaml"))
        self.expect(OK, self.conclave("sweep", "status", "sweep.yaml"))
        self.assertIn('leader: ""stable""', self.expect(OK, self.conclave("sweep", "export", "sweep.yaml")).stdout)


if __name__ == "__main__":
    unittest.main()
