"""conclave report: the page holds what it should, and works in a browser without asking anybody for anything."""

import csv
import io
import json
import math
import re
import shlex
import statistics
import unittest
from xml.etree import ElementTree

from browser import Browser
from support import CHECK_FAILED, OK, PROJECT, SMALL, USAGE, CliTest
from sweep_support import RARE_SWEEP, RARE_VALUES

TWO_FACED = PROJECT / "scenarios/byzantine/two_faced_f_plus_1.yaml"
HOSTILE = "<script>document.title='broken'</script> \"quotes\" & =1+1 שלום 🦀"


class Pages(CliTest):
    """Tests that look at pages share one browser."""

    @classmethod
    def setUpClass(cls):
        cls.browser = Browser()
        cls.addClassCleanup(cls.browser.__exit__)

    def report(self, *arguments):
        self.expect(OK, self.conclave("report", *arguments, "-o", "report.html"))
        return self.folder / "report.html"

    def open(self, page):
        """Opens a page, which must not complain, nor ask for anything but itself."""
        self.browser.complaints.clear()
        self.browser.requests.clear()
        self.browser.open(page)
        self.assertEqual([], self.browser.complaints)
        self.assertEqual([page.as_uri()], [url for url in self.browser.requests if not url.startswith("data:")])

    def text(self, selector):
        return self.browser.run(f"document.querySelector({selector!r})?.innerText")

    def rows(self, name):
        """The rows of a table on the page, as dictionaries by title. A folded table is opened."""
        self.browser.run(f"""document.querySelector('[aria-label="{name}"]')?.closest(".fold")?.setAttribute("open", "")""")
        titles, *rows = self.browser.run(f"""[...document.querySelectorAll('[aria-label="{name}"] tr')]
            .map(row => [...row.cells].map(cell => cell.innerText))""")
        return [dict(zip(titles, row)) for row in rows]

    def exported(self, title, kind):
        """The text of the CSV or SVG file that the figure offers."""
        return self.browser.run(f"""new Promise(done => {{
            URL.createObjectURL = blob => {{ blob.text().then(done); return "#"; }};
            HTMLAnchorElement.prototype.click = () => {{}};
            const figure = [...document.querySelectorAll("figure")].find(one => one.innerText.includes({title!r}));
            [...figure.querySelectorAll("button")].find(button => button.innerText === {kind!r}).click();
        }})""")

    def plotted(self, title):
        """The rows of the figure's CSV file."""
        text = self.exported(title, "CSV")
        return [[float(cell) if cell else None for cell in row] for row in list(csv.reader(io.StringIO(text)))[1:]]


class Run(Pages):
    def test_that_fails_is_explained_on_the_first_screen(self):
        self.open(self.report(TWO_FACED))
        self.assertEqual("FAIL replica[3] and replica[5] decided different values for slot 1: "
                         "A (view 0) and B (view 0).", self.text("h1").replace("\n", ""))
        causes = self.text(".causes")
        self.assertIn("replica[0..2] have voted for both", causes)
        self.assertIn("two faced", causes)
        self.assertLess(self.browser.run("document.querySelector('.causes').getBoundingClientRect().bottom"), 800)
        self.assertIn("conclave run", self.text(".command code"))
        self.assertIn("conclave shrink", self.text("main"))

    def test_of_a_folder_names_a_command_that_repeats_it(self):
        first = self.run_json(self.write("a.yaml"), "--set", "agents.client.workload.requests=2", "--out", "out")
        self.open(self.report("out"))
        self.assertIn("All 9 checks pass", self.text("h1"))
        command = self.text(".command code").split()
        self.assertEqual("conclave", command[0])
        self.assertEqual(first["fingerprint"], self.run_json(*command[2:], "--out", "again")["fingerprint"])

    def test_without_a_trace_says_so(self):
        self.run_json(self.write("a.yaml"), "--out", "out", "--no-trace")
        self.open(self.report("out"))
        self.assertIn("All 9 checks pass", self.text("h1"))
        self.assertIn("without a trace", self.text("main"))
        self.assertIn("quorums by phase", self.text("main"))

    def test_shows_a_message_that_is_clicked_and_the_next_one_by_key(self):
        self.open(self.report(self.write("a.yaml")))
        box = self.browser.run("""(() => {
            const canvas = document.querySelector("[aria-labelledby=space-time-diagram] canvas");
            canvas.scrollIntoView({ block: "center" });
            canvas.focus();
            const box = canvas.getBoundingClientRect();
            return [box.left, box.top];
        })()""")
        for key in "++n":
            self.browser.press(key)
        first = self.text(".details h3")
        self.assertRegex(first, r"(receives|is lost)")
        self.browser.press("n")
        self.assertNotEqual(first, self.text(".details h3"))
        self.assertRegex(self.browser.run("location.hash"), r"^#event=\d+\.\d+$")
        self.browser.run("document.querySelector('.details ul button').click()")
        self.assertIn("sends", self.text(".details h3"))
        # At the left end of the whole run the messages of the first request go up and down.
        self.browser.press("Home")
        self.browser.run("new Promise(done => setTimeout(done, 100))")
        self.browser.run("document.querySelector('.details h3').textContent = ''")
        for x in range(90, 120, 6):
            self.browser.click(box[0] + x, box[1] + 70)
        self.assertTrue(self.text(".details h3"))

    def test_keeps_text_of_users_text(self):
        scenario = SMALL.replace("four replicas agree", "'" + HOSTILE.replace("'", "''") + "'")
        self.open(self.report(self.write("a.yaml", scenario)))
        self.assertEqual(HOSTILE, self.text(".title"))
        self.assertEqual(HOSTILE, self.browser.run("document.title"))

    def test_a_message_kind_has_one_colour_in_both_diagrams(self):
        self.open(self.report(self.write("a.yaml")))
        explanation, whole_run = self.browser.run("""[
            [...document.querySelectorAll('.picture line[stroke-width="3"]')]
                .map(key => [key.nextElementSibling.textContent, getComputedStyle(key).stroke]),
            [...document.querySelectorAll(".legend .key")]
                .map(key => [key.textContent, getComputedStyle(key.firstChild).backgroundColor])]""")
        self.assertEqual(5, len(explanation))
        self.assertEqual(explanation, whole_run[:5])

    def test_an_auction_shows_task_names_and_begins_with_its_messages_in_view(self):
        self.open(self.report(PROJECT / "scenarios/auction/own_tables.yaml"))
        names = self.browser.run("""[...document.querySelectorAll('svg[aria-label^="Task assignment"] text')]
            .map(text => text.textContent)""")
        self.assertLessEqual({"harbour", "old town", "airport", "farm"}, set(names))
        self.browser.run("new Promise(done => setTimeout(done, 100))")
        self.assertRegex(self.text("[aria-labelledby=space-time-diagram] [role=status]"), r"to 1\.\d+ s$")

    def test_fits_a_phone(self):
        page = self.report(TWO_FACED)
        with Browser(width=390, height=800, dark=True) as phone:
            phone.open(page)
            self.assertEqual([], phone.complaints)
            widths = "(page => page.scrollWidth - page.clientWidth)(document.documentElement)"
            self.assertLessEqual(phone.run(widths), 0)


class BestPicture(Pages):
    def test_of_a_hierarchy_is_its_tree(self):
        self.open(self.report("scenarios/hierarchy/deep.yaml"))
        self.assertIn("Reporting structure", self.text("figcaption"))

    def test_of_consensus_is_a_few_requests(self):
        self.open(self.report(self.write("a.yaml", SMALL.replace("requests: 3, every: 100ms", "requests: 30, every: 10ms"))))
        self.assertRegex(self.text("[role=status]"), r"to 26\.\d+ ms")


class Sweep(Pages):
    SWEEP = """\
scenario: a.yaml
set: { title: every point }
repetitions: 2
parameters:
  - grid: { agents.replica.count: [4, 7], stop_at: [10s, 3ms] }
metrics: { sent: metrics.messages_sent }
"""
    # Jitter makes the latency vary from seed to seed, and two runs give a wide interval.
    LATENCY = """\
scenario: a.yaml
set: { faults: [{ link: jitter, mean: 10ms }] }
repetitions: 2
parameters:
  - grid: { platform.star.latency: [1ms, 20ms] }
metrics: { "=latency": "mean(outcome.consensus.rounds[].latency_ns)" }
"""

    # The leader's link carries about 150 requests per second to two followers.
    LOADED = """\
seed: 1
platform: { star: { hosts: 6, latency: 5ms, bandwidth: 10Mbps } }
agents:
  - { group: replica, count: 3, stack: [raft] }
  - { group: client, count: 1, stack: [consensus_client], workload: { every: 1s, duration: 8s, payload: 4kB } }
stop_at: 9s
checks: [agreement]
expect: { warnings: [optional incomplete_work] }
"""
    LOAD = """\
scenario: a.yaml
repetitions: 2
parameters:
  - grid: { agents.replica.count: [3, 5], agents.client.workload.every: [250ms, 4ms, 80ms] }
metrics: { throughput: work_timing.requests.completed_per_s, latency: work_timing.requests.latency_ns.max }
"""

    def open_sweep(self, sweep, scenario=SMALL):
        self.write("a.yaml", scenario)
        self.conclave("sweep", "run", self.write("sweep.yaml", sweep), "--jobs", "1")
        self.open(self.report("results/sweep.sqlite"))

    def saved(self, button):
        """The content of the file that a button saves."""
        return self.browser.run(f"""new Promise(done => {{
            URL.createObjectURL = blob => (blob.text().then(done), "");
            HTMLAnchorElement.prototype.click = () => {{}};
            document.querySelector({button!r}).click();
        }})""")

    def test_shows_points_failures_and_commands(self):
        self.open_sweep(self.SWEEP)
        self.assertEqual("8 runs at 4 points: 4 failed.", self.text("h1"))
        self.assertEqual(["0", "2", "0", "2"], [row["failed"] for row in self.rows("points")])
        self.browser.run("document.querySelector('[aria-label=points] td button').click()")
        self.assertIn("--set 'title=every point' --set agents.replica.count=4", self.text(".command code"))

    def test_shows_several_sweeps_with_their_precision_and_notes(self):
        self.write("a.yaml")
        designs = {"near": "parameters: [grid: { platform.star.latency: [1ms] }]",
                   "far": "parameters: [grid: { platform.star.latency: [20ms], agents.replica.count: [4, 5] }]",
                   "ruled": "until: { metric: worst, rel_ci: 0.05, max: 2 }\nset: { agents.replica.pbft.mac: 1ms }"}
        for name, design in designs.items():
            self.write(f"{name}.yaml", f"scenario: a.yaml\nmetrics: {{ worst: metrics.latency_ns.max }}\n{design}\n")
            self.expect(OK, self.conclave("sweep", "run", f"{name}.yaml"))
        self.open(self.report("near.yaml", "results/far.sqlite", "ruled.yaml"))
        self.assertEqual([("near", "not set", 2, ""), ("far", "4", 40, ""), ("far", "5", 40, ""),
                          ("ruled", "not set", 1, "not reached: all values are equal")],
                         [(row["sweep"], row["replica count"], round(float(row["worst [ms]"])), row["stop rule"])
                          for row in self.rows("points")])
        for text in ("far: agents share hosts at 1 of 2 points", "ruled: 0 of 1 points reached ±5%"):
            self.assertIn(text, self.text("body"))
        self.assertIn("mac", {row["kind"]: row["note"] for row in self.rows("notes")}["no_effect"])

    def test_names_the_failed_checks_and_warnings_of_each_run(self):
        self.write("rtt.csv", ";a;b\na;1,5;1.25\n")
        seed = 2**60 + 1  # beyond the precision of JavaScript's numbers
        scenario = SMALL.replace("star: { hosts: 5, latency: 500us }", "regions: { file: rtt.csv, hosts: 3 }")
        self.open_sweep("scenario: a.yaml\nparameters: [{ grid: { stop_at: [10s, 1ms] } }]\n",
                        scenario.replace("seed: 7", f"seed: {seed}"))
        failed, passed = self.rows("runs")
        self.assertEqual(("10s", "pass", ""), (passed["stop_at"], passed["verdict"], passed["failures"]))
        self.assertIn("the table mixes decimal points", passed["warnings"])
        self.assertEqual(("1ms", str(seed), "fail"), (failed["stop_at"], failed["seed"], failed["verdict"]))
        self.assertIn(("progress was untested", "1"),
                      [(row["failed check or status"], row["runs"]) for row in self.rows("failures")])
        self.assertEqual(["2"], [row["runs"] for row in self.rows("warnings") if "mixes decimal" in row["warning"]])
        # The command of the failed run reproduces exactly the failures that the page shows.
        self.browser.run("document.querySelector('[aria-label=runs] td button').click()")
        self.expect(CHECK_FAILED, self.conclave(*shlex.split(self.text(".command code"))[1:], "--out", "again"))
        verdict = json.loads((self.folder / "again/verdict.json").read_text())
        self.assertEqual(seed, verdict["seed"])
        self.assertEqual([f"{check['name']} was untested: {check['detail'].removeprefix('nothing was judged: ')}".replace("`", "")
                          for check in verdict["checks"] if check["verdict"] != "pass"], failed["failures"].split("\n"))

    def test_table_names_the_unit_of_its_values_above_them(self):
        self.open_sweep(self.LATENCY)
        export = self.expect(OK, self.conclave("sweep", "export", "results/sweep.sqlite")).stdout
        for point, row in enumerate(self.rows("points")):
            ns = [float(run["value"]) for run in csv.DictReader(io.StringIO(export)) if run["point"] == str(point)]
            mean, half = row["=latency [ms]"].split(" ± ")
            self.assertEqual(round(statistics.mean(ns) / 1e6, len(mean.partition(".")[2])), float(mean))
            self.assertAlmostEqual(1, float(half) / (12.706 * abs(ns[0] - ns[1]) / 2e6), places=1)
        alignments = self.browser.run("""[...document.querySelectorAll("[aria-label=points] tr")].slice(0, 2)
            .map(row => [...row.cells].map(cell => getComputedStyle(cell).textAlign))""")
        self.assertEqual([["right"] * 4 + ["left"]] * 2, alignments)

    def test_plot_has_whole_labels_and_contains_its_bars(self):
        self.open_sweep(self.LATENCY)
        self.assertIn("=latency [ms]", self.saved("figure button"))
        lefts = self.browser.run("[...document.querySelectorAll('.y-axis text')].map(text => text.getBBox().x)")
        self.assertGreaterEqual(len(lefts), 3)
        self.assertGreaterEqual(min(lefts), 20)  # right of the axis title
        bars = re.findall(r"M([\d.-]+) ([\d.-]+)V([\d.-]+)", self.browser.run("document.querySelector('figure svg').outerHTML"))
        left, right, top, bottom = self.frame()
        self.assertEqual(2, len(bars))
        for x, low, high in (map(float, bar) for bar in bars):
            self.assertTrue(left < x < right and top < high < low < bottom, (x, low, high))

    def frame(self):
        box = "document.querySelector('.frame').getBBox()"
        return self.browser.run(f"(({{x, y, width, height}}) => [x, x + width, y, y + height])({box})")

    def places(self):
        """The points of each line, as the page draws them."""
        lines = self.browser.run("[...document.querySelectorAll('figure polyline')].map(line => line.getAttribute('points'))")
        return [[(float(x), float(y)) for x, y in re.findall(r"(\S+) (\S+)", line)] for line in lines]

    def choose(self, name, option):
        self.browser.run(f"""{{ const select = document.querySelector("[name={name}]");
            select.selectedIndex = [...select.options].findIndex(option => option.text === {option!r});
            select.dispatchEvent(new Event("change")); }}""")

    def test_draws_latency_against_throughput(self):
        self.open_sweep(self.LOAD, self.LOADED)
        self.assertEqual("latency against throughput", self.text("figcaption strong"))
        self.assertLess(self.browser.run("document.querySelector('figure').getBoundingClientRect().bottom"), 800)
        points = list(csv.DictReader(io.StringIO(self.saved("figure button + button"))))
        self.assertEqual([(count, every) for count in "35" for every in ("4ms", "80ms", "250ms")],
                         [tuple(point.values())[:2] for point in points])
        self.assertEqual([True, False, False] * 2, ["S" in point["throughput [1/s], marks"] for point in points])
        left, _, _, bottom = self.frame()
        places = [place for line in self.places() for place in line]
        for axis, title in ((0, "throughput [1/s]"), (1, next(title for title in points[0] if title.startswith("latency")))):
            values = [float(point[title]) for point in points]
            lengths = [abs(place[axis] - (left, bottom)[axis]) for place in places]
            for value, length in zip(values, lengths):
                self.assertAlmostEqual(value / max(values), length / max(lengths), places=2)
        drawing = ElementTree.fromstring(self.browser.run("document.querySelector('figure svg').outerHTML"))
        rings = [path.get("d") for path in drawing.iter() if path.get("class") == "saturated"]
        self.assertEqual([line[0] for line in self.places()],
                         [tuple(map(float, re.fullmatch(r"M(\S+) ([\d.]+)m[^M]*", ring).groups())) for ring in rings])
        self.assertLessEqual({"throughput [1/s]", "replica count 3", "replica count 5", "saturated"}, set(drawing.itertext()))
        self.assertNotIn("var(", self.saved("figure button"))
        self.assertEqual([("saturated", "4")], [(row["kind"], row["runs"]) for row in self.rows("notes")])
        self.check_controls()

    def check_controls(self):
        self.choose("along", "count")
        self.assertEqual([2, 2, 2], [len(line) for line in self.places()])
        self.choose("x", "every")
        for logarithmic, share in ((True, math.log(80 / 4) / math.log(250 / 4)), (False, (80 - 4) / (250 - 4))):
            self.assertEqual(logarithmic, self.browser.run("document.querySelector('[name=logX]').checked"))
            first, second, third = (x for x, _ in self.places()[0])
            self.assertAlmostEqual(share, (second - first) / (third - first), places=2)
            self.browser.run("document.querySelector('[name=logX]').click()")
        self.choose("y", "throughput")
        self.browser.run("document.querySelector('[name=logY]').click()")
        rates = [float(row["throughput [1/s]"]) for row in csv.DictReader(io.StringIO(self.saved("figure button + button")))]
        first, second, third = (y for _, y in self.places()[0])
        self.assertAlmostEqual(math.log(rates[1] / rates[0]) / math.log(rates[2] / rates[0]), (second - first) / (third - first),
                               places=2)
        self.browser.run("document.querySelector('[aria-label=lines] input').click()")
        self.assertIn("1 of 2 lines", self.text("figure + p"))
        box = self.browser.run("document.querySelector('figure svg').getBoundingClientRect().toJSON()")
        for kind, share in (("mousePressed", 0.4), ("mouseReleased", 0.99)):
            self.browser.call("Input.dispatchMouseEvent", type=kind, x=box["x"] + share * box["width"], y=box["y"] + 50,
                              button="left", clickCount=1)
        self.assertEqual([2], [len(line) for line in self.places()])
        self.browser.run("document.querySelector('figure .picture').dispatchEvent(new Event('dblclick'))")
        self.assertEqual([3], [len(line) for line in self.places()])
        self.assertEqual([], self.browser.complaints)

    def test_states_the_runs_that_are_missing_and_the_values_of_each_mean(self):
        self.write("rare.yaml", RARE_VALUES)
        self.write("a.yaml", "include: rare.yaml\npromised_checks: false\n")  # so that a run without a delivery only warns
        self.write("sweep.yaml", RARE_SWEEP)
        self.expect(OK, self.conclave("sweep", "run", "sweep.yaml", "--where", "probability > 1%"))
        self.open(self.report("sweep.yaml"))
        self.assertRegex(self.text("h1"), r"^20 of 40 runs are done, at 2 points: all passed so far, \d+ with warnings\.$")
        values = len(self.expect(OK, self.conclave("sweep", "export", "sweep.yaml")).stdout.split(",latency,")) - 1
        self.assertTrue(1 < values < 20, values)
        self.assertEqual([("0 of 20", "0 of 0"), ("20", f"{values} of 20")],
                         [(row["runs"], row["runs with latency"]) for row in self.rows("points")])
        self.assertRegex(self.text("figure + p"), f"mean of {values} values.*1 point without a value")

    def test_shows_a_limit_and_series(self):
        self.open_sweep("""scenario: a.yaml
set: { over_time: { every: 100ms } }
parameters: [grid: { platform.star.latency: { range: 1ms..40ms, step: 1ms } }]
limit: { highest: latency, target: { worst: "< 20.5ms" } }
metrics:
  worst: metrics.latency_ns.min
  time: over_time.requests.steps[].at_s
  open: over_time.requests.steps[].open
  all: performance.latency_histogram
figures: [{ y: open }, { x: all }]
""")
        self.assertEqual(["10ms"], [row["limit"] for row in self.rows("limits")])
        self.assertLess(len(self.rows("points")), 12)
        self.assertEqual(3, self.browser.run("document.querySelectorAll('figure').length"))
        self.assertIn("time [", self.saved("figure button + button"))
        self.assertEqual([], self.browser.complaints)

    def test_a_declared_figure_is_the_one_of_the_command_line(self):
        self.open_sweep(self.LATENCY + "designs: { <b>ü</b>: {}, other: { agents.replica.count: 5 } }\n"
                        "figures: [{ y: { of: =latency, unit: s, log: true } }]\n")
        self.expect(OK, self.conclave("report", "sweep.yaml", "-o", "figure.svg"))
        self.assertEqual((self.folder / "figure.svg").read_text(), self.saved("figure button"))
        self.assertIn("<b>ü</b>", self.browser.run("document.querySelector('.plot-legend').textContent"))

    def test_csv_has_no_formula(self):
        self.open_sweep(self.LATENCY)
        for button in ("figure button + button", "[aria-labelledby=points] .tools button"):
            titles, first, *_ = csv.reader(io.StringIO(self.saved(button)))
            self.assertIn("'=latency [ms]", titles)
            self.assertEqual("1ms", first[0])


class Refused(CliTest):
    def test_what_is_no_run_and_no_scenario(self):
        (self.folder / "empty").mkdir()
        self.write("not.sqlite", "text")
        for given, problem in (("nowhere.yaml", "nowhere.yaml"), ("empty", "not the folder of a run"),
                               ("not.sqlite", "not.sqlite")):
            with self.subTest(given):
                result = self.expect(USAGE, self.conclave("report", given))
                self.assertIn(problem, result.stderr)
                self.assertFalse((self.folder / "report.html").exists())

    def test_a_damaged_trace_is_named(self):
        self.expect(OK, self.conclave("run", self.write("a.yaml"), "--out", "out"))
        trace = self.folder / "out/trace.jsonl"
        trace.write_text("\n".join(trace.read_text().split("\n")[:20]) + '\n{"t":')
        self.assertIn("line 21", self.expect(USAGE, self.conclave("report", "out")).stderr)


if __name__ == "__main__":
    unittest.main()
