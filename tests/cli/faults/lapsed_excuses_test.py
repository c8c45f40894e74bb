"""A fault excuses a liveness check for as long as it explains the failure, and no longer."""

import json
import re
import unittest

from support import CHECK_FAILED, CliTest, OK

LOAD = {"rate": "10/s", "duration": "20s"}
CHURN = {"behaviour": "churn", "down": "1s"}
# The conversation of the first pair never gets beyond the gap.
PAIRS = [{"group": "a", "count": 2, "stack": ["fifo", "traffic"], "fifo": {"naks": 0},
          "traffic": {"to": "b", "pattern": "pair"}, "workload": {**LOAD, "duration": "10s"}},
         {"group": "b", "count": 2, "stack": ["fifo", "traffic"], "fifo": {"naks": 0}}]
GAP = {"link": "partition", "between": ["a[0]", "b[0]"], "from": "1s", "until": "2s"}


def replicated(protocol, count, clients=1, load=LOAD, **options):
    return [{"group": "replica", "count": count, "stack": [protocol], protocol: options},
            {"group": "client", "count": clients, "stack": ["consensus_client"], "workload": load}]


def stream(layer, consumers=1, load=LOAD):
    return [{"group": "producer", "stack": [layer, "traffic"], "traffic": {"to": "consumer"}, "workload": load},
            {"group": "consumer", "count": consumers, "stack": [layer, "traffic"]}]


def silent(agents, start="1s", until="1500ms"):
    return {"behaviour": "silent", "agents": agents, "from": start, "until": until}


def cut_off(agents, start, **more):
    return {"link": "partition", "agents": agents, "from": start, **more}


def check(report, name):
    return next(each for each in report["checks"] if each["name"] == name)


class ExcuseTest(CliTest):
    def simulate(self, agents, *faults, code=OK, **sections):
        file = self.write("s.yaml", json.dumps({"agents": agents, "faults": faults, **sections}))
        return self.run_json(file, "--no-trace", "--cause-runs=0", code=code)

    def assert_violates(self, name, agents, *faults, **sections):
        report = self.simulate(agents, *faults, code=CHECK_FAILED, **{"checks": [name], **sections})
        self.assertEqual("violated", check(report, name)["state"])


class Silence(ExcuseTest):
    def test_it_excuses_a_client_only_while_it_lasts(self):
        agents, starved = replicated("pbft", 4, clients=2), cut_off("client[0]", "5s")
        self.assert_violates("progress", agents, starved, silent("client[0]"))
        self.assert_violates("progress", agents, starved, silent("client[0]"), silent("client[0]", "60s", "61s"))
        self.assert_violates("progress", agents, starved, silent("client[0]", until="21s"))
        self.simulate(agents, starved, {"behaviour": "silent", "agents": "client[0]", "from": "1s"},
                      expect={"warnings": ["idle_link_fault"]})  # The silence leaves nothing to cut off.

    def test_a_former_leader_must_catch_up(self):
        self.assert_violates("catch_up", replicated("pbft", 4), cut_off("replica[0]", "5s"), silent("replica[leader]"))

    def test_a_replica_that_has_kept_up_is_not_behind(self):
        report = self.simulate(replicated("pbft", 4), silent("replica[3]"), checks=["catch_up"], strict=True)
        self.assertEqual(0, check(report, "catch_up")["cases"]["excused"])
        self.assertNotIn("replica_behind", str(report["advisories"]))

    def test_a_stream_that_never_recovers_causes_a_warning(self):
        peers = [{"group": "peer", "count": 4, "stack": ["causal", "traffic"], "workload": {**LOAD, "rate": "20/s"}}]
        report = self.simulate(peers, silent("peer[0]", until="2s"), strict=True, code=CHECK_FAILED)
        self.assertIn("incomplete_work", str(report["advisories"]))

    def test_a_late_silence_does_not_explain_a_stream_that_had_stalled(self):
        late = {"behaviour": "silent", "agents": "a[0]", "from": "9s"}
        self.simulate(PAIRS, late, strict=True)

        report = self.simulate(PAIRS, GAP, late, checks=[], strict=True, code=CHECK_FAILED)
        self.assertIn("incomplete_work", str(report["advisories"]))
        self.assertLessEqual(report["work"]["messages"]["excused"], 10)

    def test_a_silence_that_prevents_a_recovery_is_no_stop_of_service(self):
        producer, consumer = stream("at_most_once")
        brief = {**producer, "group": "brief", "workload": {**LOAD, "duration": "1s"}}
        self.simulate([producer, brief, consumer], cut_off("producer[0]", "2s", until="18500ms"),
                      {"behaviour": "silent", "agents": "producer[0]", "from": "18s"})

    def test_a_receiver_is_evidence_again_afterwards(self):
        self.simulate(stream("exactly_once", 2), silent("consumer[1]"), cut_off("consumer[0]", "5s"))

    def test_gossip_must_reach_a_peer_afterwards(self):
        peers = [{"group": "peer", "count": 5, "stack": ["flood", "gossip_peer"], "workload": LOAD}]
        self.simulate(peers, silent("peer[0]"), checks=["coverage"], strict=True)
        self.assert_violates("coverage", peers, silent("peer[0]"), {"link": "loss", "receivers": "peer[0]", "from": "5s"})

    def test_a_later_crash_must_be_detected(self):
        members = [{"group": "member", "count": 5, "stack": ["swim"]}]
        faults = silent("member[0]", until="20s"), {"behaviour": "crash", "agents": "member[0]", "at": "200s"}
        self.assertEqual(1, check(self.simulate(members, *faults), "failure_detection")["cases"]["held"])


class CatchUp(ExcuseTest):
    RAFT = replicated("raft", 5, first_leader=0)
    PAUSE = {"behaviour": "pause", "agents": "replica[0]", "from": "4s", "until": "8s"}

    def assert_untested_until_the_named_end(self, *faults):
        untested = check(self.simulate(self.RAFT, *faults, checks=["catch_up"], stop_at="20s", code=CHECK_FAILED), "catch_up")
        self.assertEqual("vacuous", untested["state"])
        self.assert_violates("catch_up", self.RAFT, *faults, stop_at=re.search(r"`stop_at: (\w+)`", untested["detail"])[1])

    def test_a_long_lag_is_untested_until_the_named_end(self):
        self.assert_untested_until_the_named_end(cut_off("replica[4]", "2s"), self.PAUSE)

    def test_an_ended_excuse_only_moves_the_deadline(self):
        self.assert_untested_until_the_named_end(cut_off("replica[4]", "2s"), silent("replica[4]", "11s", "12s"))

    def test_a_replica_that_has_just_returned_passes_without_having_caught_up(self):
        restart = {"behaviour": "crash_recover", "agents": "replica[4]", "at": "2s", "until": "19999ms"}
        for fault in restart, cut_off("replica[4]", "2s", until="19999ms"):
            with self.subTest(fault):
                report = self.simulate(self.RAFT, fault, checks=["catch_up"], stop_at="20s", strict=True)
                self.assertEqual(1, check(report, "catch_up")["cases"]["undecided"])

    def test_only_a_fault_before_the_deadline_excuses(self):
        sections = {"checks": [{"catch_up": {"within": "5s"}}], "stop_at": "8s"}
        cut = cut_off("replica[4]", "2s")
        for behaviour, key, more in (("crash_recover", "at", {"lasts": "10s"}), ("crash", "at", {}), ("silent", "from", {}),
                                     ("pause", "from", {"until": "20s"}), ("replay", "from", {})):
            with self.subTest(behaviour):
                fault = {"behaviour": behaviour, "agents": "replica[4]", **more}
                self.assert_violates("catch_up", self.RAFT, cut, {**fault, key: "7500ms"}, **sections)
                self.simulate(self.RAFT, cut, {**fault, key: "6500ms"}, **sections)

    def test_an_overdue_replica_may_catch_up_as_an_attacker(self):
        self.simulate(self.RAFT, cut_off("replica[4]", "2s", until="8s"),
                      {"behaviour": "replay", "agents": "replica[4]", "from": "7500ms"},
                      checks=[{"catch_up": {"within": "5s"}}], stop_at="20s")

    def test_a_loss_of_state_resets_no_lag(self):
        lost = {"agents": "replica[4]", "state": "lost"}
        restart = {"behaviour": "crash_recover", "at": "19500ms", "lasts": "100ms", **lost}
        self.assert_violates("catch_up", self.RAFT, cut_off("replica[4]", "2s"), restart, stop_at="20s")
        self.simulate(self.RAFT, cut_off("replica[4]", "19500ms"), restart, checks=["catch_up"], stop_at="20s")

        churn = {"behaviour": "churn", "up": "2s", "down": "200ms", **lost}
        self.simulate(self.RAFT, churn, checks=["catch_up"], stop_at="80s")
        for start in "2s", "25s":
            self.assert_violates("catch_up", self.RAFT, cut_off("replica[4]", start), churn, stop_at="80s")

    def test_a_lag_of_seconds_is_untested_late_in_a_run(self):
        self.assert_untested_until_the_named_end(cut_off("replica[4]", "17s"))
        self.assert_untested_until_the_named_end({"link": "loss", "agents": "replica[4]", "from": "17s",
                                                  "kinds": ["append_entries"]})

    def test_followers_that_are_all_a_moment_behind_pass(self):
        report = self.simulate(self.RAFT, checks=["catch_up"], stop_at="10003500us")
        self.assertEqual(4, check(report, "catch_up")["cases"]["undecided"])


class DownForGood(ExcuseTest):
    def test_churn_hides_no_lagging_replica(self):
        for seed in 1, 3:
            self.assert_violates("catch_up", CatchUp.RAFT, cut_off("replica[4]", "2s"),
                                 {**CHURN, "agents": "replica", "up": "15s"}, seed=seed)

    def test_a_stream_survives_churn_but_no_crash_during_it(self):
        churn = {**CHURN, "agents": "consumer", "up": "5s"}
        for seed in range(1, 6):
            self.simulate(stream("at_most_once"), churn, seed=seed)
        self.simulate(stream("at_most_once"), churn, {"behaviour": "crash", "agents": "consumer", "at": "19850ms"},
                      code=CHECK_FAILED)

    def test_a_crash_after_the_work_does_not_turn_losses_into_a_stop(self):
        report = self.simulate(stream("at_most_once"), {"link": "loss", "probability": "2%"},
                               {"behaviour": "crash", "agents": "consumer", "at": "25s"})
        self.assertGreater(report["work"]["messages"]["open"], 0)


class OtherChecks(ExcuseTest):
    HIERARCHY = [{"group": "member", "count": 9, "stack": ["hierarchy_member"]},
                 {"group": "owner", "stack": ["job_owner"], "workload": {"rate": "0.5/s", "duration": "20s"}}]

    def test_a_deposed_root_is_excused_by_a_cut_as_a_worker_is(self):
        self.simulate(self.HIERARCHY, {"link": "partition", "between": ["member[leader]", "member[rest]"], "from": "3s"})
        for member in "member[0]", "member[1]":
            with self.subTest(member):
                self.simulate(self.HIERARCHY, cut_off(member, "3s"))
                self.simulate(self.HIERARCHY, {"behaviour": "isolate", "agents": member, "from": "3s"})

    def test_a_deposed_root_has_the_deadline_of_a_worker_under_loss(self):
        for member in "member[0]", "member[1]":
            with self.subTest(member):
                loss = {"link": "loss", "agents": member, "from": "3s"}
                self.assertEqual(1, check(self.simulate(self.HIERARCHY, loss, stop_at="30s"), "tree")["cases"]["undecided"])
                self.assert_violates("tree", self.HIERARCHY, loss)

    def test_an_omit_that_loses_nothing_excuses_no_stalled_stream(self):
        omit = {"behaviour": "omit", "sends": "100%", "agents": "b[0]", "from": "100ms", "until": "200ms"}
        self.assert_violates("delivery_recovery", PAIRS, GAP, omit, checks=[{"delivery_recovery": {"recovery": "1s"}}])

    def test_a_queue_at_the_sender_is_no_loss(self):
        report = self.simulate(stream("at_most_once", 5, {**LOAD, "payload": "500kB"}), checks=["delivery_recovery"],
                               platform={"star": {"latency": "5ms", "bandwidth": "10Mbps"}}, stop_at="10s")
        self.assertGreater(check(report, "delivery_recovery")["cases"]["undecided"], 50)

    def test_the_bound_allows_for_a_quorum_that_needs_lossy_connections(self):
        def bound_s(lossy):
            report = self.simulate(replicated("hotstuff", 7, 2, {"rate": "50/s", "duration": "40s", "payload": "1kB"}),
                                   {"link": "loss", "probability": "2%", "agents": lossy},
                                   {"behaviour": "crash", "agents": "replica[5]", "at": "3s"},
                                   platform={"file": "platforms/wan_5_regions.xml"}, network={"transport": "tcp"})
            return float(re.match(r"2000 requests within (\S+) s", check(report, "progress")["detail"])[1])

        self.assertGreater(bound_s("replica[2..3]"), bound_s("replica[2]"))

    def test_accountability_counts_only_attackers(self):
        report = self.simulate(replicated("pbft", 7), {"behaviour": "equivocate", "agents": "replica[0]"},
                               {"behaviour": "omit", "agents": "replica[1..3]", "sends": "1%"},
                               {"behaviour": "pause", "agents": "replica[4]", "from": "1s", "until": "2s"})
        self.assertIn(" of 1 faulty", check(report, "accountability")["detail"])


if __name__ == "__main__":
    unittest.main()
