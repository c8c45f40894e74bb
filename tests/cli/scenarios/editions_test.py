"""Each shipped scenario of edition 2 has the same results in edition 1, which signs with Ed25519 and never ends early."""

import json
import re
import unittest

import shipped
from sizes import count, in_both_sizes, sample
from support import CHECK_FAILED, OK, PROJECT, CliTest


def of_edition(edition, files):
    return [file for file in files if f"edition: {edition}" in file.read_text().splitlines()]


def comparable(report):
    """The texts of verdicts can name digests, which depend on the bytes of signatures."""
    checks = [(check["name"], check["verdict"], check["kind"], check["judged"], re.sub(r"\b[0-9a-f]{8,}\b", "", check["detail"]))
              for check in report["checks"]]
    warnings = [each["kind"] for each in report["advisories"] if each["level"] == "warning"]
    return {"checks": checks, "warnings": warnings, **{key: report[key] for key in ("verdict", "work", "work_timing")}}


class Editions(CliTest):
    maxDiff = None

    def test_every_scenario_outside_the_gallery_has_edition_2_or_the_newest(self):
        files = [file for file in (PROJECT / "scenarios").rglob("*.yaml") if file.parent.name != "gallery"]
        self.assertEqual(set(), set(files) - {*of_edition(2, files), *of_edition(4, files)})

    @in_both_sizes
    def test_edition_1_gives_the_same_results(self):
        ended_early = signed = 0
        scenarios = of_edition(2, shipped.SCENARIOS)
        early = next(scenario for scenario in scenarios if "settled_at_ns" in shipped.report(scenario))
        for scenario in sorted({early, *sample(scenarios, 12, 1)}):
            with self.subTest(str(scenario.relative_to(PROJECT))):
                second = shipped.report(scenario)
                if "settled_at_ns" not in second and "signatures:" in scenario.read_text():
                    continue  # both editions simulate the same
                first = self.run_json(scenario, "--set", "edition=1", "--no-trace", "--cause-runs=0", "--out", "out",
                                      code=OK if second["verdict"] == "pass" else CHECK_FAILED)
                self.assertEqual(comparable(first), comparable(second))
                if "over_time" in first:
                    self.assertEqual(first["over_time"], json.loads((shipped.results(scenario) / "run/over_time.json").read_text()))
                ended_early += second["sim_time_s"] < first["sim_time_s"]
                signed += "settled_at_ns" not in second and second["fingerprint"] != first["fingerprint"]
        self.assertGreater(ended_early, count(0, 10))
        self.assertGreater(signed, count(4, 100))


if __name__ == "__main__":
    unittest.main()
