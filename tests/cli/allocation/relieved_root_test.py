"""A tree whose members need time for each input relieves its root, and every reader of messages looks into its bundles."""

import json
import re
import unittest
from typing import Any

from allocation_support import AllocationTest, group, short_hierarchy
from sizes import count, in_both_sizes, only_in_full, sample
from support import CHECK_FAILED

Document = dict[str, Any]


def tree(members: int, tasks: int, options: Document | None = None, handling: str = "1ms", job: Document | None = None,
         **sections: Any) -> Document:
    document: Document = short_hierarchy(members, options or {}, {"tasks": tasks, "work": "100Mf", **(job or {})}, {"requests": 1},
                                         **sections)
    document["agents"][0]["handling"] = handling
    return document


def small_tree(**more: Any) -> Document:
    return tree(21, 160, {"span": 4}, **more)


def first_job(report: Document) -> Document:
    job: Document = report["outcome"]["hierarchy"]["jobs"][0]
    return job


def makespan_s(report: Document) -> float:
    return float(first_job(report)["measured"]["makespan_ns"] / 1e9)


class KnownAnswers(AllocationTest):
    def assert_ends_within(self, most_s: float, document: Document) -> None:
        report = self.run_document(document)
        outcome = report["outcome"]["hierarchy"]
        self.assertEqual((0, 0), (outcome["elections"], outcome["suspicions"]))
        self.assertLess(makespan_s(report), most_s)
        predicted_s = first_job(report)["predicted"]["makespan"] / 1e9
        self.assertAlmostEqual(predicted_s, makespan_s(report), delta=0.3 * makespan_s(report))

    @in_both_sizes
    def test_five_tasks_for_each_member_take_about_six_rounds(self) -> None:
        for members, most_s in sample([(100, 0.72), (1000, 0.75), (3000, 0.8)], 3):
            with self.subTest(members):
                self.assert_ends_within(most_s, tree(members, 5 * members))

    def test_a_flat_root_handles_every_result_and_stays_flat(self) -> None:
        report = self.run_document(tree(60, 1200, {"structure": "flat"}, job={"work": "10Mf"}))
        self.assertEqual(1, report["outcome"]["hierarchy"]["structure"]["levels"])
        self.assertTrue(1.2 < makespan_s(report) < 1.6 * 1.2, makespan_s(report))

    @in_both_sizes
    def test_few_members_manage_if_tasks_are_long(self) -> None:
        members = count(60, 300)
        self.assert_ends_within(11.6, tree(members, 10 * members, job={"work": "1Gf"}))

    @in_both_sizes
    def test_a_light_stream_keeps_its_latency_however_long_it_lasts(self) -> None:
        members = count(300, 1000)
        for options in {}, {"span": 16}:
            with self.subTest(options):
                document = tree(members, 10, options)
                document["agents"][1]["workload"] = {"rate": f"{members // 5}/s", "duration": "5s", "start": "1s"}
                report = self.run_document(document)
                latency_ns = report["performance"]["latency_ns"]["mean"]
                self.assertLess(latency_ns, 0.18e9 if options else 0.15e9)
                jobs = report["outcome"]["hierarchy"]["jobs"]
                predicted_ns = sum(job["predicted"]["makespan"] for job in jobs) / len(jobs)
                self.assertAlmostEqual(predicted_ns, latency_ns, delta=0.3 * latency_ns)

    def test_orders_with_inputs_share_the_link(self) -> None:
        self.assert_ends_within(0.18, tree(41, 400, handling="0s", job={"work": "10Mf", "bytes": "10kB", "layers": 10}))

    @only_in_full
    def test_stages_data_signatures_and_other_costs(self) -> None:
        for most_s, document in ((1.6, tree(1000, 5000, job={"layers": 10})),
                                 (0.8, tree(1000, 3000, {"data": "direct"}, job={"bytes": "10kB", "layers": 3})),
                                 (1.5, tree(1000, 5000, crypto={"sign": "50us", "verify": "100us"})),
                                 (7.5, tree(1000, 5000, handling="10ms", job={"work": "1Gf"})),
                                 (0.25, tree(1000, 20000, handling="0s", job={"work": "1Mf"}))):
            with self.subTest(most_s):
                self.assert_ends_within(most_s, document)

    @in_both_sizes
    def test_profiles_reach_the_electors_through_collectors(self) -> None:
        report = self.run_document(tree(count(300, 1000), 10))
        self.assertEqual(0, report["outcome"]["hierarchy"]["elections"])
        self.assertLess(report["performance"]["latency_ns"]["max"], 0.45e9)

    def test_the_block_of_a_dead_collector_answers_the_roll_call(self) -> None:
        crash = {"behaviour": "crash", "agents": "member[19]", "at": "0s"}
        document = tree(100, 10, faults=[crash])
        document["agents"][1]["workload"] = {"requests": 2, "every": "5s"}
        self.assertEqual(99, self.run_document(document)["outcome"]["hierarchy"]["structure"]["members"])

    @only_in_full
    def test_all_members_have_a_place_after_a_partition(self) -> None:
        document = tree(1000, 10, faults=[{"link": "partition", "between": ["member[0..499]", "member[500..999]"], "from": "5s",
                                           "until": "8s"}])
        document["agents"][1]["workload"] = {"requests": 2, "every": "9s"}
        self.run_document(document)


class Readers(AllocationTest):
    def test_entries_are_counted_as_the_messages_that_were_predicted(self) -> None:
        report = self.run_document(small_tree())
        bare, enclosed = report["metrics"]["messages_by_kind"], report["metrics"]["enclosed_by_kind"]
        self.assertEqual(2 * 160, bare["hierarchy_result"] + enclosed["hierarchy_result"])
        self.assertEqual(first_job(report)["predicted"]["messages"], first_job(report)["measured"]["messages"])

    def test_a_fault_selects_a_bundle_by_its_entries(self) -> None:
        for selection in {"kinds": ["hierarchy_result"]}, {"when": {"fields": {"completed": True}}}:
            with self.subTest(selection):
                loss = {"link": "loss", "probability": "100%", "receivers": "member[0]", **selection}
                document = small_tree(faults=[loss], stop_at="2s", checks=[{"completion": {"within": "1500ms"}}])
                self.run_json(self.write("a.yaml", json.dumps(document)), "--trace", "--out", "out", "--cause-runs=0",
                              code=CHECK_FAILED)
                trace = (self.folder / "out/trace.jsonl").read_text()
                self.assertIn('"hierarchy_bundle"', trace)
                self.assertNotIn('"task_settled"', trace)

    def test_the_trace_names_the_first_entry(self) -> None:
        self.run_json(self.write("a.yaml", json.dumps(small_tree())), "--trace", "--out", "out")
        trace = (self.folder / "out/trace.jsonl").read_text()
        kinds = set(re.findall(r'"kind":"hierarchy_bundle".*?"innermost_kind":"(\w+)"', trace))
        self.assertEqual({"hierarchy_delegate", "hierarchy_result"}, kinds)


class OtherLayers(AllocationTest):
    def assert_bundled(self, document: Document) -> Document:
        report: Document = self.run_json(self.write("a.yaml", json.dumps(document)), "--trace", "--out", "out")
        self.assertEqual(1, report["performance"]["completed_share"])
        self.assertIn('"name":"hierarchy_bundle"', (self.folder / "out/trace.jsonl").read_text())
        return report

    def test_bundles_pass_delivery_layers_under_loss(self) -> None:
        for layers in ["at_least_once"], ["exactly_once"], ["exactly_once", "fifo"]:
            for size in "0B", "10kB":
                with self.subTest(layers=layers, size=size):
                    document = small_tree(job={"bytes": size, "layers": 2}, faults=[{"link": "loss", "probability": "2%"}])
                    for each in document["agents"]:
                        each["stack"] = layers + each["stack"]
                    self.assert_bundled(document)

    def test_workers_sell_bundled_orders(self) -> None:
        document = small_tree()
        document["agents"][0].update(stack=["auctioned", "hierarchy_member"], auctioned={"auctioneer": {"bidders": "contractor"}})
        document["agents"].append(group("contractor", 16, "bidder", None))
        self.assert_bundled(document)

    def test_an_entry_that_needs_agreement_gets_it(self) -> None:
        document = tree(7, 8, {"span": 2, "speculate": False})
        committed = {"messages": ["hierarchy_delegate"], "consensus_client": {"replicas": "board"}}
        document["agents"][0].update(stack=["committed", "hierarchy_member"], committed=committed)
        document["agents"].append(group("board", 4, "pbft", None))
        self.assertNotIn("hierarchy_bundle", self.run_document(document)["metrics"]["messages_by_kind"])

    def test_a_manager_cannot_alter_the_results_in_its_bundles(self) -> None:
        document = tree(7, 40, {"chart": [{"manager": 0, "reports": "1..2"}, {"manager": 1, "reports": "3..4"},
                                          {"manager": 2, "reports": "5..6"}]},
                        job={"work": "1Mf"}, faults=[{"behaviour": "misreport", "agents": "member[1]"}])
        self.assertGreater(self.assert_bundled(document)["outcome"]["hierarchy"]["waste"]["accusations"], 0)


if __name__ == "__main__":
    unittest.main()
