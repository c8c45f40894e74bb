"""`conclave explore` finds published and planted bugs from nothing, small, the same whatever the number of jobs; `conclave shrink`.

CONCLAVE=build/tests/campaigns/bugs/conclave_bugs PYTHONPATH=tests/cli python3 tests/campaigns/bugs/explore_test.py
"""

import json
import pathlib
import unittest

from support import CHECK_FAILED, OK, SMALL, USAGE, CliTest

DBFT = pathlib.Path(__file__).with_name("dbft.yaml")
PLANTED = DBFT.with_name("planted")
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

    def test_leaders_are_isolated_in_the_observed_order(self):
        found = self.explore(DBFT.with_name("chained_hotstuff.yaml"), "--schedules", 3000, code=CHECK_FAILED)["found"]
        self.assertEqual("isolated_leaders", found["generator"])

    def test_a_concealed_certificate_is_found(self):
        found = self.explore(DBFT.with_name("zyzzyva.yaml"), "--schedules", 10000, code=CHECK_FAILED)["found"]
        self.assertEqual(("agreement", True), (found["check"], found["confirmed"]))
        self.assertIn("second_self", "".join(found["faults"]))

    def test_the_repaired_protocol_is_quiet(self):
        report = self.explore(DBFT, "--schedules", 5000, "--set", "agents.replica.dbft.rule=repaired", code=OK)
        self.assertEqual(5000, report["schedules"])
        self.assertGreater(report["single"], 5000 / 4)  # 3 in 8, and 3 in 10 once walks begin
        self.assertGreater(report["situations"]["a later view had a proposal"], 100)

    def test_a_search_goes_on_where_it_stopped(self):
        repaired = ("--set", "agents.replica.dbft.rule=repaired")
        whole = self.explore(DBFT, *repaired, "--schedules", 2500, code=OK)
        self.explore(DBFT, *repaired, "--schedules", 700, "--state", "state", code=OK)
        parts = self.explore(DBFT, *repaired, "--schedules", 1800, "--state", "state", code=OK)
        for key in ("situations", "kinds", "single", "tried"):
            self.assertEqual(whole[key], parts[key])
        other = self.conclave("explore", DBFT, "--schedules", 2500, "--state", "state")
        self.assertIn("another search", self.expect(USAGE, other).stderr)

    def test_without_checks_nothing_could_fail(self):
        path = self.write("idle.yaml", "\n".join(line for line in SMALL.split("\n") if not line.startswith("checks")))
        search = self.conclave("explore", path, "--set=promised_checks=false")
        self.assertIn("nothing could fail", self.expect(USAGE, search).stderr)

    def test_bad_usage_is_told_and_the_own_file_stays(self):
        for name in ("found.yaml", "found_good.yaml"):
            path = self.write(name, BROKEN)
            self.assertIn("is an input", self.expect(USAGE, self.conclave("explore", path, "-o", "found.yaml")).stderr)
            self.assertEqual(BROKEN, path.read_text())
            path.unlink()
        self.expect(USAGE, self.conclave("explore", DBFT, "--liars", "some"))


class Planted(CliTest):
    """A part of `make bugs`."""

    def explore(self, name, bug, *settings, schedules=20000, code=CHECK_FAILED, jobs=1):
        changes = [each if each.startswith("--") else f"--set=agents.node.{each}" for each in (f"{name}.bug={bug}", *settings)]
        result = self.conclave("explore", PLANTED / f"{name}.yaml", "--json", "--jobs", jobs, "--schedules", schedules, *changes)
        return json.loads(self.expect(code, result).stdout)

    def test_each_counterexample_has_the_fault_that_its_bug_needs_and_spares_the_repair(self):
        for name, bug, fault, *settings in (
                ("planted_commit", "late_vote", "slow", "--without=disk_faults"),
                ("planted_commit", "late_vote", "slow", "--without=disk_faults", "planted_commit.timeout=100s"),
                ("planted_commit", "vote_not_stored", "behaviour"),
                ("planted_paxos", "stale_promise", "link"),
                ("planted_paxos", "accept_not_synced", "power_failure", "planted_paxos.timeout=10s"),
                ("planted_raft", "counts_copies", "duplicate", "count=5"),
                ("planted_raft", "figure_8", "link", "planted_raft.timeout=15s"),
                ("planted_raft", "restart_clears_vote", "crash_recover"),
                ("commit", "counts_copies", "duplicate"),
                ("synod", "first_value", "link")):
            with self.subTest(name=name, bug=bug, settings=settings):
                found = self.explore(name, bug, *settings)["found"]
                self.assertEqual(("agreement", True), (found["check"], found["confirmed"]))
                self.assertIn(fault, "".join(found["faults"]))
                if "good_scenario" in found:
                    self.run_json(found["good_scenario"], "--no-trace")
                repaired = self.conclave("run", found["scenario"], "--no-trace", "--json", f"--set=agents.node.{name}.bug=none")
                self.assertRegex(json.loads(repaired.stdout)["checks"][0]["detail"], "none in conflict|nothing was judged")

    def test_a_bug_that_needs_a_loss_and_a_power_failure_takes_few_schedules(self):
        self.assertTrue(self.explore("commit", "commit_not_synced", schedules=1000)["found"]["confirmed"])

    def test_a_long_counterexample_is_replaced_by_a_shorter_one(self):
        found = self.explore("planted_paxos", "mixed_ballots", "--set=seed=2")["found"]  # its first one is long or fragile
        self.assertIn("further_searches", found)
        self.assertLessEqual(len(found["faults"]), 12)

    def test_figure_8_does_not_depend_on_the_number_of_jobs(self):
        reports = [{**self.explore("planted_raft", "figure_8", jobs=jobs), "search_s": 0} for jobs in (1, 3)]
        self.assertEqual(*reports)

    def test_no_alarm_without_a_bug(self):
        for name in ("planted_commit", "planted_paxos", "planted_raft"):
            with self.subTest(name):
                tried = self.explore(name, "none", schedules=2000, code=OK)["tried"]
                self.assertGreater(min(tried[kind] for kind in ("duplicates", "one_way_partitions", "restarts", "pauses")), 0)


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
        self.expect(USAGE, self.conclave("shrink", "./small.yaml", "-o", "small.yaml"))
        self.assertIn("small_2.yaml", self.expect(CHECK_FAILED, self.conclave("shrink", "./small.yaml")).stdout)
        self.assertEqual(BROKEN, (self.folder / "small.yaml").read_text())

    def test_what_passes_is_not_shrunk(self):
        self.assertIn("does not fail", self.expect(OK, self.conclave("shrink", self.write("fine.yaml"))).stdout)


if __name__ == "__main__":
    unittest.main()
