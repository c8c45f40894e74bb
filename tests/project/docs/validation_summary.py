#!/usr/bin/python3
"""Prints the table of docs/validation.md. Its errors are computed from the tables in docs/validation/, so they follow those."""

import pathlib
import re
import sys
from collections.abc import Iterator

PAGES = pathlib.Path(__file__).resolve().parents[3] / "docs/validation"
INDEPENDENT, DESIGN, KNOWN = "independent", "design", "known answer"

Row = dict[str, str]


def text(page: str) -> str:
    return (PAGES / f"{page}.md").read_text(encoding="utf-8")


def rows(page: str, column: str, containing: str = "") -> list[Row]:
    """The rows that contain a text, of all tables of the page that have this column."""
    found: list[Row] = []
    for table in re.findall(r"(?:^\|.*\n)+", text(page), re.MULTILINE):
        titles, _, *lines = ([cell.strip() for cell in line.split("|")[1:-1]] for line in table.splitlines())
        if column in titles:
            found += [dict(zip(titles, line)) for line in lines if containing in "|".join(line) + "|"]
    if not found:
        sys.exit(f"{page}.md: expected a table with the column `{column}` and a row that contains `{containing}`")
    return found


def numbers(cell: str) -> list[float]:
    return [float(number.replace(",", "")) for number in re.findall(r"\d[\d,]*(?:\.\d+)?(?:e-?\d+)?", cell)]


def percent(value: float) -> str:
    return f"{value:.0f}%" if value >= 10 else f"{value:.2g}%"


def stated(table: list[Row]) -> str:
    """The largest of the signed percentages that stand in these rows."""
    return f"{max(int(each) for row in table for cell in row.values() for each in re.findall(r'[+-]([0-9]+)%', cell))}%"


def relative(pairs: list[tuple[str, str]]) -> str:
    """The largest difference between the first numbers of two cells, as a share of the first."""
    return percent(max(abs(numbers(ours)[0] / numbers(reference)[0] - 1) for reference, ours in pairs) * 100)


def between(page: str, reference: str, ours: str = "simulated") -> str:
    return relative([(row[reference], row[ours]) for row in rows(page, ours) if row.get(reference)])


def failover(rules: str) -> str:
    page, columns = "consensus-measurements", ("median, ms", "mean, ms", "90th percentile, ms")
    pairs = list(zip(rows(page, "system", "measured"), rows(page, "system", rules), strict=True))
    return relative([(measured[column], ours[column]) for measured, ours in pairs for column in columns])


def waku(source: str) -> str:
    """The deviations stand in the row of the reference, which follows the rows of its design."""
    design, deviations = "", []
    for row in rows("gossipsub", "500 kB"):
        if not row["messages"].startswith("&emsp;"):
            design = row["messages"]
        elif design == source and row["messages"].endswith("Waku"):
            deviations += [numbers(cell)[-1] for cell in row.values() if cell.endswith("%)")]
    return f"{max(deviations):.0f}%"


def bugs_missed() -> str:
    table = rows("bug-tables", "longest time")
    missed = sum(row["schedules"].startswith("none") for row in table)
    sections = (section for section in text("bug-tables").split("\n## ") if "| longest time |" in section)
    versions = dict.fromkeys(re.findall(r"^Version: (\d+\.\d+\.\d+)", "\n".join(sections), re.MULTILINE))
    return f"{missed} of {len(table)} missed, in version {' and '.join(versions)}"


def coded_misses() -> str:
    table = [(*numbers(row["99.9% interval"]), *numbers(row["simulated"])) for row in rows("coded", "99.9% interval")]
    return f"{sum(not low <= failures <= high for low, high, failures in table)} of {len(table)} outside the 99.9% interval"


def summary() -> Iterator[tuple[str, str, str, str, str]]:
    """The subject, its page, the reference, the largest error and the kind of evidence."""
    measured = "consensus-measurements"
    flows = [(theirs, ours) for ours, theirs in re.findall(r"mean (\S+) ms as messages, (\S+) ms", text("network"))]
    yield "Links under load", "network.md", "SimGrid's flows", f"{relative(flows)} in mean latency", INDEPENDENT
    limited = "network.md#unequal-and-limited-links"
    yield "Slow links", limited, "SimGrid's flows", stated(rows("network", "earliest", "flows")), INDEPENDENT
    yield ("Unequal receivers", "network.md#equal-shares-against-max-min-shares", "SimGrid's flows",
           stated(rows("network", "time to the fast receiver")), INDEPENDENT)
    yield "Mysticeti", f"{measured}.md#mysticeti-on-aws", "latency on AWS", stated(rows(measured, "validators")), INDEPENDENT
    raft = f"{measured}.md#raft-failover-against-etcd"
    yield "Raft, the paper's rules", raft, "etcd's failover time", failover("the paper's rules"), INDEPENDENT
    yield "GossipSub without TCP", "gossipsub.md", "Waku's latency on Shadow", waku("Conclave"), INDEPENDENT
    yield "GossipSub with TCP", "gossipsub.md", "Waku's latency on Shadow", waku("Conclave with TCP"), DESIGN
    yield "Raft, etcd's rules", raft, "etcd's failover time", failover("etcd's rules"), DESIGN
    shadow, ec2 = (stated(rows(measured, "requests in flight", system)) for system in ("Shadow", "EC2"))
    yield ("HotStuff, PBFT", f"{measured}.md#published-throughput-and-latency", "published throughput and latency",
           f"{shadow} on Shadow, {ec2} on EC2", DESIGN)
    yield ("HotStuff with a mempool", f"{measured}.md#a-mempool-on-aws", "throughput and latency on AWS",
           stated(rows(measured, "offered per second")), DESIGN)
    tcp = rows("tcp", "worst error")[-1]
    yield "TCP transfers", "tcp.md", "ns-3 and Linux", f"{tcp['worst error']}; median {tcp['median error']}", DESIGN
    yield "TCP, mixed traffic", "tcp.md#mixed-and-sustained-traffic", "Linux", between("tcp", "Linux", "Conclave"), DESIGN
    yield "Search", "bug-finding.md", "known bugs, in a short search", bugs_missed(), DESIGN
    yield "Slow links", limited, "a fluid queue", stated(rows("network", "earliest", "arithmetic")), KNOWN
    yield "Queues", "network.md#queueing-theory", "M/D/1 waits", "within 10%", KNOWN
    yield "Consensus", "consensus.md", "the papers' message counts and complexity", "counts exact, exponents within 0.2", KNOWN
    splits = between("consensus", "split votes by the formula", "simulated split votes")
    times = between("consensus", "published mean, ms", "simulated mean, ms")
    yield ("Raft elections", "consensus.md#raft-elections", "the formula and the simulator of Ongaro's thesis",
           f"{splits} in split votes, {times} in mean time", KNOWN)
    yield "Delivery", "delivery.md", "closed forms", between("delivery", "predicted"), KNOWN
    yield "Gossip", "gossip.md", "epidemic theory", between("gossip", "expected"), KNOWN
    yield "Coded dissemination", "coded.md", "binomial sums", coded_misses(), KNOWN
    yield "Membership", "membership.md", "SWIM's analysis", between("membership", "predicted"), KNOWN
    yield "Auctions", "auctions.md", "auction theory", "within 5 standard errors", KNOWN
    yield "Hierarchies", "hierarchies.md", "scheduling, election and queueing theory", "exact, or within sampling error", KNOWN
    yield ("Language models", "language-models.md", "rate limits, costs, queues and votes",
           between("language-models", "predicted"), KNOWN)


if __name__ == "__main__":
    print("| subject | compared with | largest error | evidence |\n|---|---|---|---|")
    for subject, page, reference, error, evidence in summary():
        print(f"| [{subject}](validation/{page}) | {reference} | {error} | {evidence} |")
