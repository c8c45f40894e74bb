"""A scenario under construction, and the finished case with its requirements."""

import dataclasses
import math
import random
from typing import Any, Callable, Iterable, Iterator, Sequence

from networks import NETWORKS

Json = dict[str, Any]
# Takes the `outcome` of a run and yields a sentence for each piece of work that is missing.
Oracle = Callable[[Json], Iterable[str]]

SIGN_SECONDS = 20e-6
VERIFY_SECONDS = 50e-6
# The most that ntpd slews a clock, and the offset that CockroachDB allows by default.
ORDINARY_CLOCKS = [{"drift": "50ppm", "offset": "5ms"}, {"drift": "500ppm", "offset": "500ms"}]


def duration(seconds: float) -> str:
    return f"{math.ceil(seconds * 1e6)}us"


def microseconds(written: str) -> int:
    """Reads what `duration` wrote."""
    return int(written.removesuffix("us"))


def expect(done: int, wanted: int, what: str) -> Iterator[str]:
    if done != wanted:
        yield f"{done} of {wanted} {what}"


@dataclasses.dataclass(frozen=True)
class Case:
    name: str  # FAMILY:SEED, which reproduces it
    scenario: Json
    features: frozenset[str]  # the names of its components, network and kinds of fault
    oracle: Oracle
    bytes_limit: float
    report_oracle: Oracle = lambda report: ()  # takes the whole report instead of its `outcome`
    files: dict[str, str] = dataclasses.field(default_factory=dict)  # by name: the text of those that the scenario reads


class Draft:
    """Holds the random choices that all families share. Every agent gets a host of its own."""

    def __init__(self, family: str, seed: int) -> None:
        self.name = f"{family}:{seed}"
        self.seed = seed
        self.random = random.Random(self.name)
        self.network = self.random.choice(NETWORKS)
        self.load = self.random.choice([0.03, 0.1, 0.3])  # utilisation of the busiest link or processor
        self.handling = self.random.choice([0, 2e-6, 100e-6])  # seconds per input
        self.groups: list[Json] = []
        self.faults: list[Json] = []
        self.outages: list[Json] = []
        self.features = {self.network.name}
        self.faulty: set[int] = set()  # ranks of the agents that crash for good, lose their state or are Byzantine
        self.healed = 0.0  # when the last temporary fault ends
        self.longest_fault = 0.0

    def add_group(self, name: str, count: int, stack: Sequence[str], **options: Any) -> None:
        first = self.agents()
        self.groups.append({"group": name, "count": count, "stack": list(stack), "handling": duration(self.handling),
                            "hosts": [self.network.host(first + rank) for rank in range(count)], **options})
        self.features.update(stack)

    def agents(self) -> int:
        return sum(group["count"] for group in self.groups)

    def host(self, group: str, rank: int) -> str:
        return str(next(known for known in self.groups if known["group"] == group)["hosts"][rank])

    def payload(self, sizes: Sequence[int], copies: int) -> int:
        """One of `sizes` of which an access link carries `copies` within a second. Requires that the first qualifies."""
        return self.random.choice([size for size in sizes if self.network.transmission(size * copies) < 1])

    def interval(self, size: float, inputs: int, signatures: int = 0) -> float:
        """The time between requests that each cost the busiest agent `size` bytes, `inputs` and `signatures` to verify."""
        processing = inputs * self.handling + signatures * VERIFY_SECONDS
        return max(self.network.transmission(size), processing) / self.load

    def resumption(self, interrupted_for: float) -> float:
        """How long after an interruption of this length messages may still be held up."""
        return 0

    def add_clocks(self) -> None:
        """Gives a third of the scenarios imperfect clocks. A stream of its own leaves their other choices unchanged."""
        stream = random.Random(f"{self.name}:clocks")
        if stream.random() < 1 / 3:
            clock = stream.choice(ORDINARY_CLOCKS)
            for group in self.groups:
                group["clock"] = clock
            self.features.add("clock")

    def finish(self, title: str, stop_at: float, checks: Sequence[Any], oracle: Oracle, bytes_limit: float) -> Case:
        self.add_clocks()
        faults = [fault.get("link") or fault["behaviour"] for fault in self.faults] + ["outage"] * len(self.outages)
        scenario = {
            "title": f"{title}; {self.network.name}; {', '.join(faults) or 'no faults'}",
            "seed": self.seed,
            "platform": self.network.platform(self.agents()),
            "crypto": {"signatures": "modelled", "sign": duration(SIGN_SECONDS), "verify": duration(VERIFY_SECONDS)},
            "agents": self.groups,
            "faults": self.faults,
            "outages": self.outages,
            "stop_at": duration(stop_at),
            "checks": list(checks),
        }
        return Case(self.name, scenario, frozenset(self.features.union(faults)), oracle, bytes_limit)
