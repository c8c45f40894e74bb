"""Permanent crashes, long outages, and counterexamples that are short, last, and become regression tests."""

import json
import re
import shutil
import unittest

from sizes import only_in_full
from support import CHECK_FAILED, OK, PROJECT, SMALL, USAGE, CliTest


class ServiceTest(CliTest):
    def setUp(self):
        super().setUp()
        shutil.copytree(PROJECT / "tests/campaigns/bugs/services", self.folder, dirs_exist_ok=True)

    def edit(self, name, old, new):
        self.write(name, (self.folder / name).read_text().replace(old, new))

    def plant(self, name, bug):
        self.edit(f"{name}.py", 'option("none"', f'option("{bug}"')

    def explore(self, file, schedules, *options, code=OK):
        result = self.conclave("explore", file, "--json", "--jobs=1", "--schedules", schedules, *options)
        return json.loads(self.expect(code, result).stdout)

    def find(self, name, bug, *options):
        """The counterexample fails as a test, and passes after the repair."""
        self.plant(name, bug)
        found = self.explore(f"{name}.yaml", 600, "--regression", *options, code=CHECK_FAILED)["found"]
        self.expect(CHECK_FAILED, self.conclave("test", "found.yaml"))
        self.edit(f"{name}.py", f'option("{bug}"', 'option("none"')
        self.expect(OK, self.conclave("test", "found.yaml"))
        return found


class Crashes(ServiceTest):
    @only_in_full
    def test_a_group_with_a_quorum_loses_f_members(self):
        found = self.find("register", "waits_for_all", "--method=crashes")
        self.assertRegex("".join(found["faults"]), r"^\{behaviour: crash, [^\n]*\}$")
        self.assertIn("it never returns", found["explanation"][0][0])
        report = self.explore("register.yaml", 25)
        self.assertEqual({"node": 1}, report["fault_model"]["crashes"])
        self.assertGreater(report["tried"]["permanent_crashes"], 0)

    def test_another_group_loses_them_on_request(self):
        kind, reason = list(self.explore("work_queue.yaml", 1)["not_tried"].items())[1]
        self.assertEqual(("permanent_crashes", True), (kind, "--crashes GROUP=N" in reason))
        self.assertEqual(1, len(self.find("work_queue", "no_timeout", "--crashes=worker=1", "--method=crashes")["faults"]))

    def test_the_faults_of_the_scenario_count(self):
        scenario = self.write("s.yaml", SMALL + 'faults: [{ behaviour: silent, agents: "replica[3]" }]\n')
        self.assertIn("f leaves no room", self.explore(scenario, 1)["not_tried"]["permanent_crashes"])

    def test_more_than_the_quorum_tolerates_is_a_warning(self):
        self.assertIn("than its quorum tolerates", "".join(self.explore("register.yaml", 1, "--crashes=node=2")["warnings"]))

    def test_errors(self):
        for option, message in (("--crashes=worker", "such as `worker=1`"), ("--crashes=worker=-1", "expected a group"),
                                ("--crashes=wroker=1", "did you mean `worker`"), ("--crashes=worker=3", "has 2 members"),
                                ("--method=crashes", "nothing to try")):
            self.assertIn(message, self.expect(USAGE, self.conclave("explore", "work_queue.yaml", option)).stderr)


class Outages(ServiceTest):
    def test_one_outlasts_an_option(self):
        found = self.find("retention", "expires")
        self.assertEqual(("long_outage", 1), (found["generator"], len(found["faults"])))

    def test_the_durations_that_none_has_outlasted_are_named(self):
        self.assertEqual([], self.explore("retention.yaml", 6, "--method=outages")["not_outlasted"])
        for option in ("--set=heal_at=2s", "--without=long_outages", "--set=agents.node.retention.keep=2400h"):
            duration, = self.explore("retention.yaml", 1, "--strict", option)["not_outlasted"]
            self.assertIn("agents.node.retention.keep", duration)


class Allocation(ServiceTest):
    def test_continuous_cbba_gets_the_faults_that_it_tolerates(self):
        scenario = (PROJECT / "scenarios/auction/cbba_breakdown.yaml", 60, "--set=faults=[]",
                    "--set=agents.robot.cbba={tasks: 2, reallocate: true}")
        report = self.explore(*scenario)
        self.assertGreater(min(report["tried"][kind] for kind in ("losses", "restarts", "pauses")), 0)
        self.assertIn("link_faults_most_s", report["fault_model"])

    def test_one_distinct_execution_is_a_warning(self):
        kinds = ("losses", "delays", "duplicates", "partitions", "one_way_partitions", "restarts", "pauses", "late_requests")
        report = self.explore(self.write("s.yaml"), 1000, "--byzantine=0", "--requests=1",
                              *(f"--without={kind}" for kind in kinds))
        self.assertIn("one distinct execution", "".join(report["warnings"]))


class Counterexamples(ServiceTest):
    @only_in_full
    def test_many_faults_become_few_and_the_run_ends_soon(self):
        found = self.find("ballots", "old_report")
        self.assertLessEqual(len(found["faults"]), 2)
        sentences = sum(found["explanation"], [])
        self.assertEqual(len(sentences), len(set(sentences)))
        amount, unit = re.search(r"^stop_at: (\d+)(m?s)$", (self.folder / "found.yaml").read_text(), re.M).groups()
        self.assertLess(int(amount), 10_000 if unit == "ms" else 10)

    @only_in_full
    def test_those_of_streams_survive_unrelated_edits(self):
        fault, = self.find("mail_drop", "stores_again")["faults"]
        self.assertNotIn("python_stream", fault)
        self.plant("mail_drop", "stores_again")
        for edit in ("greeting=longer", "probes=true"):
            self.run_json("found.yaml", "--cause-runs=0", f"--set=agents.sender.mail_sender.{edit}", code=CHECK_FAILED)


if __name__ == "__main__":
    unittest.main()
