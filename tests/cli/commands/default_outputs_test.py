"""What a run keeps and prints by default, the keys that change it, and the commands that repeat a run without a trace."""

import json
import unittest

from support import CHECK_FAILED, OK, PROJECT, SMALL, USAGE, CliTest

LONG = SMALL.replace("requests: 3, every: 100ms", "requests: 300, every: 10ms")
WITH_TRACE = {"trace.jsonl", "ladder.json", "work_units.csv"}


class OutputTest(CliTest):
    def run_text(self, text, *arguments, out="out", **options):
        return self.run_json(self.write("s.yaml", text), "--out", out, *arguments, **options)

    def kept(self, text, *arguments):
        self.run_text(text, *arguments)
        return set(self.files(self.folder / "out")) - {"scenario.yaml", "verdict.json", "metrics.json", "outcome.json"}


class Defaults(OutputTest):
    def test_the_summary_is_short_unless_verbose(self):
        self.write("s.yaml")
        short, verbose = (self.expect(OK, self.conclave("run", "s.yaml", *more)).stdout for more in ((), ("--verbose",)))
        self.assertLess(len(short.splitlines()), len(verbose.splitlines()))

    def test_signatures_are_modelled_unless_the_scenario_names_them(self):
        def fingerprint(text):
            return self.run_text(text)["fingerprint"]
        real, modelled = (fingerprint(SMALL + f"crypto: {{ signatures: {scheme} }}\n") for scheme in ("ed25519", "modelled"))
        self.assertNotEqual(real, modelled)
        self.assertEqual([modelled, modelled], [fingerprint(SMALL), fingerprint(SMALL + "crypto: { sign: 0s }\n")])

    def test_only_signatures_other_than_the_default_are_reported_as_unused(self):
        unsigned = ("seed: 1\nplatform: { star: { hosts: 2 } }\nstop_at: 1s\n"
                    "agents: [{ group: peer, count: 2, stack: [traffic], workload: { requests: 1 } }]\n")
        self.assertEqual([], self.run_text(unsigned)["notes"])
        self.assertIn("`crypto` has no effect", self.run_text(unsigned + "crypto: { signatures: ed25519 }\n")["notes"][0])

    def test_a_trace_is_kept_while_it_is_small_or_on_request(self):
        self.assertEqual(WITH_TRACE, self.kept(SMALL))
        self.assertEqual(set(), self.kept(LONG))
        self.assertEqual({"work_units.csv"}, self.kept(LONG, "--tables"))
        self.assertEqual(WITH_TRACE, self.kept(LONG, "--trace"))
        self.assertIn("trace.jsonl.zst", self.kept(LONG, "--compress"))
        self.assertEqual(WITH_TRACE, self.kept(LONG + "results: { trace: always }\n"))
        self.assertEqual(set(), self.kept(SMALL + "results: { trace: never }\n"))
        self.expect(USAGE, self.conclave("run", "s.yaml", "--trace", "--no-trace"))

    def test_giving_the_trace_up_changes_no_result(self):
        text = LONG + "over_time: { every: 1s }\nfaults: [{ link: jitter, mean: 1ms }]\n"
        for executor, threads in (("exact", 1), ("windowed", 2)):
            omitted, traced = (self.run_text(text + f"executor: {executor}\n", "--threads", threads, *more)
                               for more in ((), ("--trace",)))
            self.assertIs(True, omitted.pop("trace_omitted"))
            self.assertEqual({**traced, "wall_time_s": 0}, {**omitted, "wall_time_s": 0})

    def test_external_programs_keep_their_trace(self):
        program = PROJECT / "scenarios/programs/broadcast.yaml"
        self.assertNotIn("trace_omitted", self.run_json(program, "--set", "agents.c.maelstrom_client.rate=400", "--out", "out"))
        self.assertGreater((self.folder / "out/trace.jsonl").read_text().count("\n"), 20_001)
        (self.folder / "out/trace.jsonl").unlink()
        self.assertIn("it has external programs", self.expect(USAGE, self.conclave("report", "out", "out")).stderr)

    def test_lists_are_short_and_totals_complete(self):
        short, whole, long = (self.run_text(LONG, *more)["outcome"]["consensus"]
                              for more in ((), ("--tables",), ("--set", "results.lists=long")))
        self.assertEqual({"rounds": {"listed": 100, "total": 300}}, short.pop("shortened"))
        self.assertEqual({**whole, "rounds": whole["rounds"][:100], "rounds_listed": 100}, short)
        self.assertEqual(whole, long)

    def test_a_sweep_metric_reads_the_whole_list(self):
        self.write("s.yaml", LONG)
        self.write("sweep.yaml", "scenario: s.yaml\nmetrics: { slots: \"count(outcome.consensus.rounds[].view)\" }\n")
        self.expect(OK, self.conclave("sweep", "run", "sweep.yaml", "--jobs", 1))
        row = json.loads(self.expect(OK, self.conclave("sweep", "export", "sweep.yaml", "--format", "jsonl")).stdout)
        self.assertEqual(300, row["metrics"]["slots"]["value"])


class Repetition(OutputTest):
    def test_an_export_equals_that_of_a_kept_trace(self):
        self.run_text(LONG, "--trace", out="traced")
        self.run_text(LONG)
        before = self.files(self.folder / "out")
        kept, repeated = (self.expect(OK, self.conclave("trace", "export", folder, "--format", "shiviz", "-o", "-"))
                          for folder in ("traced", "out"))
        self.assertTrue(kept.stdout == repeated.stdout)
        self.assertEqual(("", "conclave: out has no trace, so its run is repeated\n"), (kept.stderr, repeated.stderr))
        self.assertEqual(before, self.files(self.folder / "out"))

    def test_diff_finds_where_two_runs_without_traces_diverge(self):
        self.run_text(LONG)
        self.run_text(LONG.replace("requests: 300", "requests: 301"), out="other")
        result = json.loads(self.expect(CHECK_FAILED, self.conclave("diff", "out", "other", "--json")).stdout)
        self.assertEqual(("requested", 301), (result["b"]["event"]["event"], result["b"]["event"]["request"]))

    def test_a_report_explains_a_failure_as_with_a_trace(self):
        failing = LONG + 'faults: [{ behaviour: crash, agents: "replica[2..3]", at: 2900ms }]\n'
        self.assertIn("trace_omitted", self.run_text(failing, code=CHECK_FAILED))
        self.run_text(failing, "--trace", out="traced", code=CHECK_FAILED)
        for folder in ("out", "traced"):
            self.expect(OK, self.conclave("report", folder, "-o", f"{folder}.svg"))
        self.assertEqual((self.folder / "traced.svg").read_text(), (self.folder / "out.svg").read_text())
        self.assertIn("repeated", self.expect(OK, self.conclave("report", "out")).stderr)

    def test_a_page_equals_that_of_a_kept_trace(self):
        self.run_text(LONG.replace("within: 1s", "within: 9s") + """results: { lists: long }
faults:
  - { link: loss, probability: 2% }
  - { link: duplicate, probability: 2% }
  - { link: jitter, mean: 1ms }
  - { behaviour: crash, agents: "replica[3]", at: 2s }
""", "--trace")
        verdict = self.folder / "out/verdict.json"
        verdict.write_text(json.dumps(json.loads(verdict.read_text()) | {"trace_omitted": True}))
        kept = self.expect(OK, self.conclave("report", "out", "-o", "-"))
        (self.folder / "out/trace.jsonl").unlink()
        repeated = self.expect(OK, self.conclave("report", "out", "-o", "-"))
        self.assertEqual((False, True), ("repeated" in kept.stderr, "repeated" in repeated.stderr))
        self.assertTrue(kept.printed == repeated.printed)

    def test_the_time_limit_ends_a_repetition(self):
        self.run_text(LONG)
        self.assertIn("takes longer than 1 ms", self.expect(OK, self.conclave("report", "out", "--time-limit", "1ms")).stderr)

    def test_another_fingerprint_is_an_error(self):
        fingerprint = self.run_text(LONG)["fingerprint"]
        resolved = self.folder / "out/scenario.yaml"
        resolved.write_text(resolved.read_text().replace("500us", "501us"))
        for command in (("report", "out", "s.yaml"), ("trace", "export", "out", "--format", "shiviz")):
            self.assertIn(f"and the run had {fingerprint}", self.expect(USAGE, self.conclave(*command)).stderr)
        self.assertFalse((self.folder / "report.html").exists())
        self.assertIn(f"and the run had {fingerprint}", self.expect(OK, self.conclave("report", "out")).stderr)


if __name__ == "__main__":
    unittest.main()
