"""A report begins with the console's figures, draws a constant load as constant, and shows all levels of a hierarchy."""

import json
import unittest

from report_test import Pages
from support import PROJECT, SMALL

PEERS = """\
seed: 1
platform: { star: { hosts: 8, latency: 10ms } }
stop_at: 60s
agents:
"""
MEMBERS = """\
seed: 1
platform: { star: { hosts: 101 } }
agents:
  - { group: member, count: 100, stack: [hierarchy_member], hierarchy_member: { %s } }
  - { group: owner, count: 1, stack: [job_owner], job_owner: { job: { tasks: 4 } }, workload: { requests: 1, every: 1s } }
faults: [{ behaviour: crash, agents: "member[95..99]", at: 499ms }]
stop_at: 500ms
"""


class Overview(Pages):
    def texts(self, selector):
        return self.browser.run(f"[...document.querySelectorAll({selector!r})].map(one => one.textContent)")

    def top(self, selector):
        self.browser.run("new Promise(done => requestAnimationFrame(() => requestAnimationFrame(done)))")
        return self.browser.run(f"document.querySelector({selector!r}).getBoundingClientRect().top")

    def test_the_family_picture_follows_the_setup_and_precedes_the_work(self):
        for name, titles in (("consensus/pbft_4", ["The first request, step by step"]),
                             ("auction/overclaiming", ["Task assignment over time"]),
                             ("hierarchy/flat", ["Reporting structure", "Task execution"]),
                             ("gossip/advertise_only", ["Coverage over time", "Receipts by hop count"])):
            with self.subTest(name):
                self.open(self.report(PROJECT / f"scenarios/{name}.yaml"))
                self.assertEqual(titles, self.texts(".lead :is(strong, h2)"))
                tops = [self.top(selector) for selector in ("h1", ".setup", ".lead", "#work")]
                self.assertEqual(sorted(tops), tops)
                self.assertLess(tops[2], 200)
                self.assertTrue(self.browser.run("""(table => table.scrollWidth <= table.clientWidth)(
                    document.querySelector("[aria-label=work]"))"""))

    def test_without_a_picture_the_first_screen_has_the_work_and_both_plots(self):
        self.open(self.report(PROJECT / "scenarios/delivery/at_most_once.yaml"))
        self.assertLess(self.top("[aria-labelledby=work] canvas"), 500)
        self.assertEqual(2, len(self.texts("[aria-labelledby=work] canvas")))

    def test_failed_work_is_red(self):
        self.open(self.report(PROJECT / "scenarios/gossip/rumour.yaml", "--set", "agents.peer.count=200",
                              "--set", "agents.peer.gossip_peer.messages=5"))
        self.assertRegex(self.exported("Throughput of gossip", "SVG"), r'<polyline[^>]*stroke="#b3261e"')

    def test_the_setup_names_protocols_agents_network_and_faults(self):
        faults = 'network: { transport: tcp }\nfaults: [{ behaviour: crash, agents: "replica[3]", at: 50ms }]\n'
        self.open(self.report(self.write("a.yaml", SMALL + faults)))
        self.assertEqual(["4 × replica [pbft]", "1 × client [consensus_client]", "star, TCP",
                          "crash of replica[3] at 50 ms", "3 of 3 slots decided"], self.texts(".setup dd"))
        self.assertEqual(["5 agents", "network", "faults", "consensus"], self.texts(".setup dt"))
        self.assertEqual("verdict good", self.browser.run("document.querySelector('.verdict').className"))

    def test_a_batch_has_no_plot_of_latency_against_time(self):
        for every, is_plotted in (("1us", False), ("100ms", True)):
            group = f"  - {{ group: peer, count: 2, stack: [traffic], workload: {{ requests: 20, every: {every}, payload: 1MB }} }}"
            self.open(self.report(self.write("a.yaml", PEERS + group + "\npromised_checks: false\n")))
            self.assertEqual(is_plotted, "End-to-end latency" in self.texts("figcaption strong"))
            self.assertEqual(["NO CHECKS"], self.texts(".verdict.quiet"))

    def test_a_second_price_is_traced_to_its_bid(self):
        self.open(self.report(PROJECT / "scenarios/auction/second_price.yaml"))
        steps = " ".join(self.texts(".causes button"))
        self.assertRegex(steps, r"bids (\S+) for task \d+; this second-lowest bid sets the payment.* awards .* for \1 ")
        self.assertNotIn("score", steps)
        self.open(self.report(PROJECT / "scenarios/auction/own_tables.yaml"))
        self.assertNotIn("second-lowest", self.text(".causes"))

    def test_the_figures_are_those_after_the_warm_up(self):
        self.open(self.report(self.write("a.yaml", SMALL + "over_time: { every: 100ms, after: 100ms }\n")))
        self.assertEqual("100 ms", self.rows("work")[0]["measured from"])

    def offered_rates(self, *workloads):
        groups = "".join(f"  - {{ group: peer{i}, count: 2, stack: [at_most_once, traffic], workload: {{ {load} }} }}\n"
                         for i, load in enumerate(workloads))
        self.open(self.report(self.write("a.yaml", PEERS + groups)))
        return [round(row[1], 3) for row in self.plotted("Message rates") if row[1] is not None]

    def test_a_constant_load_is_constant(self):
        for rate, *workloads in ((20, "requests: 100, every: 100ms"), (2 / 0.037, "requests: 101, every: 37ms, start: 1234ms"),
                                 (7, "rate: 7/s, duration: 20s"),
                                 (20 / 0.21, "requests: 140, every: 30ms", "requests: 60, every: 70ms")):
            with self.subTest(workloads):
                rates = self.offered_rates(*workloads)
                self.assertGreaterEqual(len(rates), 8)
                self.assertEqual({round(rate, 3)}, set(rates))

    def test_a_changing_load_changes(self):
        rates = self.offered_rates("requests: 100, every: 100ms", "requests: 30, every: 100ms, start: 3s")
        self.assertEqual((20, 40, 20), (rates[0], max(rates), rates[-1]))

    def test_a_wide_hierarchy_accounts_for_every_member(self):
        for structure, levels in (("structure: flat", 2), ("structure: tree, span: 5", 4)):
            with self.subTest(structure):
                self.open(self.report(self.write("a.yaml", MEMBERS % structure)))
                sizes, folded = ([int(text.split()[0]) for text in self.texts(f".tree .{part}")] for part in ("level", "folded"))
                self.assertEqual((levels, 100), (len(sizes), sum(sizes)))
                self.assertEqual(100, sum(folded) + len(self.texts(".tree circle")))

    def test_untested_checks_and_work_are_not_shown_as_passed(self):
        self.run_json(self.write("a.yaml"), "--out", "out")
        verdict = json.loads((self.folder / "out/verdict.json").read_text())
        for check in verdict["checks"]:
            check["cases"] = {"held": 2, "violated": 0, "excused": 5, "undecided": 7}
        verdict["checks"][0]["kind"] = "vacuous"
        verdict["checks"][0]["cases"]["held"] = 0
        verdict["advisories"] = [{"values": {"group": "client", "never_offered": 9}}]
        self.write("out/verdict.json", json.dumps(verdict))
        self.open(self.report("out"))
        self.assertIn("8 of 9 checks pass; 1 was untested.", self.text("h1"))
        self.assertEqual([["? untested", "0", "5", "7"], ["✔ pass", "2", "5", "7"]],
                         [[row[key] for key in ("verdict", "cases checked", "skipped", "undecided")]
                          for row in self.rows("checks")[:2]])
        self.assertIn("Never offered: 9 requests of client.", self.text("[aria-labelledby=work]"))


if __name__ == "__main__":
    unittest.main()
