"""Warnings that `conclave run` prints before a run that may not fit the memory or may not finish."""

import os
import resource
import subprocess
import unittest

from support import OK, PROGRAM, SMALL, CliTest, clean_environment, end

ALL_TO_ALL = """\
seed: 1
platform: { star: { hosts: 2400, latency: 500us } }
agents:
  - { group: peer, count: 2400, stack: [exactly_once, traffic], traffic: { pattern: all }, workload: { requests: 1 } }
faults:
  - { behaviour: silent, agents: "peer[2399]" }
stop_at: 1s
"""
FLOODING = """\
seed: 1
platform: {{ {} }}
agents:
  - {{ group: peer, count: 200000, stack: [flood, gossip_peer], overlay: {{ k_out: {{ k: 2 }} }} }}
stop_at: 1s
"""
FLOWS = SMALL.replace("hosts: 5", "hosts: 301").replace("requests: 3", "requests: 1") + "crypto: { signatures: modelled }\n"


class Estimates(CliTest):
    def first_warning(self, *arguments, memory=resource.RLIM_INFINITY):
        """The first line on standard error. The run is killed after it, or after 30 CPU seconds."""
        def limit():
            resource.setrlimit(resource.RLIMIT_AS, (memory, memory))
            resource.setrlimit(resource.RLIMIT_CPU, (30, 30))
        process = subprocess.Popen([PROGRAM, "run", *arguments, "--no-trace"], cwd=self.folder, stdout=subprocess.PIPE,
                                   stderr=subprocess.PIPE, text=True, env=clean_environment(), preexec_fn=limit)
        try:
            return process.stderr.readline()
        finally:
            end(process)

    if "CONCLAVE_SANITIZED" not in os.environ:  # a sanitizer reserves more memory than the limit

        def test_memory_of_a_few_thousand_agents_with_faults(self):
            self.write("pairs.yaml", ALL_TO_ALL)
            self.assertRegex(self.first_warning("pairs.yaml", memory=1 << 30), r"warning: this run may need up to .* GB of memory")

        def test_memory_of_a_platform_that_is_too_large_for_a_trial(self):
            for platform in ("star: { hosts: 200000 }", "cluster: { racks: 20, hosts: 10000 }",
                             "regions: { names: [a, b], round_trips: [[2ms, 9ms], [9ms, 2ms]], hosts: 100000 }"):
                self.write("peers.yaml", FLOODING.format(platform))
                self.assertRegex(self.first_warning("peers.yaml", memory=400 << 20), "warning: this run may need up to")

    def test_flow_model_with_all_to_all_voting(self):
        self.write("flows.yaml", FLOWS + "network: { model: flow }\n")
        self.assertRegex(self.first_warning("flows.yaml", "--set", "agents.replica.count=300"),
                         r"warning: this run may not finish in the flow model: about \d{5,6} messages")

    def test_flow_model_with_as_many_agents_and_few_messages(self):
        self.write("flows.yaml", FLOWS.replace("[pbft]", "[hotstuff]") + "network: { model: flow }\n")
        result = self.conclave("run", "flows.yaml", "--set", "agents.replica.count=300", "--no-trace")
        self.assertEqual("", self.expect(OK, result).stderr)


if __name__ == "__main__":
    unittest.main()
