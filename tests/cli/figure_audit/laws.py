"""The laws that each number of the results obeys because of its unit, as `conclave explain` lists it from the catalogue."""

import functools
import math
import re
import subprocess

from support import PROGRAM

ASCENDING = (("min", "least", "p50", "median", "p90", "p95", "p99", "max", "worst", "most"),
             ("min", "least", "mean", "max", "worst", "most"), ("from_ns", "until_ns", "active_until_ns"),
             ("started_ns", "ended_ns"), ("busy_least_ns", "busy_median_ns", "busy_most_ns"),
             ("busy_least_ns", "busy_mean_ns", "busy_most_ns"), ("accuracy_low", "accuracy", "accuracy_high"),
             ("time_to_50_ns", "time_to_90_ns", "time_to_99_ns", "time_to_100_ns"), ("coverage_least", "coverage"),
             ("welfare", "optimum"), ("rounds_decided", "rounds_total"), ("met", "jobs"), ("delivered", "sent"),
             ("load_mean", "load_max"), ("work_lower_bound_ns", "makespan_lower_bound_ns", "makespan_ns"))
# An object whose `count` is 0 has measured none of these.
STATISTICS = ("min", "least", "mean", "median", "p50", "p90", "p95", "p99", "max", "worst", "most", "variance")
# The end of an object's path, its total, and the parts. An object or a list stands for the sum of its entries.
SUMS = ((r"work\.\w+|job_ends", "offered", "completed failed open cancelled expired refused"),
        ("metrics", "messages_dropped", "messages_dropped_by_reason"), ("metrics", "messages_sent", "messages_by_kind"),
        ("auction", "tasks", "done failed open withdrawn"), ("auction", "welfare", "kept earned"),
        ("auction", "paid", "cost earned"),
        (r"auction|auctions\[\]", "optimum", "welfare shortfall"), ("auction", "welfare", "auctions.welfare"),
        ("auction|bundles|hierarchy", "busy_ns", "executions.busy_ns"), ("hierarchy", "busy_ns", "profiles.busy_ns"),
        ("attempts", "count", "distribution.copies"), ("committed|skipped", "total", "direct indirect"),
        ("consensus", "rounds_decided", "rounds.consensus_reached"), ("maelstrom", "operations", "ok fail info"),
        ("gossip", "duplicates", "by_message.duplicates"), ("voting", "polls", "decided undecided open"),
        ("calls", "sent", "replied failed timed_out cancelled open"),
        (r"models\.(tasks|conversations)", "begun", "completed failed cancelled open"),
        ("answers", "results", "correct accepted_wrong undecided"))


@functools.cache
def catalogue():
    """The unit of each path."""
    text = "".join(subprocess.run([PROGRAM, "explain", name], capture_output=True, text=True, check=True).stdout
                   for name in ("metrics", "outcome"))
    return dict(re.findall(r"^  (\S+) +(1|ns\^2|ns|s|B|1/s|0\.\.1|sum|\+/-)(?: |$)", text, re.MULTILINE))


@functools.cache
def unit_of(path):
    """None for the results of a user's own outcome, and for the values of verdicts."""
    path = re.sub(r"^instances\.\w+\.(?=work|outcome)", "", path)
    return catalogue().get(path) or next((unit for pattern, unit in patterns() if pattern.fullmatch(path)), None)


@functools.cache
def patterns():
    return [(re.compile(re.sub("[A-Z]+", ".+", re.escape(path))), unit) for path, unit in catalogue().items() if not path.islower()]


def is_number(value):
    return isinstance(value, (int, float))


def amount(value, key, *inner):
    part = value.get(key, 0)
    if inner:
        return sum(amount(each, *inner) for each in part)
    return sum(part.values()) if isinstance(part, dict) else part


@functools.cache
def sums_at(path):
    return [(total, [part.split(".") for part in parts.split()]) for end, total, parts in SUMS if re.search(rf"\b({end})$", path)]


def violations(value, path=""):
    """Yields a path and the law that its value breaks."""
    if isinstance(value, list):
        for entry in value:
            yield from violations(entry, f"{path}[]")
    elif isinstance(value, dict):
        for keys in ASCENDING:
            if (found := [value[key] for key in keys if is_number(value.get(key))]) != sorted(found):
                yield path, f"{keys} do not ascend: {found}"
        if value.get("count") == 0 and (found := [key for key in STATISTICS if value.get(key) is not None]):
            yield path, f"{found} are not null, although the count is 0"
        for total, parts in sums_at(path):
            if total in value and not any(part[0] in value.get("shortened", ()) for part in parts):
                if not math.isclose(value[total], sum(amount(value, *part) for part in parts), abs_tol=1e-5):
                    yield f"{path}.{total}", f"{value[total]} is not the sum of {parts}"
        for key, inner in value.items():
            yield from violations(inner, f"{path}.{key}".lstrip("."))
    elif isinstance(value, str) and unit_of(path):
        yield path, f"a text has the unit {unit_of(path)}"
    elif is_number(value) and unit_of(path) not in (None, "+/-") and not 0 <= value <= (1 if unit_of(path) == "0..1" else math.inf):
        yield path, f"{value} is outside the range of the unit {unit_of(path)}"
