"""Delivery checkers and the outcome: downtime, deadlines, conversations, work counts and causes."""

import json
import unittest

from delivery_support import DeliveryTest, pair, peers, wipe
from support import CHECK_FAILED, PROJECT, USAGE, work_counts

ONCE = ["exactly_once"]
WITHIN_1S = [{"conservation": {"within": "1s"}}]


class Deadlines(DeliveryTest):
    def test_a_late_message_fails(self):
        slow = [{"link": "slow", "by": "2s"}]
        report = self.simulate(pair([], 1, "1s"), CHECK_FAILED, faults=slow, checks=WITHIN_1S)
        self.assertIn("`within` allows 1.000000 s", report["checks"][0]["detail"])

    def test_the_deadline_restarts_after_downtime_and_no_later(self):
        pause = {"behaviour": "pause", "agents": "consumer", "from": "0s", "until": "5s"}
        self.simulate(pair([], 10, "10ms"), faults=[pause], checks=WITHIN_1S)
        self.simulate(pair([], 10, "10ms"), CHECK_FAILED, faults=[pause, {"link": "slow", "by": "7s"}], checks=WITHIN_1S)

    def test_a_crash_after_the_deadline_excuses_nothing(self):
        def faults(at):
            return [{"link": "loss", "probability": "50%"}, {"behaviour": "crash", "agents": "consumer", "at": at}]
        self.stall(pair([], 20, "10ms"), faults=faults("500ms"), checks=WITHIN_1S)
        report = self.simulate(pair([], 20, "10ms"), CHECK_FAILED, faults=faults("5s"), checks=WITHIN_1S)
        self.assertEqual("violated", report["checks"][0]["state"])

    def test_a_run_shorter_than_within_says_so(self):
        for share, code in (("100%", CHECK_FAILED), ("50%", 0)):
            report = self.simulate(pair([], 100, "10ms"), code, stop_at="5s", checks=[{"conservation": {"within": "10s"}}],
                                   faults=[{"link": "slow", "by": "7s", "probability": share}])
            self.assertIn("the run ended before `within` (10s)", report["checks"][0]["detail"])
            self.assert_some("of 100 messages completed", report["warnings"])


class Scope(DeliveryTest):
    def test_a_restarted_agent_is_checked_in_each_incarnation(self):
        scenario = peers(2, [], 100, "10ms")
        for window in ({"until": "300ms"}, {"from": "600ms"}):
            faults = [wipe(1, "400ms", "500ms"), {"link": "duplicate", "probability": "50%", **window}]
            report = self.simulate(scenario, CHECK_FAILED, faults=faults, checks=["no_duplication"])
            self.assertIn("again", report["checks"][0]["detail"])

    def test_a_duplicate_after_lost_state_is_excused(self):
        faults = [wipe(1, "490ms", "491ms"), {"link": "loss", "probability": "90%", "kinds": ["delivery_ack"]}]
        report = self.simulate(peers(2, ONCE, 100, "5ms"), faults=faults, checks=["no_duplication"])
        self.assertGreater(report["outcome"]["delivery"]["duplicates"], 0)

    def test_causal_order_covers_later_incarnations(self):
        faults = [wipe(rank, "1ms", "2ms") for rank in range(3)] + [{"link": "reorder", "spread": "50ms", "from": "5ms"}]
        report = self.simulate(peers(3, [], 100, "5ms"), CHECK_FAILED, faults=faults, checks=["causal_order"])
        self.assertIn("after a message that depends on it", report["checks"][0]["detail"])

    def test_each_conversation_is_checked_by_its_own_order(self):
        def scenario(orders):
            return peers(3, [*ONCE, "conversations"], 200, "5ms", conversations={"orders": orders},
                         traffic={"pattern": "all", "conversations": 5, "keys": 3, "requires": "50%"})
        loss = [{"link": "loss", "probability": "10%"}]
        checks = ["fifo_order", "key_order", "causal_order", "dependency_order"]
        self.simulate(scenario(["strict", "none", "per_key", "causal", "dependencies"]), faults=loss, checks=checks)
        self.simulate(scenario(["none"]), CHECK_FAILED, faults=loss, checks=["fifo_order"])


class Results(DeliveryTest):
    def test_an_overtaken_message_is_no_duplicate(self):
        scenario = pair(["at_most_once"], 3000, "20us")
        scenario["agents"][1]["at_most_once"] = {"window": 1024}
        report = self.simulate(scenario, faults=[{"link": "jitter", "mean": "20ms"}])
        self.assertEqual(["regression"], list(report["outcome"]["delivery"]["violations"]))
        self.assert_some("after their number had been skipped (`window`", report["causes"])

    def test_attempts_and_unsettled_do_not_need_confirm(self):
        def outcome(confirm):
            scenario = pair(ONCE, 300, "100ms", exactly_once={"confirm": confirm})
            loss = [{"link": "loss", "probability": "20%"}]
            return self.simulate(scenario, faults=loss, stop_at="200s")["outcome"]["delivery"]
        for result in map(outcome, (False, True)):
            self.assertEqual((0, 300), (result["unsettled"], result["attempts"]["count"]))
            self.assertAlmostEqual(1 + result["retransmissions"] / 300, result["attempts"]["mean"])

    def test_given_up_messages_name_the_option(self):
        scenario = pair(ONCE, 10, "100ms", exactly_once={"deadline": "1s"})
        report = self.stall(scenario, outages=[{"host": "host-1", "at": "450ms"}])
        self.assertEqual(work_counts(offered=10, completed=5, failed=5), report["work"]["messages"])
        self.assert_some("5 messages never arrived: they expired (`deadline`)", report["causes"])

    def test_a_retry_storm_is_named(self):
        scenario = pair(ONCE, 30, "2s", "10Mbps", "1MB", exactly_once={"timeout": "200ms", "congestion_control": False})
        report = self.simulate(scenario, expect={"warnings": ["incomplete_work"]})
        self.assert_some("transmissions were retransmissions", report["causes"])

    def test_carried_heartbeats_are_no_open_work(self):
        crash = "faults[+]={behaviour: crash, agents: 'member[6]', at: 9s}"
        report = self.run_json(PROJECT / "scenarios/pipeline/pipeline.yaml", "--no-trace", "--set", crash,
                               "--set", "checks=[no_duplication]", "--set", "stop_after_work=1h")
        self.assertLess(report["outcome"]["delivery"]["delivered"], report["outcome"]["delivery"]["sent"])
        self.assertEqual(report["work"]["messages"]["offered"], report["work"]["messages"]["completed"])


class Options(DeliveryTest):
    def test_a_minimum_wait_above_the_maximum_is_rejected(self):
        scenario = {**pair(ONCE, 1, "1s", exactly_once={"least": "2s", "cap": "1s"}), "stop_at": "1s"}
        result = self.expect(USAGE, self.conclave("run", self.write("scenario.yaml", json.dumps(scenario))))
        self.assertIn("`least` is longer than the maximum wait `cap`", result.stderr)

    def test_a_receiver_with_other_layers_is_rejected(self):
        scenario = {**pair(ONCE, 1, "1s"), "stop_at": "1s"}
        scenario["agents"][1]["stack"] = ["traffic"]
        result = self.expect(USAGE, self.conclave("run", self.write("scenario.yaml", json.dumps(scenario))))
        self.assertIn("cannot read messages sent through [exactly_once]", result.stderr)

    def test_clients_need_the_layers_of_their_replicas(self):
        self.write("s.yaml", "agents:\n  - { group: replica, count: 4, stack: [at_least_once, pbft] }\n"
                             "  - { group: client, stack: [consensus_client], workload: { requests: 1 } }\n")
        self.assertRegex(self.expect(USAGE, self.conclave("validate", "s.yaml")).stderr,
                         r"s.yaml:3:\d+: error: `replica` has the layers \[at_least_once\]")

    def test_a_fan_in_of_flows_causes_no_retransmission(self):
        scenario = pair(ONCE, 2, "2s", "100Mbps", "100kB", traffic={"burst": 10})
        scenario["agents"][0]["count"] = 20
        scenario["platform"]["star"]["hosts"] = 21
        result = self.simulate(scenario, network={"model": "flow"})["outcome"]["delivery"]
        self.assertEqual((400, 0), (result["delivered"], result["retransmissions"]))


if __name__ == "__main__":
    unittest.main()
