"""`outcome.auction`, by "Results" in docs/auctions.md and docs/reference/auction-rules.md."""

import collections

from .recorded_run import Between, first, grouped, last

MILLION = 10**6


def money(run, tasks):
    costs, earned = {}, collections.Counter()
    for each in run.events("bid_placed", "task_left", "bidder_paid"):
        if each.name == "bid_placed":
            costs[each.by, each.auctioneer, each.task] = each.cost
        elif each.name == "bidder_paid":
            earned[run.names[each.bidder]] += each.amount / MILLION
        elif each.executed:
            earned[run.names[each.by]] -= costs[each.by, each.auctioneer, each.task] / MILLION
    paid = sum(each.amount for each in run.events("bidder_paid")) / MILLION
    kept = sum(tasks[each.by, each.task]["reserve"] for each in run.events("task_closed") if each.done) / MILLION - paid
    return {"paid": paid, "earned": earned, "kept": kept, "welfare": kept + sum(earned.values())}


def optimum(run, tasks):
    """The trace has a sampled cost only if its bidder has bid, so the others give a range."""
    bids, abilities = last(run.events("bid_placed"), "auctioneer", "task", "by"), last(run.events("bidder_ability"), "by")
    return Between(*(sum(max([0] + [task["reserve"] - (bids[(*key, bidder)].cost if (*key, bidder) in bids else ability[limit])
                                    for bidder, ability in abilities.items() if ability.quality >= task["quality_least"]])
                         for key, task in tasks.items()) / MILLION for limit in ("cost_most", "cost_least")))


def auctions(run):
    awards = last(run.events("task_awarded"), "by", "auction", "task")
    bids = grouped(run.events("bid_scored"), "by", "auction")
    assessed = last(run.events("capability_assessed"), "by", "auction", "bidder")

    def task_entry(call, number):
        if not (award := awards.get((call.by, call.auction, number))):
            return {"task": number}
        entry = {"task": number, "winner": run.names[award.bidder], "reason": award.reason, "score": award.score / MILLION,
                 "payment": award.payment / MILLION}
        if known := assessed.get((call.by, call.auction, award.bidder)):
            entry.update(risk=known.risk / MILLION, risk_factors={"failure": known.failure / MILLION})
        return entry

    def bid_entry(call, bid):
        entry = {"task": bid.task, "bidder": run.names[bid.bidder], "price": bid.price / MILLION}
        if not bid.infeasible:
            entry.update(score=bid.score / MILLION, scores=tuple(part / MILLION for part in bid.parts))
        if known := assessed.get((call.by, call.auction, bid.bidder)):
            entry["assessment"] = {"contracts": known.contracts, **{key: known[key] / MILLION for key in (
                "quality_calibration", "performance_calibration", "reliability", "failure", "risk")}}
        return entry

    return [{"auctioneer": run.names[call.by], "auction_id": call.auction,
             "tasks": [task_entry(call, task["number"]) for task in call.tasks],
             "bids": [bid_entry(call, bid) for bid in bids[call.by, call.auction]]} for call in run.events("auction_opened")]


def waste(run, tasks):
    # A task without operations is executed at once, and has no `task_begun`.
    executions = run.events("task_begun") + [each for each in run.events("task_left") if each.executed
                                             and not tasks[each.auctioneer, each.task]["operations"]
                                             and "calls" not in tasks[each.auctioneer, each.task]]
    paid = collections.Counter((each.by, each.task, each.bidder) for each in run.events("bidder_paid"))
    awards = run.events("task_awarded")
    found = {"repeated_calls": len(run.events("task_put_off")), "fallback_awards": len(awards) - len(first(awards, "by", "task")),
             "repeated_executions": len(executions) - len(first(executions, "auctioneer", "task")),
             "unpaid_executions": sum((collections.Counter((each.auctioneer, each.task, each.by) for each in executions)
                                       - paid).values()),
             "accusations": len(run.events("accused")),
             "idle_bidders": len(first(run.events("bidder_ability"), "by").keys() - first(run.events("task_held"), "by").keys())}
    if done := [each for each in run.events("task_closed") if each.done and tasks[each.by, each.task]["operations"]]:
        found["makespan_ns"] = done[-1].t - min(tasks[each.by, each.task]["call"].t for each in done)
        found["makespan_lower_bound_ns"] = Between(0, found["makespan_ns"])
    return found


def phantoms(run):
    executed = collections.Counter((each.auctioneer, each.task, each.by) for each in run.events("task_left") if each.executed)
    ends = grouped(run.events("contract_ended"), "by", "task", "bidder")
    return sum(min(count - sum(each.end == 0 for each in ends[key]), sum(each.end != 0 for each in ends[key]))
               for key, count in executed.items())


def figures(run):
    tasks = {(call.by, task["number"]): {**task, "call": call} for call in reversed(run.events("auction_opened"))
             for task in call.tasks}
    found = {**money(run, tasks), "optimum": optimum(run, tasks), "auctions": auctions(run), "waste": waste(run, tasks),
             "phantoms": phantoms(run), "cut_off": len(run.events("prices_cut_off")),
             "bids_late": sum(each.reason in ("after the deadline", "the auction is over") and each.bidder not in run.byzantine
                              for each in run.events("bid_refused"))}
    if found["optimum"].least > 0:
        found["gap"] = Between(*sorted(1 - found["welfare"] / bound for bound in found["optimum"]))
    return found
