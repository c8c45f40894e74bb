"""Presses the buttons of a page and prints it, and compares the copies with what the page shows."""

import csv
import io
import json
import re
import subprocess
import unicodedata
from xml.etree import ElementTree

from report_test import Pages
from support import CHECK_FAILED, OK

Rows = list[dict[str, str]]

CONSENSUS = """\
platform: { star: { latency: 5ms } }
agents:
  - { group: replica, count: 4, stack: [pbft] }
  - { group: client, stack: [consensus_client], workload: { rate: 10/s, duration: 5s } }
"""
# It completes 20 of 50 requests.
STALL = CONSENSUS + 'faults: [{ behaviour: crash, agents: "replica[0..1]", at: 2s }]\n'
# PBFT stops with 3 crashes, and Raft with 4.
CRASHES = """\
scenario:
  platform: { star: { latency: 5ms } }
  agents:
    - { group: replica, count: 7, stack: [pbft] }
    - { group: client, stack: [consensus_client], workload: { rate: 5/s, start: 2s, duration: 1s } }
  faults:
    - { behaviour: crash, agents: "replica[1..6]", at: 0s }
    - { link: jitter, mean: 2ms }
designs:
  PBFT: {}
  Raft: { agents.replica.stack: [raft] }
parameters: [{ grid: { "faults[0].count": [0, 2, 3, 4] } }]
repetitions: 5
labels: { count: crashed replicas }
"""
LATENCY = "metrics: { latency: performance.latency_ns.p50 }\n"
WAITS = "metrics: { waits: work_timing.requests.waits.mean_ns }\n"

# For each figure, diagram and table: what it shows, and the files of its buttons.
COPIES = """(async () => {
    for (const fold of document.querySelectorAll(".fold")) fold.open = true;
    for (let frame = 0; frame < 3; frame++) await new Promise(requestAnimationFrame);
    HTMLAnchorElement.prototype.click = () => {};
    const saved = (part, kind) => new Promise((done) => {
        URL.createObjectURL = (blob) => (blob.text().then(done), "#");
        const button = [...part.querySelectorAll("button")].find((one) => one.textContent === kind);
        return button ? button.click() : done(null);
    });
    const texts = (part, selector) => [...part.querySelectorAll(selector)].map((one) => one.textContent);

    const figures = {}, tables = {};
    for (const part of document.querySelectorAll("figure:has(button), [aria-labelledby=space-time-diagram]"))
        figures[part.querySelector("strong, h2").textContent] = {
            svg: await saved(part, "SVG"), csv: await saved(part, "CSV"),
            texts: texts(part, "svg text, .legend span, .u-series:not(:first-child):not(.u-off) .u-label"),
            shapes: part.querySelectorAll("svg :is(rect, line, path, circle, polyline, polygon)").length };
    for (const part of document.querySelectorAll(".table"))
        tables[part.ariaLabel] = {
            csv: await saved(part.parentElement, "CSV"), titles: texts(part, "th"),
            rows: [...part.querySelectorAll("tbody tr")].map((row) => texts(row, "td")) };
    return { figures, tables };
})()"""
DARK_SCHEME_COLOURS = "#56b4e9|#ff9248|#2fc79a|#4ecfae|#ff8a80|#e8eaed|#f0c04a|var\\("
SHAPES = {"rect", "line", "path", "circle", "polyline", "polygon"}


def squeezed(text):
    """The text without what a line break or a ligature changes."""
    return re.sub(r"\s", "", unicodedata.normalize("NFKC", text))


class Copies(Pages):
    """The pages are in the dark scheme, whose colours must reach no copy."""

    @classmethod
    def setUpClass(cls):
        super().setUpClass()
        cls.browser.choose_scheme(dark=True)

    def open_sweep(self, text):
        done = self.conclave("sweep", "run", self.write("s.yaml", text), "--jobs", "1")
        self.assertIn(done.returncode, (OK, CHECK_FAILED), done.stderr)
        self.open(self.report("s.yaml"))

    def save_all(self):
        """Checks the file of every button, and keeps the results for the functions below."""
        self.copies = self.browser.run(COPIES)
        self.assertEqual([], self.browser.complaints)
        for title, figure in self.copies["figures"].items():
            self.assertNotRegex(figure["svg"], DARK_SCHEME_COLOURS, title)
            words = self.words_in(title)
            self.assertEqual([], [text for text in figure["texts"] if text not in words], title)
            shapes = [part for part in self.drawing(title).iter() if part.tag.split("}")[1] in SHAPES]
            self.assertGreaterEqual(len(shapes), max(figure["shapes"], 3), title)
            self.assertTrue(self.values(title), title)
        for name, table in self.copies["tables"].items():
            rows = self.values(name)
            self.assertEqual(len(table["rows"]), min(len(rows), 300), name)
            self.assertEqual([], [title for title in table["titles"] if not any(key.startswith(title) for key in rows[0])], name)

    def drawing(self, title):
        return ElementTree.fromstring(self.copies["figures"][title]["svg"])

    def words_in(self, title):
        """The visible text of a saved figure."""
        return " ".join(text.text or "" for text in self.drawing(title).findall(".//{*}text"))

    def values(self, name):
        """The rows of the CSV file of a figure or a table."""
        return list(csv.DictReader(io.StringIO({**self.copies["figures"], **self.copies["tables"]}[name]["csv"])))

    def assert_printed(self, *sentences):
        """The print has the sentences, and all figures and cells that save_all() has found."""
        self.browser.run("for (const fold of document.querySelectorAll('.fold')) fold.open = false")
        self.browser.print_to(self.folder / "page.pdf")
        done = subprocess.run(["pdftotext", "-raw", self.folder / "page.pdf", "-"], capture_output=True, text=True, check=True)
        self.printed = done.stdout
        printed = squeezed(self.printed)

        wanted = [*sentences, *self.copies["figures"]]
        for table in self.copies["tables"].values():
            wanted += [text for row in (table["titles"], *table["rows"]) for title, text in zip(table["titles"], row)
                       if title != "reproduce"]
        self.assertEqual([], [text for text in dict.fromkeys(wanted) if squeezed(text) not in printed])


def column(rows: Rows, name: str) -> list[float]:
    return [float(row[name]) for row in rows if row[name]]


class Checked(Copies):
    def check_figures(self, calculations: dict, elsewhere: tuple[str, ...] = ()) -> None:
        """A figure without a calculation fails the test, unless its title begins with one of `elsewhere`."""
        self.save_all()
        self.assertEqual(set(calculations), {title for title in self.copies["figures"] if not title.startswith(elsewhere)})
        for title, check in calculations.items():
            with self.subTest(title):
                check(self.values(title))

    def assert_close(self, expected: list[float], found: list[float]) -> None:
        self.assertTrue(expected)
        self.assertEqual([round(value, 5) for value in expected], [round(value, 5) for value in found])


class RunFigures(Checked):
    def open_run(self, *arguments) -> None:
        self.expect(OK, self.conclave("run", *arguments, "--out", "out", "--trace"))
        self.open(self.report("out"))
        self.browser.run("document.querySelector('[title=\"Show the whole run\"]').click()")
        self.events = [json.loads(line) for line in (self.folder / "out/trace.jsonl").read_text().splitlines()[1:]]
        self.timing = json.loads((self.folder / "out/verdict.json").read_text())["work_timing"]

    def records(self, name: str) -> list[dict]:
        return [event for event in self.events if event.get("record", {}).get("name") == name]

    def check_rates(self, rows: Rows, title: str, times_ns: list[float]) -> None:
        """Each rate stands at the middle of its interval, and the intervals follow each other from the start."""
        times, start, expected = [time / 1e9 for time in times_ns], 0.0, []
        for middle in column(rows, "time [s]"):
            end = round(2 * middle - start, 9)
            expected.append(sum(start <= time < end or time == end == times[-1] for time in times) / (end - start))
            start = end
        self.assert_close(expected, column(rows, title))

    def rates(self, record: str, title: str):
        return lambda rows: self.check_rates(rows, title, [event["t"] for event in self.records(record)])
