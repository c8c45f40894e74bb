"""What an ordering layer does after a dead letter, and what the results say about retries."""

import json
import unittest

from delivery_support import DeliveryTest, pair
from support import USAGE, unwrapped

MS = 1_000_000
# With these labels, the odd messages are ordered after the first, and under `dag` all are.
ORDERS = {"fifo": ("fifo_order", {"conversations": 2}, 2), "per_key": ("key_order", {"keys": 2}, 2),
          "dag": ("dependency_order", {"requires": "100%"}, 5)}


def lose(number, **window):
    return {"link": "loss", "kinds": ["traffic_item"], "when": {"fields": {"number": number}}, **window}


def ordered(layer, policy, every="100ms", **reliable):
    """Six messages, of which the first is given up after 300 ms."""
    check, traffic, _ = ORDERS[layer]
    retries = {"attempts": 3, "timeout": "100ms", "factor": 1, "jitter": "none", **reliable}
    scenario = pair(["exactly_once", layer], 6, every, traffic=traffic, exactly_once=retries,
                    **({layer: {"after_dead_letter": policy}} if policy else {}))
    return {**scenario, "faults": [lose(1)], "checks": [check, "conservation"]}


class DeadLetterTest(DeliveryTest):
    def assert_policy(self, report, layer, policy):
        later = ORDERS[layer][2]
        result = report["outcome"]["delivery"]
        expected = {"skip": (5, 1), "hold": (5 - later, 1), "give_up": (5 - later, 1 + later)}[policy]
        self.assertEqual(expected, (result["delivered"], result["given_up"]), (layer, policy))
        order, conservation = (check["detail"] for check in report["checks"][:2])
        self.assertRegex(order, rf"; {'[1-9]' if policy == 'skip' else 'none'} delivered past .*`after_dead_letter: {policy}`")
        self.assertEqual(policy == "hold", f"{later} held behind a dead letter" in conservation, conservation)

    def simulate_policy(self, layer, policy, every="100ms", **sections):
        delivers = policy == "skip" or ORDERS[layer][2] < 5
        return (self.simulate if delivers else self.stall)(ordered(layer, policy, every), **sections)

    def test_later_messages_are_delivered_held_or_given_up(self):
        for layer in ORDERS:
            for policy in ("skip", "hold", "give_up"):
                self.assert_policy(self.simulate_policy(layer, policy), layer, policy)

    def test_skipping_is_the_default(self):
        for layer in ORDERS:
            default, written = (self.simulate(ordered(layer, policy)) for policy in (None, "skip"))
            self.assertEqual(default["fingerprint"], written["fingerprint"])
            self.assert_policy(default, layer, "skip")

    def test_a_gap_outlasts_the_state_of_its_receiver(self):
        wipe = {"behaviour": "crash_recover", "agents": "consumer", "at": "1500ms", "lasts": "10ms", "state": "lost"}
        for layer in ORDERS:
            for policy in ("hold", "give_up"):
                self.assert_policy(self.simulate_policy(layer, policy, "1s", faults=[lose(1), wipe]), layer, policy)

    def test_a_gap_outlasts_a_power_failure_of_durable_layers(self):
        """The producer's next process numbers its messages from 1 again, and these follow the dead letter too."""
        failure = {"behaviour": "power_failure", "agents": ["producer", "consumer"], "at": "1500ms", "lasts": "10ms"}
        for policy in ("skip", "hold", "give_up"):
            scenario = ordered("fifo", policy, "1s")
            for group in scenario["agents"]:
                group.update(disk={"sync": "1ms"}, exactly_once={**group.get("exactly_once", {}), "durable": True})
            self.assert_policy(self.simulate(scenario, faults=[lose(1, until="1s"), failure]), "fifo", policy)

    def test_given_up_messages_free_the_buffer_of_their_receiver(self):
        """The buffer has room for one message. Message 3 takes it first, and message 18 of the other lane needs it later."""
        scenario = ordered("fifo", "give_up")
        scenario["agents"][0]["workload"]["requests"] = 20
        scenario["agents"][1]["fifo"] = {"buffer": 1}
        faults = [lose(1), lose(16, until="1750ms")]
        scenario["agents"][0]["exactly_once"]["attempts"] = 4
        result = self.simulate(scenario, faults=faults)["outcome"]["delivery"]
        self.assertEqual((10, 2), (result["delivered"], result["held"]))

    def test_the_option_needs_a_stack_that_can_obey_it(self):
        for layers, message in ((["fifo"], "needs a reliable layer"),
                                (["exactly_once", "fifo", "atomic_broadcast"], "also has `atomic_broadcast`")):
            scenario = {**pair(layers, 1, "1s", fifo={"after_dead_letter": "hold"}), "stop_at": "1s"}
            result = self.expect(USAGE, self.conclave("run", self.write("bad.yaml", json.dumps(scenario))))
            self.assertIn(message, unwrapped(result.stderr))


class RetryResultsTest(DeliveryTest):
    def test_the_schedule_is_the_one_in_force(self):
        retries = {"timeout": "100ms", "factor": 3, "cap": "1s", "jitter": "none", "attempts": 5}
        scenario = pair(["exactly_once"], 1, "1s", exactly_once=retries)
        report = self.simulate(scenario, faults=[lose(1, until="2s")])
        schedules = report["outcome"]["delivery"]["retry_schedules"]
        waits = schedules["producer"]["first_waits_ns"]
        self.assertEqual([100 * MS, 300 * MS, 900 * MS, 1000 * MS, 1000 * MS], waits)
        self.assertAlmostEqual(sum(waits[:4]), report["outcome"]["delivery"]["latency_ns"]["worst"], delta=2 * MS)
        self.assertEqual(("fixed", "adaptive"), (schedules["producer"]["timer"], schedules["consumer"]["timer"]))
        self.assertEqual(200 * MS, schedules["consumer"]["least_ns"])  # a derived value

    def test_a_lost_acknowledgement_adds_an_attempt_as_the_key_says(self):
        scenario = pair(["exactly_once"], 1, "1s", exactly_once={"timeout": "100ms"})
        result = self.simulate(scenario, faults=[{"link": "loss", "senders": "consumer", "until": "50ms"}])["outcome"]["delivery"]
        self.assertLess(result["latency_ns"]["worst"], 50 * MS)
        self.assertEqual(2, result["attempts"]["mean"])
        self.assertIn("until it is acknowledged", unwrapped(self.conclave("explain", "outcome.delivery.attempts.mean").stdout))

    def test_the_distribution_of_attempts_does_not_depend_on_confirmations(self):
        retries = {"timeout": "100ms", "factor": 1, "jitter": "none", "attempts": 4}
        faults = [lose(1), lose(2, until="1150ms"), lose(3, until="2050ms"), lose(4, until="3050ms")]
        for confirm in (False, True):
            scenario = pair(["exactly_once"], 7, "1s", exactly_once={**retries, "confirm": confirm})
            found = self.simulate(scenario, faults=faults)["outcome"]["delivery"]["attempts"]["distribution"]
            self.assertEqual({1: 3, 2: 2, 3: 1, 4: 1}, {row["attempts"]: row["copies"] for row in found})


if __name__ == "__main__":
    unittest.main()
