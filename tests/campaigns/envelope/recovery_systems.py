"""One system of a given size for each family and the pipeline, with the capacity that theory gives it."""

import dataclasses
import math
from typing import Any

from degraded import PROTOCOLS
from draft import Json
from sustained_systems import Conditions, duration_of

BID_WINDOW = 0.1
PROBATION = 30  # seconds for which a hierarchy gives a dismissed member no place


@dataclasses.dataclass
class Service:
    """The group `user` offers the work, and faults apply to `node`. Times are in seconds."""
    title: str
    agents: list[Json]
    kind: str  # of its work in the ledger
    checks: list[str]
    service: float  # for which one request occupies the bottleneck
    unqueued: float  # estimated latency of a request that finds no queue
    timeout: float  # the plain default that repairs a fault
    payload: int = 0  # bytes
    hang: str = "pause"  # the behaviour of a hung node
    probation: float = 0  # for which a hung node may be left out
    has_workers: bool = False  # nodes can replace each other, and may lose their state
    electors: int = 0  # the first nodes, which are more than workers


def group(name: str, count: int, *stack: str, **settings: Any) -> Json:
    return {"group": name, "count": count, "stack": list(stack), **settings}


def consensus(given: Conditions, n: int, deadlines: bool) -> Service:
    """Bottleneck: the link on which a proposer sends each request to the others. Large groups need linear protocols."""
    protocol = given.random.choice([each.name for each in PROTOCOLS] if n <= 10 else ["raft", "hotstuff"] if n <= 30 else ["raft"])
    service = 0.1 if n <= 100 else 0.25
    payload = int(service * given.link(n - 1) / (n - 1))
    agents = [group("node", n, protocol), group("user", 2, "consensus_client", consensus_client={"replicas": "node"})]
    unqueued = (9 * given.delay + 2 * given.slow_start(payload) + 2 * service) / (1 - given.load)
    return Service(protocol, agents, "requests", ["agreement"], service, unqueued, 2 if protocol == "pbft" else 1, payload)


def delivery(given: Conditions, n: int, deadlines: bool) -> Service:
    """Bottleneck: the link on which one sender reaches all receivers."""
    orders = {"": "delivery_integrity", "fifo": "fifo_order", "per_key": "key_order", "causal": "causal_order"}
    order = given.random.choice(list(orders)[:2 if n > 100 else None])
    stack, service = ["exactly_once", *filter(None, [order]), "traffic"], 0.1 if n <= 100 else 0.5
    payload = int(service * given.link(n) / n)
    traffic = {"to": "node", "pattern": "all", **({"keys": 4} if order == "per_key" else {})}
    agents = [group("node", n, *stack),
              group("user", 1, *stack, traffic=traffic, exactly_once={"deadline": "4s"} if deadlines else {})]
    return Service(f"{order or 'no order'}{', deadlines' * deadlines}", agents, "messages", ["no_duplication", orders[order]],
                   service, given.delay + given.slow_start(payload) + service, 1, payload)


def auction(given: Conditions, n: int, deadlines: bool) -> Service:
    """Bottleneck: the bidders, or else the auctions, each of which may reserve all idle bidders."""
    mechanism = given.random.choice(["contract_net", "contract_net", "confirmed_contract_net", "second_price"])
    work, sale = given.random.choice([2, 5] if n <= 100 else [1]), max(BID_WINDOW, 4 * given.delay) + 4 * given.delay
    task = {"operations": f"{work}Gf", "spread": given.random.choice(["0%", "50%"])}
    patience = {"tasks": [task | {"due": f"{4 * work}s"}]} if deadlines else {"tasks": [task], "busy_wait": "1h"}
    agents = [group("node", n, "bidder"),
              group("user", 1, "auctioneer", auctioneer={"bidders": "node", "mechanism": mechanism, **patience})]
    return Service(f"{mechanism}{', deadlines' * deadlines}", agents, "auctioned_tasks", ["auction_holders", "auction_payments"],
                   max((work + 2 * sale) / n, sale), work + sale, 1.5 * work, has_workers=True)


def job_owner(tasks: int, layers: int, work: float, deadline: float) -> Json:
    options = {"members": "node", "job": {"tasks": tasks, "layers": layers, "work": f"{round(work * 1000)}Mf"}}
    return group("user", 1, "job_owner", job_owner=options | ({"deadline": duration_of(deadline)} if deadline else {}))


def hierarchy(given: Conditions, n: int, deadlines: bool) -> Service:
    """Bottleneck: the workers. Up to 2 * sqrt(n) - 2 members manage, and a task holds a worker for two round trips more."""
    structure, layers = given.random.choice(["tree", "tree", "teams", "hybrid"]), given.random.choice([1, 2])
    enforce = given.random.random() < 0.5
    work, tasks = 1, max(2, n // 5)
    held = work + 4 * given.delay
    unqueued = layers * held + 2 * given.delay
    agents = [group("node", n, "hierarchy_member", hierarchy_member={"structure": structure, "enforce_deadlines": enforce}),
              job_owner(tasks, layers, work, 4 * unqueued * deadlines)]
    return Service(f"{structure}{', deadlines' * deadlines}{', enforce_deadlines' * enforce}", agents, "jobs", ["role_holder"],
                   tasks * held / (n + 2 - 2 * math.sqrt(n)), unqueued, 2, hang="stall", probation=PROBATION * enforce,
                   has_workers=True, electors=3)


def pipeline(given: Conditions, n: int, deadlines: bool) -> Service:
    """Bottleneck: four sellers, each with one task at a time for `n` contractors. Faults apply to one of the two groups."""
    mechanism, board = given.random.choice(["contract_net", "confirmed_contract_net"]), given.random.choice([None, "pbft", "raft"])
    work, tasks, sale = 3, 2, max(BID_WINDOW, 4 * given.delay) + (10 if board else 5) * given.delay
    held = work + 3 * sale  # a call can collide with another seller's
    in_members = given.random.random() < 0.5
    members, contractors = ("node", "contractor") if in_members else ("member", "node")
    agents = [group(members, 5, "auctioned", "hierarchy_member",
                    auctioned={"auctioneer": {"bidders": contractors, "mechanism": mechanism}}),
              group(contractors, n, "bidder")]
    if board:
        for each in agents:
            each["stack"].insert(0, "committed")
            each["committed"] = {"messages": ["award"], "consensus_client": {"replicas": "board"}}
        agents.append(group("board", 4, board))
    owner = job_owner(tasks, 1, work, 4 * held * deadlines)
    owner["job_owner"]["members"] = members
    title = f"{mechanism}, {board or 'no'} board{', deadlines' * deadlines}, nodes are {'members' if in_members else 'contractors'}"
    return Service(title, [*agents, owner], "jobs", ["role_holder", "auction_holders", "auction_payments"], tasks * held / 4, held,
                   1.5 * work, hang="stall" if in_members else "pause", has_workers=True, electors=3 * in_members)


FAMILIES = {family.__name__: family for family in (consensus, delivery, auction, hierarchy, pipeline)}
