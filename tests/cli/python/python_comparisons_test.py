"""The figures of a user's protocol or layer can be compared with those of a shipped one."""

import unittest

from support import OK, PROJECT, CliTest, unwrapped

SERVICES = PROJECT / "tests/campaigns/bugs/services"


class Comparisons(CliTest):
    def console(self, *arguments):
        return unwrapped(self.expect(OK, self.conclave("run", *arguments)).stdout)

    def test_messages_to_oneself_are_given_apart(self):
        own = self.run_json(SERVICES / "qbft.yaml")["metrics"]
        shipped = self.run_json(SERVICES / "qbft.yaml", "--set=agents.node.stack=[tendermint]")["metrics"]
        self.assertEqual(shipped["messages_sent"], own["messages_sent"] - own["messages_to_self"])
        self.assertEqual(0, shipped["messages_to_self"])
        self.assertIn(f"{own['messages_to_self']} by agents to themselves", self.console(SERVICES / "qbft.yaml"))

    def test_a_layer_that_reports_no_retransmissions_has_no_such_figure(self):
        lossy = SERVICES / "go_back_n.yaml", "--set=faults=[{link: loss, probability: 20%}]"
        delivery = self.run_json(*lossy)["outcome"]["delivery"]
        self.assertEqual((None, 0), (delivery["retransmissions"], delivery["attempts"]["count"]))
        self.assertNotIn("retransmission", self.console(*lossy))
        shipped = self.run_json(SERVICES / "go_back_n.yaml", "--set=agents.node.stack=[exactly_once, traffic]")
        self.assertEqual(0, shipped["outcome"]["delivery"]["retransmissions"])


if __name__ == "__main__":
    unittest.main()
