"""`outcome.consensus`, by docs/reference/options/results.md and docs/reference/consensus-rules.md."""

import collections
import itertools

from .recorded_run import first, grouped, median

NOBODY = 2**32 - 1
OFFENCES = ("invalid signature", "inconsistent attestation", "equivocation", "replay", "bad view", "bad sequence",
            "invalid proposal", "invalid certificate")


def ranges(run, agents):
    """Such as ["replica[0..2]", "replica[4]"]."""
    blocks = [[agent for _, agent in block] for _, block in itertools.groupby(enumerate(sorted(agents)), lambda at: at[1] - at[0])]
    return [run.names[block[0]][:-1] + (f"..{block[-1] - run.peers(block[0]).start}]" if block[1:] else "]") for block in blocks]


def slot(run, events):
    decisions = [each for each in events if each.name == "decided"]
    figures = {"group": run.group(events[0].by)["group"], "round_id": events[0].sequence, "consensus_reached": bool(decisions),
               "participants": ranges(run, {each.by for each in decisions})}
    if decisions:
        agreeing = {each.by for each in decisions if each.digest == decisions[0].digest}
        live = {agent for agent in run.peers(events[0].by) if agent not in run.byzantine and not run.ends_down(agent)}
        figures.update(decision=decisions[0].digest, confidence=len(agreeing) / len(live | {each.by for each in decisions}))
    return figures


def leader_slots(run):
    decisions = {(run.peers(each.by), each.sequence): each for each in reversed(run.honest("dag_leader_decided"))}
    counts = collections.Counter((each.committed, each.direct) for each in decisions.values())
    return {"leader_slots": {name: {"direct": counts[how, True], "indirect": counts[how, False],
                                    "total": counts[how, True] + counts[how, False]}
                             for name, how in (("committed", True), ("skipped", False))}} if decisions else {}


def client_times(run):
    """A client numbers its requests in its own way, so the nth that it sends is taken for the nth that it was offered."""
    completed, waits, latencies = first(run.honest("request_completed"), "by", "request"), [0], {True: [], False: []}
    queued = first(run.events("request_queued"), "by", "request")
    for client, issued in grouped(first(run.honest("request_issued"), "by", "request").values(), "by").items():
        embedded = [queued.get((client, each.request), each) for each in issued]
        offers = run.offers(client) if client in run.running("consensus_client") else [
            each.get("offered_ns") or each.t for each in embedded]
        for offered, each in zip(offers, issued):
            if end := completed.get((client, each.request)):
                waits.append(each.t - offered)
                latencies[each.read_only].append(end.t - offered)
    return {"_client_wait": max(waits), "_read_latency": median(latencies[True]), "_write_latency": median(latencies[False])}


def proposals(run):
    """Requires that every offered proposal has got its answer."""
    refused, decided = (first(run.honest(name), "by", "request") for name in ("refusal_accepted", "request_completed"))
    offered = first(run.honest("proposal_attached"), "by", "request")
    rows = [{"client": run.names[each.by], "request": each.request, "name": each.proposal, "consensus_reached": key in decided,
             "reason": refused[key].reason if key in refused else None}
            for key, each in offered.items()]
    return {"proposals": rows, "proposals_offered": len(rows), "proposals_decided": len(offered.keys() & decided),
            "proposals_refused": len(offered.keys() & refused)} if rows else {}


def figures(run):
    events = [each for each in run.events("proposed") + run.honest("proposal_refused", "phase_timed_out", "decided")
              if each.sequence]
    for each in events:
        each["group"] = run.peers(each.by).start
    slots = [found for _, found in sorted(grouped(events, "group", "sequence").items())]
    rounds = [slot(run, found) for found in slots]
    return {"rounds": rounds, "rounds_total": len(rounds), "rounds_decided": sum(each["consensus_reached"] for each in rounds),
            "highest_view": max((each.view for each in run.honest("view_entered") if each.leader != NOBODY), default=0),
            "byzantine_detected": [{"agent": run.names[each.accused], "type": OFFENCES[each.offence]}
                                   for each in run.honest("accused")],
            **leader_slots(run), **client_times(run), **proposals(run),
            "_conflicts": sum(len({each.digest for each in found if each.name == "decided"}) > 1 for found in slots)}
