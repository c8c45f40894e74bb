"""The defaults that only save time and space change no result: modelled signatures, the early end and short lists."""

import json
import re
import unittest

import shipped
from sizes import count, in_both_sizes, sample
from support import CHECK_FAILED, OK, PROJECT, CliTest


def comparable(report):
    """The texts of verdicts can name digests, which depend on the bytes of signatures."""
    checks = [(check["name"], check["verdict"], check["kind"], check["judged"], re.sub(r"\b[0-9a-f]{8,}\b", "", check["detail"]))
              for check in report["checks"]]
    warnings = [each["kind"] for each in report["advisories"] if each["level"] == "warning"]
    return {"checks": checks, "warnings": warnings, **{key: report[key] for key in ("verdict", "work", "work_timing")}}


def without_shortcuts(scenario):
    """A scenario that states its signatures keeps them."""
    settings = ["results.lists=long"]
    if "signatures:" not in scenario.read_text():
        settings.append("crypto.signatures=ed25519")
    if "settled_at_ns" in shipped.report(scenario):
        settings.append("stop_early=false")
    return [f"--set={each}" for each in settings]


class Shortcuts(CliTest):
    maxDiff = None

    @in_both_sizes
    def test_each_shipped_scenario_has_the_same_results_without_them(self):
        ended_early = signed = 0
        early = next(scenario for scenario in shipped.SCENARIOS if "settled_at_ns" in shipped.report(scenario))
        for scenario in sorted({early, *sample(shipped.SCENARIOS, 12, 1)}):
            with self.subTest(str(scenario.relative_to(PROJECT))):
                usual = shipped.report(scenario)
                if "settled_at_ns" not in usual and "signatures:" in scenario.read_text():
                    continue  # both runs would simulate the same
                thorough = self.run_json(scenario, *without_shortcuts(scenario), "--no-trace", "--cause-runs=0", "--out", "out",
                                         code=OK if usual["verdict"] == "pass" else CHECK_FAILED)
                self.assertEqual(comparable(thorough), comparable(usual))
                if "over_time" in thorough:
                    stored = shipped.results(scenario) / "run/over_time.json"
                    self.assertEqual(thorough["over_time"], json.loads(stored.read_text()))
                ended_early += usual["sim_time_s"] < thorough["sim_time_s"]
                signed += "settled_at_ns" not in usual and usual["fingerprint"] != thorough["fingerprint"]
        self.assertGreater(ended_early, count(0, 10))
        self.assertGreater(signed, count(4, 100))


if __name__ == "__main__":
    unittest.main()
