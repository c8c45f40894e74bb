"""`conclave explore` finds a published bug from nothing, small, the same whatever the number of jobs; `conclave shrink`.

CONCLAVE=build/tests/bugs/conclave_bugs PYTHONPATH=tests/cli python3 tests/bugs/explore_test.py
"""

import json
import pathlib
import unittest

from support import CHECK_FAILED, OK, SMALL, USAGE, CliTest

DBFT = pathlib.Path(__file__).with_name("dbft.yaml")
# Two of four lie, which PBFT cannot bear, and there is more that does no harm.
BROKEN = SMALL.replace("stop_at: 10s", """faults:
  - { link: jitter, mean: 1ms }
  - { link: duplicate, probability: 10% }
  - { behaviour: silent, agents: "replica[2..3]" }
  - { behaviour: delay, agents: "replica[1]", by: 1ms }
stop_at: 10s""").replace("requests: 3", "requests: 8")


class Explore(CliTest):
    def explore(self, file, *options, code):
        return json.loads(self.expect(code, self.conclave("explore", file, "--json", *options)).stdout)

    def test_a_published_bug_is_found_small_and_fails_in_a_run(self):
        alone = self.explore(DBFT, "--schedules", 20000, "--jobs", 1, code=CHECK_FAILED)
        written = (self.folder / "found.yaml").read_text()
        shared = self.explore(DBFT, "--schedules", 20000, "--jobs", 2, code=CHECK_FAILED)
        self.assertEqual(written, (self.folder / "found.yaml").read_text())
        for report in (alone, shared):
            del report["search_s"]
        self.assertEqual(alone, shared)
        self.assertLessEqual(alone["found"]["deviations"], 12)
        self.expect(CHECK_FAILED, self.conclave("run", "found.yaml"))
        self.expect(OK, self.conclave("test", "found.yaml"))

    def test_a_safety_violation_is_found(self):
        scenario = DBFT.with_name("fast_hotstuff.yaml")
        report = self.explore(scenario, "--schedules", 200000, code=CHECK_FAILED)
        self.assertEqual("agreement", report["found"]["check"])
        checks = self.run_json("found.yaml", code=CHECK_FAILED)["checks"]
        self.assertEqual("fail", next(check["verdict"] for check in checks if check["name"] == "agreement"))

    def test_the_repaired_protocol_is_quiet(self):
        report = self.explore(DBFT, "--schedules", 10000, "--set", "agents.replica.dbft.rule=repaired", code=OK)
        self.assertEqual(10000, report["schedules"])
        self.assertTrue(report["all_single"])
        self.assertGreater(report["situations"]["a later view had a proposal"], 100)

    def test_a_search_goes_on_where_it_stopped(self):
        repaired = ("--set", "agents.replica.dbft.rule=repaired")
        whole = self.explore(DBFT, *repaired, "--schedules", 12000, code=OK)
        self.explore(DBFT, *repaired, "--schedules", 3000, "--state", "state", code=OK)
        parts = self.explore(DBFT, *repaired, "--schedules", 12000, "--state", "state", code=OK)
        self.assertEqual(whole["situations"], parts["situations"])
        self.assertEqual(whole["kinds"], parts["kinds"])
        other = self.conclave("explore", DBFT, "--schedules", 12000, "--state", "state")
        self.assertIn("another search", self.expect(USAGE, other).stderr)

    def test_without_checks_nothing_could_fail(self):
        path = self.write("idle.yaml", "\n".join(line for line in SMALL.split("\n") if not line.startswith("checks")))
        self.assertIn("nothing could fail", self.expect(USAGE, self.conclave("explore", path)).stderr)

    def test_bad_usage_is_told_and_the_own_file_stays(self):
        for name in ("found.yaml", "found_good.yaml"):
            path = self.write(name, BROKEN)
            self.assertIn("is an input", self.expect(USAGE, self.conclave("explore", path)).stderr)
            self.assertEqual(BROKEN, path.read_text())
            path.unlink()
        self.expect(USAGE, self.conclave("explore", DBFT, "--liars", "some"))


class Shrink(CliTest):
    def test_what_is_not_needed_goes(self):
        path = self.write("broken.yaml", BROKEN)
        result = self.expect(CHECK_FAILED, self.conclave("shrink", path, "--json"))
        report = json.loads(result.stdout)
        self.assertEqual(("progress", 4, 1), (report["check"], report["faults_before"], report["faults"]))
        self.expect(CHECK_FAILED, self.conclave("run", "small.yaml"))
        self.expect(OK, self.conclave("test", "small.yaml"))
        self.assertIn("silent", (self.folder / "small.yaml").read_text())

    def test_the_own_file_stays(self):
        self.write("small.yaml", BROKEN)
        self.expect(USAGE, self.conclave("shrink", "./small.yaml"))
        self.assertEqual(BROKEN, (self.folder / "small.yaml").read_text())

    def test_what_passes_is_not_shrunk(self):
        self.assertIn("does not fail", self.expect(OK, self.conclave("shrink", self.write("fine.yaml"))).stdout)


if __name__ == "__main__":
    unittest.main()
