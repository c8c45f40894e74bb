"""Managers choose workers, and the root chooses spares, by their routes."""

import unittest
from typing import Any

from allocation_support import AllocationTest, short_hierarchy

TWO_REGIONS = {"regions": {"names": ["a", "b"], "round_trips": [["1ms", "100ms"], ["100ms", "1ms"]]}}


class DistantWorkers(AllocationTest):
    def outcome(self, members: int, options: dict[str, Any], job: dict[str, Any], **owner: str) -> dict[str, Any]:
        document = short_hierarchy(members, options, job, {"requests": 1, "start": "1s"}, platform=TWO_REGIONS)
        document["agents"][1]["hosts"] = ["a"]
        document["agents"][1]["job_owner"].update(owner)
        return self.run_document(document)["outcome"]["hierarchy"]

    def test_a_chain_stays_near_the_root(self) -> None:
        """Each of the 50 tasks takes 10 ms, and a round trip of 1 ms for each level."""
        for members, structure in (4, "tree"), (4, "best"), (6, "tree"), (8, "tree"), (12, "tree"):
            with self.subTest(members=members, structure=structure):
                job = self.outcome(members, {"structure": structure}, {"tasks": 50, "layers": 50, "work": "10Mf"})["jobs"][0]
                self.assertLess(job["measured"]["makespan_ns"], 0.61e9)
                self.assertAlmostEqual(1, job["predicted"]["makespan"] / job["measured"]["makespan_ns"], delta=0.05)

    def test_distant_workers_shorten_a_wide_job_without_copies(self) -> None:
        """The two near workers alone would need 0.4 s."""
        outcome = self.outcome(6, {}, {"tasks": 80, "layers": 2, "work": "10Mf"})
        self.assertLess(outcome["jobs"][0]["measured"]["makespan_ns"], 0.4e9)
        self.assertEqual(0, outcome["waste"]["repeated_executions"])

    def test_waiting_for_a_nearer_worker_costs_its_round_trips(self) -> None:
        """Four tasks at the worker in b and two at each in c take 230 ms, or 440 ms with one task at a time."""
        trips = [["1ms", "100ms", "200ms"], ["100ms", "1ms", "200ms"], ["200ms", "200ms", "1ms"]]
        platform = {"regions": {"names": ["a", "b", "c"], "round_trips": trips, "hosts": 4}}
        for window, best_ns in (2, 230e6), (1, 440e6):
            document = short_hierarchy(6, {"structure": "flat", "window": window}, {"tasks": 12, "work": "10Mf"},
                                       {"requests": 1, "start": "2s"}, platform=platform)
            document["agents"][0]["hosts"] = ["a-0", "b-0", "c-0", "c-1", "c-2", "c-3"]
            job = self.run_document(document)["outcome"]["hierarchy"]["jobs"][0]
            self.assertAlmostEqual(best_ns, job["measured"]["makespan_ns"], delta=5e6)

    def test_sold_tasks_do_not_queue_at_near_workers(self) -> None:
        """An auction takes much longer than any route, so each of the five workers sells one task."""
        document = short_hierarchy(6, {"structure": "flat"}, {"tasks": 5, "work": "10Mf"}, {"requests": 1}, platform=TWO_REGIONS)
        document["agents"][0]["stack"].insert(-1, "auctioned")
        document["agents"].append({"group": "contractor", "count": 5, "stack": ["bidder"]})
        auctions = self.run_document(document)["outcome"]["auction"]["auctions"]
        self.assertEqual(5, len({each["auctioneer"] for each in auctions}))

    def test_near_spares_are_taken_first(self) -> None:
        outcome = self.outcome(20, {"staffing": "fewest"}, {"tasks": 60, "layers": 12, "work": "50Mf"}, deadline="1500ms")
        self.assertEqual(1, outcome["deadlines"]["met"])
        self.assertEqual(16, len(outcome["unassigned_agents"]))


if __name__ == "__main__":
    unittest.main()
