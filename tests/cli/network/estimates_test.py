"""The error and the warning that `conclave run` prints before a run that may not fit the memory or may not finish."""

import os
import re
import resource
import subprocess
import unittest

from support import OK, PROGRAM, SMALL, CliTest, clean_environment, end

LARGE_GROUP = """\
platform: {{ star: {{ latency: 5ms }} }}
agents:
  - {{ group: large, count: 100000, stack: [{}] }}
stop_at: 1s
"""
FLOWS = SMALL.replace("hosts: 5", "hosts: 301").replace("requests: 3", "requests: 1")
LARGE_RESULTS = """\
network: { model: flow }
platform: { regions: { names: [a, b, c], round_trips: [[2ms, 40ms, 90ms], [40ms, 2ms, 60ms], [90ms, 60ms, 2ms]] } }
agents:
  - { group: member, count: 1500, stack: [hierarchy_member] }
  - group: owner
    stack: [job_owner]
    workload: { requests: 1 }
    job_owner: { job: { tasks: 12000, work: 500Mf, spread: 30%, bytes: 1MB } }
"""


class Estimates(CliTest):
    def first_warning(self, *arguments, memory=resource.RLIM_INFINITY):
        """The first line on standard error that does not report progress. The run is killed after it, or after 30 CPU seconds."""
        def limit():
            resource.setrlimit(resource.RLIMIT_AS, (memory, memory))
            resource.setrlimit(resource.RLIMIT_CPU, (30, 30))
        process = subprocess.Popen([PROGRAM, "run", *arguments, "--no-trace"], cwd=self.folder, stdout=subprocess.PIPE,
                                   stderr=subprocess.PIPE, text=True, env=clean_environment(), preexec_fn=limit)
        try:
            return next((line for line in process.stderr if not re.match("conclave: .* simulated", line)), "")
        finally:
            end(process)

    if "CONCLAVE_SANITIZED" not in os.environ:  # a sanitizer reserves more memory than the limit

        def test_memory_of_groups_that_vote_all_to_all(self):
            for protocol in ("pbft", "tendermint", "bracha"):
                self.write("votes.yaml", LARGE_GROUP.format(protocol))
                self.assertIn("error: this run needs about 2.5 GB", self.first_warning("votes.yaml", memory=250 << 20))

        def test_many_simultaneous_transfers(self):
            self.assertRegex(self.first_warning(self.write("results.yaml", LARGE_RESULTS)),
                             r"note: this run may take long: SimGrid's solver .* \d{3,4} simultaneous flows")

        def test_other_groups_run_until_the_memory_is_exhausted(self):
            self.write("leader.yaml", LARGE_GROUP.format("hotstuff"))
            self.assertIn("out of memory", self.first_warning("leader.yaml", memory=250 << 20))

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
