"""Bidders have a quality for each kind of task, and an auctioneer can keep a record for each."""

import collections
import json
import unittest

from allocation_support import AllocationTest, notes, short_market
from support import OK, PROJECT, USAGE

KINDS = [{"name": "draw"}, {"name": "write"}]
SPECIALISTS = [[0.9, 0.3], [0.3, 0.9]]
OWN_KINDS = {("draw", "bidder[0]"): 10, ("write", "bidder[1]"): 10}
BY_TASK = {"records": "per_task"}


def market(options=None, qualities=SPECIALISTS, bidders=2, **sections):
    return short_market(bidders, {"tasks": KINDS, "criteria": {"quality": 1}, **(options or {})}, {"requests": 20, "every": "1s"},
                        bidder={"qualities": qualities}, **sections)


def winners(report):
    return collections.Counter((task["name"], task.get("winner")) for auction in report["outcome"]["auction"]["auctions"]
                               for task in auction["tasks"])


def assessments(report, bidder, name):
    return [bid["assessment"] for auction in report["outcome"]["auction"]["auctions"] for bid in auction["bids"]
            if bid["bidder"] == bidder and any(task["task"] == bid["task"] and task["name"] == name for task in auction["tasks"])]


class Qualities(AllocationTest):
    def test_each_bidder_wins_its_own_kind(self):
        for options in {}, BY_TASK:
            self.assertEqual(OWN_KINDS, winners(self.run_document(market(options), "--strict")))

    def test_the_table_may_have_names_or_be_a_file(self):
        self.write("qualities.csv", "write,draw\n0.3,0.9\n0.9,0.3\n")
        for table in [["write", "draw"], [0.3, 0.9], [0.9, 0.3]], "qualities.csv":
            self.assertEqual(OWN_KINDS, winners(self.run_document(market(qualities=table), "--strict")))

    def test_a_bidder_does_not_bid_for_a_task_without_a_quality(self):
        report = self.run_document(market(qualities=[[0.9, "-"], [0.3, 0.2]]))
        self.assertEqual((OWN_KINDS, []), (winners(report), assessments(report, "bidder[0]", "write")))

    def test_the_optimum_has_the_quality_of_each_task_even_without_a_bid(self):
        document = market({"scoring": "quasi_linear", "criteria": {"cost": 1, "quality": {"worth": 100}}},
                          faults=[{"behaviour": "crash", "agents": "bidder[1]", "at": "0s"}])
        document["agents"][1]["bidder"]["costs"] = [[10], [10]]
        outcome = self.run_document(document)["outcome"]["auction"]
        self.assertEqual((10 * 80 + 10 * 20, 20 * 80), (outcome["welfare"], outcome["optimum"]))

    def run_rounds(self, qualities, costs, least=0.5, **options):
        tasks = [{**kind, "quality_least": least} for kind in KINDS]
        document = short_market(len(costs), {"mechanism": "bertsekas", "lot": 2, "tasks": tasks, **options},
                                {"requests": 2, "every": "5s"}, bidder={"qualities": qualities, "costs": costs},
                                checks=["auction_epsilon", "auction_optimum"])
        return self.run_document(document)["outcome"]["auction"]

    def test_in_rounds_a_bidder_passes_over_a_cheap_task_for_which_its_quality_is_too_low(self):
        costs = [[30, 10], [10, 30]]
        self.assertEqual(280, self.run_rounds(SPECIALISTS, costs)["welfare"])
        criteria = {"cost": 1, "quality": {"weight": 1, "least": 0.5}}
        self.assertEqual(280, self.run_rounds(SPECIALISTS, costs, 0, criteria=criteria)["welfare"])

    def test_in_rounds_a_cheap_bidder_that_is_poor_at_every_task_displaces_nobody(self):
        self.assertEqual(280, self.run_rounds([*SPECIALISTS, [0.3, 0.3]], [[30, 10], [10, 30], [1, 1]])["welfare"])

    def test_without_a_header_a_name_must_keep_its_column(self):
        for names in ["draw"], ["draw", "write", "read"], ["draw", "write", "draw"]:
            document = market({"tasks": [{"name": name} for name in names]})
            errors = self.expect(USAGE, self.conclave("validate", self.write("a.yaml", json.dumps(document)))).stderr
            self.assertRegex(errors, r"(?s)the task `draw` of `auctioneer` would get column 1 and then column 2.*add a header")
            document["agents"][1]["bidder"] = {"costs": SPECIALISTS}
            self.expect(OK, self.conclave("validate", self.write("a.yaml", json.dumps(document))))
        for tasks in [{}], KINDS * 2:
            self.expect(OK, self.conclave("validate", self.write("a.yaml", json.dumps(market({"tasks": tasks})))))

    def test_a_wrong_table_is_an_error(self):
        for table, message in (([[0.9, 0.3]], "`qualities` is about 1 agent,"), ([[0.9, 0.3], [0.3]], "1 qualities in a row"),
                               ([[0.9, "high"], [0.3, 0.9]], "among qualities"),
                               ([["draw", "wrote"], *SPECIALISTS], "`qualities` has no column for the task `write`")):
            finished = self.conclave("run", self.write("a.yaml", json.dumps(market(qualities=table))))
            self.assertIn(message, self.expect(USAGE, finished).stderr)


class Records(AllocationTest):
    def test_a_record_counts_only_the_contracts_of_its_kind(self):
        for options, contracts in ({}, list(range(1, 11))), (BY_TASK, [0] * 10):
            report = self.run_document(market(options))
            self.assertEqual(contracts, [each["contracts"] for each in assessments(report, "bidder[0]", "write")])

    def test_each_task_of_a_lot_has_its_own_assessment(self):
        report = self.run_json(PROJECT / "tests/mutants/auction/auction_specialists.yaml", "--tables")
        self.assertEqual([[0, 1, 2], [0, 0, 0]],
                         [[each["contracts"] for each in assessments(report, "bidder[0]", name)] for name in ("a", "b")])

    def test_a_bidder_that_overclaims_for_one_kind_loses_only_that_kind(self):
        scenario = PROJECT / "scenarios/gallery/specialists.yaml"
        by_task, by_bidder = (self.run_json(scenario, "--tables", f"--set=agents.auctioneer.auctioneer.records={records}")
                              for records in ("per_task", "per_bidder"))
        rejected = [each["outcome"]["auction"]["contract_ends"]["below specification"] for each in (by_task, by_bidder)]
        self.assertLess(3 * rejected[0], rejected[1])
        self.assertGreater(by_task["outcome"]["auction"]["welfare"], by_bidder["outcome"]["auction"]["welfare"])
        self.assertEqual(20, winners(by_task)["translate", "bidder[0]"])

    def test_a_cheat_gets_no_fresh_start_with_each_name(self):
        tasks = [{"name": f"kind {number}"} for number in range(20)]
        document = market({**BY_TASK, "tasks": tasks}, [[0.9], [0.6]],
                          faults=[{"behaviour": "below_specification", "agents": "bidder[0]"}])
        report = self.run_document(document)
        self.assertLess(report["outcome"]["auction"]["contract_ends"]["below specification"], 5)
        last = assessments(report, "bidder[0]", "kind 19")[0]
        self.assertEqual((0, 0, 1), (last["contracts"], last["reliability"], last["risk"]))

    def test_an_auctioneer_that_loses_its_state_begins_new_records(self):
        for state, contracts in ("kept", 9), ("lost", 4):
            fault = {"behaviour": "crash_recover", "agents": "auctioneer", "at": "9.3s", "until": "9.6s", "state": state}
            report = self.run_document(market(BY_TASK, faults=[fault]))
            self.assertEqual(contracts, assessments(report, "bidder[0]", "draw")[-1]["contracts"])

    def test_records_by_task_need_several_names(self):
        for tasks, count in (KINDS, 0), ([{}, {}], 1):
            self.assertEqual(count, len(notes(self.run_document(market({**BY_TASK, "tasks": tasks})), "no_effect")))


if __name__ == "__main__":
    unittest.main()
