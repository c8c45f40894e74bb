"""`outcome.auction`, by docs/reference/options/results.md and docs/reference/auction-rules.md."""

import collections
import math

from .recorded_run import Between, Event, first, grouped, last, nanoseconds

MILLION = 10**6
COST, QUALITY, PERFORMANCE = range(3)
LOT_SOLVED_MOST = 8


def worth(task, bid):
    terms = task["call"].terms
    valued = any(each["worth"] for each in terms["criteria"] if each["of"] in (QUALITY, PERFORMANCE))
    if "quasi_linear" not in terms["scoring"] or not valued:
        return task["reserve"]
    return sum(each["worth"] * ({QUALITY: bid.quality, PERFORMANCE: bid.performance}.get(each["of"], each["least"]) / MILLION)
               ** (0.5 if each["curve"] else 1) for each in task["call"].terms["criteria"] if each["of"] != COST)


def money(run, tasks):
    bids, earned = last(run.events("bid_placed"), "auctioneer", "task", "by"), collections.Counter()
    for each in run.events("bidder_paid"):
        earned[run.names[each.bidder]] += each.amount / MILLION
    paid = sum(earned.values())
    for each in run.events("task_left"):
        earned[run.names[each.by]] -= each.executed * bids[each.auctioneer, each.task, each.by].cost / MILLION
    ended = last(run.events("contract_ended"), "by", "task")
    kept = sum(round(worth(tasks[each.by, each.task], Event(bids[each.by, each.task, each.bidder],
                                                            quality=ended[each.by, each.task].quality_delivered)))
               for each in run.events("task_closed") if each.done) / MILLION - paid
    return {"paid": paid, "earned": earned, "kept": kept, "welfare": kept + sum(earned.values())}


def offered_lots(run, tasks):
    """Each is a list of an auctioneer, a number, a task and its options. A task without a call is like the first of its row."""
    for seller in run.running("auctioneer"):
        options = run.group(seller)["auctioneer"]
        rows = options["tasks"] if isinstance(options["tasks"], list) else [{}]
        divisible = any("due" in row or row.get("earliest") != rows[0].get("earliest") for row in rows)
        divisible |= len(run.offers(seller)) > 1 and options["lot"] > tasks[seller, 1]["call"].asked
        size = 1 if divisible or nanoseconds(options.get("busy_wait", "0s")) else options["lot"]
        offered = [(seller, at + 1, tasks.get((seller, at + 1)) or tasks[seller, at % len(rows) + 1], rows[at % len(rows)])
                   for at in range(len(run.offers(seller)) * options["lot"])]
        yield from (offered[at:at + size] for at in range(0, len(offered), size))
    withdrawn = {(each.by, each.task) for each in run.events("task_closed") if "withdrawn" in each.reason}
    yield from ([(*key, tasks[key], {})] for key in tasks.keys() - withdrawn if key[0] not in run.running("auctioneer"))


def at_task(ability, number, task):
    """The ability with the quality for this task, which is None if the bidder cannot do it."""
    if not (listed := ability.get("by_task")):
        return ability
    by_name = listed["tasks"] and task["name"] != "task"
    column = listed["tasks"].index(task["name"]) if by_name else (number - 1) % len(listed["qualities"])
    return Event(ability, quality=listed["qualities"][column])


def gains(run, bids, abilities, seller, number, task, row):
    """By eligible bidder. The trace has a sampled cost only if its bidder has bid, so the others give a range."""
    within, due = (nanoseconds(row[key]) if key in row else math.inf for key in ("within", "due"))
    for asked in task["call"].bidders:
        for bidder in abilities.keys() & range(asked["first"], asked["first"] + asked["count"]):
            own = bids.get((seller, number, bidder)) or at_task(abilities[bidder], number, task)
            options = run.group(bidder)["bidder"]
            computing = task["operations"] * 1e9 / own.performance
            promise = computing * options["slack"] + nanoseconds(options["margin"])
            if own.quality is None or own.quality < task["quality_least"] or promise > within or computing > due:
                continue
            if "cost" in own:
                costs = own.cost, own.cost
            else:
                costs = (math.inf, 0) if own.known["costs"] or own.place else (own.cost_most, own.cost_least)
            yield bidder, [round(worth(task, own)) - cost for cost in costs]


def best_assignment(lot, side):
    """Over all subsets of the tasks. A larger lot gets only bounds."""
    if len(lot) > LOT_SOLVED_MOST:
        return side * sum(best_assignment([task], side) for task in lot)
    best = {0: 0}
    for bidder in set().union(*lot):
        for taken, total in list(best.items()):
            for at, task in enumerate(lot):
                if bidder in task and not taken >> at & 1:
                    best[taken | 1 << at] = max(best.get(taken | 1 << at, 0), total + task[bidder][side])
    return max(best.values())


def benchmark(run, tasks, welfare):
    bids, abilities = last(run.events("bid_placed"), "auctioneer", "task", "by"), last(run.events("bidder_ability"), "by")
    lots = [{each[:2]: dict(gains(run, bids, abilities, *each)) for each in lot} for lot in offered_lots(run, tasks)]
    failed = {(each.by, each.task) for each in run.events("task_closed") if not each.done}
    # After a fault, a task without an end may be lost or still open.
    stopped = run.scenario.get("faults") or run.scenario.get("outages")
    lost = {key for lot in lots for key in lot if stopped} - {(each.by, each.task) for each in run.events("task_closed")}
    bounds = [sum(best_assignment(lot.values(), side) for lot in lots) / MILLION for side in (0, 1)]
    # A cheat, or a retry that gives a bidder a second task of a lot, can beat the best assignment. Without faults and retries,
    # the reported optimum must not exceed it, and so neither may the welfare.
    calls = collections.Counter((call.by, task["number"]) for call in run.events("auction_opened") for task in call.tasks)
    can_beat = run.scenario.get("faults") or any(calls[key] > 1 for lot in lots if len(lot) > 1 for key in lot)
    bounds = [max(welfare, bounds[0]), max(welfare, bounds[1]) if can_beat else bounds[1]]
    found = {"optimum": Between(*bounds), "shortfall": Between(*(bound - welfare for bound in bounds)),
             "missed": Between(*(sum(best_assignment([lot[key]], side) > 0 for lot in lots for key in lot.keys() & missed)
                                 for side, missed in enumerate((failed, failed | lost))))}
    if bounds[1] > 0:
        found["gap"] = Between(*sorted(1 - welfare / max(bound, 1 / MILLION) for bound in bounds))
    return found


def auctions(run):
    awards = last(run.events("task_awarded"), "by", "auction", "task")
    bids = grouped(run.events("bid_scored"), "by", "auction")
    placed = last(run.events("bid_placed"), "auctioneer", "auction", "task", "by")
    assessed = {(each.by, each.auction, each.bidder, each.get("task_name")): each for each in run.events("capability_assessed")}
    ends = last(run.events("task_put_off", "task_closed"), "by", "auction", "task")
    refused = grouped(run.events("bid_refused"), "by", "auction")  # `why` also counts late bids

    def assessment(call, bidder, number):
        name = next(task["name"] for task in call.tasks if task["number"] == number)
        return assessed.get((call.by, call.auction, bidder, name)) or assessed.get((call.by, call.auction, bidder, None))

    def task_entry(call, number):
        if not (award := awards.get((call.by, call.auction, number))):
            end = ends.get((call.by, call.auction, number))
            return {"task": number, "why": end.reason} if end and not refused[call.by, call.auction] else {"task": number}
        entry = {"task": number, "winner": run.names[award.bidder], "reason": award.reason, "score": award.score / MILLION,
                 "payment": award.payment / MILLION}
        if known := assessment(call, award.bidder, number):
            entry.update(risk=known.risk / MILLION, risk_factors={"failure": known.failure / MILLION})
        return entry

    def bid_entry(call, bid):
        entry = {"task": bid.task, "bidder": run.names[bid.bidder], "price": bid.price / MILLION}
        if (own := placed.get((call.by, call.auction, bid.task, bid.bidder))) and bid.bidder not in run.byzantine:
            entry.update(promised_quality=own.quality / MILLION, promised_performance=own.performance / MILLION)
        if not bid.infeasible:
            entry.update(score=bid.score / MILLION, scores=tuple(part / MILLION for part in bid.parts))
        if known := assessment(call, bid.bidder, bid.task):
            entry["assessment"] = {"contracts": known.contracts, **{key: known[key] / MILLION for key in (
                "quality_calibration", "performance_calibration", "reliability", "failure", "risk")}}
        return entry

    return [{"auctioneer": run.names[call.by], "auction_id": call.auction,
             "tasks": [task_entry(call, task["number"]) for task in call.tasks],
             "bids": [bid_entry(call, bid) for bid in bids[call.by, call.auction]]} for call in run.events("auction_opened")]


def executions(run):
    """Each with the time `until` which it ran, and whether it was `executed`. A task without operations has no `task_begun`."""
    running, found = {}, []
    for each in run.events("task_begun", "task_left"):
        key = each.by, each.auctioneer, each.task
        if each.name == "task_begun" or each.executed and key not in running:
            running[key] = Event(each, executed=False, until=run.end)
            found.append(running[key])
        if each.name == "task_left" and key in running:
            running.pop(key).update(executed=each.executed, until=each.t)
    return found


def unpaid_executions(run, started):
    closed = last(run.events("task_closed"), "by", "task")
    for key, own in grouped(started, "auctioneer", "task").items():
        if key in closed:
            paid = next((each for each in own if each.executed and closed[key].done and each.by == closed[key].bidder), None)
            yield from (Event(each, phantom=each.executed and "withdrawn" not in closed[key].reason)
                        for each in own if each is not paid)
        else:
            yield from (Event(each, phantom=False) for each in (own if run.ends_down(key[0]) else own[:-1]))


def waste(run, tasks, started, unpaid):
    passed_on = sum(one.bidder != later.bidder for awards in grouped(run.events("task_awarded"), "by", "task").values()
                    for one, later in zip(awards, awards[1:]))
    found = {"repeated_calls": len(run.events("task_put_off")), "fallback_awards": passed_on,
             "repeated_executions": len(started) - len(first(started, "auctioneer", "task")), "unpaid_executions": len(unpaid),
             "unpaid_ns": Between(0, sum(each.until - each.t + 1 for each in unpaid)),  # shared cores make it less
             "accusations": len(run.events("accused")),
             "idle_bidders": len(first(run.events("bidder_ability"), "by").keys() - first(run.events("task_held"), "by").keys())}
    begun = first(run.events("task_begun"), "auctioneer", "task")
    if done := [each for each in run.events("task_closed") if each.done and (each.by, each.task) in begun]:
        found["makespan_ns"] = done[-1].t - min(tasks[each.by, each.task]["call"].t for each in done)
        found["makespan_lower_bound_ns"] = Between(0, found["makespan_ns"])
    return found


def figures(run):
    tasks = {(call.by, task["number"]): {**task, "call": call} for call in reversed(run.events("auction_opened"))
             for task in call.tasks}
    started = executions(run)
    unpaid = list(unpaid_executions(run, started))
    found = {**money(run, tasks), "auctions": auctions(run), "waste": waste(run, tasks, started, unpaid),
             "phantoms": sum(each.phantom for each in unpaid), "cut_off": len(run.events("prices_cut_off")),
             "bids_late": sum(each.reason in ("after the deadline", "the auction is over") and each.bidder not in run.byzantine
                              for each in run.events("bid_refused"))}
    found.update(benchmark(run, tasks, found["welfare"]))
    return found
