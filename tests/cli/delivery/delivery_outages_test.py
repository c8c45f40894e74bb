"""Total order recovers from restarts and loss under load, and the results of such runs are literal."""

import json
import re
import unittest

from support import CHECK_FAILED, OK, CliTest

PAYLOAD = 437_500  # 70% of each link


class Outages(CliTest):
    def simulate(self, platform, agents, code=OK, **sections):
        content = {"seed": 1, "platform": platform, "agents": agents, **sections}
        return self.run_json(self.write("s.yaml", json.dumps(content)), "--no-trace", code=code)

    def test_atomic_broadcast_sends_few_bundles_twice(self):
        group = {"group": "node", "count": 3, "stack": ["exactly_once", "fifo", "atomic_broadcast", "traffic"],
                 "traffic": {"pattern": "all"},
                 "workload": {"arrivals": "poisson", "every": "100ms", "duration": "120s", "payload": f"{PAYLOAD}B"}}
        cases = {state: [{"behaviour": "crash_recover", "agents": f"node[{i}]", "at": f"{8 + 40 * i}s", "lasts": "10s",
                          "state": state} for i in range(3)] for state in ("kept", "lost")}
        for name, faults in {**cases, "loss": [{"link": "loss", "probability": "3%"}]}.items():
            with self.subTest(name):
                result = self.simulate({"star": {"hosts": 3, "latency": "250us", "bandwidth": "100Mbps"}}, [group], faults=faults,
                                       stop_at="200s", checks=["common_order"])

                # A member without state also fetches all that the group had sent before its crash, at 30 messages per second.
                replayed = [30 * at for at in (8, 48, 88)] if name == "lost" else [0]
                replay_ns = max(replayed) * PAYLOAD * 8 / 100e6 * 1e9
                self.assertLess(result["work_timing"]["messages"]["latency_ns"]["max"],
                                4e9 if name == "loss" else 25e9 + replay_ns)
                self.assertLess(result["metrics"]["bytes_sent"],
                                1.1 * PAYLOAD * (result["work"]["messages"]["completed"] + sum(replayed)))

    def test_the_leader_loses_its_state_while_another_member_is_rejoining(self):
        group = {"group": "node", "count": 3, "stack": ["exactly_once", "fifo", "atomic_broadcast", "traffic"],
                 "traffic": {"pattern": "all"},
                 "workload": {"arrivals": "poisson", "every": "100ms", "duration": "60s", "payload": f"{PAYLOAD}B"}}
        faults = [{"behaviour": "crash_recover", "agents": agents, "at": at, "lasts": "20s", "state": "lost"}
                  for agents, at in (("node[2]", "5s"), ("node[0]", "27s"))]
        result = self.simulate({"star": {"hosts": 3, "latency": "250us", "bandwidth": "100Mbps"}}, [group], faults=faults,
                               stop_at="200s", checks=["common_order"])
        self.assertEqual(0, result["work"]["messages"]["open"])

    def losing_states(self, lasts, gap, code=OK, **options):
        group = {"group": "node", "count": 3, "stack": ["exactly_once", "fifo", "atomic_broadcast", "traffic"],
                 "traffic": {"pattern": "all"}, "atomic_broadcast": options,
                 "workload": {"arrivals": "poisson", "every": "200ms", "duration": "60s", "payload": "60kB"}}
        faults = [{"behaviour": "crash_recover", "agents": f"node[{i}]", "at": f"{2 + i * (lasts + gap)}s", "lasts": f"{lasts}s",
                   "state": "lost"} for i in range(3)]
        return self.simulate({"star": {"hosts": 3, "latency": "5ms", "bandwidth": "10Mbps"}}, [group], code, faults=faults,
                             stop_at="100s", checks=["common_order"])

    def test_a_majority_without_state_is_a_cause_only_if_the_group_stops(self):
        stopped, recovered = self.losing_states(6, 0, CHECK_FAILED)["causes"], self.losing_states(6, 10)["causes"]
        self.assertIn("3 of 3 `node` restarted without state", stopped[0])
        self.assertNotIn("majority", " ".join(recovered))
        self.assertNotIn("`history`", " ".join(stopped + recovered))

    def test_causes_count_each_failed_message_once(self):
        result = self.losing_states(6, 10, history=10)
        self.assertGreater(result["outcome"]["delivery"]["given_up_but_delivered"], 0)
        counts = re.findall(r"^(\d+) messages? (?:w|never arrived)", "\n".join(result["causes"]), re.MULTILINE)
        self.assertEqual(result["work"]["messages"]["failed"], sum(map(int, counts)))

    def test_a_cause_counts_no_control_messages(self):
        stack = ["exactly_once", "fifo", "traffic"]
        agents = [{"group": "producer", "count": 1, "stack": stack, "traffic": {"to": "consumer"},
                   "workload": {"requests": 300, "every": "10s"}}, {"group": "consumer", "count": 1, "stack": stack}]
        result = self.simulate({"star": {"hosts": 2}}, agents, stop_at="1h",
                               faults=[{"behaviour": "crash_recover", "agents": "consumer", "at": "100s", "lasts": "2500s"}])
        self.assertIn(f"{result['outcome']['delivery']['given_up']} messages never arrived", " ".join(result["causes"]))

    def test_a_full_downlink_is_not_the_core_if_regions_are_closer_than_their_hosts(self):
        regions = {"names": ["a", "b"], "round_trips": [["180ms", "116ms"], ["116ms", "80ms"]], "hosts": 10,
                   "bandwidth": "100Mbps", "core_bandwidth": "1000Gbps"}
        agents = [{"group": "producer", "count": 10, "hosts": ["a"], "stack": ["traffic"], "traffic": {"to": "consumer"},
                   "workload": {"requests": 1, "payload": "10MB"}},
                  {"group": "consumer", "count": 1, "hosts": ["b"], "stack": ["traffic"]}]
        self.assertEqual([], self.simulate({"regions": regions}, agents, stop_at="60s")["warnings"])
        metrics = self.simulate({"regions": regions}, agents, stop_at="60s", network={"transport": "tcp"})["metrics"]
        self.assertEqual(0, metrics["tcp"]["waited_ns"]["at_core_links"])
        self.assertGreater(max(host["receiving"] for host in metrics["hosts"]), 0.9)


if __name__ == "__main__":
    unittest.main()
