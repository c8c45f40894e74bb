"""Work that waits beside idle workers is no violation, so a note must name it. An overload has no such note."""

import unittest

from allocation_support import AllocationTest, hierarchy, notes, pipeline


class PassedOverJobs(AllocationTest):
    def run_jobs(self, every, faults=(), **options):
        return self.run_document(hierarchy(21, {"tasks": 4, "work": "1Gf"}, {"span": 4, **options}, {"deadline": "3s"},
                                           {"requests": 60, "every": every}, faults=list(faults), stop_at="40s"))

    def test_jobs_that_expire_at_a_hung_manager_are_counted(self):
        report = self.run_jobs("500ms", [{"behaviour": "stall", "agents": "member[16]", "from": "5s"}])
        expired = report["work"]["jobs"]["expired"]
        self.assertGreater(expired, 10)
        (note,) = notes(report, "passed_over_jobs")
        self.assertTrue(0.8 * expired <= note["values"]["jobs"] <= expired, note)
        self.assertIn("`enforce_deadlines`", note["text"])

    def test_an_overload_has_no_note(self):
        report = self.run_jobs("100ms")
        self.assertGreater(report["work"]["jobs"]["expired"], 10)
        self.assertEqual([], notes(report, "passed_over_jobs"))


class ReservedBidders(AllocationTest):
    def test_only_bids_that_reserve_capacity_give_the_note(self):
        for mechanism, expected in ("contract_net", 1), ("confirmed_contract_net", 0):
            with self.subTest(mechanism):
                document = pipeline({"tasks": 4, "work": "100Mf"}, 12, {"mechanism": mechanism, "close_early": False},
                                    workload={"requests": 100, "every": "700ms"}, stop_at="200s")
                self.assertEqual(expected, len(notes(self.run_document(document), "reserved_bidders")))


if __name__ == "__main__":
    unittest.main()
