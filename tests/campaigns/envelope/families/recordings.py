"""Model clients that replay a trace of calls against recorded durations: every call is answered, with its own tokens."""

import dataclasses
import itertools
import json
from typing import Callable, Iterator, NamedTuple

from draft import Case, Draft, Json, expect

CALL_BYTES = 600  # a call and its reply, with headers
EPOCH_NS = 1_700_000_000 * 10**9


class Call(NamedTuple):
    start: float
    first_token: float
    seconds: float
    input: int
    output: int


def as_table(calls: list[Call]) -> str:
    return "time_s,ttft_s,latency_s,input_tokens,output_tokens\n" + "".join(",".join(map(str, call)) + "\n" for call in calls)


def as_responses(calls: list[Call]) -> str:
    return json.dumps([{"time_s": call.start, "error_code": None, "ttft_s": call.first_token, "end_to_end_latency_s": call.seconds,
                        "number_input_tokens": call.input, "number_output_tokens": call.output} for call in calls], indent=4)


def as_spans(calls: list[Call]) -> str:
    def span(call: Call) -> Json:
        values = {"request.model": {"stringValue": "m"}, "response.time_to_first_chunk": {"doubleValue": call.first_token},
                  "usage.input_tokens": {"intValue": str(call.input)}, "usage.output_tokens": {"intValue": str(call.output)}}
        return {"startTimeUnixNano": str(EPOCH_NS + round(call.start * 1e9)),
                "endTimeUnixNano": str(EPOCH_NS + round((call.start + call.seconds) * 1e9)),
                "attributes": [{"key": f"gen_ai.{key}", "value": value} for key, value in values.items()]}
    return "".join(json.dumps({"resourceSpans": [{"scopeSpans": [{"spans": [span(call)]}]}]}) + "\n" for call in calls)


FORMATS: list[Callable[[list[Call]], str]] = [as_table, as_responses, as_spans]


def generate(draft: Draft) -> Case:
    """The durations are those of other calls, so they are scaled to at most 10 times the recorded ones."""
    random = draft.random
    count, rows, seconds = random.choice([1, 3, 16]), random.choice([1, 20, 200]), random.choice([0.1, 2, 30])
    every = max(random.choice([0.01, 5]), draft.interval(CALL_BYTES, 4))
    starts = itertools.accumulate(random.expovariate(1 / every) for _ in range(rows))
    calls = [Call(start, seconds * random.uniform(0.05, 0.3), seconds * random.uniform(0.5, 1.5), random.randint(1, 8000),
                  random.randint(50, 500)) for start in starts]
    files = {name: random.choice(FORMATS)(random.sample(calls, rows)) for name in ("durations", "arrivals")}
    draft.add_group("provider", 1, ["model_provider"], model_provider={"models": [{"name": "m", "recording": "durations"}]})
    draft.add_group("user", count, ["model_client"], workload={"replay": "arrivals"})

    def oracle(outcome: Json) -> Iterator[str]:
        result = outcome["models"]
        yield from expect(result["conversations"]["completed"], rows, "conversations completed")
        yield from expect(result["tokens"]["input"], sum(call.input for call in calls), "input tokens billed")
        yield from expect(result["tokens"]["output"], sum(call.output for call in calls), "output tokens billed")

    stop_at = calls[-1].start + 15 * seconds + 10 * draft.network.delay + 10
    case = draft.finish(f"{count} model clients replay {rows} calls", stop_at, ["model_accounting"], oracle, 2 * rows * CALL_BYTES)
    return dataclasses.replace(case, files=files)
