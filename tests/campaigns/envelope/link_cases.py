"""Random platforms, traffic and faults for links.py, each with the links and routes that its laws reckon with."""

import dataclasses
import itertools
import math
import random
from typing import Any, Callable, NamedTuple, Optional

Json = dict[str, Any]
TRANSFER_ABOVE_BYTES = 60_000
MODELS: dict[str, Json] = {
    "message": {}, "tcp": {"transport": "tcp"}, "flow": {"model": "flow"}, "lv08": {"model": "flow", "fluid": "LV08"},
    "transfers": {}}
RATES_BPS = [5e6, 10e6, 20e6, 50e6, 100e6, 100e6, 400e6, 1e9]


# Platforms, as the laws see them.

@dataclasses.dataclass(eq=False)
class Link:
    """One direction of a link, or both if it is half-duplex."""
    name: str
    bps: float
    latency_s: float
    limits: list[tuple[float, float, float]] = dataclasses.field(default_factory=list)  # Each has a start, an end and a rate.

    def base_name(self) -> str:
        """The name without the direction."""
        return self.name.split(" (")[0]

    def rate_at(self, time_s: float) -> float:
        return min([self.bps] + [bps for start_s, end_s, bps in self.limits if start_s <= time_s < end_s])

    def changes(self) -> list[float]:
        return sorted({time_s for limit in self.limits for time_s in limit[:2] if 0 < time_s < math.inf})

    def periods(self, start_s: float, end_s: float) -> list[tuple[float, float]]:
        """The length and the rate of each period of constant rate between two times."""
        times = [start_s, *(time_s for time_s in self.changes() if start_s < time_s < end_s), end_s]
        return [(later - earlier, self.rate_at(earlier)) for earlier, later in zip(times, times[1:])]

    def bits_between(self, start_s: float, end_s: float) -> float:
        return sum(length_s * bps for length_s, bps in self.periods(start_s, end_s))

    def peak_between(self, start_s: float, end_s: float) -> float:
        return max(bps for _, bps in self.periods(start_s, end_s))


class Duplex(NamedTuple):
    up: Link
    down: Link


def duplex(name: str, up_bps: float, down_bps: float, latency_s: float) -> Duplex:
    return Duplex(Link(f"{name} (up)", up_bps, latency_s), Link(f"{name} (down)", down_bps, latency_s))


class Outage(NamedTuple):
    """It affects either both directions of a link, or the host of an agent."""
    start_s: float
    end_s: float
    link: Optional[str] = None
    agent: Optional[int] = None


@dataclasses.dataclass
class Case:
    """Agent i is on `hosts[i]`. Two agents of one host have an empty route."""
    draw: random.Random
    groups: list[Json]
    scenario: Json = dataclasses.field(default_factory=dict)
    files: dict[str, str] = dataclasses.field(default_factory=dict)
    hosts: list[str] = dataclasses.field(default_factory=list)
    routes: dict[tuple[int, int], list[Link]] = dataclasses.field(default_factory=dict)
    outage: Optional[Outage] = None

    def size(self) -> int:
        return sum(group["count"] for group in self.groups)

    def members(self) -> list[tuple[Json, int]]:
        return [(group, rank) for group in self.groups for rank in range(group["count"])]

    def agents_of(self, name: str) -> list[int]:
        return [agent for agent, (group, _) in enumerate(self.members()) if group["group"] == name]

    def connect(self, route: Callable[[int, int], list[Link]]) -> None:
        self.routes = {pair: route(*pair) for pair in itertools.permutations(range(self.size()), 2)}


def rate(bps: float) -> str:
    return f"{round(bps)}bps"


def time(seconds: float) -> str:
    return f"{round(seconds * 1e6)}us"


def slow_period(draw: random.Random) -> tuple[float, float]:
    start_s = draw.choice([0, 0.05, 0.3, 1])
    return start_s, start_s + draw.choice([0.1, 0.5, 2])


def generated_access_links(case: Case, bps: float, latencies_s: list[float]) -> list[Duplex]:
    """Some groups get an `access_link`, and some agents a limit."""
    draw, links = case.draw, []
    for group in case.groups:
        up_bps, down_bps = bps, bps
        if draw.random() < 0.5:
            up_bps, down_bps = draw.choice(RATES_BPS), draw.choice(RATES_BPS)
            group["access_link"] = {"upload": rate(up_bps), "download": rate(down_bps)}
        links += [duplex(f"{group['group']}[{rank}]", up_bps, down_bps, latencies_s[len(links) + rank])
                  for rank in range(group["count"])]

    for agent in draw.sample(range(case.size()), draw.choice([0, 0, 1, 2])):
        group, rank = case.members()[agent]
        limit_bps = min(link.bps for link in links[agent]) / draw.choice([2, 4, 10])
        start_s, end_s = draw.choice([(0, math.inf), slow_period(draw)])
        period = {"from": time(start_s), "until": time(end_s)} if end_s < math.inf else {}
        fault = {"link": "bandwidth", "agents": f"{group['group']}[{rank}]", "limit": rate(limit_bps), **period}
        case.scenario.setdefault("faults", []).append(fault)
        for link in links[agent]:
            link.limits.append((start_s, end_s, limit_bps))
    return links


def sample_sites(case: Case) -> list[int]:
    """Returns a site for each agent. There are two or three, and none is empty."""
    count = case.draw.choice([2, 3])
    sites = [agent % count for agent in range(case.size())]
    return sorted(sites) if case.draw.random() < 0.5 else sites


def star(case: Case) -> None:
    bps, latency_s = case.draw.choice(RATES_BPS), case.draw.choice([50e-6, 1e-3, 10e-3])
    spread_s = case.draw.choice([0, 0, 0, 300e-6])
    access = generated_access_links(case, bps, [latency_s + agent * spread_s for agent in range(case.size())])

    case.scenario["platform"] = {"star": {
        "hosts": case.size(), "bandwidth": rate(bps), "latency": time(latency_s), "spread": time(spread_s)}}
    case.hosts = [f"host-{agent}" for agent in range(case.size())]
    case.connect(lambda a, b: [access[a].up, access[b].down])


def regions(case: Case) -> None:
    sites, bps, core_bps = sample_sites(case), case.draw.choice(RATES_BPS), case.draw.choice([10e6, 50e6, 200e6, 10e9, 10e9])
    names, inner_s = ["east", "west", "south"][:max(sites) + 1], 0.002
    access = generated_access_links(case, bps, [inner_s / 4] * case.size())

    trips_s = [[inner_s] * len(names) for _ in names]
    core = {}
    for a, b in itertools.combinations(range(len(names)), 2):
        trips_s[a][b] = trips_s[b][a] = case.draw.choice([0.01, 0.04, 0.1])
        core[a, b], core[b, a] = duplex(f"{names[a]}~{names[b]}", core_bps, core_bps, (trips_s[a][b] - inner_s) / 2)

    case.scenario["platform"] = {"regions": {
        "names": names, "sizes": [sites.count(site) for site in range(len(names))], "bandwidth": rate(bps),
        "core_bandwidth": rate(core_bps), "round_trips": [[time(trip_s) for trip_s in row] for row in trips_s]}}
    case.hosts = [f"{names[site]}-{sites[:agent].count(site)}" for agent, site in enumerate(sites)]
    case.connect(lambda a, b: [access[a].up, *([core[sites[a], sites[b]]] if sites[a] != sites[b] else []), access[b].down])


def connect_as_tree(case: Case, sites: list[int], access: list[Duplex], uplinks: list[Duplex]) -> None:
    def route(a: int, b: int) -> list[Link]:
        core = [uplinks[sites[a]].up, uplinks[sites[b]].down] if sites[a] != sites[b] else []
        return [access[a].up, *core, access[b].down]
    case.connect(route)


def cluster(case: Case) -> None:
    sites, bps, uplink_bps = sample_sites(case), case.draw.choice(RATES_BPS), case.draw.choice([20e6, 100e6, 400e6, 40e9])
    access = generated_access_links(case, bps, [10e-6] * case.size())
    uplinks = [duplex(f"rack-{site}", uplink_bps, uplink_bps, 20e-6) for site in range(max(sites) + 1)]

    case.scenario["platform"] = {"cluster": {
        "racks": len(uplinks), "hosts": case.size(), "bandwidth": rate(bps), "uplink_bandwidth": rate(uplink_bps)}}
    case.hosts = [f"rack-{site}-host-{sites[:agent].count(site)}" for agent, site in enumerate(sites)]
    connect_as_tree(case, sites, access, uplinks)


def file_link(case: Case, name: str, is_half_duplex: bool = False, has_profile: bool = False) -> Duplex:
    bps, latency_s = case.draw.choice(RATES_BPS), case.draw.choice([100e-6, 100e-6, 2e-3])
    if is_half_duplex:
        both = Link(name, bps, latency_s)
        return Duplex(both, both)

    link = duplex(name, bps, bps, latency_s)
    if has_profile:
        limit = (*slow_period(case.draw), bps / case.draw.choice([4, 20, 100]))
        case.files[f"{name}.txt"] = f"{limit[0]} {limit[2] / 8}\n{limit[1]} {bps / 8}\n"
        link.up.limits = link.down.limits = [limit]
    return link


def write_platform_file(case: Case, links: dict[str, Duplex]) -> None:
    case.hosts = [f"node-{agent}" for agent in range(case.size())]
    lines, mentions = [f'<host id="{host}" speed="1Gf"/>' for host in case.hosts], {}
    for name, (up, down) in links.items():
        profile = f' bandwidth_file="{name}.txt"' if up.limits else ""
        policy = "SHARED" if up is down else "SPLITDUPLEX"
        lines.append(f'<link id="{name}" bandwidth="{rate(up.bps)}" latency="{time(up.latency_s)}" '
                     f'sharing_policy="{policy}"{profile}/>')
        for link, direction in ((up, "UP"), (down, "DOWN")):
            mentions[link] = f'<link_ctn id="{name}"/>' if up is down else f'<link_ctn id="{name}" direction="{direction}"/>'

    for (a, b), route in case.routes.items():
        hops = "".join(mentions[link] for link in route)
        lines.append(f'<route src="node-{a}" dst="node-{b}" symmetrical="NO">{hops}</route>')

    case.scenario["platform"] = {"file": "platform.xml"}
    case.files["platform.xml"] = "\n".join([
        '<?xml version="1.0"?>', '<!DOCTYPE platform SYSTEM "https://simgrid.org/simgrid.dtd">', '<platform version="4.1">',
        '<zone id="world" routing="Full">', *lines, "</zone>", "</platform>", ""])


def tree(case: Case, is_half_duplex: bool = False) -> None:
    sites = sample_sites(case)
    names = [f"cable-{agent}" for agent in range(case.size())] + [f"trunk-{site}" for site in range(max(sites) + 1)]
    changing = case.draw.choice([None, case.draw.choice(names), names[-1]])
    links = {name: file_link(case, name, is_half_duplex, name == changing) for name in names}

    in_order = list(links.values())
    connect_as_tree(case, sites, in_order[:case.size()], in_order[case.size():])
    write_platform_file(case, links)


def mesh(case: Case) -> None:
    links = {f"cable-{a}-{b}": file_link(case, f"cable-{a}-{b}") for a, b in itertools.combinations(range(case.size()), 2)}
    case.connect(lambda a, b: [links[f"cable-{a}-{b}"].up if a < b else links[f"cable-{b}-{a}"].down])
    write_platform_file(case, links)


PLATFORMS: dict[str, Callable[[Case], None]] = {
    "star": star, "regions": regions, "cluster": cluster, "tree": tree, "duplex": lambda case: tree(case, True), "mesh": mesh}


# Traffic.

def traffic_groups(draw: random.Random) -> list[Json]:
    groups: list[Json] = [{"group": name, "count": draw.choice([1, 2, 3, 5]), "stack": ["traffic"]} for name in "abc"]
    for sender in groups[:draw.randint(1, 3)]:
        receiver = draw.choice([group for group in groups if group is not sender or sender["count"] > 1])
        sender["traffic"] = {"to": receiver["group"], "pattern": draw.choice(["all", "all", "turn", "random"])}

        copies = sender["count"] * (receiver["count"] if sender["traffic"]["pattern"] == "all" else 1)
        sender["workload"] = {
            "requests": draw.randint(2, max(2, min(16, 60 // copies))), "burst": draw.choice([1, 2, 4]),
            "every": time(draw.choice([0.001, 0.02, 0.3])), "start": time(draw.choice([0, 0, 0.2])),
            "payload": f"{draw.choice([2_000, 30_000, 200_000, 1_000_000])}B"}
        if draw.random() < 0.75:
            sender["workload"]["sizes"] = {"distribution": "lognormal", "shape": 1.5, "cap": "4MB"}
        if draw.random() < 0.3:
            sender["workload"]["arrivals"] = "poisson"
    return groups


def hierarchy_groups(draw: random.Random) -> list[Json]:
    """The tasks of a job form layers, and each needs one or two results of the layer before."""
    tasks: list[Json] = []
    before: list[str] = []
    for layer, width in enumerate([draw.choice([1, 1, 3]), draw.randint(2, 6), draw.choice([1, 3])]):
        names = [f"task-{layer}-{number}" for number in range(width)]
        for name in names:
            tasks.append({"name": name, "work": draw.choice(["20Mf", "300Mf", "1Gf"]),
                          "bytes": f"{draw.choice([200, 500, 1000, 2000])}kB",
                          "after": draw.sample(before, min(len(before), draw.randint(1, 2)))})
        before = names

    options = {"speculate": False, "rebalance": False, **draw.choice([{}, {"structure": "flat"}])}
    return [{"group": "member", "count": draw.randint(4, 8), "stack": ["hierarchy_member"], "hierarchy_member": options},
            {"group": "owner", "count": 1, "stack": ["job_owner"], "job_owner": {"job": {"graph": tasks}},
             "workload": {"requests": draw.choice([1, 2])}}]


# Disturbances.

def lose_messages(case: Case, model: str) -> None:
    case.scenario.setdefault("faults", []).append({"link": "loss", "probability": "1%" if model == "tcp" else "20%"})


def switch_off(case: Case, model: str) -> None:
    """Switches a host or a link off for a while. Each is part of a route that the first sender takes."""
    receivers = case.agents_of(case.groups[0]["traffic"]["to"])
    receiver = case.draw.choice([agent for agent in receivers if agent != 0])
    start_s = case.draw.choice([0.003, 0.05, 0.25])
    end_s = start_s + case.draw.choice([0.01, 0.2, 1])
    period = {"at": time(start_s), "until": time(end_s)}

    if case.draw.random() < 0.3:
        agent = case.draw.choice([0, receiver])
        case.outage = Outage(start_s, end_s, agent=agent)
        case.scenario["outages"] = [{"host": case.hosts[agent], **period}]
        return

    link = case.draw.choice(case.routes[0, receiver])
    case.outage = Outage(start_s, end_s, link=link.base_name())
    host_links = {f"{group['group']}[{rank}]": f"{host}.link" for (group, rank), host in zip(case.members(), case.hosts)}
    suffix = ".uplink" if "cluster" in case.scenario["platform"] else ""
    case.scenario["outages"] = [{"link": host_links.get(link.base_name(), link.base_name() + suffix), **period}]


def share_a_host(case: Case, model: str) -> None:
    """Moves the largest group to the host of its first agent, and takes its limits away. Its agents share that host's link."""
    name = max(case.groups, key=lambda group: group["count"])["group"]
    tenants, routes = case.agents_of(name), case.routes
    if "faults" in case.scenario:
        case.scenario["faults"] = [fault for fault in case.scenario["faults"] if not fault["agents"].startswith(name)]

    outsider = next(agent for agent in range(case.size()) if agent not in tenants)
    shared = Duplex(routes[tenants[0], outsider][0], routes[outsider, tenants[0]][-1])
    for link in shared:
        link.limits = []

    def route(a: int, b: int) -> list[Link]:
        if a in tenants and b in tenants:
            return []
        if a in tenants:
            return [shared.up, *routes[tenants[0], b][1:]]
        return [*routes[a, tenants[0]][:-1], shared.down] if b in tenants else routes[a, b]

    case.connect(route)
    for agent in tenants:
        case.hosts[agent] = case.hosts[tenants[0]]


DISTURBANCES: dict[str, Callable[[Case, str], None]] = {
    "none": lambda case, model: None, "loss": lose_messages, "outage": switch_off, "shared_host": share_a_host}


class Variant(NamedTuple):
    model: str
    platform: str
    disturbance: str


def all_variants() -> list[Variant]:
    """The variants are shuffled, so that a few consecutive seeds have some of each kind."""
    variants = [Variant(model, platform, "none") for model in MODELS for platform in PLATFORMS]
    for model, platform in itertools.product(("message", "tcp", "flow"), PLATFORMS):
        variants += [Variant(model, platform, "loss"), Variant(model, platform, "outage")]
        if platform in ("star", "regions", "cluster"):
            variants.append(Variant(model, platform, "shared_host"))

    random.Random(0).shuffle(variants)
    return variants


def sample_case(seed: int, variant: Variant) -> Case:
    draw = random.Random(seed)
    case = Case(draw, hierarchy_groups(draw) if variant.model == "transfers" else traffic_groups(draw))
    PLATFORMS[variant.platform](case)
    DISTURBANCES[variant.disturbance](case, variant.model)

    hosts = iter(case.hosts)
    for group in case.groups:
        group["hosts"] = list(dict.fromkeys(itertools.islice(hosts, group["count"])))

    end = {} if variant.model == "transfers" else {"stop_at": "3600s"}
    case.scenario = {"seed": seed, "network": MODELS[variant.model], **end, **case.scenario, "agents": case.groups}
    return case
