"""A saved or printed figure or table holds what the page shows, in colours for white paper."""

import csv
import io
import json
import re
import unittest
from xml.etree import ElementTree

from page_copies import CONSENSUS, CRASHES, LATENCY, STALL, WAITS, Copies
from report_controls_test import REPLICAS, ROVERS
from support import CHECK_FAILED, OK, PROJECT

DIAGRAM = "Space-time diagram"
DISTRIBUTION = "Distribution of the latency of requests"


class Runs(Copies):
    def test_a_failed_run(self):
        self.expect(CHECK_FAILED, self.conclave("run", self.write("a.yaml", STALL), "--out", "out", "--trace"))
        self.open(self.report("out"))
        self.browser.run("document.querySelector('[title=\"Show the whole run\"]').click()")
        self.save_all()

        events = [json.loads(line) for line in (self.folder / "out/trace.jsonl").read_text().splitlines()[1:]]
        arrivals = [event["t"] for event in events if event["event"] in ("delivered", "dropped")]
        self.assertEqual(arrivals, [int(row["arrived or lost [ns]"]) for row in self.values(DIAGRAM)])
        self.assertEqual(len(arrivals), len(self.drawing(DIAGRAM).findall(".//*[@class='message']")))
        self.assertEqual(2, [sign.text for sign in self.drawing(DIAGRAM).findall(".//*[@class='sign']")].count("!"))

        verdict = json.loads((self.folder / "out/verdict.json").read_text())
        [work] = self.values("work")
        self.assertEqual(("20", "50"), (work["completed"], work["offered"]))
        self.assertEqual(verdict["work_timing"]["requests"]["latency_ns"]["max"], int(work["worst [ns]"]))
        self.assertEqual("40", self.values(DISTRIBUTION)[-1]["completed within [%]"])
        for title in (DISTRIBUTION, "Request latency"):
            self.assertIn("30 of 50 units did not complete", self.words_in(title))
        self.assertIn("The bars leave out 30 units", self.words_in("Parts of the latency of requests"))
        self.assert_printed("30 of 50 units did not complete", f"{len(arrivals)} messages from")

    def test_many_messages_are_saved_as_their_density(self):
        self.open(self.report(self.write("a.yaml", CONSENSUS.replace("count: 4", "count: 7"))))
        self.browser.run("document.querySelector('[title=\"Show the whole run\"]').click()")
        self.save_all()
        self.assertGreater(len(self.drawing(DIAGRAM).findall(".//*[@class='density']")), 8 * 50)
        self.assertIn(f"{len(self.values(DIAGRAM))} messages from 0 s", self.words_in(DIAGRAM))

    def test_a_plot_is_saved_with_the_lines_and_the_range_that_it_shows(self):
        self.open(self.report(self.write("a.yaml", CONSENSUS)))
        left, top, width = self.browser.run("""{
            const figure = [...document.querySelectorAll("figure")].find((one) => one.innerText.startsWith("Throughput"));
            figure.querySelectorAll(".u-series th")[1].click();
            figure.scrollIntoView({ block: "center" });
            const box = figure.querySelector(".u-over").getBoundingClientRect();
            [box.left, box.top, box.width] }""")
        for kind, share in (("mouseMoved", 0.5), ("mousePressed", 0.5), ("mouseMoved", 0.9), ("mouseReleased", 0.9)):
            self.browser.call("Input.dispatchMouseEvent", type=kind, x=left + share * width, y=top + 50, button="left",
                              clickCount=1)
        self.save_all()
        drawing = self.drawing("Throughput")
        self.assertEqual(["#00735c"], [line.get("stroke") for line in drawing.findall(".//{*}polyline")])
        self.assertIn("Not drawn: offered.", self.words_in("Throughput"))
        self.assertGreaterEqual(float(drawing.findtext(".//{*}text[@text-anchor='middle']")), 2.4)

    def test_a_long_table_says_in_print_what_it_leaves_out(self):
        self.open(self.report(PROJECT / "scenarios/gallery/awards.yaml"))
        self.save_all()
        self.assert_printed(f"first 300 of {len(self.values('bids'))} rows")
        self.assertNotRegex(self.printed, r"paymen\s")

    def test_a_map_of_moving_agents(self):
        self.open(self.report(self.write("a.yaml", ROVERS)))
        self.save_all()
        self.assertIn("2 of 2 tasks done", self.words_in("Map"))
        self.assertEqual({"rover[0]", "rover[1]"}, {row["agent"] for row in self.values("Map") if not row["task"]})
        self.assertEqual({("-20", "5"), ("20", "5")}, {(row["x"], row["y"]) for row in self.values("Map") if row["done_ns"]})
        self.assert_printed("2 of 2 tasks done")

    def test_a_window_of_a_dag_names_its_rounds(self):
        self.open(self.report(self.write("a.yaml", CONSENSUS.replace("[pbft]", "[mysticeti]").replace("5s", "2s"))))
        self.save_all()
        window = f"rounds 1 to 24 of {self.values('DAG of blocks')[-1]['round']}"
        self.assertIn(window, self.words_in("DAG of blocks"))
        self.assert_printed(window)

    def test_two_runs(self):
        self.open(self.report(self.write("a.yaml", CONSENSUS), self.write("b.yaml", STALL)))
        self.save_all()
        completed = self.values("comparison")[0]
        self.assertEqual(["50", "20", "50", "50"], [completed[key] for key in ("A", "B", "A, offered", "B, offered")])
        self.assertEqual([100, 40], [max(float(row[run] or 0) for row in self.values(DISTRIBUTION)) for run in "AB"])
        self.assertIn("In B, 30 of 50 units did not complete", self.words_in(DISTRIBUTION))
        self.assert_printed()


class Sweeps(Copies):
    def summary(self):
        return list(csv.DictReader(io.StringIO(self.expect(OK, self.conclave("sweep", "export", "s.yaml", "--summary")).stdout)))

    def test_the_tables_keep_their_intervals_and_the_figure_its_points_without_a_value(self):
        self.open_sweep(CRASHES + LATENCY)
        self.save_all()
        title = "latency [ms]"
        summary = {(row["design"], row["faults[0].count"]): row for row in self.summary()}
        self.assertEqual((8, 8, 4), (len(summary), len(self.values("points")), len(self.values("differences"))))
        for point in self.values("points"):
            exported = summary[point["design"], point["crashed replicas"]]
            self.assertEqual(exported["values"], point[f"{title}, number of values"])
            if exported["high"]:
                half = float(point[f"{title}, half-width of the 95% confidence interval"])
                self.assertAlmostEqual(float(exported["high"]) / 1e6, float(point[title]) + half)

        for difference in self.values("differences"):
            exported = summary["Raft", difference["crashed replicas"]]
            self.assertEqual("PBFT", difference["baseline"])
            self.assertEqual(exported["pairs"] or "0", difference[f"{title}, number of values"])
            for end in ("low", "high"):
                self.assertAlmostEqual(float(exported.get(f"difference_{end}") or 0) / 1e6,
                                       float(difference[f"{title}, {end}"] or 0))
        self.assertEqual(15, len(self.values("runs")))
        self.assert_printed()

        self.expect(OK, self.conclave("report", "s.yaml", "-o", "lines.svg"))
        drawing = ElementTree.parse(self.folder / "lines.svg").getroot()
        ticks = {tick.text: tick.get("x") for tick in drawing.findall(".//*[@class='x-axis']/{*}text")}
        self.assertEqual([("F", ticks["3"]), ("F", ticks["4"]), ("F", ticks["4"])],
                         [(gap.text, gap.get("x")) for gap in drawing.findall(".//*[@class='gap']")])
        self.assertIn("Not drawn: 3 points without a value.", [text.text for text in drawing.findall(".//{*}text")])

    def test_bars_keep_the_rows_of_points_without_a_value(self):
        self.open_sweep(CRASHES + WAITS)
        self.save_all()
        [title] = [title for title in self.copies["figures"] if title.startswith("Parts")]
        self.assertEqual(3, self.words_in(title).count("no value F"))
        self.assertEqual([("PBFT", "3", "F5"), ("PBFT", "4", "F5"), ("Raft", "4", "F5")],
                         [(row["design"], row["crashed replicas"], row["marks"].split()[0]) for row in self.values(title)
                          if row["number of values"] == "0"])

    def test_a_wide_table_is_printed_in_parts(self):
        self.open_sweep(CRASHES.replace("[0, 2, 3, 4]", "[0, 2]").replace("repetitions: 5", "repetitions: 2"))
        self.save_all()
        self.assertIn("bytes sent", " ".join(self.copies["tables"]["points"]["titles"]))
        self.assert_printed()

    def test_a_heat_map_is_readable_and_marks_its_empty_cells(self):
        self.open_sweep(CRASHES.replace("repetitions: 5", "repetitions: 1") + LATENCY +
                        "figures: [{ x: count, y: design, colour: latency }]")
        self.save_all()
        title = next(iter(self.copies["figures"]))
        self.assertEqual(3, len(self.drawing(title).findall(".//*[@class='gap']")))
        for dark in (False, True):
            self.browser.choose_scheme(dark)
            cells = self.browser.run("""[...document.querySelectorAll(".cell + text")]
                .map((text) => [text, text.previousSibling].map((part) => getComputedStyle(part).fill))""")
            self.assertEqual(5, len(cells))
            for colours in cells:
                low, high = sorted(map(luminance, colours))
                self.assertGreater((high + 0.05) / (low + 0.05), 4.4)

    def test_a_sensitivity_study(self):
        command = ("sweep", "sensitivity", self.write("a.yaml", REPLICAS), "--path", "platform.star.latency", "--seeds", 1)
        self.expect(OK, self.conclave(*command))
        self.open(self.report("results/a_sensitivity.yaml"))
        self.save_all()
        [title] = self.copies["figures"]
        unchanged, *changes = self.values(title)
        self.assertEqual(("unchanged", {"platform.star.latency"}), (unchanged["path"], {row["path"] for row in changes}))
        for row in changes:
            self.assertAlmostEqual(float(row["mean latency [ns]"]) / float(unchanged["mean latency [ns]"]) - 1,
                                   float(row["relative change on these seeds"]))
        self.assert_printed("2.5ms: 25 ms")

    def test_a_failed_run_of_a_sensitivity_study_names_its_change(self):
        scenario = self.write("a.yaml", REPLICAS + "checks: [{ progress: { within: 300ms } }]")
        self.conclave("sweep", "sensitivity", scenario, "--path", "platform.star", "--seeds", 1)
        self.open(self.report("results/a_sensitivity.yaml"))
        self.save_all()
        self.assertEqual(["change", "seed", "verdict"], self.copies["tables"]["runs"]["titles"][:3])
        self.assertEqual({"platform.star.latency = 40ms"}, {row["change"] for row in self.values("runs")})

    def test_a_search_for_a_limit(self):
        self.open_sweep(CRASHES.replace("repetitions: 5", "repetitions: 2") + LATENCY + "limit: { highest: count }")
        self.save_all()
        self.assertEqual([("PBFT", "2"), ("Raft", "3")], [(row["design"], row["limit"]) for row in self.values("limits")])
        self.assert_printed()

    def test_a_sampled_sweep(self):
        self.write("a.yaml", REPLICAS)
        self.open_sweep("scenario: a.yaml\n" + LATENCY +
                        "parameters: [{ sobol: { points: 8, over: { platform.star.latency: 1ms..9ms, stop_at: 10s..20s } } }]")
        self.save_all()
        decisive, idle = self.values("correlations")
        self.assertEqual(1, float(decisive["rank correlation, with its 95% interval"]))
        self.assertTrue(float(idle["rank correlation, low"]) < 0 < float(idle["rank correlation, high"]), idle)
        self.assert_printed()


def luminance(colour):
    """The relative luminance of `rgb(1, 2, 3)`, as WCAG defines it."""
    shares = [int(part) / 255 for part in re.findall(r"\d+", colour)]
    linear = [share / 12.92 if share <= 0.04045 else ((share + 0.055) / 1.055) ** 2.4 for share in shares]
    return 0.2126 * linear[0] + 0.7152 * linear[1] + 0.0722 * linear[2]


if __name__ == "__main__":
    unittest.main()
