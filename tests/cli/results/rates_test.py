"""Rates refer to the declared workload, and a backlog that keeps growing is a result."""

import json
import statistics
import sys
import unittest

import sizes
from support import CHECK_FAILED, OK, work_counts
from workload_support import WorkloadTest, senders

SERVICE_MS = 10
VALIDATORS = {"group": "validator", "count": 4, "stack": ["mysticeti"]}


def poisson(every, duration, **more):
    return {"arrivals": "poisson", "every": every, "duration": duration, **more}


def queue(load, arrivals=4000, **keys):
    """M/D/1 at the sink."""
    length_ms = round(arrivals * SERVICE_MS / load)
    scenario = senders(poisson(f"{round(1000 * SERVICE_MS / load)}us", f"{length_ms}ms"), **{"stop_at": f"{length_ms}ms", **keys})
    scenario["agents"][1]["handling"] = f"{SERVICE_MS}ms"
    return scenario


# A server that needs 10 ms for each request, in one of four orders. With `backoff`, a request that finds it busy tries again.
SERVER = """\
import conclave

SERVICE = 0.01


@conclave.protocol("server", traits=conclave.Traits(serves="calls"))
class Server(conclave.Agent):
    order: str = conclave.option("first", "the order of service")

    def on_start(self):
        self.waiting, self.left, self.current, self.tries = [], {}, None, {}

    def on_request(self, number, payload_bytes):
        if self.order == "backoff" and self.current:
            self.tries[number] = self.tries.get(number, 0) + 1
            self.set_timer(number, SERVICE * min(2 ** self.tries[number], 64) * (0.5 + self.random.random()))
        else:
            self.waiting.append(number)
            self.serve()

    def serve(self):
        if self.current or not self.waiting:
            return
        self.current = self.waiting.pop(-1 if self.order == "last" else 0)
        if self.current not in self.left:
            self.left[self.current] = 5 if self.order == "shared" else 1
            self.emit(conclave.WorkUnitStarted(kind="calls", number=self.current, request=self.current))
        self.set_timer(0, SERVICE / (5 if self.order == "shared" else 1))

    def on_timer(self, key):
        if key:
            return self.on_request(key, 0)
        number, self.current = self.current, None
        self.left[number] -= 1
        if self.left[number]:
            self.waiting.append(number)
        else:
            self.emit(conclave.WorkUnitEnded(kind="calls", number=number))
        self.serve()
"""

BATCHES = """\
import conclave

BATCHES = [(3, 1), (1.5, 30), (1.5, 40), (1.5, 50), (7.5, 779)]  # the seconds that each takes, and its requests


@conclave.protocol("batches", traits=conclave.Traits(serves="calls"))
class Batches(conclave.Agent):
    def on_start(self):
        self.waiting = []
        self.set_timer(0, BATCHES[0][0])

    def on_request(self, number, payload_bytes):
        self.waiting.append(number)
        self.emit(conclave.WorkUnitStarted(kind="calls", number=number, request=number))

    def on_timer(self, batch):
        for _ in range(BATCHES[batch][1]):
            self.emit(conclave.WorkUnitEnded(kind="calls", number=self.waiting.pop(0)))
        if self.waiting:
            self.set_timer(batch + 1, BATCHES[batch + 1][0])
"""


class LedgerTest(WorkloadTest):
    def result(self, scenario, **options):
        return self.report(scenario, "--no-trace", "--cause-runs=0", **options)

    def timing(self, scenario, kind="messages"):
        return self.result(scenario)["work_timing"][kind]

    def over_seeds(self, scenario, seeds, *keys, part="work_timing"):
        """For each key of the part's `messages`, its values in a sweep."""
        self.write("s.yaml", json.dumps(scenario))
        metrics = {key: f"{part}.messages.{key}" for key in keys}
        self.write("sweep.yaml", json.dumps({"scenario": "s.yaml", "repetitions": seeds, "metrics": metrics}))
        database = f"{len(self.files())}.sqlite"
        self.expect(OK, self.conclave("sweep", "run", "sweep.yaml", "--db", database))
        rows = self.expect(OK, self.conclave("sweep", "export", "sweep.yaml", "--db", database, "--format", "jsonl")).stdout
        values = [[json.loads(row)["metrics"][key]["value"] for row in rows.splitlines()] for key in keys]
        self.assertEqual([seeds] * len(keys), list(map(len, values)))
        return values


class Rates(LedgerTest):
    def test_a_lost_or_late_unit_and_stop_at_do_not_change_the_rate(self):
        lost = {"link": "loss", "from": "5s", "until": "5005ms"}
        late = {"link": "slow", "by": "5min", "from": "5s", "until": "5005ms"}
        for fault in (lost, late):
            for stop_at in ("10s", "11s", "10min"):
                with self.subTest(fault["link"], stop_at=stop_at):
                    timing = self.timing(senders({"every": "10ms", "duration": "10s"}, stop_at=stop_at, faults=[fault]))
                    self.assertEqual((0, 10**10, 99.9), (timing["from_ns"], timing["until_ns"], timing["completed_per_s"]))
                    self.assertFalse(timing["saturated"])

    def test_the_rate_of_few_random_arrivals_is_unbiased(self):
        """With 2 arrivals on average, one run in seven has none, and counts as 0."""
        for workload in (poisson("1s", "2s"), {"arrivals": "poisson", "every": "1s", "requests": 6}):
            with self.subTest(workload):
                rates, = self.over_seeds(senders(workload, stop_at="1min"), 200, "completed_per_s")
                self.assertAlmostEqual(1, statistics.mean(rates), delta=3 * statistics.stdev(rates) / 200**0.5)

    def test_after_a_warm_up_long_latencies_cause_no_bias(self):
        scenario = senders(poisson("1s", "12s"), stop_at="1min", over_time={"every": "1s", "after": "4s"},
                           faults=[{"link": "slow", "by": "2s"}])
        rates, = self.over_seeds(scenario, 300, "done_per_s", part="over_time")
        self.assertAlmostEqual(1, statistics.mean(rates), delta=3 * (1 / 8 / 300)**0.5)

    def test_a_batch_is_measured_until_its_last_completion(self):
        scenario = senders({"requests": 50, "every": "1ms"})
        scenario["agents"][1]["handling"] = "100ms"
        self.assertAlmostEqual(10, self.timing(scenario)["completed_per_s"], delta=0.25)

    def test_a_restart_from_disk_loses_what_was_not_stored(self):
        agents = [{**VALIDATORS, "disk": {"sync": "1ms"}, "workload": {"every": "10ms", "duration": "1s"}}]
        kill = {"behaviour": "process_kill", "agents": "validator[1]", "at": "505ms", "lasts": "100ms"}
        report = self.result({"seed": 1, "platform": {"star": {"hosts": 4, "latency": "20ms"}}, "agents": agents, "faults": [kill],
                              "crypto": {"signatures": "modelled"}, "stop_at": "20s", "checks": ["progress"]})
        work = report["work"]["transactions"]
        self.assertEqual(0, work["open"])
        self.assertGreater(work["failed"], 10)  # those that were offered while it was down, and some from before

    def test_work_in_flight_is_no_warning_unless_it_is_overdue(self):
        workload = {"every": "1ms", "duration": "1s"}
        report = self.result(senders(workload, stop_at="1s"))
        self.assertEqual((True, []), (report["work"]["messages"]["open"] > 0, report["warnings"]))
        stalled = self.result(senders(workload, stop_at="1s", faults=[{"link": "loss", "from": "990ms"}]))
        self.assertEqual(["only 990 of 1000 messages completed: 10 still open at the end"], stalled["warnings"])

    def test_a_warm_up_beyond_the_work_gives_no_rate(self):
        scenario = senders({"every": "100ms", "duration": "1s"}, stop_at="10s", over_time={"every": "1s", "after": "5s"})
        report = self.result(scenario)
        self.assertIsNone(report["over_time"]["messages"]["done_per_s"])
        self.assertEqual(["empty_period"], [advisory["kind"] for advisory in report["advisories"]])
        self.assertIn("nothing to measure from 5 s", self.expect(OK, self.conclave("run", "s.yaml", "--no-trace")).stdout)


class Saturation(LedgerTest):
    def test_queues_below_and_above_their_capacity(self):
        growths, = self.over_seeds(queue(0.8), 40, "backlog_growth_per_s")
        self.assertEqual([0] * 40, growths)
        growths, rates = self.over_seeds(queue(1.1), 40, "backlog_growth_per_s", "completed_per_s")
        self.assertGreater(min(growths), 0)
        self.assertAlmostEqual(110 - 100, statistics.mean(growths), delta=1)
        self.assertAlmostEqual(100, statistics.mean(rates), delta=1)

    @sizes.in_both_sizes
    def test_the_order_of_service_does_not_matter(self):
        """The run ends with the offers, or drains its backlog."""
        self.write("server.py", SERVER)
        group = {"group": "server", "count": 1, "stack": ["server"], "workload": {"arrivals": "poisson", "duration": "6s"}}
        self.write("sweep.yaml", json.dumps({
            "scenario": {"seed": 1, "python": ["server.py"], "platform": {"star": {"hosts": 1}}, "agents": [group],
                         "stop_at": "6s"},
            "parameters": [{"grid": {"agents.server.server.order": ["first", "last", "backoff", "shared"],
                                     "stop_at": ["6s", "1min"],
                                     "agents.server.workload.rate": sizes.count([70, 150, 300], [70, 80, 130, 150, 200, 300])}}],
            "repetitions": sizes.count(1, 4), "metrics": ["performance.saturated"]}))
        self.expect(OK, self.conclave("sweep", "run", "sweep.yaml"))
        for row in json.loads(self.conclave("sweep", "status", "sweep.yaml", "--json").stdout)["estimates"]:
            with self.subTest(row["parameters"]):
                self.assertEqual(int(row["parameters"]["agents.server.workload.rate"]) > 100, row["estimate"])

    def test_it_is_a_note_that_names_the_bottleneck(self):
        report = self.result({**queue(1.5, 500, stop_at="1h"), "strict": True})
        timing = report["work_timing"]["messages"]
        self.assertEqual((True, "sink[0]'s message handling"), (timing["saturated"], timing["bottleneck"]))
        self.assertRegex(self.expect(OK, self.conclave("run", "s.yaml", "--no-trace")).stdout,
                         r"note: the backlog of messages kept growing.* depend on the length of the run.* sink\[0\]'s message")

    def test_a_limit_of_the_protocol_is_named_if_no_resource_is_busy(self):
        client = {"group": "client", "count": 1, "stack": ["consensus_client"], "consensus_client": {"outstanding": 1},
                  "workload": {"requests": 60, "every": "50ms"}}
        scenario = {"seed": 1, "platform": {"star": {"hosts": 4, "latency": "10ms"}}, "crypto": {"signatures": "modelled"},
                    "agents": [{"group": "replica", "count": 3, "stack": ["raft"], "raft": {"first_leader": 0}}, client],
                    "stop_at": "10s"}
        self.assertIn("`outstanding`", self.timing(scenario, "requests")["bottleneck"])

    def test_other_rises_of_the_backlog_are_no_saturation(self):
        faults = {"loss": {"link": "loss", "probability": "30%"},
                  "one jump": {"link": "slow", "by": "300ms", "from": "6s"},
                  "a pause": {"behaviour": "pause", "agents": "sink", "from": "6s", "until": "8s"}}
        for name, fault in faults.items():
            with self.subTest(name):
                self.assertIs(False, self.timing(senders({"every": "10ms", "duration": "10s"}, faults=[fault]))["saturated"])

    def test_a_large_shortfall_without_an_overload_gives_no_answer(self):
        """In each case, at most 72% of the messages arrive while they are offered."""
        faults = {"a pipeline that fills": {"link": "slow", "by": "20s"},
                  "a pipeline that has filled": {"link": "slow", "by": "4s"},
                  "a pipeline that becomes longer": {"link": "slow", "by": "3s", "from": "3s"},
                  "a pipeline of random length": {"link": "jitter", "mean": "8s", "distribution": "exponential"},
                  "some take long": {"link": "slow", "by": "20s", "probability": "30%"},
                  "an outage until after the last offer": {"behaviour": "pause", "agents": "sink", "from": "6s", "until": "30s"}}
        for name, fault in faults.items():
            with self.subTest(name):
                self.assertIsNone(self.timing(senders({"every": "10ms", "duration": "10s"}, faults=[fault]))["saturated"])

    def test_an_outage_with_a_slow_recovery_is_no_overload(self):
        """The sink works at 60% of its capacity, and the pause lasts until after the last offer."""
        pause = {"behaviour": "pause", "agents": "sink", "from": "4s", "until": "11s"}
        scenario = senders({"every": "10ms", "duration": "10s"}, faults=[pause])
        scenario["agents"][1]["handling"] = "6ms"
        self.assertIsNone(self.timing(scenario)["saturated"])

    def test_an_outage_of_one_client_gives_no_answer(self):
        agents = [{"group": "replica", "count": 4, "stack": ["pbft"]},
                  {"group": "client", "count": 2, "stack": ["consensus_client"], "workload": {"rate": "100/s", "duration": "10s"}}]
        for window, code in ({"from": "0s"}, CHECK_FAILED), ({"until": "11s"}, OK), ({"from": "4s", "until": "11s"}, OK):
            with self.subTest(window):
                cut = {"link": "partition", "between": ["client[0]", "replica"], **window}
                report = self.result({"platform": {"star": {"latency": "5ms"}}, "agents": agents, "faults": [cut]}, code=code)
                self.assertIsNone(report["performance"]["saturated"])

    def test_an_overload_that_a_few_large_batches_serve_is_saturation(self):
        """From 3 s to 9 s, 121 of 600 requests end. All others end together, so the last ones wait least."""
        self.write("server.py", BATCHES)
        group = {"group": "server", "count": 1, "stack": ["batches"], "workload": {"rate": "100/s", "duration": "9s"}}
        timing = self.timing({"python": ["server.py"], "agents": [group], "stop_at": "20s"}, "calls")
        self.assertIs(True, timing["saturated"])
        self.assertAlmostEqual((600 - 121) / 6, timing["backlog_growth_per_s"], delta=1)

    def test_an_overload_in_the_second_half_is_saturation(self):
        scenario = queue(0.5, 1000)
        scenario["agents"][0]["workload"]["profile"] = [{"for": "10s", "factor": 1}, {"for": "10s", "factor": 3}]
        self.assertTrue(self.timing(scenario)["saturated"])

    def test_an_overload_that_ends_in_a_crash_is_saturation(self):
        crash = {"behaviour": "crash", "agents": "sink", "at": "7s"}
        for load, saturated in ((0.5, False), (1.3, True)):
            report = self.result(queue(load, round(1000 * load), stop_at="1min", faults=[crash]), code=CHECK_FAILED)
            self.assertIs(saturated, report["work_timing"]["messages"]["saturated"])

    def test_few_offers_give_no_answer(self):
        self.assertIsNone(self.timing(queue(3, 5, stop_at="1h"))["saturated"])


class Liveness(LedgerTest):
    def assert_bound_is_exact(self, scenario, kind, checker):
        """The checker passes within the ledger's worst latency, and fails within 1 ns less."""
        worst = self.timing(scenario, kind)["latency_ns"]["max"]
        report = self.result({**scenario, "checks": [{checker: {"within": f"{worst}ns"}}]})
        self.assertEqual(report["work"][kind]["offered"], report["checks"][0]["judged"])
        self.result({**scenario, "checks": [{checker: {"within": f"{worst - 1}ns"}}]}, code=CHECK_FAILED)

    def test_every_checker_agrees_with_the_ledger(self):
        def group(name, count, *stack, **options):
            return {"group": name, "count": count, "stack": list(stack), **options}

        slow = {"handling": "4ms", "workload": {"requests": 5, "every": "1ms"}}
        provider = group("provider", 1, "model_provider", model_provider={"models": [{"name": "m", "first_token": "1s"}]})
        calls = {"outstanding": 2, "calls": {"input_tokens": 100, "output_tokens": 10}}
        systems = {
            ("requests", "progress"): [group("client", 1, "consensus_client", **slow), group("replica", 4, "pbft")],
            ("transactions", "progress"): [{**VALIDATORS, **slow}],
            ("broadcasts", "reliable_broadcast"): [group("member", 4, "bracha", **slow)],
            ("messages", "conservation"): [group("peer", 2, "traffic", **slow)],
            ("gossip_messages", "coverage"): [group("peer", 4, "flood", "gossip_peer", **slow)],
            ("auctioned_tasks", "auction_progress"): [group("buyer", 1, "auctioneer", **slow),
                                                      group("bidder", 3, "bidder", bidder={"capacity": 5})],
            ("jobs", "completion"): [group("owner", 1, "job_owner", **slow), group("member", 4, "hierarchy_member")],
            ("model_requests", "model_progress"): [group("user", 1, "model_client", model_client=calls, **slow), provider]}
        for (kind, checker), agents in systems.items():
            with self.subTest(kind):
                self.assert_bound_is_exact({"seed": 1, "platform": {"star": {"hosts": 5, "latency": "5ms"}}, "agents": agents,
                                            "crypto": {"signatures": "modelled"}, "stop_at": "40s"}, kind, checker)

    def test_a_fast_clock_publishes_its_plan_without_a_wait(self):
        peers = {"group": "peer", "count": 4, "stack": ["flood", "gossip_peer"], "gossip_peer": {"messages": 20, "start": "1s"},
                 "clock": {"drift": "500ppm"}}
        report = self.result({"seed": 1, "platform": {"star": {"hosts": 4, "latency": "5ms"}}, "agents": [peers],
                              "stop_at": "1min", "checks": [{"coverage": {"within": "100ms"}}]})
        self.assertEqual(work_counts(offered=20, completed=20), report["work"]["gossip_messages"])

    def test_a_failed_model_request_has_ended_unless_all_must_complete(self):
        provider = {"models": [{"name": "m", "first_token": "1s", "errors": "100%"}]}
        agents = [{"group": "provider", "count": 1, "stack": ["model_provider"], "model_provider": provider},
                  {"group": "user", "count": 1, "stack": ["model_client"], "workload": {"requests": 3},
                   "model_client": {"calls": {"input_tokens": 100, "output_tokens": 10}}}]
        scenario = {"seed": 1, "platform": {"star": {"hosts": 2}}, "agents": agents, "stop_at": "1min"}
        progress = self.result({**scenario, "checks": ["model_progress"]}, code=CHECK_FAILED)["checks"][0]
        self.assertEqual("vacuous", progress["kind"])  # no deadline was missed, but nothing was served
        self.assertIn("3 of them with a failure", progress["detail"])
        report = self.result({**scenario, "checks": [{"model_progress": {"complete": True}}]}, code=CHECK_FAILED)
        self.assertEqual("failed", report["checks"][0]["kind"])

    def test_a_users_protocol_declares_its_work(self):
        self.write("idle.py", 'import conclave\n\n\n@conclave.protocol("idle", traits=conclave.Traits(serves="orders"))\n'
                              'class Idle(conclave.Agent):\n    def on_request(self, number, payload_bytes):\n        pass\n')
        scenario = {"seed": 1, "platform": {"star": {"hosts": 1}}, "python": ["idle.py"], "stop_at": "5s",
                    "agents": [{"group": "shop", "count": 1, "stack": ["idle"], "workload": {"requests": 3}}]}
        report = self.result(scenario, environment={"CONCLAVE_PYTHON": sys.executable})
        self.assertEqual({"orders": work_counts(offered=3, open=3)}, report["work"])


if __name__ == "__main__":
    unittest.main()
