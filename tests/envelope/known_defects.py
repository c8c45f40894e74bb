"""Defects that are known and not yet fixed. Their scenarios still run; matching failures are counted and printed.

An entry matches by cause: the components and faults involved, the symptom, and evidence in the run's report. A failure
that a timer or a retransmission causes never belongs here. Delete an entry together with its defect.
"""

import dataclasses
import re
from typing import Callable, Optional

from judge import Result


@dataclasses.dataclass(frozen=True)
class KnownDefect:
    description: str
    symptom: str  # a regular expression that the start of every problem of the run must match
    cause: Callable[[Result], bool]


def with_behaviour(result: Result, *behaviours: str) -> set[str]:
    """The agents that have one of these behaviours, or any behaviour if none is named."""
    return {fault["agents"] for fault in result.case.scenario["faults"]
            if "behaviour" in fault and (not behaviours or fault["behaviour"] in behaviours)}


def an_elector_counts_as_faulty(result: Result) -> bool:
    return any(f"member[{rank}]" in with_behaviour(result) for rank in range(3))


KNOWN_DEFECTS: tuple[KnownDefect, ...] = (
    KnownDefect("`capacity` ignores a root that only pauses, restarts or crashes later, and then has nothing to check",
                r"capacity: no role has been given", an_elector_counts_as_faulty),
)


def known_defect(result: Result) -> Optional[KnownDefect]:
    """The defect that explains all problems of a failed run, if there is one."""
    for defect in KNOWN_DEFECTS:
        if result.report and all(re.match(defect.symptom, problem) for problem in result.problems) and defect.cause(result):
            return defect
    return None
