"""A user's compiled code keeps a name that Conclave has taken since, need not record its faults, and can hold shipped code."""

import json
import unittest

from allocation_support import AllocationTest, notes, short_hierarchy, short_market
from support import CHECK_FAILED, OK

KEEP = {"behaviour": "keep_payments", "agents": "auctioneer"}


class UserComponents(AllocationTest):
    def test_both_checkers_of_a_name_run(self):
        document = short_hierarchy(4, {}, {"tasks": 6, "layers": 2}, {"requests": 1}, checks=["task_precedence"])
        report = self.run_document(document, "--strict")
        checks = {check["name"]: check for check in report["checks"]}
        self.assertEqual("the user's checker", checks["task_precedence"]["detail"])
        self.assertGreater(checks["built_in_task_precedence"]["cases"]["held"], 0)
        self.assertEqual(1, len(notes(report, "shadowed_checker")))

    def test_a_protocol_and_a_message_keep_their_names(self):
        own = self.run_document({"stop_at": "1s", "agents": [{"group": "node", "count": 2, "stack": ["raft"]}]})
        self.assertEqual(6, own["metrics"]["messages_sent"])
        self.assertEqual(["task_precedence"], [check["name"] for check in own["checks"]])

        built_in = self.run_document({"agents": [
            {"group": "replica", "count": 3, "stack": ["built_in_raft"]},
            {"group": "client", "stack": ["consensus_client"], "workload": {"requests": 2}}]}, "--strict")
        self.assertIn("agreement", [check["name"] for check in built_in["checks"]])

    def test_every_spelling_of_a_record_finds_its_events(self):
        report = self.run_document({"checks": ["spellings"], "agents": [
            {"group": "replica", "count": 4, "stack": ["pbft"]},
            {"group": "client", "stack": ["consensus_client"], "workload": {"requests": 3, "every": "100ms"}}]})
        self.assertEqual("12 decisions", report["checks"][0]["detail"])

    def trust(self, *faults, layer=None, code=OK, stop_at="8s", **sections):
        document = short_market(2, {}, {"requests": 4, "every": "1s"}, faults=faults, stop_at=stop_at, checks=["auction_trust"],
                                **sections)
        for group in document["agents"] if layer is not None else ():
            group.update({"stack": ["exactly_once", *group["stack"]], "exactly_once": layer})
        report = self.run_json(self.write("a.yaml", json.dumps(document)), "--trace", "--out=out", "--cause-runs=0", code=code)
        trace = (self.folder / "out/trace.jsonl").read_text()
        self.assertIn('"bidder_paid"', trace)
        self.unsent = trace.count('"name":"bidder_paid"') - trace.count('"name":"contract_payment"')
        return next(check["detail"] for check in report["checks"] if check["name"] == "auction_trust")

    def test_a_payment_that_is_dropped_without_a_record_fails(self):
        for fault, layer in (KEEP, None), ({**KEEP, "from": "3s"}, None), (KEEP, {}):
            with self.subTest(fault=fault, layer=layer):
                self.assertIn("sent no payment to bidder", self.trust(fault, layer=layer, code=CHECK_FAILED))

    def test_a_payment_that_is_lost_is_not_withheld(self):
        for layer in None, {}:
            with self.subTest(layer=layer):
                self.trust({**KEEP, "until": "1ns"}, {"link": "loss", "probability": "100%", "kinds": ["contract_payment"]},
                           layer=layer)

    def test_a_payment_that_waits_in_a_layer_is_not_withheld(self):
        """Without acknowledgements the window stays full, and the market stops serving."""
        loss = {"link": "loss", "probability": "100%", "kinds": ["delivery_ack"], "from": "5ms"}
        self.assertIn("paid by the rule", self.trust({**KEEP, "until": "1ns"}, loss, layer={"window": 1}, code=CHECK_FAILED))
        self.assertEqual(1, self.unsent)

    def test_a_payment_may_still_leave_if_the_run_or_the_auctioneer_ends_early(self):
        self.trust({**KEEP, "from": "3s"}, stop_at="3500ms")
        self.assertEqual(1, self.unsent)
        self.trust({**KEEP, "from": "3s"}, {"behaviour": "crash", "agents": "auctioneer", "at": "3500ms"},
                   expect={"warnings": ["fault_after_work", "optional idle_behaviour"]})
        self.assertEqual(1, self.unsent)


class HeldComponents(AllocationTest):
    """A component that a user's one holds learns as much of the run as it does by itself."""

    def assert_same_run(self, document, shipped, held, code=OK):
        reports = [self.run_document({**document, "promised_checks": False, "checks": [check]}, code=code)
                   for check in (shipped, held)]
        own, holder = ([report["fingerprint"], report["checks"][0]["state"], report["checks"][0]["detail"]] for report in reports)
        self.assertEqual(own, holder)
        return reports[1]

    def test_temporary_faults_excuse_messages(self):
        for names in ["a"], ["a", "b"]:
            with self.subTest(groups=names):
                document = {"seed": 3, "stop_at": "20s",
                            "agents": [{"group": name, "count": 3, "stack": ["at_most_once", "traffic"],
                                        "workload": {"requests": 100, "every": "100ms"}} for name in names],
                            "faults": [{"link": "loss", "probability": "50%", "from": "2s", "until": "3s"}]}
                report = self.assert_same_run(document, "delivery_recovery", "held_recovery")
                self.assertIn("temporary faults excuse", report["checks"][0]["detail"])

    def blocked_job(self, **sections):
        """The loss lasts longer than the 60 s that `completion` gives the job."""
        return short_hierarchy(4, {}, {"tasks": 6, "layers": 2}, {"requests": 1},
                               faults=[{"link": "loss", "probability": "100%", "until": "100s"}], **sections)

    def test_an_own_bound_counts_from_the_end_of_a_fault(self):
        self.assert_same_run(self.blocked_job(), "completion", "held_completion")

    def lagging_replica(self, protocol):
        agents = []
        for name in "a", "b":
            agents += [{"group": name, "count": 4, "stack": [protocol]},
                       {"group": f"{name}_client", "stack": ["consensus_client"], "consensus_client": {"replicas": name},
                        "workload": {"requests": 3, "every": "100ms"}}]
        document = {"agents": agents,
                    "faults": [{"link": "loss", "probability": "100%", "receivers": "b[3]", "from": "150ms"}]}
        report = self.assert_same_run(document, {"catch_up": {"within": "5s"}}, "held_catch_up", code=CHECK_FAILED)
        self.assertEqual("violated", report["checks"][0]["state"])
        return report

    def test_the_run_waits_for_the_deadline_of_one_instance(self):
        self.assertGreater(self.lagging_replica("built_in_raft")["sim_time_s"], 5)

    def test_an_idle_run_decides_before_the_deadline(self):
        self.assertLess(self.lagging_replica("pbft")["sim_time_s"], 5)

    def test_each_execution_of_a_search_makes_the_holder_again(self):
        document = self.blocked_job(stop_at="200s", promised_checks=False, checks=["held_completion"])
        result = self.conclave("explore", self.write("a.yaml", json.dumps(document)), "--schedules=3", "--method=random")
        self.assertIn("checks: held_completion", self.expect(OK, result).stdout)

    def test_an_outcome_reads_the_logs(self):
        outcomes = self.run_document({"stop_at": "10s", "network": {"range": {"within": 150}}, "agents": [
            {"group": "peer", "count": 4, "stack": ["flood", "gossip_peer"], "workload": {"requests": 1},
             "places": {"area": [100, 100], "speed": 5, "random_waypoints": True}}]})["outcome"]
        self.assertGreater(outcomes["movement"]["distance"]["total"], 0)
        self.assertEqual(outcomes["movement"], outcomes["held_movement"])


if __name__ == "__main__":
    unittest.main()
