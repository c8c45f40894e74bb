"""Voting among model agents: with a perfect model and a tolerable number of faulty voters, every result is correct."""

from typing import Iterator

from draft import Case, Draft, Json, duration, expect
from families.consensus import PROTOCOLS, VOTE_BYTES
from faults import FaultModel, add_faults

TASKS = 12
REPLICAS = 4
VOTER_FAULTS = ({"behaviour": "silent"}, {"behaviour": "wrong_answer"}, {"behaviour": "wrong_answer", "answer": "common"})
LAYERS: tuple[list[str], ...] = ([], ["at_least_once"], ["exactly_once"])
DEADLINE = 600  # the default, in seconds


def generate(draft: Draft) -> Case:
    arrangement = draft.random.choice(["samples", "voters", "consensus", "consensus"])
    board = draft.random.choice(PROTOCOLS) if arrangement == "consensus" else None
    layers = draft.random.choice(LAYERS)
    samples = draft.random.choice([3, 5, 9])
    accuracy = draft.random.choice([100, 100, 70])
    calls: Json = {"turns": draft.random.choice([1, 3]), "input_tokens": 2000, "output_tokens": {"mean": 200}}
    call_seconds = draft.random.choice([0.2, 5])
    model = {"name": "m", "first_token": {"mean": duration(call_seconds)}, "per_token": "1ms", "accuracy": f"{accuracy}%"}
    rule = {"rule": draft.random.choice(["majority", "plurality"]), "early": draft.random.random() < 0.5}
    inputs = (samples + 1) * (4 * REPLICAS if board else 8)
    every = max(0.05, draft.interval(inputs * VOTE_BYTES, inputs, inputs if board else 0))
    workload = {"requests": TASKS, "every": duration(every)}
    client: Json = {"consensus_client": {"replicas": "board"}} if board else {}

    draft.add_group("provider", 1, [*layers, "model_provider"], model_provider={"models": [model]})
    asks: Json = {"samples": samples, "calls": calls} if arrangement == "samples" else {"voters": "voter", **client}
    draft.add_group("user", 1, [*layers, "vote_requester"], vote_requester={**asks, **rule}, workload=workload)
    if arrangement != "samples":
        draft.add_group("voter", samples, [*layers, "model_voter"], model_voter={"calls": calls, **client})
    if board:
        draft.add_group("board", REPLICAS, [*layers, "vote_tally", board.name])

    # Without a delivery layer, a lost request or vote is a missing vote.
    reliable = bool(layers)
    if board and draft.random.random() < 0.6:
        faults = FaultModel("board", REPLICAS, 1, board.byzantine, loss=reliable, any_partition=False)
    elif arrangement == "samples":
        faults = FaultModel("provider", 1, 0, loss=reliable, interruptions=False)
    else:
        faults = FaultModel("voter", samples, samples // 2, VOTER_FAULTS, loss=reliable, interruptions=reliable,
                            any_partition=False, lost_state=True)
    busy_for = TASKS * every + 3 * call_seconds + 20 * draft.network.delay
    add_faults(draft, faults, busy_for)

    def oracle(outcome: Json) -> Iterator[str]:
        voting = outcome["voting"]
        yield from expect(voting["decided"] + sum(voting["undecided"].values()), TASKS, "polls ended")
        yield from expect(TASKS - voting["undecided"]["no_tally"], TASKS, "polls counted")
        if accuracy == 100:
            yield from expect(outcome["models"]["answers"]["correct"], TASKS, "results correct")
        elif not draft.faults and not draft.outages:
            yield from expect(voting["decided"], TASKS, "polls decided")

    waits_for_deadline = faults.group == "voter" and bool(draft.faulty or draft.longest_fault)
    stop_at = draft.healed + 2 * draft.longest_fault + 20 * busy_for + 180 + DEADLINE * waits_for_deadline
    work = TASKS * (samples + 1) * (calls["turns"] + 1 + 25 * bool(board)) * VOTE_BYTES * (2 if layers else 1)
    idle = stop_at * (board.idle_messages if board else 0) * REPLICAS * VOTE_BYTES
    # Open requests are retransmitted while a fault lasts, and a layer keeps trying to reach a faulty agent.
    blocked_for = stop_at if layers and draft.faulty else 10 + draft.longest_fault
    recovery = blocked_for * draft.agents() * (REPLICAS if board else 1) * VOTE_BYTES * bool(draft.faults or draft.outages)
    checks = ["result_support"] + ["agreement", "validity", "total_order"] * bool(board)
    title = f"{rule['rule']} of {samples} by {board.name if board else arrangement} over [{' '.join(layers)}]"
    return draft.finish(f"{title}, faults in {faults.group}", stop_at, checks, oracle, 2 * (work + idle) + recovery)
