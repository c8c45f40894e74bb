"""Lists the components whose memory grows with the length of a steady run.

Each case runs without checks at two lengths, which are long enough to fill buffers and the capped lists of the results. The
difference in peak memory belongs to its protocols, its faults and its family's outcome. Each checker is then added alone to
the first case that has it. Growth is given for each additional unit of work, or for each event if a case has no more work.

The log of steps from which a run divides its latencies grows until a limit, and is then dropped. That would hide any other
growth, so the cases run without it, and one comparison checks its limit.

The results copy their list of messages only up to a limit, and other tables are full only after a while. So a case that
exceeds its need is measured again with longer runs, which are beyond that limit. Real growth is the same in those.

The peaks are those of the allocated bytes, because resident memory varies by about 1 MiB between equal runs.

Some growth is intended. Exact percentiles need the times of every unit of work, and a safety checker needs whatever a late event
can contradict. A window of recent units would need constant memory, but would miss the late violations that restarts and replays
cause. A temporary file would make every run depend on a disk.
"""

import argparse
import dataclasses

import cases
from measure import CaseError, Cost, measure

SHORT_RUN = 10  # times the shorter run of the case
AUCTIONS_LEAST = 1100  # the results list 1,000 auctions with their bids
LONG_RUN = 3  # times the short run
COPIED_MESSAGES_MOST = 2**19  # MessageListing::kUnitsMax
MEBIBYTES_LISTED = 1.0
STEP_LOG_CASE = "consensus/pbft"
STEP_LOG_MEBIBYTES_MOST = 200_000 * 110 / 2**20  # docs/reference/waits.md states these steps, of about 100 bytes each


@dataclasses.dataclass(frozen=True)
class Need:
    bytes_most: int  # for each unit, at the size of the case
    reason: str


# By checker, case or family. A growth of MEBIBYTES_LISTED or more fails the survey unless its need explains it.
#
# Some components keep too little to need an entry. `agreement`, `total_order` and `integrity` keep a hash of each decision and
# execution, and `integrity` also the slot of each request at each replica. `validity` and `commitment` keep a hash of each request
# or message, and `auction_progress` with `within` each task. The membership outcome and checkers keep each member's view of each
# failure.
REQUESTS = Need(1200, "The outcome keeps the times of each request, and replicas fill their `history`.")
WAITING = "The fault makes messages wait, and their number grows with its length."
HISTORY = "Members fill their `history` of 65,536 bundles."
NEEDS: dict[str, Need] = {
    **dict.fromkeys(("consensus/", "any/", "link/", "engine/"), REQUESTS),
    "disk/": Need(600, "A disk keeps its busy periods, to compare them with the periods of open work."),
    "engine/outages": Need(20_000, "The longer scenario has five more outages for each request."),
    "consensus/proposals": Need(4000, "The longer scenario lists more proposals, and the results have a row for each."),
    "any/pause": Need(5000, WAITING),
    **dict.fromkeys(("delivery/withhold_acks", "delivery/false_ack", "delivery/forged_dependency", "delivery/slot_equivocation"),
                    Need(300, WAITING)),
    "delivery/clock_inflation": Need(1600, WAITING),
    "certificates": Need(1000, "It keeps the voters of each phase and slot."),
    **dict.fromkeys(("belief", "durability"), Need(1200, "It judges the history of each request at the end.")),
    "catch_up": Need(100, "After a loss of state, any slot can be the first that a replica lacks."),
    "external_validity": Need(120, "Any request can still be executed, so it keeps its hash, or the reason why it is invalid."),
    "reliable_broadcast": Need(600, "It keeps the times and receivers of each broadcast."),
    "delivery/": Need(40, "Exact percentiles need the times of each copy."),
    "delivery/atomic_broadcast": Need(200, HISTORY),
    "delivery/atomic_broadcast_sparse": Need(400, "Each message takes an entry in Raft's log, which keeps 10,000."),
    **dict.fromkeys(("delivery_integrity", "no_duplication", "sender_belief", "conservation", "fifo_order", "key_order",
                     "dependency_order", "causal_order", "common_order"), Need(25, "Any copy can still arrive again.")),
    "auction/": Need(4000, "The outcome keeps each task, and the bids of an auction that a late bid can still change."),
    **dict.fromkeys(("auction_optimum", "auction_epsilon"), Need(6000, "It judges all bids at the end, when stalls are known.")),
    "auction/cbba_stream": Need(1600, "The run keeps each task of the workload."),
    "cbba_bundles": Need(400, "It keeps each task of the workload."),
    "hierarchy/": Need(1500, "The outcome keeps each task and its executions."),
    "completion": Need(800, "It keeps each task and its executions."),
    **dict.fromkeys(("gossip/", "coverage"), Need(250_000, "It keeps each receipt, and a message has up to 2,000.")),
    **dict.fromkeys(("maelstrom/", "operations", "echoes", "unique_ids", "set_full", "counter", "linearizable", "logs",
                     "transactions"), Need(1000, "It keeps the history of operations.")),
    **dict.fromkeys(("maelstrom/txn-list-append", "transactions"), Need(3000, "Each read in the history has its whole list.")),
    "coded/": Need(40_000, "It keeps each receipt, and the members' buffers fill."),
    "models/": Need(450, "The outcome keeps the times of each call."),
    **dict.fromkeys(("models/own_samples", "models/jobs"), Need(1500, "The outcomes keep each poll or task, and its calls.")),
    **dict.fromkeys(("models/voters", "models/wrong_answer"), Need(16_000, "The outcomes keep each voter's answer and call.")),
    "models/bidders": Need(4000, "It has the needs of auctions and of model calls."),
    "result_support": Need(120, "It keeps each poll."),
    "result_accuracy": Need(250, "It counts the results of each task, for its confidence interval."),
    "pipeline/": Need(300, "It has the needs of all four families."),
}


@dataclasses.dataclass(frozen=True)
class Growth:
    mebibytes: float
    units: int
    kind: str
    messages: int  # of the shorter run

    @staticmethod
    def between(short: Cost, long: Cost) -> "Growth":
        if short.events is None or long.events is None:
            raise CaseError("a steady run reaches the CPU limit")
        more = {kind: units - short.work.get(kind, 0) for kind, units in long.work.items()}
        kind = max(more, key=lambda each: more[each], default="events")
        mebibytes, messages = long.mebibytes - short.mebibytes, short.work.get("messages", 0)
        if more.get(kind, 0) <= 0:
            return Growth(mebibytes, max(long.events - short.events, 1), "events", messages)
        return Growth(mebibytes, more[kind], kind.replace("_", " "), messages)

    @property
    def bytes_each(self) -> float:
        return self.mebibytes * 2**20 / self.units

    def text(self) -> str:
        return f"{self.mebibytes:5.1f} MiB for {self.units} more {self.kind}, {max(self.bytes_each, 0):.0f} bytes each"


def with_only(checks: list, scenario: dict) -> dict:
    return {**scenario, "promised_checks": False, "checks": checks}


def growth_of(options: argparse.Namespace, name: str, case: cases.Case, checks: list, longer: int = 1) -> Growth:
    size, length = case.long or (case.sizes[0], 1)
    short = SHORT_RUN * length
    if name.startswith("auction/"):
        short = max(short, -(-AUCTIONS_LEAST // case.scenario(size, 1)["agents"][0]["workload"]["requests"]))
    # This part judges memory. Its CPU limit only stops a run that does not end, so it grows with the run's length.
    return Growth.between(*(measure(options.program, with_only(checks, case.scenario(size, longer * times * short)),
                                    3 * times * options.cpu_limit, allocated=True, flags=("--no-waits",))
                            for times in (1, LONG_RUN)))


def lasting_growth(options: argparse.Namespace, name: str, case: cases.Case, first: Growth) -> Growth:
    """The growth without checks in longer runs. `first` is that of the usual ones."""
    beyond_copy = COPIED_MESSAGES_MOST // first.messages + 2 if first.messages else 0
    return growth_of(options, name, case, [], max(LONG_RUN, beyond_copy))


def step_log_excesses(options: argparse.Namespace, case: cases.Case) -> list[str]:
    """The run has several times as many steps as the log keeps."""
    size, length = case.long or (case.sizes[0], 1)
    scenario = with_only([], case.scenario(size, 4 * LONG_RUN * SHORT_RUN * length))
    with_log, without = (measure(options.program, scenario, 3 * options.cpu_limit, allocated=True, flags=flags).mebibytes
                         for flags in ((), ("--no-waits",)))

    print(f"{'the log of steps':34}{with_log - without:5.1f} MiB")
    if with_log - without <= STEP_LOG_MEBIBYTES_MOST:
        return []
    return [f"the log of steps: {with_log - without:.1f} MiB; at most {STEP_LOG_MEBIBYTES_MOST:.1f} are explained"]


def need_of(name: str) -> Need | None:
    return NEEDS.get(name) or NEEDS.get(name.split("/")[0] + "/")


def exceeds_need(name: str, growth: Growth) -> bool:
    need = need_of(name)
    return growth.mebibytes >= MEBIBYTES_LISTED and not (need and growth.bytes_each <= need.bytes_most)


def survey(options: argparse.Namespace, selected: dict[str, cases.Case]) -> tuple[list[str], list[str], list[str]]:
    """Returns the explained growth, the unexplained growth and the errors."""
    print("\nThe peak memory of a long steady run, less that of a shorter one.\n")
    growths: dict[str, Growth] = {}
    errors = []
    for name, case in selected.items():
        if (name, "length") in cases.INHERENT:  # its longer run is no steady run
            continue
        try:
            bare = growths[name] = growth_of(options, name, case, [])
            if exceeds_need(name, bare):
                growths[name] = lasting_growth(options, name, case, bare)
            print(f"{name:34}{growths[name].text()}", flush=True)
            for check in case.scenario(case.sizes[0], 1)["checks"]:
                checker = check if isinstance(check, str) else next(iter(check))
                if checker not in growths:
                    checked = growth_of(options, name, case, [check])
                    growths[checker] = dataclasses.replace(checked, mebibytes=checked.mebibytes - bare.mebibytes)
                    print(f"  {checker:32}{growths[checker].text()}", flush=True)
        except CaseError as error:
            errors.append(f"{name}: {error}")
    explained = []
    unexplained = step_log_excesses(options, selected[STEP_LOG_CASE]) if STEP_LOG_CASE in selected else []
    for name, growth in growths.items():
        if growth.mebibytes < MEBIBYTES_LISTED:
            continue
        line, need = f"{name}, in a steady run: {growth.text().strip()}", need_of(name)
        if need and not exceeds_need(name, growth):
            explained.append(f"{line}\n    {need.reason}")
        else:
            unexplained.append(line + (f"; at most {need.bytes_most} are explained" if need else ""))
    return explained, unexplained, errors
