"""A situation has one verdict, however its scenario is written."""

import itertools
import json
import unittest
from typing import NamedTuple

import sizes
from support import CHECK_FAILED, OK, CliTest

STREAM = {"rate": "2/s", "duration": "12s"}
BATCH = {"requests": 40, "every": "10ms"}
MODEL = {"name": "m", "first_token": "10ms", "per_token": "1ms"}


class System(NamedTuple):
    """Four servers and their user. The option `names` of the user's protocol gives the servers' group."""
    server: str
    user: str
    names: str
    check: str
    options: dict = {}
    servers: dict = {}
    workload: dict = STREAM

    @property
    def can_be_divided(self):
        """Replicas, members, receivers and providers must be one group."""
        return self.names == "bidders"

    def groups(self, prefix, divided=False):
        counts = {f"{prefix}server": 3, f"{prefix}extra": 1} if divided else {f"{prefix}server": 4}
        named = list(counts) if divided else f"{prefix}server"
        options = {**self.options, self.names: {"provider": named} if self.names == "caller" else named}
        stack = self.user.split()
        return [*({"group": name, "count": count, "stack": self.server.split(), **self.servers} for name, count in counts.items()),
                {"group": f"{prefix}user", "stack": stack, stack[-1]: options, "workload": self.workload}]


CONSENSUS = System("pbft", "consensus_client", "replicas", "progress")
MARKET = System("bidder", "auctioneer", "bidders", "auction_progress")
SALE = MARKET._replace(options={"tasks": [{"operations": "1Gf", "due": "10s"}]}, workload=BATCH)
TEAM = System("hierarchy_member", "job_owner", "members", "completion", {"job": {"tasks": 2, "work": "20Mf"}})
HURRIED_TEAM = TEAM._replace(options={**TEAM.options, "deadline": "3s"})
BUSY_TEAM = TEAM._replace(options={"job": {"tasks": 3, "work": "1Gf"}}, servers={"hierarchy_member": {"job_limit": 1}})
RELIABLE = System("exactly_once traffic", "exactly_once traffic", "to", "conservation")
UNRELIABLE = System("traffic", "traffic", "to", "delivery_integrity")
MODELS = System("model_provider", "model_client", "caller", "model_progress", {"calls": {"input_tokens": 9, "output_tokens": 9}},
                {"model_provider": {"models": [MODEL]}})
STREAMS = {"consensus": CONSENSUS, "a market": MARKET, "a team": TEAM, "a team with deadlines": HURRIED_TEAM,
           "reliable delivery": RELIABLE, "unreliable delivery": UNRELIABLE, "model calls": MODELS}
TASK = {"operations": "100Mf"}
PICKY_MARKET = MARKET._replace(options={"tasks": [TASK] * 4 + [{**TASK, "reserve": 0.5}]})  # nobody meets that reserve

# ALL and LAST stand for the servers, whose names depend on their groups.
HALT = {"behaviour": "crash", "agents": "ALL", "at": "4200ms"}
CUT = {"link": "partition", "agents": "user", "at": "4200ms"}
STEP_CUT = {"link": "partition", "agents": "user", "when": {"nth_on_link": "3..999999"}}
IDLE = {"link": "slow", "agents": "user", "by": "1ms", "at": "9700ms", "when": {"nth": 999999}}
SOUND = {
    "a market that fails a fifth of its tasks": (PICKY_MARKET, [{**HALT, "agents": "LAST"}]),
    "a fault that never acts, before tasks that nobody wants":
        (MARKET._replace(options={"tasks": [TASK] * 20 + [{**TASK, "reserve": 0.5}] * 4}), [IDLE]),
    **{f"{name} without a fault": (system, []) for name, system in STREAMS.items()},
    **{f"{name} after a healed partition": (system, [{**CUT, "lasts": "2s"}]) for name, system in STREAMS.items()},
    **{f"{name} with one crashed server": (system, [{**HALT, "agents": "LAST"}])
       for name, system in {**STREAMS, "an overloaded batch": SALE}.items()},
    "a crash while an overloaded batch is offered": (SALE, [{**HALT, "agents": "LAST", "at": "305ms"}]),
    "a team that refuses half of its jobs": (BUSY_TEAM, []),
}
BROKEN = {
    **{f"{name} without servers": (system, [HALT]) for name, system in {**STREAMS, "a batch": SALE}.items()},
    **{f"{name} that never had servers": (system, [{**HALT, "at": "0s"}]) for name, system in STREAMS.items()},
    **{f"{name} in a lasting partition": (system, [CUT]) for name, system in STREAMS.items()},
    **{f"{name} cut off at a step": (system, [STEP_CUT]) for name, system in STREAMS.items() if system not in (MARKET, MODELS)},
    "a market cut off at a step": (MARKET, [{**STEP_CUT, "when": {"nth_on_link": "12..999999"}}]),
    "model calls cut off at a step": (MODELS, [{**STEP_CUT, "when": {"nth": "9..999999"}}]),
    "an auctioneer that crashes at a step": (MARKET, [{"behaviour": "crash", "agents": "user", "when": {"nth": 30}}]),
    "a partition before the last three tasks": (MARKET, [{**CUT, "at": "10400ms"}]),
    "a batch in a lasting partition": (SALE, [{**CUT, "at": "1500ms"}]),
    "a partition just after a usual failure": (PICKY_MARKET, [{**CUT, "at": "4800ms"}]),
    "jobs that start and expire": (HURRIED_TEAM, [{"behaviour": "claim_and_idle", "agents": "server[1..3]", "at": "4200ms"}]),
    "a fork": (CONSENSUS, [{"behaviour": "two_faced", "agents": "server[0..1]"}]),
}


class Way(NamedTuple):
    listed: bool
    late_end: bool
    divided: bool
    beside_healthy: bool

    def scenario(self, system, faults):
        servers = {"ALL": ["server", "extra"], "LAST": "extra"} if self.divided else {"ALL": "server", "LAST": "server[3]"}
        groups = system.groups("", self.divided)
        if system is CONSENSUS:
            groups[-1]["count"] = 2  # a fork needs two different requests
        return {"agents": groups + (system.groups("other_") if self.beside_healthy else []),
                "faults": [{**fault, "agents": servers.get(fault["agents"], fault["agents"])} for fault in faults],
                **({"expect": {"warnings": ["idle_link_fault"]}} if IDLE in faults else {}),
                **({"checks": [system.check]} if self.listed else {}),
                **({"stop_at": "2h" if system is MODELS else "3min"} if self.late_end else {})}


class OneStandard(CliTest):
    def require(self, situations, code):
        for number, (name, (system, faults)) in enumerate(situations.items()):
            ways = [Way(*choices) for choices in itertools.product((False, True), repeat=4)]
            ways = [way for way in ways if system.can_be_divided or not way.divided]
            for way in sizes.sample(ways, len(ways), number):
                with self.subTest(name, way=way):
                    file = self.write("s.yaml", json.dumps(way.scenario(system, faults)))
                    strict = [] if faults else ["--strict"]
                    self.expect(code, self.conclave("run", file, "--no-trace", "--cause-runs=0", "--out=out", *strict))

    @sizes.in_both_sizes
    def test_a_sound_system_passes_in_every_way(self):
        self.require(SOUND, OK)

    @sizes.in_both_sizes
    def test_a_broken_system_fails_in_every_way(self):
        self.require(BROKEN, CHECK_FAILED)


class SpentBudget(CliTest):
    """Each budget lasts for less than half of the workload."""
    CALLS = {"input_tokens": 1000, "output_tokens": 100}
    CALLER = {"caller": {"budget": 0.01}}
    USERS = {
        "model_client": ({"calls": CALLS, **CALLER}, None),
        "vote_requester": ({"samples": 1, "calls": CALLS, **CALLER}, None),
        "auctioneer": ({"tasks": [{"calls": CALLS}]}, "bidder"),
        "job_owner": ({"job": {"tasks": 1, "layers": 1, "calls": CALLS}}, "hierarchy_member")}

    def require(self, code, user, fault):
        options, worker = self.USERS[user]
        priced = {"models": [{**MODEL, "prices": {"input": 1, "output": 1}}]}
        groups = [{"group": "provider", "stack": ["model_provider"], "model_provider": priced},
                  {"group": "user", "stack": [user], user: options, "workload": STREAM},
                  *([{"group": "worker", "stack": [worker], worker: self.CALLER}] if worker else [])]
        with self.subTest(user, fault=fault):
            file = self.write("s.yaml", json.dumps({"agents": groups, "faults": [fault]}))
            result = json.loads(self.expect(code, self.conclave("run", file, "--json", "--no-trace", "--cause-runs=0")).stdout)
            self.assertTrue(0 < result["performance"]["completed_share"] < 0.5)

    def test_a_harmless_fault_does_not_make_it_a_stop(self):
        for user in self.USERS:
            self.require(OK, user, {"behaviour": "slow", "agents": "user", "by": "1ms", "from": "4200ms"})

    @sizes.in_both_sizes
    def test_a_budget_that_lost_calls_have_spent_excuses_nothing(self):
        for user in sizes.sample(list(self.USERS), 4):
            self.require(CHECK_FAILED, user, {"link": "partition", "agents": "provider", "at": "900ms"})


if __name__ == "__main__":
    unittest.main()
