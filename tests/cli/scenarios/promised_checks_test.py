"""How `checks` changes the promised checks, what their bounds allow, and which of them a user's protocol gets."""

import json
import os
import sys
import unittest

from sizes import in_both_sizes, sample
from support import CHECK_FAILED, OK, CliTest

os.environ["CONCLAVE_PYTHON"] = sys.executable

VOTER = """\
import conclave

@conclave.protocol("voter", family="consensus", traits=conclave.Traits(%s))
class Voter(conclave.Agent):
    values: int = conclave.option(1, "how many different values are decided")

    async def main(self):
        if self.values:
            self.emit(conclave.consensus.Decided(sequence=1, digest=conclave.digest(str(int(self.id) %% self.values))))
"""

SHOP = """\
import asyncio

import conclave

@conclave.protocol("shop", family="auction", traits=conclave.Traits(serves="orders", promises=%s, timers=["wait"]))
class Shop(conclave.Agent):
    wait: conclave.Duration = conclave.option(1.0, "the time of an order")
    starves: int = conclave.option(0, "the order that waits for a minute while the others are served")
    halts: int = conclave.option(0, "the order that blocks all others for a minute")

    def __init__(self):
        self.counter = asyncio.Lock()

    async def on_request(self, number, payload_bytes):
        self.emit(conclave.WorkUnitStarted(kind="orders", number=number, request=number))
        if number == self.starves:
            await asyncio.sleep(60)
        async with self.counter:
            await asyncio.sleep(60 if number == self.halts else self.wait)
        self.emit(conclave.WorkUnitEnded(kind="orders", number=number))
"""

REFUSER = """\
import conclave

@conclave.protocol("refuser", traits=conclave.Traits(promises=["progress"], %s))
class Refuser(conclave.Agent):
    def on_request(self, number, payload_bytes):
        self.emit(conclave.WorkUnitStarted(kind="orders", number=number, request=number))
        self.emit(conclave.WorkUnitEnded(kind="orders", number=number, failed=%s))
"""


def group(name, stack, **keys):
    return {"group": name, "stack": stack.split(), **keys}


REPLICAS = [group("replica", "pbft", count=4), group("client", "consensus_client", count=2, workload={"requests": 5})]
FORK = [{"behaviour": "two_faced", "agents": "replica[0..1]"}]
BOUND = [{"progress": {"within": "500ms"}}]


def states(report):
    return {check["name"]: check["state"] for check in report["checks"]}


def kinds(report):
    return [each["kind"] for each in report["advisories"]]


class PromisesTest(CliTest):
    def simulate(self, agents, code=OK, **keys):
        file = self.write("s.yaml", json.dumps({"agents": agents, **keys}))
        return self.run_json(file, "--no-trace", "--cause-runs=0", "--out=out", code=code)

    def require_reproduced(self, report):
        again = self.run_json("out/scenario.yaml", "--no-trace", "--out=again")
        for key in ("checks", "fingerprint", "warnings", "scenario_hash"):
            self.assertEqual(report[key], again[key])

    def search(self):
        return json.loads(self.expect(OK, self.conclave("explore", "s.yaml", "--schedules=5", "--jobs=1", "--json")).stdout)

    def shop(self, code=OK, promises=("progress",), others=(), keys=None, **options):
        self.write("shop.py", SHOP % list(promises))
        shop = group("shop", "shop", shop=options, workload={"requests": 70, "every": "500ms"})
        return self.simulate([shop, *others], code, python=["shop.py"], **(keys or {}))


class ListedChecks(PromisesTest):
    def test_a_bound_keeps_the_safety_checks(self):
        report = self.simulate(REPLICAS, CHECK_FAILED, faults=FORK, checks=BOUND)
        self.assertEqual("violated", states(report)["agreement"])

    def test_a_fork_that_no_check_examines_is_a_warning(self):
        report = self.simulate(REPLICAS, faults=FORK, checks=BOUND, promised_checks=False)
        self.assertEqual({"progress": "holds"}, states(report))
        self.assertIn("conflicting decisions", "".join(report["warnings"]))
        self.assertNotIn("unchecked_violation", kinds(self.simulate(REPLICAS, CHECK_FAILED, faults=FORK)))

    def test_listing_all_promised_checks_changes_nothing(self):
        team = [group("member", "hierarchy_member", count=4), group("owner", "job_owner", workload={"requests": 2})]
        for agents in (REPLICAS, team):
            promised = self.simulate(agents)
            listed = self.simulate(agents, checks=list(states(promised)))
            self.assertEqual((promised["checks"], promised["fingerprint"]), (listed["checks"], listed["fingerprint"]))
            self.require_reproduced(listed)

    def test_a_bound_in_message_delays_gets_no_derived_one(self):
        self.require_reproduced(self.simulate(REPLICAS, checks=[{"progress": {"delta": "100ms", "deltas": 9}}], strict=True))

    def test_a_check_that_nothing_promises_needs_a_case(self):
        report = self.simulate([group("peer", "traffic", count=3, workload={"requests": 1})], CHECK_FAILED, checks=["fifo_order"])
        self.assertEqual({"fifo_order": "vacuous", "delivery_integrity": "holds"}, states(report))

    def test_an_entry_keeps_the_groups_of_its_promise(self):
        agents = [group(name, stack, count=2, workload={"requests": 20})
                  for name, stack in (("east", "exactly_once traffic"), ("west", "exactly_once traffic"), ("bare", "traffic"))]
        loss = [{"link": "loss", "probability": "20%"}]
        self.require_reproduced(self.simulate(agents, faults=loss, checks=[{"conservation": {"complete": True}}]))
        for options, violated in (({}, 2), ({"group": "west"}, 1)):
            checks = self.simulate(agents, CHECK_FAILED, checks=[{"conservation": {"within": "1us", **options}}])["checks"]
            self.assertEqual(["violated"] * violated + ["holds"] * (2 - violated),
                             [check["state"] for check in checks if check["name"] == "conservation"])

    def test_a_search_applies_both_and_names_them(self):
        report = self.simulate(REPLICAS, checks=BOUND)
        search = self.search()
        self.assertEqual((list(states(report)), ["`within: 500ms` of `progress`"]), (search["checks"], search["relaxed"]))


class Queues(PromisesTest):
    @in_both_sizes
    def test_a_queue_is_no_stall(self):
        for keys in sample(({}, {"checks": ["progress"]}), 2):
            report = self.shop(keys=keys)
            self.assertGreater(report["work_timing"]["orders"]["latency_ns"]["max"], 30e9)
            self.require_reproduced(report)

    def test_a_halt_a_starved_order_and_a_stated_bound_fail(self):
        for options in ({"halts": 5}, {"starves": 5}, {"keys": {"checks": [{"progress": {"within": "20s"}}]}},
                        {"keys": {"promised_checks": [{"progress": {"within": "5s"}}]}}):
            self.assertEqual("violated", states(self.shop(CHECK_FAILED, **options))["progress"], options)

    def test_votes_may_wait_behind_the_requests_of_an_overload(self):
        load = {"rate": "70/s", "arrivals": "poisson", "duration": "60s", "payload": "2kB"}  # a leader sends 20 per second
        agents = [group("replica", "tendermint", count=4), group("client", "consensus_client", count=4, workload=load)]
        platform = {"star": {"latency": "25ms", "bandwidth": "1Mbps"}}
        self.assertIn("saturated", kinds(self.simulate(agents, platform=platform)))
        halt = [{"behaviour": "crash", "agents": "replica[0..1]", "at": "10s"}]
        self.assertEqual("violated", states(self.simulate(agents, CHECK_FAILED, platform=platform, faults=halt))["progress"])

    def test_each_bound_allows_for_a_slow_link(self):
        def load(rate, duration):
            return {"rate": f"{rate}/s", "duration": duration, "payload": "2kB"}

        for check, agents in {
            "progress": [group("replica", "raft", count=3), group("client", "consensus_client", workload=load(16, "90s"))],
            "conservation": [group("peer", "exactly_once traffic", count=2, workload=load(60, "90s"))],
            "reliable_broadcast": [group("peer", "bracha", count=4, workload=load(4, "40s"))],
            "coverage": [group("peer", "flood gossip_peer", count=4, overlay={"k_out": {"k": 2}}, workload=load(16, "30s"))],
        }.items():
            with self.subTest(check):
                platform = {"star": {"bandwidth": "200kbps"}}
                self.assertEqual("holds", states(self.simulate(agents, platform=platform))[check])
                self.simulate(agents, CHECK_FAILED, platform=platform, checks=[{check: {"after_older_work": False}}])


class UsersProtocols(PromisesTest):
    def voters(self, traits, values, code=OK):
        self.write("voter.py", VOTER % traits)
        return self.simulate([group("voter", "voter", count=4, voter={"values": values})], code, python=["voter.py"], stop_at="1s")

    def test_consensus_without_promises_gets_agreement(self):
        self.assertEqual("violated", states(self.voters("", 2, CHECK_FAILED))["agreement"])
        self.assertEqual("holds", states(self.voters("", 1))["agreement"])
        self.assertEqual("vacuous", states(self.voters("", 0))["agreement"])

    def test_an_empty_declaration_declines_it(self):
        report = self.voters("promises=[]", 2)
        self.assertEqual(["no_exceptions"], list(states(report)))

    def test_refusals_are_no_service_with_or_without_the_trait_serves(self):
        agents = [group("peer", "refuser", count=3, workload={"requests": 30, "every": "100ms"})]
        crash = [{"behaviour": "crash", "agents": "peer[2]", "at": "950ms"}]
        for serves in ("", "serves='orders'"):
            for refuses, code in (("number > 10", CHECK_FAILED), ("number % 5 == 0", OK)):
                self.write("refuser.py", REFUSER % (serves, refuses))
                self.simulate(agents, code, python=["refuser.py"], faults=crash, stop_at="30s")

    def test_a_failure_names_its_kind_of_work(self):
        unfinished = "        self.emit(conclave.WorkUnitStarted(kind='parcels', number=number))\n"
        self.write("refuser.py", REFUSER % ("", False) + unfinished)
        self.simulate([group("peer", "refuser", workload={"requests": 1})], CHECK_FAILED, python=["refuser.py"], stop_at="30s")
        self.assertIn("request 1 of peer[0] in `parcels`", self.conclave("run", "s.yaml").stdout)

    def test_the_bound_of_its_work_follows_its_timers(self):
        self.assertEqual("holds", states(self.shop(wait="30s"))["progress"])

    def test_a_stated_bound_applies_to_its_work_also_beside_consensus(self):
        for others in REPLICAS, []:
            self.assertEqual("violated", states(self.shop(CHECK_FAILED, [], others, {"checks": BOUND}))["progress"])


if __name__ == "__main__":
    unittest.main()
