"""A sound run lasts as long as its slow work needs, and passes wherever its end falls."""

import json
import unittest

from lapsed_excuses_test import ExcuseTest, check, cut_off, replicated, stream
from support import CHECK_FAILED, OK

TCP = {"transport": "tcp"}
LOSS = {"link": "loss", "probability": "1%"}


def transfer(payload, receivers=1):
    return [{"group": "source", "stack": ["traffic"], "traffic": {"to": "sink", "pattern": "all"},
             "workload": {"requests": 1, "payload": payload}},
            {"group": "sink", "count": receivers, "stack": ["traffic"]}]


class SlowLinks(ExcuseTest):
    def test_a_bound_allows_for_the_rate_of_lossy_tcp(self):
        peers = [{"group": "peer", "count": 4, "stack": ["bracha"], "bracha": {"origins": 1},
                  "workload": {"requests": 1, "payload": "1MB"}}]
        report = self.simulate(peers, LOSS, network=TCP, platform={"star": {"latency": "25ms", "bandwidth": "1Gbps"}})
        self.assertEqual(1, check(report, "reliable_broadcast")["cases"]["held"])

    def test_a_run_waits_for_a_transfer_over_lossy_tcp(self):
        report = self.simulate(transfer("30MB"), LOSS, network=TCP, platform={"star": {"latency": "2.5ms", "bandwidth": "1Gbps"}})
        self.assertEqual(1, report["work"]["messages"]["completed"])

    def test_a_run_waits_for_the_copies_that_a_limit_holds(self):
        limit = {"link": "bandwidth", "agents": "sink", "limit": "2Mbps"}
        for network in {}, TCP:
            with self.subTest(network):
                report = self.simulate(transfer("5MB", 2), limit, network=network)
                self.assertEqual(2, report["work"]["messages"]["completed"])

    def test_that_includes_a_limit_which_begins_later(self):
        source, sinks = transfer("5MB", 2)
        source["workload"]["start"] = "2s"
        for network in {}, TCP:
            with self.subTest(network):
                report = self.simulate([source, sinks], {"link": "bandwidth", "agents": "sink", "limit": "1Mbps", "from": "1s"},
                                       network=network)
                self.assertEqual(2, report["work"]["messages"]["completed"])


class Ends(ExcuseTest):
    HIERARCHY = [{"group": "member", "count": 9, "stack": ["hierarchy_member"]},
                 {"group": "owner", "stack": ["job_owner"], "job_owner": {"job": {"tasks": 6, "work": "50Mf"}},
                  "workload": {"rate": "1/s", "duration": "20s"}}]
    ROOT_CRASH = {"behaviour": "crash", "agents": "member[0]"}

    def test_catch_up_does_not_wait_for_a_replica_whose_host_stays_off(self):
        report = self.simulate(replicated("raft", 5), {"behaviour": "churn", "agents": "replica", "up": "15s", "down": "500ms"},
                               outages=[{"host": "host-4", "at": "3s"}], checks=["catch_up"])
        self.assertLess(report["sim_time_s"], 30)

    def test_a_cut_excuses_an_orphan_but_a_loss_does_not(self):
        crash = {**self.ROOT_CRASH, "at": "6s"}
        self.simulate(self.HIERARCHY, cut_off("member[5]", "3s"), crash)
        self.assert_violates("tree", self.HIERARCHY, {"link": "loss", "agents": "member[5]", "from": "3s"}, crash)

    def test_the_tree_before_a_last_crash_of_its_root_is_evidence(self):
        report = self.simulate(self.HIERARCHY, {**self.ROOT_CRASH, "at": "29900ms"}, stop_at="30s")
        self.assertEqual(8, check(report, "tree")["cases"]["held"])

    def test_that_crash_does_not_excuse_a_missed_deadline(self):
        self.assert_violates("tree", self.HIERARCHY, {"link": "loss", "senders": "member[5]", "from": "22s"},
                             {**self.ROOT_CRASH, "at": "59900ms"}, stop_at="60s")

    def test_copies_on_their_way_show_no_lack_of_recovery(self):
        agents = stream("exactly_once", load={"rate": "50/s", "duration": "20s"})
        report = self.simulate(agents, cut_off("consumer", "5s", until="13s"),
                               platform={"star": {"latency": "25ms"}}, checks=["delivery_recovery"], stop_at="20s")
        self.assertEqual(2, check(report, "delivery_recovery")["cases"]["undecided"])

    def test_only_a_stop_is_a_service_that_never_resumed(self):
        def summary(fault, code):
            stack = ["exactly_once", "per_key", "traffic"]
            agents = [{"group": "broker", "stack": stack, "traffic": {"to": "consumer", "keys": 100},
                       "workload": {"rate": "100/s", "duration": "60s", "payload": "1kB"}},
                      {"group": "consumer", "count": 2, "stack": stack}]
            file = self.write("s.yaml", json.dumps({"agents": agents, "faults": [fault], "stop_at": "61s"}))
            return self.expect(code, self.conclave("run", file, "--no-trace", "--cause-runs=0")).stdout

        self.assertNotIn("never resumed", summary({"behaviour": "slow", "agents": "consumer[1]", "by": "10s"}, OK))
        self.assertIn("never resumed", summary({"behaviour": "crash", "agents": "consumer", "at": "30s"}, CHECK_FAILED))


if __name__ == "__main__":
    unittest.main()
