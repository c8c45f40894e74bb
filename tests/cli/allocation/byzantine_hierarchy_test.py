"""A hierarchy survives a Byzantine minority of its electors, and Byzantine members below an honest root."""

import unittest

import sizes
from allocation_support import AllocationTest, latency_s, short_hierarchy

JOB = {"tasks": 8, "work": "1Gf"}
STREAM = {"requests": 6, "every": "3s"}


def accused(report):
    return {each["agent"] for each in report["outcome"]["hierarchy"]["accusations"]}


class ByzantineMinority(AllocationTest):
    def test_a_false_root_is_ignored_under_a_lease_and_otherwise_replaced(self):
        fault = {"behaviour": "corrupt_bytes", "agents": "member[1]", "until": "10s"}
        for election in "lease", "bully", "ring":
            with self.subTest(election):
                report = self.run_document(short_hierarchy(10, {"election": election}, JOB, STREAM, faults=[fault]))
                self.assertEqual(6, report["work"]["jobs"]["completed"])
                self.assertEqual(election != "lease", report["outcome"]["hierarchy"]["elections"] > 0)

    def test_a_manager_that_alters_charters_is_accused(self):
        report = self.run_document(short_hierarchy(30, {"span": 5}, JOB, STREAM,
                                                   faults=[{"behaviour": "equivocate", "agents": "member[3]"}]))
        self.assertEqual({"member[3]"}, accused(report))

    def test_a_manager_that_withholds_charters_is_replaced(self):
        report = self.run_document(short_hierarchy(13, {"span": 3}, JOB, STREAM,
                                                   faults=[{"behaviour": "twins", "agents": "member[4]"}]))
        self.assertEqual(set(), accused(report))

    def test_a_redesign_does_not_appoint_a_demoted_manager(self):
        for fault in {"behaviour": "twins"}, {"behaviour": "withhold", "kinds": ["hierarchy_charter"]}:
            with self.subTest(fault):
                report = self.run_document(short_hierarchy(14, {"structure": "teams"}, JOB, STREAM, stop_at="40s",
                                                           faults=[{**fault, "agents": "member[3..4]"}]))
                self.assertEqual(0, report["outcome"]["hierarchy"]["waste"]["unplaced_members"])

    def test_a_manager_behind_a_cut_is_demoted_and_not_accused(self):
        cut = {"link": "partition", "between": ["member[3]", "member[5..13]"], "until": "12s"}
        for faults, role in ([], "manager 1"), ([cut], "work"):
            report = self.run_document(short_hierarchy(14, {"structure": "teams"}, JOB, STREAM, faults=faults, stop_at="20s"))
            roles = {each["agent"]: each["role"] for each in report["outcome"]["hierarchy"]["assignments"]}
            self.assertEqual((role, set()), (roles["member[3]"], accused(report)))

    def test_a_late_worker_does_not_get_one_manager_after_another_dismissed(self):
        fault = {"behaviour": "delay", "by": "400ms", "agents": "member[3]"}
        report = self.run_document(short_hierarchy(14, {"span": 3}, JOB, STREAM, faults=[fault], stop_at="30s"))
        self.assertLessEqual(len(accused(report)), 1)

    def test_an_invented_place_violates_nothing(self):
        fault = {"behaviour": "corrupt_bytes", "agents": "member[3..299]", "count": "10%"}
        self.run_document(short_hierarchy(300, {}, {**JOB, "tasks": 600}, {"requests": 1}, faults=[fault], seed=3))

    def test_loans_to_a_hung_leader_are_taken_back(self):
        document = short_hierarchy(30, {"structure": "teams", "enforce_deadlines": True}, {**JOB, "tasks": 12, "layers": 2},
                                   {"rate": "0.6/s", "arrivals": "poisson", "duration": "60s"},
                                   faults=[{"behaviour": "hoard", "agents": "member[3]"}])
        report = self.run_document(document)
        self.assertEqual({"member[3]"}, accused(report))
        self.assertLess(latency_s(report), 10)

    @sizes.in_both_sizes
    def test_all_jobs_complete_whichever_member_alters_its_messages(self):
        for seed in range(sizes.count(4, 96)):
            fault = {"behaviour": ("corrupt_bytes", "equivocate")[seed % 2], "agents": f"member[{1 + seed // 2 % 12}]"}
            with self.subTest(fault, seed=seed):
                report = self.run_document(short_hierarchy(13, {"span": 3}, JOB, STREAM, faults=[fault], seed=seed))
                self.assertEqual(6, report["work"]["jobs"]["completed"])


if __name__ == "__main__":
    unittest.main()
