"""Providers and callers against derived answers. Run by itself, it prints the table of docs/validation/language-models.md."""

import collections
import math

from model_support import PRICES, client, model, outcome, provider, scenario, seeds

Row = collections.namedtuple("Row", "quantity predicted simulated tolerance")
STANDARD_ERRORS = 4
NO_RETRIES = {"retries": 0}
POISSON = {"arrivals": "poisson"}


def completed(document):
    return outcome(document)["conversations"]["completed"]


def simultaneous_calls():
    """The bucket admits 60 calls. Their two retries span between 1.125 s and 1.5 s, in which it gains one more."""
    return Row("successes of 100 simultaneous calls, 60 per minute, default retries", 61,
               completed(scenario(provider(limits={"requests": 60}), client(count=100))), 0)


def growing_context():
    result = outcome(scenario(provider(), client(calls={"turns": 20, "input_tokens": 2000, "growth": 500})))
    return Row("input tokens of 20 turns, 2,000 tokens growing by 500", 135_000, result["tokens"]["input"], 0)


def overload(window, predicted):
    """The last of 1,000 calls, 0.29 s apart, arrives at 289.71 s.

    A bucket admits its first 60 calls and one per second. Fixed windows admit 60 in each of five minutes.
    """
    document = scenario(provider(limits={"requests": 60, "window": window}), client(1000, "290ms", caller=NO_RETRIES))
    return Row(f"calls admitted in 289.7 s of overload, 60 per minute, `window: {window}`", predicted, completed(document), 0)


def erlang_loss(distribution, calls=10_000, slots=4, offered=3):
    """The formula holds for any distribution of the duration. Losses cluster, which the tolerance allows for twice over."""
    terms = [offered ** k / math.factorial(k) for k in range(slots + 1)]
    predicted = terms[-1] / sum(terms)
    result = outcome(scenario(provider(model(first_token={"mean": f"{offered}s", "distribution": distribution}),
                                       limits={"concurrency": slots}),
                              client(calls, "1s", caller=NO_RETRIES, workload=POISSON)))
    return Row(f"share refused by 4 slots at a load of 3, {distribution} durations (Erlang B)", predicted,
               result["refusals"]["concurrency"] / calls,
               STANDARD_ERRORS * math.sqrt(2 * predicted * (1 - predicted) / calls))


def single_session(calls=20_000):
    """M/D/1 at a utilisation of 0.5. The asymptotic variance of its mean wait is 3.1 / calls, by Lindley's recursion."""
    result = outcome(scenario(provider(), client(calls, "2s", workload=POISSON, outstanding=1)))
    return Row("seconds of waiting, one session, calls of 1 s every 2 s (Pollaczek–Khinchine)", 0.5,
               result["waiting_ns"]["mean"] / 1e9, STANDARD_ERRORS * math.sqrt(3.1 / calls))


def retried_errors(calls=5000):
    result = outcome(scenario(provider(model(errors="40%")), client(calls, "1s")))
    predicted = 0.4 ** 3
    return Row("share of calls that fail, 40% errors, two retries", predicted, result["failures"]["error"] / calls,
               STANDARD_ERRORS * math.sqrt(predicted * (1 - predicted) / calls))


def total_tokens():
    """The bucket holds 30,000 of the 600,000 tokens, and gains 500 per second. The last call then takes 1 s."""
    result = outcome(scenario(provider(limits={"tokens": 30_000}, retry_after=True),
                              client(300, outstanding=4, caller={"retries": 1000}, calls={"output_tokens": 1000})))
    return Row("seconds until the last of 300 calls of 2,000 tokens is admitted, 30,000 tokens per minute",
               (600_000 - 30_000) // 500, round(result["tasks"]["latency_ns"]["max"] / 1e9 - 1, 3), 0)


def cached_conversation(minutes, written, read):
    """The three turns have 10,000, 11,000 and 12,000 input tokens.

    With a warm cache they write 12,000 tokens and read 21,000. After each expiry they write their whole input, 33,000 in all.
    """
    calls = {"turns": 3, "input_tokens": 10_000, "growth": 1000, "output_tokens": 100, "cache_context": True,
             "tool_time": f"{minutes}min"}
    result = outcome(scenario(provider(model(prices={**PRICES, "cache_write": 3.75}, cache={})), client(calls=calls)))
    return Row(f"cost of three turns, {minutes} min apart, with a cache of 5 min", (written * 3.75 + read * 0.3 + 300 * 15) / 1e6,
               result["tasks"]["cost"]["max"], 0)


def cascade(tasks=4000):
    """A task costs a small call and a review, and a large call if the review rejects the answer."""
    small, review, large = (1000 * 0.5 + 200 * 2) / 1e6, (500 * 0.5 + 20 * 2) / 1e6, (1000 * 3 + 200 * 15) / 1e6
    rejected = 0.7 * 0.05 + 0.3 * 0.9
    cheap = model("small", prices={"input": 0.5, "output": 2}, accuracy="70%", false_rejection="5%", false_acceptance="10%")
    user = client(tasks, "1s", escalate_to=[{"model": "large"}], review={"calls": {"input_tokens": 300, "output_tokens": 20}})
    return Row("mean cost of a task in a cascade whose reviewer rejects 30.5%", small + review + rejected * large,
               outcome(scenario(provider(cheap, model()), user))["tasks"]["cost"]["mean"],
               STANDARD_ERRORS * large * math.sqrt(rejected * (1 - rejected) / tasks))


def interval_coverage(runs=200, accuracy=0.7):
    groups = [client(50, "1s", name=f"team{number}") for number in range(4)]
    intervals = seeds(scenario(provider(model(accuracy=f"{accuracy:.0%}")), *groups),
                      {end: f"outcome.models.answers.accuracy_{end}" for end in ("low", "high")}, runs)
    return Row(f"share of {runs} seeds whose 95% interval holds the accuracy, four groups with the same 50 tasks", 0.95,
               sum(each["low"] <= accuracy <= each["high"] for each in intervals) / runs,
               STANDARD_ERRORS * math.sqrt(0.95 * 0.05 / runs))


def rows():
    yield simultaneous_calls()
    yield growing_context()
    yield overload("bucket", 60 + 289)
    yield overload("fixed", 5 * 60)
    yield from map(erlang_loss, ("exponential", "fixed"))
    yield single_session()
    yield retried_errors()
    yield total_tokens()
    yield cached_conversation(1, written=12_000, read=21_000)
    yield cached_conversation(6, written=33_000, read=0)
    yield cascade()
    yield interval_coverage()


if __name__ == "__main__":
    print("| quantity | predicted | simulated | tolerance |\n|---|---:|---:|---:|")
    for row in rows():
        form = ".3g" if row.tolerance else ",g"
        print(f"| {row.quantity} | {row.predicted:{form}} | {row.simulated:{form}} | {row.tolerance:.2g} |")
