"""A derived liveness bound follows the leaders that can fail, and not the size of the group."""

import unittest

from consensus_protocols import PROTOCOLS
from consensus_support import COSTS, ConsensusTest
from support import CHECK_FAILED

LIGHT_LOSS = {"link": "loss", "probability": "1%"}


def group(protocol, replicas, *faults, **sections):
    return {"platform": {"star": {"latency": "20ms"}}, "crypto": COSTS, "faults": list(faults), **sections,
            "agents": [{"group": "replica", "count": replicas, "stack": [protocol]},
                       {"group": "client", "count": 1, "stack": ["consensus_client"],
                        "workload": {"requests": 4, "every": "500ms"}}]}


def crash(ranks, at="700ms"):
    return {"behaviour": "crash", "agents": f"replica[{ranks}]", "at": at}


class Bounds(ConsensusTest):
    def bound_s(self, content):
        self.complete(content)
        return self.recorded("within")

    def test_faulty_replicas_that_never_lead_do_not_lengthen_it(self):
        calm = self.bound_s(group("pbft", 40))
        self.assertEqual(calm, self.bound_s(group("pbft", 40, crash("20..25"), LIGHT_LOSS)))
        self.assertLess(calm, self.bound_s(group("pbft", 40, crash("0..3"), LIGHT_LOSS)))

    def test_idle_clients_do_not_lengthen_it(self):
        def bound_s(clients):
            content = group("pbft", 4, platform={"star": {"bandwidth": "10Mbps"}})
            content["agents"][1].update(count=clients, workload={"rate": "1/s", "duration": "10s", "payload": "100kB"})
            self.simulate(content)
            return self.recorded("within")

        self.assertEqual(bound_s(40), bound_s(1000))

    def test_a_stable_leader_gets_room_for_one_view_change(self):
        content = group("pbft", 7, {"link": "loss", "probability": "5%"})
        content["agents"][0]["pbft"] = {"view_timeout": "12s"}
        self.assertEqual(60, self.bound_s(content))

    def test_it_allows_for_faulty_leaders_after_an_honest_one_that_is_cut_off(self):
        cut = {"link": "partition", "agents": "replica[0..1]", "from": "700ms", "until": "3s"}
        self.assertGreater(self.bound_s(group("pbft", 40, crash("2..5"), cut)), 2 * self.bound_s(group("pbft", 40)))

    def test_it_allows_for_every_fault_that_fails_a_view(self):
        for fault in ({"behaviour": "crash", "when": {"slot": 3}}, {"behaviour": "disk_stall", "at": "700ms"},
                      {"behaviour": "clock_freeze", "from": "1ms"}):
            with self.subTest(fault["behaviour"]):
                content = group("pbft", 16, {**fault, "agents": "replica[0..4]"})
                content["agents"][0].update(disk={}, pbft={"batch_delay": "5ms"})
                self.complete(content)

    def test_slow_clocks_stretch_it_only_if_a_quorum_needs_them(self):
        def with_slow(agents):
            return self.bound_s(group("pbft", 19, crash("0..2"), {"behaviour": "clock_drift", "rate": 0.1, "agents": agents}))

        self.assertGreater(with_slow("replica"), 5 * with_slow("replica[10]"))

    def test_it_allows_for_more_than_f_crashed_leaders_while_a_quorum_remains(self):
        content = group("pbft", 10, crash("0..3"))
        content["agents"][0]["pbft"] = {"f": 1}
        self.complete(content)

    def test_raft_waits_for_the_first_election_timeouts_only(self):
        bound_s = self.bound_s(group("raft", 501, crash("leader")))
        self.assertLess(bound_s, 3 * self.bound_s(group("raft", 15, crash("leader"))))

    def test_a_bare_majority_gets_the_whole_spread(self):
        bound_s = self.bound_s(group("raft", 201, crash("101..200")))
        self.assertGreaterEqual(bound_s, 10 * self.recorded("election_spread"))


class End(ConsensusTest):
    def test_a_stated_bound_shortens_the_run_of_a_dead_group(self):
        cut = {"link": "partition", "agents": "replica[4..6]", "from": "700ms"}
        content = group("pbft", 7, cut, checks=[{"progress": {"within": "15s"}}])
        content["agents"][0]["pbft"] = {"view_timeout": "20s"}
        result = self.simulate(content, CHECK_FAILED)
        self.assertGreater(result["sim_time_s"], 10)
        self.assertLess(result["sim_time_s"], 40)

    def ends_early(self, content):
        """Runs a scenario whose requests fail, and would be due only after a minute."""
        content["checks"] = [{"progress": {"within": "60s"}}, *content.get("checks", [])]
        result = self.simulate(content, CHECK_FAILED)
        detail = next(check["detail"] for check in result["checks"] if check["name"] == "progress")
        self.assertEqual(result["sim_time_s"] < 30, "no quorum can return" in detail, detail)
        return result["sim_time_s"] < 30

    def test_a_run_ends_when_no_quorum_can_return(self):
        for protocol in PROTOCOLS:
            with self.subTest(protocol):
                self.assertTrue(self.ends_early(group(protocol, 7, crash("3..6"))))

    def test_byzantine_replicas_count_as_up(self):
        silent = {"behaviour": "silent", "agents": "replica[4]"}
        self.assertFalse(self.ends_early(group("pbft", 7, crash("5..6"), silent)))

    def test_a_check_of_silence_sees_the_whole_stall(self):
        self.assertFalse(self.ends_early(group("raft", 7, crash("3..6"), checks=["deadlock"])))

    def test_it_waits_for_replicas_that_return(self):
        self.complete(group("pbft", 7, {"behaviour": "pause", "agents": "replica[3..6]", "from": "700ms", "until": "40s"}))

    def test_it_waits_for_the_work_of_another_shard(self):
        content = group("pbft", 7, crash("3..6"))
        content["agents"] += [
            {"group": "other", "count": 4, "stack": ["pbft"], "pbft": {"view_timeout": "20s"}},
            {"group": "user", "stack": ["consensus_client"], "consensus_client": {"replicas": "other"},
             "workload": {"requests": 1}}]
        content["faults"].append({"behaviour": "crash", "agents": "other[0]", "at": "0s"})
        result = self.stall(content)
        self.assertEqual(2 + 1, result["consensus"]["requests_completed"])


if __name__ == "__main__":
    unittest.main()
