"""Model clients: with enough retries every conversation completes, and its cost follows from its tokens."""

from typing import Iterator

from draft import Case, Draft, Json, duration, expect
from families import voting
from faults import GENERIC_BEHAVIOURS, FaultModel, add_faults

CHECKS = ["model_limits", "model_accounting"]
PRICES = {"input": 3, "cached_input": 0.5, "output": 15}
CALL_BYTES = 600  # a call and its reply, with headers and acknowledgements
OUTPUT_MAX = 1000
RETRIES = 40
TIMEOUT = 600  # the default, in seconds


def generate(draft: Draft) -> Case:
    """Add a generator here for each further protocol that calls models."""
    if draft.seed % 5 in (1, 3):
        return voting.generate(draft)
    return clients(draft)


def limits_for(draft: Draft, calls_per_second: float, call_seconds: float, input_max: int) -> Json:
    """Limits of which the mean load takes at most the draft's share, so that only bursts and backlogs are refused."""
    per = draft.random.choice([1, 60])
    calls = max(2, round(calls_per_second * per / draft.load))
    every_limit = {"requests": calls, "input_tokens": calls * input_max, "output_tokens": calls * OUTPUT_MAX,
                   "concurrency": max(2, round(calls_per_second * call_seconds / draft.load))}
    chosen = draft.random.sample(sorted(every_limit), draft.random.randint(1, 4))
    period = {"per": f"{per}s", "window": draft.random.choice(["bucket", "fixed"])} if chosen != ["concurrency"] else {}
    return {**{name: every_limit[name] for name in chosen}, **period}


def clients(draft: Draft) -> Case:
    count, requests, turns = draft.random.choice([1, 4, 16]), draft.random.choice([3, 12]), draft.random.choice([1, 1, 4])
    layers = draft.random.choice(["", "", "at_least_once", "exactly_once fifo"]).split()
    call_seconds = draft.random.choice([0.3, 5])
    every = max(draft.random.choice([0.2, 10]), draft.interval(count * turns * CALL_BYTES, 4 * count * turns))
    model = {"name": "m", "first_token": {"mean": duration(call_seconds / 2), "distribution": "uniform"},
             "per_token": duration(call_seconds / 400), "prices": PRICES, "errors": draft.random.choice(["0%", "5%"])}
    options = {"models": [model], "retry_after": draft.random.random() < 0.5,
               "abandoned": draft.random.choice(["billed", "free"]),
               "limits": limits_for(draft, count * turns / every, call_seconds, 2000 + turns * OUTPUT_MAX)}
    caller: Json = {"retries": RETRIES}
    calls = {"turns": turns, "input_tokens": 2000, "output_tokens": {"mean": 200, "cap": OUTPUT_MAX}, "cached_tokens": 500}
    has_backup, has_budget = draft.random.random() < 0.4, draft.random.random() < 0.3
    if has_backup:
        caller.update(retries=RETRIES // 2, fallbacks=[{"provider": "backup"}])
    if has_budget:
        caller["budget"] = round(0.006 * turns * requests * draft.random.uniform(0.7, 2) + 0.03, 6)
        draft.features.add("budget")

    draft.add_group("provider", 1, [*layers, "model_provider"], model_provider=options)
    if has_backup:
        draft.add_group("backup", 1, [*layers, "model_provider"], model_provider={"models": [model]})
    draft.add_group("user", count, [*layers, "model_client"], model_client={"caller": caller, "calls": calls},
                    workload={"requests": requests, "every": duration(every), "arrivals": "poisson"})
    # With a backup the first provider may fail for good. It corrupts no bytes, because a caller believes its answers.
    busy_for = requests * every + turns * call_seconds
    add_faults(draft, FaultModel("provider", 1, int(has_backup), GENERIC_BEHAVIOURS[:3], lost_state=True), busy_for)

    def oracle(outcome: Json) -> Iterator[str]:
        result = outcome["models"]
        done, tokens = result["conversations"]["completed"], result["tokens"]
        yield from expect(done + result["failures"]["budget"] * has_budget, count * requests, "conversations completed")
        yield from expect(result["answers"]["correct"], done, "results correct")
        price = (tokens["input"] - tokens["cached"]) * 3 + tokens["cached"] * 0.5 + tokens["output"] * 15
        if abs(result["cost"] - price / 1e6) > 1e-9:
            yield f"the cost is {result['cost']}, but the tokens cost {price / 1e6}"
        if not draft.faults and not draft.outages:
            yield from expect(result["calls"]["replied"], result["calls"]["billed"], "billed calls replied")

    longest_call = RETRIES * (TIMEOUT + 60)
    stop_at = draft.healed + 10 * busy_for + turns * longest_call
    attempts = count * requests * turns * (RETRIES if draft.faulty or draft.longest_fault else 6)
    retransmissions = 40 if layers and (draft.faulty or draft.longest_fault) else 2
    case = draft.finish(f"{count} model clients over [{' '.join(layers)}]", stop_at,
                        CHECKS + ["model_budgets"] * has_budget + [{"model_progress": {"within": duration(turns * longest_call)}}],
                        oracle, attempts * CALL_BYTES * retransmissions)
    if has_backup and draft.faults:  # the only provider with limits may be faulty throughout, which leaves no call to judge
        case.scenario["expect"] = {"checks": dict.fromkeys(["model_limits"] + ["model_budgets"] * has_budget, "untested")}
    return case
