"""One system for each family, with Poisson arrivals at a given share of a bottleneck that is computed here."""

import dataclasses
import math
from random import Random
from typing import Any

from draft import Json

LOSS = 0.01
SEGMENT = 1448
CONTRACT = 10  # seconds after which a silent winner is replaced: the default `within` of a task


def duration_of(seconds: float) -> str:
    return f"{round(seconds * 1e9)}ns"


@dataclasses.dataclass
class Conditions:
    """What a seed chooses for every family."""
    random: Random
    delay: float
    bandwidth: float
    tcp: bool
    load: float
    fault: str
    stretch: float = 1  # of the workload of consensus, delivery and gossip

    def link(self, connections: int) -> float:
        """The bytes per second that one host can send or receive over so many connections."""
        rate = self.bandwidth / 8 * (SEGMENT / 1500 if self.tcp else 1)
        if not (self.tcp and self.fault == "loss"):
            return rate
        # Loss limits a connection to Mathis's rate. Half of it, and 10 ms more, allow for timeouts and queues.
        return min(rate, connections * 0.5 * SEGMENT * math.sqrt(1.5 / LOSS) / (2 * self.delay + 0.01))

    def slow_start(self, size: float) -> float:
        """The round trips that a cold connection adds to a message."""
        return 2 * self.delay * math.log2(1 + size / (10 * SEGMENT)) if self.tcp else 0


@dataclasses.dataclass
class System:
    """A system, and what theory and the manual say about it."""
    title: str
    agents: list[Json]
    kind: str  # of its work in the ledger
    checks: list[Any]
    liveness: str  # the checker with a `within`
    duration: float
    service: float  # for which one request occupies the bottleneck
    unqueued: float  # estimated latency of a unit that finds no queue
    timeout: float  # the plain default that repairs a fault
    victims: list[str]
    own_queues: bool = False  # each owner has a bottleneck of its own
    disk: bool = False
    backs_off: bool = False  # its senders double their timeout while a peer is silent, which can double the silence


def poisson(every: float, duration: float, payload: float = 0) -> Json:
    size = {"payload": f"{int(payload)}B"} if payload else {}
    return {"arrivals": "poisson", "every": duration_of(every), "duration": duration_of(duration)} | size


def consensus(given: Conditions) -> System:
    """Bottleneck: the link on which a proposer sends each request to the n - 1 others."""
    delays = {"pbft": 5, "hotstuff": 9, "tendermint": 5, "simplex": 5, "mysticeti": 6, "raft": 4}
    protocol = given.random.choice([*delays, "mysticeti"])
    n, own, disk = given.random.choice([4, 7]), protocol == "mysticeti" and given.random.random() < 0.5, given.random.random() < 0.5
    duration, every = 80 * given.stretch, given.random.choice([0.1, 0.4] if own else [0.08, 0.16])
    service = given.load * every
    payload = service * given.link(n - 1) / (n - 1)
    agents = [{"group": "node", "count": n, "stack": [protocol]} | ({"disk": {"sync": "1ms"}} if disk else {})]
    if own:
        agents[0]["workload"] = poisson(every, duration, payload)
    else:
        agents.append({"group": "client", "count": 4, "stack": ["consensus_client"], "consensus_client": {"replicas": "node"},
                       "workload": poisson(4 * every, duration, payload)})
    # A batch holds the arrivals of the previous one, so the time of a decision grows by 1 / (1 - load).
    unqueued = (delays[protocol] * (given.delay + 0.001) + 2 * given.slow_start(2 * payload) + 2 * service) / (1 - given.load)
    leader = "node[0]" if protocol == "mysticeti" else "node[leader]"
    return System(f"{protocol}{' with its own workload' * own}, {n} replicas{', disks' * disk}", agents,
                  "transactions" if own else "requests", ["agreement", "validity", "total_order"], "progress", duration, service,
                  unqueued, 2 if protocol == "pbft" else 1, ["node[1]", leader], own, disk)


def delivery(given: Conditions) -> System:
    """Bottleneck: each member's link, the sequencer's link, or the link or processor of a common receiver."""
    orders = {"": "delivery_integrity", "fifo": "fifo_order", "per_key": "key_order", "dag": "dependency_order",
              "causal": "causal_order", "conversations": "fifo_order", "sequencer": "common_order",
              "atomic_broadcast": "common_order"}
    order = given.random.choice([*orders, "atomic_broadcast"])
    total = orders[order] == "common_order"
    shape = "broadcast" if total else given.random.choice(["broadcast", "fan-in to a link", "fan-in to a processor"])
    stack = ["exactly_once", *["fifo"] * (order == "atomic_broadcast"), *filter(None, [order]), "traffic"]
    n, duration = given.random.choice([3, 5]), 80 * given.stretch
    every = given.random.choice([0.1, 0.25] if shape == "broadcast" else [0.03, 0.2])
    traffic = {"per_key": {"keys": 4}, "dag": {"requires": "30%"}, "conversations": {"conversations": 4}}.get(order, {})
    own = shape == "broadcast" and order != "sequencer"
    service = given.load * every / (1 if own else n)
    agents: list[Json] = [{"group": "node", "count": n, "stack": stack}]
    if shape == "broadcast":
        payload = service * given.link(n - 1) / (n - 1)
        agents[0] |= {"traffic": traffic | {"pattern": "all"}}
    else:
        payload = service * given.link(n) if "link" in shape else min(200, service * given.link(n) / 4)
        agents[0] |= {"traffic": traffic | {"to": "sink"}}
        handling = {"handling": duration_of(service)} if "processor" in shape else {}
        agents.append({"group": "sink", "count": 1, "stack": stack, **handling})
    agents[0]["workload"] = poisson(every, duration, payload)
    hops = {"sequencer": 2, "atomic_broadcast": 5}.get(order, 1)
    unqueued = hops * given.delay + given.slow_start(payload) + 2 * service
    if order == "atomic_broadcast":  # it orders batches, as consensus does, and a heartbeat of 50 ms announces the result
        unqueued = (unqueued + 0.05) / (1 - given.load)
    # The reliable layer waits 200 ms, and 3 s in all for four losses in a row. `atomic_broadcast` retries after 1 s.
    timeout = 1 if given.fault == "loss" or order == "atomic_broadcast" else 0.2
    return System(f"{order or 'no order'}, {shape}, {n} senders", agents, "messages", ["no_duplication", orders[order]],
                  "conservation", duration, service, unqueued, timeout,
                  ["node[1]", "node[0]" if shape == "broadcast" else "sink[0]"], own, backs_off=True)


def gossip(given: Conditions) -> System:
    """Bottleneck: each peer's link, with the copies per message that the manual gives for the layer."""
    n, degree, duration, every = 12, 6, 60 * given.stretch, 0.25
    copies = {"flood": degree - 1, "gossipsub": degree - 1, "push": math.ceil(math.log(n)) + 10, "pull": 1, "push_pull": 1}
    layer = given.random.choice([*copies, "gossipsub"])
    if given.fault == "partition" and not (given.tcp and layer == "flood"):
        given.fault = "restart"  # the others offer a message only for some rounds, so a peer that is cut off may miss it
    service = given.load * every
    rounds, polls = layer not in ("flood", "gossipsub"), "pull" in layer
    # Peers poll at random, so a share of 1/e serves nobody in a round. They fetch batches, which grow by 1 / (1 - load).
    payload = service * given.link(1 if rounds else degree - 1) / copies[layer] * (1 - polls / math.e)
    agents = [{"group": "node", "count": n, "stack": [layer, "gossip_peer"], "overlay": {"random_regular": {"degree": degree}},
               "workload": poisson(n * every, duration, payload)}]
    hop = given.delay + given.slow_start(payload) + service / (copies[layer] if rounds else 1)
    unqueued = (math.log2(n) + math.log(n)) * max(0.1, 2 * (hop + given.delay)) / (1 - polls * given.load) if rounds else 2 * hop
    return System(f"{layer}, {n} peers", agents, "gossip_messages", [], "coverage", duration, service, unqueued, 1, ["node[1]"])


def auction(given: Conditions) -> System:
    """Bottleneck: the bidders, each of which is held for one auction and its task."""
    mechanism, patience = given.random.choice(["contract_net", "confirmed_contract_net"]), given.random.choice(["due", "busy_wait"])
    n, work = given.random.choice([4, 8]), 6
    held = work + 0.1 + 8 * given.delay
    every = held / n / given.load
    options: Json = {"bidders": "node", "mechanism": mechanism, "tasks": [{"operations": f"{work}Gf"}]}
    # By default a task fails at once if all bidders work, so the scenario says that it may wait, in one of the two documented ways.
    (options["tasks"][0] if patience == "due" else options)[patience] = "1h"
    agents = [{"group": "node", "count": n, "stack": ["bidder"]},
              {"group": "buyer", "count": 1, "stack": ["auctioneer"], "auctioneer": options,
               "workload": poisson(every, 400 * every)}]
    return System(f"{mechanism} with {patience}, {n} bidders", agents, "auctioned_tasks", ["auction_holders", "auction_payments"],
                  "auction_progress", 400 * every, held / n, held, CONTRACT, ["node[1]", "buyer[0]"])


def job_stream(given: Conditions, workers: int, work: float, overhead: float, jobs: int) -> tuple[Json, float, float, float]:
    """The owner of a stream of fork-join jobs, its duration, and the service time and unqueued latency of a job."""
    width = given.random.choice([2, 6])
    works = [work / 2, *[work] * width, work / 4]
    graph = [{"work": f"{round(each * 1000)}Mf", "after": after}
             for each, after in zip(works, [[], *[[0]] * width, list(range(1, width + 1))])]
    service = (sum(works) + len(works) * overhead) / workers
    every = service / given.load
    owner = {"group": "owner", "count": 1, "stack": ["job_owner"], "job_owner": {"members": "node", "job": {"graph": graph}},
             "workload": poisson(every, jobs * every)}
    unqueued = works[0] + works[-1] + 2 * overhead + math.ceil(width / workers) * (work + overhead) + 2 * given.delay
    return owner, jobs * every, service, unqueued


def hierarchy(given: Conditions) -> System:
    """Bottleneck: the workers, which are all members but the root. A task holds one for its work and a round trip."""
    n = given.random.choice([5, 9])
    owner, duration, service, unqueued = job_stream(given, n - 1, 0.5, 2 * given.delay, 200)
    agents = [{"group": "node", "count": n, "stack": ["hierarchy_member"]}, owner]
    return System(f"{n} members, jobs of {len(owner['job_owner']['job']['graph'])} tasks", agents, "jobs", ["tree", "role_holder"],
                  "completion", duration, service, unqueued, 2, [f"node[{n - 1}]", "node[leader]"])


def pipeline(given: Conditions) -> System:
    """Bottleneck: four leaders, each of which sells one task at a time to six contractors."""
    mechanism, board = given.random.choice(["contract_net", "confirmed_contract_net"]), given.random.choice([None, "pbft", "raft"])
    owner, duration, service, unqueued = job_stream(given, 4, 2, 0.1 + (14 if board else 9) * given.delay, 60)
    agents = [{"group": "node", "count": 5, "stack": ["auctioned", "hierarchy_member"],
               "auctioned": {"auctioneer": {"bidders": "contractor", "mechanism": mechanism}}},
              {"group": "contractor", "count": 6, "stack": ["bidder"]}]
    checks, victims = ["role_holder", "auction_holders", "auction_payments"], ["node[4]", "node[leader]", "contractor[1]"]
    if board:
        for group in agents:
            group["stack"].insert(0, "committed")
            group["committed"] = {"messages": ["award"], "consensus_client": {"replicas": "board"}}
        agents.append({"group": "board", "count": 4, "stack": [board]})
        checks, victims = [*checks, "agreement", "commitment"], [*victims, "board[leader]"]
    return System(f"{mechanism}, {board or 'no'} board, jobs of {len(owner['job_owner']['job']['graph'])} tasks", [*agents, owner],
                  "jobs", checks, "completion", duration, service, unqueued, CONTRACT, victims)


def models(given: Conditions) -> System:
    """Bottleneck: the provider's limit on requests or on output tokens per minute."""
    turns, calls = given.random.choice([1, 3]), given.random.choice([60, 500])
    limit = given.random.choice(["requests", "output_tokens"])
    service = 60 * turns / calls
    every = service / given.load
    provider = {"limits": {limit: calls * (1 if limit == "requests" else 200)},
                "models": [{"name": "model", "first_token": "500ms", "per_token": "10ms"}]}
    tokens = {"turns": turns, "input_tokens": 2000, "output_tokens": {"mean": 200, "distribution": "uniform"}}
    agents = [{"group": "node", "count": 1, "stack": ["model_provider"], "model_provider": provider},
              {"group": "user", "count": 4, "stack": ["model_client"],
               "model_client": {"calls": tokens, "caller": {"provider": "node"}}, "workload": poisson(4 * every, 1500 * every)}]
    return System(f"{turns} turns, {calls} calls a minute by {limit}", agents, "model_requests",
                  ["model_limits", "model_accounting"], "model_progress", 1500 * every, service,
                  turns * (2.5 + 2 * given.delay), 600, ["node[0]", "user[1]"])


FAMILIES = {family.__name__: family for family in (consensus, delivery, gossip, auction, hierarchy, pipeline, models)}
