"""A run names each of these traps when it occurs, and a run without the trap stays quiet."""

import json
import re
import unittest

from support import CHECK_FAILED, OK, PROJECT, CliTest


def consensus(protocol, workload, clients=1, **sections):
    return {**sections, "agents": [
        {"group": "replica", "count": 3 if protocol == "raft" else 4, "stack": [protocol]},
        {"group": "client", "count": clients, "stack": ["consensus_client"], "workload": workload}]}


def hierarchy(every, owner=None, **sections):
    return {**sections, "agents": [
        {"group": "member", "count": 5, "stack": ["hierarchy_member"]},
        {"group": "owner", "stack": ["job_owner"], "workload": {"requests": 10, "every": every},
         "job_owner": {"job": {"tasks": 4, "work": "500Mf"}, **(owner or {})}}]}


def with_retry(document):
    document["agents"][1]["consensus_client"] = {"retry": "1s"}
    return document


def pause(begin, end):
    return [{"behaviour": "pause", "agents": "replica", "at": begin, "until": end}]


class Traps(CliTest):
    def result(self, document, *arguments, code=OK):
        return self.run_json(self.write("a.yaml", json.dumps(document)), "--no-trace", "--cause-runs=0", *arguments, code=code)

    def notes(self, document, kind, *arguments, **options):
        advisories = self.result(document, *arguments, **options)["advisories"]
        return [each["values"] for each in advisories if each["kind"] == kind]

    def test_a_bound_that_holds_only_because_of_heal_at(self):
        workload = {"requests": 10, "every": "100ms"}
        auction = {"agents": [{"group": "buyer", "stack": ["auctioneer"], "workload": workload},
                              {"group": "bidder", "count": 4, "stack": ["bidder"]}]}
        delivery = {"agents": [
            {"group": "peer", "count": 2, "stack": ["exactly_once", "traffic"], "workload": {**workload, "requests": 5}}]}
        for check, document in {"progress": consensus("pbft", workload), "completion": hierarchy("1s"),
                                "auction_progress": auction, "conservation": delivery}.items():
            for within, cases in ("100us", [10]), ("20s", []):
                with self.subTest(check, within=within):
                    document = {**document, "heal_at": "30s", "stop_at": "60s", "checks": [{check: {"within": within}}]}
                    self.assertEqual(cases, [each["cases"] for each in self.notes(document, "bound_from_heal_at")])

    def test_a_failure_detector_that_has_observed_nobody(self):
        for mode in "strict", "eventual":
            for stop_at, held, code in ("100ms", 0, CHECK_FAILED), ("3s", 8, OK):
                with self.subTest(mode, stop_at=stop_at):
                    document = {"agents": [{"group": "member", "count": 8, "stack": ["swim"]}],
                                "stop_at": stop_at, "checks": [{"membership_accuracy": {"mode": mode}}]}
                    self.assertEqual(held, self.result(document, code=code)["checks"][0]["cases"]["held"])

    def test_a_short_run_does_not_fail_on_a_promised_check_of_the_failure_detector(self):
        for stop_at in "800ms", "3s":
            with self.subTest(stop_at):
                document = consensus("pbft", {"requests": 3, "every": "100ms"}, stop_at=stop_at)
                document["agents"][0]["stack"].insert(0, "swim_layer")
                self.assertEqual([], self.result(document, "--strict")["warnings"])

    def test_dropped_work_outside_a_sweep(self):
        document = hierarchy("300ms", owner={"deadline": "1s"})
        expired = self.result(document)["work"]["jobs"]["expired"]
        self.assertGreater(expired, 0)
        self.assertIn({"work": "jobs", "dropped": expired, "offered": 10}, self.notes(document, "dropped_work"))
        self.assertRegex(self.expect(OK, self.conclave("run", "a.yaml", "--seeds", "2")).stdout, r"mean latency .* I\n")
        self.assertEqual([], self.notes(hierarchy("1s", owner={"deadline": "1s"}), "dropped_work"))

    def test_requests_that_wait_for_their_clients_retry(self):
        document = consensus("raft", {"requests": 20, "every": "100ms", "start": "2s"},
                             faults=[{"behaviour": "crash", "agents": "replica[leader]", "at": "3s"}])
        timer = self.result(with_retry(document))["work_timing"]["requests"]["waits"]["timers"][0]
        self.assertEqual(("agents.client.consensus_client.retry", 10**9), (timer["option"], timer["slowest_ns"]))

    def test_no_timer_is_blamed_for_a_busy_link_or_a_lost_quorum(self):
        for name, change, code in ("catch_up", "raft.catch_up=true", OK), ("raft_failover", "count=3", CHECK_FAILED):
            with self.subTest(name):
                result = self.run_json(PROJECT / f"scenarios/gallery/{name}.yaml", f"--set=agents.replica.{change}", code=code)
                self.assertNotIn("costly_timer", [each["kind"] for each in result["advisories"]])

    def test_a_bound_that_counts_from_heal_at_says_so(self):
        self.write("a.yaml", json.dumps(consensus("pbft", {"requests": 3})))
        for settings in [], ["--set=heal_at=100ms"]:
            printed = self.expect(OK, self.conclave("run", "a.yaml", "--verbose", *settings)).stdout
            self.assertEqual(bool(settings), "the time before `heal_at` does not count" in printed)

    def test_a_failure_does_not_list_a_check_that_could_not_apply(self):
        self.write("a.yaml", json.dumps(hierarchy("1s", checks=[{"completion": {"within": "1ms"}}])))
        self.assertNotIn("job_stop", self.expect(CHECK_FAILED, self.conclave("run", "a.yaml")).stdout)

    def test_a_stall_is_no_saturation(self):
        for requests, end in (30, "4s"), (100, "10s"):
            with self.subTest(requests=requests):
                document = consensus("pbft", {"requests": requests, "every": "100ms"}, faults=pause("1s", end))
                self.assertEqual([], self.notes(document, "saturated"))

    def test_an_overload_with_a_stall_is_still_saturation(self):
        document = consensus("pbft", {"requests": 100, "every": "100ms"}, faults=pause("1s", "9500ms"), checks=[])
        document["platform"] = {"star": {"latency": "15ms"}}  # a request takes 150 ms, and only one is sent at a time
        document["agents"][1]["consensus_client"] = {"outstanding": 1}
        self.assertEqual(1, len(self.notes({**document, "stop_at": "60s"}, "saturated")))

    def test_an_overload_after_a_slow_election_is_saturation(self):
        document = consensus("raft", {"rate": "150/s", "arrivals": "poisson", "duration": "20s"}, 4)
        document["agents"][0].update(count=4, handling="20ms")  # at most 50 requests per second
        note, = self.notes(document, "saturated")
        self.assertIn("message handling", note["bottleneck"])

    def test_two_faces_that_always_agree(self):
        for agents, clients, notes in ("replica[0]", 1, 1), ("replica[3]", 2, 1), ("replica[0]", 2, 0):
            with self.subTest(agents, clients=clients):
                document = consensus("pbft", {"requests": 5, "every": "100ms"}, clients,
                                     faults=[{"behaviour": "two_faced", "agents": agents}])
                self.assertEqual(notes, len(self.notes(document, "no_equivocation", "--strict")))

    def test_too_few_electors(self):
        crash, restart = {"behaviour": "crash", "at": "3s"}, {"behaviour": "crash_recover", "at": "3s", "until": "9s"}
        for fault, agents, ends in ((crash, "member[0..1]", ["the end"]), (restart, "member[1..2]", ["9 s"]),
                                    (crash, "member[0]", [])):
            with self.subTest(agents):
                document = hierarchy("1s", faults=[{**fault, "agents": agents}], checks=[{"completion": {"within": "1ms"}}],
                                     stop_at="30s")
                causes = "\n".join(self.result(document, code=CHECK_FAILED)["causes"])
                self.assertEqual(ends, re.findall(r"too few electors of `member` were up from 3 s until (.*), because", causes))


if __name__ == "__main__":
    unittest.main()
