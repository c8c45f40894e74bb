"""State machine replication: every request of every client completes."""

import dataclasses
from typing import Iterator, Sequence

from draft import Case, Draft, Json, duration, expect
from faults import GENERIC_BEHAVIOURS, FaultModel, add_faults

BYZANTINE: tuple[Json, ...] = (
    *GENERIC_BEHAVIOURS,
    {"behaviour": "forge_signature", "probability": "30%"},
    {"behaviour": "equivocate"},
    {"behaviour": "twins"},
    {"behaviour": "two_faced"},
    {"behaviour": "withhold_votes"},
)


@dataclasses.dataclass(frozen=True)
class Protocol:
    name: str
    byzantine: Sequence[Json]  # empty if it tolerates only crashes
    all_to_all: bool  # every replica sends its votes to all others
    idle_messages: float = 0  # per replica and second, without any request


PROTOCOLS = (
    Protocol("pbft", (*BYZANTINE, {"behaviour": "forge_view_change"}), all_to_all=True),
    Protocol("hotstuff", BYZANTINE, all_to_all=False),
    Protocol("tendermint", BYZANTINE, all_to_all=True),
    Protocol("raft", (), all_to_all=False, idle_messages=40),
)
LAYERS: tuple[list[str], ...] = ([], [], [], [], ["at_least_once"], ["exactly_once"], ["exactly_once", "fifo"])
REQUESTS = 20
VOTE_BYTES = 300


def generate(draft: Draft) -> Case:
    protocol = draft.random.choice(PROTOCOLS)
    layers = draft.random.choice(LAYERS)
    n = draft.random.choice([4, 4, 7, 10] if layers else [4, 7, 16, 31])
    clients = draft.random.choice([1, 1, 3])
    payload = draft.payload([100, 10_000, 500_000], n * clients)
    every = max(0.01, draft.interval(clients * n * (payload + 6 * VOTE_BYTES), 4 * clients * n, 4 * clients * n))
    outstanding = draft.random.choice([1, 8])
    draft.add_group("replica", n, [*layers, protocol.name])
    draft.add_group("client", clients, [*layers, "consensus_client"], consensus_client={"outstanding": outstanding},
                    workload={"requests": REQUESTS, "every": duration(every), "payload": f"{payload}B"})
    busy_for = REQUESTS * max(every, 8 * draft.network.delay / outstanding)
    # Each faulty leader in a row doubles the view timeout, so more than three of them would need a much longer run.
    tolerated = min(3, (n - 1) // (3 if protocol.byzantine else 2))
    add_faults(draft, FaultModel("replica", n, tolerated, protocol.byzantine), busy_for)
    # A faulty leader may cost every request a timeout. After a long fault, timers have backed off to about its length.
    stop_at = draft.healed + 2 * draft.longest_fault + (10 if draft.faulty else 4) * busy_for + (180 if draft.faulty else 60)

    votes = n * (3 * n if protocol.all_to_all else 10) * VOTE_BYTES
    work = clients * REQUESTS * (2 * n * payload + votes)
    # While a fault blocks progress, clients retransmit their open requests and replicas exchange status and view changes.
    blocked_for = 10 + draft.longest_fault if draft.faults or draft.outages else 0
    recovery = blocked_for * (votes + clients * outstanding * n * payload / 4)
    idle = stop_at * protocol.idle_messages * n * VOTE_BYTES
    # A replica that falsifies some of the layer's messages and acknowledgements keeps both ends retransmitting to the end.
    falsifiers = sum(fault.get("behaviour") in ("corrupt_bytes", "equivocate") for fault in draft.faults) if layers else 0
    idle += stop_at * falsifiers * (n + clients) * (payload + 4 * VOTE_BYTES)

    def oracle(outcome: Json) -> Iterator[str]:
        yield from expect(outcome["consensus"]["requests_completed"], clients * REQUESTS, "requests completed")

    checks = ["agreement", "validity", "integrity", "total_order", "accountability", "belief", "certificates"]
    title = f"{' '.join([*layers, protocol.name])}, {n} replicas, {clients} x {outstanding} clients, {payload} B"
    return draft.finish(title, stop_at, checks, oracle, 3 * (work + recovery) + idle)
