"""The liveness checkers give the same state and counts in the same situation, alone and beside a busier healthy instance."""

import json
import re
import unittest

from model_support import model
from sizes import in_both_sizes, sample
from support import CHECK_FAILED, OK, CliTest

CHECKERS = ("progress", "auction_progress", "completion", "conservation", "model_progress")
CUT = {"link": "partition", "between": ["server", "user"], "from": "6.5s"}
CHURN = {"behaviour": "churn", "agents": "user", "from": "12s", "up": {"mean": "4s", "distribution": "fixed"}, "down": "10ms"}
# Ten units are offered from 2 s to 11 s, and have 15 s. Each situation has its settings, the state, and some counts.
SITUATIONS = {
    "no fault": ({}, "holds", {"held": 10, "violated": 0, "excused": 0, "undecided": 0}),
    "the run ends under load": ({"stop_at": "11001ms"}, "holds", {"held": 9, "undecided": 1}),
    "a partition until heal_at": ({"faults": [CUT], "heal_at": "22s", "stop_at": "40s"}, "holds", {"held": 10}),
    "a partition beyond the bound": ({"faults": [CUT]}, "violated", {"held": 5}),
    "a partition, and the bound after the run": ({"faults": [CUT], "stop_at": "14s"}, "vacuous", {"held": 5, "undecided": 5}),
    "a partition, and the owner keeps restarting": ({"faults": [CUT, CHURN], "stop_at": "55s"}, "violated", {"held": 5}),
    "a crashed owner": ({"faults": [{"behaviour": "crash", "agents": "user", "at": "6.5s"}]}, "holds", {"held": 5, "excused": 5}),
}


def instance(checker, prefix="", load=1, **owner):
    servers, users = f"{prefix}server", f"{prefix}user"
    server, user = {
        "progress": ({"stack": ["raft"]}, {"stack": ["consensus_client"], "consensus_client": {"replicas": servers}}),
        "auction_progress": ({"stack": ["bidder"]},
                             {"stack": ["auctioneer"], "auctioneer": {"bidders": servers, "tasks": [{"reserve": 200}]}}),
        "completion": ({"stack": ["hierarchy_member"]},
                       {"stack": ["job_owner"], "job_owner": {"members": servers, "job": {"tasks": 4, "work": "5Mf"}, **owner}}),
        "conservation": ({"stack": ["exactly_once", "traffic"], "traffic": {"to": users}},
                         {"stack": ["exactly_once", "traffic"], "traffic": {"to": servers}}),
        "model_progress": ({"stack": ["exactly_once", "model_provider"], "count": 1,
                            "model_provider": {"models": [model(first_token="10ms")]}},
                           {"stack": ["exactly_once", "model_client"],
                            "model_client": {"caller": {"provider": servers}, "calls": {"input_tokens": 10, "output_tokens": 1}}}),
    }[checker]
    workload = {"requests": 10 * load, "every": f"{1000 // load}ms", "start": "2s"}
    return [{"group": servers, "count": 3, **server}, {"group": users, "count": 1, "workload": workload, **user}]


class Deadlines(CliTest):
    def simulate(self, checker, agents, **settings):
        # A model client reports its open calls as failed when it restarts.
        options = {"within": "15s", **({"complete": True} if checker == "model_progress" else {})}
        content = {"seed": 1, "platform": {"star": {"hosts": 8, "latency": "1ms"}}, "agents": agents,
                   "stop_at": "30s", "checks": [{checker: options}], **settings}
        result = self.conclave("run", self.write("scenario.yaml", json.dumps(content)), "--json", "--no-trace", "--cause-runs=0")
        self.assertIn(result.returncode, (OK, CHECK_FAILED), result.stderr)
        return json.loads(result.stdout)

    @in_both_sizes
    def test_each_checker_in_each_situation(self):
        for number, checker in enumerate(CHECKERS):
            with_neighbour = sample(SITUATIONS, len(SITUATIONS), number + 2)
            for name, (settings, state, counts) in SITUATIONS.items():
                if (checker, name) == ("auction_progress", "a crashed owner"):
                    state = "vacuous"  # An auctioneer is no mere client, so the service stops with it.
                with self.subTest(checker=checker, situation=name):
                    alone = self.simulate(checker, instance(checker), **settings)["checks"][0]
                    self.assertEqual((state, counts), (alone["state"], {key: alone["cases"][key] for key in counts}), alone)
                    if name not in with_neighbour:
                        continue
                    beside = self.simulate(checker, instance(checker) + instance(checker, "busy_", 20), **settings)["checks"][0]
                    self.assertEqual((state, alone["kind"]), (beside["state"], beside["kind"]), beside)

    def test_the_named_stop_at_decides_the_check(self):
        for checker in CHECKERS:
            with self.subTest(checker):
                report = self.simulate(checker, instance(checker), faults=[CUT], stop_at="14s")
                self.assertEqual("fail", report["verdict"])
                stop_at = re.search(r"`stop_at: (\w+)`", report["checks"][0]["detail"])[1]
                later = self.simulate(checker, instance(checker), faults=[CUT], stop_at=stop_at)
                self.assertEqual("violated", later["checks"][0]["state"])

    def test_no_stop_at_is_named_if_none_would_decide(self):
        for checker in ("auction_progress", "completion"):
            agents = instance(checker, deadline="2s")
            check = self.simulate(checker, agents, faults=[CUT], stop_at="12s", checks=[checker])["checks"][0]
            self.assertEqual(("vacuous", False), (check["state"], "stop_at" in check["detail"]))

    def test_expiry_is_no_service(self):
        for others in ([], instance("completion", "busy_", 20)):
            check = self.simulate("completion", instance("completion", deadline="2s") + others, faults=[CUT])["checks"][0]
            self.assertEqual(("fail", "vacuous", 5), (check["verdict"], check["state"], check["cases"]["excused"]))

    def test_overload_that_sheds_work_passes(self):
        agents = instance("completion", load=5, deadline="2s", job={"tasks": 4, "work": "200Mf"})
        agents[0]["hierarchy_member"] = {"job_limit": 2}
        report = self.simulate("completion", agents, strict=True)
        jobs, cases = report["work"]["jobs"], report["checks"][0]["cases"]
        self.assertEqual(("pass", jobs["completed"], 50), (report["verdict"], cases["held"], cases["held"] + cases["excused"]))
        self.assertGreater(cases["excused"], 10)

    def test_a_long_task_is_no_stop(self):
        agents = instance("completion")
        late = {**instance("completion", job={"tasks": 1, "work": "100Gf"})[1], "group": "late"}
        report = self.simulate("completion", [*agents, {**late, "workload": {"requests": 1, "start": "20s"}}])
        self.assertEqual(("holds", 1), (report["checks"][0]["state"], report["checks"][0]["cases"]["undecided"]))

    def test_a_short_silence_does_not_rule_out_a_deadlock(self):
        report = self.simulate("progress", instance("progress"), faults=[CUT], stop_at="14s", checks=["deadlock"])
        self.assertEqual("vacuous", report["checks"][0]["state"])


if __name__ == "__main__":
    unittest.main()
