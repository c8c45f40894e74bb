"""A run without `stop_at` ends neither before its checks are decided nor later than its own faults require."""

import json
import unittest

import yaml
from support import CHECK_FAILED, OK, CliTest

LOAD = {"rate": "4/s", "duration": "4s"}
SPLIT = {"link": "partition", "between": ["member[0..9]", "member[10..19]"], "at": "5s"}


def members(stack, count, *others, **keys):
    return [{"group": "member", "count": count, "stack": stack.split(), **keys}, *others]


def replicas(protocol, count, **keys):
    return members(protocol, count, {"group": "client", "stack": ["consensus_client"], "workload": LOAD}, **keys)


def teams(work="50Mf"):
    owner = {"group": "owner", "stack": ["job_owner"], "job_owner": {"job": {"tasks": 12, "layers": 2, "work": work}},
             "workload": {"rate": "1/s", "duration": "10s"}}
    return members("hierarchy_member", 13, owner, hierarchy_member={"structure": "teams"})


def failed(result):
    return [check["name"] for check in result["checks"] if check["verdict"] != "pass"]


class DerivedEnd(CliTest):
    def simulate(self, agents, *faults, code=OK, cause_runs=0, **keys):
        file = self.write("s.yaml", json.dumps({"agents": agents, "faults": faults, **keys}))
        return self.run_json(file, "--no-trace", "--out", "out", "--cause-runs", cause_runs, code=code)

    def progress_bound(self, *arguments, **keys):
        self.simulate(*arguments, **keys)
        checks = yaml.safe_load((self.folder / "out/scenario.yaml").read_text())["promised_checks"]
        return next(check["progress"]["within"] for check in checks if "progress" in check)

    def test_it_equals_the_stated_end(self):
        for work in "104Gf", "106Gf":
            owner = {"group": "owner", "stack": ["job_owner"], "job_owner": {"job": {"tasks": 4, "work": work}},
                     "workload": {"requests": 1}}
            agents = members("hierarchy_member", 5, owner)
            derived, stated = self.simulate(agents), self.simulate(agents, stop_at="1h", stop_after_work="1s")
            self.assertEqual(stated["fingerprint"], derived["fingerprint"])

    def test_it_waits_for_the_copies_in_an_inbox(self):
        stack = ["at_least_once", "traffic"]
        sender = {"group": "sender", "stack": stack, "at_least_once": {"timeout": "5s", "factor": 1},
                  "traffic": {"to": "member", "burst": 10}, "workload": {"requests": 1}}
        agents = members("at_least_once traffic", 1, sender, handling="4s")
        stated = self.simulate(agents, stop_at="1000s")
        self.assertGreater(stated["metrics"]["messages_delivered"], 90)
        for executor in "exact", "windowed":
            self.assertEqual(stated["fingerprint"], self.simulate(agents, executor=executor)["fingerprint"])

    def test_it_waits_for_a_lost_copy_of_another_family_after_a_slow_one(self):
        layer = {"exactly_once": {"timeout": "40s"}}
        client = {"group": "client", "stack": ["exactly_once", "witness", "consensus_client"], **layer,
                  "workload": {"requests": 12, "every": "5s"}}
        agents = members("exactly_once witness pbft", 4, client, **layer)
        cuts = [{"link": "partition", "between": ["member[3]", "client"], "at": at, "lasts": "1s"} for at in ("0s", "55s")]
        derived, stated = (self.simulate(agents, *cuts, **end)["work"] for end in ({}, {"stop_at": "5min"}))
        self.assertEqual(stated, derived)

    def test_it_waits_for_pending_suspicions(self):
        derived, late = (self.simulate(members("swim", 20), {**SPLIT, "lasts": "5s"}, code=CHECK_FAILED,
                                       checks=[{"membership_accuracy": {"mode": "strict"}}], **end)["outcome"]["membership"]
                         for end in ({}, {"stop_at": "3min"}))
        self.assertEqual(late["false_deaths"], derived["false_deaths"])

    def test_lost_votes_can_end_honest_views_if_the_quorum_needs_every_live_replica(self):
        agents = replicas("pbft", 4)
        agents[1]["workload"] = {"rate": "5/s", "duration": "10s"}
        crash, loss = {"behaviour": "crash", "agents": "member[0]", "at": "2s"}, {"link": "loss", "probability": "10%"}
        self.assertNotEqual(self.progress_bound(agents, crash), self.progress_bound(agents, crash, loss, seed=128))

    def test_it_waits_for_the_deadline_of_a_place_in_the_tree(self):
        for end in {}, {"stop_at": "60s"}:
            result = self.simulate(teams(), {"link": "loss", "agents": "member[12]", "probability": "100%"}, code=CHECK_FAILED,
                                   checks=[{"tree": {"outside": "50s"}}], **end)
            self.assertEqual(["tree"], failed(result))

    def test_a_failed_check_does_not_extend_it(self):
        result = self.simulate(teams("500Gf"), checks=[{"completion": {"within": "5s"}}], code=CHECK_FAILED)
        self.assertIn("completion", failed(result))
        self.assertLess(result["sim_time_s"], 120)

    def test_it_waits_for_a_task_that_exceeds_its_estimate(self):
        job = {"graph": [{"name": "long", "work": "1Gf", "actual_work": "150Gf"}]}
        owner = {"group": "owner", "stack": ["job_owner"], "job_owner": {"job": job}, "workload": {"requests": 1}}
        self.assertEqual(1, self.simulate(members("hierarchy_member", 3, owner))["work"]["jobs"]["completed"])

    def test_only_a_receiver_that_returns_is_awaited(self):
        peers = members("exactly_once traffic", 5, workload=LOAD, traffic={"pattern": "all"})
        crash = {"behaviour": "crash", "agents": "member[1]", "at": "2s"}
        derived = self.simulate(peers, crash)
        self.assertEqual(self.simulate(peers, crash, stop_at="3min")["work"], derived["work"])
        self.assertLess(derived["stopped_at_ns"], 20e9)  # waiting for the crashed receiver would take over 100 s
        returned = self.simulate(peers, {**crash, "behaviour": "crash_recover", "lasts": "60s"})
        self.assertEqual(0, returned["work"]["messages"]["open"])

    def test_scattered_faulty_leaders_cost_as_much_as_one(self):
        scattered = [f"member[{rank}]" for rank in (1, 4, 7, 10, 13)]
        for protocol in "pbft", "hotstuff", "tendermint", "raft":
            one, five = (self.progress_bound(replicas(protocol, 16), {"behaviour": "crash", "agents": agents, "at": "1s"})
                         for agents in (scattered[0], scattered))
            self.assertEqual(one, five, protocol)

    def test_a_row_of_faulty_leaders_passes(self):
        for protocol in "pbft", "hotstuff", "tendermint", "simplex":
            for fault in {"behaviour": "crash"}, {"link": "partition"}:
                result = self.simulate(replicas(protocol, 16), {**fault, "agents": "member[0..4]", "at": "0s"})
                self.assertEqual(1, result["performance"]["completed_share"], protocol)

    def test_the_bound_allows_for_the_growth_of_the_timeout(self):
        crash = {"behaviour": "crash", "agents": "member[0..4]", "at": "0s"}
        for protocol in "pbft", "hotstuff", "tendermint", "simplex":
            options = {"backoff": 6} if protocol == "pbft" else {"backoff": 6, "timeout_max": "10min"}
            result = self.simulate(replicas(protocol, 16, **{protocol: options}), crash)
            self.assertEqual(1, result["performance"]["completed_share"], protocol)

    def test_the_bound_allows_for_the_step_of_tendermint(self):
        crash = {"behaviour": "crash", "agents": "member[0..3]", "at": "0s"}
        result = self.simulate(replicas("tendermint", 13, tendermint={"timeout_step": "20s"}), crash)
        self.assertEqual(1, result["performance"]["completed_share"])

    def test_a_growing_timeout_does_not_hide_a_client_that_is_never_served(self):
        agents = replicas("pbft", 13, pbft={"backoff": 3})
        agents[1].update(count=2, workload={"rate": "2/s", "duration": "120s"})
        faults = ({"behaviour": "crash", "agents": "member[9..12]", "at": "0s"},
                  {"link": "partition", "between": ["client[1]", "member"]})
        for end in {}, {"stop_at": "120s"}:
            self.assertEqual(["progress"], failed(self.simulate(agents, *faults, code=CHECK_FAILED, **end)))

    def test_a_note_says_that_the_run_is_too_short_to_judge_a_starved_client(self):
        agents = replicas("pbft", 4)
        agents[1].update(count=2, workload={"rate": "2/s", "duration": "8s"})
        result = self.simulate(agents, {"link": "partition", "between": ["client[1]", "member"], "from": "5s"}, stop_at="8s")
        self.assertIn("work had been open for 2.5 s when the run ended", str(result["notes"]))
        agents[1].update(count=1, workload={"rate": "1000/s", "duration": "3s"}, consensus_client={"outstanding": 1})
        overloaded = self.simulate(agents, stop_at="3s", expect={"warnings": ["incomplete_work"]})
        self.assertNotIn("work had been open", str(overloaded["notes"]))

    def test_a_bound_that_stop_at_has_shortened_decides_nothing(self):
        agents = replicas("hotstuff", 10, hotstuff={"backoff": 4, "timeout_max": "1h"})
        agents[1]["workload"] = {"rate": "1/s", "duration": "100s"}
        crash = {"behaviour": "crash", "agents": "member[0..2]", "at": "2s"}
        result = self.simulate(agents, crash, stop_at="100s", code=CHECK_FAILED)
        progress, = (check for check in result["checks"] if check["verdict"] != "pass")
        self.assertEqual("vacuous", progress["state"])
        self.assertRegex(progress["detail"], r"`stop_at` has shortened .* `stop_at: \d+s` would decide")
        self.assertEqual([], failed(self.simulate(agents, crash, stop_at="200s")))

    def test_too_few_honest_views_do_not_end_a_row(self):
        silent = {"behaviour": "silent", "agents": [f"member[{rank}]" for rank in (0, 2, 4, 6, 8)]}
        result = self.simulate(replicas("hotstuff", 16, hotstuff={"reign": 1}), silent)
        self.assertEqual(1, result["performance"]["completed_share"])

    def test_swim_is_watched_for_the_members_that_crash(self):
        faults = {"behaviour": "crash", "agents": "member[7]", "at": "5s"}, {"link": "loss", "probability": "1%"}
        derived, stated = (self.simulate(members("swim", 20), *faults, **end) for end in ({}, {"stop_at": "3min"}))
        self.assertEqual(stated["work"], derived["work"])
        self.assertLess(derived["stopped_at_ns"], 119e9)  # a quarter of the time if any member could fail

    def test_causes_are_tested_if_only_the_fault_gives_the_end(self):
        result = self.simulate(members("swim", 20), SPLIT, code=CHECK_FAILED, cause_runs=10)
        self.assertEqual("tested", result["cause_test"]["status"])
        self.assertEqual([0], result["cause_test"]["checks"][0]["sufficient"])


if __name__ == "__main__":
    unittest.main()
