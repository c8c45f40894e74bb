"""A long run says how far it is, obeys Ctrl-C although its steps are slow, and reports exhausted memory."""

import json
import os
import resource
import signal
import subprocess
import sys
import unittest

import sizes
from support import INTERNAL, INTERRUPTED, PROGRAM, TIME_LIMIT_S, CliTest, clean_environment, end

os.environ["CONCLAVE_PYTHON"] = sys.executable

SLOW = """\
import conclave

@conclave.protocol("slow", traits=conclave.Traits(serves="sums"))
class Slow(conclave.Agent):
    def on_request(self, number, payload_bytes):
        print("step", flush=True)
        sum(range(2_000_000))
"""

VIEW_CHANGE = """\
platform: { star: { latency: 5ms } }
agents:
  - { group: replica, count: 1000, stack: [pbft] }
  - { group: client, stack: [consensus_client], workload: { rate: 20/s, duration: 10s } }
faults: [{ behaviour: crash, agents: "replica[leader]", at: 2s }]
"""


class SlowSteps(CliTest):
    def start(self, executor):
        self.write("slow.py", SLOW)
        agents = [{"group": "node", "count": 1000, "stack": ["slow"], "workload": {"requests": 100, "every": "1s", "start": "1s"}}]
        self.write("s.yaml", json.dumps({"python": ["slow.py"], "agents": agents, "executor": executor}))
        run = subprocess.Popen([PROGRAM, "run", "s.yaml", "--json", "--any-memory"], cwd=self.folder, env=clean_environment(),
                               stdout=subprocess.PIPE, stderr=subprocess.PIPE, text=True)
        self.addCleanup(end, run)
        return run

    def test_an_interrupt_does_not_wait_for_the_other_agents(self):
        for executor in "exact", "windowed":
            run = self.start(executor)
            self.assertIn("step", run.stderr.readline())
            run.send_signal(signal.SIGINT)
            output, errors = run.communicate(timeout=TIME_LIMIT_S)
            self.assertEqual(INTERRUPTED, run.returncode, errors)
            self.assertEqual("interrupted", json.loads(output)["verdict"])
            self.assertLess(errors.count("step"), 500, executor)

    @sizes.only_in_full
    def test_progress_is_logged_without_a_terminal(self):
        line = next(line for line in self.start("exact").stderr if "step" not in line)
        self.assertRegex(line, r"^conclave: \d+ s of at least 101 s simulated \(\d+%\); .* more at this rate\n$")


if "CONCLAVE_SANITIZED" not in os.environ:  # a sanitizer reserves more memory than any limit would leave it

    class ExhaustedMemory(CliTest):
        @sizes.in_both_sizes
        def test_is_an_error_and_no_abort(self):
            self.write("s.yaml", VIEW_CHANGE)
            for megabytes, threads in sizes.count([(300, 64)], [(300, 1), (400, 2)]):
                result = self.conclave("run", "s.yaml", "--any-memory", "--threads", threads,
                                       preexec_fn=lambda: resource.setrlimit(resource.RLIMIT_AS, (megabytes << 20,) * 2))
                self.assertIn("conclave: error: out of memory", self.expect(INTERNAL, result).stderr)


if __name__ == "__main__":
    unittest.main()
