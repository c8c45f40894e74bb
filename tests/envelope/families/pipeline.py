"""All families in one run: a hierarchy auctions its tasks, and a replicated board agrees on each award."""

from typing import Iterator

from draft import Case, Draft, Json, duration, expect
from families.consensus import PROTOCOLS
from faults import FaultModel, add_faults

MEMBERS = 7
CONTRACTORS = 10
REPLICAS = 4
TASKS = 12


def generate(draft: Draft) -> Case:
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
        FaultModel("contractor", CONTRACTORS, 1, [{"behaviour": "no_show"}, {"behaviour": "silent"}], lost_state=True),
        FaultModel("board", REPLICAS, 1, board.byzantine, any_partition=False),
    ])
    add_faults(draft, model, 2 + 100 * draft.network.delay)

    def oracle(outcome: Json) -> Iterator[str]:
        yield from expect(sum(job.get("completed") or 0 for job in outcome["hierarchy"]["jobs"]), TASKS, "tasks done")

    checks = ["role_holder", "auction_holders", "agreement", "total_order"] + ["no_duplication"] * ("witness" in layers)
    stop_at = draft.healed + 60 + 600 * draft.network.delay
    heartbeats = stop_at * (20 * MEMBERS + board.idle_messages * REPLICAS) * 500
    return draft.finish(f"pipeline over {' '.join(layers)}, {board.name} board, faults in {model.group}", stop_at, checks, oracle,
                        2 * heartbeats + TASKS * 500_000)
