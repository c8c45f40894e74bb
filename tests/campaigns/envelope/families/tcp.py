"""The scenarios of the other families, over `network.transport: tcp`."""

import dataclasses
import math
from typing import Callable, Sequence

from draft import Case, Draft
from networks import Network

SEGMENT_BYTES = 1448
INITIAL_WINDOW = 10
TIMEOUT_MARGIN = 0.2  # seconds
WORST_LOSS = 0.05  # of the faults that last for a whole run


@dataclasses.dataclass(frozen=True)
class TcpNetwork(Network):
    """A network whose capacity is that of one connection, so that loads stay feasible."""

    loss: float = 0

    def transmission(self, size: float) -> float:
        """Seconds that a cold connection needs for `size` bytes, by the formula of Padhye et al. (1998) if there is loss."""
        round_trip, p = 2 * self.delay, self.loss
        timeouts = (round_trip + TIMEOUT_MARGIN) * min(1, 3 * math.sqrt(3 * p / 8)) * p * (1 + 32 * p * p)
        per_segment = max(round_trip / INITIAL_WINDOW, round_trip * math.sqrt(2 * p / 3) + timeouts)
        return max(super().transmission(size), size / SEGMENT_BYTES * per_segment)


class TcpDraft(Draft):
    def payload(self, sizes: Sequence[int], copies: int) -> int:
        """One connection can be too slow even for the first size. The time between requests allows for that."""
        return super().payload(sizes, copies) if self.network.transmission(sizes[0] * copies) < 1 else sizes[0]

    def resumption(self, interrupted_for: float) -> float:
        """The retransmission timeout doubles, so the wait can be as long as the interruption."""
        return interrupted_for + 2 * self.network.delay + TIMEOUT_MARGIN


def generate(plain: Draft, families: Sequence[Callable[[Draft], Case]]) -> Case:
    draft = TcpDraft("tcp", plain.seed)
    lossy = draft.random.random() < 0.5
    draft.network = TcpNetwork(**dataclasses.asdict(draft.network), loss=WORST_LOSS * lossy)
    network = {"transport": "tcp", "queue": draft.random.choice(["fifo", "fair"]), "idle_restart": draft.random.random() < 0.7}
    case = draft.random.choice(families)(draft)
    case.scenario["network"] = network
    case.scenario["title"] += f"; tcp, {network['queue']}"
    if not lossy:
        case.scenario["faults"] = [fault for fault in case.scenario["faults"] if fault.get("link") not in ("loss", "burst_loss")]
    return case
