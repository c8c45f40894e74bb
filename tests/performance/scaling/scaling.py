#!/usr/bin/env python3
"""Find components whose CPU time or memory grows faster than their events, or whose memory grows in a steady run.

Each case of cases.py runs at two sizes, and at two lengths that differ by a factor of ten. A case is listed if an event
of the larger run costs more than LIMIT times what an event of the smaller run costs. Events are messages sent and delivered,
timers, requests and computations. The cost of starting the process is subtracted. A case is also listed if its events per
unit of work grow faster than complexity.py states.

steady_memory.py describes the second part, and settings.py the third. The exit code is 1 if a case is listed that none of
cases.INHERENT, steady_memory.NEEDS and settings.KNOWN explains, and 2 if a component has no case or a case cannot run.
"""

import argparse
import dataclasses
import json
import os
import resource
import subprocess
import sys

import cases
import complexity
import settings
import steady_memory
from measure import CaseError, Cost, measure

LIMIT = 2.5
KINDS = ("protocol", "layer", "behaviour", "link", "checker")
# A run that costs less than this counts as this much, because noise dominates below it.
SECONDS_LEAST, MEBIBYTES_LEAST = 0.02, 8.0
# Growth that ends below this is not listed.
SECONDS_LISTED, MEBIBYTES_LISTED = 0.25, 48.0


@dataclasses.dataclass
class Growth:
    """Of a larger run against a smaller one. Costs are without start-up."""

    small: Cost
    large: Cost

    def per_event(self, field: str, least: float) -> float:
        ratio = max(getattr(self.large, field), least) / max(getattr(self.small, field), least)
        return ratio * self.small.events / self.large.events

    def excesses(self, limit: float = LIMIT) -> list[str]:
        if self.large.events is None:
            return ["stopped at the CPU limit"]
        time, memory = self.per_event("seconds", SECONDS_LEAST), self.per_event("mebibytes", MEBIBYTES_LEAST)
        found = []
        if time > limit and self.large.seconds > SECONDS_LISTED:
            found.append(f"{time:.1f} times the CPU time per event ({self.small.seconds:.2f} s to {self.large.seconds:.2f} s)")
        if memory > limit and self.large.mebibytes > MEBIBYTES_LISTED:
            found.append(f"{memory:.1f} times the memory per event ({self.small.mebibytes:.0f} to {self.large.mebibytes:.0f} MiB)")
        return found

    def text(self) -> str:
        if self.large.events is None:
            return f"{'stopped':>35}"
        return (f"{self.large.events / self.small.events:7.1f} {self.small.seconds:6.2f} {self.large.seconds:6.2f} "
                f"{self.per_event('seconds', SECONDS_LEAST):6.1f} {self.per_event('mebibytes', MEBIBYTES_LEAST):6.1f}")


def without(start_up: Cost, whole: Cost) -> Cost:
    return dataclasses.replace(whole, seconds=max(0.0, whole.seconds - start_up.seconds),
                               mebibytes=max(0.0, whole.mebibytes - start_up.mebibytes))


class Survey:
    def __init__(self, options: argparse.Namespace) -> None:
        self.options = options
        idle = [measure(options.program, cases.IDLE, options.cpu_limit) for _ in range(5)]
        self.start_up = min(idle, key=lambda cost: cost.seconds)

    def cost(self, scenario: dict) -> Cost:
        return without(self.start_up, measure(self.options.program, scenario, self.options.cpu_limit))

    def median_costs(self, *scenarios: dict) -> list[Cost]:
        """The scenarios take turns with an idle one, so that a change in the machine's speed affects all of them alike."""
        turns = [[measure(self.options.program, each, self.options.cpu_limit) for each in (cases.IDLE, *scenarios)]
                 for _ in range(5)]
        start_up, *medians = (sorted(costs, key=lambda cost: cost.seconds)[2] for costs in zip(*turns))
        return [without(start_up, median) for median in medians]

    def growth(self, small: dict, large: dict, expected: bool) -> Growth:
        first = self.cost(small)
        if not first.events:
            raise CaseError("the smaller run has no events, or reaches the CPU limit")
        growth = Growth(first, self.cost(large))
        for note in growth.large.notes:
            if "never triggered" in note:
                raise CaseError(note)
        # Another process may have slowed the larger run down, and the smaller one is little longer than the noise of a start.
        if growth.large.events and growth.excesses() and not expected:
            return Growth(*self.median_costs(small, large))
        return growth

    def run(self, name: str, case: cases.Case) -> dict[str, list[str]]:
        """Prints a line for the case, and returns its excesses by dimension."""
        growths = {dimension: self.growth(*pair, (name, dimension) in cases.INHERENT) for dimension, pair in case.pairs().items()}
        print(f"{name:34}" + "".join(" |" + growth.text() for growth in growths.values()), flush=True)
        for dimension, growth in growths.items():
            for note in growth.large.notes if self.options.verbose else []:
                print(f"    {dimension}: {note[:200]}")
        found = {dimension: growth.excesses() for dimension, growth in growths.items()}
        found["size, against its design"] = complexity.excesses(name, case.sizes, growths["size"].small, growths["size"].large)
        return {dimension: excesses for dimension, excesses in found.items() if excesses}


def without_case(program: str) -> list[str]:
    listed = json.loads(subprocess.run([program, "list", "--json"], check=True, capture_output=True, text=True).stdout)
    covered = set().union(*(cases.components(case.scenario(case.sizes[0], 1)) for case in cases.CASES.values()))
    # The cost of an application is that of the user's program, and the two faults apply only to its streams.
    covered |= {("protocol", "python_application"), ("behaviour", "small_segments"), ("link", "reset")}
    return [f"{each['kind']} `{each['name']}`" for each in listed
            if each["kind"] in KINDS and (each["kind"].replace("layer", "protocol"), each["name"]) not in covered]


def parse_options() -> argparse.Namespace:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("program", help="the conclave binary, built with optimisation")
    parser.add_argument("cases", nargs="*", metavar="CASE", help="run only these cases; `FAMILY/` selects a family")
    parser.add_argument("--cpu-limit", type=int, default=10, metavar="SECONDS", help="stop a run after this much CPU time")
    parser.add_argument("--keep", metavar="DIR", help="write the scenarios of the selected cases to DIR instead of running them")
    parser.add_argument("--only", choices=("events", "memory", "settings"), help="run only this part")
    parser.add_argument("--verbose", action="store_true", help="print the warnings and failed checks of each run")
    options = parser.parse_args()
    for wanted in options.cases:
        if not any(selects(wanted, name) for name in (*cases.CASES, *settings.variants())):
            parser.error(f"no case is called `{wanted}`; the cases are {', '.join(cases.CASES)}")
    return options


def selects(wanted: str, name: str) -> bool:
    return name.startswith(wanted) if wanted.endswith("/") else name == wanted


def selected_variants(options: argparse.Namespace) -> dict[str, tuple[str, dict]]:
    return {name: variant for name, variant in settings.variants().items()
            if not options.cases or any(selects(wanted, name) for wanted in options.cases)}


def keep(folder: str, selected: dict[str, cases.Case], variants: dict[str, tuple[str, dict]]) -> None:
    os.makedirs(folder, exist_ok=True)
    for name, (_, scenario) in variants.items():
        with open(os.path.join(folder, f"{name.replace('/', '_')}.yaml"), "w", encoding="utf-8") as file:
            json.dump(scenario, file, indent=1)
    for name, case in selected.items():
        for dimension, pair in case.pairs().items():
            for which, scenario in zip(("small", "large"), pair):
                path = os.path.join(folder, f"{name.replace('/', '_')}_{dimension}_{which}.yaml")
                with open(path, "w", encoding="utf-8") as file:
                    json.dump(scenario, file, indent=1)


def survey_events(options: argparse.Namespace, selected: dict[str, cases.Case]) -> tuple[list[str], list[str], list[str]]:
    """Returns the explained growth, the unexplained growth and the errors."""
    survey = Survey(options)
    columns = f" |{'events':>7} {'CPU seconds':>13} {'time':>6} {'memory':>6}"
    print("Events, time per event and memory per event of the larger run, as multiples of those of the smaller run.\n")
    print(f"{'':34} | {'size':34} | length\n{'case':34}{columns}{columns}")
    inherent, unexplained, errors = [], [], []
    for name, case in selected.items():
        try:
            for dimension, excesses in survey.run(name, case).items():
                reason = cases.INHERENT.get((name, dimension))
                line = f"{name}, with {dimension}: {'; '.join(excesses)}"
                inherent.append(f"{line}\n    {reason}") if reason else unexplained.append(line)
        except CaseError as error:
            errors.append(f"{name}: {error}")
    return inherent, unexplained, errors


def survey_settings(options: argparse.Namespace, _: object) -> tuple[list[str], list[str], list[str]]:
    """Returns the same for the settings."""
    survey = Survey(options)
    print("\nEvents, time per event and memory per event with one setting, as multiples of those without it.\n")
    print(f"{'case':34} |{'events':>7} {'CPU seconds':>13} {'time':>6} {'memory':>6}")
    plain: dict[str, Cost] = {}
    known, unexplained, errors = [], [], []
    for name, (family, scenario) in selected_variants(options).items():
        try:
            if family not in plain:
                plain[family] = survey.median_costs(settings.PLAIN[family])[0]
            growth = Growth(plain[family], survey.cost(scenario))
            if growth.large.events and growth.excesses(settings.LIMIT) and name not in settings.KNOWN:
                growth = Growth(*survey.median_costs(settings.PLAIN[family], scenario))
        except CaseError as error:
            errors.append(f"{name}: {error}")
            continue
        print(f"{name:34} |{growth.text()}", flush=True)
        for note in growth.large.notes if options.verbose else []:
            print(f"    {note[:200]}")
        if excesses := growth.excesses(settings.LIMIT):
            line = f"{name}: {'; '.join(excesses)}"
            known.append(f"{line}\n    {settings.KNOWN[name]}") if name in settings.KNOWN else unexplained.append(line)
    return known, unexplained, errors


def main() -> int:
    options = parse_options()
    selected = {name: case for name, case in cases.CASES.items()
                if not options.cases or any(selects(wanted, name) for wanted in options.cases)}
    if options.keep:
        keep(options.keep, selected, selected_variants(options))
        return 0
    errors = [f"{component} has no case in tests/performance/scaling/cases.py" for component in without_case(options.program)]
    inherent, unexplained = [], []
    for part, survey in {"events": survey_events, "memory": steady_memory.survey, "settings": survey_settings}.items():
        if options.only in (None, part):
            for lines, more in zip((inherent, unexplained, errors), survey(options, selected)):
                lines += more
    for heading, lines in (("Inherent limits", inherent), ("Unexplained growth", unexplained), ("Errors", errors)):
        if lines:
            print(f"\n{heading}:\n  " + "\n  ".join(lines))
    used = resource.getrusage(resource.RUSAGE_CHILDREN)
    print(f"\n{len(selected)} cases, {len(unexplained)} unexplained, {used.ru_utime + used.ru_stime:.0f} CPU s")
    return 2 if errors else 1 if unexplained else 0


if __name__ == "__main__":
    sys.exit(main())
