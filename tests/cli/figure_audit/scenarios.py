"""Small random scenarios with cheats, crashes, pauses, deadlines, warm-ups, batches and two instances."""

import random

from consensus_protocols import BYZANTINE


def group(name, count, *stack, **options):
    return {"group": name, "count": count, "stack": list(stack), **options}


def scenario(agents, faults=(), stop_at="30s", cores=1, **rest):
    return {"seed": 1, "platform": {"star": {"hosts": sum(each["count"] for each in agents), "cores": cores}},
            "agents": agents, "faults": list(faults), "stop_at": stop_at, **rest}


def market(rng, name, workload):
    task = rng.choice([{}, {"operations": "300Mf"}, {"operations": "1Gf", "due": "3s"}])
    costs = [{"cost": rng.randint(10, 90)} for _ in range(5)]
    return [group(f"{name}_source", 1, "auctioneer", workload=workload,
                  auctioneer={"bidders": name, "tasks": [task], "mechanism": rng.choice(["contract_net", "second_price"])}),
            group(name, 5, "bidder", bidder={"members": costs})], ["overclaim", "below_specification", "no_show"]


def team(rng, name, workload):
    owner = {"members": name, "job": {"tasks": rng.randint(1, 3), "work": "500Mf"}, "deadline": "2s", "expire": rng.random() < 0.5}
    return [group(f"{name}_source", 1, "job_owner", job_owner=owner, workload=workload),
            group(name, 5, "hierarchy_member",
                  hierarchy_member={"all_cores": rng.random() < 0.5, "heartbeat": "300ms"})], ["misreport"]


def shard(rng, name, workload):
    return [group(f"{name}_source", 1, "consensus_client", consensus_client={"replicas": name}, workload=workload),
            group(name, 5, rng.choice(BYZANTINE))], ["forge_signature", "equivocate"]


def channel(rng, name, workload):
    stack, layer = ("exactly_once", rng.choice(["fifo", "causal"]), "traffic"), {"confirm": rng.random() < 0.5, "attempts": 4}
    return [group(name, 5, *stack, exactly_once=layer, workload={**workload, "requests": 24})], ["withhold_acks"]


def generated(number):
    """Each run of 20 numbers combines every family with every kind of fault."""
    rng, family = random.Random(number), (market, team, shard, channel)[number % 4]
    workload = {"requests": 12, "every": rng.choice(["1ms", "250ms"])}
    agents, cheats = family(rng, "east", workload)
    fault = [{"behaviour": rng.choice(cheats), "agents": "east[4]"}, {"behaviour": "crash", "agents": "east[4]", "at": "410ms"},
             {"behaviour": "pause", "agents": "east[4]", "from": "410ms", "until": "4s"}, {"link": "loss", "probability": "15%"},
             {"behaviour": "crash", "agents": f"{agents[0]['group']}[0]", "at": "1410ms"}][number // 4 % 5]
    if rng.random() < 0.3:
        agents += family(rng, "west", workload)[0]
    warm_up = {"over_time": {"every": "1s", "after": "700ms"}} if rng.random() < 0.4 else {}
    return scenario(agents, [fault], "12s", cores=2, seed=number, **warm_up)
