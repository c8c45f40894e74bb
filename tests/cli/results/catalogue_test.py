"""The metric catalogue knows every path of the results, and `expect` and `explain` use it."""

import json
import re
import unittest
from typing import Any, Iterator

import shipped
from figure_audit import laws
from sizes import count, in_both_sizes, sample
from support import OK, SMALL, USAGE, CliTest


def paths(value: Any, path: str) -> Iterator[str]:
    yield path
    if isinstance(value, dict):
        for key, inner in value.items():
            yield from paths(inner, f"{path}.{key}")
    elif isinstance(value, list):
        for inner in value:
            yield from paths(inner, f"{path}[]")


class Catalogue(CliTest):
    def validate(self, code: int, values: dict[str, Any]) -> str:
        file = self.write("a.yaml", SMALL + "expect: " + json.dumps({"values": values}, indent=1).replace("\n", "\n ") + "\n")
        return self.expect(code, self.conclave("validate", file)).stderr

    @in_both_sizes
    def test_knows_the_results_of_all_shipped_scenarios(self) -> None:
        """Add a missing key to its family's *_keys.cpp in observers/outcomes, or to core/results/common_result_keys.cpp."""
        found = set(paths(self.run_json(self.write("a.yaml", SMALL + "measure: requests\nover_time: { every: 1s }\n")), ""))
        built_in = {each["name"] for each in json.loads(self.conclave("explain", "--all", "--json").stdout)}
        for scenario in sample(shipped.SCENARIOS, 5):
            outcome, metrics = (json.loads((shipped.results(scenario) / "run" / name).read_text())
                                for name in ("outcome.json", "metrics.json"))
            outcome = {name: value for name, value in outcome.items() if name in built_in}
            results = {**shipped.report(scenario), "outcome": outcome, "metrics": metrics}
            found.update(paths(results, ""))
            with self.subTest(scenario):
                self.assertEqual([], list(laws.violations(results)))
        self.assertGreater(len(found), count(500, 1000))
        self.validate(OK, {f"count({path[1:]})": 1 for path in sorted(found) if path})

    def test_shares_are_declared_and_each_law_can_fail(self) -> None:
        shares = {path: unit for path, unit in laws.catalogue().items()
                  if re.search("(share|coverage|accuracy|utilisation)$", path)}
        self.assertEqual({"0..1"}, set(shares.values()), shares)
        results = {"performance": {"completed_share": 1.1, "latency_ns": {"p50": 2, "p99": 1}},
                   "work": {"jobs": {"offered": 3, "completed": 2}}, "metrics": {"bytes_sent": -1, "hosts": [{"handling": 1.7}]}}
        self.assertEqual(["performance.completed_share", "performance.latency_ns", "work.jobs.offered", "metrics.bytes_sent"],
                         [path for path, _ in laws.violations(results)])
        for metrics in {"latency_ns": {"count": 0, "mean": 0}}, {"bytes_sent": "many"}:
            self.assertEqual(1, len(list(laws.violations({"metrics": metrics}))), metrics)

    def test_validate_finds_a_misspelling_at_any_depth(self) -> None:
        meant = {"work_timing.requests.latncy_ns.p99": "work_timing.requests.latency_ns.p99",
                 "max(outcome.consensus.rounds[].veiw)": "outcome.consensus.rounds[].view",
                 "outcome.models.providers.a.models.v4.1.calls.snt": "calls.sent",
                 "work.request.completed": "requests", "outcome.consensos.highest_view": "consensus"}
        for wrong, right in meant.items():
            self.assertIn(f"{right}`?", self.validate(USAGE, {wrong: 1}))
        self.assertIn("is a list", self.validate(USAGE, {"outcome.consensus.rounds.view": 1}))
        self.validate(OK, {"work.own_kind.completed": 1, "outcome.models.providers.a.models.v4.1.calls.sent": 1})

    def test_explain_lists_the_shared_metrics_first(self) -> None:
        self.assertIn("performance.", self.conclave("explain", "metrics").stdout.splitlines()[2])
        for name, path in (("throughput", "performance.completed_per_s"), ("work_timing", "work_timing.KIND.wait_ns.p99"),
                           ("work.jobs.failed", "work.KIND.failed"), ("outcome.auction", "outcome.auction.waste.unpaid_ns")):
            self.assertIn(path, self.expect(OK, self.conclave("explain", name)).stdout)

    def test_explain_gives_a_key_its_own_sentence(self) -> None:
        for path, words in (("outcome.auction.waste.idle_bidders", "bidders that never held a task"),
                            ("outcome.membership.refutations", "raised its incarnation number"),
                            ("outcome.hierarchy.assignments[0].confidence", "in thousandths"),
                            ("checks[].judged", "0 if it was untested"), ("polls", "votes or tallies are missing")):
            with self.subTest(path):
                self.assertIn(words, self.expect(OK, self.conclave("explain", path)).stdout)

    def test_a_word_in_a_meaning_does_not_hide_the_value_of_an_option(self) -> None:
        text = self.expect(OK, self.conclave("explain", "kept")).stdout
        self.assertIn("outcome.auction.kept", text)
        self.assertIn("value of an option of the behaviour `crash_recover`", text)

    def test_the_reference_has_every_key_and_kind_of_work(self) -> None:
        page = self.expect(OK, self.conclave("explain", "--reference", "results")).stdout
        listed = set()
        for section in re.split(r"^##+ ", page, flags=re.MULTILINE):
            below = re.match(r"(outcome\.\w+)|\w+\n\nThese keys are below `(.+)`", section)
            for cell in re.findall(r"^\| (`.+?) \| ", section, re.MULTILINE):
                for keys in cell.split("<br>"):
                    parent, _, names = keys.rpartition(": ")
                    parents = [below and (below[1] or below[2]), parent.strip("`")]
                    listed |= {".".join(filter(None, [*parents, name])) for name in re.findall(r"`(.+?)`", names)}
        self.assertGreater(len(laws.catalogue()), 1000)
        self.assertEqual([], sorted(set(laws.catalogue()) - listed))

        overview = " ".join(self.conclave("explain", "metrics").stdout.split())
        kinds = overview.split("KIND is a kind of work: ")[1].split(", or one of")[0].split(", ")
        self.assertCountEqual(kinds, re.findall(r"^\| `(\w+)`", page.split("| auxiliary kind")[0], re.MULTILINE))


if __name__ == "__main__":
    unittest.main()
