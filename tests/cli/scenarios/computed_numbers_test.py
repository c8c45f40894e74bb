"""Quantities may be written as programs print them: in files, overrides, sweeps and the Python package."""

import json
import os
import sys
import unittest

import jsonschema
import numpy
import yaml
from support import OK, PROJECT, USAGE, CliTest

sys.path.insert(0, str(PROJECT / "src/python"))
import conclave  # noqa: E402

COMPUTED = PROJECT / "tests/campaigns/fuzz/scenarios/computed_numbers.yaml"
PAIR = {"platform": {"star": {"bandwidth": "1000Tbps"}},
        "agents": [{"group": "peer", "count": 2, "stack": ["traffic"], "workload": {"requests": 2}}]}
LATENCY = "platform.star.latency"


class ComputedNumbers(CliTest):
    def setUp(self):
        super().setUp()
        self.addCleanup(os.chdir, os.getcwd())
        os.chdir(self.folder)

    def test_a_file_means_the_same_as_with_rounded_numbers(self):
        text = COMPUTED.read_text()
        jsonschema.Draft7Validator(json.loads(self.conclave("schema").stdout)).validate(yaml.safe_load(text))
        for computed, plain in {"66.66666666666667/s": "4000/min", "3.3000000000000003s": "3300ms", "1e+03B": "1kB",
                                "5e-05s": "50us", "333.3333333333333Mbps": "333333333bps", "1.4142135623730951": "1.414214",
                                "0.030000000000000002%": "300ppm", "0.30000000000000004%": "0.3%", "1.0E1%": "10%",
                                "5e1%": "2"}.items():
            self.assertIn(computed, text)
            text = text.replace(computed, plain)
        self.assertEqual(self.run_json(self.write("plain.yaml", text))["fingerprint"], self.run_json(COMPUTED)["fingerprint"])

    def test_a_loop_over_logspace(self):
        for latency, rate in zip(numpy.logspace(-6, -1, 8), numpy.logspace(-3.9, 3, 8)):
            with self.subTest(latency=latency, rate=rate):
                workload = {"rate": rate, "duration": f"{10 / rate}s"}
                found = conclave.run(PAIR, set={LATENCY: f"{latency}s", "agents.peer.workload": workload}).performance
                self.assertEqual(10, found["offered"])
                self.assertAlmostEqual(2e9 * latency, found["latency_ns"]["max"], delta=2)

    def test_lists_ranges_and_arithmetic_of_a_sweep(self):
        for blocks in ([{"grid": {LATENCY: [f"{each}s" for each in numpy.logspace(-5, -4, 3)]}}],
                       [{"grid": {LATENCY: {"range": "1e-05s..1e-04s", "count": 3, "scale": "log"}}}]):
            design = {"x-note": 1, "scenario": PAIR, "parameters": blocks, "metrics": {"worst": "performance.latency_ns.max"},
                      "derive": {"platform.star.spread": "latency * 1e+1-1e-05s"}}
            rows = conclave.sweep(design, jobs=1, db=f"{len(str(blocks))}.sqlite").runs
            self.assertEqual([110, 369, 1190], sorted(round(row["metrics"]["worst"]["value"] / 1000) for row in rows))

    def test_what_cannot_be_rounded_stays_an_error(self):
        file = self.write("s.yaml", json.dumps(PAIR))
        for value, problem in ("5e-10s", "finer"), ("1e300s", "too large"), ("nans", "not a quantity"), ("infs", "not a quantity"):
            self.assertIn(problem, self.expect(USAGE, self.conclave("validate", file, f"--set={LATENCY}={value}")).stderr)
        self.expect(OK, self.conclave("validate", file, f"--set={LATENCY}=1e-09s"))


if __name__ == "__main__":
    unittest.main()
