"""Systems whose capacity follows from their links, their processors and their pattern of messages. None sets a tuning option."""

import dataclasses
import functools
import math
from random import Random
from typing import Callable

from draft import Json

BANDWIDTH = 10e6  # bits per second; slow links and processors keep the runs short
OVERHEAD = 150  # bytes of a header, a signature and a few fields
MESSAGE_DELAYS = {"pbft": 5, "hotstuff": 9, "tendermint": 5, "simplex": 5, "mysticeti": 6, "raft": 4}
ROTATING = ("hotstuff", "tendermint", "simplex")
MECHANISMS = ("contract_net", "confirmed_contract_net", "first_price", "second_price", "first_score", "second_score", "vcg",
              "bertsekas")
SERVERS, USER = r"server\[\d+\]'s", r"user\[0\]'s"  # patterns for the owner of a resource


@dataclasses.dataclass
class System:
    title: str
    servers: Json  # the group `server`
    users: Json  # the group that gets the workload
    kind: str  # of its work
    costs: dict[str, float]  # seconds per unit of work, by a pattern for the name of the resource
    unqueued: float  # the latency of a unit that meets no queue
    crash: Json
    duration: float  # of the offers at half of the capacity
    payload: int = 0
    remaining: float = 1  # the share of the capacity after the crash

    def capacity(self) -> float:
        return 1 / max(self.costs.values())

    def bottlenecks(self) -> list[str]:
        """The resources that twice the capacity overloads."""
        return [name for name, cost in self.costs.items() if 2 * cost * self.capacity() > 1]

    def discovery(self) -> float:
        """Each client learns of a server's permanent crash by one retry, of at most 1 s. Rare senders do so until the end."""
        units_per_client = self.capacity() / 2 * self.duration / self.users["count"]
        return 1 if "lasts" not in self.crash and units_per_client < self.servers["count"] else 0


def transmission(payload: int) -> float:
    return (payload + OVERHEAD) * 8 / BANDWIDTH


def consensus(protocol: str, random: Random, delay: float, clients: int) -> System:
    """Batches share their votes, so only the messages of each request count."""
    n = random.choice([4, 7])
    payload, handling = random.choice([(8000, 0), (100, 0.004)])
    copy = transmission(payload)
    costs = {f"{SERVERS} message handling": handling, f"{USER} uplink": copy * (n if protocol in ROTATING else 1) / clients}
    if protocol == "mysticeti":  # each replica takes a share of the requests from clients, and receives the others in blocks
        costs |= {f"{SERVERS} message handling": handling / n, f"{SERVERS} (up|down)link": copy,
                  f"{USER} downlink": n * transmission(0) / clients}
    else:
        costs["the uplink of each leader" if protocol in ROTATING else f"{SERVERS} uplink"] = (n - 1) * copy
    # A leader that rotates and stays down costs timeouts in each of its turns, so the capacity would be another one.
    crash = {"behaviour": "crash_recover", "lasts": "2s"} if protocol in ROTATING else {"behaviour": "crash"}
    return System(f"{n} replicas, {'slow processors' if handling else 'large requests'}",
                  {"count": n, "stack": [protocol], "handling": f"{handling * 1000:g}ms"},
                  {"count": clients, "stack": ["consensus_client"]}, "requests", costs,
                  MESSAGE_DELAYS[protocol] * (delay + n * handling) + 2 * n * copy,
                  {**crash, "agents": "server[0]" if protocol == "mysticeti" else "server[leader]"},
                  20 if protocol == "mysticeti" else 60, payload, (n - 1) / n if protocol == "mysticeti" else 1)


def market(mechanism: str, random: Random, delay: float, _clients: int) -> System:
    """A task holds its bidder from the bid to the result. Binding bids also hold all idle bidders for two exchanges, or for
    many rounds, so the tasks are long enough for the bidders to be the limit."""
    n = random.choice([8, 20])
    exchange = 2 * delay + n * transmission(OVERHEAD)
    work = math.ceil(2 * n * exchange * (12 if mechanism == "bertsekas" else 2))
    options = {"mechanism": mechanism, "tasks": [{"operations": f"{work}Gf", "reserve": 1000 * work}], "busy_wait": "24h"}
    if mechanism.endswith("_score"):
        options |= {"scoring": "quasi_linear", "criteria": [{"of": "cost", "unit": "EUR", "better": "lower", "weight": 0.5},
                                                            {"of": "quality", "unit": "share", "weight": 0.5, "worth": 20}]}
    held = work + 4 * delay
    return System(f"{n} bidders, tasks of {work} s", {"count": n, "stack": ["bidder"]},
                  {"count": 1, "stack": ["auctioneer"], "auctioneer": options}, "auctioned_tasks", {f"{SERVERS} CPU": held / n},
                  held, {"behaviour": "crash", "agents": "server[1]"}, 40 * work)


def hierarchy(random: Random, delay: float, clients: int) -> System:
    """All members but the root work, and a task holds one for its work and a round trip."""
    n, tasks = random.choice([6, 9]), random.choice([2, 4])
    held = 1 + 2 * delay
    return System(f"{n} members, jobs of {tasks} tasks", {"count": n, "stack": ["hierarchy_member"]},
                  {"count": clients, "stack": ["job_owner"], "job_owner": {"job": {"tasks": tasks, "layers": 1, "work": "1Gf"}}},
                  "jobs", {f"{SERVERS} CPU": tasks * held / (n - 1)}, held + 2 * delay,
                  {"behaviour": "crash", "agents": random.choice(["server[leader]", f"server[{n - 1}]"])}, 320)


def delivery(random: Random, delay: float, clients: int) -> System:
    """All messages go to one receiver, which must return after its crash."""
    stack = [*random.choice([["at_least_once"], ["exactly_once"], ["exactly_once", "fifo"]]), "traffic"]
    payload, handling = random.choice([(8000, 0), (100, 0.004)])
    copy = transmission(payload)
    return System(f"{' and '.join(stack[:-1])}, {'a slow processor' if handling else 'large messages'}",
                  {"count": 1, "stack": stack, "handling": f"{handling * 1000:g}ms"},
                  {"count": clients, "stack": stack, "traffic": {"to": "server"}}, "messages",
                  {f"{SERVERS} downlink": copy, f"{USER} uplink": copy / clients, f"{SERVERS} message handling": handling},
                  delay + copy + handling, {"behaviour": "crash_recover", "agents": "server", "lasts": "2s"}, 60, payload)


SYSTEMS: dict[str, Callable[[Random, float, int], System]] = {
    **{protocol: functools.partial(consensus, protocol) for protocol in MESSAGE_DELAYS},
    "hierarchy": hierarchy, "delivery": delivery,
    **{mechanism: functools.partial(market, mechanism) for mechanism in MECHANISMS}}
