"""A listed check of another family fails the run with a warning, which names the checks that apply."""

import unittest

from support import CHECK_FAILED, CliTest

PEERS = """\
agents: [{ group: peer, count: 2, stack: [exactly_once, fifo, traffic], workload: { requests: 2 } }]
checks: [total_order]
"""


class ForeignChecks(CliTest):
    def test_similar_names_come_first(self):
        (warning,) = self.run_json(self.write("s.yaml", PEERS), "--no-trace", code=CHECK_FAILED)["warnings"]
        self.assertRegex(warning, "`total_order` judged nothing.*common_order.*bounded_buffers")
        self.assertNotIn("agreement", warning)


if __name__ == "__main__":
    unittest.main()
