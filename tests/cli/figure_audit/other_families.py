"""The short summary's figures of the network, and of the families without a table of results in their guide."""

import collections
import math
import statistics

from .recorded_run import Between, first, grouped, last, median, nanoseconds, overlap

PICOS = 10**12


def traffic(run, messages):
    """The copies and bytes of these `sent` events. The trace shows a multicast's receivers only when it arrives."""
    arrivals = collections.Counter((each["from"], each.message) for each in run.events("delivered", "dropped")
                                   if "copy" not in each)
    slowest = max((each.latency_ns for each in run.events("delivered")), default=0)

    def copies(each):
        if each.to != "many":
            return 1, 1
        arrived = arrivals[each.by, each.message]
        return arrived, len(run.names) if run.last_event - each.t <= 2 * slowest else arrived

    return [Between(*(sum(copies(each)[side] * size(each) for each in messages) for side in (0, 1)))
            for size in (lambda _: 1, lambda each: each.bytes)]


def network(run):
    sent, size = traffic(run, run.events("sent"))
    delivered, dropped = run.events("delivered"), run.events("dropped")
    duplicated = sum("copy" in each for each in delivered + dropped)
    return {"sent": sent, "bytes": size, "delivered": len(delivered), "dropped": len(dropped),
            "to_crashed": sum(start <= each.t < end for each in delivered for start, end in run.down[each.by]),
            "duplicated": Between(duplicated, duplicated + len(dropped)),
            "in_flight": Between(*(count + duplicated - len(delivered) - len(dropped) for count in sent))}


def bundles(run):
    agreed = last(run.events("bundle_agreed"), "by").values()
    holders = collections.Counter(task for each in agreed for task in each.tasks)
    executed = [each for each in run.events("task_left") if each.executed]
    found = {"agents": len(run.running("cbba")), "done": len(first(executed, "task"))}
    if wins := run.events("bundle_task_won"):
        taken, begun = len(first(wins, "task")), run.events("task_begun")
        return {**found, "tasks": len(first(run.events("bundle_task_valued"), "task")), "taken": taken,
                "reallocated": len(wins) - taken, "repeated_executions": len(begun) - len(first(begun, "task"))}
    return {**found, "tasks": len(run.events("bundles_begun")[0].worth["scores"]), "taken": len(holders),
            "taken_twice": sum(count - 1 for count in holders.values()), "rounds": max(each.rounds for each in agreed),
            "_agreed_ns": max(each.t for each in agreed)}


def spreads(starts, receipts):
    """Each start with the first receipt by each other agent."""
    by_id = collections.defaultdict(dict)
    for each in receipts:
        by_id[str(each.id)].setdefault(each.by, each)
    return [(start, {agent: each for agent, each in by_id[str(start.id)].items() if agent != start.by}) for start in starts]


def times_to(reach, needed):
    """`reach` has the sorted delays and the number of receivers of each message."""
    return [delays[needed(total) - 1] for delays, total in reach if 0 < needed(total) <= len(delays)]


def gossip(run):
    """Of origins that publish each message before their next request."""
    reach, hops = [], []
    peers = {agent for each in first(run.events("gossip_published", "gossip_received"), "by") for agent in run.peers(each)}
    for start, receipts in spreads(run.honest("gossip_published"), run.honest("gossip_received")):
        offered = max((time for time in run.offers(start.by) if time <= start.t), default=start.t)
        horizon = 2 * max((each.t for each in receipts.values()), default=start.t) - start.t
        live = [agent for agent in peers - run.byzantine - {start.by}
                if not overlap(run.down[agent], start.t, 1 + (receipts[agent].t if agent in receipts else horizon))]
        reach.append((sorted(receipts[agent].t - offered for agent in live if agent in receipts), len(live)))
        hops += [receipts[agent].hops for agent in live if agent in receipts]
    latencies = sorted(delay for delays, _ in reach for delay in delays)
    found = {"messages": len(reach), "coverage": len(hops) / sum(total for _, total in reach),
             "latency_ns": {"mean": sum(latencies) // len(latencies), "p99": latencies[math.ceil(len(latencies) * 99 / 100) - 1]},
             "hops": {"mean": statistics.fmean(hops), "most": max(hops)},
             "duplicates_per_receipt": len(run.events("gossip_duplicate")) / len(run.events("gossip_received"))}
    for share in (50, 90, 99, 100):
        times = times_to(reach, lambda total: math.ceil(total * share / 100))
        found.update({f"_time_to_{share}": median(times), f"_reached_{share}": len(times)})
    return found


def coded(run):
    """Of groups without stake."""
    reach = [([0] + sorted(each.t - start.t for each in receipts.values()), len(run.peers(start.by)))
             for start, receipts in spreads(run.honest("coded_dispersed"), run.events("coded_delivered"))]
    sent = [each for each in run.events("sent") if each.kind.startswith("coded_")]
    uploads = list(zip(*(traffic(run, own)[1] for own in grouped(sent, "by").values())))
    found = {"broadcasts": len(reach), "complete": sum(len(delays) == total for delays, total in reach),
             "byzantine_broadcasts": len(run.events("coded_dispersed")) - len(reach),
             "rejections": len(run.events("coded_rejected")),
             "upload_bytes": {"mean": Between(*(sum(side) // len(run.running("coded")) for side in uploads)),
                              "max": Between(*map(max, uploads))},
             "repair": {"requests": traffic(run, grouped(sent, "kind")["coded_request"])[0],
                        "bytes": traffic(run, grouped(sent, "kind")["coded_repair"])[1],
                        "deliveries": sum(each.repaired for each in run.events("coded_delivered"))}}
    for share in (50, 67, 90, 100):
        times = times_to(reach, lambda total: 2 * total // 3 + 1 if share == 67 else math.ceil(total * share / 100))
        found.update({f"_time_to_{share}": median(times), f"_reached_{share}": len(times)})
    return found


def membership(run):
    """Of members that fail at most once, and are never declared dead by mistake."""
    members = run.running("swim")
    failures = {agent: run.down[agent][0][0] for agent in members if run.down[agent]}
    suspected, dead = (grouped(run.honest(name), "member") for name in ("member_suspected", "member_dead"))
    informed = [max(each.t for each in dead[agent] if each.by not in failures) - since for agent, since in failures.items()
                if {each.by for each in dead[agent]} >= set(members) - set(failures)]
    alive = grouped(run.honest("member_alive"), "member")
    rejoins = [alive[agent][-1].t - run.down[agent][0][1] for agent in failures if not run.ends_down(agent)]
    periods = sum((run.end - overlap(run.down[agent], 0, run.end)) / nanoseconds(run.group(agent)["swim"]["probe_interval"])
                  for agent in members)
    messages, size = (Between(*(side / periods for side in total)) for total in traffic(run, run.events("sent")))

    def delay(claims):
        return {"median": median(next(each.t for each in claims[agent] if each.t >= since) - since
                                 for agent, since in failures.items())}

    def mistakes(claims):
        return sum(len(first(own, "incarnation")) for agent, own in claims.items() if agent not in failures)

    return {"failures": len(failures), "detected": len(informed), "all_informed_ns": {"median": median(informed)},
            "first_suspicion_ns": delay(suspected), "first_declaration_ns": delay(dead), "false_suspicions": mistakes(suspected),
            "false_deaths": mistakes(dead), "messages_per_member_period": messages, "bytes_per_member_period": size,
            "_rejoin": median(rejoins)}


def maelstrom(run):
    operations, ends = len(run.events("operation_begun")), collections.Counter(each.end for each in run.events("operation_ended"))
    clients = run.running("maelstrom_client")
    between = sum(each.by not in clients and each.to not in clients for each in run.events("sent"))
    return {"ok": ends["ok"], "fail": ends["fail"], "info": operations - ends["ok"] - ends["fail"],
            "between_servers_per_operation": between / operations}


def models(run):
    sent, ends = len(run.events("call_sent")), collections.Counter(each.result for each in run.events("call_ended"))
    calls = {"replied": ends["replied"], "timed_out": ends["timeout"], "cancelled": ends["cancelled"]}
    abandoned = {(each.by, str(each.id)) for each in run.events("call_ended") if each.result != "replied"}
    return {"calls": {**calls, "sent": sent, "failed": sum(ends.values()) - sum(calls.values()), "open": sent - sum(ends.values())},
            "_cost": sum(each.cost for each in run.events("call_closed")) / PICOS,
            "_abandoned": sum(each.cost for each in run.events("call_closed") if (each.caller, str(each.id)) in abandoned) / PICOS}


def voting(run):
    decided = [each for each in run.honest("poll_closed") if not each.reason]
    return {"polls": len(run.honest("poll_opened")), "decided": sum(each.by == each.requester for each in decided),
            "unanimous": len(first((each for each in decided if set(each.votes) == {each.answer}), "requester", "poll")),
            "agreed_by_replicas": len(first((each for each in decided if each.by != each.requester), "requester", "poll"))}


FIGURES = {each.__name__: each for each in (bundles, gossip, coded, membership, maelstrom, models, voting)}
