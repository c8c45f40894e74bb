"""Small scenarios in which the options of each component can show an effect, for tests/unit/traits/every_option_test.py.

A new component works without an entry if the scenarios of its family exercise it. Otherwise add one here.
"""

import copy

import model_option_scenarios as models
from support import PROJECT

NODE = str(PROJECT / "tests/programs/node.py")
LOSS = {"link": "loss", "probability": "15%", "until": "1s"}
NARROW = {"bandwidth": "50kbps"}
REORDER = {"link": "reorder", "probability": "30%", "spread": "30ms"}
DUPLICATE = {"link": "duplicate", "probability": "30%", "within": "50ms"}


def restart(agents, at="30ms", until="2500ms", state="kept"):
    return {"behaviour": "crash_recover", "agents": agents, "at": at, "until": until, "state": state}


def crash(agents, at):
    return {"behaviour": "crash", "agents": agents, "at": at}


def cut(agents, begin, end):
    return {"link": "partition", "agents": agents, "from": begin, "until": end}


def group(name, count, stack, requests=None, every="2ms", **keys):
    workload = {"workload": {"requests": requests, "every": every, "payload": "200B"}} if requests else {}
    return {"group": name, "count": count, "stack": stack.split(), **workload, **copy.deepcopy(keys)}


def scenario(groups, faults=(), stop_at="4s", star=None, **sections):
    hosts = sum(each["count"] for each in groups)
    return {"seed": 1, "platform": {"star": {"hosts": hosts, **(star or {})}}, "crypto": {"signatures": "modelled"},
            "agents": groups, "faults": copy.deepcopy(list(faults)), "stop_at": stop_at, **sections}


def consensus(protocol="pbft", faults=(), options=None, client=None, replica=None, count=4, every="2ms", **sections):
    return scenario([group("replica", count, protocol, **{protocol: options or {}}, **(replica or {})),
                     group("client", 2, "consensus_client", 8, every, consensus_client={"outstanding": 4, **(client or {})})],
                    faults, **sections)


def backlog(protocol):
    """More requests at once than the plain batches hold."""
    return scenario([group("replica", 4, protocol, **{protocol: {}}),
                     group("client", 1, "consensus_client", 1000, "1us", consensus_client={"outstanding": 1000, "ask": "all"})],
                    star={"latency": "5ms"}, stop_at="1s")


def narrowed(protocol, limit="1Mbps"):
    """The derived batches and timers suit the links as they are at the start."""
    client = group("client", 1, "consensus_client", consensus_client={"outstanding": 40, "closed_loop": True},
                   workload={"duration": "10s", "payload": "4kB"})
    return scenario([group("replica", 4, protocol, **{protocol: {}}), client],
                    [{"link": "bandwidth", "agents": "replica", "limit": limit, "from": "500ms"}], "10s", {"latency": "20ms"},
                    promised_checks=False, stop_early=False)


def replicas(protocol, short_history, *modes):
    """A failed leader with losses; a replica that needs a snapshot; a congested link; a group without a quorum; leaders that stay
    down; links that become slow, also under large batches."""
    return [consensus(protocol, [LOSS, restart("replica[0]", "8ms")], every="20ms", stop_at="6s"),
            consensus(protocol),
            consensus(protocol, [restart("replica[3]", "1ms", "1s", "lost")], short_history, every="200ms"),
            consensus(protocol, [LOSS, restart("replica[1]", "400ms")], star={"bandwidth": "50kbps"}, stop_at="10s"),
            consensus(protocol, [cut("replica[0..1]", "5ms", "9s"), cut("replica[0]", "5ms", "9s")], stop_at="12s"),
            consensus(protocol, [crash("replica[1..2]", "0s")], client={"outstanding": 1}, count=7, stop_at="30s"),
            *modes, backlog(protocol),
            consensus(protocol, [{"link": "bandwidth", "agents": "replica", "limit": "10kbps", "from": "1ms"}], stop_at="10s"),
            narrowed(protocol)]


def delivery(layers, faults=(LOSS,), options=None, traffic=None, requests=12, count=3, **sections):
    traffic = {"answers": "30%", "requires": "50%", "conversations": 2, "keys": 2} if traffic is None else traffic
    return scenario([group("peer", count, f"{layers} traffic", requests, traffic=traffic, **(options or {}))], faults, **sections)


AMNESIA = restart("peer[0]", "10ms", "15ms", "lost")


def ordering(layer, *modes):
    everyone = {"pattern": "all", "requires": "50%"}
    gives_up = {"exactly_once": {"attempts": 2, "timeout": "20ms"}}
    return [delivery(f"exactly_once {layer}", [LOSS, REORDER]), delivery(layer, [LOSS, REORDER, DUPLICATE]),
            delivery(f"exactly_once {layer}", [{**LOSS, "probability": "40%"}], gives_up),
            delivery(f"exactly_once {layer}", [LOSS, restart("peer[0]", "10ms", "1s", "lost")], traffic=everyone, stop_at="6s"),
            *modes]


def reliable(layer):
    return [delivery(layer, [LOSS, DUPLICATE], traffic={"asks": "500ms"}), delivery(layer, [cut("peer[0]", "0s", "3s")]),
            delivery(layer, [{"behaviour": "slot_equivocation", "agents": "peer[0]", "probability": "100%"}]),
            delivery(layer, options={layer: {"timer": "adaptive"}}), delivery(layer, [], traffic={"asks": "2s", "burst": 4},
                                                                              requests=25, count=2),
            delivery(layer, [], {layer: {"durable": True}, "disk": {"sync": "1ms"}}),
            delivery(layer, options={layer: {"timeout": "20ms", "attempts": 5}})]


TASK = {"operations": "20Mf", "input": "10kB", "result": "10kB"}
COST = {"of": "cost", "unit": "EUR", "better": "lower", "most": 100, "weight": 0.5}
QUALITY = {"of": "quality", "unit": "share", "weight": 0.5}
OVERCLAIM = {"behaviour": "below_specification", "agents": "bidder[0..2]", "factor": 0.8}
NO_SHOW = {"behaviour": "no_show", "agents": "bidder", "probability": "60%"}
MEMBERS = [{"x": rank, "y": 1} for rank in range(4)]


def auction(faults=(), auctioneer=None, bidder=None, every="150ms", sellers=1, **sections):
    return scenario([group("auctioneer", sellers, "auctioneer", 6, every,
                           auctioneer={"tasks": [TASK], "criteria": [COST, QUALITY], **(auctioneer or {})}),
                     group("bidder", 4, "bidder", bidder=bidder or {})], faults, **sections)


def rated(**options):
    return {"criteria": [COST, {"of": "reliability", "unit": "share", "weight": 0.5}], **options}


BERTSEKAS = {"mechanism": "bertsekas", "lot": 2, "epsilon": 5}
IN_MONEY = {"scoring": "quasi_linear", "criteria": [{**QUALITY, "worth": 20}, COST]}
QUALITY_LAST = auction(auctioneer={**IN_MONEY, "criteria": IN_MONEY["criteria"][::-1]})
AUCTIONS = [auction([OVERCLAIM], rated()), auction([LOSS, NO_SHOW], stop_at="8s"), auction(every="1ms"),
            auction(auctioneer=BERTSEKAS, star={"bandwidth": "1Mbps"}), auction(auctioneer=IN_MONEY),
            auction(auctioneer={"scoring": "spotis"}), auction(sellers=2),
            auction(auctioneer={"tasks": [{**TASK, "x": 2, "y": 2}]}, bidder={"members": MEMBERS}),
            auction(every="1ms", bidder={"capacity": 3}), auction(every="1ms", bidder={"members": MEMBERS})]


def model_auction():
    document = auction(auctioneer={"tasks": [{"calls": {"input_tokens": 100, "output_tokens": 10}}]}, bidder={"caller": {}})
    document["agents"].append(group("provider", 1, "model_provider", model_provider={"models": [
        {"name": name, "first_token": "10ms", "prices": {"input": 1, "output": 1}} for name in ("first", "other")]}))
    return document


def bundles(faults=(), star=None, **options):
    return scenario([group("bidder", 4, "cbba", cbba={"tasks": [{}, {}, {}, {}, {}], **options})], faults, "2s", star)


ROLES = {"roles": [{"skill": "a", "demand": [10]}, {"skill": "b"}], "resources": 1}
WORKFLOWS = [str(PROJECT / "scenarios/hierarchy/newspaper.json"), str(PROJECT / "tests/unit/traits/two_tasks.dot")]
GRAPH = [{"work": "20Mf"}, {"after": [0], "bytes": "100kB"}, {"after": [0, 1]}]


def hierarchy(faults=(), member=None, job=None, count=7, stop_at="3s", requests=2, **sections):
    job = {"tasks": 12, "layers": 2, "work": "100Mf", "spread": "50%", "bytes": "10kB"} if job is None else job
    return scenario([group("member", count, "hierarchy_member", hierarchy_member={"span": 2, **(member or {})}),
                     group("owner", 1, "job_owner", requests, "700ms", job_owner={"job": job})], faults, stop_at, **sections)


STOPPED = hierarchy(job={"tasks": 12, "work": "1Gf"}, requests=4)
STOPPED["agents"][1]["job_owner"].update(deadline="900ms", cancel_after="300ms", cancel_share="50%")
TWO_KINDS = {"tasks": 12, "kinds": 2, "work": "100Mf"}
TWO_ROLES = {**ROLES, "profiles": [{"first": 0, "count": 3, "abilities": [80, 80, 80], "roles": 2}]}
UNFILLED = {"roles": [{"skill": "a"}, {"skill": "b", "least": 100, "needs": 100}],
            "profiles": [{"first": 0, "count": 7, "abilities": [80, 80, 10]}]}


def changing(place, distribution="lognormal", **more):
    """A job with all options that let it change, at the job itself, in its `graph` or in its `types`, behind another job."""
    rules = {"variation": {"distribution": distribution}, "fails": "30%", "review": {"accept": "60%"}, "memory": "1B",
             "creates": [{"type": "other", "count": 3, "probability": "25%"}], **more}
    job = {"graph": [{"creates": [{"type": "a", "count": 4}]} for _ in range(2)], "types": [{"name": "other"}, {"name": "a"}],
           **({"workers": ["member[1]", "member[2]"]} if "times" in more else {})}
    (job if place == "job" else job[place][-1]).update(rules)
    if place == "job":
        job["graph"].append({})
    document = hierarchy(member={**ROLES, "all_cores": True, "memory": "10kB"}, job=job, count=3, stop_at="1s")
    document["agents"].append(group("rival", 1, "job_owner", 1, job_owner={"job": {"priority": 1, "layers": 8}}))
    return document


CHANGING = [*(changing(place, each) for place in ("job", "graph", "types") for each in ("lognormal", "pareto")),
            *(changing(place, times=["10ms", "20ms"]) for place in ("graph", "types")), changing("job", fails="0%")]


def calling(place):
    """A job whose tasks and reviews are model calls, given at the job itself, in its `graph` or in its `types`."""
    calls = {"input_tokens": 100, "output_tokens": 10}
    job = {"graph": [{"creates": [{"type": "a"}]}], "types": [{"name": "a"}]}
    (job if place == "job" else job[place][-1]).update(calls=calls, review={"calls": dict(calls)})
    document = hierarchy(member={"caller": {}, "profiles": [{"first": 0}]}, job=job, count=1, stop_at="1s", requests=1)
    document["agents"].append(group("provider", 1, "model_provider", model_provider={"models": [
        {"name": name, "first_token": "10ms", "prices": {"input": 1, "output": 1}} for name in ("first", "other")]}))
    return document


CALLING = [calling(place) for place in ("job", "graph", "types")]
DELEGATED_CALLS = copy.deepcopy(CALLING[0])
DELEGATED_CALLS["agents"][0]["count"] = 2
IDLE = {"behaviour": "claim_and_idle", "agents": "member[4]"}
TROUBLED = hierarchy([restart("member[4]", "150ms", "1s"), crash("member[5]", "600ms"), crash("member[6]", "1200ms")],
                     {"restarts": 1}, {"tasks": 24, "work": "400Mf"}, stop_at="5s")
REDESIGNED = hierarchy([crash("member[5..6]", "300ms"), {"behaviour": "slow", "agents": "member[0]", "by": "4ms"}],
                       {"span": 0, "calm": "10ms", "overload": "1ms"}, count=12, requests=3)


OVERLOADED = scenario([group("member", 24, "hierarchy_member", handling="6ms", hierarchy_member={
    "span": 23, "latency": "1ms", "message_cost": "100us", "heartbeat": "100ms", "overload": "5ms", "calm": "500ms",
    "timeout": "2s", "lease": "3s"}), group("owner", 1, "job_owner", 1,
                                            job_owner={"job": {"tasks": 100, "work": "2Gf"}})], stop_at="8s")
UNEVEN = hierarchy(job={"tasks": 30, "layers": 6, "spread": "90%", "bytes": "5MB"}, count=4)


def outsourced(faults=(), job=None, **auctioneer):
    return scenario([group("member", 3, "auctioned hierarchy_member", auctioned={"auctioneer": auctioneer}),
                     group("owner", 1, "job_owner", 1, job_owner={"job": {"tasks": 4, **(job or {})}}),
                     group("bidder", 1, "bidder")], faults)


def growing():
    """Small and large jobs take turns, and each is worth another shape unless the workers switch their roles."""
    roles = {"switch_roles": False, "roles": [{"skill": "a", "least": 40}, {"skill": "b", "least": 40}],
             "profiles": [{"first": 0, "count": 5, "abilities": [70, 80, 20]}, {"first": 5, "count": 4, "abilities": [70, 20, 80]}]}
    owners = [group(name, 1, "job_owner", job_owner={"job": job}, workload={"requests": 2, "every": "2s", "start": start})
              for name, start, job in (("small", "0s", {"tasks": 8, "work": "20Mf"}), ("large", "1s", {**TWO_KINDS, "tasks": 24}))]
    return scenario([group("member", 9, "hierarchy_member", hierarchy_member={"span": 3, **roles}), *owners])


def worth_a_redesign():
    """After `calm`, a job of one kind finds half of the workers in the role for another kind."""
    document = growing()
    member, small, large = document["agents"]
    member["hierarchy_member"].update(calm="100ms", profiles=[{"first": 0, "count": 9, "abilities": [80, 80, 80]}])
    small["job_owner"]["job"]["kinds"], large["job_owner"]["job"]["kinds"] = 2, 1
    return document


def gossip(layer, faults=(LOSS,), options=None, stop_at="3s", payload="2kB", **sections):
    return scenario([group("peer", 14, f"{layer} gossip_peer", overlay={"k_out": {"k": 5}}, **{layer: options or {}},
                           gossip_peer={"messages": 3, "every": "20ms", "payload": payload})], faults, stop_at, **sections)


def signing(layer):
    return gossip(layer, [], crypto={"signatures": "modelled", "sign": "1ms", "verify": "1ms"})


def overtaken(layer):
    """Later messages of one origin arrive before earlier ones."""
    peers = group("peer", 4, f"{layer} gossip_peer", gossip_peer={"messages": 6, "publishers": 1, "every": "1ms"})
    return scenario([peers], [{"link": "reorder", "probability": "80%", "spread": "900ms"}])


def coded(faults=(), stop_at="3s", **options):
    peers = group("peer", 7, "coded gossip_peer", coded=options,
                  gossip_peer={"messages": 6, "publishers": 1, "every": "20ms", "payload": "40kB"})
    return scenario([peers], faults, stop_at)


def membership(stack="swim", faults=(LOSS, restart("member[1]", "1s", "12s")), count=5):
    return scenario([group("member", count, stack)], faults, "16s")


def voting(*faults, replicas=False, **options):
    """With `samples`, the requester calls the model itself."""
    calls = {"input_tokens": 100, "output_tokens": 10}
    client = {"consensus_client": {}} if replicas else {}
    models = [{"name": name, "first_token": {"mean": "20ms"}, "accuracy": "50%", "correlation": 0} for name in ("first", "other")]
    asks = {"calls": calls} if "samples" in options else {"voters": "peer", **client}
    user = group("user", 1, "vote_requester", vote_requester={**asks, **options})
    return scenario([group("provider", 1, "model_provider", model_provider={"models": models}),
                     {**user, "workload": {"requests": 8, "every": "10ms"}},
                     *(group(name, 4, "model_voter", model_voter={"calls": calls, **client})
                       for name in ("peer", "other")),
                     *[group("replica", 4, "vote_tally pbft")] * replicas], faults)


def judging():
    """The voters call the last model, and half of them fail on the same tasks as the callers of the first."""
    document = voting(rule="plurality")
    for each in document["agents"][0]["model_provider"]["models"]:
        each["correlation"] = 0.9
    document["agents"][2]["model_voter"]["caller"] = {"model": "other"}
    return document


def programs(workload, *faults, **options):
    node = {"program": [NODE, workload]}
    client = {"workload": workload, "rate": 40, "time_limit": "500ms", "calm": "100ms", **options}
    return scenario([group("n", 3 if workload == "broadcast" else 1, "maelstrom", maelstrom=node),
                     group("c", 1, "maelstrom_client", maelstrom_client=client),
                     *([group("lin-kv", 1, "maelstrom_kv")] if workload.startswith("txn") else [])], faults, "2s")


def overwriting():
    """Concurrent transactions overwrite each other, which only the weakest isolation allows."""
    document = programs("txn-list-append", rate=400, time_limit="100ms")
    document["agents"][0]["maelstrom"]["program"].append("overwrites")
    document["agents"][1]["count"] = 4
    return {**document, "platform": {"star": {"hosts": 6, "latency": "2ms"}}}


def store(*faults, **options):
    client = {"workload": "lin-kv", "rate": 100, "time_limit": "1s", "calm": "100ms", **options}
    return scenario([group("n", 1, "maelstrom_kv"), group("c", 4, "maelstrom_client", maelstrom_client=client)], faults, "2s")


CONGESTED = {"star": {"bandwidth": "20kbps"}, "stop_at": "10s"}
DISK = {"disk": {"sync": "5ms"}}
READS = {"read_only": "50%"}
LEASE = {"reads": "lease", "election_timeout": "150ms"}
COMMITTED = scenario([group("replica", 4, "pbft"),
                      group("peer", 2, "committed traffic", 3, committed={"messages": ["traffic_item"], "consensus_client": {}})])


def with_fault(content, behaviour, agents, **options):
    return {**content, "faults": [*content["faults"], {"behaviour": behaviour, "agents": agents, **options}]}


def with_check(content, name, **options):
    return {**content, "checks": [{name: options}]}


def with_twin(content, name):
    """Adds a copy of the group under the name `other`, for options that name a group."""
    twin = {**next(each for each in content["agents"] if each["group"] == name), "group": "other"}
    return {**content, "agents": [*content["agents"], twin]}


VOTES = {"agents": ["replica[1]"], "kinds": ["prepare"]}
TWICE = auction(auctioneer={"mechanism": "second_price"})
PLAIN = consensus(every="50ms")
STORED = consensus(replica={"disk": {"sync": "15ms"}}, every="5ms")
BACKLOGGED = {**STORED, "platform": {"star": {**STORED["platform"]["star"], "bandwidth": "400kbps"}}}

# By family. The first group whose name is in VICTIMS gets a behaviour.
OF_FAMILY = {
    "any": [consensus(every="50ms"), consensus("raft", replica=DISK, every="50ms"), auction(),
            delivery("exactly_once", [])],
    "consensus": [consensus(every="50ms"), consensus(faults=[restart("replica[3]")]), consensus("hotstuff", [LOSS]),
                  consensus(faults=[LOSS], options={"view_timeout": "20ms"}, count=7)],
    "auction": [auction(), auction(auctioneer={"mechanism": "second_price"}), bundles(), auction([NO_SHOW]),
                auction(auctioneer=IN_MONEY), auction(auctioneer={"scoring": "min_max"}),
                auction(auctioneer={"mechanism": {"first_price": {"publish": "bids"}}})],
    "delivery": [delivery("exactly_once"), delivery("exactly_once causal"), delivery("fifo"),
                 delivery("exactly_once", [LOSS, AMNESIA, {"behaviour": "false_ack", "agents": "peer[1]", "from": "15ms"}],
                          {"exactly_once": {"attempts": 2, "confirm": True}}, {"pattern": "all", "requires": "50%"})],
    "hierarchy": [hierarchy(), hierarchy([crash("member[1]", "200ms")]), TROUBLED, hierarchy(member=TWO_ROLES, job=TWO_KINDS),
                  hierarchy(member=UNFILLED, job=TWO_KINDS), hierarchy([cut("member[0]", "200ms", "2s")], {"election": "bully"}),
                  REDESIGNED, UNEVEN],
    "gossip": [gossip("gossipsub")],
    "coded": [coded()],
    "membership": [membership()],
    "maelstrom": [programs("broadcast")],
}

# By component. These replace the scenarios of its family.
OF_COMPONENT = {
    "pbft": replicas("pbft", {"checkpoint": 2, "window": 4}, consensus(options={"commits": "macs"}),
                     consensus(faults=[crash("replica[0]", "400ms")], options={"view_timeout": "300ms"},
                               star={"bandwidth": "100kbps"}),
                     consensus(faults=[crash("replica[0]", "1s")], options={"view_timeout": "100ms"}, every="200ms",
                               star={"bandwidth": "100kbps"}, stop_at="10s")),
    "simplex": replicas("simplex", {"history": 1}, consensus("simplex", [LOSS], {"timeout": "100ms"}, **CONGESTED)),
    "hotstuff": replicas("hotstuff", {"history": 1}, consensus("hotstuff", [LOSS], {"timeout": "100ms"}, **CONGESTED)),
    "tendermint": replicas("tendermint", {"history": 1}, consensus("tendermint", [crash("replica[1..2]", "0s")], count=7)),
    "mysticeti": replicas("mysticeti", {"history": 1, "gc_depth": 3, "timeout": "20ms"},
                          consensus("mysticeti", [cut("replica[0]", "5ms", "3s")], {"timeout": "20ms"}, every="100ms"),
                          narrowed("mysticeti", "500kbps")),
    "raft": replicas("raft", {"history": 1}, consensus("raft", client=READS, every="50ms"),
                     consensus("raft", [{"link": "loss", "receivers": "replica[1..2]", "from": "600ms", "until": "1500ms"}],
                               count=5),
                     consensus("raft", [], LEASE, READS, every="70ms"),
                     consensus("raft", replica={"members": "replica[0..2]", "changes": [{"at": "400ms", "add": "replica[3]"}]}),
                     consensus("raft", replica=DISK), consensus("raft", options={"fsync": "periodic"}, replica=DISK)),
    "consensus_client": [consensus(faults=[LOSS]), consensus("raft"), consensus(client={"bundle": {}}),
                         consensus("raft", count=2), consensus("raft", client={"mempool": True}, count=2),
                         consensus(options={"context": {"payload_max": {"bytes": "1B"}}}, client={"proposals": [{"name": "a"}]}),
                         consensus(options={"context": {"facts": {"region": ["eu"]}}},
                                   client={"proposals": [{"name": "a", "facts": {"region": "us"}}]}),
                         consensus(client=READS), consensus(client={"outstanding": 1}),
                         with_twin(consensus(), "replica"), consensus(client={"retry": "10ms"}, **CONGESTED),
                         consensus(client={"retry": "300ms"}, options={"batch": 1}, star={"bandwidth": "300kbps"})],
    "bracha": [scenario([group("peer", 4, "bracha", 3, "1us")])],
    "committed": [COMMITTED],
    "traffic": [delivery("exactly_once conversations"), delivery("exactly_once dag"), delivery("exactly_once per_key"),
                delivery("exactly_once", traffic={"poisson": "5ms", "messages": 5}), with_twin(delivery("exactly_once"), "peer")],
    "at_most_once": [delivery("at_most_once", [REORDER, DUPLICATE])],
    "at_least_once": reliable("at_least_once"),
    "exactly_once": reliable("exactly_once"),
    **{layer: ordering(layer) for layer in ("fifo", "per_key", "dag", "sequencer", "atomic_broadcast")},
    "causal": ordering("causal", delivery("exactly_once causal", options={"causal": {"algorithm": "acknowledged"}})),
    "conversations": ordering("conversations", delivery(
        "exactly_once conversations", [{**LOSS, "probability": "40%"}],
        {"conversations": {"orders": ["causal"]}, "exactly_once": {"attempts": 2, "timeout": "20ms"}})),
    "auctioneer": [*AUCTIONS, QUALITY_LAST, auction(auctioneer={"tasks": [{"operations": "5Gf"}]}),
                   with_twin(auction(), "bidder"), model_auction(), auction(auctioneer={"tasks": [{"name": "a"}, {"name": "b"}]}),
                   auction(auctioneer={"criteria": {"cost": 0.5, "performance": 0.5}})],
    "bidder": [*AUCTIONS, model_auction(), outsourced(job={"memory": "1GB"})],
    "cbba": [bundles(), bundles([cut("bidder[0]", "0s", "1s")]), bundles(travel="tour", operations="100Mf"),
             bundles(tasks=[{"name": "a"}], costs=[["a", "other"], *["1 200"] * 4]),
             bundles(members=[{}] * 4), bundles(members=[{}] * 4, travel="tour"),
             bundles(star={"bandwidth": "100kbps"}, round="1ms"),
             bundles([crash("bidder[0]", "200ms")], reallocate=True, operations="500Mf", silence="1s")],
    "auctioned": [outsourced(), outsourced([{**NO_SHOW, "probability": "100%"}], reawards=0)],
    "hierarchy_member": [hierarchy([crash("member[0]", "200ms"), crash("member[4]", "1500ms")], {"span": 0}),
                         hierarchy(member=TWO_ROLES, job=TWO_KINDS), hierarchy(member=UNFILLED,
                                                                               job=TWO_KINDS), TROUBLED, REDESIGNED,
                         hierarchy([IDLE]), outsourced([{**NO_SHOW, "probability": "100%"}],
                                                       reawards=0), growing(), OVERLOADED, UNEVEN,
                         hierarchy([{"behaviour": "hoard", "agents": "member[1..2]"}], {"task_timeout": "100ms"}, stop_at="6s"),
                         hierarchy(star={"bandwidth": "100kbps"}, member={"heartbeat": "10ms"}, stop_at="1s"),
                         hierarchy([LOSS, restart("member[4]", "150ms", "1s"), crash("member[5]", "1200ms")]),
                         hierarchy(member={"profiles": [{"first": 0, "abilities": [80, 80]}], "machine": {"cores": 2}}),
                         hierarchy([crash("member[4]", "200ms")], {"detector": "phi"}),
                         hierarchy(job={"tasks": 12, "work": "400Mf"}), STOPPED,
                         hierarchy(job={"tasks": 12, "work": "100Mf", "fails": "50%", "attempts": 1}),
                         hierarchy([{"behaviour": "withhold", "kinds": ["hierarchy_charter"], "agents": "member[1..6]"}],
                                   {"calm": "500ms"}, stop_at="5s"),
                         hierarchy(member={"all_cores": True, "machine": {"cores": 2}}, job={"cores": 2}),
                         hierarchy(member={"machine": {"number": 1}}), worth_a_redesign(),
                         hierarchy([crash("member[0]", "200ms")], {"election": "ring", "electors": 6}),
                         hierarchy(member={"profiles": [{"first": 4}]}, job={"memory": "1kB"}), CALLING[0], DELEGATED_CALLS,
                         hierarchy(member={"span": 0, "chart": [{"manager": 0, "reports": "1..5"}, {"manager": 1, "reports": 6}]}),
                         hierarchy(member={"span": 0, "elastic": {"start_up": "50ms", "keep_alive": "200ms"}})],
    "job_owner": [hierarchy([LOSS]), hierarchy(job={"graph": GRAPH}), hierarchy(member=ROLES),
                  hierarchy(member=ROLES, job={"graph": GRAPH}), with_twin(hierarchy(), "member"),
                  hierarchy([crash("member", "0s")], star={"bandwidth": "1kbps"}, stop_at="10min"),
                  hierarchy(job={"file": WORKFLOWS[0]}, requests=1), *CHANGING, *CALLING,
                  hierarchy(member={"job_order": "fair_share"}), STOPPED],
    **{layer: [gossip(layer), overtaken(layer), signing(layer)]
       for layer in ("flood", "forward_once", "push", "pull", "push_pull", "rumour")},
    "gossipsub": [gossip("gossipsub"), overtaken("gossipsub"), gossip("gossipsub", [], {"validation_delay": "100ms"}),
                  signing("gossipsub"),
                  gossip("gossipsub", [], payload="300kB", star={"bandwidth": "20Mbps"}, stop_at="6s"),
                  gossip("gossipsub", [crash("peer[1..6]", "1500ms")], {"d": 3, "d_low": 3, "d_high": 3}, "12s"),
                  gossip("gossipsub", [{**LOSS, "probability": "60%"}], {"d": 2}),
                  gossip("gossipsub", [restart("peer[1]", "1500ms", "11s")], {"d": 3}, "14s")],
    "coded": [scenario([group("peer", 4, "coded bracha", 2)]), coded([{**LOSS, "probability": "50%"}]),
              coded([{**LOSS, "probability": "50%"}], relays="by_stake")],
    "vote_requester": [voting(), voting(samples=4), voting(rule="plurality"), voting(replicas=True)],
    "model_voter": [voting(), voting(replicas=True)],
    "wrong_answer": [voting({"behaviour": "wrong_answer", "agents": "peer[0..1]"})],
    "result_accuracy": [voting()],
    "swim": [membership(), membership(faults=[crash("member[1..6]", "0s")], count=12)],
    "swim_layer": [membership("swim_layer traffic"), membership("swim_layer traffic", [crash("member[1..6]", "0s")], count=12)],
    "maelstrom_client": [store(LOSS), with_twin(store(), "n"),
                         with_twin(store(crash("other", "0s")), "n"), programs("broadcast"), programs("txn-list-append")],
    "maelstrom_kv": [store()],
    "model_provider": [*models.SCENARIOS["model_provider"], voting(), judging(),
                       *(models.with_accuracy(CALLING[0], each) for each in ("0%", "100%"))],
    "model_client": models.SCENARIOS["model_client"],
    "server_errors": models.SCENARIOS["server_errors"],
    "stalled_replies": models.SCENARIOS["stalled_replies"],
    "model_progress": [*models.SCENARIOS["model_client"], with_check(models.served(), "model_progress", within="1s")],
    "maelstrom": [programs("echo")],
    "operations": [store(LOSS, timeout="20ms")],
    "completion": [hierarchy(), hierarchy(member={**UNFILLED, "fallback": "report"}, job=TWO_KINDS)],
    "job_stop": [STOPPED],
    "job_finality": [hierarchy([{"behaviour": "pause", "agents": "member[4]", "from": "100ms", "until": "2s"}], {"span": 0})],
    "reorganisations": [growing(), with_check(TROUBLED, "reorganisations", most=1)],
    "tree": [hierarchy([crash("member[1..2]", "200ms")], {"heartbeat": "0s", "electors": 1}),
             hierarchy([restart("member[6]", "100ms", "1s", "lost"),
                        {"link": "slow", "senders": "member[6]", "by": "5s", "from": "1s"}],
                       stop_at="4s")],
    "forge_view_change": [with_fault(consensus(faults=[crash("replica[0]", "0s")], options={"view_timeout": "100ms"}, count=7),
                                     "forge_view_change", liars) for liars in ("replica[2]", "replica[2..4]")],
    "auction_dominance": [auction(), scenario([group("auctioneer", 1, "auctioneer", 1, auctioneer={"mechanism": "vcg", "lot": 15}),
                                               group("bidder", 14, "bidder")], stop_at="500ms")],
    "transactions": [programs("txn-list-append"), overwriting()],
    "membership_accuracy": [membership(), membership(faults=[cut("member[1]", "1s", "9s")])],
    "supervision": [*OF_FAMILY["hierarchy"],
                    with_check(hierarchy([crash("member[4]", "150ms"), crash("member[5]", "900ms")], {"span": 6},
                                         {"tasks": 24, "work": "400Mf"}, stop_at="5s"), "supervision", restarts=1)],
    "two_bids": [auction(), auction([{**REORDER, "spread": "3ms"}])],
    "leave_out": [with_fault(programs("echo"), "leave_out", "n", fields=["echo"])],
    "churn": [with_fault(PLAIN, "churn", "replica[3]", up={"mean": "50ms", **shape}, down={"mean": "50ms", **shape}, until="1s")
              for shape in ({}, {"distribution": "pareto"}, {"distribution": "normal"})]
    + [with_fault(BACKLOGGED, "churn", "replica[0]", up="50ms", down="50ms", until="1s")],
    **{name: [STORED] for name in ("disk_stall", "disk_slow")},
    **{name: [STORED, with_fault(BACKLOGGED, name, "replica[0]", after={"kinds": ["pre_prepare"]}, lasts="1s")]
       for name in ("power_failure", "process_kill")},
    "crash": [PLAIN, with_fault(BACKLOGGED, "crash", "replica[0]", after={"kinds": ["pre_prepare"]})],
    "crash_recover": [PLAIN, with_fault(PLAIN, "crash_recover", "replica[0]", at="20ms", lasts="1s"),
                      with_fault(BACKLOGGED, "crash_recover", "replica[0]", after={"kinds": ["pre_prepare"]}, lasts="1s")],
    "clock_step": [with_fault(auction(), "clock_step", "bidder[0..2]", at="20ms", by="2s")],
    "clock_error": [auction(), consensus("raft")],
    "duplicate": [consensus(faults=[{"link": "duplicate"}])],
    "replay": [with_fault(PLAIN, "replay", "replica[3]", probability="20%")],
    "twins": [with_fault(consensus(count=7), "twins", "replica[0]")],
    "second_self": [with_fault(content, "second_self", "replica[0..2]", **options) for content, options in (
        (PLAIN, {"misses": [{"agents": ["client[0]"]}], "tells": [{"agents": ["replica[3]"]}]}),
        (PLAIN, {"alters": [{**VOTES, "field": "sequence"}]}), (PLAIN, {"withholds": [VOTES]}), (PLAIN, {"repeats": [VOTES]}),
        (PLAIN, {"sends_both": [VOTES]}), (PLAIN, {"imitates": [VOTES]}),
        ({**PLAIN, "agents": [{**each, "stack": ["exactly_once", *each["stack"]]} for each in PLAIN["agents"]]},
         {"alters": [{**VOTES, "field": "sequence"}]}))],
    "jitter": [consensus(faults=[{"link": "jitter", "mean": "1ms", "distribution": law}]) for law in ("uniform", "normal",
                                                                                                      "pareto")],
    "fake_second_price": [with_fault(TWICE, "fake_second_price", "auctioneer")],
    "selective_deadline": [with_fault(TWICE, "selective_deadline", "auctioneer", victims=["bidder[0]"])],
    "overclaim": [auction(sellers=2)],
    "ring": [with_fault(auction(), "ring", "bidder[1..3]"),
             auction([{"behaviour": "ring", "agents": "bidder[1..3]"}, {"behaviour": "ring", "agents": "bidder[0]"}])],
    "whitewash": [with_fault(auction(), "whitewash", "bidder[2..3]", names=["bidder[2]", "bidder[3]"])],
    "renege": [with_fault(COMMITTED, "renege", "peer", fields=["number"])],
    "silent_views": [with_fault(consensus("hotstuff"), "silent_views", "replica[1]")],
    "two_faced": [with_fault(consensus(count=7), "two_faced", "replica[0]")],
    "progress": [PLAIN, with_check(PLAIN, "progress", delta="100ms", deltas=5),
                 with_check(STORED, "progress", delta="5ms", deltas=100),
                 with_check(consensus(star=NARROW), "progress", within="200ms")],
    "reliable_broadcast": [scenario([group("peer", 4, "bracha", 2)]),
                           with_check(scenario([group("peer", 4, "bracha", 2)], star=NARROW), "reliable_broadcast",
                                      within="200ms")],
    "catch_up": [consensus(faults=[{"link": "loss", "receivers": "replica[3]", "from": "5ms"}])],
    "certificates": [consensus("raft", count=5), consensus(count=7), consensus("hotstuff", count=6)],
    **{check: [with_fault(with_twin(delivery(f"exactly_once {layer}", options={"exactly_once": {"confirm": True}},
                                             traffic={"pattern": "all", "requires": "50%"}, count=4), "peer"),
                          "replay", "peer[0]"), *OF_FAMILY["delivery"],
               delivery("exactly_once", [{**LOSS, "probability": "50%"}], {"exactly_once": {"attempts": 1}}),
               with_check(delivery("exactly_once", [], star=NARROW), "conservation", within="200ms"),
               delivery("exactly_once", [{"link": "partition", "agents": "peer[0]"}], stop_at="15s"),
               delivery("exactly_once atomic_broadcast", [], {"exactly_once": {"confirm": True}}, {"pattern": "all"}),
               delivery("exactly_once sequencer", [REORDER], {"exactly_once": {"confirm": True}}, {"pattern": "all"})]
       for check, layer in (("causal_order", "causal"), ("common_order", "sequencer"), ("conservation", "fifo"),
                            ("dependency_order", "dag"), ("fifo_order", "fifo"), ("key_order", "per_key"),
                            ("no_duplication", "fifo"), ("sender_belief", "fifo"), ("delivery_recovery", "fifo"))},
    "ignore_context": [with_fault(consensus(options={"context": {"payload_max": {"bytes": most}}}),
                                  "ignore_context", "replica[0]") for most in ("1B", "1kB")],
    "epoch_rollback": [delivery("exactly_once", [AMNESIA])],
    "replay_late": [with_fault(delivery("exactly_once"), "replay_late", "peer[0]", after=2)],
    "auction_progress": [auction(), auction([{**NO_SHOW, "probability": "100%"}], {"reawards": 0}),
                         auction([crash("bidder", "400ms")])],
    "coverage": [gossip("flood"), gossip("flood", heal_at="1s"),
                 with_check(gossip("flood", [], payload="200B", star=NARROW), "coverage", within="200ms")],
}
VICTIMS = ("replica", "bidder", "peer", "member", "n")

# Values to try for an option, by its path within the component or by its whole path.
VALUES = {
    "from": ["500ms", "30ms", "5ms", "1900ms"],
    "at": ["500ms", "30ms"],
    "until": ["25ms", "200ms", "1us", "3s"],
    "kinds": [["checkpoint"], ["commit"]],
    "when": [{"view": 99}, {"nth": 2}, {"nth": 5}],
    **{f"{name}.after": [{"when": {"nth": 2}}, {"when": {"nth": 9}}]
       for name in ("crash", "crash_recover", "power_failure", "process_kill", "disk_stall", "disk_slow")},
    "clock_error.speed": [0.5],
    "clock_error.offset": ["2s", "-2s"],
    "clock_step.by": ["2s", "-2s"],
    "shown": [{"role": "reply"}],
    "group": ["peer", "replica"],
    "f": [0, 1],
    "leaders": [[2, 1]],
    "context": [{"payload_max": {"bytes": "1B"}}],
    "proposals.facts": [{"region": "eu"}],
    "only_clients.groups": [["client"], ["replica"]],
    "committed.messages": [["checkpoint"]],
    "committed.consensus_client": [{"ask": "all"}],
    **{f"{protocol}.consensus_client": [{"ask": "all"}] for protocol in ("vote_requester", "model_voter")},
    "vote_requester.voters": ["other"],
    "min_votes": [4],
    "auctioned.auctioneer": [{"bid_window": "300ms"}],
    "auctioneer.bidders": ["other"],
    "rebalance": [False],
    "shortest_window": ["20ms"],
    "mechanism": ["second_price"],
    "scoring": ["topsis"],
    "strategy": ["equilibrium"],
    "costs": [["1 2 3 4 5", "2 3 4 5 6", "3 4 5 6 7", "4 5 6 7 8"]],
    "qualities": [["0.9 0.3", "0.3 0.9", "0.5 0.5", "0.6 0.6"]],
    "auctioneer.records": ["per_task"],
    "auctioneer.tasks.criteria": [{"quality": 1}],
    "scheduler": ["least_loaded"],
    "orders": [["none"]],
    "roles.demand": [[101]],
    "roles.excludes": [["a"]],
    "job.graph.after": [[0]],
    "job.graph.takes": [["1B", "1B"]],
    "keeps": [0, "all"],
    "hierarchy_member.calm": ["1h"],
    "hysteresis": ["100%"],
    "reorganisations.calm": ["1h"],
    "reorganisations.per": ["1us"],
    "profiles.abilities": [[10, 10, 10]],
    "profiles.capacity": [[1]],
    "job.kinds": [2],
    "job.budget": [0],
    "job.file": WORKFLOWS[1:],
    "job.graph.skill": ["b"],
    "job.types.skill": ["b"],
    "job.workers": [["member[2]", "member[1]"]],
    **{f"job.{place}review.skill": ["b"] for place in ("", "graph.", "types.")},
    **{f"job.{place}variation.most": [1] for place in ("", "graph.", "types.")},
    **{f"job.{place}creates.type": ["a", ""] for place in ("", "graph.", "types.")},
    **{f"job.{place}.times": [["30ms", "1ms"]] for place in ("graph", "types")},
    "capacity.exclusive": [[["a", "b"]]],
    "packet_size": ["150B"],
    **models.VALUES,
    "probe_interval": ["700ms"],
    "exchange_interval": ["700ms"],
    "lead_needs": [100],
    "lead_least": [100, 85],
    "lot": [3],
    "cost_most": [70],
    "job_owner.electors": [7],
    "job_owner.weight": [3],
    "job_owner.deadline": ["10ms"],
    "job_owner.cancel_after": ["10ms"],
    "job_limit": [1],
    "worker_loss_limit": [1],
    "job_stop.within": ["1ns"],
    "topology": ["line"],
    "maelstrom_client.workload": ["echo"],
    "maelstrom.program": [[NODE, "echo"], [NODE, "unique-ids"]],
    "equivocate.fields": [["view"]],
    "renege.fields": [["key"]],
    "leave_out.fields": [["in_reply_to"]],
    "leave_out.to": [["n[0]"]],
    "alters.field": ["view"],
    "agents": [["replica[2]"]],
    "first_side": [["replica[3]"]],
    "second_side": [["replica[3]"]],
    "isolate.peers": [["replica[3]"], ["client"]],
    "withhold.to": [["replica[1]"]],
    "except": [["replica[3]"]],
    "starve.victims": [["client[0]"]],
    "hidden_lock.confidant": ["replica[3]"],
    "hidden_lock.roles": [["proposal"]],
    "towards": [["auctioneer[1]"]],
    "winner": ["bidder[3]"],
    "ring.members": [["bidder[3]", "bidder[2]", "bidder[1]"]],
    "ring.share": [0.5],
    "scales.cost": [20],
    "scales.quality": [2],
    "scales.performance": ["3Gf"],
    "cbba.crossing": ["1s"],
    "whitewash.names": [["bidder[3]", "bidder[2]"]],
    "selective_deadline.victims": [["bidder[1]"]],
    "false_suspicion.victims": [["member[4]"]],
}

# Sections that several components embed: the one in which all their options are changed, and the option that stands for the
# section in the others.
EMBEDDED = {"calls": ("model_client", "max_tokens"), "caller": ("model_client", "model")}

# Options for which no scenario here shows an effect, with the reason.
NOT_SHOWN = {
    **{f"{layer}.durable": "it needs a `disk`, which needs it, so it cannot change alone"
       for layer in ("at_least_once", "exactly_once")},
    "sender_belief.within": "the built-in layers confirm a message only after its delivery",
    "hierarchy_member.speed": "every member declares its own speed, which a note says",
    "reorganisations.calm": "it needs two voluntary reorganisations, which only large groups make",
    "hierarchy_member.chart.reports": "a member that leaves one team must join another, so it cannot change alone",
    "job_owner.job_model": "it names a class in Python",
    **{f"small_segments.{option}": "it needs streams, so python_write_stops_test.py shows it"
       for option in ("from", "until", "bytes")},
    "job_owner.job.types.name": "`creates` refers to it, so it cannot change alone",
    **{f"job_owner.job.{place}failure_cost": "it is only summed into the job's `complexity`, as its description says"
       for place in ("", "graph.")},
    "consensus_client.proposals.name": "it is a label in the results",
    "hierarchy_member.machine.site": "it is the same for the whole group, and only a difference between sites matters",
    "false_name.price": "the forged bid is rejected for its signature, whatever its price",
    "auctioneer.criteria.missing": "the built-in bidders state every measure",
    "assignment_certificate.gap": "the built-in root's certificates leave no gap",
    "maelstrom_client.topology": "it is only announced, and node.py ignores it",
    "raft.f": "it is only checked against `count`, and bounds a search, which a note says",
    "wrong_answer.wraps": "it is for a layer that calls models, and no built-in layer does",
    "swim_layer.notify": "no built-in protocol reads the notices",
    "maelstrom.busy_limit": "it limits real CPU time, so its effect depends on the machine",
    **models.NOT_SHOWN,
    **{f"maelstrom.{option}": "it acts on the program's process" for option in ("environment", "disk", "memory")},
    **{option: "nodes and clients must agree on it, so it cannot change alone"
       for option in ("maelstrom.first", "maelstrom.names", "maelstrom_client.names")},
}
