"""conclave sweep export: every row tells all that is needed to understand it."""

import json
import sys
import unittest

from support import OK, PROJECT, USAGE
from sweep_support import Sweeps

sys.path.insert(0, str(PROJECT / "analysis"))
import conclave_results  # noqa: E402


class Export(Sweeps):
    def test_tells_all_of_each_row(self):
        self.run_sweep()
        rows = self.rows()
        self.assertGreater(len(rows), 12 * 10)
        row = rows[0]
        self.assertEqual(("sweep", "0", "4", "0", "10", "ok", "pass"),
                         tuple(row[name] for name in ("sweep", "point", "agents.replica.count", "repetition", "seed",
                                                      "status", "verdict")))
        for name in ("key", "program", "content", "fingerprint", "decisions_fingerprint"):
            self.assertRegex(row[name], "^[0-9a-f]{32}$")
        self.assertEqual("tiny.yaml", row["scenario"])
        self.assertEqual(12, len({row["key"] for row in rows}))
        units = {row["metric"]: row["unit"] for row in rows}
        self.assertEqual(("ns", "B", "1"), (units["metrics.latency_ns.p50"], units["metrics.bytes_sent"],
                                            units["metrics.messages_sent"]))

    def test_as_json_lines_says_the_same(self):
        self.run_sweep()
        lines = [json.loads(line) for line in self.export("sweep.yaml", "--format", "jsonl").splitlines()]
        self.assertEqual(12, len(lines))
        wanted = {(row["key"], row["metric"]): (float(row["value"]), row["unit"]) for row in self.rows()}
        found = {(line["key"], name): (metric["value"], metric["unit"]) for line in lines
                 for name, metric in line["metrics"].items()}
        self.assertEqual(wanted, found)
        self.assertEqual("500us", lines[0]["parameters"]["platform.star.latency"])
        self.assertEqual({"version", "program", "scenario", "content"}, lines[0]["provenance"].keys())

    def test_a_parameter_has_no_quotes(self):
        self.write("sweep.yaml", """\
scenario:
  agents: [{ group: peer, count: 2, stack: [fifo, traffic], workload: { requests: 2 } }]
  faults: [{ link: loss, probability: 1% }]
parameters: [{ grid: { "faults[0].senders": ["peer[0]", peer] } }]
repetitions: 1
""")
        self.run_sweep()
        lines = map(json.loads, self.export("sweep.yaml", "--format", "jsonl").splitlines())
        self.assertEqual(["peer[0]", "peer"], [line["parameters"]["faults[0].senders"] for line in lines])
        self.assertEqual(["peer[0]", "peer"], [row["faults[0].senders"] for row in self.rows("--wide")])
        self.assertEqual(["peer[0]", "peer"], list(conclave_results.load_sweep(self.folder / "results/sweep.sqlite")["senders"]))

    def test_of_a_part(self):
        self.run_sweep()
        rows = self.rows("--wide", "--where", "count = 7 and seed != 10")
        self.assertEqual({("7", "11"), ("7", "12")}, {(row["agents.replica.count"], row["seed"]) for row in rows})
        result = self.expect(USAGE, self.conclave("sweep", "export", "sweep.yaml", "--where", "cont = 7"))
        self.assertIn("`cont` names no parameter", result.stderr)

    def test_with_times(self):
        self.run_sweep()
        for row in self.rows("--wide", "--times"):
            self.assertGreater(float(row["wall_time_s"]), 0)
            self.assertTrue(row["host"])

    def test_into_a_file(self):
        self.run_sweep()
        result = self.expect(OK, self.conclave("sweep", "export", "sweep.yaml", "--wide", "-o", "table.csv"))
        self.assertEqual("table.csv: 12 rows\n", result.stdout)
        self.assertEqual(self.export("sweep.yaml", "--wide"), (self.folder / "table.csv").read_text())


if __name__ == "__main__":
    unittest.main()
