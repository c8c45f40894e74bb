"""Dissemination layers: every message reaches the live truthful peers, and traffic stays near the layer's own cost."""

import math
from typing import Iterator, Optional

from draft import Case, Draft, Json, duration, expect
from faults import GENERIC_BEHAVIOURS, FaultModel, add_faults

LAYERS = ("flood", "forward_once", "push", "pull", "push_pull", "rumour", "gossipsub")
IN_ROUNDS = ("push", "pull", "push_pull", "rumour")
BYZANTINE: tuple[Json, ...] = (*GENERIC_BEHAVIOURS, *2 * ({"behaviour": "no_forward"}, {"behaviour": "advertise_only"}))

# Each with its mean degree. All degrees are at least 6, so that loss and two faulty peers isolate nobody.
OVERLAYS: tuple[tuple[Optional[Json], int], ...] = (
    (None, 0),
    ({"random_regular": {"degree": 8}}, 8),
    ({"k_out": {"k": 6}}, 12),
    ({"small_world": {"degree": 12, "rewire": "20%"}}, 12),
    ({"scale_free": {"links": 6}}, 12),
)


def copies_per_peer(layer: str, n: int, degree: int) -> int:
    """The payloads that an average peer sends for one message. Degrees are at most twice the smallest on average."""
    contacts = 2 * (math.ceil(math.log(n)) + 10)
    return {"flood": degree, "forward_once": min(degree, contacts), "push": contacts, "rumour": contacts + 3,
            "pull": 2, "push_pull": 2, "gossipsub": min(degree, 12)}[layer]


def same_side(faults: list[Json], origin: str) -> int:
    """The number of peers that no partition separates from the origin."""
    sides = [{name for name in side if name.startswith("peer[")} for fault in faults for side in fault.get("between", ())
             if origin in side or origin.partition("[")[0] in side]
    return len(set.intersection(*sides) - {origin})


def share_during_faults(draft: Draft, messages: list[Json]) -> Iterator[str]:
    """Messages from before the end of the faults reach 70% of their own side. The 3 spare receipts are for tiny sides."""
    early = [message for message in messages if message["published_ns"] < (draft.healed + 1) * 1e9]
    sides = [max(0, same_side(draft.faults, message["origin"]) - (draft.agents() - 1 - message["live"])) for message in early]
    reached = sum(min(message["reached"], side) for message, side in zip(early, sides))
    if reached < 0.7 * sum(sides) - 3:
        yield f"{reached} of {sum(sides)} receipts on the origin's side of the partitions"


def generate(draft: Draft) -> Case:
    layer = LAYERS[draft.seed % len(LAYERS)]
    n = draft.random.choice([16, 40] if draft.network.file else [16, 40, 150])
    overlay, degree = draft.random.choice(OVERLAYS)
    degree = degree or n - 1
    copies = copies_per_peer(layer, n, degree)
    busiest = max(4 * copies, n if layer == "gossipsub" and not overlay else 0)  # a hub, or an origin that floods
    payload = draft.payload([100, 20_000, 500_000], min(busiest, 400))
    messages = draft.random.choice([1, 6, 12])
    every = max(draft.random.choice([0.01, 1]), draft.interval(busiest * (payload + 300), 2 * busiest, 1))
    start = draft.random.choice([0, 3])
    shape = next(iter(overlay)) if overlay else "no overlay"
    draft.features.add(shape)
    schedule = {"every": duration(every), "start": duration(start), "payload": f"{payload}B"}
    stack = [layer, "gossip_peer"]
    # The late publisher shows that every peer takes part again after the faults.
    late: Json = {"requests": 1, "payload": f"{payload}B"}
    if overlay:
        draft.add_group("publisher", 1, stack, overlay={"join": "peer"}, workload={"requests": messages, **schedule})
        draft.add_group("late", 1, stack, overlay={"join": "peer"}, workload=late)
        draft.add_group("peer", n, stack, overlay=overlay)
    else:
        messages = max(messages, 10)  # from different origins, so that faults leave some of them to check
        draft.add_group("peer", n, stack, gossip_peer={"messages": messages, **schedule})
    busy_for = start + messages * every
    add_faults(draft, FaultModel("peer", n, 2, BYZANTINE, trusted=1, lost_state=True), busy_for)
    if draft.random.random() < 0.25:
        names = [f"peer[{rank}]" for rank in range(n)]
        unaffected = [name for name in names if not any(fault.get("agents") == name for fault in draft.faults)]
        draft.faults.append({"behaviour": "churn", "agents": draft.random.sample(unaffected, n // 5), "until": duration(busy_for),
                             "up": duration(busy_for + 5), "down": "2s", "state": draft.random.choice(["kept", "lost"])})

    hop = 2 * draft.network.delay + draft.network.transmission(payload + 300) + 4 * draft.handling
    round_length = max(0.1, 5 * hop)
    within = 80 * round_length if layer in IN_ROUNDS else 8 * (hop + draft.network.transmission(busiest * (payload + 300)))
    within += 15 if layer == "gossipsub" and (draft.faults or draft.outages) else 1
    recovered = max(busy_for, draft.healed) + (15 if draft.faults or draft.outages else 0)
    late["start"] = duration(recovered)
    messages += 1 if overlay else 0
    stop_at = recovered + within + 1
    partitioned = any(fault.get("link") == "partition" for fault in draft.faults)
    # Only flooding covers each side of a partition. The other layers spend a limited number of contacts on random peers,
    # including those on the other side. So `coverage` checks their messages from the end of the faults, and the
    # earlier ones must reach a share.
    checked_after_faults = partitioned and layer != "flood"
    if checked_after_faults and not overlay:
        every = max(every, (recovered - start) / (messages - 4))  # the last 4 messages take the place of the late one
        draft.groups[-1]["gossip_peer"]["every"] = duration(every)
        stop_at = start + messages * every + within + 1

    def oracle(outcome: Json) -> Iterator[str]:
        if not draft.faults and not draft.outages:
            yield from expect(outcome["gossip"]["complete"], messages, "messages reached all peers")
        if checked_after_faults:
            yield from share_during_faults(draft, outcome["gossip"]["by_message"])
        if overlay:
            last = outcome["gossip"]["by_message"][-1]
            yield from expect(last["reached"], last["live"], "live peers received the message after the faults")
        if outcome["gossip"]["evicted"] > 0:
            yield f"{outcome['gossip']['evicted']} messages were evicted"

    checks = [{"coverage": {"within": duration(within)}}]
    control = stop_at * n * (2 * (200 + 12 * messages) / 0.1 if layer in IN_ROUNDS else 400 * min(degree, 40))
    title = f"{layer}, {n} peers, {shape}, {messages} x {payload} B"
    spare = 8 if layer == "rumour" and partitioned else 2  # a rumour without feedback runs to its limit
    case = draft.finish(title, stop_at, checks, oracle, spare * messages * (n + 2) * copies * (payload + 400) + control)
    if checked_after_faults:
        case.scenario["heal_at"] = duration(draft.healed + 1)
    return case
