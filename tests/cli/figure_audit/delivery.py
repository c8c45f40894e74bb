"""`outcome.delivery`, by docs/reference/options/results.md and docs/reference/delivery-rules.md."""

import collections

from .recorded_run import Between, nanoseconds

RELIABLE_LAYERS = ("at_least_once", "exactly_once")


def copies(run):
    return {(each.by, each.life, each.number, receiver) for each in run.events("message_submitted")
            for receiver in each.to["list"] or range(each.to["first"], each.to["first"] + each.to["count"]) if receiver != each.by}


def confirms(run, agent):
    return any(run.group(agent).get(layer, {}).get("confirm") for layer in RELIABLE_LAYERS)


def retry_schedules(run):
    return {run.group(agent)["group"]: {"timeout_ns": nanoseconds(options["timeout"]), "attempts": options["attempts"]}
            for layer in RELIABLE_LAYERS for agent in run.running(layer) for options in [run.group(agent)[layer]]}


def figures(run):
    sent = copies(run)
    receipts = [copy for each in run.events("message_received") if (copy := (*each.message.values(), each.by)) in sent]
    settled = {(each.by, each.life, each.number, each.to): each for each in run.events("message_settled")}
    confirmed = {copy for copy, each in settled.items() if each.state == "delivered"}
    received, given_up = set(receipts), set(settled) - confirmed
    drains = run.events("messages_drained")
    released = sum(each["count"] for each in drains)
    found = {"sent": len(sent), "delivered": len(received), "duplicates": len(receipts) - len(received),
             "confirmed": len(confirmed), "given_up": len(given_up), "given_up_but_delivered": len(given_up & received),
             "unsettled": len(sent - given_up - confirmed - {copy for copy in received if not confirms(run, copy[0])}),
             "retransmissions": len(run.events("retransmitted")), "retry_schedules": retry_schedules(run),
             "asked": collections.Counter(each.state for each in run.events("message_asked")),
             "violations": collections.Counter(each.kind for each in run.events("sequence_violation")),
             "held": len(run.events("message_held"))}
    at_risk = {(*each.message.values(), each.by) for each in run.events("message_at_risk")
               if any(since >= each.t for since, _ in run.down[each.by])}
    found.update(_lost=len(at_risk - received), _repeated=Between(0, found["duplicates"]))
    if released:
        found["held_wait_ns"] = {"count": released, "mean": sum(each.waited for each in drains) / released}
    if confirmed and all(confirms(run, copy[0]) for copy in sent):
        attempts = collections.Counter(each.attempts for each in settled.values())
        found["attempts"] = {"distribution": [{"attempts": number, "copies": count} for number, count in sorted(attempts.items())]}
    return found
