"""Task hierarchies: every task of every job is done, and no honest member is accused."""

from typing import Iterator

from draft import Case, Draft, Json, duration, expect
from faults import FaultModel, add_faults

# Members that keep tasks without doing them are detected only with `task_timeout`, which is off by default.
BYZANTINE: tuple[Json, ...] = (
    {"behaviour": "silent"},
    {"behaviour": "replay", "probability": "10%", "memory": 50, "to": "anyone"},
    {"behaviour": "report_twice"},
    {"behaviour": "over_claim"},
    {"behaviour": "misreport"},
)
JOBS = 2
EVERY = 15
ELECTORS = 3


def generate(draft: Draft) -> Case:
    n = draft.random.choice([6, 20, 50])
    layers: list[str] = draft.random.choice([[], [], [], ["exactly_once"]])
    structure = draft.random.choice(["tree", "tree", "flat", "teams", "best"])
    tasks = 3 * n
    draft.add_group("member", n, [*layers, "hierarchy_member"], hierarchy_member={"structure": structure})
    draft.add_group("owner", 1, [*layers, "job_owner"], workload={"requests": JOBS, "every": duration(EVERY)},
                    job_owner={"job": {"tasks": tasks, "layers": draft.random.choice([1, 3]), "work": "1Gf"}})
    # A majority of the electors must survive, and the root is trusted.
    add_faults(draft, FaultModel("member", n, 1, BYZANTINE, trusted=ELECTORS, lost_state=True), EVERY + 3)

    def oracle(outcome: Json) -> Iterator[str]:
        result = outcome["hierarchy"]
        yield from expect(sum(job.get("completed") or 0 for job in result["jobs"]), JOBS * tasks, "tasks done")
        if result["accusations"] and "byzantine" not in draft.features:
            yield "an honest member is accused"

    stop_at = max(JOBS * EVERY, draft.healed) + 45
    heartbeats = stop_at * 20 * n * 300
    work = JOBS * tasks * 10_000 + n * n * 300
    return draft.finish(f"{' '.join([*layers, structure])}, {n} members", stop_at, ["role_holder", "capacity"], oracle,
                        2 * heartbeats + 4 * work)
