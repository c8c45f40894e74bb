"""The laws of links.py. Each takes the copies of a run, and returns what is wrong or None. None of them asks SimGrid."""

import collections
import dataclasses
import functools
import math
from typing import Callable, Iterable, NamedTuple, Optional

from link_cases import Case, Link, Outage, Variant

ROUNDING_S = 1e-6
SEGMENT_BITS = 1500 * 8


@dataclasses.dataclass(eq=False)
class Copy:
    """A copy of a message between two hosts. A flow that the run has cut off is delivered at infinity."""
    sender: int
    receiver: int
    number: int
    bits: int
    sent_s: float
    delivered_s: float
    route: list[Link]
    is_flow: bool

    def latency_s(self) -> float:
        return sum(link.latency_s for link in self.route)

    def begins_s(self) -> float:
        return self.sent_s + self.latency_s()

    def took_s(self) -> float:
        return self.delivered_s - self.sent_s

    def __str__(self) -> str:
        kind = "flow" if self.is_flow else "message"
        return f"{kind} {self.number} from {self.sender} to {self.receiver} ({self.bits // 8} B at {self.sent_s:.4f} s)"


class Run(NamedTuple):
    case: Case
    variant: Variant
    copies: list[Copy]  # They are in the order of delivery.
    unfinished: list[Copy]
    dropped: list[tuple[Copy, str]]  # Each copy has the time of its loss as `delivered_s`, and comes with the reason.
    warnings: set[str]  # These are their kinds.

    def load(self) -> list[Copy]:
        """All copies that have used links."""
        return self.copies + self.unfinished + [copy for copy, _ in self.dropped]


def by_link(copies: Iterable[Copy]) -> dict[Link, list[Copy]]:
    users = collections.defaultdict(list)
    for copy in copies:
        for link in copy.route:
            users[link].append(copy)
    return users


def worst(findings: Iterable[tuple[float, str]]) -> Optional[str]:
    return max(findings, default=(0, None))[1]


# The max-min calculation.

def max_min_rates(weights: dict[Copy, float], spare_bps: dict[Link, float]) -> dict[Copy, float]:
    """Raises all rates in proportion to their weights until a link is full, fixes the rates on that link, and goes on.

    The rates are taken from `spare_bps`.
    """
    rising, rates = by_link(weights), {}
    while rising:
        levels = {link: spare_bps[link] / sum(weights[copy] for copy in users) for link, users in rising.items()}
        full = min(levels, key=levels.__getitem__)
        for copy in rising[full]:
            rates[copy] = levels[full] * weights[copy]
            for link in copy.route:
                spare_bps[link] = max(0.0, spare_bps[link] - rates[copy])
        rising = {link: left for link, users in rising.items() if (left := [copy for copy in users if copy not in rates])}
    return rates


def fluid_ends(weights: dict[Copy, float], scale: float) -> dict[Copy, float]:
    """Each copy waits for its latency, and then sends `scale` times its size. Flows get what messages leave."""
    waiting = sorted(weights, key=Copy.begins_s, reverse=True)
    changes = {time_s for link in by_link(weights) for time_s in link.changes()}
    now_s, left_bits, ends_s = 0.0, {}, {}

    while waiting or left_bits:
        spare_bps = {link: link.rate_at(now_s) for link in by_link(left_bits)}
        rates = max_min_rates({copy: weights[copy] for copy in left_bits if not copy.is_flow}, spare_bps)
        rates |= max_min_rates({copy: weights[copy] for copy in left_bits if copy.is_flow}, spare_bps)

        done_s = {copy: now_s + bits / rates[copy] for copy, bits in left_bits.items() if rates[copy] > 0}
        next_s = min([*done_s.values(), *(time_s for time_s in changes if time_s > now_s), *map(Copy.begins_s, waiting[-1:])])
        ends_s |= {copy: end_s for copy, end_s in done_s.items() if end_s <= next_s + 1e-12}
        left_bits = {copy: bits - rates[copy] * (next_s - now_s) for copy, bits in left_bits.items() if copy not in ends_s}
        now_s = next_s

        while waiting and waiting[-1].begins_s() <= now_s + 1e-12:
            copy = waiting.pop()
            left_bits[copy] = copy.bits * scale
    return ends_s


# The laws.

def has_warning_of_delays(run: Run) -> bool:
    """True for a warning about links or flows, unless it says that a fault was idle."""
    return any("link" in kind or "flow" in kind.split("_") for kind in run.warnings - {"idle_link_fault"})


def capacity_law(run: Run) -> Optional[str]:
    """A copy that is sent and delivered within an interval has crossed all its links in that interval."""
    findings = []
    for link, users in by_link(run.copies).items():
        least_bits = max(copy.bits for copy in users) / 1000  # Smaller copies would only cost time.
        users = [copy for copy in users if copy.bits >= least_bits]

        for start_s in {copy.sent_s for copy in users}:
            bits = 0
            for copy in (copy for copy in users if copy.sent_s >= start_s):
                bits += copy.bits
                load = bits / link.bits_between(start_s, copy.delivered_s + ROUNDING_S)
                if load > 1.02:
                    period = f"from {start_s:.4f} s to {copy.delivered_s:.4f} s"
                    findings.append((load, f"{link.name} carried {load:.2f} times its capacity {period}"))
    return worst(findings)


def earliest_law(run: Run) -> Optional[str]:
    findings = []
    for copy in run.copies:
        least_s = copy.latency_s() + copy.bits / min(link.peak_between(copy.sent_s, copy.delivered_s) for link in copy.route)
        if copy.took_s() < least_s * 0.999 - ROUNDING_S:
            findings.append((least_s / copy.took_s(), f"{copy} took {copy.took_s():.4f} s, but needs {least_s:.4f} s"))
    return worst(findings)


def order_law(run: Run) -> Optional[str]:
    latest: dict[tuple[int, int], Copy] = {}
    for copy in (copy for copy in run.copies if not copy.is_flow):
        ahead = latest.get((copy.sender, copy.receiver))
        if ahead and ahead.number > copy.number:
            return f"{ahead} overtook message {copy.number} ({copy.bits // 8} B)"
        latest[copy.sender, copy.receiver] = copy
    return None


def busy_time_s(route: list[Link], start_s: float, end_s: float, users: dict[Link, list[Copy]]) -> float:
    """The longest time for which some link of the route can be full in an interval.

    Each copy that is under way then counts once, at the slowest link that it shares with the route. A link that is slower
    for a part of the interval adds the time that it loses.
    """
    lost_s, takes_s = 0.0, collections.defaultdict(float)
    for link in route:
        peak_bps = link.peak_between(start_s, end_s)
        lost_s += end_s - start_s - link.bits_between(start_s, end_s) / peak_bps
        for other in users[link]:
            if other.sent_s < end_s and other.delivered_s > start_s:
                takes_s[other] = max(takes_s[other], other.bits / peak_bps)
    return lost_s + sum(takes_s.values())


def fluid_error(run: Run, weights: dict[Copy, float]) -> Optional[str]:
    """The tolerance also applies to sizes, because a few more bytes can take long if a rate falls just then."""
    messages = by_link(copy for copy in run.copies if not copy.is_flow)
    tolerance = 0.03 if messages else 0.001
    ends_s = functools.cache(lambda scale: fluid_ends(weights, scale))

    findings = []
    for flow in (copy for copy in run.copies if copy.is_flow):
        slack_s = tolerance * flow.took_s() + ROUNDING_S + sum(
            message.bits / min(bps for _, bps in link.periods(flow.sent_s, flow.delivered_s))
            for link in flow.route for message in messages[link]
            if message.sent_s < flow.delivered_s and message.delivered_s > flow.sent_s)
        if abs(flow.delivered_s - ends_s(1)[flow]) <= slack_s:
            continue

        bounds_s = [ends_s(scale)[flow] for scale in (1 - tolerance, 1, 1 + tolerance)]
        if not min(bounds_s) - slack_s <= flow.delivered_s <= max(bounds_s) + slack_s:
            expected_s = ends_s(1)[flow] - flow.sent_s
            error = abs(math.log(flow.took_s() / expected_s))
            findings.append((error, f"{flow} took {flow.took_s():.4f} s, expected {expected_s:.4f} s"))
    return worst(findings)


def fair_law(run: Run) -> Optional[str]:
    return None if has_warning_of_delays(run) else fluid_error(run, dict.fromkeys(run.load(), 1))


def window_time_s(run: Run, copy: Copy, users: dict[Link, list[Copy]]) -> float:
    """Slow start takes a round trip for each doubling. Each link stores a segment, and acknowledgements can wait too."""
    ahead = [other for other in users[copy.route[0]] if (other.sender, other.receiver) == (copy.sender, copy.receiver)
             and other.number <= copy.number and other.delivered_s > copy.sent_s]
    size = sum(other.bits for other in ahead) / 8
    round_trips = 1 + math.log2(1 + size / 15_000) + size / 3e6
    storing_s = sum(SEGMENT_BITS / link.peak_between(copy.sent_s, copy.delivered_s) for link in copy.route)
    way_back_s = busy_time_s(run.case.routes[copy.receiver, copy.sender], copy.sent_s, copy.delivered_s, users)
    return round_trips * (2 * copy.latency_s() + storing_s) + way_back_s


def latest_law(run: Run) -> Optional[str]:
    if has_warning_of_delays(run):
        return None

    findings, users = [], by_link(run.load())
    for copy in run.copies:
        if copy.took_s() <= copy.latency_s() + copy.bits / min(link.bps for link in copy.route) + ROUNDING_S:
            continue
        most_s = copy.latency_s() + busy_time_s(copy.route, copy.sent_s, copy.delivered_s, users)
        if run.variant.model == "tcp":
            most_s += window_time_s(run, copy, users)
        if copy.took_s() > 1.05 * most_s + 1e-3:
            text = f"{copy} took {copy.took_s():.4f} s, but its links explain only {most_s:.4f} s"
            findings.append((copy.took_s() / most_s, text))
    return worst(findings)


def is_affected(copy: Copy, outage: Outage) -> bool:
    return outage.agent in (copy.sender, copy.receiver) or any(link.base_name() == outage.link for link in copy.route)


def loss_law(run: Run) -> Optional[str]:
    outage = run.case.outage
    for copy, reason in run.dropped:
        if reason == "loss" and run.variant.disturbance == "loss" and run.variant.model != "tcp":
            continue
        if not outage or not is_affected(copy, outage) or copy.delivered_s < outage.start_s:
            return f"{copy} was dropped as {reason} without a cause"

        # A copy that only waits during the outage of a link survives. Under a limit, its time on the route is not known.
        # A large message shares its links with others, so it can end long after its first bytes were lost.
        if outage.link and copy.bits > SEGMENT_BITS and not copy.is_flow and run.variant.model != "tcp":
            if copy.sent_s > outage.end_s + ROUNDING_S:
                return f"{copy} was dropped, although it was sent after the outage"
        elif outage.link and not any(link.limits for link in copy.route):
            crossing_s = 0 if copy.is_flow else copy.bits / min(link.bps for link in copy.route)
            if copy.delivered_s - copy.latency_s() - crossing_s > outage.end_s + ROUNDING_S:
                return f"{copy} was dropped at {copy.delivered_s:.4f} s, although its turn came after the outage"

    for copy in run.copies:
        if outage and is_affected(copy, outage) and outage.start_s <= copy.sent_s and copy.delivered_s < outage.end_s:
            return f"{copy} was delivered during the outage"
    return None


def has_known_load(variant: Variant) -> bool:
    """False if the trace does not show all that the links have carried, such as TCP's retransmissions."""
    if variant.disturbance == "loss":
        return variant.model != "tcp"
    return variant.disturbance != "outage" or variant.model == "message"


class Law(NamedTuple):
    check: Callable[[Run], Optional[str]]
    applies: Callable[[Variant], bool]


LAWS = {
    "capacity": Law(capacity_law, lambda variant: True),
    "earliest": Law(earliest_law, lambda variant: True),
    "order": Law(order_law, lambda variant: variant.model not in ("flow", "lv08")),
    "fair": Law(fair_law, lambda variant: variant.model == "flow" and has_known_load(variant)),
    "latest": Law(latest_law, lambda variant: variant.model != "lv08" and has_known_load(variant)),
    "loss": Law(loss_law, lambda variant: True)}
