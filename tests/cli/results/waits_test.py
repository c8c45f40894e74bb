"""The parts of a latency along its critical path: `work_timing.KIND.waits`, the row `waits`, and `conclave waits`."""

import json
import re
import unittest

from support import CHECK_FAILED, OK, PROJECT, USAGE, CliTest

MS = 10**6
PARTS = ["travel", "link", "fault_delay", "tcp", "handling", "stopped", "computation", "transfer", "disk", "execution",
         "timer", "waiting", "earlier_work"]
LOAD = {"rate": "10/s", "duration": "2s", "start": "1s"}

# The other tests have the remaining kinds.
KINDS = {"broadcasts": "consensus/bracha_7.yaml", "member_changes": "raft/joint_consensus.yaml",
         "bundle_tasks": "auction/cbba_stream.yaml", "gossip_messages": "gossip/flood.yaml",
         "detections": "membership/crash.yaml"}

ERRANDS = '''\
import asyncio

import conclave


@conclave.message
class Errand:
    number: int


@conclave.protocol("errands", traits=conclave.Traits(serves="errands"))
class Errands(conclave.Agent):
    """The first agent collects each errand for 30 ms. The second sleeps for 20 ms, and then ends it."""

    def on_request(self, number, payload_bytes):
        self.emit(conclave.WorkUnitStarted(kind="errands", number=number, request=number))
        self.set_timer(("collect", number), 0.03)

    def on_timer(self, key):
        self.send(1, Errand(key[1]))

    @conclave.on(Errand)
    async def errand(self, sender, errand):
        await asyncio.sleep(0.02)
        self.emit(conclave.WorkUnitEnded(kind="errands", number=errand.number, owner=sender))
'''

CALLS = '''\
import conclave


@conclave.message
class Call:
    number: int


@conclave.message
class Report:
    pass


@conclave.protocol("caller", traits=conclave.Traits(serves="calls"))
class Caller(conclave.Agent):
    """Repeats a call every 100 ms until it is answered."""

    def on_request(self, number, payload_bytes):
        self.emit(conclave.WorkUnitStarted(kind="calls", number=number, request=number))
        self.on_timer(("retry", number))

    def on_timer(self, key):
        self.send(self.group("server")[0], Call(key[1]))
        self.set_timer(key, 0.1)

    @conclave.on(Call)
    def answer(self, sender, call):
        self.cancel_timer(("retry", call.number))
        self.emit(conclave.WorkUnitEnded(kind="calls", number=call.number))


@conclave.protocol("service", traits=conclave.Traits(idle_when_silent=True))
class Service(conclave.Agent):
    """Answers calls from `opens` on. The first agent also reports to the second every second."""

    opens: conclave.Duration = conclave.option("0s", "calls are ignored before this time")

    def on_start(self):
        if self.id == self.group("server")[0]:
            self.set_timer("report", 1)

    def on_timer(self, key):
        self.send(self.group("server")[1], Report())
        self.set_timer("report", 1)

    @conclave.on(Call)
    def call(self, sender, call):
        if self.now >= self.opens:
            self.send(sender, call)

    @conclave.on(Report)
    def report(self, sender, report):
        pass
'''

KITCHEN = '''\
import conclave


@conclave.message
class Greeting:
    pass


@conclave.protocol("oven", traits=conclave.Traits(serves="loaves"))
class Oven(conclave.Agent):
    """Greets the next oven at each order, and bakes one loaf at a time for a second."""

    def on_start(self):
        self.queue = []

    def on_request(self, number, payload_bytes):
        self.emit(conclave.WorkUnitStarted(kind="loaves", number=number, request=number))
        self.send(1 - self.id, Greeting())
        self.queue.append(number)
        if len(self.queue) == 1:
            self.bake()

    def bake(self):
        self.emit(conclave.WorkUnitReached(kind="loaves", number=self.queue[0], stage="the baking", executes=True))
        self.set_timer("baking", 1)

    def on_timer(self, key):
        self.emit(conclave.WorkUnitEnded(kind="loaves", number=self.queue.pop(0)))
        if self.queue:
            self.bake()

    @conclave.on(Greeting)
    def greeting(self, sender, greeting):
        pass


@conclave.protocol("kitchen", uses_host=True, traits=conclave.Traits(serves="orders"))
class Kitchen(conclave.Agent):
    """Cooks each order for 100 ms, and serves the cooked ones every second."""

    marks: bool = conclave.option(True, "whether it marks the stages")

    def on_start(self):
        self.cooked = []
        self.set_timer("round", 1)

    def reach(self, number, stage, executes=False):
        if self.marks:
            self.emit(conclave.WorkUnitReached(kind="orders", number=number, stage=stage, executes=executes))

    async def on_request(self, number, payload_bytes):
        self.emit(conclave.WorkUnitStarted(kind="orders", number=number, request=number))
        self.reach(number, "the cook", executes=True)
        await self.work(100_000_000)
        self.reach(number, "the waiter")
        self.cooked.append(number)

    def on_timer(self, key):
        while self.cooked:
            self.emit(conclave.WorkUnitEnded(kind="orders", number=self.cooked.pop()))
        self.set_timer("round", 1)
'''

CHORES = '''\
import asyncio

import conclave


@conclave.protocol("chores")
class Chores(conclave.Agent):
    """Does one unit of each kind of work."""

    kinds: int = conclave.option(1, "number of kinds")

    async def on_start(self):
        for kind in "abcdefghijklmnopqrst"[:self.kinds]:
            self.emit(conclave.WorkUnitStarted(kind=kind, number=1))
            await asyncio.sleep(0.01)
            self.emit(conclave.WorkUnitEnded(kind=kind, number=1))
'''

READS = '''\
import conclave


@conclave.protocol("reader")
class Reader(conclave.Agent):
    """Ends each read at 30 ms, with a timer of its own."""

    def on_start(self):
        self.reads = {}

    def on_request(self, number, payload_bytes):
        name, wait = ("slow", 0.03) if number == 1 else ("fast", 0.02)
        self.reads[name] = conclave.History(self).read("x")
        self.set_timer(name, wait)

    def on_timer(self, name):
        self.reads[name].ok(None)
'''


def cluster(protocol, *faults, count=4, replica=None, load=LOAD, **keys):
    return {"faults": list(faults), **keys, "agents": [
        {"group": "replica", "count": count, "stack": [protocol], **(replica or {})},
        {"group": "client", "stack": ["consensus_client"], "workload": load}]}


def peers(*stack, faults=(), node=None, load=LOAD, **keys):
    return {"faults": list(faults), **keys,
            "agents": [{"group": "node", "count": 2, "stack": [*stack, "traffic"], "workload": load, **(node or {})}]}


def market(**auctioneer):
    return {"agents": [
        {"group": "node", "count": 3, "stack": ["bidder"]},
        {"group": "user", "stack": ["auctioneer"], "workload": {"requests": 5, "every": "1s"},
         "auctioneer": {"tasks": [{"operations": "100Mf", "input": "1MB"}], **auctioneer}}]}


HIERARCHY = {"agents": [
    {"group": "node", "count": 5, "stack": ["hierarchy_member"]},
    {"group": "user", "stack": ["job_owner"], "job_owner": {"job": {"tasks": 3, "work": "100Mf"}},
     "workload": {"requests": 3, "every": "1s", "start": "2s"}}]}
LEADER_CRASH = {"behaviour": "crash", "agents": "replica[leader]", "at": "2s"}
LATE_BATCHES = cluster("pbft", replica={"pbft": {"batch_delay": "100ms"}}, load={"rate": "5/s", "duration": "2s"})


class WaitsTest(CliTest):
    def report(self, document, *flags, code=OK):
        return self.run_json(self.write("a.yaml", json.dumps(document)), "--no-trace", "--cause-runs=0", *flags, code=code)

    def waits(self, document, *flags, code=OK):
        """The waits of the first kind of work. Those of each kind must add up to its mean latency."""
        timings = list(self.report(document, *flags, code=code)["work_timing"].values())
        for timing in timings:
            self.assert_complete(timing)
        return timings[0]["waits"]

    def assert_complete(self, timing):
        waits = timing["waits"]
        self.assertEqual(timing["latency_ns"]["count"], waits["units"])
        self.assertEqual(timing["latency_ns"]["mean"], sum(waits["mean_ns"].values()))
        for key in "mean_ns", "median_ns", "slowest_ns":
            self.assertEqual(PARTS, list(waits[key]))

    def largest(self, document, key="mean_ns", code=OK):
        parts = self.waits(document, code=code)[key]
        return max(parts, key=parts.get)

    def summary(self, document, *flags, code=OK):
        return self.expect(code, self.conclave("run", self.write("a.yaml", json.dumps(document)), *flags)).stdout


class Parts(WaitsTest):
    def test_a_request_of_pbft_crosses_five_routes_and_waits_for_its_batch(self):
        waits = self.waits({**LATE_BATCHES, "platform": {"star": {"latency": "3ms"}}})
        self.assertEqual((5 * 6 * MS, 100 * MS), (waits["mean_ns"]["travel"], waits["mean_ns"]["timer"]))
        timer, = waits["timers"]
        self.assertEqual(("pbft.batch_delay", "agents.replica.pbft.batch_delay"), (timer["name"], timer["option"]))

    def test_each_fault_has_its_own_delay(self):
        faults = [{"link": "slow", "by": "7ms"}, {"link": "slow", "by": "20ms"},
                  {"behaviour": "delay", "agents": "node", "by": "3ms"}]
        waits = self.waits(peers("exactly_once", faults=faults))
        self.assertEqual([(1, 20 * MS), (0, 7 * MS), (2, 3 * MS)],
                         [(each["position"], each["mean_ns"]) for each in waits["faults"]])

    def test_a_replica_that_no_quorum_needs_delays_nothing(self):
        def delay(agents):
            return self.waits(cluster("pbft", {"link": "slow", "agents": agents, "by": "50ms"}))["mean_ns"]["fault_delay"]

        self.assertEqual(0, delay("replica[3]"))
        self.assertGreaterEqual(delay("replica[2..3]"), 50 * MS)

    def test_each_resource_has_its_part(self):
        large = {"rate": "1/s", "duration": "3s", "payload": "400kB"}
        far = {"star": {"latency": "20ms", "bandwidth": "1Gbps"}}
        for part, document in (("handling", cluster("pbft", crypto={"sign": "3ms", "verify": "3ms"})),
                               ("disk", cluster("raft", replica={"disk": {"sync": "20ms"}})),
                               ("link", peers("exactly_once", load=large, platform={"star": {"bandwidth": "10Mbps"}})),
                               ("link", peers("exactly_once", load=large, network={"model": "flow"},
                                              platform={"star": {"bandwidth": "10Mbps"}})),
                               ("link", peers("exactly_once", load=large, network={"transport": "tcp"},
                                              platform={"star": {"bandwidth": "10Mbps"}})),
                               ("tcp", peers("exactly_once", load=large, network={"transport": "tcp"}, platform=far)),
                               ("computation", HIERARCHY),
                               ("transfer", {**market(), "platform": {"star": {"bandwidth": "20Mbps"}}})):
            with self.subTest(part=part, network=document.get("network")):
                self.assertEqual(part, self.largest(document))

    def test_a_pause_holds_the_inputs_of_its_agent(self):
        pause = {"behaviour": "pause", "agents": "replica[0]", "at": "2s", "until": "2500ms"}
        waits = self.waits(cluster("pbft", pause))
        self.assertAlmostEqual(500 * MS, waits["slowest_ns"]["stopped"], delta=5 * MS)
        circumstance, = waits["circumstances"]
        self.assertEqual(("paused", "replica[0]", 0), (circumstance["what"], circumstance["agent"], circumstance["position"]))

    def test_an_agent_is_stopped_only_from_its_crash_on(self):
        crash = {"behaviour": "crash_recover", "agents": "replica[0..1]", "at": "1002ms", "until": "3s"}
        waits = self.waits(cluster("simplex", crash, load={"requests": 2, "every": "1s"}))
        self.assertEqual(1998 * MS, waits["slowest_ns"]["stopped"])

    def test_tasks_of_a_job_that_end_together_have_paths(self):
        job = {"tasks": 12, "layers": 3, "work": "20Mf", "bytes": "100kB"}
        timing = self.report({"seed": 414, "platform": {"star": {"latency": "25ms", "bandwidth": "10Mbps"}},
                              "network": {"transport": "tcp"}, "agents": [
            {"group": "member", "count": 8, "stack": ["hierarchy_member"]},
            {"group": "owner", "stack": ["job_owner"], "job_owner": {"job": job}, "workload": {"requests": 1}}]})["work_timing"]
        self.assertEqual(12, timing["job_tasks"]["waits"]["units"])
        self.assert_complete(timing["job_tasks"])

    def test_operations_that_end_together_have_their_own_paths(self):
        self.write("reads.py", READS)
        waits = self.waits({"python": ["reads.py"], "stop_at": "1s", "agents": [
            {"group": "client", "stack": ["reader"], "workload": {"requests": 2, "every": "10ms"}}]})
        self.assertEqual([("reader.slow", 15 * MS), ("reader.fast", 10 * MS)],
                         [(each["name"], each["mean_ns"]) for each in waits["timers"]])

    def test_polls_and_model_requests_that_end_together_have_paths(self):
        """The agents share a host, so no link separates the replies."""
        provider = {"group": "provider", "stack": ["model_provider"], "hosts": ["host-0"],
                    "model_provider": {"models": [{"name": "small", "first_token": "400ms", "per_token": "1ms"}]}}
        calls = {"calls": {"input_tokens": 100, "output_tokens": 10}}
        for protocol, options in {"model_client": calls, "vote_requester": {**calls, "samples": 3}}.items():
            with self.subTest(protocol):
                user = {"group": "user", "stack": [protocol], protocol: options, "hosts": ["host-0"],
                        "workload": {"requests": 3, "burst": 3}}
                self.assertEqual(3, self.waits({"agents": [provider, user]})["units"])

    def test_the_timer_of_a_layer_keeps_its_name_beside_faults_disks_and_clocks(self):
        faults = [{"link": "loss", "probability": "30%"}, {"behaviour": "delay", "agents": "node[0]", "by": "1ms"}]
        node = {"disk": {"sync": "1ms"}, "clock": {"drift": "10ppm"}, "exactly_once": {"durable": True}}
        timers = self.waits(peers("exactly_once", faults=faults, node=node))["timers"]
        self.assertEqual("agents.node.exactly_once.timeout", timers[0]["option"])

    def test_a_loss_stands_beside_the_timer_whose_message_it_has_stopped(self):
        timers = self.waits(peers("exactly_once", faults=[{"link": "loss", "probability": "30%"}]))["timers"]
        self.assertEqual(("lost", 0), (timers[0]["faults"][0]["what"], timers[0]["faults"][0]["position"]))

    def test_python_names_a_timer_by_its_key_and_an_await_by_its_place(self):
        self.write("errands.py", ERRANDS)
        waits = self.waits({"python": ["errands.py"], "agents": [
            {"group": "desk", "stack": ["errands"], "workload": LOAD}, {"group": "runner", "stack": ["errands"]}]})
        line = ERRANDS[:ERRANDS.index("await asyncio")].count("\n") + 1
        self.assertEqual([("errands.collect", 30 * MS), (f"errands.py:{line}", 20 * MS)],
                         [(each["name"], each["mean_ns"]) for each in waits["timers"]])

    def test_every_kind_of_work_has_paths(self):
        for kind, name in KINDS.items():
            with self.subTest(kind):
                report = self.run_json(PROJECT / "scenarios" / name, "--no-trace", "--waits")
                self.assertGreater(report["work_timing"][kind]["waits"]["units"], 0)
                self.assert_complete(report["work_timing"][kind])


class Rules(WaitsTest):
    def test_retries_during_an_election_wait_for_the_election(self):
        document = cluster("raft", LEADER_CRASH, count=5, replica={"raft": {"first_leader": 0, "election_timeout": "1s"}})
        document["agents"][1]["consensus_client"] = {"retry": "50ms"}
        self.assertRegex(self.summary(document), r"slowest 5%: .* more for `raft.election_timeout`, while replica\[0\] was down")

    def timers_of_calls(self, load, faults=(), stop_at="10s", **service):
        self.write("calls.py", CALLS)
        waits = self.waits({"python": ["calls.py"], "faults": list(faults), "stop_at": stop_at, "agents": [
            {"group": "client", "stack": ["caller"], "workload": load},
            {"group": "server", "count": 2, "stack": ["service"], "service": service}]})
        return self.timer_names(waits)

    @staticmethod
    def timer_names(waits):
        """The timers that have time, and those that have ended `waiting`."""
        return {timer["name"] for timer in waits["timers"]} | {each["ended_by"] for each in waits["waiting"]}

    def test_a_timer_that_also_repeats_without_work_gets_no_time(self):
        self.assertEqual({"caller.retry"}, self.timers_of_calls({"requests": 20, "every": "450ms"}, opens="2500ms"))

    def test_a_timer_that_repeats_while_work_is_served_gets_no_time(self):
        """Some call is always open, and many retries leave in the same instant."""
        loss = {"link": "loss", "probability": "60%"}
        self.assertEqual({"caller.retry"}, self.timers_of_calls({"requests": 100, "every": "50ms"}, [loss], "5s"))

    def test_a_retry_that_was_cut_off_ends_its_own_wait(self):
        """Calls are open at each report."""
        cut = {"link": "partition", "between": ["client", "server"], "from": "500ms", "until": "3050ms"}
        self.assertEqual({"caller.retry"}, self.timers_of_calls({"requests": 7, "every": "130ms"}, [cut], "3500ms"))

    def test_a_client_that_is_cut_off_waits_for_no_heartbeat(self):
        cut = {"link": "partition", "between": ["client", "replica"], "from": "2s", "until": "5050ms"}
        raft = {"first_leader": 0, "heartbeat": "500ms", "election_timeout": "5s"}
        document = cluster("raft", cut, count=3, replica={"raft": raft}, load={"rate": "4/s", "duration": "10s"})
        document["agents"][1]["consensus_client"] = {"retry": "100ms"}
        self.assertEqual({"consensus_client.retry"}, self.timer_names(self.waits(document)))

    def test_retries_wait_for_the_election_if_the_leader_is_cut_off(self):
        cut = {"link": "partition", "agents": "replica[0]", "from": "2s"}
        document = cluster("raft", cut, count=5, replica={"raft": {"first_leader": 0, "election_timeout": "1s"}})
        document["agents"][1]["consensus_client"] = {"retry": "50ms"}
        self.assertEqual("raft.election_timeout", self.waits(document)["timers"][0]["name"])

    def test_an_unrelated_group_lends_neither_a_fault_nor_a_timer(self):
        load = {"rate": "100/s", "duration": "1s"}
        document = cluster("raft", {"behaviour": "crash", "agents": "peer[1]", "at": "0s"}, load=load)
        document["agents"].append({"group": "peer", "count": 2, "stack": ["exactly_once", "traffic"], "workload": load})
        timers = self.report({**document, "promised_checks": False})["work_timing"]["requests"]["waits"]["timers"]
        self.assertIn("raft.election_timeout", [timer["name"] for timer in timers])
        self.assertEqual([], [timer for timer in timers if timer["faults"] or "exactly_once" in timer["name"]])

    def test_a_partition_under_tcp_is_a_cut(self):
        partition = {"link": "partition", "between": ["node[0]", "node[1]"], "from": "1500ms", "until": "2s"}
        waits = self.waits(peers(faults=[partition], network={"transport": "tcp"}))
        self.assertEqual([("tcp", "cut")], [(each["part"], each["what"]) for each in waits["circumstances"]])

    def test_a_routine_timer_has_no_fault_beside_it(self):
        report = self.report({**LATE_BATCHES, "faults": [{"behaviour": "crash", "agents": "replica[3]", "at": "0s"}]})
        self.assertGreater(report["metrics"]["messages_to_crashed"], 0)
        self.assertEqual([[]], [timer["faults"] for timer in report["work_timing"]["requests"]["waits"]["timers"]])

    def test_travel_behind_a_window_is_earlier_work(self):
        document = peers("exactly_once", node={"exactly_once": {"window": 1}}, load={"rate": "40/s", "duration": "2s"},
                         platform={"star": {"latency": "40ms"}})
        self.assertEqual("earlier_work", self.largest(document))

    def test_heartbeats_on_a_full_link_wait_for_the_link(self):
        load = {"rate": "20/s", "duration": "5s", "start": "1s", "payload": "10kB", "arrivals": "poisson"}
        self.assertEqual("link", self.largest(cluster("raft", count=5, load=load,
                                                      platform={"star": {"latency": "1ms", "bandwidth": "4Mbps"}})))

    def test_long_paths_are_sampled_and_still_add_up(self):
        document = peers("exactly_once", node={"exactly_once": {"window": 1}}, load={"requests": 400, "burst": 400})
        waits = self.waits(document)
        self.assertLess(waits["walked"], waits["units"])
        self.assertIn(f"from a sample of {waits['walked']} of 800", self.summary(document))


def sale(*faults, bidders=1, requests=1, every="10ms", work="2Gf", **auctioneer):
    members = [{"cost": 10 * (i + 1)} for i in range(bidders)]
    return {"faults": list(faults), "agents": [
        {"group": "buyer", "stack": ["auctioneer"], "auctioneer": {"tasks": [{"operations": work}], **auctioneer},
         "workload": {"requests": requests, "every": every, "start": "1s"}},
        {"group": "bidder", "count": bidders, "stack": ["bidder"], "bidder": {"members": members}}]}


def jobs(job, *faults, members=3, requests=1, **member):
    return {"faults": list(faults), "agents": [
        {"group": "member", "count": members, "stack": ["hierarchy_member"], "hierarchy_member": member},
        {"group": "owner", "stack": ["job_owner"], "job_owner": {"job": job},
         "workload": {"requests": requests, "every": "1ms", "start": "1s"}}]}


def conversations(*faults, load, **client):
    calls = {"input_tokens": 10, "output_tokens": 10, **client.pop("calls", {})}
    return {"faults": list(faults), "agents": [
        {"group": "provider", "stack": ["model_provider"], "model_provider": {"models": [{"name": "a", "first_token": "1s"}]}},
        {"group": "user", "stack": ["model_client"], "model_client": {"calls": calls, **client}, "workload": load}]}


class Stages(WaitsTest):
    def assert_parts(self, parts, **expected_ms):
        for part, time in expected_ms.items():
            self.assertAlmostEqual(time * MS, parts[part], delta=time * MS / 50, msg=part)

    def test_a_task_in_a_queue_waits_behind_earlier_work(self):
        self.assert_parts(self.waits(sale(requests=6, busy_wait="1h"))["mean_ns"], computation=2000, earlier_work=5000)

    def test_jobs_that_queue_for_one_worker_compute_only_for_their_own_task(self):
        waits = self.waits(jobs({"tasks": 1, "work": "1Gf"}, members=2, requests=10))
        self.assert_parts(waits["slowest_ns"], computation=1000, earlier_work=9000)

    def test_a_queue_for_memory_says_so(self):
        for memory, words in ("9GB", "a worker with free memory"), ("1GB", "a free worker"):
            document = jobs({"tasks": 8, "work": "1Gf", "memory": memory}, members=2, memory="16GB", all_cores=True)
            waits = self.waits({**document, "platform": {"star": {"cores": 4}}})
            self.assertEqual([words], [each["waits_for"] for each in waits["earlier_work"]])

    def test_a_preempted_task_waits_for_those_of_a_higher_priority(self):
        """Four of the 13 tasks make way for 100 ms."""
        waits = self.run_json(PROJECT / "scenarios/gallery/priorities.yaml")["work_timing"]["job_tasks"]["waits"]
        stages = {each["waits_for"]: each["mean_ns"] for each in waits["earlier_work"]}
        self.assertAlmostEqual(400 * MS / 13, stages["tasks of a higher priority"], delta=MS)

    def test_a_conversation_waits_for_its_tools_between_its_calls(self):
        document = conversations(load={"requests": 1}, calls={"turns": 3, "tool_time": "2s"})
        self.assert_parts(self.waits(document)["mean_ns"], timer=7000, waiting=0)
        path = self.expect(OK, self.conclave("waits", "a.yaml", "--unit", "slowest")).stdout
        self.assertEqual(2, len(re.findall(r"it waits for its next call:\n +\S+ s +2 s +timer", path)), path)

    def test_the_generation_for_earlier_requests_is_earlier_work(self):
        for load, queue_ms in ({"every": "100ms"}, 1800), ({"burst": 5}, 2000):
            waits = self.waits(conversations(load={"requests": 5, **load}, outstanding=1))
            self.assert_parts(waits["mean_ns"], timer=1000, earlier_work=queue_ms)

    def test_the_timeout_of_a_call_is_not_its_backoff(self):
        loss = {"link": "loss", "probability": "100%", "until": "1s"}
        timeout, _, backoff = self.waits(conversations(loss, load={"requests": 1}, caller={"timeout": "5s"}))["timers"]
        self.assertEqual(("agents.user.model_client.caller.timeout", 5000 * MS), (timeout["option"], timeout["mean_ns"]))
        self.assertEqual(["lost"], [fault["what"] for fault in timeout["faults"]])
        self.assertEqual("model_client.pause_before_call", backoff["name"])

    def test_a_users_service_is_its_own_only_once_and_needs_no_lost_greeting(self):
        self.write("kitchen.py", KITCHEN)
        waits = self.waits({"python": ["kitchen.py"], "faults": [{"link": "loss", "probability": "100%"}], "agents": [
            {"group": "oven", "count": 2, "stack": ["oven"], "workload": {"requests": 3, "every": "100ms"}}]})
        self.assert_parts(waits["mean_ns"], timer=1000, earlier_work=900)
        self.assertEqual([], waits["timers"][0]["faults"])

    def test_a_stop_gets_only_its_own_part_of_a_timer(self):
        """The leader's silence lets the timer run from about 4 s to 6 s."""
        silence = {"behaviour": "omit", "sends": "100%", "agents": "replica[0]"}
        pause = {"behaviour": "pause", "agents": "replica[0]", "at": "5900ms", "lasts": "1s"}
        timer = self.waits(cluster("pbft", silence, pause, load={"requests": 1, "start": "3s"}))["timers"][0]
        self.assertEqual(2000 * MS, timer["mean_ns"])
        self.assertAlmostEqual(100 * MS, timer["faults"][0]["mean_ns"], delta=5 * MS)

    def test_a_pause_in_a_computation_is_a_stop(self):
        pause = {"behaviour": "pause", "agents": "bidder", "at": "2s", "lasts": "800ms"}
        self.assert_parts(self.waits(sale(pause))["mean_ns"], computation=2000, stopped=800)

    def test_a_job_computes_while_its_owner_restarts(self):
        restart = {"behaviour": "crash_recover", "agents": "owner", "at": "5950ms", "lasts": "100ms"}
        self.assert_parts(self.waits(jobs({"tasks": 1, "work": "5Gf"}, restart))["mean_ns"], computation=5000, timer=0)

    def test_a_job_waits_for_the_winner_of_its_task_whatever_follows_it(self):
        board = {"committed": {"messages": ["award"], "consensus_client": {"replicas": "board"}}}
        seller = {"bidders": "contractor", "mechanism": "confirmed_contract_net", "answer_within": "3s", "bid_window": "10ms"}
        waits = self.waits({"faults": [{"behaviour": "crash", "agents": "contractor[0]", "at": "1020ms"}], "agents": [
            {"group": "owner", "stack": ["job_owner"], "job_owner": {"job": {"tasks": 1, "work": "200Mf"}, "retry": "10s"},
             "workload": {"requests": 2, "every": "2980ms", "start": "1s"}},
            {"group": "member", "count": 3, "stack": ["committed", "auctioned", "hierarchy_member"],
             "auctioned": {"auctioneer": seller}, **board},
            {"group": "contractor", "count": 4, "stack": ["committed", "bidder"], **board,
             "bidder": {"members": [{"cost": cost, "quality": 0.9} for cost in (10, 20, 30, 40)]}},
            {"group": "board", "count": 4, "stack": ["pbft"], "pbft": {"batch_delay": "50ms"}}]})
        timer = waits["timers"][0]
        self.assertEqual(("agents.member.auctioned.auctioneer.answer_within", 3000 * MS), (timer["option"], timer["slowest_ns"]))
        self.assertEqual(["contractor[0] was down"], [fault["text"] for fault in timer["faults"]])

    def test_retries_during_a_partition_are_waiting(self):
        cut = {"link": "partition", "between": ["client", "replica"], "from": "900ms", "until": "3950ms"}
        document = cluster("pbft", cut, load={"requests": 1, "start": "1s"})
        document["agents"][1]["consensus_client"] = {"retry": "100ms", "extend_retry": False}
        self.assertIn("100% waiting for a leader to propose it (ended by consensus_client.retry) while agents were cut off",
                      " ".join(self.summary(document).split()))

    def test_timers_of_one_name_end_one_entry_of_waiting(self):
        cut = {"link": "partition", "agents": "replica", "from": "900ms", "until": "3950ms"}
        document = cluster("pbft", cut, load={"requests": 1, "start": "1s"})
        document["agents"][1]["consensus_client"] = {"retry": "100ms", "extend_retry": False}
        document["agents"].append({**document["agents"][1], "group": "other"})
        self.assertEqual(["consensus_client.retry"], [each["ended_by"] for each in self.waits(document)["waiting"]])

    def test_requests_whose_replies_are_lost_wait_for_no_votes(self):
        """The second request stands in the client's queue meanwhile."""
        loss = {"link": "loss", "senders": "replica", "receivers": "client", "probability": "100%", "until": "4s"}
        document = cluster("pbft", loss, load={"requests": 2, "every": "1ms", "start": "1s"})
        document["agents"][1]["consensus_client"] = {"retry": "100ms", "extend_retry": False, "outstanding": 1}
        waiting = {each["waits_for"] for each in self.waits(document)["waiting"] if each["mean_ns"] > 1000 * MS}
        self.assertEqual({"enough replies", "its turn in the client"}, waiting)

    def test_a_bidder_that_would_lose_is_not_named(self):
        crash = {"behaviour": "crash", "agents": "bidder[2]", "at": "100ms"}
        timer, = self.waits(sale(crash, bidders=3, work="10Mf", bid_window="500ms"))["timers"]
        self.assertEqual(("auctioneer.bid_window", []), (timer["name"], timer["faults"]))

    def test_the_wait_for_a_turn_is_not_call_again(self):
        cut = {"link": "partition", "between": ["buyer", "bidder"], "from": "900ms", "until": "1300ms"}
        waits = self.waits(sale(cut, bidders=5, requests=5, work="100Mf", answer_within="2s", call_again="500ms",
                                bid_window="100ms"))
        self.assertLessEqual(sum(each["slowest_ns"] for each in waits["timers"] if each["name"].endswith("call_again")), 500 * MS)

    def test_a_protocol_can_mark_its_stages(self):
        def parts(marks):
            return self.waits({"python": ["kitchen.py"], "stop_at": "2s", "agents": [
                {"group": "kitchen", "stack": ["kitchen"], "kitchen": {"marks": marks},
                 "workload": {"requests": 1, "start": "200ms"}}]})["mean_ns"]

        self.write("kitchen.py", KITCHEN)
        self.assert_parts(parts(False), waiting=800)
        self.assert_parts(parts(True), computation=100, timer=700, waiting=0)
        self.assertIn("it waits for the waiter:", self.expect(OK, self.conclave("waits", "a.yaml", "--unit", "slowest")).stdout)

    def test_each_family_names_its_stages(self):
        for name, words in (("gossip/flood.yaml", "a peer to forward it"), ("membership/crash.yaml", "the suspicion to time out"),
                            ("auction/cbba_stream.yaml", "its holder's result"), ("consensus/bracha_7.yaml", "a quorum of votes")):
            with self.subTest(name):
                path = self.expect(OK, self.conclave("waits", PROJECT / "scenarios" / name, "--unit", "slowest")).stdout
                self.assertIn(f"it waits for {words}:", path)

    def test_a_message_that_has_arrived_waits_for_an_earlier_one(self):
        cut = {"link": "partition", "between": ["node[0]", "node[1]"], "from": "1s", "lasts": "1ms"}
        self.write("a.yaml", json.dumps(peers("exactly_once", "fifo", faults=[cut],
                                              load={"requests": 2, "every": "5ms", "start": "1s"})))
        self.assertIn("it waits for an earlier message:",
                      self.expect(OK, self.conclave("waits", "a.yaml", "--unit", "node[0]:2")).stdout)

    def test_the_parts_leave_out_a_warm_up(self):
        report = self.report(cluster("raft", count=3, replica={"raft": {"election_timeout": "1s"}},
                                     load={"rate": "10/s", "duration": "5s"}, over_time={"every": "1s", "after": "3s"}))
        waits = report["work_timing"]["requests"]["waits"]
        self.assertEqual((report["performance"]["latency_ns"]["mean"], []), (sum(waits["mean_ns"].values()), waits["timers"]))


class Determinism(WaitsTest):
    def test_executors_and_threads_agree(self):
        faults = [{"link": "jitter", "mean": "1ms", "from": "1500ms"}, {"link": "loss", "probability": "2%"},
                  {"behaviour": "pause", "agents": "replica[0]", "at": "1200ms", "until": "1500ms"}, LEADER_CRASH]
        for network, replica in ({}, {"handling": "200us"}), ({"network": {"transport": "tcp"}}, {"disk": {"sync": "1ms"}}):
            with self.subTest(network):
                document = cluster("pbft", *faults, count=7, replica=replica, load={**LOAD, "payload": "20kB"}, **network)
                exact = self.waits(document, "--set=executor=exact")
                for threads in 1, 3:
                    self.assertEqual(exact, self.waits(document, "--set=executor=windowed", f"--threads={threads}"))

    def test_a_large_run_measures_only_on_request_and_keeps_its_fingerprint(self):
        document = peers(load={"requests": 51_000, "every": "100us"})
        plain, asked = self.report(document), self.report(document, "--waits")
        self.assertIsNone(plain["work_timing"]["messages"]["waits"])
        self.assert_complete(asked["work_timing"]["messages"])
        self.assertEqual(plain["fingerprint"], asked["fingerprint"])

    def test_an_early_pace_beyond_the_limit_ends_the_measuring(self):
        """At this pace the load would take 360,000 steps. The agents crash after a fifth of it."""
        document = peers(load={"requests": 2500, "every": "1ms"}, node={"count": 12, "traffic": {"pattern": "all"}},
                         faults=[{"behaviour": "crash", "agents": "node", "at": "500ms"}], checks=["no_duplication"],
                         promised_checks=False)
        for executor in "exact", "windowed":
            self.assertIsNone(self.report(document, f"--set=executor={executor}")["work_timing"]["messages"]["waits"])

    def test_a_run_can_decline_to_measure(self):
        plain, declined = self.report(peers()), self.report(peers(), "--no-waits")
        self.assertIn("waits", plain["work_timing"]["messages"])
        self.assertNotIn("waits", declined["work_timing"]["messages"])
        self.assertEqual(plain["fingerprint"], declined["fingerprint"])

    def test_a_run_of_very_many_agents_does_not_begin_to_measure(self):
        document = peers()
        document["agents"].append({"group": "idle", "count": 5000, "stack": ["traffic"]})
        self.assertIsNone(self.report(document)["work_timing"]["messages"]["waits"])

    def test_a_crowded_summary_has_the_row_on_request(self):
        """Each kind of work adds a line, until the summary fits only without the row."""
        self.write("chores.py", CHORES)
        documents = ({"python": ["chores.py"], "stop_at": "1s", "agents": [
            {"group": "home", "stack": ["chores"], "chores": {"kinds": kinds}}]} for kinds in range(8, 20))
        crowded = next((each for each in documents if "\n    waits  " not in self.summary(each)), None)
        self.assertIsNotNone(crowded)
        self.assertIn("\n    waits  ", self.summary(crowded, "--waits"))


class Expectations(WaitsTest):
    def test_expect_can_bound_a_part(self):
        for bound, code in ("<= 101ms", OK), ("<= 99ms", CHECK_FAILED):
            values = {"work_timing.requests.waits.mean_ns.timer": bound}
            self.write("a.yaml", json.dumps({**LATE_BATCHES, "expect": {"values": values}}))
            self.expect(code, self.conclave("test", "a.yaml"))

    def test_only_the_first_metric_of_waits_repeats_the_runs_of_a_sweep(self):
        self.write("a.yaml", json.dumps(LATE_BATCHES))
        metrics = {"mean": "work_timing.requests.latency_ns.mean"}

        def runs():
            self.write("s.yaml", json.dumps({"scenario": "a.yaml", "repetitions": 1, "metrics": metrics,
                                             "parameters": [{"grid": {"agents.replica.pbft.batch_delay": ["10ms", "50ms"]}}]}))
            printed = self.expect(OK, self.conclave("sweep", "run", "s.yaml"))
            done = re.search(r"(\d+) runs? done", printed.stdout + printed.stderr)
            return int(done[1]) if done else 0

        self.assertEqual(2, runs())
        metrics["timer"] = "work_timing.requests.waits.mean_ns.timer"
        self.assertEqual(2, runs())
        metrics["travel"] = "work_timing.requests.waits.slowest_ns.travel"
        self.assertEqual(0, runs())


class Causes(WaitsTest):
    def first_cause(self, document, within, code=CHECK_FAILED):
        return self.report({**document, "checks": [{"progress": {"within": within}}]}, code=code)["causes"][0]

    def test_a_missed_deadline_names_the_timer(self):
        self.assertRegex(self.first_cause(LATE_BATCHES, "80ms"),
                         r"^the 10 late requests took 105.* ms on average, of which 100 ms waited for "
                         r"`agents.replica.pbft.batch_delay`$")

    def test_only_the_late_units_count(self):
        cause = self.first_cause(cluster("pbft", {"link": "slow", "by": "120ms", "from": "2450ms"}), "400ms")
        self.assertRegex(cause, r"^the 5 late requests .* 600 ms was delay by `slow` \(`faults\[0\]`\)$")

    def test_a_harmless_fault_is_not_named(self):
        document = cluster("pbft", {"link": "slow", "agents": "replica[3]", "by": "100ms"}, platform={"star": {"latency": "30ms"}})
        self.assertRegex(self.first_cause(document, "250ms"), r"of which 300 ms was travel on the platform's routes$")

    def test_a_missed_latency_of_expect_has_the_same_cause(self):
        report = self.report({**LATE_BATCHES, "expect": {"values": {"performance.latency_ns.p99": "<= 80ms"}}},
                             code=CHECK_FAILED)
        self.assertRegex(report["causes"][0], r"^the 10 late requests .* `agents.replica.pbft.batch_delay`$")

    def test_a_stalled_disk_is_not_blamed_on_the_retry(self):
        stalls = [{"behaviour": "disk_stall", "agents": "replica[0]", "at": at, "lasts": "2900ms"} for at in ("2s", "6s", "10s")]
        replica = {"disk": {"sync": "2ms"}, "raft": {"first_leader": 0, "election_timeout": "5s", "leader_sync": "before_send"}}
        report = self.report(cluster("raft", *stalls, count=3, replica=replica, load={**LOAD, "duration": "13s"}))
        parts = report["work_timing"]["requests"]["waits"]["mean_ns"]
        self.assertEqual("disk", max(parts, key=parts.get))

    def test_no_note_gives_a_timer_another_share_than_the_row(self):
        summary = self.summary(peers("exactly_once", faults=[{"link": "loss", "probability": "20%"}],
                                     node={"exactly_once": {"timeout": "200ms"}}, load={"rate": "2/s", "duration": "20s"}))
        self.assertRegex(summary, r"waits .*% `exactly_once.timeout`")
        self.assertNotRegex(summary, r"note: .*timeout")

    def test_elections_that_tcp_outlasts_name_their_timer(self):
        document = cluster("raft", {"link": "loss", "probability": "15%"}, network={"transport": "tcp"}, stop_at="60s",
                           platform={"star": {"latency": "20ms"}}, load={"rate": "5/s", "duration": "10s", "payload": "20kB"})
        causes = self.report({**document, "checks": [{"progress": {"within": "20s"}}]}, code=CHECK_FAILED)["causes"]
        self.assertRegex("\n".join(causes[:3]), r"TCP held messages for .* \(`election_timeout`\)")


class Command(WaitsTest):
    def setUp(self):
        super().setUp()
        self.summary(cluster("pbft", LEADER_CRASH), "--out=out")

    def printed(self, *flags):
        return self.expect(OK, self.conclave("waits", "out", *flags)).stdout

    def test_the_table_has_timers_faults_messages_and_the_slowest_unit(self):
        table = self.printed()
        self.assertRegex(table, r"\n    agents.replica.pbft.view_timeout +[\d.]+ m?s .*\n      while replica\[0\] was down ")
        self.assertRegex(table, r"\n    pre_prepare +[\d.]+ [um]s")
        slowest = re.search(r"the slowest is (client\[0\]:\d+),", table)[1]
        self.assertEqual(self.printed("--unit", "slowest"), self.printed("--unit", slowest))

    def test_the_path_of_a_unit_lists_its_messages_in_order(self):
        self.assertEqual(["request", "pre_prepare", "prepare", "commit", "reply"],
                         re.findall(r" travel +\S+ +(\w+) from", self.printed("--unit", "client[0]:2")))

    def test_repetitions_are_folded(self):
        self.write("queue.yaml", json.dumps(peers("exactly_once", node={"exactly_once": {"window": 1}},
                                                  load={"requests": 100, "burst": 100})))
        path = self.expect(OK, self.conclave("waits", "queue.yaml", "--unit", "slowest")).stdout
        self.assertRegex(path, r"lines come 9\d times")
        self.assertLess(path.count("\n"), 25)

    def test_unknown_names_are_rejected(self):
        for flags, hint in (("--unit", "client[0]:99"), "such as `client[0]:1`"), (("--kind", "request"), "`requests`"):
            self.assertIn(hint, self.expect(USAGE, self.conclave("waits", "out", *flags)).stderr)


if __name__ == "__main__":
    unittest.main()
