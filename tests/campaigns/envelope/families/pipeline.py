"""All families in one run: a hierarchy auctions its tasks, and a replicated board agrees on each award."""

from typing import Iterator

from draft import Case, Draft, Json, duration, expect
from families.consensus import PROTOCOLS
from faults import FaultModel, add_faults
from long_tasks import Hosts, draw_work, is_chosen

MEMBERS = 7
CONTRACTORS = 10
REPLICAS = 4
TASKS = 12
LEADERS = 4  # of a tree of MEMBERS with a span of 2
CONTRACTOR_FAULTS = ({"behaviour": "no_show"}, {"behaviour": "silent"})
# Over Graham's bound for list scheduling. A leader is given its next task before it has sold the current one.
FACTOR = 2


def long_tasks(draft: Draft) -> Case:
    """Tasks that outlast the plain limits, for contractors that may be scarce. There is no board."""
    count = draft.random.choice([2, 3, CONTRACTORS])
    hosts = Hosts.draw(draft, count, may_share=count < CONTRACTORS)
    work = draw_work(draft, TASKS, 10 / hosts.sharing)
    draft.add_group("contractor", count, ["bidder"], bidder={"capacity": draft.random.choice([1, 1, LEADERS])})
    draft.add_group("member", MEMBERS, ["auctioned", "hierarchy_member"], hierarchy_member={"span": 2},
                    auctioned={"auctioneer": {"bidders": "contractor"}})
    draft.add_group("owner", 1, ["job_owner"], workload={"requests": 1, "start": duration(1)},
                    job_owner={"job": {"graph": [{"work": f"{round(each * 1000)}Mf"} for each in work]}})
    hosts.place(draft)
    if draft.random.random() < 0.5:
        add_faults(draft, FaultModel("contractor", count, 1, CONTRACTOR_FAULTS, loss=False, lost_state=True,
                                     interruptions=hosts.sharing == 1), hosts.least_time(work))
    # Bids do not show a contractor's queue, so with spare capacity the cheapest may get the tasks of all leaders.
    at_once = LEADERS if draft.groups[0]["bidder"]["capacity"] == 1 else 1
    limit = FACTOR * hosts.greedy_time(work, at_once) + TASKS * (1 + 40 * draft.network.delay)
    stop_at = limit + (draft.healed + limit) * bool(draft.faults or draft.outages)

    def oracle(outcome: Json) -> Iterator[str]:
        yield from expect(sum(job.get("completed") or 0 for job in outcome["hierarchy"]["jobs"]), TASKS, "tasks done")
        yield from expect(outcome["auction"]["done"], TASKS, "tasks paid")
        if not draft.faults and not draft.outages:
            yield from expect(outcome["auction"]["failed"] + outcome["auction"]["waste"]["unpaid_executions"], 0, "failed sales")

    case = draft.finish(f"pipeline of long tasks, {count} contractors", stop_at, ["auction_holders", "auction_payments"], oracle,
                        stop_at * (2 * 20 * MEMBERS * 300 + LEADERS * count * 1000))
    return hosts.with_platform(draft, case)


def generate(draft: Draft) -> Case:
    if is_chosen(draft, 0.3):
        return long_tasks(draft)
    board = draft.random.choice(PROTOCOLS)
    layers = draft.random.choice([["at_least_once"], ["exactly_once", "witness"], ["exactly_once", "fifo", "witness"]])
    committed = {"messages": ["award"], "consensus_client": {"replicas": "board"}}
    draft.add_group("member", MEMBERS, [*layers, "committed", "auctioned", "hierarchy_member"], hierarchy_member={"span": 2},
                    auctioned={"auctioneer": {"bidders": "contractor"}}, committed=committed)
    # A contractor has room for the call of one member, or for those of all at once.
    capacity = draft.random.choice([1, 2 * MEMBERS])
    draft.add_group("contractor", CONTRACTORS, [*layers, "committed", "bidder"], bidder={"capacity": capacity},
                    committed=committed)
    draft.add_group("board", REPLICAS, [*layers, board.name])
    draft.add_group("owner", 1, [*layers, "job_owner"], job_owner={"job": {"tasks": TASKS, "layers": 2, "work": "100Mf"}},
                    workload={"requests": 1, "start": duration(1)})
    model = draft.random.choice([
        FaultModel("member", MEMBERS, 1),
        FaultModel("contractor", CONTRACTORS, 1, CONTRACTOR_FAULTS, lost_state=True),
        FaultModel("board", REPLICAS, 1, board.byzantine, any_partition=False),
    ])
    add_faults(draft, model, 2 + 100 * draft.network.delay)

    def oracle(outcome: Json) -> Iterator[str]:
        yield from expect(sum(job.get("completed") or 0 for job in outcome["hierarchy"]["jobs"]), TASKS, "tasks done")
        # A member that is replaced cannot cancel its sale. Each such payment must be reported as a repeated execution.
        result, paid = outcome["hierarchy"], outcome["auction"]["done"]
        lossy = any("loss" in fault.get("link", "") for fault in draft.faults)
        interrupted = model.group == "member" and (draft.faulty or draft.longest_fault)
        repeats = result["waste"]["repeated_executions"] if interrupted or (lossy and result["suspicions"]) else 0
        if not TASKS <= paid <= TASKS + repeats:
            yield f"{paid} payments for {TASKS} tasks and {repeats} excused repetitions"

    checks = ["role_holder", "auction_holders", "agreement", "total_order"] + ["no_duplication"] * ("witness" in layers)
    stop_at = draft.healed + 60 + 600 * draft.network.delay
    heartbeats = stop_at * (20 * MEMBERS + board.idle_messages * REPLICAS) * 500
    return draft.finish(f"pipeline over {' '.join(layers)}, {board.name} board, faults in {model.group}", stop_at, checks, oracle,
                        2 * heartbeats + TASKS * 500_000)
