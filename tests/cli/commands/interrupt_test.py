"""Ctrl-C ends a run cleanly: exit code 130, verdict "interrupted", and a complete folder of what has been."""

import json
import os
import pathlib
import shutil
import signal
import subprocess
import unittest

from support import ENDLESS, INTERRUPTED, OK, PROGRAM, PROJECT, TIME_LIMIT_S, CliTest, clean_environment, end, wait_until

FILES = ["ladder.json", "metrics.json", "outcome.json", "scenario.yaml", "trace.jsonl", "verdict.json", "work_units.csv"]


class Interrupt(CliTest):
    def interrupt(self, *arguments, signals=(signal.SIGINT,), stderr=""):
        """Starts a run, waits until its trace grows, interrupts it, and returns what `--json` says."""
        command = [PROGRAM, "run", *map(str, arguments), "--trace", "--json", "--out", "out"]
        run = subprocess.Popen(command, cwd=self.folder, env=clean_environment(), stdout=subprocess.PIPE,
                               stderr=subprocess.PIPE, text=True)
        self.addCleanup(end, run)
        wait_until(lambda: run.poll() is not None or self.trace_bytes() > 0, "the trace to grow")
        self.assertIsNone(run.poll(), "the run ended by itself")
        for each in signals:
            run.send_signal(each)
        output, errors = run.communicate(timeout=TIME_LIMIT_S)
        self.assertEqual(INTERRUPTED, run.returncode, errors)
        self.assertRegex(errors, rf"\A{stderr}\Z")
        return json.loads(output)

    def trace_bytes(self):
        """Of the trace that is being written, under its hidden name in the hidden folder."""
        traces = list(self.folder.glob(".out.partial-*/.trace.jsonl.partial-*"))
        return traces[0].stat().st_size if traces else 0

    def test_says_so_in_the_verdict_and_leaves_a_whole_folder(self):
        report = self.interrupt(self.write("endless.yaml", ENDLESS))
        self.assertEqual("interrupted", report["verdict"])
        self.assertEqual(FILES, self.files(self.folder / "out"))
        self.assertEqual(["endless.yaml", "out"], sorted(os.listdir(self.folder)))
        verdict = json.loads((self.folder / "out/verdict.json").read_text())
        self.assertEqual(report["fingerprint"], verdict["fingerprint"])
        self.assertEqual("interrupted", verdict["verdict"])
        lines = (self.folder / "out/trace.jsonl").read_text().splitlines()
        self.assertGreater(len(lines), 1000)
        for line in lines:
            json.loads(line)

    def test_does_not_replace_a_finished_run(self):
        self.run_json(self.write("small.yaml"), "--out", "out")
        before = {name: (self.folder / "out" / name).read_bytes() for name in self.files(self.folder / "out")}
        for _ in range(2):
            report = self.interrupt(self.write("endless.yaml", ENDLESS))
            self.assertEqual(str(self.folder / "out.interrupted"), report["results"])
        self.assertEqual(before, {name: (self.folder / "out" / name).read_bytes() for name in self.files(self.folder / "out")})
        self.assertEqual(FILES, self.files(self.folder / "out.interrupted"))

    def test_a_later_run_removes_the_leftovers_of_a_killed_one_only(self):
        command = [PROGRAM, "run", self.write("endless.yaml", ENDLESS), "--trace", "--out", "out"]
        run = subprocess.Popen(command, cwd=self.folder, env=clean_environment(), stdout=subprocess.PIPE, stderr=subprocess.PIPE)
        self.addCleanup(end, run)
        wait_until(lambda: self.trace_bytes() > 0, "the trace to grow")
        run.send_signal(signal.SIGSTOP)
        self.write(".mine.partial-1/notes.txt", "not of a run")
        self.expect(OK, self.conclave("run", self.write("small.yaml"), "--out", "other"))
        self.assertGreater(self.trace_bytes(), 0)
        run.kill()
        run.wait()
        self.expect(OK, self.conclave("run", "small.yaml", "--out", "other"))
        self.assertEqual([".mine.partial-1"], [path.name for path in self.folder.glob(".*")])

    def test_before_anything_could_be_judged(self):
        # Two of four replicas are silent and the client asks again and reproduce: the progress check has nothing to go by.
        scenario = ENDLESS.replace("outstanding: 1", "outstanding: 1, retry: 1ms").replace(
            "within: 1s", "within: 1999h") + "faults: [{ behaviour: silent, agents: 'replica[2..3]' }]\n"
        self.assertEqual("interrupted", self.interrupt(self.write("stuck.yaml", scenario))["verdict"])

    def test_twice_within_a_moment_is_one(self):
        # `timeout` signals the program, and then the group that it is in.
        for signals in ([signal.SIGTERM] * 2, [signal.SIGINT, signal.SIGTERM, signal.SIGINT]):
            with self.subTest(signals):
                report = self.interrupt(self.write("endless.yaml", ENDLESS), signals=signals)
                self.assertEqual("interrupted", report["verdict"])
                self.assertEqual(FILES, self.files(self.folder / "out"))
                shutil.rmtree(self.folder / "out")

    def test_of_searches(self):
        # They work in processes of their own, which Ctrl-C does not reach.
        endless = self.write("endless.yaml", ENDLESS)
        small = self.write("small.yaml")
        drawn = self.write("drawn.yaml", ENDLESS + "swarm: { of: replica, victims: 1, draw: [{ behaviour: delay, by: 1ms }] }\n")
        for command in (["explore", small, "--schedules", 2 ** 40], ["shrink", endless], ["run", endless, "--seeds", 2],
                        ["swarm", drawn, "--seeds", 2]):
            with self.subTest(command[0]):
                search = subprocess.Popen([PROGRAM, *map(str, command)], cwd=self.folder, env=clean_environment(),
                                          stdout=subprocess.PIPE, stderr=subprocess.PIPE, text=True)
                self.addCleanup(end, search)
                children = pathlib.Path(f"/proc/{search.pid}/task/{search.pid}/children")
                wait_until(lambda: search.poll() is not None or children.read_text(), "it to begin")
                self.assertIsNone(search.poll(), "it ended by itself")
                search.send_signal(signal.SIGINT)
                _, errors = search.communicate(timeout=TIME_LIMIT_S)
                self.assertEqual(INTERRUPTED, search.returncode, errors)

    def test_of_a_large_run(self):
        scenario = PROJECT / "scenarios/consensus/pbft_1000.yaml"
        report = self.interrupt(scenario, "--set", "agents.client.workload.requests=1000000", "--set", "stop_at=2000h",
                                stderr=r".*: note: `agents.client.consensus_client.bundle` is not set, .*\n")
        self.assertEqual("interrupted", report["verdict"])
        self.assertEqual(FILES, self.files(self.folder / "out"))


if __name__ == "__main__":
    unittest.main()
