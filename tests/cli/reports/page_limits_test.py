"""A page hides nothing without saying so: bars do not overlap, and each list that is cut has its notice."""

import re
import unittest

from page_copies import CONSENSUS, WAITS, Copies
from sizes import only_in_full
from support import PROJECT

TINY = "agents: [{ group: peer, count: 2, stack: [traffic], workload: { requests: 1 } }]\n"
EIGHT_BIDDERS = """\
agents:
  - { group: auctioneer, stack: [auctioneer], auctioneer: { tasks: [{ operations: 20Gf }] }, workload: { requests: 8, every: 1s } }
  - { group: bidder, count: 8, stack: [bidder], bidder: { capacity: 1 } }
"""
# A bar is at least one unit wide, so it can reach that far into the next. Each chart has its own coordinates.
OVERLAPS = """{
    const box = (bar) => Object.assign(bar.getBBox(), { chart: bar.ownerSVGElement });
    const bars = [...document.querySelectorAll("rect.bar")].map(box);
    const shared = (a, b, place, size) => Math.min(a[place] + a[size], b[place] + b[size]) - Math.max(a[place], b[place]);
    const overlap = (a, b) => a.chart === b.chart && shared(a, b, "x", "width") > 1.2 && shared(a, b, "y", "height") > 0.02;
    [bars.length, bars.filter((a, i) => bars.some((b, j) => j < i && overlap(a, b))).length] }"""


def jobs(members: int, cores: int, tasks: int) -> str:
    return f"""\
platform: {{ star: {{ cores: {cores} }} }}
agents:
  - {{ group: member, count: {members}, stack: [hierarchy_member] }}
  - {{ group: owner, stack: [job_owner], job_owner: {{ job: {{ tasks: {tasks}, work: 1Gf }} }}, workload: {{ requests: 1 }} }}
"""


class Bars(Copies):
    def test_no_two_bars_overlap(self) -> None:
        shared_lanes = self.write("a.yaml", jobs(members=50, cores=3, tasks=200))
        for scenario, bars in ((PROJECT / "scenarios/hierarchy/backfill.yaml", 40), (shared_lanes, 200)):
            self.open(self.report(scenario))
            self.assertEqual([bars, 0], self.browser.run(OVERLAPS))

    @only_in_full
    def test_no_two_bars_overlap_in_a_shipped_scenario(self) -> None:
        for scenario in sorted((PROJECT / "scenarios").rglob("*.yaml")):
            if re.search(r"hierarchy_member|auctioneer|cbba", scenario.read_text()):
                with self.subTest(scenario.name):
                    self.open(self.report(scenario))
                    self.assertEqual(0, self.browser.run(OVERLAPS)[1])


class Limits(Copies):
    def test_only_one_function_cuts_a_list(self) -> None:
        """The exceptions choose what to emphasise, and hide nothing."""
        sources = (PROJECT / "src/tools/report/web/src").rglob("*.js")
        cutting = {source.name for source in sources if re.search(r"(?<!value)\.slice\(0, \w+_MAX", source.read_text())}
        self.assertEqual({"lanes.js", "organisation.js", "run.js"}, cutting)

    def test_bars_of_tasks(self) -> None:
        self.open(self.report(self.write("a.yaml", jobs(members=2, cores=8, tasks=4001))))
        self.assertIn("The first 4000 of 4001 bars are shown.", self.exported("Task execution", "SVG"))
        self.assertEqual(4002, len(self.exported("Task execution", "CSV").splitlines()))

    def test_faults_and_effects(self) -> None:
        faults = "".join(f"  - {{ link: jitter, mean: 1us, from: {i}ms, until: {i + 1}ms }}\n" for i in range(41))
        scenario = CONSENSUS.replace("count: 4", "count: 14").replace("rate: 10/s, duration: 5s", "requests: 1")
        self.open(self.report(self.write("a.yaml", f"{scenario}faults:\n{faults}")))
        self.assertIn("The first 40 of 41 faults are shown.", self.text("[aria-labelledby=fault-timeline]"))

        self.browser.run("""const kind = document.querySelector("[aria-labelledby=space-time-diagram] form select");
            kind.value = "pre_prepare"; kind.dispatchEvent(new Event("change"));
            document.querySelector("[aria-labelledby=space-time-diagram] canvas").focus()""")
        self.browser.press("n")
        self.browser.run("document.querySelector('[aria-label=cause] button').click()")
        self.assertTrue(self.text("[aria-label=effects]").endswith("and 1 more"))
        self.browser.run("document.querySelector('[aria-label=effects] li:last-child button').click()")
        self.assertEqual(13, self.text("[aria-label=effects]").count("receives"))

    def test_lines_panels_and_bars_of_a_sweep(self) -> None:
        self.write("a.yaml", TINY)
        self.open_sweep("""\
scenario: a.yaml
parameters: [{ grid: { agents.peer.workload.payload: { range: 1B..61B, step: 1B } } }]
metrics: { sent: metrics.bytes_sent, slowest: performance.latency_ns.max, waits: work_timing.messages.waits.mean_ns }
figures:
  - { x: sent, y: slowest, series: payload, where: payload <= 29B }
  - { x: slowest, y: sent, panels: payload, where: payload <= 17B }
  - { y: waits }
""")
        self.save_all()
        notices = {"The first 28 of 29 lines": 29, "The first 16 of 17 values of": 17, "The first 60 of 61 points": 61}
        for title, (notice, rows) in zip(self.copies["figures"], notices.items()):
            self.assertIn(notice, self.words_in(title))
            self.assertEqual(rows, len(self.values(title)))

    def test_designs_and_metrics_in_a_sentence(self) -> None:
        self.write("a.yaml", TINY)
        designs = ", ".join(f"d{i}: {{ platform.star.latency: {i}ms }}" for i in range(1, 7))
        tails = ", ".join(f"t{i}: performance.latency_ns.p99" for i in range(7))
        self.open_sweep(f"scenario: a.yaml\nrepetitions: 2\ndesigns: {{ {designs} }}\n"
                        f"metrics: {{ slowest: performance.latency_ns.max, {tails} }}")
        self.assertIn("The first 4 of 5 comparisons are shown.", self.text(".result"))
        self.assertIn("t4, t5, and 1 more were not compared", self.text(".result"))

    def test_bidders_in_the_plot_of_estimates(self) -> None:
        self.open(self.report(self.write("a.yaml", EIGHT_BIDDERS)))
        self.assertIn("The first 7 of 8 bidders are shown.", self.exported("Assessed reliability", "SVG"))

    def test_periods_of_a_fault(self) -> None:
        fault = 'faults: [{ behaviour: churn, agents: "replica[3]", up: 500ms, down: 100ms }]'
        self.open(self.report(self.write("a.yaml", CONSENSUS + fault)))
        self.assertRegex(self.browser.run("document.querySelector('[aria-labelledby=fault-timeline]').textContent"),
                         r"(from [^,]* until [^,]*, ){3}and \d+ more")

    def test_options_of_two_runs(self) -> None:
        changes = ("latency=1ms", "bandwidth=1Mbps", "speed=2Gf", "cores=2")
        self.open(self.report(self.write("a.yaml", TINY + "platform: { star: {} }"), "a.yaml",
                              *(word for change in changes for word in ("--set-b", f"platform.star.{change}"))))
        self.assertRegex(self.text(".result"), r"^(platform.star[^;]*; ){3}and \d+ more in the table below.$")

    def test_curves_in_a_sentence(self) -> None:
        self.write("a.yaml", TINY)
        lost = ", ".join(f"d{i}: {{ faults: [{{ link: loss }}], title: d{i} }}" for i in range(5))
        self.open_sweep(f"scenario: a.yaml\ndesigns: {{ whole: {{}}, {lost} }}\nmetrics: {{ all: performance.latency_histogram }}")
        self.assertIn("(d0; d1; d2; d3; and 1 more)", self.text("main"))

    def test_default_metrics_of_a_figure(self) -> None:
        self.write("a.yaml", CONSENSUS.replace("duration: 5s", "duration: 2s, arrivals: poisson"))
        self.open_sweep("scenario: a.yaml\ndesigns: { small: {}, large: { agents.replica.count: 7 } }\nrepetitions: 2")
        self.save_all()
        title = next(iter(self.copies["figures"]))
        self.assertEqual(6, len(self.drawing(title).findall(".//*[@class='panel']")))
        self.assertRegex(self.text("main"), r"Not drawn: \d further metric")

    def test_texts_of_one_kind_of_warning(self) -> None:
        unmet = "".join(f"  - {{ link: loss, probability: 0.0001%, from: {i}ns }}\n" for i in range(22))
        self.write("a.yaml", f"{TINY}faults:\n{unmet}")
        self.open_sweep("scenario: a.yaml\nrepetitions: 2")
        self.assertIn("The first 20 of 21 texts are shown.", self.browser.run("document.querySelector('main').textContent"))

    def test_a_tall_figure_is_printed_on_one_page_without_controls(self) -> None:
        self.write("a.yaml", CONSENSUS.replace("rate: 10/s, duration: 5s", "requests: 1"))
        self.open_sweep("scenario: a.yaml\nparameters: [{ grid: { platform.star.latency: { range: 1ms..16ms, step: 1ms } } }]\n" +
                        WAITS + "figures: [{ y: waits, columns: 1 }]")
        self.save_all()
        self.assert_printed()
        [page] = [page for page in self.printed.split("\f") if "Parts of the mean latency" in page]
        self.assertIn("mean latency of requests [ms]", page)
        self.assertNotIn("Drag across", self.printed)


if __name__ == "__main__":
    unittest.main()
