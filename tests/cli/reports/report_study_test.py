"""The page of a sweep draws all its metrics over their whole time, and lists a repeated warning once."""

import csv
import io
import unittest

from report_test import Pages
from support import OK

RETRIES = """\
scenario:
  agents:
    - { group: node, count: 4, stack: [at_least_once, traffic], traffic: { to: server }, workload: { requests: 1 },
        at_least_once: { timeout: 300ms, factor: 1 } }
    - { group: server, stack: [at_least_once, traffic] }
  faults: [{ link: loss, probability: 40% }, { link: loss, from: 100s }]
  over_time: { every: 100ms }
  expect: { warnings: [idle_link_fault] }  # the second loss never begins, so every run warns
parameters: [{ grid: { agents.node.count: [2, 4] } }]
repetitions: 8
metrics:
  time: over_time.messages.steps[].at_s
  arrivals: over_time.messages.steps[].done_per_s
  slowest: performance.latency_ns.max
  sent: metrics.messages_sent
"""


class Study(Pages):
    def test_finished_runs_count_as_zero_and_a_repeated_warning_is_folded(self) -> None:
        self.expect(OK, self.conclave("sweep", "run", self.write("s.yaml", RETRIES), "--jobs", 1))
        self.open(self.report("s.yaml"))
        self.assertIn("slowest, sent against node count", self.text("main"))
        steps = list(csv.DictReader(io.StringIO(self.exported("arrivals against time", "CSV"))))
        self.assertEqual({"8"}, {step["value, number of values"] for step in steps})
        for count in (2, 4):
            rates = [float(step["value"]) for step in steps if step["line"] == f"node count {count}"]
            self.assertAlmostEqual(count, 0.1 * sum(rates))
        self.assertNotIn("`", self.browser.run("[...document.querySelectorAll('td')].map(cell => cell.textContent).join()"))
        self.assertTrue(self.browser.run("!!document.querySelector('[aria-label=warnings] code')"))
        self.assertFalse(self.browser.run("document.querySelector('[aria-label=runs]').closest('details').open"))

    def test_a_curve_is_drawn_once_with_its_reference_and_the_label_of_the_console(self) -> None:
        self.write("s.yaml", RETRIES.split("parameters")[0] + """\
parameters: [{ grid: { "faults[0].probability": [0%, 30%] } }]
repetitions: 4
metrics: { slowest: performance.latency_ns.max, sent: metrics.messages_sent }
references: { sent: { theory: 8 / (1 - probability) } }
""")
        self.expect(OK, self.conclave("sweep", "run", "s.yaml", "--jobs", 1))
        self.open(self.report("results/s.sqlite"))
        self.assertIn("loss probability [%]", self.text("main"))
        self.assertIn("ends in an arrow", self.text("main"))
        drawn = "['.line', '.reference'].map(name => document.querySelectorAll('.panel ' + name).length)"
        self.assertEqual([2, 1], self.browser.run(drawn))
        self.browser.run("document.querySelector('[aria-labelledby=metrics] summary').click()")
        self.assertEqual([3, 1], self.browser.run(drawn))
        row = next(csv.DictReader(io.StringIO(self.exported("slowest, sent against loss probability", "CSV"))))
        self.assertEqual(["sent, theory", "sent, deviation from theory [%]"], list(row)[-2:])
        deviation = 100 * (float(row["sent"]) / 8 - 1)
        self.assertAlmostEqual(deviation, float(row["sent, deviation from theory [%]"]))
        cells = "[...document.querySelector('[aria-label=points] table').rows].map(row => row.lastChild.textContent)"
        title, first, _ = self.browser.run(cells)
        self.assertIn("sent, deviation from theory [%]", title)
        self.assertAlmostEqual(deviation, float(first), places=1)


if __name__ == "__main__":
    unittest.main()
