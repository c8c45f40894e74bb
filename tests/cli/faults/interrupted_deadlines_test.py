"""A brief fault only interrupts the deadline of work that is retried, and no explanation takes it for a lasting one."""

import unittest

from allocation_support import notes
from lapsed_excuses_test import LOAD, ExcuseTest, check, cut_off, replicated, silent, stream
from support import CHECK_FAILED

SLOW_STAR = {"star": {"latency": "10ms"}}


def closed_loop(protocol, count, clients=1):
    replicas, client = replicated(protocol, count, clients, {"duration": "20s"})
    return [replicas, {**client, "consensus_client": {"closed_loop": True, "outstanding": 2}}]


def crash(agents, at):
    return {"behaviour": "crash", "agents": agents, "at": at}


class Deadlines(ExcuseTest):
    def test_a_closed_loop_fails_wherever_the_silence_lies(self):
        for period in ("4900ms", "5100ms"), ("5500ms", "5700ms"), ("8s", "8200ms"):
            with self.subTest(period):
                self.assert_violates("progress", closed_loop("pbft", 4), crash("replica[2..3]", "5s"), silent("client", *period),
                                     platform=SLOW_STAR)

    def test_a_starved_loop_fails_and_a_served_one_passes(self):
        agents, silence = closed_loop("raft", 3, clients=2), silent("client[1]", "5500ms", "5700ms")
        self.simulate(agents, silence, platform=SLOW_STAR, strict=True)
        self.assert_violates("progress", agents, {"link": "loss", "senders": "client[1]", "from": "5s"}, silence,
                             platform=SLOW_STAR)

    def test_dead_replicas_are_a_deadlock(self):
        self.assert_violates("deadlock", closed_loop("pbft", 4), crash("replica", "5s"), silent("client", "6s", "6200ms"),
                             platform=SLOW_STAR)

    def test_a_long_silence_of_the_only_client_is_no_deadlock(self):
        self.simulate(closed_loop("pbft", 4), silent("client", "2s", "14s"), platform=SLOW_STAR,
                      checks=[{"deadlock": {"quiet": "10s"}}])

    def test_a_stated_bound_starts_again_after_the_silence(self):
        agents = replicated("pbft", 4, load={"rate": "1/s", "duration": "6s"})
        bound = [{"progress": {"within": "1s"}}]
        self.assert_violates("progress", agents, crash("replica[0]", "4500ms"), silent("client", "5200ms", "5250ms"), checks=bound)

        # The request of 1 s is withheld, and completes with its retry after 2 s.
        self.simulate(agents, silent("client", "900ms", "1900ms"), checks=[{"progress": {"within": "500ms"}}])

    def test_the_excuse_stays_for_a_stack_that_cannot_retry(self):
        report = self.simulate(stream("at_most_once"), silent("producer"), checks=["conservation"])
        self.assertEqual((5, "holds"), (report["work"]["messages"]["open"], check(report, "conservation")["state"]))

    def test_messages_to_a_silent_sequencer_are_no_service(self):
        peers = [{"group": "peer", "count": 4, "stack": ["exactly_once", "fifo", "sequencer", "traffic"],
                  "traffic": {"pattern": "all"}, "workload": LOAD}]
        report = self.simulate(peers, {"behaviour": "silent", "agents": "peer[0]", "from": "3s"}, stop_at="20s", code=CHECK_FAILED)
        self.assertEqual("fail", check(report, "conservation")["verdict"])

    def test_that_also_holds_without_a_promise_of_liveness(self):
        peers = [{"group": "peer", "count": 3, "stack": ["sequencer", "traffic"], "traffic": {"pattern": "all"},
                  "workload": {"requests": 10, "every": "200ms"}}]
        for start in "0s", "500ms":
            with self.subTest(start):
                report = self.simulate(peers, {"behaviour": "silent", "agents": "peer[0]", "from": start}, code=CHECK_FAILED)
                self.assertIn("no waiting work has completed", str(report["checks"]))

        self.simulate(peers, {"behaviour": "silent", "agents": "peer[1]", "from": "500ms"})


class Causes(ExcuseTest):
    def test_a_silent_replica_counts_against_the_fault_model_only_meanwhile(self):
        def causes(until):
            return str(self.simulate(replicated("pbft", 4), silent("replica[1]", until=until), crash("replica[3]", "5s"),
                                     cut_off("client", "15s"), code=CHECK_FAILED)["causes"])

        self.assertNotIn("2 of 4", causes("2s"))
        self.assertIn("2 of 4 `replica` were Byzantine or down at 5 s", causes("6s"))

    def test_a_sender_that_was_silent_still_has_its_reason_to_give_up(self):
        producer, consumer = stream("exactly_once")
        report = self.simulate([{**producer, "exactly_once": {"timeout": "100ms", "attempts": 3}}, consumer],
                               silent("producer", until="1200ms"), cut_off("consumer", "8s", until="12s"))
        self.assertIn("`attempts`", str(report["causes"]))
        self.assertEqual([], notes(report, "byzantine_group"))


if __name__ == "__main__":
    unittest.main()
