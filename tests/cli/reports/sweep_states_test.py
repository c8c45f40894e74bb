"""A sweep's page says which metrics it has not compared, and each of its values has the marks of the console."""

import re
import unittest

from page_copies import CONSENSUS, Copies
from support import OK

SHORT = CONSENSUS.replace("5s", "1s")
DESIGNS = "designs: { A: {}, B: { title: other, agents.client.workload.payload: 1B } }\n"
OFFERED = "offered: work.requests.offered"
DOWN = '{ faults: [{ behaviour: crash, agents: "replica[0..1]", at: 0s }] }'

# The designs give each of the six marks.
MARKED = """\
scenario:
  platform: { star: { latency: 10ms } }
  agents: [{ group: peer, count: 2, stack: [exactly_once, traffic], workload: { rate: 200/s, duration: 2s } }]
designs:
  plain: {}
  failing: { agents.peer.stack: [traffic], faults: [{ link: duplicate, probability: 10% }], checks: [no_duplication] }
  lossy: { agents.peer.stack: [traffic], faults: [{ link: loss, probability: 10% }] }
  rare: { agents.peer.stack: [traffic], agents.peer.workload: { requests: 1 }, faults: [{ link: loss, probability: 70% }] }
  byzantine: { agents.peer.count: 4, faults: [{ behaviour: replay, agents: "peer[0]" }] }
  saturated: { agents.peer.exactly_once.window: 2 }
  short: { agents.peer.workload.duration: 100ms }
repetitions: 8
metrics: { average: performance.latency_ns.mean, tail: performance.latency_ns.p99 }
figures: [{ x: design, y: [average, tail] }]
"""


class States(Copies):
    def result(self, sweep: str) -> str:
        self.write("a.yaml", SHORT)
        for stored in (self.folder / "results").glob("s.sqlite*"):
            stored.unlink()
        self.open_sweep("scenario: a.yaml\nrepetitions: 2\n" + sweep)
        return self.text(".result")

    def test_each_reason_to_lack_a_value_is_named(self) -> None:
        for designs, path, reason in (
                (DESIGNS, "performance.latency_ns.p99", "too few units"),
                (f"designs: {{ A: {{}}, B: {DOWN} }}\n", "performance.latency_ns.max", "runs failed, and none has a value (B)"),
                (DESIGNS, "metrics.messages_sent / outcome.consensus.highest_view", "no run has a value"),
                (DESIGNS, "performance.latency_histogram", "a series has no single value")):
            with self.subTest(reason):
                alone = self.result(f"{designs}metrics: {{ lacking: {path} }}")
                self.assertEqual(f"lacking was not compared: {reason}.", alone)
                beside = self.result(f"{designs}metrics: {{ lacking: {path}, {OFFERED} }}")
                self.assertTrue(beside.startswith(f"offered does not differ clearly between the designs. {alone}"), beside)

    def test_designs_without_a_common_seed_are_not_compared(self) -> None:
        self.write("a.yaml", SHORT)
        self.write("s.yaml", f"scenario: a.yaml\nrepetitions: 2\n{DESIGNS}metrics: {{ {OFFERED} }}")
        for shard in ("1/4", "4/4"):
            self.expect(OK, self.conclave("sweep", "run", "s.yaml", "--shard", shard, "--journals", "journals"))
        self.conclave("sweep", "merge", "merged.sqlite", *sorted((self.folder / "journals").iterdir()))
        self.open(self.report("merged.sqlite"))
        self.assertEqual("offered was not compared: no seed has a value in both designs.", self.text(".result"))

    def test_an_uncompared_metric_is_named_beside_one_that_differs(self) -> None:
        result = self.result("designs: { A: {}, B: { platform.star.latency: 10us } }\n"
                             "metrics: { tail: performance.latency_ns.p99, slowest: performance.latency_ns.max }")
        self.assertRegex(result, r"^With B instead of A, slowest is 4\d\d times lower. tail was not compared: too few units.$")
        self.assertEqual(["not compared T"], [row["tail [ms]"] for row in self.rows("differences")])

    def test_one_seed_compares_nothing(self) -> None:
        self.write("a.yaml", SHORT)
        self.open_sweep("scenario: a.yaml\ndesigns: { A: {}, B: { platform.star.latency: 6ms } }\n"
                        "metrics: { average: performance.latency_ns.mean }")
        self.save_all()
        state = "not compared: too few seeds for a confidence interval"
        self.assertIn(f"average was {state}.", self.text(".result"))
        self.assertEqual([state], [row["average [ms], state"] for row in self.values("differences")])
        self.assertRegex(self.rows("differences")[0]["average [ms]"], r"\d.* \(not compared\)$")

    def test_each_design_has_its_first_metric_that_differs(self) -> None:
        result = self.result("designs: { A: {}, B: { agents.client.workload.payload: 1MB }, C: { title: other },\n"
                             "           D: { agents.client.workload.duration: 3s } }\n"
                             f"metrics: {{ fastest: performance.latency_ns.min, {OFFERED} }}")
        self.assertRegex(result, r"^With B instead of A, fastest is .* higher. With C instead of A, fastest, offered do not "
                                 r"differ clearly. With D instead of A, offered is .* higher.")

    def test_one_design_without_values(self) -> None:
        grid = "parameters: [{ grid: { agents.replica.count: [4, 7] } }]\n"
        self.assertEqual("offered does not differ between the points. tail was not compared: too few units.",
                         self.result(f"{grid}metrics: {{ tail: performance.latency_ns.p99, {OFFERED} }}"))

    def test_runs_are_listed_if_their_whole_point_lacks_a_metric(self) -> None:
        self.result('designs: { A: {}, B: { faults: [{ behaviour: crash, agents: "replica[0]", at: 0s }] } }\n'
                    "metrics: { per_view: metrics.messages_sent / outcome.consensus.highest_view }")
        self.assertEqual([("A", "per_view")] * 2, [(row["design"], row["no value for"]) for row in self.rows("runs")])

    def test_a_total_that_is_a_metric_has_one_column_in_the_chosen_unit(self) -> None:
        self.result("designs: { A: {}, B: { platform.star.latency: 6ms } }\nlabels: { average: задержка }\n"
                    "metrics: { average: { path: performance.latency_ns.mean, unit: s }, "
                    "waits: work_timing.requests.waits.mean_ns }")
        [row] = self.rows("differences")
        self.assertEqual(["задержка [s]"], [title for title in row if title.endswith("s]") and "waits" not in title])
        self.assertEqual("задержка_against_design.svg", self.browser.run("""new Promise((done) => {
            HTMLAnchorElement.prototype.click = function () { done(this.download); };
            document.querySelector("figure button").click(); })"""))


class Marks(Copies):
    def test_each_view_of_a_value_has_the_marks_of_the_console(self) -> None:
        self.open_sweep(MARKED)
        self.save_all()
        console = self.conclave("sweep", "status", "s.yaml").stdout
        figure, seen = next(iter(self.copies["figures"])), ""

        def marks_in(cell: str) -> str:
            return " ".join(re.findall(r"\b(?:F\d+|[A-Z]+)\b", cell))

        for metric in ("average", "tail"):
            title = f"{metric} [ms]"
            table = console.split(f"\n{title}\n")[1].split("\n\n")[0]
            cells = dict(re.findall(r"^  (\w+) +(.*)", table, re.MULTILINE))
            marks = {name: marks_in(cell) for name, cell in cells.items()}
            seen += "".join(marks.values())
            self.assertEqual(marks, {row["design"]: marks_in(row[title]) for row in self.rows("points")})
            for name in ("points", figure):
                self.assertEqual(marks, {row["design"]: row[f"{title}, marks"] for row in self.values(name)})
            for shown, saved in zip(self.rows("differences"), self.values("differences")):
                self.assertLessEqual(set(marks[shown["design"]]), set(saved[f"{title}, marks"]))
                self.assertEqual(saved[f"{title}, marks"], marks_in(shown[title]))

            panel = self.drawing(figure).findall(".//*[@class='panel']")[metric == "tail"]
            drawn = [marks[name] for name, cell in cells.items() if not cell.startswith("–")]
            for letter, sign in (("F", "failed"), ("M", "missing"), ("N", "not_counted"), ("S", "saturated")):
                paths = "".join(path.get("d") for path in panel.findall(f".//*[@class='{sign}']"))
                self.assertEqual(sum(letter in own for own in drawn), paths.count("M"), sign)
            hollow = [point for point in panel.findall(".//*[@class='point']") if point.get("fill") == "#fff"]
            self.assertEqual(sum("I" in own for own in drawn), len(hollow))
            gaps = "".join(gap.text for gap in panel.findall(".//*[@class='gap']"))
            self.assertEqual("".join(marks.values()).count("T"), gaps.count("T"))

        self.assertLessEqual(set("FIMNST"), set(seen))
        for letter in "FIMNST":
            meaning = re.search(f"^  {letter}  (.*)", console, re.MULTILINE)[1]
            self.assertIn(f"{letter} = {meaning}", self.text("[aria-labelledby=points] .marks"))


if __name__ == "__main__":
    unittest.main()
