"""Consensus verdicts and results count the whole workload, follow the protocol, and name the cause of a failure."""

import json
import unittest

from consensus_protocols import BYZANTINE, ROTATING
from consensus_support import ConsensusTest, failed_checks, scenario
from support import CHECK_FAILED, USAGE, work_counts

PROGRESS = {"progress": {"within": "1s"}}


def overloaded(every="100ms", **client):
    """A request takes 250 ms, and the client has one session."""
    return scenario("pbft", 4, {"requests": 100, "every": every}, star={"latency": "25ms"}, client={"outstanding": 1, **client},
                    stop_at="12s", checks=[PROGRESS], over_time={"every": "1s"})


def crash(agents, at, **more):
    return {"behaviour": "crash_recover" if more else "crash", "agents": agents, "at": at, **more}


class Omissions(ConsensusTest):
    def test_safety_checks_cover_a_leader_of_raft_that_omits(self):
        # Followers get no news of commits, so only the leader executes the request.
        omit = {"behaviour": "omit", "agents": "replica[0]", "from": "1001500us", "sends": "100%", "kinds": ["append_entries"]}
        content = scenario("raft", 3, {"requests": 1, "start": "1s"}, options={"first_leader": 0}, faults=[omit], stop_at="1100ms")
        details = {check["name"]: check["detail"] for check in self.complete(content)["checks"]}
        self.assertEqual("1 request in one order, 1 execution", details["total_order"])

    def test_replicas_of_raft_that_omit_can_violate_agreement(self):
        wipe = crash("replica", "2s", until="2100ms", state="lost")
        for fault in ({"behaviour": "omit", "sends": "1%"}, {"behaviour": "delay", "by": "1ms"}):
            with self.subTest(fault["behaviour"]):
                content = scenario("raft", 3, {"requests": 6, "every": "500ms"}, stop_at="5s", checks=["agreement"],
                                   faults=[{**fault, "agents": "replica", "until": "1s"}, wipe])
                self.assertIn("slot 2: ", self.simulate(content, code=CHECK_FAILED)["checks"][0]["detail"])


class Backlog(ConsensusTest):
    def test_the_wait_in_the_client_counts(self):
        result = self.simulate(overloaded(), code=CHECK_FAILED)
        self.assertEqual(work_counts(offered=100, completed=47, open=53), result["work"]["requests"])
        consensus = result["consensus"]
        self.assertEqual(48, consensus["requests_issued"])
        # Request 47 is offered at 4.6 s, issued at 11.5 s and answered at 11.75 s.
        self.assertAlmostEqual(7.15e9, consensus["request_latency_ns"]["max"], delta=1e7)
        self.assertAlmostEqual(6.9e9, consensus["client_wait_ns"]["max"], delta=1e7)
        self.assertRegex(" ".join(result["causes"]), "52 of them were never issued .*`outstanding`")
        self.assertEqual(100, result["over_time"]["requests"]["begun"])
        self.assertEqual(100, result["over_time"]["requests"]["begun"])

    def test_enough_sessions_pass(self):
        self.complete(overloaded(outstanding=4))

    def test_a_closed_loop_has_no_backlog(self):
        for content in (overloaded(closed_loop=True), overloaded(every="1us")):
            self.assertEqual(0, self.simulate(content)["work"]["requests"]["open"])
        self.simulate(overloaded(every="1us", closed_loop=False), code=CHECK_FAILED)


class BenignFaults(ConsensusTest):
    def run_with(self, checks=(PROGRESS, {"deadlock": {"quiet": "1s"}}), code=0, **sections):
        content = scenario("pbft", 4, {"requests": 50}, checks=list(checks), stop_at="30s", **sections)
        return self.simulate(content, code)

    def test_a_client_is_excused_while_it_is_down(self):
        for sections, failed in (({"faults": [crash("client", "2002ms")]}, 30),
                                 ({"faults": [crash("client", "2002ms", lasts="2s")]}, 20),
                                 ({"faults": [crash("client", "2002ms", lasts="2s", state="lost")]}, 21),
                                 ({"outages": [{"host": "host-4", "at": "2050ms", "until": "4050ms"}]}, 20),
                                 ({"faults": [{"behaviour": "pause", "agents": "client", "from": "2s", "until": "4s"}]}, 0)):
            with self.subTest(sections):
                work = self.run_with([{"progress": {"within": "1500ms"}}, {"deadlock": {"quiet": "1500ms"}}], **sections)["work"]
                self.assertEqual(work_counts(offered=50, completed=50 - failed, failed=failed), work["requests"])

    def test_a_later_crash_of_the_client_hides_no_stall(self):
        result = self.run_with(code=CHECK_FAILED, faults=[crash("replica[2..3]", "1s"), crash("client", "29s")])
        self.assertEqual(["progress", "deadlock"], failed_checks(result))
        self.assertIn("2 of 4 `replica` were down at 1 s, and pbft tolerates 1", result["causes"][0])

    def test_replicas_that_return_with_their_state_are_within_the_fault_model(self):
        result = self.run_with(code=CHECK_FAILED, checks=[{"progress": {"within": "1s"}}],
                               faults=[crash("replica[2..3]", "1s", lasts="3s", state="kept")])
        self.assertIn("2 of 4 `replica` were down at 1 s, so pbft had no quorum until they returned", result["causes"])

    def test_replicas_are_checked_until_they_crash(self):
        result = self.run_with(["certificates", "accountability", "forensics"], faults=[crash("replica", "9s")],
                               expect={"warnings": ["fault_after_work"]})
        self.assertEqual(50, result["consensus"]["rounds_decided"])


class Causes(ConsensusTest):
    def causes(self, content):
        return " | ".join(self.simulate({**content, "checks": [PROGRESS], "stop_at": "10s"}, CHECK_FAILED)["causes"])

    def test_split_votes(self):
        content = scenario("raft", 5, {"requests": 1}, options={"election_spread": "0s"})
        self.assertRegex(self.causes(content), r"\d\d elections, .* \d\d ended with split votes \(`election_spread`\)")

    def test_view_changes(self):
        content = scenario("pbft", 7, {"requests": 1}, faults=[crash("replica[0..1]", "0s")])
        self.assertIn("2 views of `replica` timed out | ", self.causes(content))

    def test_the_timeout_that_was_set_is_named(self):
        for option in "timeout", "timeout_propose":
            content = scenario("tendermint", 7, {"requests": 1}, options={option: "10ms"}, star={"latency": "500ms"})
            self.assertIn(f"of `replica` timed out (`{option}`)", self.causes(content))

    def test_a_replica_that_is_behind(self):
        deaf = {"link": "loss", "probability": "100%", "receivers": "replica[3]", "from": "950ms"}
        content = scenario("pbft", 4, {"requests": 30}, faults=[deaf, crash("replica[2]", "1950ms")])
        self.assertIn("replica[3] is up but has executed only up to slot 10 of 20", self.causes(content))


class OptionsFollowTheProtocol(ConsensusTest):
    def test_reads_are_ordered_at_once(self):
        for protocol in (*ROTATING, "raft"):
            with self.subTest(protocol):
                result = self.complete(scenario(protocol, 4, {"requests": 20, "start": "1s"}, client={"read_only": "80%"},
                                                stop_at="5s"))
                self.assertLess(result["consensus"]["request_latency_ns"]["max"], 10e6)

    def test_raft_has_no_quorum_of_replies(self):
        for client in ({"quorum_replies": True}, {"f": 1}):
            file = self.write("s.yaml", json.dumps(scenario("raft", 5, {"requests": 1}, client=client)))
            self.assertIn("only the leader replies", self.expect(USAGE, self.conclave("validate", file)).stderr)

    def test_requests_pass_a_layer_of_total_order_unless_it_runs_a_second_consensus(self):
        def file(replica, client):
            return self.write("s.yaml", f"agents:\n  - {{ group: replica, count: 4, stack: [{replica}] }}\n"
                                        f"  - {{ group: client, stack: [{client}], workload: {{ requests: 5 }} }}\n")

        for stacks in ("sequencer, pbft", "consensus_client"), ("pbft", "sequencer, consensus_client"):
            self.assertEqual(5, self.run_json(file(*stacks))["work"]["requests"]["completed"])
        for stacks in ("atomic_broadcast, pbft", "consensus_client"), ("pbft", "atomic_broadcast, consensus_client"):
            self.assertIn("runs a second consensus", self.expect(USAGE, self.conclave("run", file(*stacks))).stderr)

    def test_reads_need_a_quorum_at_every_client(self):
        content = scenario("pbft", 4, {"requests": 2})
        content["agents"].append({**content["agents"][1], "group": "reader", "consensus_client": {"read_only": "50%"}})
        self.assertIn("the reads of `reader` can miss completed writes", " ".join(self.simulate(content)["warnings"]))

    def test_backoff_is_no_deadlock(self):
        content = scenario("pbft", 13, {"requests": 1}, faults=[crash("replica[0..3]", "0s")], checks=["deadlock"])
        self.complete(content)
        self.stall({**content, "stop_at": "30s"})  # ends within the timeout of 16 s


class BelowDeliveryLayers(ConsensusTest):
    @staticmethod
    def layered(content):
        for group in content["agents"]:
            group["stack"] = ["exactly_once", "fifo", *group["stack"]]
        return content

    def test_behaviours_trigger(self):
        behaviours = {"withhold_votes": {}, "two_faced": {}, "impatient": {}, "late_votes": {},
                      "forge_view_change": {}, "silent_views": {"every": 2}, "collude": {},
                      "hidden_lock": {"confidant": "replica[2]"}, "starve": {"victims": ["client[0]"]}}
        for behaviour, options in behaviours.items():
            with self.subTest(behaviour):
                # These two act only as backups, and a forgery needs a view change.
                liar, crashed = (2, 0) if behaviour in ("impatient", "forge_view_change") else (0, 1)
                faults = [{"behaviour": behaviour, "agents": f"replica[{liar}]", **options},
                          {"behaviour": "crash", "agents": f"replica[{crashed}]", "at": "0s"}]
                content = scenario("pbft", 7, {"requests": 3}, faults=faults, stop_at="20s")
                direct = self.complete(content)["warnings"]
                self.assertEqual(direct, self.complete(self.layered(content))["warnings"])

    def test_forensics_reads_enclosed_messages(self):
        for protocol in BYZANTINE:
            with self.subTest(protocol):
                content = scenario(protocol, 4, {"requests": 3}, clients=2, checks=["agreement", "forensics"], stop_at="10s",
                                   faults=[{"behaviour": "two_faced", "agents": "replica[0..1]"}])
                agreement, forensics = self.simulate(self.layered(content), CHECK_FAILED)["checks"][:2]
                self.assertEqual(("fail", "pass"), (agreement["verdict"], forensics["verdict"]))
                self.assertIn("proven guilty: replica[0], replica[1]", forensics["detail"])


if __name__ == "__main__":
    unittest.main()
