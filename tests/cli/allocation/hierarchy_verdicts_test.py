"""A sound hierarchy passes under faults, and its results blame nothing that was in order."""

import json
import unittest

import sizes
from allocation_support import AllocationTest, short_hierarchy


class HierarchyVerdicts(AllocationTest):
    def test_a_root_that_leads_again_announces_its_spares_again(self) -> None:
        crashes = [{"behaviour": "crash_recover", "agents": "member[leader]", "at": at, "lasts": "1500ms"}
                   for at in ("2s", "5s", "8s")]
        document = short_hierarchy(6, {"staffing": "fewest"}, {"tasks": 2, "work": "100Mf"}, {"requests": 20, "every": "1s"},
                                   faults=crashes)
        document["agents"][1]["job_owner"]["deadline"] = "5s"
        self.assertEqual(20, self.run_document(document)["outcome"]["hierarchy"]["deadlines"]["met"])

    @sizes.only_in_full
    def test_a_dismissal_by_a_corrupted_notice_is_reported(self) -> None:
        faults = [{"link": "loss", "probability": "1%"}, {"link": "reorder", "probability": "10%", "spread": "20ms"},
                  {"behaviour": "corrupt_bytes", "agents": "member", "count": "10%"}]
        for count, seed in (300, 1), (1000, 2):
            with self.subTest(count):
                job = {"tasks": count, "layers": 2, "work": "1Gf"}
                document = short_hierarchy(count, {}, job, {"requests": 2, "every": "5s"}, seed=seed, faults=faults,
                                           platform={"star": {"latency": "10ms", "bandwidth": "1Gbps"}})
                self.assertGreater(self.run_document(document)["outcome"]["hierarchy"]["reorganisations"], 0)

    def test_a_job_with_failed_tasks_has_no_minimum(self) -> None:
        for attempts, has_minimum in (1, False), (20, True):
            job = {"tasks": 12, "work": "100Mf", "fails": "50%", "attempts": attempts}
            outcome = self.run_document(short_hierarchy(5, {}, job, {"requests": 1}))["outcome"]["hierarchy"]
            self.assertEqual(has_minimum, "lower_bound_ns" in outcome["jobs"][0]["measured"])
            self.assertEqual(has_minimum, "makespan_lower_bound_ns" in outcome["waste"])

    def test_only_members_count_as_electors(self) -> None:
        crashes = [{"behaviour": "crash_recover", "agents": agents, "at": "2500ms", "lasts": "3s", "state": "lost"}
                   for agents in ("owner", "member")]
        document = short_hierarchy(5, {}, {"tasks": 4, "work": "1Gf"}, {"requests": 8, "every": "2s"}, faults=crashes)
        report = json.dumps(self.run_document(document))
        self.assertEqual([True, False], [f"too few electors of `{group}`" in report for group in ("member", "owner")])

    def test_a_corrupted_job_gets_a_verdict(self) -> None:
        for seed, members, options, job, bits in ((35, 5, {}, {"tasks": 8, "layers": 2}, {}),
                                                  (4, 4, {"scheduler": "heft"}, {"tasks": 24, "layers": 4}, {"bits": 2})):
            with self.subTest(options):
                self.assert_verdict(short_hierarchy(members, options, job, {"requests": 25}, seed=seed, stop_at="4s",
                                                    faults=[{"behaviour": "corrupt_bytes", "agents": "owner", **bits}]))

    def test_a_new_root_with_a_corrupted_copy_of_the_tree_gets_a_verdict(self) -> None:
        faults = [{"behaviour": "corrupt_bytes", "agents": "member[0]", "kinds": ["hierarchy_constitution"]},
                  {"behaviour": "crash", "agents": "member[0]", "at": "300ms"}]
        self.assert_verdict(short_hierarchy(7, {"structure": "deep"}, {"tasks": 6, "work": "1Gf"}, {"requests": 1},
                                            seed=13, stop_at="2s", faults=faults))

    def test_a_job_of_centuries_gets_a_verdict(self) -> None:
        for scheduler in "adaptive", "heft":
            with self.subTest(scheduler):
                job = {"tasks": 8, "layers": 8, "work": "1000000000Gf"}
                self.assert_verdict(short_hierarchy(4, {"scheduler": scheduler}, job, {"requests": 1}, stop_at="1s"))

    def assert_verdict(self, document: dict[str, object]) -> None:
        result = self.conclave("run", self.write("a.yaml", json.dumps(document)), "--no-trace", "--cause-runs=0")
        self.assertIn(result.returncode, (0, 1), result.stderr)

    def test_a_spare_leaves_a_manager_that_has_lost_its_memory(self) -> None:
        """The partition gives member[1] a place below the root. The next root knows nothing of that tree."""
        faults = [{"link": "partition", "senders": "member[4]", "receivers": "member[0]", "from": "2808ms", "until": "3160ms"},
                  *({"behaviour": "crash_recover", "agents": agent, "state": "lost", "at": at, "lasts": "2ms"}
                    for agent, at in (("member[2]", "3501ms"), ("member[0]", "3710ms")))]
        document = short_hierarchy(6, {"staffing": "fewest", "span": 2, "on_failure": "stop_job", "worker_loss_limit": 2},
                                   {"tasks": 6, "layers": 2, "work": "100Mf", "fails": "5%", "attempts": 1},
                                   {"requests": 6, "every": "1s"}, faults=faults, platform={"star": {"latency": "1ms"}})
        document["agents"][1]["job_owner"]["deadline"] = "500ms"
        checks = self.run_document({**document, "checks": [{"tree": {"orphaned": "5s"}}], "stop_at": "20s"})["checks"]
        self.assertEqual(["holds"], [check["kind"] for check in checks if check["name"] == "tree"])


if __name__ == "__main__":
    unittest.main()
