"""The windowed executor interleaves the agents of a host, and gives the results of the exact one."""

import itertools
import unittest

from consensus_support import COSTS, ConsensusTest


class SharedHosts(ConsensusTest):
    def compare(self, protocol: str, hosts: int, **sections: object) -> None:
        content = {"platform": {"star": {"hosts": hosts, "latency": "1ms"}}, "crypto": COSTS,
                   "agents": [{"group": "replica", "count": 10, "stack": [protocol]},
                              {"group": "client", "stack": ["consensus_client"], "workload": {"requests": 20, "every": "1ms"}}],
                   **sections}
        exact, windowed = (self.simulate({**content, "executor": executor}) for executor in ("exact", "windowed"))
        self.assertEqual(20, exact["consensus"]["requests_completed"])
        for key in "fingerprint", "metrics":
            self.assertEqual(exact[key], windowed[key])

    def test_one_some_or_all_hosts_are_shared(self) -> None:
        for hosts, network in itertools.product((1, 3, 10), ({}, {"transport": "tcp"})):
            with self.subTest(hosts=hosts, network=network):
                self.compare("pbft", hosts, network=network, faults=[{"link": "loss", "probability": "2%"}])

    def test_a_fault_chooses_the_leader_inside_a_window(self) -> None:
        for at_us in range(10_000, 16_000, 700):
            with self.subTest(at_us=at_us):
                self.compare("simplex", 4, faults=[{"behaviour": "crash", "agents": "replica[leader]", "at": f"{at_us}us"}])


if __name__ == "__main__":
    unittest.main()
