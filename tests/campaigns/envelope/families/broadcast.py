"""Byzantine reliable broadcast: every honest member delivers every broadcast of an honest member."""

from typing import Iterator

from draft import Case, Draft, Json, duration, expect
from faults import GENERIC_BEHAVIOURS, FaultModel, add_faults

BYZANTINE: tuple[Json, ...] = (*GENERIC_BEHAVIOURS, {"behaviour": "equivocate"}, {"behaviour": "withhold_votes"})
REQUESTS = 5


def generate(draft: Draft) -> Case:
    # Bracha's protocol assumes reliable links, so it meets message loss only inside a reliable layer.
    layers: list[str] = draft.random.choice([[], ["at_least_once"], ["exactly_once"]])
    n = draft.random.choice([4, 7, 10])
    payload = draft.payload([100, 10_000], 2 * n * n)
    message = payload + 300
    every = max(0.01, draft.interval(2 * n * n * message, 4 * n * n))
    draft.add_group("member", n, [*layers, "bracha"],
                    workload={"requests": REQUESTS, "every": duration(every), "payload": f"{payload}B"})
    model = FaultModel("member", n, (n - 1) // 3, BYZANTINE, loss=bool(layers), interruptions=bool(layers))
    add_faults(draft, model, REQUESTS * every)
    within = draft.healed + REQUESTS * every + 45

    def oracle(outcome: Json) -> Iterator[str]:
        if not draft.faulty and not draft.healed:  # the checker covers the other cases
            yield from expect(outcome["broadcast"]["complete"], n * REQUESTS, "broadcasts delivered by all")

    checks = [{"reliable_broadcast": {"within": duration(within)}}]
    work = REQUESTS * n * 2 * n * n * message
    stop_at = within + REQUESTS * every + 1
    probes = stop_at * n * n * message if draft.faulty or draft.healed else 0
    return draft.finish(f"{' '.join([*layers, 'bracha'])}, {n} members, {payload} B", stop_at, checks, oracle, 3 * work + probes)
