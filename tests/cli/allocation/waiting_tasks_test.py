"""A waiting task moves to an idle worker that can run it. tests/campaigns/envelope/idle_workers.py draws many more such cases."""

import unittest

from allocation_support import AllocationTest, hierarchy, latency_s
from sizes import count, in_both_sizes

SECONDS = {"work": "1Gf"}
BATCH_LOG = """\
1 0 -1 100 3 -1 -1 3 100 -1 1 1 1 -1 1 -1 -1 -1
2 1 -1 10 3 -1 -1 3 300 -1 1 1 1 -1 1 -1 -1 -1
3 2 -1 10 4 -1 -1 4 10 -1 1 1 1 -1 1 -1 -1 -1
4 3 -1 5 1 -1 -1 1 5 -1 1 1 1 -1 1 -1 -1 -1
"""


class WaitingTasksTest(AllocationTest):
    @in_both_sizes
    def test_equal_tasks_meet_the_bound_of_graham_in_every_structure(self):
        members, tasks = count((37, 300), (1001, 3000))
        for structure in count(("flat", "tree", "deep", "teams", "hybrid"), ("teams", "hybrid")):
            with self.subTest(structure):
                report = self.run_document(hierarchy(members, {"tasks": tasks, **SECONDS}, {"structure": structure}))
                workers = report["outcome"]["hierarchy"]["load_distribution"]["workers"]
                self.assertLess(latency_s(report), tasks / workers + 1.3)

    def test_members_that_start_late_get_their_share(self):
        late = {"behaviour": "crash_recover", "agents": "member[4..13]", "at": "0s", "until": "2s", "state": "lost"}
        report = self.run_document(hierarchy(14, {"tasks": 280, **SECONDS}, {"structure": "hybrid"}, faults=[late]))
        self.assertLess(latency_s(report), 47)  # 40 s of work for 7 workers, after the reorganisations

    def test_a_task_behind_a_long_one_moves_without_a_second_execution(self):
        graph = [{"actual_work": "30Gf", **SECONDS}] + 7 * [SECONDS]
        for structure in ("flat", "deep", "teams"):
            with self.subTest(structure):
                options = {"structure": structure, "speculate": False, "scheduler": "earliest_finish"}
                outcome = self.run_document(hierarchy(7, {"graph": graph}, options))["outcome"]["hierarchy"]
                self.assertEqual(8, len(outcome["executions"]))
                self.assertLess(max(each["started_ns"] for each in outcome["executions"]), 3e9)

    def test_a_task_does_not_move_to_a_worker_that_would_end_it_later(self):
        document = hierarchy(3, {"tasks": 2, **SECONDS}, {"structure": "flat", "speculate": False, "scheduler": "earliest_finish"})
        hosts = "".join(f'<host id="h{number}" speed="{speed}"/>' for number, speed in enumerate(["1Gf", "1Gf", "50Mf", "1Gf"]))
        routes = "".join(f'<route src="h{a}" dst="h{b}"><link_ctn id="wire"/></route>' for a in range(4) for b in range(a))
        self.write("uneven.xml", '<?xml version="1.0"?><!DOCTYPE platform SYSTEM "https://simgrid.org/simgrid.dtd">'
                   f'<platform version="4.1"><zone id="site" routing="Full">{hosts}'
                   f'<link id="wire" bandwidth="1Gbps" latency="1ms"/>{routes}</zone></platform>')
        self.assertLess(latency_s(self.run_document({**document, "platform": {"file": "uneven.xml"}})), 2.2)

    def test_a_lost_result_is_computed_again_in_a_team_that_has_the_role(self):
        options = {"structure": "teams", "data": "direct", "roles": [{"skill": "a"}, {"skill": "b"}], "switch_roles": False}
        job = {"tasks": 6, "layers": 3, "kinds": 2, "work": "300Mf", "bytes": "100kB"}
        document = hierarchy(7, job, options, seed=2, faults=[{"behaviour": "crash", "agents": "member[2]", "at": "371ms"}])
        document["platform"]["star"]["latency"] = "1ms"
        report = self.run_document(document)
        self.assertGreater(report["outcome"]["hierarchy"]["results_lost"], 0)
        self.assertLess(latency_s(report), 3)

    def test_jobs_of_mixed_widths_are_served_first_come(self):
        self.write("jobs.swf", BATCH_LOG)
        options = {"all_cores": True, "window": 1, "speculate": False, "heartbeat": "5s"}
        document = hierarchy(3, {}, options, {"retry": "100s"}, {"replay": "jobs.swf"}, cores=4)
        executions = self.run_document(document)["outcome"]["hierarchy"]["executions"]
        self.assertEqual([0, 1, 11, 11], [round(each["started_ns"] / 1e9) for each in sorted(executions, key=lambda e: e["job"])])

    def test_the_results_list_the_settings_and_mark_a_prediction_for_another_scheduler(self):
        for scheduler, is_marked in (("least_loaded", True), ("earliest_finish", False)):
            outcome = self.run_document(hierarchy(4, {}, {"scheduler": scheduler, "window": 3}))["outcome"]["hierarchy"]
            self.assertEqual(is_marked, "assumes" in outcome["jobs"][0]["predicted"])
            settings = [outcome["coordination"][key] for key in ("scheduler", "window", "heartbeat")]
            self.assertEqual([scheduler, "3", "100ms"], settings)


if __name__ == "__main__":
    unittest.main()
