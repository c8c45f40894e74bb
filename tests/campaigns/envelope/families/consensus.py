"""State machine replication: every request of every client completes."""

import dataclasses
from typing import Iterator, Sequence

from disks import add_disks
from draft import Case, Draft, Json, duration, expect
from faults import GENERIC_BEHAVIOURS, FaultModel, add_faults
from stake import add_stake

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
    broadcasts: int = 3  # of each replica per decision, if they go to all
    dag: bool = False  # its votes are blocks, each with a reference to every replica's previous block


PROTOCOLS = (
    Protocol("pbft", (*BYZANTINE, {"behaviour": "forge_view_change"}), all_to_all=True),
    Protocol("hotstuff", BYZANTINE, all_to_all=False),
    Protocol("tendermint", BYZANTINE, all_to_all=True),
    Protocol("raft", (), all_to_all=False, idle_messages=40),
)
SIMPLEX = Protocol("simplex", (*BYZANTINE, {"behaviour": "forge_view_change"}), all_to_all=True, broadcasts=5)
MYSTICETI = Protocol("mysticeti", BYZANTINE, all_to_all=True, broadcasts=5, dag=True)
LAYERS: tuple[list[str], ...] = ([], [], [], [], ["at_least_once"], ["exactly_once"], ["exactly_once", "fifo"])
REQUESTS = 20
VOTE_BYTES = 300
REFERENCE_BYTES = 44


def may_lose_state(protocol: Protocol, n: int) -> int:
    """Replicas that can lose their state without risk. Two of Raft's majorities share two replicas only if n is even."""
    return (n - 1) // 3 if protocol.byzantine else 1 - n % 2


def add_lost_state(draft: Draft, most: int) -> None:
    """Turns permanent crashes into restarts without state."""
    for fault in [fault for fault in draft.faults if fault.get("behaviour") == "crash"][:most]:
        length = draft.random.choice([0.3, 4])
        fault.update(behaviour="crash_recover", lasts=duration(length), state="lost")
        draft.features.add("lost state")
        draft.longest_fault = max(draft.longest_fault, length)


def add_long_absence(draft: Draft, protocol: Protocol, n: int, tolerated: int, workload_for: float) -> None:
    """One replica misses more than its peers keep. Then so many others crash that no quorum is left without it."""
    draft.groups[0][protocol.name] = {"checkpoint": 2, "window": 16} if protocol.name == "pbft" else {"history": 2}
    if protocol.dag:
        draft.groups[0][protocol.name]["gc_depth"] = 5
    absent, *crashed = draft.random.sample(range(n), 1 + tolerated)
    state = draft.random.choice(["kept", "lost"]) if may_lose_state(protocol, n) else "kept"
    draft.faults.append({"behaviour": "crash_recover", "agents": f"replica[{absent}]", "at": duration(0.05 * workload_for),
                         "until": duration(0.7 * workload_for), "state": state})
    draft.faults += [{"behaviour": "crash", "agents": f"replica[{rank}]", "at": duration(0.8 * workload_for)} for rank in crashed]
    draft.faulty.update(crashed)
    draft.features.add("long absence")
    draft.healed = max(draft.healed, 0.8 * workload_for)
    draft.longest_fault = max(draft.longest_fault, 0.65 * workload_for)


def add_raft_reads_and_ticks(draft: Draft) -> None:
    """Half of the requests are reads, or timers count ticks, or both."""
    options = draft.groups[0].setdefault("raft", {})
    if reads := draft.random.choice([None, "log", "read_index", "read_index", "lease", "lease"]):
        options["reads"] = reads
        draft.groups[1]["consensus_client"]["read_only"] = "50%"
        draft.features.add(f"reads by {reads}")
    if draft.random.random() < 1 / 3:
        options.update(tick="100ms", check_quorum=True)
        draft.features.add("ticks")


def generate(draft: Draft, protocols: Sequence[Protocol] = PROTOCOLS) -> Case:
    protocol = draft.random.choice(protocols)
    layers = draft.random.choice(LAYERS)
    long_absence = draft.seed % 8 == 0
    n = draft.random.choice([4, 7] if long_absence else [4, 4, 7, 10] if layers else [4, 7, 16, 31])
    clients = draft.random.choice([1, 1, 3])
    payload = draft.payload([100, 10_000, 500_000], n * clients)
    vote_bytes = VOTE_BYTES + protocol.dag * n * REFERENCE_BYTES
    every = max(0.01, draft.interval(clients * n * (payload + 6 * vote_bytes), 4 * clients * n, 4 * clients * n))
    if long_absence:  # a slot for each request, and time for a new leader
        every = max(every, 10 * draft.network.delay, 0.5)
    outstanding = draft.random.choice([1, 8])
    draft.add_group("replica", n, [*layers, protocol.name])
    draft.add_group("client", clients, [*layers, "consensus_client"], consensus_client={"outstanding": outstanding},
                    workload={"requests": REQUESTS, "every": duration(every), "payload": f"{payload}B"})
    busy_for = REQUESTS * max(every, 8 * draft.network.delay / outstanding)
    # Each faulty leader in a row doubles the view timeout, so more than three of them would need a much longer run.
    tolerated = min(3, (n - 1) // (3 if protocol.byzantine else 2))
    if long_absence:
        add_faults(draft, FaultModel("replica", n, 0, interruptions=False), busy_for)
        add_long_absence(draft, protocol, n, tolerated, REQUESTS * every)
    else:
        add_faults(draft, FaultModel("replica", n, tolerated, protocol.byzantine), busy_for)
    if draft.seed % 8 in (4, 6):
        add_lost_state(draft, may_lose_state(protocol, n))
    if protocol.name == "raft":
        add_raft_reads_and_ticks(draft)
    add_disks(draft, draft.groups[0], busy_for)
    if protocol.name not in ("pbft", "raft"):
        add_stake(draft, draft.groups[0])
    # A faulty leader may cost every request a timeout. After a long fault, timers have backed off to about its length.
    stop_at = draft.healed + 2 * draft.longest_fault + (10 if draft.faulty else 4) * busy_for + (180 if draft.faulty else 60)

    votes = n * (protocol.broadcasts * n if protocol.all_to_all else 10) * vote_bytes
    work = clients * REQUESTS * (2 * n * payload + votes)
    # While a fault blocks progress, clients retransmit their open requests and replicas exchange status and view changes.
    blocked_for = 10 + draft.longest_fault if draft.faults or draft.outages else 0
    timeouts = n * n * VOTE_BYTES if protocol.byzantine else 0  # go to all replicas, also where votes do not
    recovery = blocked_for * (max(votes, timeouts) + clients * outstanding * n * payload / 4)
    idle = stop_at * protocol.idle_messages * n * VOTE_BYTES * (2 if "reads by lease" in draft.features else 1)
    # A replica that falsifies some of the layer's messages and acknowledgements keeps both ends retransmitting to the end.
    falsifiers = sum(fault.get("behaviour") in ("corrupt_bytes", "equivocate") for fault in draft.faults) if layers else 0
    idle += stop_at * falsifiers * (n + clients) * (payload + 4 * VOTE_BYTES)

    def oracle(outcome: Json) -> Iterator[str]:
        yield from expect(outcome["consensus"]["requests_completed"], clients * REQUESTS, "requests completed")

    checks = ["agreement", "validity", "integrity", "total_order", "accountability", "belief", "certificates", "durability"]
    checks += ["nullification"] if protocol is SIMPLEX else []
    title = f"{' '.join([*layers, protocol.name])}, {n} replicas, {clients} x {outstanding} clients, {payload} B"
    return draft.finish(title, stop_at, checks, oracle, 3 * (work + recovery) + idle)
