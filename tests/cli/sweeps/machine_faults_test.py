"""A fault of the real machine gives no verdict, and the next command of a sweep repeats the run."""

import json
import re
import resource
import sys
import textwrap
import unittest

from application_support import ApplicationTest
from support import CHECK_FAILED, OK, USAGE, limit_files

LARGE_WRITE = 'open("data.bin", "wb").write(bytes(8_000_000))'
LOGGER = """\
import pathlib, sqlite3
import conclave


@conclave.protocol("logger")
class Logger(conclave.Agent):
    def on_start(self):
        with sqlite3.connect(pathlib.Path(__file__).with_name("log.db")) as database:
            database.execute("create table if not exists runs (number)")
            database.execute("insert into runs values (1)")
            sum(range(300_000))
"""


class MachineFaults(ApplicationTest):
    def sweep(self, code, **options):
        """Returns the number of runs that it has done, and the statuses of all."""
        done = self.expect(code, self.conclave("sweep", "run", "sweep.yaml", "--jobs=2", **options))
        status = json.loads(self.expect(OK, self.conclave("sweep", "status", "sweep.yaml", "--json")).stdout)
        return int(re.search(r"(\d+) runs? done", done.stdout)[1]), status["by_status"]

    def assert_repeated_after(self, **fault):
        self.write("sweep.yaml", "scenario: run.yaml\nrepetitions: 2\nmetrics: [verdict]\n")
        self.assertIn("a fault of this machine", self.expect(USAGE, self.conclave("run", "run.yaml", **fault)).stderr)
        self.assertEqual((2, {"machine fault": 2}), self.sweep(CHECK_FAILED, **fault))
        self.assertEqual((2, {"ok": 2}), self.sweep(OK))

    def test_a_write_that_fails(self):
        self.application(LARGE_WRITE)
        self.assert_repeated_after(preexec_fn=limit_files(4_000_000))

    def test_a_failed_write_that_the_program_catches(self):
        self.application(f"try:\n    {LARGE_WRITE}\nexcept OSError:\n    pass")
        self.assert_repeated_after(preexec_fn=limit_files(4_000_000))

    def test_too_few_descriptors(self):
        self.application('files = [open("data", "w") for _ in range(300)]')
        self.assert_repeated_after(preexec_fn=lambda: resource.setrlimit(resource.RLIMIT_NOFILE, (200, 200)))

    def test_a_missing_temporary_folder(self):
        self.application("pass")
        self.assert_repeated_after(environment={"TMPDIR": str(self.folder / "missing")})

    def test_a_missing_temporary_folder_for_an_external_program(self):
        self.write("run.yaml", textwrap.dedent(f"""\
            agents:
              - {{ group: n, program: [{sys.executable}, -c, pass], speaks: maelstrom }}
              - {{ group: c, stack: [maelstrom_client], maelstrom_client: {{ workload: echo, rate: 5, time_limit: 1s }} }}
            """))
        done = self.conclave("run", "run.yaml", environment={"TMPDIR": str(self.folder / "missing")})
        self.assertIn("a fault of this machine", self.expect(USAGE, done).stderr)

    def test_too_little_memory(self):
        self.application("bytes(1 << 60)")
        self.assertIn("without a verdict: MemoryError", self.expect(USAGE, self.conclave("run", "run.yaml")).stderr)

    def test_a_search_saves_no_counterexample_for_it(self):
        self.application("""
            import socket, sys
            with socket.socket(type=socket.SOCK_DGRAM) as own:
                own.bind(("", 9))
                own.settimeout(1)
                own.sendto(b"hello", (sys.argv[1], 9))
                try:
                    own.recv(5)
                except TimeoutError:
                    bytes(1 << 60)
            """, options="arguments: ['{peers}']", count=2)
        self.output()
        done = self.conclave("explore", "run.yaml", "--schedules=200", "--out=found.yaml")
        self.assertIn("without a verdict: MemoryError", self.expect(USAGE, done).stderr)
        self.assertNotIn("found.yaml", self.files())

    def test_an_error_that_the_program_raises_itself_is_a_failure(self):
        self.application('import errno\nraise OSError(errno.ENOSPC, "simulated")')
        self.assertIn("simulated", self.expect(CHECK_FAILED, self.conclave("run", "run.yaml")).stdout)

    def test_runs_wait_for_the_locks_of_other_runs(self):
        self.write("logger.py", LOGGER)
        self.write("sweep.yaml", "scenario: { python: [logger.py], agents: [{ group: a, stack: [logger] }], stop_at: 1s }\n"
                                 "repetitions: 20\nmetrics: [verdict]\n")
        self.assertEqual((20, {"ok": 20}), self.sweep(OK))
        self.assertNotIn(",fail,", self.expect(OK, self.conclave("sweep", "export", "sweep.yaml")).stdout)


if __name__ == "__main__":
    unittest.main()
