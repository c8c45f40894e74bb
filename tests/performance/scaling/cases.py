"""The scenarios of scaling.py. Every protocol, layer, behaviour, link rule and checker must occur in at least one.

A case maps a number of agents and a length factor to a scenario. Its smaller runs should take about 40 ms beyond start-up,
and its larger size should have 5 to 10 times as many events. A behaviour applies to a tenth of its group, so that the
number of faulty agents grows too.
"""

import dataclasses
import pathlib
from collections.abc import Callable

NODE = str(pathlib.Path(__file__).resolve().parents[2] / "programs" / "node.py")


def as_users_write(scenario: dict) -> dict:
    """The scenario with a derived end, if it can have one."""
    endless = any(fault.get("behaviour") == "churn" and "until" not in fault for fault in scenario["faults"])
    needs_end = endless or any("program" in each for each in scenario["agents"])
    return {key: value for key, value in scenario.items() if key != "stop_at" or needs_end}


@dataclasses.dataclass(frozen=True)
class Case:
    scenario: Callable[[int, int], dict]
    sizes: tuple[int, int]
    long: tuple[int, int] | None = None  # size and length of the shorter run, if not the smaller size and 1

    def pairs(self) -> dict[str, tuple[dict, dict]]:
        """The smaller and the larger scenario, by dimension."""
        size, length = self.long or (self.sizes[0], 1)
        return {"size": (as_users_write(self.scenario(self.sizes[0], 1)), as_users_write(self.scenario(self.sizes[1], 1))),
                "length": (self.scenario(size, length), self.scenario(size, 10 * length))}


CASES: dict[str, Case] = {}

# Growth that the problem itself causes, by case and dimension. docs/performance.md states each of these limits.
INHERENT: dict[tuple[str, str], str] = {
    ("delivery/causal_matrix", "size"): "Up to 32 agents, the header of a unicast has an entry for each pair.",
    ("auction/cbba_stream", "size"): "Every message lists all unfinished tasks and all agents.",
    ("membership/false_suspicion", "size"): "With more accusers, each message has more updates, and 2.5 times the bytes.",
    ("engine/flow", "size"): "SimGrid visits the other flows whenever one ends.",
    **{(f"auction/{name}", "length"): "Without a workload, a longer run has more tasks, and every message lists them all."
       for name in ("cbba", "phantom_winner", "stale_stamp")},
}


def components(scenario: dict) -> set[tuple[str, str]]:
    """Kind and name of everything that a scenario uses. Layers count as protocols."""
    used = {("checker", check if isinstance(check, str) else next(iter(check))) for check in scenario["checks"]}
    used |= {(kind, fault[kind]) for fault in scenario["faults"] for kind in ("behaviour", "link") if kind in fault}
    return used | {("protocol", name) for each in scenario["agents"] for name in each.get("stack", [each.get("speaks")])}


def group(name: str, count: int, *stack: str, **options: object) -> dict:
    return {"group": name, "count": count, "stack": list(stack), "handling": "2us", **options}


def workload(requests: int, every_ms: int, **more: object) -> dict:
    return {"requests": requests, "every": f"{every_ms}ms", **more}


def world(agents: list[dict], stop_ms: int, checks: list, faults: tuple[dict, ...] = (), spread: str = "100ns") -> dict:
    hosts = sum(each["count"] for each in agents)
    return {"seed": 1, "platform": {"star": {"hosts": hosts, "latency": "500us", "spread": spread}},
            "crypto": {"signatures": "modelled", "sign": "20us", "verify": "50us"}, "agents": agents, "faults": list(faults),
            "stop_at": f"{stop_ms}ms", "checks": checks}


IDLE = world([group("peer", 2, "traffic")], 1, [])
LOSSY = ({"link": "loss", "probability": "2%"}, {"link": "reorder", "probability": "20%", "spread": "5ms"})


def tenth(name: str, count: int, first: int = 1) -> list[str]:
    return [f"{name}[{rank}]" for rank in range(first, count, 10)]


def with_disks(scenario: dict) -> dict:
    """Gives the first group a disk."""
    first, *others = scenario["agents"]
    return {**scenario, "agents": [{**first, "disk": {"sync": "1ms"}}, *others]}


def add_fault(name: str, base: str, fault: Callable[[int, int], dict]) -> None:
    """Adds the case `base` with one more fault, which may depend on the size and the length."""
    def scenario(size: int, length: int) -> dict:
        made = CASES[base].scenario(size, length)
        return {**made, "faults": made["faults"] + [fault(size, length)]}
    CASES[name] = dataclasses.replace(CASES[base], scenario=scenario)


def add_behaviours(family: str, base: str, of: str, behaviours: dict[str, dict], first: int = 1) -> None:
    """Adds a case for each behaviour, with its options, at a tenth of the group `of`."""
    for name, options in behaviours.items():
        add_fault(f"{family}/{name}", base,
                  lambda size, _, name=name, options=options: {"behaviour": name, "agents": tenth(of, size, first), **options})


# Consensus

def with_stake(scenario: Callable[[int, int], dict]) -> Callable[[int, int], dict]:
    def staked(size: int, length: int) -> dict:
        content = scenario(size, length)
        content["agents"][0]["stake"] = {"distribution": "uniform"}
        return content
    return staked


def with_change(make: Callable[[int, int], dict]) -> Callable[[int, int], dict]:
    def changing(size: int, length: int) -> dict:
        content = make(size, length)
        change = {"at": "450ms", "add": f"replica[{size - 1}]", "remove": "replica[0]"}
        content["agents"][0] |= {"members": f"replica[0..{size - 2}]", "changes": [change]}
        content["checks"] = [*content["checks"], "configuration"]
        return content
    return changing


def consensus(protocol: str, requests: int, **options: object) -> Callable[[int, int], dict]:
    checks = ["agreement", "validity", "integrity", "total_order", "certificates", "accountability", "belief", "progress",
              "deadlock", "durability"] + (["catch_up"] if protocol == "raft" else ["forensics"])
    checks += ["nullification"] if protocol == "simplex" else []
    return lambda size, length: world(
        [group("replica", size, protocol, **{protocol: options}),
         group("client", 2, "consensus_client", workload=workload(requests * length, 100, payload="100B"))],
        100 * requests * length + 5000, checks)


def bundling(size: int, length: int) -> dict:
    content = consensus("hotstuff", 10)(size, length)
    content["agents"][1] |= {"consensus_client": {"bundle": {}}, "workload": workload(1000 * length, 1, payload="100B")}
    return content


def mempool(size: int, length: int) -> dict:
    content = consensus("hotstuff", 10)(size, length)
    content["agents"][1] |= {"count": size, "consensus_client": {"mempool": True},
                             "workload": workload(100 * length, 10, payload="100B")}
    return {**content, "checks": [*content["checks"], "availability"]}


def judging_board(size: int, length: int, listed: int = 16) -> dict:
    """The clients repeat their list of proposals until the workload ends."""
    content = consensus("pbft", 16, context={"facts": {"risk": 0}})(size, length)
    proposals = [{"name": f"plan{number}", "facts": {"risk": number % 2}} for number in range(listed)]
    content["agents"][1]["consensus_client"] = {"proposals": proposals}
    return {**content, "checks": [*content["checks"], "external_validity", "justified_refusal"]}


CASES["consensus/pbft"] = Case(consensus("pbft", 8), (40, 120), (7, 12))
CASES["consensus/simplex"] = Case(consensus("simplex", 8), (30, 90), (7, 12))
CASES["consensus/tendermint"] = Case(consensus("tendermint", 8), (40, 120), (7, 12))
CASES["consensus/mysticeti"] = Case(consensus("mysticeti", 4), (12, 24), (7, 12))
CASES["consensus/hotstuff"] = Case(consensus("hotstuff", 10), (80, 640), (7, 15))
CASES["consensus/raft"] = Case(consensus("raft", 20), (100, 800), (7, 20))
# scaling.py demands a case for every protocol, so each new one with clients gets the faults below too.
WITH_CLIENTS = [name.removeprefix("consensus/") for name in CASES if name.startswith("consensus/")]
CASES["consensus/bundles"] = Case(bundling, (80, 640), (7, 15))
CASES["consensus/mempool"] = Case(mempool, (20, 60), (7, 15))
CASES["consensus/tendermint_stake"] = Case(with_stake(consensus("tendermint", 8)), (40, 120), (7, 12))
CASES["consensus/hotstuff_stake"] = Case(with_stake(consensus("hotstuff", 10)), (80, 640), (7, 15))
CASES["consensus/tendermint_change"] = Case(with_change(consensus("tendermint", 8)), (40, 120), (7, 12))
CASES["consensus/raft_change"] = Case(with_change(consensus("raft", 20)), (100, 800), (7, 20))
CASES["consensus/repeated_proposals"] = Case(judging_board, (40, 120), (7, 12))
CASES["consensus/proposals"] = Case(lambda size, length: judging_board(size, length, 16 * length), (40, 120), (7, 12))
CASES["consensus/bracha"] = Case(
    lambda size, length: world([group("member", size, "bracha", workload=workload(4 * length, 500))], 2000 * length + 5000,
                               ["reliable_broadcast"]), (25, 50), (7, 25))
for each in WITH_CLIENTS:
    add_fault(f"consensus/{each}_lossy", f"consensus/{each}", lambda *_: LOSSY[0])
    add_fault(f"consensus/{each}_leader_crash", f"consensus/{each}",
              lambda *_: {"behaviour": "crash", "agents": "replica[leader]", "at": "450ms"})
add_behaviours("consensus", "consensus/pbft", "replica", first=0, behaviours={
    "collude": {}, "hidden_lock": {"confidant": "replica[1]"}, "impatient": {"factor": 1000},
    "late_votes": {}, "starve": {"victims": ["replica[3]"]}, "two_faced": {}, "withhold_votes": {}})
add_behaviours("consensus", "consensus/repeated_proposals", "replica", {"ignore_context": {}}, first=0)
add_behaviours("consensus", "consensus/pbft_leader_crash", "replica", {"forge_view_change": {}}, first=2)
add_behaviours("consensus", "consensus/tendermint", "replica", {"silent_views": {}})

# Behaviours and link rules of any family

add_behaviours("any", "consensus/pbft", "replica", {
    "corrupt_bytes": {}, "crash_recover": {"at": "300ms", "until": "600ms", "state": "lost"},
    "churn": {"up": "300ms", "down": "100ms", "until": "900ms"},
    "delay": {"by": "20ms", "spread": "20ms"}, "silent": {}, "slow": {"by": "200us"},
    "equivocate": {}, "forge_signature": {}, "omit": {"sends": "30%", "receives": "30%"}, "replay": {"probability": "30%"},
    "second_self": {"misses": [{"agents": ["replica[2]"]}], "tells": [{"agents": ["replica[3]"]}]},
    "isolate": {"from": "300ms", "until": "600ms"},
    "twins": {}, "withhold": {"when": {"role": "vote"}, "shown": {"role": "new_view"}}})
add_fault("any/pause", "consensus/pbft", lambda size, length: {
    "behaviour": "pause", "agents": tenth("replica", size), "from": "100ms", "until": f"{600 * length}ms"})
CASES["disk/raft"] = dataclasses.replace(CASES["consensus/raft"], scenario=lambda size, length: with_disks(
    CASES["consensus/raft"].scenario(size, length)))
add_behaviours("disk", "disk/raft", "replica", {
    fault: {"at": "300ms", "lasts": "300ms"} for fault in ("process_kill", "power_failure", "disk_stall")})
add_behaviours("disk", "disk/raft", "replica", {"disk_slow": {"factor": 5}})
for fault, settings in {"clock_drift": {"rate": 0.5, "from": "100ms"}, "clock_freeze": {"from": "100ms", "lasts": "300ms"},
                        "clock_error": {"speed": 0.9}, "clock_step": {"at": "100ms", "by": "-2s"}}.items():
    add_fault(f"any/{fault}", "consensus/pbft", lambda size, _, fault=fault, settings=settings: {
        "behaviour": fault, "agents": tenth("replica", size), **settings})
for rule, settings in {"bandwidth": {"limit": "100Mbps"}, "burst_loss": {"good": "500ms", "bad": "10ms"},
                       "duplicate": {"probability": "20%"}, "jitter": {"mean": "2ms"}, "slow": {"by": "5ms"}}.items():
    add_fault(f"link/{rule}", "consensus/pbft", lambda *_, rule=rule, settings=settings: {"link": rule, **settings})
add_fault("link/partition", "consensus/pbft", lambda size, length: {
    "link": "partition", "agents": tenth("replica", size), "from": "100ms", "until": f"{500 * length}ms"})


# The engine

def add_variant(name: str, base: str, changes: Callable[[int, int], dict], **sizes: tuple[int, int]) -> None:
    """Adds the case `base` with other top-level keys, and optionally with other sizes."""
    CASES[name] = dataclasses.replace(
        CASES[base], scenario=lambda size, length: {**CASES[base].scenario(size, length), **changes(size, length)}, **sizes)


add_variant("engine/outages", "consensus/pbft", lambda _, length: {"outages": [
    {"host": "host-3", "at": f"{10 * i + 7}ms", "until": f"{10 * i + 8}ms"} for i in range(80 * length)]})
add_variant("engine/shared_hosts", "consensus/pbft", lambda *_: {"platform": {"star": {"hosts": 5, "latency": "500us"}}})
add_variant("engine/shared_processors", "consensus/pbft", lambda *_: {"processors": "shared"})
add_variant("engine/regions", "consensus/pbft", lambda size, _: {"platform": {"regions": {
    "names": ["a", "b"], "hosts": size, "round_trips": [["1ms", "20ms"], ["20ms", "1ms"]]}}})
add_variant("engine/flow", "consensus/pbft", lambda *_: {"network": {"model": "flow"}}, sizes=(8, 20), long=(4, 12))


# Delivery

def delivery(layers: list[str], checks: list, requests: int, **traffic: object) -> Callable[[int, int], dict]:
    confirmed = {layers[0]: {"confirm": True}} if "sender_belief" in checks else {}
    return lambda size, length: world(
        [group("peer", size, *layers, "traffic", traffic={"pattern": "random", **traffic},
               workload=workload(requests * length, 20), **confirmed)],
        20 * requests * length + 10000, ["delivery_integrity", "bounded_buffers", *checks], LOSSY)


RELIABLE = ["no_duplication", "sender_belief", {"conservation": {"within": "9s"}}]
CASES["delivery/at_most_once"] = Case(delivery(["at_most_once"], ["no_duplication"], 500), (20, 160))
CASES["delivery/at_least_once"] = Case(delivery(["at_least_once"], RELIABLE[1:], 200), (20, 160))
CASES["delivery/fifo"] = Case(
    delivery(["exactly_once", "fifo"], [*RELIABLE, "fifo_order", "delivery_recovery"], 200), (20, 160), (5, 8))
CASES["delivery/fifo_alone"] = Case(delivery(["fifo"], ["no_duplication", "fifo_order"], 20, pattern="all"), (15, 45), (5, 15))
CASES["delivery/per_key"] = Case(delivery(["exactly_once", "per_key"], [*RELIABLE, "key_order"], 200, keys=8), (20, 160), (5, 8))
CASES["delivery/dag"] = Case(
    delivery(["exactly_once", "dag"], [*RELIABLE, "dependency_order"], 200, requires="50%"), (20, 160), (5, 8))
CASES["delivery/causal"] = Case(
    delivery(["exactly_once", "causal"], [*RELIABLE, "causal_order"], 20, answers="20%"), (128, 512), (5, 50))
CASES["delivery/causal_matrix"] = Case(delivery(["exactly_once", "causal"], RELIABLE, 100, answers="20%"), (8, 32), (5, 10))
CASES["delivery/causal_broadcast"] = Case(
    delivery(["exactly_once", "causal"], [*RELIABLE, "causal_order"], 20, pattern="all"), (15, 45))
CASES["delivery/conversations"] = Case(
    delivery(["exactly_once", "conversations"], RELIABLE, 200, conversations=4), (20, 160), (5, 8))
CASES["delivery/sequencer"] = Case(
    delivery(["exactly_once", "sequencer"], ["no_duplication", "common_order"], 20, pattern="all"), (15, 45), (5, 15))
CASES["delivery/atomic_broadcast"] = Case(
    delivery(["exactly_once", "atomic_broadcast"], ["no_duplication", "common_order"], 20, pattern="all"), (12, 32), (5, 10))
# The load does not grow with the group, so messages that no bundle needs are not hidden behind those that do.
CASES["delivery/atomic_broadcast_sparse"] = Case(
    lambda size, length: world([group("peer", size, "exactly_once", "atomic_broadcast", "traffic", traffic={"pattern": "all"},
                                      workload={"arrivals": "poisson", "rate": "10/s", "duration": f"{3 * length}s"})],
                               3000 * length + 1000, ["no_duplication", "common_order"], LOSSY), (25, 100))
add_behaviours("delivery", "delivery/fifo", "peer", {
    "early_ack": {}, "false_ack": {"probability": "50%"},
    "replay_late": {"after": 20}, "sequence_jump": {"probability": "5%"}, "slot_equivocation": {"probability": "20%"},
    "starve_window": {}, "withhold_acks": {}})
add_fault("delivery/nak_storm", "delivery/fifo_alone", lambda size, length: {
    "behaviour": "nak_storm", "agents": tenth("peer", size), "naks": 1, "until": f"{25 * length}ms"})
add_fault("delivery/restarts", "delivery/fifo", lambda size, _: {
    "behaviour": "crash_recover", "agents": tenth("peer", size), "at": "500ms", "until": "600ms", "state": "lost"})
add_behaviours("delivery", "delivery/restarts", "peer", {"epoch_rollback": {"by": "10s", "probability": "20%", "from": "700ms"}})
add_behaviours("delivery", "delivery/causal", "peer", {"clock_inflation": {}})
add_behaviours("delivery", "delivery/causal_broadcast", "peer", {"forged_dependency": {"probability": "20%"}})


# Auctions

def auction(mechanism: str, requests: int, checks: list, lot: Callable[[int], int] = lambda _: 1, every_ms: int = 500,
            **options: object) -> Callable[[int, int], dict]:
    task = {"name": "job", "operations": "50Mf", "reserve": 80}
    return lambda size, length: world(
        [group("auctioneer", 1, "auctioneer", auctioneer={"mechanism": mechanism, "lot": lot(size), "tasks": [task], **options},
               workload=workload(requests * length, every_ms)),
         group("bidder", size, "bidder", bidder={"capacity": 4, "cost_least": 10, "cost_most": 70})],
        every_ms * requests * length + 20000, ["auction_holders", "auction_progress", "auction_bids", "auction_payments", *checks])


def cbba(size: int, length: int) -> dict:
    """Without a workload, a longer run has more tasks."""
    return world([group("robot", size, "cbba", cbba={"tasks": 20 * length, "capacity": 2 * length})], 20000,
                 ["auction_holders", "cbba_bundles"])


def cbba_stream(size: int, length: int) -> dict:
    return world([group("robot", size, "cbba", cbba={"tasks": 0}, overlay={"random_regular": {"degree": 4}},
                        workload=workload(2 * length, 500))], 1000 * length + 20000, ["auction_holders", "cbba_bundles"])


CASES["auction/second_price"] = Case(auction("second_price", 8, ["auction_awards", "auction_trust"]), (100, 1000), (8, 8))
CASES["auction/contract_net"] = Case(auction("contract_net", 8, ["auction_awards"]), (100, 1000), (8, 8))
for each in ("auction_deletion", "auction_permutation", "auction_dominance"):
    CASES[f"auction/{each}"] = Case(auction("second_price", 3, [each]), (100, 1000), (8, 10))
CASES["auction/auction_optimum"] = Case(auction("vcg", 5, ["auction_optimum"], lambda _: 6), (50, 400), (8, 5))
CASES["auction/vcg"] = Case(auction("vcg", 5, [], lambda size: size // 2), (30, 90), (8, 5))
CASES["auction/vcg_dominance"] = Case(auction("vcg", 2, ["auction_dominance"], lambda size: size // 2), (12, 36))
CASES["auction/bertsekas"] = Case(
    auction("bertsekas", 5, ["auction_epsilon"], lambda size: size // 2, 6000, bid_window="5s", epsilon=0.5), (20, 60))
CASES["auction/cbba"] = Case(cbba, (50, 150))
CASES["auction/cbba_stream"] = Case(cbba_stream, (16, 48))
add_behaviours("auction", "auction/contract_net", "bidder", {
    "false_name": {}, "overclaim": {}, "shade_bids": {"factor": 1.5}, "shill": {}, "snipe": {}, "two_bids": {},
    "withdraw_bids": {}})
# These act only in a winner, and a tenth of the bidders often wins none of the eight auctions.
for each in ("below_specification", "no_show", "slow_roll"):
    add_fault(f"auction/{each}", "auction/contract_net",
              lambda size, _, name=each: {"behaviour": name, "agents": f"bidder[0..{size // 2 - 1}]"})
add_behaviours("auction", "auction/cbba", "robot", {"phantom_winner": {"tasks": 10, "winner": "robot[5]"}, "stale_stamp": {}})
# A ring of one member changes nothing, so it has a further one at every size.
add_fault("auction/ring", "auction/second_price",
          lambda size, _: {"behaviour": "ring", **dict.fromkeys(("agents", "members"), ["bidder[0]", *tenth("bidder", size)])})
add_fault("auction/whitewash", "auction/contract_net",
          lambda size, _: {"behaviour": "whitewash", "agents": tenth("bidder", size), "names": tenth("bidder", size)})
add_fault("auction/fake_second_price", "auction/second_price",
          lambda *_: {"behaviour": "fake_second_price", "agents": "auctioneer"})
add_fault("auction/selective_deadline", "auction/second_price",
          lambda size, _: {"behaviour": "selective_deadline", "agents": "auctioneer", "victims": tenth("bidder", size)})


# Hierarchies

def hierarchy(data: str, spread: str = "400ns", **options: object) -> Callable[[int, int], dict]:
    checks = ["tree", {"completion": {"within": "30s"}}, "assignment_certificate", "capacity", "prediction", "reorganisations",
              "role_holder", "supervision", "job_finality", "task_precedence"]
    # The root also simulates each job if the latencies differ by more than 1%. With the default spread, it does so at both sizes.
    return lambda size, length: world(
        [group("member", size, "hierarchy_member", hierarchy_member={"span": 5, **options}),
         group("owner", 1, "job_owner", workload=workload(2 * length, 3000),
               job_owner={"job": {"tasks": 6 * size, "layers": 3, "work": "100Mf", "spread": "50%", "bytes": data}})],
        6000 * length + 2000, checks, spread=spread)


def expiring_jobs(size: int, length: int) -> dict:
    content = hierarchy("1kB")(size, length)
    content["agents"][1]["job_owner"]["deadline"] = "300ms"
    return {**content, "checks": ["completion", "job_stop"]}


def jobs_with_memory(size: int, length: int) -> dict:
    content = hierarchy("1kB", memory="16GB")(size, length)
    content["platform"]["star"]["cores"] = 4
    content["agents"][1]["job_owner"]["job"]["memory"] = "6GB"
    return content


CASES["hierarchy/tree"] = Case(hierarchy("1kB"), (75, 300), (20, 2))
CASES["hierarchy/even_network"] = Case(hierarchy("1kB", spread="10ns"), (75, 300), (20, 2))
CASES["hierarchy/teams"] = Case(hierarchy("1kB", structure="teams", span=0), (75, 300), (20, 2))
CASES["hierarchy/deadline"] = Case(expiring_jobs, (75, 300), (20, 2))
CASES["hierarchy/data"] = Case(hierarchy("100kB"), (75, 300), (20, 2))
CASES["hierarchy/backfill"] = Case(hierarchy("1kB", scheduler="backfill", span=0), (75, 300), (20, 2))
CASES["hierarchy/elastic"] = Case(
    hierarchy("1kB", elastic={"least": 1, "start_up": "200ms", "keep_alive": "300ms"}, span=0), (75, 600), (20, 2))
CASES["hierarchy/memory"] = Case(jobs_with_memory, (75, 300), (20, 2))
for each in ("earliest_finish", "heft", "least_loaded", "shortest_job"):
    CASES[f"hierarchy/{each}"] = Case(hierarchy("1kB", scheduler=each), (75, 300), (20, 2))
add_behaviours("hierarchy", "hierarchy/tree", "member", {name: {} for name in (
    "claim_and_idle", "impersonate", "misreport", "over_claim", "report_twice", "stall")})
for each in ("delegate_in_cycles", "favour", "flip_flop", "hoard"):  # these need managers, which a tenth may not include
    add_fault(f"hierarchy/{each}", "hierarchy/tree",
              lambda size, _, name=each: {"behaviour": name, "agents": [f"member[{rank}]" for rank in range(size // 2, size, 3)]})


# Gossip

def gossip(layer: str) -> Callable[[int, int], dict]:
    return lambda size, length: world(
        [group("peer", size, layer, "gossip_peer", overlay={"random_regular": {"degree": 8}},
               gossip_peer={"messages": 4 * length, "publishers": 1})],
        4000 * length + 15000, [{"coverage": {"share": "90%"}}])


for each, smaller in {"flood": 2000, "forward_once": 2000, "push": 800, "pull": 400, "push_pull": 300, "rumour": 400,
                      "gossipsub": 500}.items():
    CASES[f"gossip/{each}"] = Case(gossip(each), (smaller, 8 * smaller))
add_behaviours("gossip", "gossip/push_pull", "peer", {"no_forward": {}, "advertise_only": {}})


# Coded dissemination

def coded(**options: object) -> Callable[[int, int], dict]:
    return lambda size, length: world(
        [group("peer", size, "coded", "gossip_peer", coded=options,
               gossip_peer={"messages": 10 * length, "publishers": 2, "every": "100ms", "payload": "60kB"})],
        1000 * length + 5000, ["coded_consistency"])


CASES["coded/each_member"] = Case(coded(), (80, 220))
CASES["coded/by_stake"] = Case(coded(relays="by_stake", merge=False), (50, 400))
add_fault("coded/repair", "coded/by_stake", lambda *_: {"link": "loss", "probability": "25%"})
add_behaviours("coded", "coded/each_member", "peer", {"two_roots": {}, "invalid_codeword": {}}, first=0)


# Voting among model agents

def voting(requesters: Callable[[int], int], voters: Callable[[int], int], replicas: int = 0,
           **options: object) -> Callable[[int, int], dict]:
    """The numbers of requesters and voters follow from the size. Without voters, `options` must give `samples`."""
    calls = {"input_tokens": 2000, "output_tokens": 200}
    client = {"consensus_client": {}} if replicas else {}
    model = {"name": "m", "first_token": {"mean": "1s"}, "per_token": "1ms", "accuracy": "80%", "common_wrong_answer": "50%"}

    def scenario(size: int, length: int) -> dict:
        asks = {"voters": "voter", **client} if voters(size) else {"calls": calls}
        groups = [group("provider", 1, "model_provider", model_provider={"models": [model]}),
                  group("user", requesters(size), "vote_requester", vote_requester={**asks, **options},
                        workload=workload(20 * length, 500)),
                  group("voter", voters(size), "model_voter", model_voter={"calls": calls, **client}),
                  group("replica", replicas, "vote_tally", "pbft")]
        return world([each for each in groups if each["count"]], 10_000 * length + 30_000,
                     ["result_support", {"result_accuracy": {"least": "1%"}}])
    return scenario


CASES["models/own_samples"] = Case(voting(lambda size: size, lambda _: 0, samples=5, early=True), (30, 240))
CASES["models/voters"] = Case(voting(lambda _: 1, lambda size: size, rule="plurality"), (100, 800))
CASES["models/vote_tally"] = Case(voting(lambda size: size, lambda size: 5 * size, replicas=4, samples=5), (3, 24))
add_behaviours("models", "models/voters", "voter", {"wrong_answer": {"answer": "own"}})


# Membership

def membership(*stack: str) -> Callable[[int, int], dict]:
    return lambda size, length: world(
        [group("member", size, *stack)], 40_000 * length, ["failure_detection", "membership_accuracy"],
        ({"behaviour": "churn", "agents": "member[2..9]", "up": "20s", "down": "20s", "state": "lost"},))


CASES["membership/swim"] = Case(membership("swim"), (100, 600))
CASES["membership/swim_layer"] = Case(membership("swim_layer", "traffic"), (100, 600))
add_behaviours("membership", "membership/swim", "member", {"false_suspicion": {"every": "20s"}}, first=10)


# Language models

def model_calls(size: int, length: int) -> dict:
    """The rate limit refuses many calls, and some time out."""
    model = {"name": "m", "first_token": {"mean": "500ms"}, "prices": {"input": 3, "output": 15}, "accuracy": "80%"}
    provider = {"models": [model], "limits": {"requests": size, "per": "1s", "concurrency": size}, "spending_limit": 10_000}
    client = {"caller": {"timeout": "2s", "budget": 100}, "calls": {"turns": 2, "input_tokens": 1000, "output_tokens": 100}}
    return world([group("provider", 1, "model_provider", model_provider=provider),
                  group("user", size, "model_client", model_client=client, workload=workload(20 * length, 1000))],
                 20_000 * length + 20_000, ["model_limits", "model_budgets", "model_accounting", "model_progress"], LOSSY)


def with_provider(content: dict, *checks: str) -> dict:
    model = {"name": "m", "first_token": {"mean": "100ms"}, "prices": {"input": 3, "output": 15}, "accuracy": "80%",
             "correlation": 0}
    groups = [*content["agents"], group("provider", 1, "model_provider", model_provider={"models": [model]})]
    return {**content, "agents": groups, "checks": [*content["checks"], "model_accounting", *checks]}


def model_jobs(size: int, length: int) -> dict:
    calls = {"input_tokens": 1000, "output_tokens": 100}
    job = {"tasks": 3 * size, "layers": 3, "calls": {**calls, "turns": 2}, "review": {"calls": calls}, "attempts": 20,
           "budget": 10_000}
    return with_provider(world(
        [group("member", size, "hierarchy_member", hierarchy_member={"span": 5, "caller": {}, "delegation_tokens": 50}),
         group("owner", 1, "job_owner", workload=workload(2 * length, 5000), job_owner={"job": job})],
        10_000 * length + 10_000, ["completion", "prediction"]), "model_budgets", "result_support")


def model_bidders(size: int, length: int) -> dict:
    task = {"reserve": 1, "calls": {"turns": 2, "input_tokens": {"mean": 1000}, "output_tokens": 100}}
    return with_provider(world(
        [group("auctioneer", 1, "auctioneer", auctioneer={"mechanism": "second_price", "tasks": [task]},
               workload=workload(8 * length, 500)),
         group("bidder", size, "bidder", bidder={"capacity": 4, "caller": {}})],
        4000 * length + 20_000, ["auction_holders", "auction_progress", "auction_awards", "auction_payments"]))


CASES["models/calls"] = Case(model_calls, (100, 700))
add_fault("models/server_errors", "models/calls",
          lambda *_: {"behaviour": "server_errors", "agents": "provider", "probability": "20%"})
add_fault("models/stalled_replies", "models/calls",
          lambda *_: {"behaviour": "stalled_replies", "agents": "provider", "probability": "20%", "by": "1s"})
CASES["models/jobs"] = Case(model_jobs, (40, 240), (15, 2))
CASES["models/bidders"] = Case(model_bidders, (100, 1000), (8, 8))


# The pipeline of all families

def pipeline(size: int, length: int) -> dict:
    layers = ("exactly_once", "fifo", "witness")
    committed = {"messages": ["award"], "consensus_client": {"replicas": "board"}}
    return world(
        [group("owner", 1, *layers, "job_owner", job_owner={"job": {"tasks": 12, "layers": 3, "work": "100Mf"}},
               workload=workload(2 * length, 4000)),
         group("member", 7, *layers, "committed", "auctioned", "hierarchy_member", committed=committed,
               hierarchy_member={"span": 2, "speed": "500Mf", "task_timeout": "2s"},
               auctioned={"auctioneer": {"bidders": "contractor", "bid_window": "50ms",
                                         "answer_within": "500ms", "grace": "200ms"}}),
         group("contractor", size, *layers, "committed", "bidder", committed=committed, bidder={"capacity": 3}),
         group("board", 4, *layers, "pbft")],
        8000 * length + 2000, ["completion", "auction_awards", "agreement", "commitment", "delivery_integrity", "no_duplication"])


CASES["pipeline/pipeline"] = Case(pipeline, (40, 400))
add_fault("pipeline/renege", "pipeline/pipeline",
          lambda *_: {"behaviour": "renege", "agents": "member[5]", "kinds": ["award"], "fields": ["payment"]})


# External programs. Most of the time is the program's, so these cases show only steep growth in a checker.

def programs(name: str, checker: str) -> Callable[[int, int], dict]:
    """The size is the number of clients. Each sends as many operations whatever their number is."""
    return lambda size, length: world(
        [{"group": "n", "count": 1, "program": [NODE, name], "speaks": "maelstrom"},
         group("lin-kv", 1, "maelstrom_kv"), group("lin-tso", 1, "maelstrom_tso"),
         group("c", size, "maelstrom_client", maelstrom_client={
             "workload": name, "rate": (8 if name.startswith("txn") else 25) * size, "calm": "1s",
             "time_limit": f"{2 * length}s"})],
        2000 * length + 8000, ["programs", "operations", checker])


for each, checker_of_each in {"echo": "echoes", "unique-ids": "unique_ids", "g-set": "set_full", "pn-counter": "counter",
                              "lin-kv": "linearizable", "kafka": "logs", "txn-list-append": "transactions"}.items():
    CASES[f"maelstrom/{each}"] = Case(programs(each, checker_of_each), (4, 20))
add_fault("maelstrom/leave_out", "maelstrom/lin-kv",
          lambda *_: {"behaviour": "leave_out", "agents": "n", "fields": ["value"], "probability": "1%"})
