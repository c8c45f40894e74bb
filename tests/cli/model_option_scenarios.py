"""Scenarios and values that show the options of `model_provider` and `model_client`, for option_scenarios.py."""

import copy

from model_support import PRICES, client, model, provider, scenario

LAWS = ("exponential", "pareto", "normal")
RATES = {"requests": 3, "input_tokens": 2500, "per": "2s"}
LONG_CONTEXT = {"above": 1100, "input": 6, "output": 20}
TOKENS = {"requests": 3, "tokens": 3000, "per": "2s"}


def served(own=None, caller=None, calls=None, **options):
    """The last model of the provider is the one that is called."""
    caller = {"model": "large", "fallbacks": [{}], **(caller or {})}
    return scenario(provider(model("other"), model(**(own or {})), **options), provider(name="other"),
                    client(6, "100ms", caller=caller, calls={"turns": 2, "cached_tokens": 500, **(calls or {})}), stop_at="1min")


def cascade():
    options = {"escalate_to": [{"model": "large"}], "review": {"calls": {"input_tokens": 10, "output_tokens": 5}}}
    return scenario(provider(model("other", accuracy="0%"), model()), provider(model("other"), model(), name="other"),
                    client(2, **options), stop_at="1min")


def judged(**own):
    """Two models answer the same tasks."""
    return scenario(provider(model("other", accuracy="50%"), model(accuracy="50%", **own)),
                    client(20, caller={"model": "large"}), client(20, name="second"), stop_at="1min")


SCENARIOS = {
    "model_provider": [
        served(), served(limits=RATES), served({"limits": RATES}), served(caller={"timeout": "500ms"}), judged(),
        *(served({key: {"mean": "20ms", "distribution": law} for key in ("first_token", "per_token")}) for law in LAWS),
        served({"cache": {}, "prices": dict(PRICES)}, calls={"cache_context": True}),
        served({"cache": {}, "prices": {**PRICES, "long_context": LONG_CONTEXT}}, calls={"cache_context": True}),
        served(limits=TOKENS, calls={"max_tokens": 2000}), served({"limits": TOKENS}, calls={"max_tokens": 2000})],
    "server_errors": [{**served(), "faults": [{"behaviour": "server_errors", "agents": "provider", "from": "20ms"}]}],
    "stalled_replies": [{**served(), "faults": [{"behaviour": "stalled_replies", "agents": "provider", "from": "20ms"}]}],
    "model_client": [
        served(), served(limits=RATES, retry_after=True), served({"errors": "100%"}), served({"accuracy": {"other": "0%"}}),
        *(served(calls={key: {"mean": 600, "distribution": law} for key in ("input_tokens", "output_tokens", "growth")})
          for law in LAWS),
        *(served(calls={"turns": {"mean": 4, "distribution": law}, "tool_time": {"mean": "1s", "distribution": law}})
          for law in LAWS),
        served(count=2), served(count=2, limits=RATES),
        served(caller={"pace": {"requests": 100}}), served({"errors": "100%"}, {"cooldown": "1s"}), cascade()],
}
VALUES = {
    "model_provider.spending_limit": [0.01], "model_client.caller.budget": [0.01], "model_client.calls.budget": [0.01],
    "model_client.caller.fallbacks.model": ["large"], "model_provider.models.accuracy": ["0%"],
    "model_provider.models.false_acceptance": ["100%"], "model_provider.models.false_rejection": ["100%"],
    "model_provider.models.cache.min_tokens": [1100], "stalled_replies.after_tokens": [200],
    "model_client.escalate_to.model": ["other"], "model_client.review.model": ["large"],
}
NOT_SHOWN = {"model_provider.models.name": "callers refer to it, so it cannot change alone"}
COLUMNS = [f"columns.{name}" for name in ("duration", "first_token", "input_tokens", "cached_tokens", "output_tokens", "model",
                                          "error", "key", "text")]
NOT_SHOWN.update({
    f"{option}.{key}": "it needs a file, so the tests of recordings cover it"
    for option, keys in (("model_provider.models.recording", ("time_unit", "first_token", "scale", "failures")),
                         ("model_provider.replies", ("time_unit",)), ("model_client.calls.recording", ()))
    for key in ("file", "model", "where", *COLUMNS, *keys)})


def with_accuracy(document, accuracy):
    """A copy in which the last group has only its first model, with this accuracy."""
    changed = copy.deepcopy(document)
    options = changed["agents"][-1]["model_provider"]
    options["models"] = [{**options["models"][0], "accuracy": accuracy}]
    return changed
