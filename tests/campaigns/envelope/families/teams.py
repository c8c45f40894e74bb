"""Hierarchies whose tasks are model calls, with reviews, rate limits, budgets and crashes.

Every job ends within the default bounds of the checkers, and no member is accused. A job has a result unless a review, a
budget or a failed call can explain why not. Without faults and deadlines, no task runs twice.
"""

from typing import Iterator

from draft import Case, Draft, Json, duration, expect

START = 3  # seconds until the first job
FIRST_TOKEN, PER_TOKEN, OUTPUT_TOKENS = 0.2, 0.002, 100
FIRST_CALL_COST = 0.007  # at most
TIMEOUT = 8  # seconds, if calls can be lost
CHECKS = ["tree", "role_holder", "completion", "prediction"]


def draw_calls(draft: Draft) -> Json:
    output = draft.random.choice([OUTPUT_TOKENS, {"mean": OUTPUT_TOKENS, "cap": 3 * OUTPUT_TOKENS}])
    return {"turns": draft.random.choice([1, 1, 3]), "input_tokens": {"mean": 1000, "cap": 3000}, "output_tokens": output}


def draw_job(draft: Draft) -> tuple[Json, int]:
    """The job, and the number of its calls if every first attempt succeeds."""
    calls, tasks = draw_calls(draft), draft.random.choice([1, 4, 10])
    shape = draft.random.choice(["generated", "mixed", "created"])
    draft.features.add(shape)
    job: Json = {"tasks": tasks, "layers": draft.random.choice([1, 3]), "calls": calls}
    if shape == "mixed":
        sorts: list[Json] = [{"calls": calls}, {"work": "200Mf"}]
        job = {"graph": [{**sorts[task % 2], "after": [task // 2] * (task > 0)} for task in range(tasks)]}
    if shape == "created":
        job = {"calls": calls, "types": [{"name": "part"}],
               "graph": [{"creates": [{"type": "part", "count": tasks}]}, {"after": [0]}]}
        tasks += 2
    if draft.random.random() < 0.5:
        job["review"] = draft.random.choice([{"calls": {"input_tokens": 200, "output_tokens": 10}}, {"accept": "80%"}])
        draft.features.add("review")
    if draft.random.random() < 0.3:
        job["budget"] = round(FIRST_CALL_COST + 0.002 * tasks * calls["turns"] * draft.random.uniform(0, 1.5), 6)
        draft.features.add("budget")
    return job, tasks * (calls["turns"] + ("review" in job))


def add_fault(draft: Draft, count: int, busy_for: float) -> str:
    fault = draft.random.choice(["none", "none", "none", "root crash", "crash", "provider restart", "wrong_answer"])
    at, other = START + draft.random.uniform(0, busy_for), f"member[{draft.random.randrange(1, count)}]"
    if fault == "wrong_answer":
        draft.faults.append({"behaviour": fault, "agents": other})
    elif fault == "provider restart":
        draft.faults.append({"behaviour": "crash_recover", "agents": "provider", "at": duration(at), "until": duration(at + 3)})
    elif fault != "none":
        draft.faults.append({"behaviour": "crash", "agents": "member[0]" if fault == "root crash" else other, "at": duration(at)})
    draft.features |= {fault} - {"none"}
    return fault


def generate(draft: Draft) -> Case:
    count, jobs = draft.random.choice([4, 7, 10]), draft.random.choice([1, 1, 3])
    job, calls = draw_job(draft)
    call_time = FIRST_TOKEN + PER_TOKEN * OUTPUT_TOKENS + 8 * draft.network.delay
    fault = add_fault(draft, count, calls * call_time / 3)
    caller: Json = {"timeout": f"{TIMEOUT}s"} if fault == "provider restart" else {}
    provider: Json = {"models": [{"name": "model", "first_token": {"mean": duration(FIRST_TOKEN), "cap": "2s"},
                                  "per_token": duration(PER_TOKEN), "prices": {"input": 1, "output": 10}, "accuracy": "80%"}]}
    limit = draft.random.choice(["no limit", "no limit", "limit", "patient callers"])
    if limit != "no limit":
        provider |= {"limits": {"requests": 2, "per": "1s"}, "retry_after": draft.random.random() < 0.5}
        caller |= {"retries": 1000} if limit == "patient callers" else {}
    options: Json = {"structure": draft.random.choice(["tree", "flat", "teams", "deep", "best"]), "caller": caller,
                     "enforce_deadlines": draft.random.random() < 0.4, "delegation_tokens": 100}
    draft.features |= {limit, *["enforce_deadlines"] * options["enforce_deadlines"]}
    draft.add_group("member", count, ["hierarchy_member"], hierarchy_member=options)
    draft.add_group("owner", 1, ["job_owner"], job_owner={"job": job},
                    workload={"requests": jobs, "start": duration(START), "every": "1s"})
    draft.add_group("provider", 1, ["model_provider"], model_provider=provider)

    def oracle(outcome: Json) -> Iterator[str]:
        result, answers = outcome["hierarchy"], outcome["models"]["answers"]
        yield from expect(answers["results"] - answers["unfinished"], jobs, "jobs ended")
        if not draft.features & {"review", "budget", "limit"}:
            yield from expect(answers["correct"] + answers["accepted_wrong"], jobs, "jobs have a result")
        if result["accusations"] or result["observed_abilities"]:
            yield f"members are accused: {result['accusations'] or result['observed_abilities']}"
        if fault != "crash" and not options["enforce_deadlines"] and result["waste"]["repeated_executions"]:
            yield f"{result['waste']['repeated_executions']} repeated executions"

    # One call after the other, with as many again for rework, at the rate limit and with the longest backoff at the end.
    stop_at = START + 20 + 3 * TIMEOUT * (fault == "provider restart") + 2 * jobs * calls * max(call_time, 0.5)
    checks = CHECKS + ["model_limits"] * (limit != "no limit")
    if fault != "wrong_answer":  # a Byzantine member may make all calls, and leave nothing to judge
        checks += ["model_accounting"] + ["model_budgets"] * ("budget" in job)
    case = draft.finish(f"{jobs} jobs of model calls, {options['structure']} of {count} members", stop_at, checks, oracle,
                        2 * stop_at * 20 * count * 400 + jobs * calls * 100_000)
    if "budget" in job:  # it may not cover a single task, which leaves `completion` untested
        case.scenario["expect"] = {"checks": {"completion": "untested"}}
    return case
