"""A hierarchy's prediction says what it leaves out."""

import json
import unittest

from allocation_support import AllocationTest, short_hierarchy
from support import OK


class PredictionMarks(AllocationTest):
    def marks(self, word, options, handling):
        """Whether the results and the summary have the word."""
        document = short_hierarchy(9, {"structure": "flat", **options}, {"tasks": 100, "work": "1Mf"}, {"requests": 1})
        document["agents"][0]["handling"] = handling
        predicted = self.run_document(document, "--strict")["outcome"]["hierarchy"]["jobs"][0]["predicted"]
        summary = self.expect(OK, self.conclave("run", self.write("a.yaml", json.dumps(document)), "--no-trace")).stdout
        mark = " ".join(summary.split()).split(" predicted")[1].split(")")[0]
        return [word in predicted.get("assumes", ""), word in mark]

    def test_capped_heartbeats_are_marked(self):
        """The root handles 11 inputs of 2 ms in each period, which is 40% of 55 ms."""
        for heartbeat, is_marked in ("54ms", True), ("56ms", False):
            with self.subTest(heartbeat):
                self.assertEqual([is_marked] * 2, self.marks("heartbeats", options={"heartbeat": heartbeat}, handling="2ms"))

    def test_signatures_are_not_left_out(self):
        for work, crypto in ("1Mf", {"verify": "1ms"}), ("10Mf", {"sign": "1ms"}), ("1Gf", {"sign": "1ms", "verify": "2ms"}):
            with self.subTest(work=work, crypto=crypto):
                document = short_hierarchy(9, {"structure": "flat"}, {"tasks": 100, "work": work}, {"requests": 1}, crypto=crypto)
                job = self.run_document(document)["outcome"]["hierarchy"]["jobs"][0]
                self.assertAlmostEqual(1, job["predicted"]["makespan"] / job["measured"]["makespan_ns"], delta=0.05)

    def test_a_core_link_for_which_transfers_compete_is_marked(self):
        """The prediction knows the job's own transfers, but not the upload of another group."""
        regions = {"names": ["x", "y"], "round_trips": [["2ms", "10ms"], ["10ms", "2ms"]], "core_bandwidth": "8Mbps"}
        for payload, is_marked in ("12MB", True), ("1kB", False):
            document = short_hierarchy(9, {"structure": "flat"}, {"tasks": 8, "work": "1Gf", "bytes": "1MB"}, {"requests": 1},
                                       platform={"regions": regions}, stop_at="40s")
            document["agents"].append({"group": "peer", "count": 4, "hosts": ["x", "y"], "stack": ["traffic"],
                                       "workload": {"requests": 1, "payload": payload, "start": "1s"}})
            predicted = self.run_document(document)["outcome"]["hierarchy"]["jobs"][0]["predicted"]
            self.assertEqual(is_marked, "transfers do not compete for the link x~y" in predicted.get("assumes", ""), predicted)

    def test_a_wrong_estimate_is_marked_in_either_direction(self) -> None:
        for actual_work in "100Mf", "2Gf":
            document = short_hierarchy(2, {}, {"graph": [{"work": "1Gf", "actual_work": actual_work}]}, {"requests": 1})
            predicted = self.run_document(document)["outcome"]["hierarchy"]["jobs"][0]["predicted"]
            self.assertIn("each task takes its estimated work", predicted["assumes"])


if __name__ == "__main__":
    unittest.main()
