"""SWIM: every crash is detected by all, the group is whole at the end, and false deaths stay within what their causes explain."""

import math
from typing import Iterator

from draft import Case, Draft, Json, duration, microseconds
from faults import FaultModel, add_faults

BYZANTINE: tuple[Json, ...] = (
    {"behaviour": "silent"},
    {"behaviour": "replay", "probability": "10%", "memory": 50, "to": "anyone"},
    {"behaviour": "false_suspicion", "accusers": 3, "until": "60s"},
    {"behaviour": "false_suspicion", "claim": "dead", "until": "60s"},
)
BUSY_FOR = 60
SETTLE_PERIODS = 500  # beyond the checkers' default deadlines
ACCUSATIONS = 12  # of one `false_suspicion` fault: one every 5 s for 60 s
FALSE_ALARM = 1e-6  # the probability with which a correct run may exceed the bound on false deaths


def poisson_limit(mean: float) -> int:
    """The smallest count that a Poisson variable exceeds with a probability of at most FALSE_ALARM."""
    count, term = 0, math.exp(-mean)
    above = 1 - term
    while above > FALSE_ALARM:
        count += 1
        term *= mean / count
        above -= term
    return count


def false_deaths_limit(faults: list[Json], n: int) -> int:
    """Some faults must cause false deaths. Others cause one only if all transmissions of a refutation miss an observer."""
    certain, expected = 0, 0.0
    churn = any(fault.get("behaviour") == "churn" for fault in faults)
    for fault in faults:
        if fault.get("claim") == "dead":
            certain += ACCUSATIONS
        elif fault.get("behaviour") == "false_suspicion":
            expected += 0.01 * ACCUSATIONS
        elif fault.get("link") == "partition" and microseconds(fault["until"]) - microseconds(fault["from"]) > 1e6:
            # Each side declares the other dead, and its suspicions of the next incarnations can expire after the healing.
            certain += 2 * n
        elif fault.get("link") == "partition" or fault.get("link") == "loss" and (churn or "agents" in fault):
            expected += 0.02
    return certain + poisson_limit(expected)


def generate(draft: Draft) -> Case:
    n = draft.random.choice([4, 7, 16, 40])
    if draft.random.random() < 0.25:
        draft.add_group("member", n, ["swim_layer", "traffic"], workload={"requests": 3, "every": "1s"})
    else:
        draft.add_group("member", n, ["swim"])
    # The last member always crashes. The other faults apply to the rest.
    churn = draft.random.random() < 0.25
    add_faults(draft, FaultModel("member", n - 1, 0 if churn else max(1, n // 4), BYZANTINE, interruptions=not churn,
                                 lost_state=True), BUSY_FOR)
    draft.faults.append({"behaviour": "crash", "agents": f"member[{n - 1}]", "at": duration(draft.random.uniform(0, BUSY_FOR))})
    if churn:
        draft.faults.append({"behaviour": "churn", "agents": f"member[0..{n - 2}]", "up": "60s", "down": "15s", "until": "120s",
                             "state": draft.random.choice(["kept", "lost"])})
    limit = false_deaths_limit(draft.faults, n)

    def oracle(outcome: Json) -> Iterator[str]:
        result = outcome["membership"]
        down, listed = result["series"][-1]["down"], result["series"][-1]["listed_dead"]
        if abs(listed - down) > 1e-9:
            yield f"{down} members are down at the end, and the others list {listed} as dead"
        if result["live_listed_dead_at_end"]:
            yield f"{result['live_listed_dead_at_end']} live members are listed as dead at the end"
        if result["false_deaths"] > limit:
            yield f"{result['false_deaths']} false deaths, limit {limit}"

    period = 5 if draft.network.delay > 0.125 else 1  # of the WAN and the LAN profile
    stop_at = max(120, draft.healed) + SETTLE_PERIODS * period
    probes = stop_at * n * 2 * 100
    exchanges = stop_at / 30 * n * 2 * 64 * n
    updates = 6 * n * n * 8 * 130
    checks = ["failure_detection", "membership_accuracy"]
    return draft.finish(f"{draft.groups[0]['stack'][0]}, {n} members", stop_at, checks, oracle,
                        2 * (probes + exchanges + updates) + 40 * n * 8 * 130 * ("byzantine" in draft.features))
