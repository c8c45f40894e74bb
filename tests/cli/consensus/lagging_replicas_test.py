"""A replica that stays behind an idle group is named, and one that restarts or reconnects catches up."""

import unittest

from consensus_protocols import BYZANTINE, PROTOCOLS
from consensus_support import ConsensusTest
from support import CHECK_FAILED

CUT_OFF = {"link": "partition", "agents": "replica[3]", "from": "7950ms", "until": "12s"}
STAYS_CUT_OFF = {"link": "partition", "agents": "replica[3]", "from": "7950ms"}


def hundred_requests(protocol, *faults, replica=None, **sections):
    return {"agents": [{"group": "replica", "count": 4, "stack": [protocol], **(replica or {})},
                       {"group": "client", "stack": ["consensus_client"], "workload": {"rate": "10/s", "duration": "10s"}}],
            "faults": list(faults), **sections}


def restart(rank=3, at="1s", until="12s", **more):
    return {"behaviour": "crash_recover", "agents": f"replica[{rank}]", "at": at, "until": until, **more}


def lag_notes(result):
    return [note for note in result["notes"] if "behind at the end" in note]


class Note(ConsensusTest):
    def test_it_names_a_replica_that_stays_cut_off(self):
        for protocol in BYZANTINE:
            with self.subTest(protocol):
                (note,) = lag_notes(self.simulate(hundred_requests(protocol, STAYS_CUT_OFF, strict=True)))
                self.assertRegex(note, r"^replica\[3\] is running .* lacks 20 of 100 executed requests")

    def test_a_single_missing_request_suffices_if_the_run_has_ended_by_itself(self):
        (note,) = lag_notes(self.simulate(hundred_requests("pbft", STAYS_CUT_OFF | {"from": "9850ms"})))
        self.assertIn("lacks 1 of 100", note)

    def test_it_names_a_follower_that_stays_cut_off(self):
        cut = {"link": "partition", "agents": "replica[3]", "from": "5s"}
        self.assertEqual(1, len(lag_notes(self.simulate(hundred_requests("raft", cut, replica={"raft": {"first_leader": 0}})))))

    def test_it_names_no_replica_that_is_down_or_byzantine_or_only_a_moment_late(self):
        for faults, sections in (([{"behaviour": "crash", "agents": "replica[3]", "at": "5s"}], {}),
                                 ([CUT_OFF, {"behaviour": "silent", "agents": "replica[3]"}], {}),
                                 ([CUT_OFF], {"stop_at": "8500ms"})):
            with self.subTest(faults):
                self.assertEqual([], lag_notes(self.simulate(hundred_requests("pbft", *faults, **sections))))

    def test_it_names_no_replica_that_was_removed(self):
        replica = {"changes": [{"at": "2s", "remove": "replica[3]"}]}
        self.assertEqual([], lag_notes(self.simulate(hundred_requests("raft", replica=replica))))

    def test_a_snapshot_counts_as_its_requests(self):
        for protocol in PROTOCOLS:
            with self.subTest(protocol):
                options = {"checkpoint": 10, "window": 20} if protocol == "pbft" else {"history": 10}
                content = hundred_requests(protocol, restart(until="7s", state="lost"), replica={protocol: options})
                self.assertEqual([], lag_notes(self.simulate(content)))


class Check(ConsensusTest):
    def test_empty_blocks_at_the_end_do_not_fail_it(self):
        for protocol in PROTOCOLS:
            with self.subTest(protocol):
                self.simulate(hundred_requests(protocol, checks=["catch_up"], stop_at="20s"))

    def test_missing_requests_fail_it(self):
        self.simulate(hundred_requests("hotstuff", STAYS_CUT_OFF, checks=["catch_up"]), code=CHECK_FAILED)

    def test_an_idle_group_fails_it_before_the_bound_is_over(self):
        self.simulate(hundred_requests("pbft", STAYS_CUT_OFF, checks=["catch_up"], stop_at="20s"), code=CHECK_FAILED)

    def test_a_busy_group_passes_it_before_the_bound_is_over(self):
        self.simulate(hundred_requests("pbft", CUT_OFF, checks=["catch_up"], stop_at="9s"))

    def test_decisions_above_a_gap_do_not_satisfy_it(self):
        unheard = {"link": "loss", "senders": "replica[3]", "kinds": ["status", "decision_fetch", "view_change"]}
        for start in "0s", "1s":
            with self.subTest(start):
                gap = CUT_OFF | {"from": start, "until": "2s"}
                replica = {"pbft": {"checkpoint": 200, "window": 400}}
                self.simulate(hundred_requests("pbft", gap, replica=replica, checks=["catch_up"]))
                self.simulate(hundred_requests("pbft", gap, unheard, replica=replica, checks=["catch_up"]), code=CHECK_FAILED)

    def assert_behind(self, scenario, replica):
        result = self.simulate(scenario, code=CHECK_FAILED)
        self.assertIn(f"{replica} never got beyond", str(result["checks"]))
        self.assertIn(replica, lag_notes(result)[0])

    def test_a_lag_counts_from_the_first_missing_slot(self):
        def slowed(by, stop_at):
            slow = {"behaviour": "slow", "agents": "replica[2]", "by": by, "kinds": ["append_entries"]}
            return hundred_requests("raft", slow, replica={"raft": {"first_leader": 0, "pre_vote": True}},
                                    checks=[{"catch_up": {"within": "2s"}}], stop_at=stop_at)

        for stop_at in "6s", "7s", "8s", "10s":
            self.assert_behind(slowed("100ms", stop_at), "replica[2]")
        self.assertEqual([], lag_notes(self.simulate(slowed("10ms", "10s"))))

    def test_a_replica_that_has_lost_its_state_must_catch_up(self):
        kill = {"behaviour": "process_kill", "agents": "replica[3]", "at": "1s", "lasts": "1s"}
        for protocol in PROTOCOLS:
            with self.subTest(protocol):
                self.simulate(hundred_requests(protocol, kill, checks=["catch_up"]))
        self.assert_behind(hundred_requests("pbft", kill, STAYS_CUT_OFF, checks=["catch_up"]), "replica[3]")

    def test_restarts_do_not_excuse_a_long_lag(self):
        for restarts in ({"behaviour": "crash_recover", "at": "19s", "lasts": "10ms"},
                         {"behaviour": "churn", "up": "1s", "down": "1ms"}):
            fault = {**restarts, "agents": "replica[3]", "state": "kept"}
            scenario = hundred_requests("pbft", {**CUT_OFF, "until": "20s"}, fault, checks=[{"catch_up": {"within": "3s"}}],
                                        stop_at="20s")
            self.assert_behind(scenario, "replica[3]")

    def test_only_the_last_members_must_catch_up(self):
        replica = {"count": 5, "members": "replica[0..3]", "raft": {"first_leader": 0},
                   "changes": [{"at": "1s", "add": "replica[4]"}, {"at": "2s", "remove": "replica[3]"}]}
        self.simulate(hundred_requests("raft", replica=replica, checks=["catch_up"]))
        for name in "replica[2]", "replica[4]":
            cut = {"link": "partition", "agents": name, "from": "3s"}
            self.assert_behind(hundred_requests("raft", cut, replica=replica, checks=["catch_up"]), name)

    def test_the_run_waits_no_longer_than_the_bound(self):
        def transfer_of_16_s(within):
            return hundred_requests("raft", restart(at="3s", until="8s"), checks=[{"catch_up": {"within": within}}],
                                    replica={"raft": {"first_leader": 0, "state": "2GB", "history": 20}})

        for within in "1s", "15s":
            self.assert_behind(transfer_of_16_s(within), "replica[3]")
        self.simulate(transfer_of_16_s("20s"))


class Reconnection(ConsensusTest):
    def assert_caught_up(self, protocol, *faults, **sections):
        self.assertEqual([], lag_notes(self.simulate(hundred_requests(protocol, *faults, **sections))))

    def test_a_replica_catches_up_with_an_idle_group(self):
        """The second cut begins while the replica votes on a request."""
        for protocol in PROTOCOLS:
            for start in "7950ms", "8001500us":
                with self.subTest(protocol, start=start):
                    self.assert_caught_up(protocol, CUT_OFF | {"from": start})

    def test_a_primary_that_has_backed_off_catches_up(self):
        for end in "9s", "20s":
            with self.subTest(end):
                cut = {"link": "partition", "between": ["replica[0]", "replica[1..3]"], "from": "750ms", "until": end}
                document = hundred_requests("pbft", cut)
                document["agents"][1]["workload"] = {"requests": 8, "every": "200ms"}
                self.assertEqual([], lag_notes(self.simulate(document)))

    def test_a_fast_clock_does_not_make_it_ask_too_early(self):
        fast = {"clock": {"drift": "20%"}}
        self.assert_caught_up("hotstuff", CUT_OFF, replica=fast)

    def test_any_cut_that_ends_counts(self):
        self.assert_caught_up("pbft", CUT_OFF | {"link": "loss", "probability": "100%"})
        self.assert_caught_up("pbft", outages=[{"link": "host-3.link", "at": "7950ms", "until": "12s"}])

    def test_a_restart_during_the_cut_does_not_hide_its_end(self):
        for protocol in BYZANTINE:
            for state in "kept", "lost":
                with self.subTest(protocol, state=state):
                    self.assert_caught_up(protocol, CUT_OFF | {"until": "40s"}, restart(at="9s", until="11s", state=state))

    def test_the_end_of_a_partial_loss_counts(self):
        for protocol in BYZANTINE:
            with self.subTest(protocol):
                self.assert_caught_up(protocol, CUT_OFF | {"link": "loss", "probability": "98%"})

    def test_it_asks_again_when_its_own_messages_arrive_again(self):
        unheard = {"link": "loss", "senders": "replica[3]", "from": "7950ms", "until": "14s"}
        self.assert_caught_up("hotstuff", CUT_OFF, unheard)

    def test_it_repeats_its_question_over_links_that_stay_lossy(self):
        lossy = {"link": "loss", "agents": "replica[3]", "probability": "50%", "from": "9s"}
        for seed in range(1, 6):
            with self.subTest(seed):
                self.assert_caught_up("simplex", CUT_OFF, lossy, seed=seed, stop_at="60s")

    def test_it_catches_up_with_peers_that_were_down_when_it_asked(self):
        peers = [restart(rank, at="3s", until="5s") for rank in range(3)]
        for protocol in BYZANTINE:
            for absence in CUT_OFF | {"from": "1700ms", "until": "4s"}, restart(at="1700ms", until="4s"):
                with self.subTest(protocol, absence=absence):
                    document = hundred_requests(protocol, absence, *peers)
                    document["agents"][1]["workload"] = {"requests": 10, "every": "200ms"}
                    self.assertEqual([], lag_notes(self.simulate(document)))

    def test_only_the_replica_that_was_cut_off_asks(self):
        result = self.simulate(hundred_requests("pbft", CUT_OFF | {"from": "9750ms"}))
        self.assertEqual(3, result["sent"]["status"])


class PbftRestart(ConsensusTest):
    def test_a_replica_fetches_all_that_it_has_missed(self):
        cases = {"with its state": (restart(), {}),
                 "from its disk": (restart(state="disk"), {"disk": {"sync": "1ms"}}),
                 "after a view change": (restart(rank=0), {}),
                 "beyond a checkpoint": (restart(), {"pbft": {"checkpoint": 60, "window": 120}}),
                 "with a large state": (restart(), {"pbft": {"checkpoint": 60, "window": 120, "state": "20MB"}})}
        for name, (fault, replica) in cases.items():
            with self.subTest(name):
                result = self.simulate(hundred_requests("pbft", fault, replica=replica, checks=["catch_up"]))
                self.assertEqual([], lag_notes(result))

    def test_it_asks_again_if_answers_are_lost(self):
        def cut_off(agents, start):
            return {"link": "loss", "probability": "100%", "agents": agents, "from": start, "until": "13s"}

        cases = {"only one peer answers": cut_off(["replica[0]", "replica[1]"], "11s"),
                 "the second query is lost": cut_off("replica[3]", "12100ms")}
        for name, loss in cases.items():
            with self.subTest(name):
                result = self.simulate(hundred_requests("pbft", restart(), loss, checks=["catch_up"]))
                self.assertEqual([], lag_notes(result))

    def test_it_asks_again_after_a_restart_without_state(self):
        loss = {"link": "loss", "probability": "20%", "from": "11s", "until": "13s"}
        for seed in range(1, 11):
            with self.subTest(seed):
                self.assertEqual([], lag_notes(self.simulate(hundred_requests("pbft", restart(state="lost"), loss, seed=seed))))

    def test_it_stops_asking_if_no_quorum_answers(self):
        crashes = [{"behaviour": "crash", "agents": f"replica[{rank}]", "at": "11s"} for rank in (0, 1)]
        result = self.simulate(hundred_requests("pbft", restart(), *crashes, stop_at="60s"))
        self.assertEqual(3 * 9, result["sent"]["status"])

    def test_it_asks_once_if_one_answer_suffices(self):
        for at, until in ("9s", "12s"), ("1s", "1500ms"):
            with self.subTest(at):
                result = self.simulate(hundred_requests("pbft", restart(at=at, until=until), checks=["catch_up"]))
                self.assertEqual(3, result["sent"]["status"])

    def test_it_does_not_ask_again_when_the_load_ends_on_a_checkpoint(self):
        replica = {"pbft": {"checkpoint": 10, "window": 20}}
        result = self.simulate(hundred_requests("pbft", restart(until="1500ms"), replica=replica, stop_at="20s"))
        self.assertEqual(3, result["sent"]["status"])


if __name__ == "__main__":
    unittest.main()
