"""The map of moving agents, the filter of agents, and the tornado chart of a sensitivity study, in a browser."""

import unittest

from report_test import Pages
from support import OK

ROVERS = """\
network: { range: { within: 10 } }
agents:
  - group: rover
    count: 2
    stack: [cbba]
    cbba: { travel: tour, capacity: 1, tasks: [{ x: -20, y: 5 }, { x: 20, y: 5 }] }
    places: { at: [[0, 0], [1, 0]], speed: 9 }
"""
REPLICAS = """\
platform: { star: { latency: 10ms } }
agents:
  - { group: replica, count: 4, stack: [pbft] }
  - { group: client, stack: [consensus_client], workload: { requests: 5 } }
"""


class Controls(Pages):
    def test_the_map_follows_its_slider(self):
        self.expect(OK, self.conclave("run", self.write("a.yaml", ROVERS), "--out", "out"))
        self.open(self.report("out"))
        status = """{ const part = document.querySelector("[aria-labelledby=movement]"), slider = part.querySelector("input");
                      slider.value = %d; slider.dispatchEvent(new Event("input"));
                      part.querySelector("[role=status]").textContent }"""
        self.assertIn("1 link · 0 of 2 tasks done", self.browser.run(status % 0))
        self.assertIn("0 links · 2 of 2 tasks done", self.browser.run(status % 1000))
        self.assertEqual([], self.browser.complaints)

    def test_the_filter_names_an_unknown_agent_among_known_ones(self):
        self.open(self.report(self.write("a.yaml", REPLICAS)))
        self.assertEqual("There is no agent “nope”", self.browser.run("""{
            const filter = document.querySelector("[aria-labelledby=space-time-diagram] input[placeholder]");
            filter.value = "replica[1], nope"; filter.dispatchEvent(new Event("change")); filter.validationMessage }"""))

    def test_the_tornado_chart_gives_each_value_and_its_result(self):
        command = ("sweep", "sensitivity", self.write("a.yaml", REPLICAS), "--path", "platform.star.latency", "--seeds", 1)
        self.expect(OK, self.conclave(*command))
        self.open(self.report("results/a_sensitivity.yaml"))
        # A request takes five messages, and each crosses two links.
        self.assertIn("2.5ms: 25 ms", self.browser.run("document.querySelector('figure svg').textContent"))


if __name__ == "__main__":
    unittest.main()
