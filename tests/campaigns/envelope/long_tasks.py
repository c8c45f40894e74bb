"""Long and heavy-tailed tasks on uneven hosts, for the families of auctions."""

import dataclasses
import random
from typing import Optional, Sequence

from draft import Case, Draft
from job_graphs import Member, platform_file

TAIL_MAX = 20  # the longest task, in medians


def is_chosen(draft: Draft, share: float) -> bool:
    """Selects a family's second kind of scenario. A stream of its own leaves the first kind unchanged."""
    return random.Random(f"{draft.name}:long tasks").random() < share


def draw_work(draft: Draft, count: int, median: float) -> list[float]:
    """In Gflop."""
    heavy = draft.random.random() < 0.6
    draft.features.add("heavy-tailed tasks" if heavy else "long tasks")
    factors = [min(TAIL_MAX, draft.random.paretovariate(1.2) / 2 ** (1 / 1.2)) if heavy else draft.random.uniform(0.5, 1.5)
               for _ in range(count)]
    return [round(median * factor, 3) for factor in factors]


@dataclasses.dataclass(frozen=True)
class Hosts:
    """Of the group that computes."""

    speeds: Sequence[float]  # that each agent can rely on, in Gflop/s
    sharing: int = 1  # agents on each host

    @staticmethod
    def draw(draft: Draft, count: int, may_share: bool = True) -> "Hosts":
        """Call it before the first group is added, because it turns the network into a star."""
        draft.network = dataclasses.replace(draft.network, file=None)
        kind = draft.random.choice(["even hosts", "uneven hosts", "uneven hosts"] + ["shared hosts"] * may_share)
        draft.features.add(kind)
        if kind == "shared hosts":
            return Hosts([1 / count] * count, count)
        return Hosts([draft.random.choice([0.5, 1, 2]) if kind == "uneven hosts" else 1 for _ in range(count)])

    def place(self, draft: Draft) -> None:
        """Requires that the group is the draft's first."""
        hosts = draft.groups[0]["hosts"]
        hosts[:] = [hosts[rank - rank % self.sharing] for rank in range(len(hosts))]

    def with_platform(self, draft: Draft, case: Case) -> Case:
        file = f"{draft.name.replace(':', '_')}.xml"
        case.scenario["platform"] = {"file": file}
        members = [Member(speed * self.sharing, 1, frozenset()) for speed in self.speeds]
        return dataclasses.replace(case, files={file: platform_file(draft, members)})

    def least_time(self, work: Sequence[float]) -> float:
        """No schedule is shorter."""
        return max(sum(work) / sum(self.speeds), max(work) / (max(self.speeds) * self.sharing))

    def greedy_time(self, work: Sequence[float], at_once: Optional[int] = None) -> float:
        """Graham's bound for a schedule that leaves no agent idle while a task waits, with `at_once` of the slowest."""
        return sum(work) / sum(sorted(self.speeds)[:at_once]) + max(work) / min(self.speeds)
