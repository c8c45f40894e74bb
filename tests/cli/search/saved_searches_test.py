"""conclave explore --state: each call goes on where the last one ended, and only one uses a state at a time."""

import json
import pathlib
import signal
import subprocess
import time
import unittest

from support import OK, PROGRAM, TIME_LIMIT_S, USAGE, CliTest, clean_environment, end, wait_until


class SavedSearches(CliTest):
    def setUp(self):
        super().setUp()
        self.write("s.yaml")

    def search(self, *options):
        report = json.loads(self.expect(OK, self.conclave("explore", "s.yaml", "--requests=1", "--json", *options)).stdout)
        return {key: report[key] for key in ("schedules", "single", "kinds", "tried", "situations")}

    def test_repeated_calls_add_up_to_one_search(self):
        for total in (250, 500, 750):  # the first generation ends within the last call
            last = self.search("--schedules=250", "--state=night.json")
            self.assertEqual([total, total], [last["schedules"], json.loads((self.folder / "night.json").read_text())["schedules"]])
        self.assertEqual(self.search("--schedules=750"), last)
        self.assertEqual(["night.json", "s.yaml"], self.files())

    def test_an_interrupt_in_the_first_generation_does_not_change_the_search(self):
        first = subprocess.Popen([PROGRAM, "explore", "s.yaml", "--requests=1", "--state=night.json", "--jobs=1"], cwd=self.folder,
                                 env=clean_environment(), stdout=subprocess.PIPE, stderr=subprocess.PIPE)
        self.addCleanup(end, first)
        children, jobs = pathlib.Path(f"/proc/{first.pid}/task/{first.pid}/children"), set()
        while len(jobs) < 8 and first.poll() is None:  # the survey needs fewer processes, and a generation more
            jobs.update(children.read_text().split())
            time.sleep(0.001)
        first.send_signal(signal.SIGINT)
        first.communicate(timeout=TIME_LIMIT_S)

        resumed = self.search("--schedules=100", "--state=night.json")
        self.assertEqual(self.search(f"--schedules={resumed['schedules']}"), resumed)

    def test_a_second_search_is_refused(self):
        first = subprocess.Popen([PROGRAM, "explore", "s.yaml", "--state=night.json", "--jobs=1"], cwd=self.folder,
                                 env=clean_environment(), stdout=subprocess.PIPE, stderr=subprocess.PIPE)
        self.addCleanup(end, first)
        wait_until((self.folder / ".night.json.lock").exists, "the first search to begin")
        second = self.conclave("explore", "s.yaml", "--state=night.json", "--schedules=5")
        self.assertIn("another search is using this state", self.expect(USAGE, second).stderr)

        first.kill()
        first.wait(TIME_LIMIT_S)
        self.assertEqual(5, self.search("--schedules=5", "--state=night.json")["schedules"])


if __name__ == "__main__":
    unittest.main()
