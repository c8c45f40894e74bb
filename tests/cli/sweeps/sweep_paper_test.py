"""A sweep shows expected values beside its results, and writes its tables for a paper."""

import json
import re
import subprocess
import unittest
import xml.etree.ElementTree

from sizes import only_in_full
from support import OK, PROJECT, USAGE
from sweep_support import Sweeps

SCENARIO = """\
scenario:
  platform: { star: { latency: 5ms } }
  agents:
    - { group: replica, count: 4, stack: [pbft] }
    - { group: client, stack: [consensus_client], workload: { requests: 3, every: 1s } }
"""
SIZES = SCENARIO + """\
parameters: [{ grid: { agents.replica.count: [4, 7, 10] } }]
repetitions: 2
metrics: { messages: performance.messages_per_unit }
"""
REFERENCES = "references: { messages: { theory: 2 * count * count - count + 1, paper: { file: published.csv } } }\n"
DELAYS = SCENARIO + """\
designs: { small: {}, large: { agents.replica.count: 7 } }
parameters: [{ grid: { platform.star.latency: [1ms, 5ms] } }]
metrics: { delay: performance.latency_ns.p50, rate: performance.completed_per_s, done: performance.completed_share }
"""
MANY = SCENARIO.replace("requests: 3", "requests: 1") + """\
parameters: [{ grid: { agents.client.workload.payload: { range: 1kB..10kB, step: 1kB }, seed: 101..117 } }]
metrics: { messages: performance.messages_per_unit }
"""
SIGNS = SIZES + r"""
title: '50% of $x & \input{y} #1 √n t₁ 10⁻³ ⌈n⌉ ∈ ∝ ✓ «a»'
designs: { '[a]_b | <i>': {}, '*λ ~^"--': { faults: [{ behaviour: crash, agents: "replica[0..1]", at: 1500ms }] } }
"""


def places_in(path):
    numbers = [float(number) for number in re.findall(r"[\d.]+", path)]
    return list(zip(numbers[::2], numbers[1::2]))


class Paper(Sweeps):
    def setUp(self):
        super().setUp()
        self.write("published.csv", "count,messages\n4,32\n10,400\n")

    def study(self, text, code=OK):
        self.write("sweep.yaml", text)
        return self.run_sweep(code=code)


class References(Paper):
    def test_they_get_rows_and_repeat_no_run(self):
        self.study(SIZES)
        table = self.study(SIZES + REFERENCES).stdout
        self.assertIn(" 0 runs done", table)
        self.assertRegex(table, r"theory +29 \(0.0%\) +92 \(0.0%\) +191 \(0.0%\)\n +paper +32 \(-9.4%\) +– +400 \(-52.3%\)")
        self.assertIn("32 (-9.4%)", self.export("results/sweep.sqlite", "--format", "markdown"))

        self.write("published.csv", "Replica count;Messages\r\n4;14,5\r\n5;1\r\n")
        again = self.run_sweep()
        self.assertRegex(again.stdout, r"(?s) 0 runs done.*paper +14.50 \(\+100.0%\)")
        self.assertIn("1 row for which the sweep has no point, such as line 3", again.stderr)
        self.expect(USAGE, self.conclave("sweep", "export", "sweep.yaml", "-o", "published.csv"))

    def test_a_formula_is_a_dashed_line_and_a_table_has_markers(self):
        self.study(SIZES + REFERENCES)
        self.expect(OK, self.conclave("report", "sweep.yaml", "-o", "f.svg"))
        figure = xml.etree.ElementTree.parse(self.folder / "f.svg")
        theory, paper = figure.findall(".//*[@class='reference']")
        self.assertIn("stroke-dasharray", theory.attrib)
        results, curve = places_in(figure.find(".//{*}polyline").get("points")), places_in(theory.get("d"))
        self.assertLessEqual(set(results), set(curve))
        self.assertEqual(2, paper.get("d").count("M"))
        self.assertLessEqual({"simulated", "theory", "paper", "400"}, {each.text for each in figure.findall(".//{*}text")})

    def drawn_formulas(self, sweep):
        self.study(sweep)
        said = self.expect(OK, self.conclave("report", "results/sweep.sqlite", "-o", "f.svg"))
        return xml.etree.ElementTree.parse(self.folder / "f.svg").findall(".//*[@class='reference']"), said.stderr

    def test_a_formula_is_a_curve_between_the_points(self):
        (theory,), said = self.drawn_formulas(SIZES.replace("7, 10", "16") + "references: { messages: { theory: count^2 } }")
        curve = places_in(theory.get("d"))
        (left, bottom), (right, top) = curve[0], curve[-1]
        self.assertGreater(len(curve), 10)
        for x, y in curve:
            self.assertAlmostEqual((4 + 12 * (x - left) / (right - left)) ** 2, 16 + 240 * (y - bottom) / (top - bottom), delta=1)
        self.assertNotIn("formula", said)

    def test_a_curve_has_a_gap_at_a_pole_and_says_what_it_interpolates(self):
        (theory,), _ = self.drawn_formulas(SIZES + "references: { messages: { theory: 100 / (8.4 - count) } }")
        self.assertEqual(2, theory.get("d").count("M"))
        _, said = self.drawn_formulas(SIZES + "derive: { agents.replica.pbft.f: (count - 1) // 3 }\n"
                                              "references: { messages: { theory: f * count } }")
        self.assertIn("the formula theory takes the other parameters to change linearly", said)

    def test_each_design_can_have_its_own_formula(self):
        sweep = DELAYS + "references: { delay: { model: { small: 10 * latency, large: 20 * latency }, own: { large: 1ms } } }"
        self.assertEqual(3, len(self.drawn_formulas(sweep)[0]))
        self.assertRegex(self.run_sweep().stdout,
                         r"small .*\n +model +10 \S+ +50 .*\n +large .*\n +difference .*\n +change .*\n"
                         r" +model +20 \S+ +100 .*\n +own ")
        self.assertIn("did you mean `small`", self.study(sweep.replace("model: { small", "model: { smal"), USAGE).stderr)

    def test_formulas_have_powers_and_exponentials(self):
        table = self.study(DELAYS + """\
references:
  done: { retries: 1 - 0.2^(latency / 1ms), decay: exp(-latency / 5ms) }
  delay: { norm: sqrt(latency^2 + (12ms)^2), doubling: ln(2) * latency, inverse: (100/s)^-1 }
""").stdout
        self.assertRegex(table,
                         r"(?s)norm +12.04 \S+ +13 .*doubling +0.6931 .*inverse +10 .*retries +80 \S+ +99.97 .*decay +81.87 ")

    def test_a_slash_before_a_digit_divides(self):
        sweep = SCENARIO + "parameters: [{ grid: { agents.replica.count: [4] } }]\nmetrics: { n: performance.offered }\n"
        expected = {"count^2/2": 8, "2/3^2": 2 / 9, "count/2/3": 2 / 3, "1.5/2^count": 1.5 / 16, "count^-1/2": 1 / 8,
                    "count//2/2": 1, "1/2**count": 1 / 16, "3/2": 1.5, "1KiB/4/1B": 256, "10/100ms*1s": 100, "10/s*2s": 20,
                    "ceil(2/3*(count-1))": 2}
        formulas = {f"f{i}": formula for i, formula in enumerate(expected)}
        self.study(sweep + f"references: {{ n: {json.dumps(formulas)} }}")
        (row,) = self.status()["estimates"]
        for name, formula in formulas.items():
            self.assertAlmostEqual(expected[formula], row[f"reference.{name}"], msg=formula)

    def test_a_derived_fraction_is_a_share_only_up_to_one(self):
        for formula, value in (("count^2/2", "8"), ("1/3", "33.333333%"), ("1 - 1/4", "75%"), ("3/4*count", "3"),
                               ("1KiB/4", "256B"), ("10/s", "10/s")):
            self.write("sweep.yaml", SIZES.replace("4, 7, 10", "4") + f"derive: {{ title: {formula} }}")
            self.assertIn(f'"title":"{value}"', self.expect(OK, self.conclave("sweep", "plan", "sweep.yaml", "--json")).stdout)

    def test_a_unit_is_converted_or_refused(self):
        size, time, rate = "metrics.bytes_sent", "performance.latency_ns.p50", "performance.completed_per_s"
        flow, share, count = "metrics.bytes_sent / sim_time_s", "performance.completed_share", "metrics.messages_sent"
        converted = [(size, "bit", 8), (size, "kbit", 8e-3), (size, "bytes", 1), (size, "kB/request", 1e-3),
                     (time, "msec", 1e-6), (flow, "MBps", 1e-6), (flow, "Mibps", 8 / 2**20), (flow, "kbit/min", 0.48),
                     (rate, "kops/s", 1e-3), (rate, "kTPS", 1e-3), (rate, "req/s", 1), (rate, "votes/s", 1), (rate, "Hz", 1),
                     (rate, "kHz", 1e-3), (rate, "requests per minute", 60), (rate, "IOPS", 1), (size, "bytes per request", 1),
                     (share, "percent", 100)]
        metrics = {path: path for path in (size, time, rate, flow, share)}
        metrics |= {f"{path} in {unit}": {"path": path, "unit": unit} for path, unit, _ in converted}
        self.assertNotIn("renames", self.study(SCENARIO + f"metrics: {json.dumps(metrics)}").stderr)
        values = {row["metric"]: row["estimate"] for row in self.status()["estimates"]}
        for path, unit, factor in converted:
            self.assertAlmostEqual(1, values[f"{path} in {unit}"] / values[path] / factor, msg=unit)

        refused = [(size, "ms"), (size, "kb"), (size, "packets"), (time, "ticks"), (time, "%"), (flow, "baud"), (rate, "MBps"),
                   (rate, "req/ms"), (rate, "requests/day"), (rate, "requests"), ("verdict", "kB"),
                   (count, "ms"), (count, "messages/s"), (count, "Hz"), (count, "kmsg")]
        metrics = {f"{path} in {unit}": {"path": path, "unit": unit} for path, unit in refused}
        self.write("sweep.yaml", SCENARIO + f"metrics: {json.dumps(metrics)}")
        errors = self.run_sweep(code=USAGE).stderr
        self.assertCountEqual(metrics, re.findall(r"yaml:\d+:\d+: error: `(.*?)` is .*, which cannot be converted to", errors))

    def test_an_unknown_key_of_a_metric_is_refused(self):
        self.write("sweep.yaml", SCENARIO + "metrics: { worst: { path: performance.latency_ns.max, sumary: median } }")
        self.assertRegex(self.run_sweep(code=USAGE).stderr,
                         r"(?s)yaml:\d+:55: error: the metric `worst` has the unknown key `sumary`.*did you mean `summary`")

    def test_references_follow_a_converted_unit(self):
        self.write("t.csv", "rate (req/s),size (kB)\n3000,2\n")
        result = self.study(SCENARIO + """\
metrics: { rate: { path: performance.completed_per_s, unit: kops/s }, size: { path: metrics.bytes_sent, unit: kbit } }
references: { rate: { a: 2000/s, b: { file: t.csv } }, size: { c: 1kB, d: { file: t.csv } } }
""")
        self.assertRegex(result.stdout, r"(?s) a +2 .* b +3 .* c +8 .* d +16 ")
        self.assertNotIn("known unit", result.stderr)

    def test_a_rate_of_bytes_can_be_shown_in_bits(self):
        result = self.study(SCENARIO + """\
metrics: { flow: { path: 1MB / sim_time_s * (sim_time_s / 1s), unit: Mbps } }
references: { flow: { theory: 1250B / 1ms } }
""")
        self.assertRegex(result.stdout, r"theory +10 \(-20.0%\)")
        self.assertEqual("", result.stderr)

    def test_deviations_are_the_last_columns_and_keys(self):
        self.study(SIZES)
        before = self.export("sweep.yaml", "--summary").splitlines()
        self.study(SIZES + REFERENCES)
        further = ["reference.theory,deviation.theory,reference.paper,deviation.paper",
                   "29,0,32,-0.09375", "92,0,,", "191,0,400,-0.5225"]
        self.assertEqual([f"{old},{new}" for old, new in zip(before, further)], self.export("sweep.yaml", "--summary").splitlines())
        first = json.loads(self.export("sweep.yaml", "--summary", "--format", "jsonl").splitlines()[0])
        self.assertEqual((first, -0.09375), (self.status()["estimates"][0], first["deviation.paper"]))

    def test_units_are_converted_and_a_row_can_name_its_design(self):
        self.write("t.csv", "design,latency (us),delay (s),rate (1/min),done (%)\nlarge,5000,0.1,120,80\n")
        result = self.study(DELAYS + """\
set: { platform.star.bandwidth: 8Gbps }
references:
  delay: { hops: 10 * latency + 1MB / bandwidth, paper: &table { file: t.csv } }
  rate: { bound: 1 / (latency - 1ms), paper: *table }
  done: { paper: *table }
""")
        self.assertRegex(result.stdout, r"(?s)hops +11 \S+ +51 .*large.*paper +– +100 .*bound +– +250 .*paper +– +2 .*80 \(\+25.0%")
        self.assertEqual(3, result.stdout.count("paper"))
        self.assertRegex(result.stderr, r"^.*undefined at 2 points.*\n$")

    def test_formulas_and_derive_use_the_values_of_a_design(self):
        for small in ("{} }\nset: { agents.replica.count: 4 }", "{ agents.replica.count: 4 } }"):
            self.write("sweep.yaml", SCENARIO + "designs: { large: { agents.replica.count: 7 }, small: " + small + """
derive: { platform.star.latency: count * 1ms }
metrics: { messages: performance.messages_per_unit }
references: { messages: { theory: 2 * count * count - count + 1 } }
""")
            self.assertRegex(self.run_sweep("--db", f"{len(small)}.sqlite").stdout, r"(?s)92 \(0.0%.*29 \(0.0%")
            self.assertIn("large platform.star.latency=7ms", self.conclave("sweep", "plan", "sweep.yaml").stdout)

    def test_a_design_does_not_make_the_name_of_a_parameter_ambiguous(self):
        self.assertIn("92 (0.0%)", self.study(SIZES + REFERENCES + "designs: { one: { agents.client.count: 1 } }").stdout)

    def test_formulas_have_rates_and_round_down_to_nanoseconds(self):
        table = self.study(DELAYS + """\
references:
  delay: { third: latency//3, rest: (latency - latency//3 * 3) * 1e6, queue: 1/(100/s - 3000/min), wire: 3kB / 1MB/s }
  rate: { function: "8/min(2s, 4s)" }
""").stdout
        self.assertRegex(table, r"(?s)third +0.3333 .*rest +1[.0]* \S+ +2[.0]* .*queue +20 .*wire +3 .*function +4 ")

    def test_an_export_of_the_database_does_not_overwrite_a_table(self):
        self.study(SIZES + REFERENCES)
        self.expect(USAGE, self.conclave("sweep", "export", "results/sweep.sqlite", "-o", "published.csv"))

    def test_a_table_can_count_in_thousands_or_in_bits(self):
        sweep = SCENARIO + "metrics: { rate: performance.completed_per_s, flow: metrics.bytes_sent / sim_time_s }\n"
        for metric, unit, shown in (("rate", "req/s", 2), ("rate", "Msgs/s", 2), ("rate", "kops/s", 2000),
                                    ("rate", "TPS", 2), ("rate", "ops/sec", 2), ("rate", "kTPS", 2000), ("flow", "Mb/s", 250000),
                                    ("flow", "Mbit/s", 250000), ("flow", "kB/s", 2000)):
            with self.subTest(unit):
                self.write("t.csv", f"{metric} ({unit})\n2\n")
                result = self.study(sweep + f"references: {{ {metric}: {{ paper: {{ file: t.csv }} }} }}")
                self.assertRegex(result.stdout, rf"paper +{shown} ")
                self.assertEqual("", result.stderr)

    def test_a_new_sweep_offers_them(self):
        self.write("own.yaml", SCENARIO.removeprefix("scenario:\n"))
        for subject, name in (("own.yaml", "own_sweep.yaml"), ("fresh.yaml", "fresh.yaml")):
            self.expect(OK, self.conclave("new", "sweep", subject))
            self.write(name, (self.folder / name).read_text().replace("# references:", "references:"))
            self.assertRegex(self.conclave("sweep", "run", name).stdout, r"paper +32 ")

    def test_a_share_above_one_needs_a_percent_sign(self):
        for metric in ("performance.completed_share", '{ path: performance.completed_share, unit: "%" }'):
            sweep = SCENARIO + f"metrics: {{ done: {metric} }}\nreferences:\n  done:\n    target: "
            self.assertIn("expected a share of at most 1, or `%`", self.study(sweep + "95", USAGE).stderr)
        for share in ("0.95", "95%"):
            self.assertRegex(self.study(sweep + share).stdout, r"target +95 ")

    def test_a_wrong_unit_gets_the_expected_ones(self):
        self.write("published.csv", "bandwidth (req/s),messages\n12.5,50\n")
        sweep = SIZES.replace("agents.replica.count: [4, 7, 10]", "platform.star.bandwidth: [100Mbps]")
        refused = self.study(sweep + "references: { messages: { paper: { file: published.csv } } }", USAGE).stderr
        self.assertIn("`bps`, `kbps`, `Mbps`, `Gbps`, `kB/s` instead of `req/s`", refused)

    def test_mistakes_are_named(self):
        file = "{ paper: { file: t.csv } }"
        for reference, table, error in (
                ("dealy: { a: 1ms }", "", "did you mean `delay`"), ("delay: { a: latenzy }", "", "latency"),
                ("delay: { a: 5 }", "", "the formula has no unit"), ("delay: { a: latency * latency }", "", "`s^2`"),
                ("delay: 5ms", "", "needs a name"), ("delay: { a: { file: none.csv } }", "", "none.csv"),
                (f"delay: {file}", "latency,delay\n1ms,7\n", "`7` lacks its unit"),
                (f"delay: {file}", "hop,delay\n1ms,7ms\n5ms,9ms\n", "same parameters as line 2"),
                (f"done: {file}", "latency,done\n1ms,80\n", "at most 1")):
            with self.subTest(reference):
                self.write("t.csv", table)
                refused = self.study(DELAYS + f"references: {{ {reference} }}", USAGE).stderr
                self.assertRegex(refused, rf"(?s)sweep.yaml:9:\d+: error.*{re.escape(error)}")


class Tables(Paper):
    def test_they_have_the_marks_and_the_caption_and_keep_text_as_text(self):
        self.study(SIGNS)
        markdown, latex = (self.export("sweep.yaml", "--format", name) for name in ("markdown", "latex"))
        self.assertIn(r"| [a]\_b \| \<i\> | 29 ± 0 | 92 ± 0 | 191 ± 0 |", markdown)
        self.assertIn(r"{}[a]\_b $|$ $<$i$>$ & 29 $\pm$ 0 & ", latex)
        self.assertIn(r"\caption{50\% of \$x \& $\backslash$input", latex)
        for table in (markdown, latex):
            self.assertIn(" F2 ", table)
            self.assertRegex(table, "confidence intervals; differences to .* F = failed")

    def test_the_settings_leave_out_the_defaults(self):
        self.study(SIZES + "hold: count = 10")
        table = self.export("sweep.yaml", "--format", "markdown", "--settings")
        self.assertIn("| platform.star.latency | 5ms |", table)
        self.assertIn("| agents.replica.count | 4 | 7 | 10 |", table)
        self.assertIn("**derived or held**", table)
        self.assertIn("handling", self.export("sweep.yaml", "--settings"))
        self.assertNotIn("handling", table)

    def test_a_held_default_is_listed_and_the_captions_mention_hold(self):
        self.study(SIZES + "designs: { usual: {}, fast: { agents.replica.pbft.view_timeout: 100ms } }\nhold: design = usual")
        for where in ("count > 0", "design = fast"):
            table = self.export("sweep.yaml", "--format", "markdown", "--settings", "--where", where)
            self.assertIn("client.retry | 1s |", table)
            self.assertRegex(table, "uses hold.*unless they are held")
        self.assertIn("uses hold", self.export("sweep.yaml", "--format", "markdown"))

    def test_characters_that_pdflatex_lacks_get_a_warning(self):
        self.study(SIZES + "title: Größe √t₁ 10⁻³ 5€ Wałęsa Nguyễn ę")
        result = self.conclave("sweep", "export", "sweep.yaml", "--format", "latex")
        self.assertIn(r"$\surd$t$_1$ 10$^-$$^3$", result.stdout)
        self.assertIn("by default: ę ễ;", result.stderr)

    def test_wide_tables_are_compact(self):
        designs = "designs: { PBFT with its defaults: {}, Raft with its defaults: { agents.replica.stack: [raft] } }"
        self.study(SIZES.replace("[4, 7, 10]", "4..8") + REFERENCES + designs)
        self.assertEqual(1, self.export("sweep.yaml", "--format", "latex").count("toprule"))

        settings = self.export("sweep.yaml", "--format", "latex", "--settings")
        self.assertLessEqual(settings.count("toprule"), 5)
        self.assertNotRegex(settings, r"(?m)^\S+( & \{--\})+ \\\\")

    def test_they_have_all_points(self):
        self.assertIn("not shown", self.study(MANY).stdout)
        for name in ("markdown", "latex"):
            table = self.export("sweep.yaml", "--format", name)
            self.assertEqual(10 * 17, len(re.findall(r" 29\b", table)))
            self.assertNotIn("Not shown", table)
        self.assertNotIn("{table}", table)

    def test_the_caption_names_the_selection(self):
        self.study(SIZES)
        self.assertIn("Selection: count = 7.", self.export("sweep.yaml", "--format", "latex", "--where", "count = 7"))

    def test_the_captions_state_the_runs_and_the_first_seed(self):
        self.study(SIZES + "set: { seed: 41 }")
        for options in (["markdown"], ["latex"], ["markdown", "--settings"]):
            self.assertIn("Runs per point: 2; first seed: 41.", self.export("sweep.yaml", "--format", *options))

    def compiled(self, sweep, columns="twocolumn"):
        """Follows the manual, and returns the text of the PDF."""
        self.study(sweep)
        paper = (PROJECT / "docs/examples/paper.tex").read_text()
        self.write("paper.tex", paper.replace("twocolumn", columns))
        self.expect(OK, self.conclave("report", "sweep.yaml", "-o", "cost.svg"))
        self.export("sweep.yaml", "--format", "latex", "-o", "results.tex")
        self.export("sweep.yaml", "--format", "latex", "--settings", "-o", "settings.tex")

        commands = "\n".join([*re.findall(r"^%   (.+)$", paper, re.MULTILINE), "pdftotext -layout paper.pdf"])
        result = subprocess.run(["sh", "-ec", commands], cwd=self.folder, input="", capture_output=True, errors="replace")
        self.assertEqual(0, result.returncode, result.stdout + result.stderr)
        self.assertNotRegex(result.stdout, "Overfull|Float too large")
        return (self.folder / "paper.txt").read_text()

    @only_in_full
    def test_latex_compiles_them(self):
        text = self.compiled(SIGNS + REFERENCES)
        self.assertIn(r"50% of $x & \input{y} #1", text)
        self.assertRegex(text, r"(?s)theory.*Figure 1.*29 ± 0.*32 \(−9.4%\).*platform.star.latency +5ms")

    @only_in_full
    def test_wide_and_long_tables_fit_their_pages(self):
        for columns in ("twocolumn", "onecolumn"):
            text = self.compiled(SIGNS.replace("[4, 7, 10]", "4..13") + REFERENCES + "hold: count = 13", columns)
            self.assertRegex(text, r"(?s)326 .*Table \d+, continued")


if __name__ == "__main__":
    unittest.main()
