"""Task hierarchies: every task is done, no honest member is accused, and the organisation recovers from its faults."""

from typing import Iterator

from draft import Case, Draft, Json, duration, expect
from faults import FaultModel, add_faults

BYZANTINE: tuple[Json, ...] = (
    {"behaviour": "silent"},
    {"behaviour": "replay", "probability": "10%", "memory": 50, "to": "anyone"},
    {"behaviour": "report_twice"},
    {"behaviour": "over_claim"},
    {"behaviour": "misreport"},
    {"behaviour": "claim_and_idle"},
    {"behaviour": "hoard"},
)
# These members send correct heartbeats, so only a deadline can tell them from slow ones. Deadlines are off by default.
NEED_DEADLINES = ("claim_and_idle", "hoard")
# Faults that last for the whole run, and so also slow down the last job.
LASTING = {"byzantine", "loss", "burst_loss"}
JOBS = 2
EVERY = 15
ELECTORS = 3
SETTLE = 20  # seconds from the end of the faults and of the first jobs to the last job


def member_options(draft: Draft) -> Json:
    options: Json = {"structure": draft.random.choice(["tree", "tree", "deep", "flat", "teams", "best"])}
    if draft.random.random() < 0.3:
        options["roles"] = [{"skill": "build"}, {"skill": "test"}]
    if draft.random.random() < 0.3:
        options["data"] = "direct"
    if draft.random.random() < 0.2:
        options["scheduler"] = draft.random.choice(["heft", "earliest_finish", "least_loaded"])
    return options


def generate(draft: Draft) -> Case:
    n = draft.random.choice([6, 20, 50])
    layers: list[str] = draft.random.choice([[], [], [], ["exactly_once"]])
    options = member_options(draft)
    tasks = 3 * n
    size = draft.random.choice([1000, 1000, 20_000 if draft.network.transmission(80_000 * tasks) < 1 else 1000])
    job = {"tasks": tasks, "layers": draft.random.choice([1, 3]), "work": "1Gf", "bytes": f"{size}B", "kinds": 2}
    last: Json = {"requests": 1}
    draft.add_group("member", n, [*layers, "hierarchy_member"], hierarchy_member=options)
    draft.add_group("owner", 1, [*layers, "job_owner"], workload={"requests": JOBS, "every": duration(EVERY)},
                    job_owner={"job": job})
    draft.add_group("last_owner", 1, [*layers, "job_owner"], workload=last, job_owner={"job": job})
    # A majority of the electors must survive, and the root is trusted.
    add_faults(draft, FaultModel("member", n, 1, BYZANTINE, trusted=ELECTORS, lost_state=True), EVERY + 3)
    if any(fault.get("behaviour") in NEED_DEADLINES for fault in draft.faults):
        options["enforce_deadlines"] = True
    lasting = LASTING & draft.features.union(fault.get("link", "") for fault in draft.faults)
    last_at = max(JOBS * EVERY, draft.healed) + SETTLE
    last["start"] = duration(last_at)

    def oracle(outcome: Json) -> Iterator[str]:
        result = outcome["hierarchy"]
        yield from expect(sum(job.get("completed") or 0 for job in result["jobs"]), (JOBS + 1) * tasks, "tasks done")
        if result["accusations"] and "byzantine" not in draft.features:
            yield "an honest member is accused"
        if lasting:
            return
        if result["unassigned_agents"]:
            yield f"{result['unassigned_agents']} have no place at the end"
        # All live members are in the tree, so the prediction is that of a run without faults.
        predicted, latency = result["jobs"][-1]["predicted"]["makespan"], result["jobs"][-1]["latency_ns"]
        if latency > 1.5 * predicted + 1e9 * (1 + 20 * draft.network.delay):
            yield f"the last job took {latency / 1e9:.1f} s; {predicted / 1e9:.1f} s were predicted"

    stop_at = last_at + 35
    heartbeats = stop_at * 20 * n * 300
    work = (JOBS + 1) * tasks * 10 * size + n * n * 300
    checks = ["tree", "role_holder", "job_finality", "capacity", "assignment_certificate"]
    return draft.finish(f"{' '.join([*layers, options['structure']])}, {n} members", stop_at, checks, oracle,
                        2 * heartbeats + 4 * work)
