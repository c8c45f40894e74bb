"""A run passes if the owners cancel all its work, unless the system was dead by then."""

import json
import unittest

from support import CHECK_FAILED, OK, CliTest

BIDDERS = {"group": "bidder", "count": 2, "stack": ["bidder"]}


def team(name="member", stack=("hierarchy_member",), requests=1, cancel_after="2s", work="200Mf", **member):
    owner = {"members": name, "job": {"tasks": 300, "work": work}, "cancel_after": cancel_after}
    return [{"group": name, "count": 7, "stack": list(stack), **member},
            {"group": f"{name}_owner", "stack": ["job_owner"], "job_owner": owner,
             "workload": {"requests": requests, "every": "5s"}}]


def pipeline(**settings):
    return [*team(stack=("auctioned", "hierarchy_member"), work="30Gf", **settings), BIDDERS]


def stream(**owner):
    """Each job takes 0.1 s."""
    return [{"group": "member", "count": 5, "stack": ["hierarchy_member"]},
            {"group": "owner", "stack": ["job_owner"], "workload": {"requests": 10, "every": "1s"},
             "job_owner": {"job": {"tasks": 4, "work": "100Mf"}, "cancel_after": "1s", **owner}}]


def crash(agents, at):
    return {"behaviour": "crash", "agents": agents, "at": at}


class CancelledWorkTest(CliTest):
    def check(self, code, name, agents, *faults):
        report = self.run_json(self.write("a.yaml", json.dumps({"agents": agents, "faults": faults})), "--cause-runs=0", code=code)
        self.assertEqual(report["work"]["jobs"]["offered"], report["work"]["jobs"]["cancelled"])
        (check,) = (each for each in report["checks"] if each["name"] == name)
        self.assertEqual(("vacuous", "pass" if code == OK else "fail"), (check["kind"], check["verdict"]))

    def test_all_jobs_may_be_cancelled(self):
        self.check(OK, "completion", team(requests=3))
        self.check(OK, "completion", team(work="30Gf"))

    def test_all_sales_may_be_withdrawn_under_contract_or_while_they_wait(self):
        self.check(OK, "auction_progress", pipeline())

    def test_all_sales_may_be_withdrawn_during_the_bidding(self):
        self.check(OK, "auction_progress", pipeline(auctioned={"auctioneer": {"bid_window": "5s", "close_early": False}},
                                                    cancel_after="500ms"))

    def test_a_hierarchy_that_is_dead_at_the_last_cancellation_fails(self):
        for at, requests in (("0s", 1), ("1.9s", 1), ("3s", 2)):
            with self.subTest(at):
                self.check(CHECK_FAILED, "completion", team(requests=requests), crash("member", at))

    def test_jobs_may_be_cancelled_while_they_wait_for_each_other(self):
        members, owner = team()
        self.check(OK, "completion", [members, {**owner, "workload": {"requests": 5, "every": "1ms"}}])

    def test_jobs_whose_results_are_lost_fail(self):
        for agents, lost in ((stream(), {"kinds": ["hierarchy_result"]}), (stream(), {"senders": "member", "receivers": "owner"}),
                             (team(), {"kinds": ["hierarchy_result"]})):
            with self.subTest(lost):
                self.check(CHECK_FAILED, "completion", agents, {"link": "loss", **lost})

    def test_sales_whose_results_are_lost_fail(self):
        members, owner = stream()
        agents = [{**members, "stack": ["auctioned", "hierarchy_member"]}, owner, BIDDERS]
        self.check(CHECK_FAILED, "auction_progress", agents, {"link": "loss", "kinds": ["contract_result"]})

    def test_idle_workers_without_a_root_fail(self):
        self.check(CHECK_FAILED, "completion", team(cancel_after="8s"), crash("member[0..2]", "1s"))

    def test_a_dead_market_fails(self):
        for fault in (crash("bidder", "0s"), crash("bidder", "1s"), {"link": "loss", "kinds": ["award"]}):
            with self.subTest(fault):
                self.check(CHECK_FAILED, "auction_progress", pipeline(), fault)

    def test_a_working_team_does_not_hide_a_dead_one(self):
        teams = team("red") + team("blue")
        self.check(OK, "completion", teams)
        for dead in ("red", "blue"):
            self.check(CHECK_FAILED, "completion", teams, crash(dead, "1s"))


class StoppedServiceTest(CliTest):
    def completion(self, code, agents, *faults):
        report = self.run_json(self.write("a.yaml", json.dumps({"agents": agents, "faults": faults})), "--cause-runs=0", code=code)
        self.assertTrue(0 < report["work"]["jobs"]["completed"] < 10, report["work"]["jobs"])
        return next(each for each in report["checks"] if each["name"] == "completion")

    def test_cancellations_do_not_hide_a_stop(self):
        for fault in ({"behaviour": "stall", "agents": "member[1..4]", "from": "1500ms"}, crash("member", "1500ms")):
            with self.subTest(fault):
                self.assertIn("no waiting work has completed since", self.completion(CHECK_FAILED, stream(), fault)["detail"])

    def test_a_stall_that_ends_is_no_stop(self):
        self.completion(OK, stream(), {"link": "loss", "kinds": ["hierarchy_result"], "from": "1500ms", "until": "5500ms"})

    def test_early_cancellations_are_no_stop(self):
        for after in ("1ms", "50ms", "103ms"):
            with self.subTest(after):
                self.completion(OK, stream(cancel_after=after, cancel_share="60%"))


if __name__ == "__main__":
    unittest.main()
