"""`conclave test` is green only if the checks held, or if the scenario says that they fail."""

import fcntl
import json
import os
import select
import shlex
import signal
import subprocess
import unittest

from support import CHECK_FAILED, OK, PROGRAM, SMALL, TIME_LIMIT_S, USAGE, CliTest, clean_environment, end

SOUND = SMALL.replace("client, count: 1", "client, count: 2").split("checks:")[0] + "checks: [agreement, progress]\n"
FORK = 'faults: [{ behaviour: two_faced, agents: "replica[0..1]" }]\n'
LATE = SOUND.replace("progress", "{ progress: { within: 1ms } }")
STATED = "expect: { because: the bound is short, checks: { progress: fail } }\n"


class Updating(CliTest):
    def update(self, text, *more, code=OK):
        self.write("s.yaml", text)
        return self.expect(code, self.conclave("test", "--update", ".", *more)).stdout

    def recorded(self):
        return (self.folder / "expected.txt").read_text()

    def test_a_new_violation_is_not_recorded_until_the_scenario_expects_it(self):
        self.update(SOUND)
        before = self.recorded()
        self.write("t.yaml", SOUND)
        refusal = self.update(SOUND + FORK, code=CHECK_FAILED)
        self.assertRegex(refusal, "not recorded: agreement.* changed to fail")
        self.assertLess(set(before.splitlines()), set(self.recorded().splitlines()))
        self.assertIn("t.yaml pass", self.recorded())
        self.assertNotIn("--update", self.expect(CHECK_FAILED, self.conclave("test", ".")).stdout)
        advice = refusal.split("add to the scenario: ")[1].splitlines()[0]
        self.assertRegex(self.update(SOUND + FORK + advice), "s.yaml: agreement.* changed to fail")
        self.expect(OK, self.conclave("test", "."))
        self.assertRegex(self.update(SOUND), "agreement.* changed from fail to pass")

    def test_simultaneous_updates_keep_each_others_records(self):
        """The lock holds both commands back until each has read the old records and printed its result."""
        self.update(SOUND)
        self.write("s.yaml", SOUND.replace("500us", "600us"))
        self.write("t.yaml", SOUND)
        folder = os.open(self.folder, os.O_RDONLY)
        self.addCleanup(os.close, folder)
        fcntl.flock(folder, fcntl.LOCK_EX)
        before, commands = self.recorded(), []
        for arguments in (["s.yaml"], ["t.yaml"], ["t.yaml", "--seeds", "2"]):
            commands.append(subprocess.Popen([PROGRAM, "test", "--update", *arguments], cwd=self.folder, env=clean_environment(),
                                             stdout=subprocess.PIPE, stderr=subprocess.PIPE))
            self.addCleanup(end, commands[-1])
            commands[-1].stdout.readline()
        self.assertEqual(before, self.recorded())
        fcntl.flock(folder, fcntl.LOCK_UN)
        self.assertEqual([OK] * 3, [command.wait() for command in commands])
        self.expect(OK, self.conclave("test", "."))
        self.assertIn("t.yaml values of 2 seeds", self.recorded())

    def interrupt_at_lock(self, folder, *arguments):
        """Locks the folder, and interrupts the command once it says that it waits. Returns its exit code."""
        descriptor = os.open(self.folder / folder, os.O_RDONLY)
        self.addCleanup(os.close, descriptor)
        fcntl.flock(descriptor, fcntl.LOCK_EX)
        command = subprocess.Popen([PROGRAM, *arguments], cwd=self.folder, env=clean_environment(), text=True,
                                   stdout=subprocess.PIPE, stderr=subprocess.PIPE)
        self.addCleanup(end, command)
        self.assertTrue(select.select([command.stderr], [], [], TIME_LIMIT_S)[0])
        self.assertIn("waiting for another process to unlock the folder", command.stderr.readline())
        command.send_signal(signal.SIGINT)
        return command.wait(TIME_LIMIT_S)

    def test_a_wait_for_the_lock_is_announced_and_ends_at_an_interrupt(self):
        self.write("s.yaml", SOUND)
        self.assertEqual(130, self.interrupt_at_lock(".", "test", "--update", "s.yaml"))
        self.assertEqual(["s.yaml"], self.files())

    def test_a_wait_for_a_run_folder_ends_at_an_interrupt_too(self):
        self.expect(OK, self.conclave("run", self.write("s.yaml", SOUND), "--out", "out"))
        verdict = (self.folder / "out/verdict.json").stat()
        self.interrupt_at_lock("out", "run", "s.yaml", "--out", "out")
        self.assertEqual(verdict.st_ino, (self.folder / "out/verdict.json").stat().st_ino)
        self.assertTrue((self.folder / "out.interrupted/verdict.json").exists())

    def test_an_inherited_lock_is_no_reason_to_wait(self):
        self.write("s.yaml", SOUND)
        subprocess.run(["flock", ".", PROGRAM, "test", "--update", "."], cwd=self.folder, env=clean_environment(), check=True,
                       capture_output=True, timeout=TIME_LIMIT_S)
        self.assertIn("s.yaml pass", self.recorded())

    def test_a_name_with_a_line_break_is_refused(self):
        self.write("a\nb.yaml", SOUND)
        for arguments in (["test", "--update", "."], ["test", "--update", "a\nb.yaml"], ["explore", "a\nb.yaml"]):
            self.assertIn("must not contain a line break", self.expect(USAGE, self.conclave(*arguments)).stderr)
        self.assertEqual(["a\nb.yaml"], self.files())

    def test_records_that_cannot_be_read_are_not_taken_for_none(self):
        self.write("s.yaml", SOUND + "expect: { verdict: pass }")
        (self.folder / "expected.txt").symlink_to("moved.txt")
        self.assertIn("expected.txt: cannot be read: No such file", self.expect(USAGE, self.conclave("test", ".")).stderr)

    def test_a_lost_check_fails_until_an_update(self):
        self.update(LATE.replace("1ms } }", "1s } }, forensics"))
        self.write("s.yaml", LATE.replace("1ms", "1s"))
        for options in ([], ["--tolerance", "10%"], ["--decisions"]):
            self.assertIn("no longer checked: forensics", self.expect(CHECK_FAILED, self.conclave("test", ".", *options)).stdout)
        self.assertIn("no longer checked: forensics", self.update(LATE.replace("1ms", "1s"), "--strict"))
        self.expect(OK, self.conclave("test", "."))

    def test_an_unmet_expectation_records_no_failure(self):
        self.update(SOUND)
        self.update(SOUND + FORK + "expect: { verdict: pass }", code=CHECK_FAILED)
        self.assertIn("s.yaml pass", self.recorded())

    def test_a_new_or_renamed_scenario_is_not_recorded_until_it_expects_its_failure(self):
        self.write("old.yaml", SOUND)
        self.expect(OK, self.conclave("test", "--update", "."))
        (self.folder / "old.yaml").unlink()
        self.write("s.yaml", SOUND + FORK)
        self.assertNotIn("--update", self.expect(CHECK_FAILED, self.conclave("test", "s.yaml")).stdout)
        self.update(SOUND + FORK + "expect: { values: { seed: 1 } }", code=CHECK_FAILED)
        refusal = self.update(SOUND + FORK, code=CHECK_FAILED)
        self.assertNotIn("s.yaml", self.recorded())
        self.update(SOUND + FORK + refusal.split("add to the scenario: ")[1].splitlines()[0])
        self.assertIn("s.yaml fail", self.recorded())

    def test_a_new_scenario_that_names_one_failure_states_no_other(self):
        refusal = self.update(LATE + FORK + STATED.replace("because", "verdict: fail, because"), code=CHECK_FAILED)
        self.assertIn("agreement: fail", refusal.split("replace `expect` in the scenario: ")[1])
        self.assertEqual(["s.yaml"], self.files())
        self.assertIn("warning: `agreement` fails", self.update(LATE + FORK + "expect: { verdict: fail, because: any }"))

    def test_an_old_record_of_an_unstated_failure_holds_until_an_update(self):
        self.update(LATE + STATED)
        self.write("s.yaml", LATE)
        self.assertIn("warning: only the record accepts this failure", self.expect(OK, self.conclave("test", ".")).stdout)
        self.assertIn("`expect` does not say so", self.update(LATE, code=CHECK_FAILED))

    def test_an_expected_failure_hides_no_other_one(self):
        expected = LATE + "expect: { verdict: fail, because: the bound is short }\n"
        self.update(expected)
        recorded = self.recorded()
        for line_end in ("\n", "\r\n", "\r", "  \n"):
            self.write("expected.txt", recorded.replace("\n", line_end))
            self.assertIn("not recorded: agreement, durability, total_order changed",
                          self.update(expected + FORK, code=CHECK_FAILED))

    def test_an_accepted_stall_hides_no_fork(self):
        self.update(SOUND)
        stall = SOUND.replace("stop_at: 10s\n", "") + FORK.replace("two_faced", "silent")
        refusal = self.update(stall, code=CHECK_FAILED)
        self.assertIn("not recorded: progress changed to fail (before: passed or not checked)\n", refusal)
        self.update(stall + refusal.split("add to the scenario: ")[1].splitlines()[0])
        refusal = self.update(SOUND + FORK + "expect: { verdict: fail, because: a stall }", code=CHECK_FAILED)
        self.assertIn("agreement, durability, total_order changed to fail (before: passed or not checked)", refusal)

    def test_a_record_without_its_failed_checks_still_holds(self):
        self.update(LATE + STATED)
        self.write("expected.txt", self.recorded().replace("# s.yaml fails: progress\n", ""))
        self.expect(OK, self.conclave("test", "."))
        self.assertRegex(self.update(LATE + STATED), r"for the first time\s+progress: ")
        self.assertIn("# s.yaml fails: progress\n", self.recorded())


class Expectations(CliTest):
    """SMALL completes 3 requests in a little over 5 ms each."""
    P99 = "work_timing.requests.latency_ns.p99"

    def outcome(self, code, expect, command="test", base=SMALL):
        self.write("s.yaml", f"{base}expect: {json.dumps(expect)}")
        result = self.expect(code, self.conclave(command, "s.yaml"))
        return result.stdout + result.stderr

    def test_bounds_and_open_ranges(self):
        cases = {self.P99: (["< 3s", "<=6 ms", "..3s", "5ms..", "0..6ms", "1ms..1s", "> 5e6"], ["< 5ms", "..5ms", "6ms..", "> 1s"]),
                 "work.requests.completed": ([">= 3", "<= 3", "> -1", "3..", ">= 95%", "100%"], ["> 3", "< 3", "< 100%"]),
                 "sim_time_s": (["< 11s"], ["< 1ms", "0s..1ms"]),
                 "outcome.consensus.rounds_decided": (["3"], [">= 95%"])}
        for path, lists in cases.items():
            for code, values in zip((OK, CHECK_FAILED), lists):
                for value in values:
                    with self.subTest(path=path, value=value):
                        self.outcome(code, {"values": {path: value}})

    def test_a_percentage_of_work_is_a_share_of_the_offered(self):
        stopped = SMALL + "faults: [{ behaviour: crash, agents: replica, at: 150ms }]\n"
        said = self.outcome(CHECK_FAILED, {"values": {"work.requests.completed": ">= 95%"}}, base=stopped)
        self.assertIn("expected >= 95%, found 2 of 3 offered", said)

    def test_what_can_never_match_is_rejected(self):
        for path, value in ((self.P99, "about 3s"), (self.P99, "3s..1s"), (self.P99, "1..3s"), (self.P99, "< 3MB"),
                            (self.P99, "=< 3s"), ("work.requests.failed", "< 0"), ("work.requests.completed", "> 100%"),
                            ("metrics.messages_sent", "< 3s"), ("outcome.consensus.recall", "> half"),
                            ("work.requests.open", 0.5), ("verdict", "passed"),
                            ("work.requests.done", 3), ("metric.messages_sent", 3), ("average(checks[].judged)", 3)):
            with self.subTest(path=path, value=value):
                self.assertRegex(self.outcome(USAGE, {"values": {path: value}}, "validate"), r"s.yaml:9:\d+: error")
        self.outcome(USAGE, {"verdict": "pass", "because": "x", "checks": {"progress": "fail"}}, "validate")

    def test_every_result_and_every_text_can_be_expected(self):
        def leaves(path, value):
            if isinstance(value, dict):
                return [leaf for key, each in value.items() for leaf in leaves(f"{path}.{key}" if path else key, each)]
            if isinstance(value, list):
                return leaves(f"{path}[0]", value[0]) if value else [(f"count({path}[])", 0)]
            return [(path, value if isinstance(value, str) else json.dumps(value))]
        base = SMALL.replace("[pbft]", "[pbft], disk: { sync: 1ms }") + "over_time: { every: 1s }\nnetwork: { transport: tcp }\n"
        self.outcome(OK, {"values": dict(leaves("", self.run_json(self.write("s.yaml", base))))}, "validate", base)

    def test_the_command_that_reproduces_shows_the_failure(self):
        failure = r"expected < 1ms, found 5\.\d+ ms"
        said = self.outcome(CHECK_FAILED, {"values": {self.P99: "< 1ms"}})
        command = shlex.split(said.split("reproduce: ")[1].splitlines()[0])
        self.assertRegex(self.expect(CHECK_FAILED, self.conclave(*command[1:])).stdout, failure)
        details = {check["name"]: check["detail"] for check in self.run_json("s.yaml", code=CHECK_FAILED)["checks"]}
        self.assertRegex(details["expect"], failure)

    def test_other_expectations_excuse_no_failed_check(self):
        self.assertIn("`expect` does not say so", self.outcome(CHECK_FAILED, {"checks": {"agreement": "pass"}}, base=LATE))

    def test_a_checker_that_is_listed_twice_must_pass_twice(self):
        expect = {"verdict": "fail", "because": "x", "checks": {"progress": "pass"}}
        self.assertIn("expected pass, found fail", self.outcome(CHECK_FAILED, expect, base=LATE.replace("agreement", "progress")))

    def test_warnings(self):
        idle = SMALL + "faults: [{ link: loss, kinds: [new_view] }]\n"
        self.outcome(OK, {"warnings": ["idle_link_fault"]}, base=idle)
        self.assertIn("idle_link_fault: not expected", self.outcome(CHECK_FAILED, {"warnings": []}, base=idle))
        self.assertIn("it is not there", self.outcome(CHECK_FAILED, {"warnings": ["idle_link_fault"]}))


if __name__ == "__main__":
    unittest.main()
