"""Compares SWIM on the real engine with its known answers, and prints the table of docs/validation/membership.md.

CONCLAVE=build/conclave python3 tests/cli/membership_known_answers.py
"""

import collections
import dataclasses
import math
import statistics

from membership_support import crash, outcome, restart, scenario, simulate

STANDARD_ERRORS = 4
# Probing alone: nobody is declared dead, and every probe takes one period.
PROBING = {"gossip_fanout": 0, "exchange_interval": "0s", "health_max_multiplier": 1, "suspicion_timeout": "1h"}


@dataclasses.dataclass(frozen=True)
class Row:
    quantity: str
    predicted: float
    simulated: float
    tolerance: float | None  # None if the prediction is an upper bound

    def holds(self):
        return self.simulated <= self.predicted if self.tolerance is None else \
            abs(self.simulated - self.predicted) <= self.tolerance


def first_detection(stagger, runs):
    """Each of 50 members is down for 12 periods, one after the other."""
    faults = [restart(member, 12 * member + 1, 12 * member + 13, "kept") for member in range(50)]
    periods = [failure["first_suspicion_ns"] / 1e9 for seed in range(1, runs + 1)
               for failure in outcome(scenario(50, 602, faults, seed=seed, stagger=stagger, **PROBING))["detections"]]
    assert len(periods) == 50 * runs
    # With random phases, the wait for the first probe is exponential with a mean of one period, and the probe takes another.
    return Row(f"periods until the first suspicion, {'random phases' if stagger else 'aligned periods'}",
               2 if stagger else math.e / (math.e - 1), statistics.mean(periods),
               STANDARD_ERRORS * statistics.stdev(periods) / math.sqrt(len(periods)))


def load(members):
    """Only the acks that are due after the end are missing."""
    return Row(f"messages per member and period, n = {members}", 2,
               outcome(scenario(members, 100, exchange_interval="0s"))["messages_per_member_period"], 1 / 100)


def failed_probes(percent, helpers, fallback=False):
    q = 1 - percent / 100
    predicted = (1 - q ** 2) ** (2 if fallback else 1) * (1 - q ** 4) ** helpers
    result = outcome(scenario(40, 1000, [{"link": "loss", "probability": f"{percent}%"}], indirect_probes=helpers,
                              fallback_ping=fallback, **PROBING))
    return Row(f"failed probes at {percent}% loss, k = {helpers}{', with the fallback ping' * fallback}", predicted,
               result["failed_probes"] / result["probes"],
               STANDARD_ERRORS * math.sqrt(predicted * (1 - predicted) / result["probes"]))


def suspicion(confirmations):
    """Member 0 gets one accusation of member 2, with this many confirmations, and then hears nothing more."""
    faults = [{"behaviour": "false_suspicion", "agents": "member[1]", "victims": ["member[2]"], "fanout": 1000,
               "accusers": confirmations + 1, "until": "1ms"},
              crash("2..999", 0), {"link": "loss", "probability": "100%", "from": "5ms"}]
    events = simulate(scenario(1000, 75, faults), containing='"member":2,')["events"]
    times = {event["record"]["name"]: event["t"] for event in events if event["agent"] == 0 and event["event"] == "emitted"}
    return Row(f"seconds of suspicion at n = 1,000, {confirmations} confirmation{'s' * (confirmations != 1)}",
               72 - 60 * math.log(confirmations + 1) / math.log(3), (times["member_dead"] - times["member_suspected"]) / 1e9, 1e-6)


def probe_gaps(members, periods):
    """The number of periods between two probes of the same member by the same member."""
    probes = collections.defaultdict(list)
    for event in simulate(scenario(members, periods), containing='"begins_probe":true')["events"]:
        probes[event["agent"], event["to"]].append(event["t"])
    assert len(probes) == members * (members - 1)
    return [round((later - earlier) / 1e9) for times in probes.values() for earlier, later in zip([0] + times, times)]


def rows():
    yield first_detection(False, 16)
    yield first_detection(True, 8)
    yield from map(load, (8, 55))
    yield from (failed_probes(percent, helpers) for percent in (5, 10) for helpers in (1, 3))
    yield failed_probes(10, 1, fallback=True)
    yield from map(suspicion, range(3))
    yield Row("most periods between two probes of a pair, n = 20", 2 * 20 - 1, max(probe_gaps(20, 400)), None)


if __name__ == "__main__":
    print("| quantity | predicted | simulated | tolerance |\n|---|---:|---:|---:|")
    for row in rows():
        tolerance = "upper bound" if row.tolerance is None else f"{row.tolerance:.6f}".rstrip("0") if row.tolerance < 1e-4 \
            else f"{row.tolerance:.2g}"
        print(f"| {row.quantity} | {row.predicted:.3g} | {row.simulated:.3g} | {tolerance} |")
