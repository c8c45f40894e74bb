"""Recomputes a run's headline figures from its scenario and trace, by the definitions in the manual.

Each family gives its figures in the shape of its outcome, and names those that only the console has with a leading underscore.
`console.py` lists the phrases of the short summary. A number that no phrase covers is a disagreement.
"""

import math

from . import auction, consensus, console, delivery, hierarchy, other_families
from .recorded_run import Between, RecordedRun

FAMILIES = {"auction": auction.figures, "consensus": consensus.figures, "delivery": delivery.figures,
            "hierarchy": hierarchy.figures, **other_families.FIGURES}
IDENTITY = ("client", "request", "group", "round_id", "auctioneer", "auction_id", "job", "task", "bidder", "agent", "role",
            "type", "attempts")


class Audit:
    def __init__(self, folder, results, summary):
        """Requires a run with `--trace --tables`. `results` is the union of its result files."""
        self.compared, self.disagreements = set(), []
        run = RecordedRun(folder, results.get("stopped_at_ns"))
        found = {name: FAMILIES[name](run) for name in results["outcome"] if name in FAMILIES}
        self.compare("outcome", found, results["outcome"])
        found.update(network=other_families.network(run), instances={})
        for name, instance in results.get("instances", {}).items():
            part = run.only(group for groups in instance["groups"].values() for group in groups)
            found["instances"][name] = {family: FAMILIES[family](part) for family in instance["outcome"] if family in FAMILIES}
            self.compare("outcome", found["instances"][name], instance["outcome"])
        for path, expected, shown, rounding in console.figures(summary, found, results):
            self.compare(path, expected, shown, rounding)

    def compare(self, path, expected, reported, rounding=1e-5):
        self.compared.add(path)
        if type(expected) is dict and isinstance(reported, dict):  # the audit may leave keys out
            for key, value in expected.items():
                if not key.startswith("_"):
                    self.compare(f"{path}.{key}", value, reported.get(key))
        elif isinstance(expected, dict) and isinstance(reported, dict):  # a Counter, with the names that the run uses
            for key in {*expected, *reported}:
                self.compare(path, expected[key], reported.get(key, 0))
        elif isinstance(expected, list) and isinstance(reported, list):
            self.compare(path, len(expected), len(reported))
            if len(expected) == len(reported):
                for pair in zip(sorted(expected, key=identity), sorted(reported, key=identity)):
                    self.compare(f"{path}[]", *pair)
        elif type(expected) is tuple and isinstance(reported, dict):
            self.compare(path, expected, tuple(reported.values()))
        elif not agrees(expected, reported, rounding):
            self.disagreements.append((path, expected, reported))


def identity(entry):
    return [entry[key] for key in IDENTITY if key in entry] if isinstance(entry, dict) else entry


def agrees(expected, reported, rounding):
    if not isinstance(expected, (int, float, Between)) or not isinstance(reported, (int, float)):
        return expected == reported
    least, most = expected if isinstance(expected, Between) else (expected, expected)
    equals_both = all(math.isclose(end, reported, rel_tol=1e-12) for end in (least, most))
    return least - rounding <= reported <= most + rounding or equals_both
