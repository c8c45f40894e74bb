"""The blocks of the README and of docs/performance.md that quote the record of speeds."""

import re
from collections.abc import Callable

from speed_record import Rows, current_release, significant


def number(value: float, digits: int = 2) -> str:
    rounded = significant(value, digits)
    return f"{rounded:,}" if rounded >= 10 ** (digits - 1) else f"{rounded:#.{digits}g}"


def version_numbers(release: str) -> list[int]:
    return [int(part) for part in release.split(".")]


class Table:
    """A Markdown table. If a line was measured with an earlier release, a last column names the release of each."""

    def __init__(self, rows: Rows, head: str, alignment: str) -> None:
        self.rows = rows
        self.lines = [f"| {head} |", f"|{alignment}|"]
        self.line_releases: list[str] = []
        self.releases: set[str] = set()  # of the figures in the line that is being built

    def figure(self, row: str, quantity: str, case: str = "conclave") -> float:
        """`row` is the beginning of one title."""
        (found,) = (each for title, each in self.rows.items() if title.startswith(row))
        self.releases.add(found["release"])
        return float(found["cases"][case][quantity])

    def time(self, row: str, case: str = "conclave") -> str:
        return f"{number(self.figure(row, 'seconds', case))} s"

    def memory(self, row: str, case: str = "conclave") -> str:
        return f"{self.figure(row, 'mib', case):,.0f} MiB"

    def ratio(self, row: str, case: str, other: str = "conclave", quantity: str = "seconds") -> str:
        return f"{number(self.figure(row, quantity, case) / self.figure(row, quantity, other))} ×"

    def rate(self, row: str, case: str = "conclave") -> float:
        return self.figure(row, "amount", case) / self.figure(row, "seconds", case)

    def range(self, title: str, quantity: str, text: Callable[[float], str]) -> str:
        """The least and the greatest figure among the cases of a row, or one figure if they read the same."""
        figures = [self.figure(title, quantity, case) for case in self.rows[title]["cases"]]
        least, most = text(min(figures)), text(max(figures))
        return least if least == most else f"{least} to {most}"

    def add(self, label: str, *cells: str) -> None:
        self.lines.append("| " + " | ".join((label, *cells)) + " |")
        self.line_releases.append(", ".join(sorted(self.releases, key=version_numbers)))
        self.releases = set()

    def text(self) -> str:
        if set(self.line_releases) == {current_release()}:
            return "\n".join(self.lines)
        column = [" release |", "---|", *(f" {release} |" for release in self.line_releases)]
        return "\n".join(line + cell for line, cell in zip(self.lines, column))


PHASES, WRITES = "peers/three phases", "peers/quorum writes"
PROCESSES = "SimPy's processes"
THOUSANDS = ("hierarchy", "hotstuff", "auction", "delivery", "tendermint", "pbft", "simplex", "raft")


SIMPY_MODELS = (("10,000 requests to 5 PBFT replicas", PHASES, "PBFT", "three_phases"),
                ("100 auctions among 1,000 bidders", "peers/contract_net", "conclave", "contract_net"),
                ("100,000 reliable FIFO messages among 1,000 peers", "peers/reliable_fifo", "conclave", "reliable_fifo"))


def readme(rows: Rows) -> str:
    table = Table(rows, "case | CPU time | against SimPy", "---|--:|--:")
    for label, name in (("1,000 HotStuff replicas order 600 requests of 512 B", "hotstuff"),
                        ("1,000 bidders compete for 120 tasks with inputs of 200 kB", "contract_net"),
                        ("a hierarchy of 1,000 executes 6,000 tasks that exchange 1 kB", "hierarchy_member"),
                        ("1,000 peers deliver 3,000 reliable FIFO messages of 256 kB", "fifo_256kB")):
        table.add(label, table.time(f"lasting/{name}:"), "")
    for label, row, case, _ in SIMPY_MODELS:
        table.add(label, table.time(row, case), table.ratio(row, "SimPy", case))

    lead = table.ratio("large/flows:", "SimGrid's flows")
    return f"{table.text()}\n\nFor large messages, Conclave's links are {lead} as fast as SimGrid's flows."


def simpy(rows: Rows) -> str:
    table = Table(rows, "case | speed of the full protocol with checks | speed of SimPy's own model in Conclave", "---|--:|--:")
    for label, row, case, model in SIMPY_MODELS:
        table.add(label, table.ratio(row, "SimPy", case), table.ratio(f"same_work/{model}", "SimPy"))
    return table.text()


def peers(rows: Rows) -> str:
    table = Table(rows, "simulator | CPU time | speed relative to SimPy", "---|--:|--:")
    for label, case in (("Conclave's PBFT", "PBFT"),
                        ("Conclave with the protocol in Python", "in Python"),
                        ("SimPy 3.0.11 with callbacks", "SimPy"),
                        ("SimGrid's actors on CM02", "SimGrid actors"),
                        ("ns-3 3.37 with raw point-to-point frames", "ns-3")):
        table.add(label, table.time(PHASES, case), table.ratio(PHASES, "SimPy", case))
    return table.text()


def thousands(rows: Rows) -> str:
    table = Table(rows, "scenario | CPU time | memory", "---|--:|--:")
    for name in THOUSANDS:
        table.add(f"[`{name}.yaml`](examples/thousands/{name}.yaml)", table.time(f"thousands/{name}."),
                  table.memory(f"thousands/{name}."))
    return table.text()


def protocol_table(rows: Rows, folder: str, subject: str) -> str:
    table = Table(rows, f"{subject} | messages | CPU time | memory", "---|--:|--:|--:")
    for title in rows:
        if found := re.fullmatch(rf"{folder}/(\w+): (\d+) agents", title):
            name, agents = found.groups()
            table.add(f"`{name}`" + ("" if agents == "1000" else f", **only {agents} agents**"),
                      table.range(title, "amount", number), f"{table.range(title, 'seconds', number)} s",
                      f"{table.range(title, 'mib', '{:,.0f}'.format)} MiB")
    return table.text()


def attacked(rows: Rows) -> str:
    return protocol_table(rows, "attacked", "protocol")


def lasting(rows: Rows) -> str:
    return protocol_table(rows, "lasting", "row")


def primaries(rows: Rows) -> str:
    table = Table(rows, "faulty PBFT replicas | messages | CPU time", "---|--:|--:")
    for label, row in (("the first 10 of 100 equivocate", "primaries/equivocating"),
                       ("the first 20 of 200 are silent", "primaries/silent")):
        table.add(label, number(table.figure(row, "amount")), table.time(row))
    return table.text()


def large(rows: Rows) -> str:
    table = Table(rows, "run | work | CPU time | memory", "---|---|--:|--:")
    for label, work, row, case in (
            ("3,000 PBFT replicas", "one decision with processing costs", "realistic/costs_3000", "conclave"),
            ("10,000 PBFT replicas", "the same", "realistic/costs_10000", "conclave"),
            ("100 Mysticeti validators", "a million transactions", "realistic/mysticeti_100", "conclave"),
            ("10,000 GossipSub peers", "ten messages of 1 kB", "gossip/gossipsub", "10 000 peers"),
            ("100,000 GossipSub peers", "the same", "gossip/gossipsub", "conclave"),
            ("5,000 SWIM members", "20 failures and 10 restarts", "gossip/swim", "conclave"),
            ("1,000 language-model agents", "a million calls", "models/calls", "conclave")):
        table.add(label, work, table.time(row, case), table.memory(row, case))
    return table.text()


def large_messages(rows: Rows) -> str:
    table = Table(rows, "traffic | CPU time | relative to the time with packets", "---|--:|--:")
    for label, name in (("300 peers broadcast 100 kB at once on a star", "star"),
                        ("the same with a `bandwidth` fault", "limit"),
                        ("the same with a priority", "priority"),
                        ("the same with an outage", "outage"),
                        ("the same in four regions", "regions"),
                        ("the same on shared hosts", "shared_hosts"),
                        ("300 broadcasts with random starts and sizes around 2 MB", "irregular"),
                        ("the same on shared hosts", "irregular_shared_hosts"),
                        ("GossipSub with 1,000 peers and 128 kB", "gossipsub"),
                        ("reliable unicasts of 10 kB among 1,000 peers", "reliable")):
        row = f"large/{name}:"
        table.add(label, table.time(row), table.ratio(row, "conclave", "packets"))

    flows = "large/flows:"
    lead = table.ratio(flows, "SimGrid's flows")
    return f"{table.text()}\n\nIf 150 peers broadcast 1 MB at once, `network.model: flow` takes {lead} the time of messages."


def search(rows: Rows) -> str:
    table = Table(rows, "command | schedules per CPU second", "---|--:")
    table.add("`conclave explore`", number(table.rate("search")))
    return table.text()


def steady(rows: Rows) -> str:
    table = Table(rows, "row | work | CPU time per message", "---|---|--:")
    for name, work in (("pbft_ed25519", "five PBFT replicas order 20,000 requests in 20 s"),
                       ("pbft_modelled", "the same with modelled signatures"),
                       ("auction", "100 bidders compete for 1,000 tasks"),
                       ("delivery", "100 peers send 100,000 messages with `exactly_once, fifo` and 1% loss")):
        table.add(f"`{name}`", work, f"{number(1e6 / table.rate(f'steady/{name}:'))} µs")
    return table.text()


def tcp(rows: Rows) -> str:
    table = Table(rows, "work | CPU time with TCP | memory | relative to the time without TCP", "---|--:|--:|--:")
    for label, row in (("Waku with 1,000 peers and 500 kB", "tcp/waku"),
                       ("PBFT with 3,000 replicas, three requests, no processing costs", "tcp/pbft"),
                       ("PBFT with 1,000 replicas in four regions", "tcp/votes"),
                       ("GossipSub with 100,000 peers", "tcp/gossipsub")):
        table.add(label, table.time(row), table.memory(row), table.ratio(row, "conclave", "without TCP"))
    return table.text()


def tcp_voting(rows: Rows) -> str:
    table = Table(rows, "row | relative to the time without TCP | cause", "---|--:|---")
    for row, cause in (
            ("tcp/short_fault", "The fault is evaluated for each copy of a broadcast."),
            ("tcp/regions", "Each copy for the other region takes its own turn at a core link."),
            ("tcp/loss", "Under 1% loss, broadcasts become single copies, and a pair that has lost a segment keeps its "
                         "connection.")):
        table.add(f"`{row}`", table.ratio(row, "conclave", "without TCP"), cause)
    return table.text()


def short_runs(rows: Rows) -> str:
    table = Table(rows, "each run | sweep | `--seeds`", "---|--:|--:")
    for label, family in (("100 auctions", "auction"), ("100 PBFT requests", "consensus"),
                          ("1,000 delivered messages", "delivery"), ("one job in a hierarchy of 21", "hierarchy")):
        table.add(label, *(table.ratio(f"sweep/{family}", case, "one run") for case in ("conclave", "with --seeds")))
    return table.text()


def sweep(rows: Rows) -> str:
    table = Table(rows, "case | runs per second", "---|--:")
    for case in ("1 worker", "1 worker on one core", "2 workers", "simulation alone"):
        table.add(case, number(table.rate("a sweep", case)))
    return table.text()


def coroutines(rows: Rows) -> str:
    table = Table(rows, "simulator | CPU time | speed relative to SimPy", "---|--:|--:")
    for label, case in (("Conclave with coroutines", "coroutines"), ("SimPy 3.0.11 with processes", PROCESSES)):
        table.add(label, table.time(WRITES, case), table.ratio(WRITES, PROCESSES, case))
    return table.text()


def decisions(rows: Rows) -> str:
    table = Table(rows, "one decision of 1,000 replicas | event loop", "---|--:")
    for name in ("Raft", "HotStuff", "PBFT", "Tendermint", "Bracha", "Simplex"):
        table.add(name, f"{number(1e3 * table.figure(f'one {name} decision, n = 1000, crypto', 'seconds'))} ms")
    return table.text()


def layers(rows: Rows) -> str:
    table = Table(rows, "layers | slowdown", "---|--:")
    for stack in ("at_most_once", "exactly_once", "exactly_once, fifo"):
        table.add(f"`{stack}`", table.ratio(f"unicasts with [{stack}]", "conclave", "no layer"))
    for stack in ("causal", "atomic_broadcast"):
        table.add(f"`{stack}`, broadcasts among 10", table.ratio(f"broadcasts among 10 with [{stack}]", "conclave", "no layer"))
    return table.text()


def baselines(rows: Rows) -> str:
    table = Table(rows, "workload | baseline | with batching | without", "---|---|--:|--:")
    rounds = "broadcast rounds, n = 1000, links that queue"
    for label, row, baseline, case in (
            ("100 voters", "all-to-all voting, n = 100, 5", "SimGrid actors", "SimGrid actors, fastest form"),
            ("1,000 voters", rounds, "ns-3", "ns-3's event loop"),
            ("1,000 voters", rounds, "bare heap", "bare heap"),
            ("1,000 voters", rounds, "bare windows", "bare windows")):
        table.add(label, baseline, table.ratio(row, case), table.ratio(row, case, "without vote batching"))
    for label, row in (("requests and replies", "unicast request-reply"), ("timers", "timers")):
        table.add(label, "bare heap", "", table.ratio(row, "bare heap"))
    return table.text()


BLOCKS: dict[str, Callable[[Rows], str]] = {
    block.__name__: block for block in (readme, peers, simpy, thousands, large, search, steady, tcp, tcp_voting, sweep,
                                        short_runs, coroutines, decisions, layers, baselines, attacked, lasting, primaries,
                                        large_messages)}

# The command that measures each block of docs/performance.md.
COMMANDS = {
    "peers": "make peer",
    "simpy": 'make bench ROWS="peers/ same_work/"',
    "thousands": "make bench ROWS=thousands/",
    "large": 'make bench ROWS="realistic/costs_ realistic/mysticeti_100 gossip/ models/"',
    "large_messages": "make bench ROWS=large/",
    "search": "make bench ROWS=search",
    "steady": "make bench ROWS=steady/",
    "tcp": "make bench ROWS=tcp/",
    "tcp_voting": "make bench ROWS=tcp/",
    "sweep": "make bench ROWS=sweep",
    "short_runs": "make bench ROWS=sweep/",
    "coroutines": "make bench ROWS=peers/quorum",
    "decisions": "make bench ROWS=decision",
    "layers": 'make bench ROWS="unicasts broadcasts"',
    "baselines": 'make bench ROWS="all-to-all rounds request-reply timers"',
    "attacked": "make bench ROWS=attacked/",
    "lasting": "make bench ROWS=lasting/",
    "primaries": "make bench ROWS=primaries/",
}


def block_text(name: str, rows: Rows) -> str:
    table = BLOCKS[name](rows)
    return f"{table}\n\nMeasured with `{COMMANDS[name]}`." if name in COMMANDS else table
