"""`outcome.consensus`, by "Rounds" and "Evidence" in docs/reference/consensus-rules.md."""

import itertools

from .recorded_run import first, grouped

OFFENCES = ("invalid signature", "inconsistent attestation", "equivocation", "replay", "bad view", "bad sequence",
            "invalid proposal", "invalid certificate")


def ranges(run, agents):
    """Such as ["replica[0..2]", "replica[4]"]."""
    blocks = [[agent for _, agent in block] for _, block in itertools.groupby(enumerate(sorted(agents)), lambda at: at[1] - at[0])]
    return [run.names[block[0]][:-1] + (f"..{block[-1] - run.peers(block[0]).start}]" if block[1:] else "]") for block in blocks]


def slot(run, events):
    decisions = [each for each in events if each.name == "decided"]
    figures = {"round_id": events[0].sequence, "consensus_reached": bool(decisions),
               "participants": ranges(run, {each.by for each in events if each.name == "voted"})}
    if decisions:
        agreeing = {each.by for each in decisions if each.digest == decisions[0].digest}
        live = {agent for agent in run.peers(events[0].by) if agent not in run.byzantine and not run.ends_down(agent)}
        figures.update(decision=decisions[0].digest, confidence=len(agreeing) / len(live | {each.by for each in decisions}))
    return figures


def figures(run):
    events = run.honest("proposed", "proposal_refused", "voted", "certified", "decided")
    for each in events:
        each["group"] = run.peers(each.by).start
    slots = [found for _, found in sorted(grouped(events, "group", "sequence").items())]
    rounds = [slot(run, found) for found in slots]
    return {"rounds": rounds, "rounds_total": len(rounds), "rounds_decided": sum(each["consensus_reached"] for each in rounds),
            "highest_view": max((each.view for each in run.honest("view_entered")), default=0),
            "byzantine_detected": [{"agent": run.names[agent], "type": OFFENCES[offence]}
                                   for agent, offence in first(run.honest("accused"), "accused", "offence")],
            "_conflicts": sum(len({each.digest for each in found if each.name == "decided"}) > 1 for found in slots)}
