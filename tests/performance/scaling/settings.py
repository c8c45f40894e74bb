"""Finds ordinary settings that multiply the CPU time or the memory per event.

Each family has a plain scenario. It runs as it is, and then with one setting at a time. A setting is listed if an event
costs more than LIMIT times as much with it.
"""

import copy
from collections.abc import Callable

from cases import group, workload

LIMIT = 3.0

Setting = Callable[[dict], None]


def plain(agents: list[dict], checks: list, **more: object) -> dict:
    """The first group serves, and the last one offers the work."""
    hosts = sum(each["count"] for each in agents)
    end = more or {"stop_at": "1h", "stop_after_work": "1s"}
    return {"seed": 1, "platform": {"star": {"hosts": hosts, "latency": "2ms"}}, "agents": agents, "checks": checks, **end}


def replicated(protocol: str, replicas: int, requests: int) -> dict:
    return plain([group("replica", replicas, protocol), group("client", 1, "consensus_client", workload=workload(requests, 50))],
                 ["agreement", "progress"])


PLAIN = {
    "consensus": replicated("raft", 20, 800),
    "voting": replicated("pbft", 100, 40),
    "delivery": plain([group("peer", 30, "exactly_once", "fifo", "traffic", traffic={"pattern": "random"},
                             workload=workload(600, 20))], ["no_duplication", "fifo_order", "conservation"]),
    "auction": plain([group("bidder", 30, "bidder", bidder={"capacity": 4}),
                      group("seller", 1, "auctioneer", auctioneer={"tasks": [{"operations": "200Mf"}]},
                            workload=workload(300, 500))], ["auction_holders", "auction_progress"]),
    "hierarchy": plain([group("member", 30, "hierarchy_member"),
                        group("owner", 1, "job_owner", job_owner={"job": {"tasks": 60, "layers": 3, "work": "200Mf"}},
                              workload=workload(20, 2000))], ["tree", "completion"]),
    "gossip": plain([group("peer", 400, "gossipsub", "gossip_peer", overlay={"random_regular": {"degree": 8}},
                           gossip_peer={"messages": 25, "every": "200ms"})], ["coverage"], stop_at="12s"),
    "membership": plain([group("member", 300, "swim")], ["membership_accuracy"], stop_at="100s"),
    "models": plain([group("provider", 1, "model_provider", model_provider={"models": [{"name": "m", "per_token": "1ms"}]}),
                     group("user", 50, "model_client", model_client={"calls": {"input_tokens": 1000, "output_tokens": 200}},
                           workload=workload(300, 2000))], ["model_limits", "model_accounting"]),
}


def put(*changes: tuple[str, object]) -> Setting:
    """Sets each path, whose numbers are positions in lists."""
    def apply(scenario: dict) -> None:
        for path, value in changes:
            *parents, key = path.split(".")
            at = scenario
            for step in parents:
                at = at[int(step)] if isinstance(at, list) else at.setdefault(step, {})
            at[key] = value
    return apply


def at_one_server(**fault: object) -> Setting:
    def apply(scenario: dict) -> None:
        servers = scenario["agents"][0]
        scenario["faults"] = [{**fault, "agents": f"{servers['group']}[{servers['count'] - 1}]"}]
    return apply


def in_regions(scenario: dict) -> None:
    scenario["platform"] = {"regions": {"names": ["a", "b"], "hosts": scenario["platform"]["star"]["hosts"] // 2 + 1,
                                        "round_trips": [["4ms", "40ms"], ["40ms", "4ms"]]}}


COMMON: dict[str, Setting] = {
    "regions": in_regions,
    "shared_hosts": put(("platform.star.hosts", 8)),
    "shared_processors": put(("processors", "shared")),
    "tcp": put(("network.transport", "tcp")),
    "loss": put(("faults", [{"link": "loss", "probability": "1%"}])),
    "jitter": put(("faults", [{"link": "jitter", "mean": "1ms"}])),
    "outage": put(("outages", [{"host": "host-5", "at": "500ms", "until": "800ms"}])),
    "slow_agent": at_one_server(behaviour="slow", by="20ms"),
    "restart": at_one_server(behaviour="crash_recover", at="500ms", until="800ms"),
    "clock_drift": put(("agents.0.clock", {"drift": "100ppm"})),
    "time_series": put(("over_time", {"every": "1s"})),
}
DISK = put(("agents.0.disk", {"sync": "1ms"}))
PAYLOAD = put(("agents.-1.workload.payload", "20kB"))
OVERLOAD = put(("agents.-1.workload.every", "1ms"))
OWN: dict[str, dict[str, Setting]] = {
    "consensus": {"disk": DISK, "payload": PAYLOAD},
    "voting": {"disk": DISK, "payload": PAYLOAD},
    "delivery": {"disk": put(("agents.0.disk", {"sync": "1ms"}), ("agents.0.exactly_once.durable", True)), "payload": PAYLOAD},
    "auction": {"long_tasks": put(("agents.1.auctioneer.tasks.0.operations", "10Gf")), "overload": OVERLOAD,
                "deadline": put(("agents.1.auctioneer.tasks.0.within", "500ms")),
                "lots": put(("agents.1.auctioneer.lot", 10), ("agents.1.auctioneer.mechanism", "vcg"),
                            ("agents.1.workload.requests", 60))},
    "hierarchy": {"long_tasks": put(("agents.1.job_owner.job.work", "4Gf")), "overload": OVERLOAD,
                  "data": put(("agents.1.job_owner.job.bytes", "1MB")), "deadline": put(("agents.1.job_owner.deadline", "500ms")),
                  "wide_jobs": put(("platform.star.cores", 32), ("agents.0.hierarchy_member.all_cores", True),
                                   ("agents.1.job_owner.job.cores", 32))},
    "gossip": {"payload": put(("agents.0.gossip_peer.payload", "100kB"))},
    "membership": {},
    "models": {"limit": put(("agents.0.model_provider.limits", {"concurrency": 5}))},
}

# The settings that are expensive by their nature, each with its cause.
KNOWN: dict[str, str] = {
    **{f"voting/with_{name}": "Each vote takes a step, instead of being counted in a batch."
       for name in ("disk", "clock_drift", "shared_processors")},
    "voting/with_shared_hosts": "The agents of a host take short turns, so a batch has few votes.",
    "delivery/with_disk": "Writes and syncs take time, but do not count as events.",
    "auction/with_lots": "Each message has the bids for all tasks of its lot.",
    "hierarchy/with_overload": "The root simulates the open jobs to predict the makespan of each new one.",
}


def variants() -> dict[str, tuple[str, dict]]:
    """The family and the scenario, by the name `FAMILY/with_SETTING`."""
    found = {}
    for family, scenario in PLAIN.items():
        for name, setting in {**COMMON, **OWN[family]}.items():
            changed = copy.deepcopy(scenario)
            setting(changed)
            found[f"{family}/with_{name}"] = family, changed
    return found
