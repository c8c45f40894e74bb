"""Sustained random load up to 80% of the bottleneck: all work completes, queues stay short, and a backlog drains."""

import dataclasses
import math
from typing import Any, Callable, Iterator, Sequence

from draft import SIGN_SECONDS, VERIFY_SECONDS, Case, Draft, Json, duration

REQUESTS = 300  # of all agents together
BURST = 10
VOTE_BYTES = 300
HEADER_BYTES = 400
# Each with the requests that can queue because of it, apart from those of a Poisson process.
ARRIVALS: dict[str, tuple[Callable[[float], Json], int]] = {
    "poisson": (lambda period: {"arrivals": "poisson"}, 1),
    "random phase": (lambda period: {"phase": "random"}, 1),
    "bursts": (lambda period: {"arrivals": "poisson", "burst": BURST}, BURST),
    "on and off": (lambda period: {"arrivals": "poisson", "profile": [{"for": duration(period / 4), "factor": 4},
                                                                      {"for": duration(3 * period / 4), "factor": 0}]}, 4),
    "random sizes": (lambda period: {"arrivals": "poisson", "sizes": "exponential"}, 2),
}
# The checker that bounds the latency of each kind of work.
LIVENESS = {"requests": "progress", "messages": "conservation", "auctioned_tasks": "auction_progress", "jobs": "completion",
            "gossip_messages": "coverage"}


@dataclasses.dataclass(frozen=True)
class Load:
    """The requests of one scenario, and the limits that queueing theory gives for them."""

    cost: float  # seconds of the bottleneck for one request
    utilisation: float
    arrivals: str
    start: float
    requests: int = REQUESTS

    @property
    def length(self) -> float:
        return self.requests * self.cost / self.utilisation

    @property
    def longest_wait(self) -> float:
        """By Kingman's bound, an M/D/1 wait exceeds this with a probability of less than 1e-6."""
        return 8 * ARRIVALS[self.arrivals][1] * self.cost / (1 - self.utilisation)

    def workload(self, agents: int, payload: int) -> Json:
        shape = ARRIVALS[self.arrivals][0](40 * self.cost)
        return {**shape, "every": duration(agents * self.cost / self.utilisation), "start": duration(self.start),
                "duration": duration(self.length), "payload": f"{payload}B"}

    def drained(self, outage: float) -> float:
        """The time from the start of an outage until its backlog is gone."""
        return outage / (1 - self.utilisation)


def draw_load(draft: Draft, bottleneck: str, cost: float, start: float, requests: int = REQUESTS, sized: bool = True) -> Load:
    patterns = [name for name in ARRIVALS if sized or name != "random sizes"]
    load = Load(cost, draft.random.choice([0.5, 0.8, 0.8]), draft.random.choice(patterns), start, requests)
    draft.features.update({load.arrivals, f"busy {bottleneck}", f"{load.utilisation:.0%} load"})
    return load


def add_pause(draft: Draft, load: Load, agents: str) -> float:
    """Pauses the agents in half of the scenarios, and returns for how long."""
    length: float = draft.random.choice([0, 0, 1, 4])
    if length:
        start = load.start + load.length / 4
        draft.faults.append({"behaviour": "pause", "agents": agents, "from": duration(start), "until": duration(start + length)})
    return length


def finish(draft: Draft, load: Load, title: str, kind: str, latency_limit: float, checks: Sequence[Any], bytes_limit: float,
           more: Callable[[Json], Iterator[str]] = lambda report: iter(())) -> Case:
    def oracle(report: Json) -> Iterator[str]:
        work = report["work"][kind]
        if work["completed"] != work["offered"] or work["offered"] == 0:
            yield f"{work['completed']} of {work['offered']} {kind} completed"
        elif (worst := report["work_timing"][kind]["latency_ns"]["max"] / 1e9) > latency_limit:
            yield f"worst latency {worst:.2f} s, limit {latency_limit:.2f} s"
        limit = bytes_limit * max(1, report["metrics"]["requests"] / load.requests)  # their number is random
        if report["metrics"]["bytes_sent"] > limit:
            yield f"traffic: {report['metrics']['bytes_sent'] / 1e6:.2f} MB sent, limit {limit / 1e6:.2f} MB"
        yield from more(report)

    title = f"{title}, {load.arrivals} at {load.utilisation:.0%}"
    checks = [*checks, {LIVENESS[kind]: {"within": duration(latency_limit)}}]
    case = draft.finish(title, load.start + load.length + latency_limit, checks, lambda outcome: (), math.inf)
    return dataclasses.replace(case, report_oracle=oracle)


# The inputs that the busiest of n replicas handles for a request that has its own slot, or its own 4 rounds.
# generator_test.py demands an entry for each protocol of the program.
INPUTS: dict[str, Callable[[int], int]] = {
    "pbft": lambda n: 2 * n - 1, "hotstuff": lambda n: n + 2, "tendermint": lambda n: 2 * n, "raft": lambda n: n,
    "simplex": lambda n: 4 * n, "mysticeti": lambda n: 4 * n}


def consensus(draft: Draft) -> Case:
    protocol = draft.random.choice(list(INPUTS))
    n, clients = draft.random.choice([4, 7]), draft.random.choice([1, 4, 20])
    bottleneck = draft.random.choice(["link", "processor", "disk"])
    delay = draft.network.delay
    # A vote of every replica, in each phase, is small beside this cost on any link.
    cost = max(0.01, delay / 4, 20 * draft.network.transmission(3 * n * VOTE_BYTES))
    load = draw_load(draft, bottleneck, cost, start=2 + 150 * delay + 40 * cost)  # after Raft's first election
    rotates = protocol in ("hotstuff", "tendermint", "simplex")
    # In Mysticeti, one replica can be the nearest of all clients, and then sends as much as a leader.
    spread = protocol == "mysticeti" and draft.random.random() < 0.5
    copies = n if rotates else 1 if spread else n - 1  # clients send to all replicas if the leader rotates
    inputs = INPUTS[protocol](n)
    payload, draft.handling = 200, 2e-6
    replicas: Json = {}
    if bottleneck == "link":
        payload = int(cost / draft.network.transmission(copies)) - 3 * VOTE_BYTES
    elif bottleneck == "processor":
        draft.handling = cost / inputs - VERIFY_SECONDS - SIGN_SECONDS
    else:
        payload = min(100_000, int(cost / draft.network.transmission(copies) / 4))
        writes = 2 if rotates else 1  # the proposer syncs a block before the others get it
        replicas["disk"] = {"sync": "1ms", "bandwidth": f"{int(8 * writes * (payload + 3 * VOTE_BYTES) / cost)}bps"}
    draft.add_group("replica", n, [protocol], **replicas)
    draft.handling = 2e-6
    asking: Json = {"consensus_client": {"ask": "spread"}} if spread else {}
    draft.add_group("client", clients, ["consensus_client"], workload=load.workload(clients, payload), **asking)
    outage = add_pause(draft, load, "replica[0]")
    # A request waits for the batch before it, and passes up to 4 rounds, each of which grows with the load.
    # Spread requests share the links of all replicas, but each one still leaves its proposer n - 1 times.
    proposal = cost * (n - 1 if spread and bottleneck == "link" else 1)
    latency_limit = 2 * load.longest_wait + 5 * (3 * delay + 2 * proposal) / (1 - load.utilisation)
    if outage:
        latency_limit = 2 * latency_limit + load.drained(outage + 3)
    stop_at = load.start + load.length + latency_limit

    def undisturbed(report: Json) -> Iterator[str]:
        if not outage and protocol == "pbft" and (changes := report["outcome"]["consensus"]["highest_view"]) > 0:
            yield f"{changes} view changes without any fault"

    work = load.requests * (2 * n * (payload + HEADER_BYTES) + 3 * n * n * VOTE_BYTES)
    return finish(draft, load, f"{protocol}, {n} replicas, {clients} clients, busy {bottleneck}", "requests", latency_limit,
                  ["agreement", "integrity"], 2 * work + stop_at * 40 * n * VOTE_BYTES, undisturbed)


def fan_in(draft: Draft) -> Case:
    """Many senders keep one receiver's processor or link busy."""
    layers = draft.random.choice([["at_least_once"], ["exactly_once"], ["exactly_once"], ["exactly_once", "fifo"]])
    senders = draft.random.choice([1, 8, 30])
    bottleneck = draft.random.choice(["link", "receiver"])
    cost = max(draft.random.choice([0.002, 0.02]), draft.network.delay / 10, 4 * draft.network.transmission(HEADER_BYTES))
    load = draw_load(draft, bottleneck, cost, start=0, requests=3 * REQUESTS)
    payload = int(cost / draft.network.transmission(1)) - HEADER_BYTES if bottleneck == "link" else 100
    draft.features.add("fan-in" if senders > 1 else "one sender")
    draft.handling = 2e-6
    draft.add_group("sender", senders, [*layers, "traffic"], traffic={"to": "receiver"}, workload=load.workload(senders, payload))
    draft.handling = cost if bottleneck == "receiver" else 2e-6
    draft.add_group("receiver", 1, [*layers, "traffic"])
    outage = add_pause(draft, load, "receiver")
    # Slow start takes about 10 round trips. After a pause, each sender's timeout has backed off to about its length.
    latency_limit = load.longest_wait + 20 * draft.network.delay + 3 * outage

    # A sender cannot tell a pause or a long queue from loss. It probes a silent receiver, and repeats up to 32 small
    # messages beside its probes, however long the silence is.
    probes = senders * (40 if outage or load.longest_wait > 0.2 else 1)

    def few_retransmissions(report: Json) -> Iterator[str]:
        result = report["outcome"]["delivery"]
        if result["retransmissions"] > 0.05 * result["sent"] + probes:
            yield f"{result['retransmissions']} retransmissions for {result['sent']} messages without any loss"

    bytes_limit = 2 * load.requests * (payload + HEADER_BYTES) + 8 * senders * payload + probes * HEADER_BYTES
    return finish(draft, load, f"{' '.join(layers)}, {senders} senders, busy {bottleneck}", "messages", latency_limit,
                  ["delivery_integrity"], bytes_limit, few_retransmissions)


def auction(draft: Draft) -> Case:
    """The bids of all bidders keep the auctioneer's processor busy."""
    bidders = draft.random.choice([5, 20])
    cost = max(0.05, draft.network.delay / 2, 10 * draft.network.transmission(bidders * HEADER_BYTES))
    load = draw_load(draft, "processor", cost, start=0, requests=REQUESTS // 3, sized=False)
    draft.handling = 2e-6
    draft.add_group("bidder", bidders, ["bidder"], bidder={"capacity": 1000})
    draft.handling = cost / (bidders + 6) - VERIFY_SECONDS  # also the request, its timers, the acceptance and the result
    mechanism = draft.random.choice(["contract_net", "second_price"])
    draft.add_group("auctioneer", 1, ["auctioneer"], workload=load.workload(1, 0),
                    auctioneer={"mechanism": mechanism, "tasks": [{"operations": "1Mf"}]})
    latency_limit = 3 * load.longest_wait + 30 * draft.network.delay + 10
    return finish(draft, load, f"{mechanism}, {bidders} bidders", "auctioned_tasks", latency_limit,
                  ["auction_holders", "auction_payments"], 4 * load.requests * bidders * 1500)


def hierarchy(draft: Draft) -> Case:
    """Jobs keep the workers' processors busy."""
    workers = draft.random.choice([4, 12])
    cost = max(0.2, 2 * draft.network.delay)  # a job has one task for each worker
    load = draw_load(draft, "workers", cost, start=2 + 20 * draft.network.delay, requests=REQUESTS // 6, sized=False)
    draft.add_group("member", workers + 1, ["hierarchy_member"], hierarchy_member={"structure": "flat"})
    draft.add_group("owner", 1, ["job_owner"], workload=load.workload(1, 0),
                    job_owner={"job": {"tasks": workers, "work": f"{round(1000 * cost)}Mf", "bytes": "100B"}})
    latency_limit = 2 * load.longest_wait + 30 * draft.network.delay
    heartbeats = (load.start + load.length + latency_limit) * 20 * workers * 300
    return finish(draft, load, f"jobs, {workers} workers", "jobs", latency_limit, ["tree", "capacity"],
                  2 * heartbeats + load.requests * workers * 10_000)


def gossip(draft: Draft) -> Case:
    """All peers publish, and the copies keep their links or processors busy."""
    n, degree = 16, 6
    contacts = math.ceil(math.log(n)) + 10
    # The payloads that a peer receives for one message. A rumour also has useful contacts, which do not count towards its end.
    layer, copies = draft.random.choice([("flood", degree - 1), ("forward_once", degree - 1), ("gossipsub", degree - 1),
                                         ("push", contacts), ("rumour", contacts + 3), ("pull", 1), ("push_pull", 1)])
    bottleneck = draft.random.choice(["link", "processor"])
    copy = max(0.01, draft.network.delay / 4, draft.network.transmission(20_000))
    load = draw_load(draft, bottleneck, copies * copy, start=3 + 20 * draft.network.delay, requests=REQUESTS // 2)
    payload, draft.handling = 200, 2e-6
    if bottleneck == "link":
        payload = int(copy / draft.network.transmission(1)) - HEADER_BYTES
    else:
        inputs = {"rumour": 2, "gossipsub": 2}.get(layer, 1)  # feedback, or advertisements and heartbeats
        draft.handling = copy / inputs - VERIFY_SECONDS
    draft.add_group("peer", n, [layer, "gossip_peer"], overlay={"random_regular": {"degree": degree}},
                    workload=load.workload(n, payload))
    # A message can meet a queue on each of about 3 hops. Rounds grow with the largest payload.
    hop = 2 * draft.network.delay + copy * (8 if load.arrivals == "random sizes" else 1)
    in_rounds = layer in ("push", "rumour", "pull", "push_pull")
    latency_limit = 3 * load.longest_wait + (80 * max(0.1, 5 * hop) if in_rounds else 8 * hop)
    control = (load.start + load.length + latency_limit) * n * 10 * (200 + 12 * load.requests)
    return finish(draft, load, f"{layer}, {n} peers, busy {bottleneck}", "gossip_messages", latency_limit, [],
                  1.5 * load.requests * n * copies * (payload + HEADER_BYTES) + control)


def generate(draft: Draft) -> Case:
    return (consensus, fan_in, consensus, fan_in, consensus, auction, consensus, hierarchy, gossip)[draft.seed % 9](draft)
