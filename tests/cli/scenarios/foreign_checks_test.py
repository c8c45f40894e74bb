"""A listed check of another family is refused with a message that names the checks that apply."""

import unittest

from support import USAGE, CliTest

PEERS = """\
agents: [{ group: peer, count: 2, stack: [exactly_once, fifo, traffic], workload: { requests: 2 } }]
checks: [total_order]
"""


class ForeignChecks(CliTest):
    def test_similar_names_come_first(self):
        error = self.expect(USAGE, self.conclave("run", self.write("s.yaml", PEERS))).stderr
        self.assertRegex(error, "(?s)`total_order` can judge nothing.*common_order.*bounded_buffers")
        self.assertNotIn("agreement", error)

    def test_a_layer_of_total_order_can_run_consensus(self):
        self.run_json(self.write("s.yaml", PEERS.replace("count: 2", "count: 4").replace("fifo,", "fifo, atomic_broadcast,")))


if __name__ == "__main__":
    unittest.main()
