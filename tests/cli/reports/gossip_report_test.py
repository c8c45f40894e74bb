"""The report of a gossip run follows a message to its last receiver, and explains a missed peer."""

import unittest

from report_test import Pages
from support import PROJECT

SCENARIOS = PROJECT / "scenarios/gossip"


class GossipPages(Pages):
    def test_a_passing_run_shows_the_path_to_the_last_receiver(self):
        self.open(self.report(SCENARIOS / "advertise_only.yaml"))
        steps = self.browser.run("[...document.querySelectorAll('.causes button')].map(step => step.innerText)")
        self.assertEqual("peer[0] publishes a gossip_item", steps[0])
        self.assertGreater(len(steps), 2)
        for hop, (before, step) in enumerate(zip(steps, steps[1:]), 1):
            self.assertIn(f"receives the message of peer[0] from {before.split()[0]}, hop {hop}", step)
        for text in ("Coverage over time", "Receipts by hop count", "3 of 3 reached all live peers", "time to 99%", "gossip_poll"):
            self.assertIn(text, self.text("main"))

    def test_a_failure_names_the_missed_peer_and_the_fault(self):
        self.open(self.report(SCENARIOS / "eclipse.yaml"))
        self.assertIn("peer[20] is reachable only through Byzantine peers", self.text("h1"))
        self.assertIn("no forward", self.text(".causes"))
        self.assertIn("0 of 1 reached all live peers", self.text("main"))
        self.assertIn("longest distance", self.text("main"))


if __name__ == "__main__":
    unittest.main()
