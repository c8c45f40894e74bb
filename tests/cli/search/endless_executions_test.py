"""An execution that does not end never lets a search pass, and a slow one is no violation."""

import os
import pathlib
import signal
import subprocess
import unittest

from python_support import PythonTest
from sizes import only_in_full
from support import CHECK_FAILED, INTERNAL, INTERRUPTED, OK, PROGRAM, PROJECT, clean_environment, end, wait_until

PROTOCOL = """\
import conclave

@conclave.message
class Value:
    pass

@conclave.protocol("fragile")
class Fragile(conclave.Agent):
    copies = 0

    def on_start(self):
        self.broadcast(Value())

    def on_message(self, sender, message):
        self.copies += 1
        if self.copies >= {copies}:
            {body}

    def on_timer(self, key):
        self.set_timer(key, 0)
"""
SCENARIO = """\
seed: 1
python: [fragile.py]
platform: { star: { hosts: 2, latency: 1ms } }
agents: [{ group: node, count: 2, stack: [fragile] }]
stop_at: 1s
checks: [no_exceptions]
"""
STACK = r'(?s)does not end.*the step of node\[\d\].*fragile.py", line 17 in on_message.*run found\.yaml'


def most_cpu_seconds(pid):
    """Returns the most user time that the process or one of its descendants has used."""
    try:
        ticks = int(pathlib.Path(f"/proc/{pid}/stat").read_text().rpartition(")")[2].split()[11])
        children = pathlib.Path(f"/proc/{pid}/task/{pid}/children").read_text().split()
    except (FileNotFoundError, ProcessLookupError):
        return 0
    return max([ticks / os.sysconf("SC_CLK_TCK"), *map(most_cpu_seconds, children)])


class Steps(PythonTest):
    def command(self, body, *options, copies=2):
        self.write("fragile.py", PROTOCOL.format(body=body, copies=copies))
        return "explore", self.write("s.yaml", SCENARIO), "--jobs=1", *options

    def test_an_endless_one_is_reported_with_its_stack_and_its_faults(self):
        result = self.conclave(*self.command("while True: pass", "--schedules=300", "--step-seconds=1"))
        self.assertRegex(self.expect(INTERNAL, result).stderr, STACK)
        self.assertIn("duplicate", (self.folder / "found.yaml").read_text())

    @only_in_full
    def test_the_time_limit_does_not_hide_it(self):
        result = self.conclave(*self.command("while True: pass", "--seconds=6", "--step-seconds=8"))
        self.assertRegex(self.expect(INTERNAL, result).stderr, STACK)

    @only_in_full
    def test_an_endless_one_without_faults(self):
        result = self.conclave(*self.command("while True: pass", "--schedules=50", "--step-seconds=1", copies=1))
        self.assertRegex(self.expect(INTERNAL, result).stderr, STACK)

    @only_in_full
    def test_a_resumed_search_meets_it_again(self):
        command = self.command("while True: pass", "--method=single", "--step-seconds=1", "--state=state")
        for _ in range(2):
            self.assertRegex(self.expect(INTERNAL, self.conclave(*command)).stderr, STACK)

    @only_in_full
    def test_an_interrupt_reports_it(self):
        search = subprocess.Popen([PROGRAM, *self.command("while True: pass")], cwd=self.folder, env=clean_environment(),
                                  text=True, stdout=subprocess.PIPE, stderr=subprocess.PIPE)
        self.addCleanup(end, search)
        wait_until(lambda: most_cpu_seconds(search.pid) > 3, "3 s of CPU time")
        search.send_signal(signal.SIGINT)
        self.assertRegex(search.communicate(timeout=30)[1], STACK)
        self.assertEqual(INTERRUPTED, search.returncode)

    @only_in_full
    def test_endless_steps_at_one_instant(self):
        result = self.conclave(*self.command("self.set_timer(0, 0)", "--schedules=300"))
        self.assertRegex(self.expect(INTERNAL, result).stderr, r"does not end.*stood still.*node\[\d\]")

    @only_in_full
    def test_slow_ones_pass_although_they_exceed_the_limit_together(self):
        self.expect(OK, self.conclave(*self.command("sum(range(10_000_000))", "--method=single", "--step-seconds=1")))


class Streams(PythonTest):
    def test_a_loop_at_the_end_of_a_stream_fails_with_its_stack(self):
        kill = "--set=faults=[{behaviour: process_kill, agents: server, at: 200ms, lasts: 1s}]"
        for name, line in (("applications/endless_loop", "link.recv"), ("public/closed_reply", "reader.readline")):
            with self.subTest(name):
                result = self.conclave("run", PROJECT / f"tests/campaigns/bugs/{name}.yaml", kill, "--no-trace", "--cause-runs=0")
                self.assertRegex(self.expect(CHECK_FAILED, result).stdout, f"(?s)no_exceptions.*EndlessLoop.*{line}")
                self.expect(OK, self.conclave("run", PROJECT / f"tests/campaigns/bugs/{name}_fixed.yaml", kill, "--no-trace"))


if __name__ == "__main__":
    unittest.main()
