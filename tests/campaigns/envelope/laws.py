"""Laws of a system under sustained load. They need no expected value, and all but `timers` and `degrades` hold for every family.

They read the work ledger, the verdict, the bytes sent and the timers that expired.
Each returns a sentence if it is broken, and otherwise None.
"""

import collections
import dataclasses
import math
import statistics
from typing import NamedTuple, Optional, Sequence

from sustained_systems import Conditions, System

LAWS = ("done", "stable", "recovers", "rate", "honest", "inert", "timers", "degrades", "survives", "settles", "failover", "quiet",
        "accounted", "open", "stream", "verdict", "returns", "carries", "starts", "saturates", "bottleneck")
Periods = Sequence[tuple[float, float]]
# `honest` runs with this share of the worst latency as the bound. At 0.5, a checker could miss one wait in four and still fail.
TIGHT_BOUND = 0.9


class Unit(NamedTuple):
    offered: float
    owner: str
    state: str
    latency: float  # infinite unless it is completed


@dataclasses.dataclass(frozen=True)
class Run:
    failed_checks: dict[str, str]
    units: list[Unit]  # in the order of their offers
    rate: float
    bytes_sent: int
    timers: dict[str, float] = dataclasses.field(default_factory=dict)  # that expired, by option, in seconds
    busy: Optional[float] = None  # of all members of a hierarchy, bidders or agents of CBBA, in seconds
    computing: float = 0  # of all hosts

    def completions(self) -> list[float]:
        return [unit.offered + unit.latency for unit in self.units if unit.state == "completed"]

    def worst(self, ending_after: float = 0) -> float:
        return max((unit.latency for unit in self.units if ending_after < unit.offered + unit.latency < math.inf), default=0)


@dataclasses.dataclass(frozen=True)
class Outage:
    """A restart, pause or partition. Loss has the length 0."""
    start: float
    length: float
    loser: Optional[str] = None  # the agent that loses the work which it holds or is offered meanwhile


def median(units: Sequence[Unit]) -> float:
    return statistics.median(unit.latency for unit in units)


def ideal_waits(system: System, units: Sequence[Unit], stops: Periods = ()) -> list[float]:
    """The wait of each unit in an ideal queue with the same arrivals (Lindley's recursion). Copies of a request share its wait."""
    free: dict[str, float] = collections.defaultdict(float)
    waits: dict[tuple[str, float], float] = {}
    for unit in units:
        if (unit.owner, unit.offered) not in waits:
            queue = unit.owner if system.own_queues else ""
            begin = max(free[queue], unit.offered)
            for start, end in stops:  # of the server, in order
                begin = end if start <= begin < end else begin
            waits[unit.owner, unit.offered] = begin - unit.offered
            free[queue] = begin + 1.1 * system.service  # 10% more, for headers and control messages
    return [waits[unit.owner, unit.offered] for unit in units]


def done(run: Run, *outages: Outage) -> Optional[str]:
    """Every check passes and all work completes. Only what a restarted owner has lost may fail, and it must not stay open."""
    def is_lost(unit: Unit) -> bool:
        return unit.state == "failed" and any(unit.owner == outage.loser and unit.offered <= outage.start + outage.length
                                              for outage in outages)

    if missing := [unit for unit in run.units if unit.state != "completed" and not is_lost(unit)]:
        return f"{len(missing)} of {len(run.units)} units are {' or '.join(sorted({unit.state for unit in missing}))}"
    return next((f"{name} fails: {detail[:150]}" for name, detail in run.failed_checks.items()), None)


def stable(system: System, calm: Run) -> Optional[str]:
    """Without a fault the latency does not grow, and is near that of an ideal queue. A burst of arrivals raises both sides."""
    units, waits, sixth = calm.units, ideal_waits(system, calm.units), len(calm.units) // 6
    early, late = median(units[sixth:2 * sixth]), median(units[4 * sixth:])
    if late > 2 * (early + statistics.median(waits[4 * sixth:]) + system.service):
        return f"the median latency grows from {early:.3g} s to {late:.3g} s"
    estimate = system.unqueued + statistics.median(waits)
    if median(units) > 3 * estimate:
        return f"the median latency is {median(units):.3g} s, and theory gives {estimate:.3g} s"
    return None


def recovers(system: System, given: Conditions, outage: Outage, run: Run, calm: Run) -> Optional[str]:
    """A fault costs what its length and the plain timeouts explain. Then the latency returns, and little is sent again."""
    stall = outage.length * (2 if given.tcp and given.fault == "partition" else 1)  # TCP doubles its timeout meanwhile
    backoff = outage.length * system.backs_off
    worst, usual = run.worst(outage.start), calm.worst(outage.start)  # leaves out the start, such as Raft's first election
    bound = stall / (1 - given.load) + backoff + 4 * max(usual, system.unqueued) + 3 * system.timeout
    if worst > bound:
        return f"the worst latency is {worst:.3g} s, {usual:.3g} s without the fault, and the bound is {bound:.3g} s"
    drained = outage.start + ((stall + backoff + usual + 2 * system.timeout) / (1 - given.load) if outage.length else 0)
    after, before = ([unit for unit in each.units if unit.offered > drained] for each in (run, calm))
    if len(after) > len(run.units) / 6 and median(after) > 2 * (max(median(before), system.unqueued) + system.service):
        return f"from {drained:.0f} s on, the median latency is {median(after):.3g} s instead of {median(before):.3g} s"
    if run.bytes_sent > 1.5 * calm.bytes_sent:
        return f"{run.bytes_sent / 1e6:.0f} MB are sent instead of {calm.bytes_sent / 1e6:.0f} MB"
    return None


def rate(system: System, run: Run) -> Optional[str]:
    """The rate is that of the declared duration, although the run is much longer. Later completions can only raise it."""
    ends = run.completions()
    least, most = sum(end <= system.duration for end in ends) / system.duration, len(ends) / system.duration
    if 0.999 * least <= run.rate <= 1.001 * most:
        return None
    return f"completed_per_s is {run.rate:.4g}, for {len(ends)} completions in {system.duration:.0f} s"


def accounted(run: Run) -> Optional[str]:
    """Members and bidders are busy for as long as their hosts compute."""
    if run.busy is not None and abs(run.busy - run.computing) > 1e-3:
        return f"members are busy for {run.busy:.3f} s, but hosts compute for {run.computing:.3f} s"
    return None


def honest(system: System, tight: Run, calm: Run) -> Optional[str]:
    """The liveness checker fails if its bound is below the worst latency."""
    if system.liveness in tight.failed_checks:
        return None
    return f"{system.liveness} passes within {TIGHT_BOUND:.0%} of the worst latency, which is {calm.worst():.3g} s"


def inert(run: Run, calm: Run) -> Optional[str]:
    """A fault that begins in the last nanosecond changes no latency."""
    changed = (collections.Counter(calm.units) - collections.Counter(run.units)).total()
    return f"a fault in the last nanosecond changes {changed} of {len(calm.units)} latencies" if changed else None


def timers(system: System, run: Run, calm: Run) -> Optional[str]:
    """No timer that expires is above its plain default by more than 4 times the fault-free latency."""
    bound = system.timeout + 4 * max(median(calm.units), system.unqueued)
    return next((f"{option} is {value:.3g} s, and the bound is {bound:.3g} s" for option, value in run.timers.items()
                 if value > bound), None)


def degrades(system: System, given: Conditions, timeouts: int, run: Run, calm: Run) -> Optional[str]:
    """A lasting fault costs so many timeouts at a time, and the backlog that they leave. That backlog does not grow."""
    stall = timeouts * max([system.timeout, *run.timers.values()])
    bound = stall / (1 - given.load) + 4 * max(calm.worst(), system.unqueued) + system.timeout
    if run.worst() > bound:
        return f"the worst latency is {run.worst():.3g} s, {calm.worst():.3g} s without the fault, and the bound is {bound:.3g} s"
    third = len(run.units) // 3
    middle, late = median(run.units[third:2 * third]), median(run.units[2 * third:])
    if late > middle + stall:
        return f"the median latency grows from {middle:.3g} s to {late:.3g} s"
    most = 2 if given.fault in ("twins", "two_faced") else 1.5  # a second instance sends and receives too
    if run.bytes_sent > most * calm.bytes_sent:
        return f"{run.bytes_sent / 1e6:.0f} MB are sent instead of {calm.bytes_sent / 1e6:.0f} MB"
    return None


def survives(system: System, given: Conditions, stops: Periods, run: Run, calm: Run) -> Optional[str]:
    """Several faults cost what they cost an ideal queue whose server stops meanwhile, and a few timeouts."""
    worst, usual = run.worst(stops[0][0]), calm.worst(stops[0][0])
    catching_up = min(4, sum(end - start - system.timeout for start, end in stops)) / (1 - given.load)
    bound = max(ideal_waits(system, run.units, stops)) + catching_up + 4 * max(usual, system.unqueued) + 3 * system.timeout
    if worst > bound:
        return f"the worst latency is {worst:.3g} s, {usual:.3g} s without the faults, and the bound is {bound:.3g} s"
    if run.bytes_sent > 1.5 * calm.bytes_sent + 2e6:  # control messages do not shrink with the payload
        return f"{run.bytes_sent / 1e6:.0f} MB are sent instead of {calm.bytes_sent / 1e6:.0f} MB"
    return None


def drained_at(system: System, given: Conditions, stops: Periods, calm: Run) -> float:
    """When the ideal queue has forgotten its stops, and the requests that were then under way have ended."""
    waits = zip(calm.units, ideal_waits(system, calm.units, stops), ideal_waits(system, calm.units))
    last = max([end for _, end in stops] + [unit.offered for unit, stopped, free in waits if stopped > free + 1e-6])
    return last + (calm.worst(stops[0][0]) + system.timeout) / (1 - given.load)


def settles(system: System, since: float, factor: float, run: Run, calm: Run) -> Optional[str]:
    """From then on, the median latency is within this factor of the fault-free one, if a sixth of the work remains to tell."""
    after, before = ([unit for unit in each.units if unit.offered > since] for each in (run, calm))
    if len(after) > len(run.units) / 6 and median(after) > factor * (max(median(before), system.unqueued) + system.service):
        return f"from {since:.0f} s on, the median latency is {median(after):.3g} s instead of {median(before):.3g} s"
    return None


def failover(system: System, crash: float, run: Run, calm: Run) -> Optional[str]:
    """A crash for good interrupts the completions for a few plain timeouts, whatever the load."""
    def longest_gap(each: Run) -> float:
        ends = sorted(each.completions())
        return max((later - earlier for earlier, later in zip(ends, ends[1:]) if later > crash), default=math.inf)
    gap, bound = longest_gap(run), 3 * system.timeout + 3 * longest_gap(calm)
    return f"nothing completes for {gap:.3g} s, and the bound is {bound:.3g} s" if gap > bound else None


def quiet(run: Run, longer: Run, calm: Run, calm_longer: Run) -> Optional[str]:
    """Recovery traffic ends: further work costs at most 1.5 times its fault-free bytes."""
    ratio = (longer.bytes_sent - run.bytes_sent) / (calm_longer.bytes_sent - calm.bytes_sent)
    return f"later work costs {ratio:.1f} times the bytes" if ratio > 1.5 else None


def returns(since: float, service: float, loss_timeout: float, run: Run, calm: Run) -> Optional[str]:
    """Work that is offered after `since` completes as often and as fast as without the disturbance.

    `loss_timeout` is 0 without loss. Random loss hits other units in each run, so it adds one timeout to the slower ones.
    """
    if failed := calm.failed_checks | run.failed_checks:
        return "; ".join(f"{name} fails: {detail[:150]}" for name, detail in failed.items())
    after, usual = (sorted(unit.latency for unit in each.units if unit.offered > since) for each in (run, calm))
    share, usual_share = (sum(map(math.isfinite, each)) / max(1, len(each)) for each in (after, usual))
    if usual_share < 0.9:
        return f"without the disturbance, only {usual_share:.0%} of the work completes"
    if share < usual_share - (0.1 if loss_timeout else 0.02):
        return f"from {since:.0f} s on, {share:.0%} of the work completes instead of {usual_share:.0%}"
    for percentile, allowance in ((50, service), (80, service + loss_timeout)):
        found, expected = (each[len(each) * percentile // 100] for each in (after, usual))
        if found > 1.25 * expected + allowance:
            return f"from {since:.0f} s on, percentile {percentile} of the latency is {found:.3g} s instead of {expected:.3g} s"
    return None
