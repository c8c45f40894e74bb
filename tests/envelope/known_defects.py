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


KNOWN_DEFECTS: tuple[KnownDefect, ...] = ()


def known_defect(result: Result) -> Optional[KnownDefect]:
    """The defect that explains all problems of a failed run, if there is one."""
    for defect in KNOWN_DEFECTS:
        if result.report and all(re.match(defect.symptom, problem) for problem in result.problems) and defect.cause(result):
            return defect
    return None
