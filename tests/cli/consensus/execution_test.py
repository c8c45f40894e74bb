"""`execution`: decided blocks take time. All routes have 10 ms, and latencies are in whole milliseconds."""

import csv
import json
import unittest

from consensus_protocols import BYZANTINE, PROTOCOLS, for_each, with_trait
from sizes import count, in_both_sizes
from support import CHECK_FAILED, OK, PROJECT, USAGE, CliTest

MS = 10**6
COSTS = {"per_block": "40ms", "per_request": "5ms"}
SLOW = {"per_block": "500ms"}
LAGGING = tuple(name for name in PROTOCOLS if name not in with_trait("ignores_lag"))

# One replica decides each request alone.
SOLO = """\
import conclave
from conclave import consensus


@conclave.layer("relay")
class Relay(conclave.Layer):
    pass


@conclave.protocol("solo", family="consensus", traits=conclave.Traits(quorum="majority", promises=[]))
class Solo(conclave.Agent):
    def on_start(self):
        self.service, self.slot = consensus.Service(), 0

    @conclave.on(consensus.ClientRequest)
    def on_client_request(self, sender, request):
        self.service.admit(request)
        if self.service.waiting():
            self.slot += 1
            self.service.execute(self.slot, self.service.batch(1))


@conclave.protocol("unmarked", traits=conclave.Traits(serves="orders", idle_when_silent=True))
class Unmarked(conclave.Agent):
    def on_request(self, number, payload_bytes):
        self.emit(conclave.WorkUnitStarted(kind="orders", number=number, request=number))
        self.emit(conclave.WorkUnitEnded(kind="orders", number=number))
"""


def cluster(protocol, execution, workload=None, *, options=None, client=None, replica=None, **sections):
    crashes_only = protocol not in BYZANTINE
    own = {**({"first_leader": 0} if crashes_only else {}), **(options or {})}
    group = {"group": "replica", "count": 3 if crashes_only else 4, "stack": [protocol], protocol: own, **(replica or {})}
    return {"platform": {"star": {"hosts": 8, "latency": "5ms"}},
            "agents": [{**group, **({} if execution is None else {"execution": execution})},
                       {"group": "client", "stack": ["consensus_client"], "consensus_client": client or {},
                        "workload": {"start": "100ms", **(workload or {"requests": 1})}}], **sections}


def at_once(requests):
    return {"requests": requests, "burst": requests}


def kinds(result):
    return [each["kind"] for each in result["advisories"]]


class ExecutionTest(CliTest):
    def simulate(self, content, *arguments):
        return self.run_json(self.write("s.yaml", json.dumps(content)), *arguments)

    def latencies(self, content):
        self.result = self.simulate(content, "--out", "out", "--tables")
        with open(self.folder / "out/work_units.csv", encoding="utf-8") as table:
            return sorted(int(row["latency_ns"]) // MS for row in csv.DictReader(table) if row["kind"] == "requests")

    def waits(self, kind="requests"):
        return {part: time // MS for part, time in self.result["work_timing"][kind]["waits"]["mean_ns"].items() if time >= MS}


class KnownAnswers(ExecutionTest):
    def test_one_request_takes_its_block_longer(self):
        expected = for_each(PROTOCOLS, pbft=95, tendermint=95, simplex=95, hotstuff=135, mysticeti=115, raft=85)
        for protocol, latency in expected.items():
            with self.subTest(protocol):
                self.assertEqual([latency - 45], self.latencies(cluster(protocol, None)))
                self.assertNotIn("execution", self.result["outcome"]["consensus"])
                self.assertEqual([latency], self.latencies(cluster(protocol, COSTS)))
                self.assertEqual(45, self.waits()["execution"])

    def test_the_lag_bounds_how_far_ordering_runs_ahead(self):
        for lag, ahead, expected in ((0, 0, [150, 280, 410, 540, 670]), (1, 1, [150, 250, 350, 450, 550]),
                                     (None, 4, [150, 250, 350, 450, 550])):
            with self.subTest(lag):
                execution = {"per_block": "100ms", **({} if lag is None else {"lag": lag})}
                self.assertEqual(expected, self.latencies(cluster("tendermint", execution, at_once(5), options={"batch": 1})))
                self.assertEqual(ahead, self.result["outcome"]["consensus"]["execution"]["lag_max"])
                self.assertAlmostEqual(500 / expected[-1], self.result["outcome"]["consensus"]["execution"]["busy_share"], 2)
                # Ordering that runs ahead overlaps the executions. It comes before a request's proposal, so it is no `execution`.
                self.assertEqual(300 if lag == 0 else 263, self.waits()["execution"])

    def test_tendermint_fills_the_next_block_after_the_wait(self):
        content = cluster("tendermint", {"per_block": "200ms", "lag": 0}, {"requests": 4, "every": "25ms"})
        self.assertEqual(sorted([250, 480 - 25, 480 - 50, 480 - 75]), self.latencies(content))
        self.assertNotIn("handling", self.waits())

    def test_a_repeated_reply_waits_too(self):
        self.assertEqual([550], self.latencies(cluster("pbft", SLOW, client={"retry": "100ms"})))

    def test_unfinished_blocks_begin_again_after_a_restart(self):
        # A lost decision takes one more phase. PBFT does not sync it, and a step that waits has not even written it.
        disk = {"disk": {"sync": "0s"}}
        for stop, replica, latencies in (({"behaviour": "crash_recover", "state": "kept"}, {}, (910, 910)),
                                         ({"behaviour": "process_kill"}, disk, (910, 920)),
                                         ({"behaviour": "power_failure"}, disk, (920, 920))):
            for lag, latency in zip(({}, {"lag": 0}), latencies):
                with self.subTest(stop=stop, lag=lag):
                    down = {**stop, "agents": "replica", "at": "300ms", "until": "500ms"}
                    content = cluster("pbft", {**SLOW, **lag}, client={"retry": "100ms"}, replica=replica, faults=[down])
                    self.assertEqual([latency], self.latencies(content))

    def test_a_hotstuff_leader_executes_before_the_others_decide(self):
        self.assertEqual([180], self.latencies(cluster("hotstuff", {**COSTS, "lag": 0})))

    def test_derived_timers_allow_for_long_blocks(self):
        for protocol in LAGGING:
            with self.subTest(protocol):
                content = cluster(protocol, {"per_block": "3s", "lag": 0}, at_once(4), options={"batch": 1})
                self.simulate(content, "--strict", "--out", "out", "--trace")
                self.assertNotIn("phase_timed_out", (self.folder / "out/trace.jsonl").read_text().partition("\n")[2])

    def test_the_bound_of_progress_allows_for_a_block_and_a_replay(self):
        self.assertEqual([60_050], self.latencies(cluster("pbft", {"per_block": "1min"}, client={"retry": "1s"})))

        # The replica that has lost its state is needed for each result, and first executes the log of the others.
        faults = [{"behaviour": "crash_recover", "agents": "replica[3]", "at": "40s", "lasts": "10ms", "state": "lost"},
                  {"behaviour": "crash", "agents": "replica[2]", "at": "41s"}]
        content = cluster("pbft", {"per_block": "400ms"}, {"requests": 85, "every": "500ms"}, faults=faults,
                          client={"quorum_replies": True}, checks=["catch_up"])
        self.assertGreater(max(self.latencies(content)), 25_000)

    def test_a_restart_from_disk_executes_no_finished_block_again(self):
        for protocol in PROTOCOLS:
            with self.subTest(protocol):
                down = {"behaviour": "power_failure", "agents": "replica", "at": "20s", "lasts": "10ms"}
                content = cluster(protocol, {"per_block": "400ms"}, {"requests": 45, "every": "500ms"},
                                  replica={"disk": {}}, faults=[down], checks=["catch_up"])
                self.assertLess(max(self.latencies(content)), 4000)

    def test_a_replica_is_behind_until_its_executor_has_finished(self):
        slow = {"per_agent": [{"agents": "replica[2]", "execution": {"per_request": "1s"}}]}
        for protocol in PROTOCOLS:
            with self.subTest(protocol):
                content = cluster(protocol, {"per_request": "5ms"}, {"rate": "20/s", "duration": "10s"}, replica=slow,
                                  checks=[{"catch_up": {"within": "2s"}}])
                result = self.run_json(self.write("s.yaml", json.dumps(content)), code=CHECK_FAILED)
                [failed] = [check for check in result["checks"] if check["state"] == "violated"]
                self.assertRegex(failed["detail"], r"^replica\[2\] (never got beyond|executed) slot")

                stopped = self.run_json("s.yaml", "--set=stop_at=15s", code=CHECK_FAILED)
                self.assertIn("replica_behind", kinds(stopped))

    def test_no_replica_is_behind_if_all_executors_are_overloaded_alike(self):
        content = cluster("pbft", {"per_request": "100ms"}, {"rate": "20/s", "duration": "10s"}, stop_at="10s",
                          checks=[{"catch_up": {"within": "2s"}}])
        self.assertNotIn("replica_behind", kinds(self.simulate(content)))


class Executor(ExecutionTest):
    def test_it_begins_at_the_end_of_the_deciding_step_and_costs_no_handling(self):
        for lag in {}, {"lag": 0}:
            with self.subTest(lag):
                busy = {"replica": {"handling": "1ms"}, "crypto": {"sign": "2ms"}}
                [plain] = self.latencies(cluster("pbft", None, **busy))
                self.assertEqual([plain + 500], self.latencies(cluster("pbft", {**SLOW, **lag}, **busy)))

    def test_neither_clocks_nor_a_pause_change_its_speed(self):
        drift = {"behaviour": "clock_drift", "agents": "replica", "rate": 2}
        pause = {"behaviour": "pause", "agents": "replica", "from": "200ms"}
        for lag in {}, {"lag": 0}:
            for fault, latency in (drift, 550), ({**pause, "until": "400ms"}, 550), ({**pause, "until": "800ms"}, 710):
                with self.subTest(lag=lag, fault=fault):
                    self.assertEqual([latency], self.latencies(cluster("pbft", {**SLOW, **lag}, faults=[fault])))

    def test_a_reply_keeps_passing_a_later_barrier(self):
        def first_latency(execution):
            content = cluster("tendermint", execution, {"requests": 2, "every": "150ms"}, replica={"disk": {"sync": "30ms"}})
            return self.latencies(content)[0]
        self.assertEqual(first_latency(None) + 40, first_latency({"per_block": "40ms"}))

    def test_a_read_waits_for_earlier_writes(self):
        content = cluster("raft", SLOW, options={"reads": "read_index"})
        content["agents"].append({"group": "reader", "stack": ["consensus_client"], "consensus_client": {"read_only": "100%"},
                                  "workload": {"requests": 1, "start": "200ms"}})
        self.assertEqual([440, 540], self.latencies(content))

    def test_a_validator_completes_its_own_transactions_after_their_block(self):
        def latency(**execution):
            group = {"group": "validator", "count": 4, "stack": ["mysticeti"], "workload": {"requests": 1}, **execution}
            return self.simulate({"agents": [group]})["work_timing"]["transactions"]["latency_ns"]["min"] // MS
        self.assertEqual(latency() + 500, latency(execution=SLOW))

    def test_the_report_of_a_poll_waits_for_its_block(self):
        self.run_json(PROJECT / "scenarios/models/agreed_wrong_answers.yaml", "--out", "out", "--trace",
                      "--set=agents.user.workload.requests=1", "--set=agents.board.execution.per_block=1ms")
        lines = [json.loads(line) for line in (self.folder / "out/trace.jsonl").read_text().splitlines()[1:]]
        closed = {line["agent"]: line["t"] for line in lines if line.get("record", {}).get("name") == "poll_closed"}
        reports = [line for line in lines if line["event"] == "sent" and line["kind"] == "tally_report"]
        self.assertEqual([MS] * 4, [report["t"] - closed[report["agent"]] for report in reports])

    def test_an_overloaded_executor_is_the_bottleneck(self):
        for protocol in PROTOCOLS:
            for lag in ({}, {"lag": 0}) if protocol in LAGGING and protocol != "hotstuff" else ({},):
                with self.subTest(protocol=protocol, lag=lag):
                    content = cluster(protocol, {"per_request": "20ms", **lag}, {"requests": 400, "rate": "100/s"})
                    result = self.simulate(content)
                    self.assertIn("saturated", kinds(result))
                    self.assertRegex(result["work_timing"]["requests"]["bottleneck"], r"^replica\[\d\]'s executor$")
                    self.assertNotIn("timeout", json.dumps(result["outcome"]["consensus"]["timers"]))
        self.assertRegex(self.conclave("run", "s.yaml").stdout, r"execution +bottleneck: replica\[\d\] executor")

    def test_a_block_that_outlasts_the_run_counts_until_the_end(self):
        for lag in {}, {"lag": 0}:
            with self.subTest(lag):
                file = self.write("s.yaml", json.dumps(cluster("pbft", {"per_block": "10s", **lag}, stop_at="4100ms")))
                execution = self.run_json(file, code=CHECK_FAILED)["outcome"]["consensus"]["execution"]
                self.assertAlmostEqual(3960 / 4000, execution["busy_share"], 3)

    def test_the_executor_of_a_paused_replica_is_busy_only_for_its_block(self):
        pause = {"behaviour": "pause", "agents": "replica[3]", "from": "150ms", "until": "1h"}
        result = self.simulate(cluster("pbft", COSTS, {"requests": 10, "every": "450ms"}, faults=[pause], stop_at="5s"))
        self.assertAlmostEqual(0.1, result["outcome"]["consensus"]["execution"]["busy_share"], 1)

    def test_both_executors_of_the_engine_and_the_run_folder_agree(self):
        twins = {"behaviour": "twins", "agents": "replica[1]"}
        content = cluster("pbft", {**COSTS, "lag": 1}, {"requests": 30, "rate": "50/s"}, faults=[twins],
                          replica={"disk": {}, "handling": "100us"})
        result = self.simulate(content, "--set=executor=windowed", "--out", "out")
        self.assertEqual(result["fingerprint"], self.simulate(content, "--set=executor=exact")["fingerprint"])
        self.assertEqual(result["fingerprint"], self.run_json("out/scenario.yaml")["fingerprint"])

    def test_it_works_inside_layers_and_over_tcp(self):
        layered = cluster("pbft", COSTS, replica={"clock": {"drift": "1%"}})
        for group in layered["agents"]:
            group["stack"][:0] = ["exactly_once", "fifo"]
        for content in layered, cluster("pbft", COSTS, network={"transport": "tcp"}):
            self.latencies(content)
            self.assertEqual(45, self.waits()["execution"])

    def test_it_works_with_changes_of_members(self):
        plan = {"count": 5, "members": "replica[0..3]", "changes": [{"at": "300ms", "add": "replica[4]", "remove": "replica[1]"}]}
        for protocol in with_trait("reconfiguration"):
            with self.subTest(protocol):
                result = self.simulate(cluster(protocol, {**COSTS, "lag": 0}, {"requests": 20, "rate": "20/s"}, replica=plan))
                self.assertEqual([20, 1], [result["work"][kind]["completed"] for kind in ("requests", "member_changes")])

    @in_both_sizes
    def test_random_faults_break_no_protocol(self):
        files = [PROJECT / f"scenarios/swarm/{protocol}{kind}.yaml" for protocol in PROTOCOLS for kind in ("", "_disks_clocks")]
        for lag in "", ", lag: 0":
            execution = f"--set=agents.replica.execution={{per_block: 10ms, per_request: 1ms{lag}}}"
            self.expect(OK, self.conclave("swarm", *files, f"--seeds={count(2, 200)}", execution, timeout=3600))

    def test_a_search_takes_the_timers_of_layers_and_not_those_of_the_executor(self):
        """The shortest timer is that of a delayed acknowledgement."""
        for clock in {}, {"clock": {"offset": "1ms"}}:
            with self.subTest(clock):
                content = cluster("pbft", {"per_block": "25ms"}, replica=clock)
                for group in content["agents"]:
                    group["stack"].insert(0, "exactly_once")
                    group["exactly_once"] = {"timer": "fixed", "timeout": "1s"}
                printed = self.expect(OK, self.conclave("explore", self.write("s.yaml", json.dumps(content)), "--schedules=1"))
                self.assertIn("timers from 40 ms", printed.stdout)

    def test_a_sweep_varies_its_costs(self):
        self.write("s.yaml", json.dumps(cluster("pbft", COSTS)))
        printed = self.expect(OK, self.conclave("sweep", "sensitivity", "s.yaml", "--seeds=1")).stdout
        self.assertIn("execution.per_block", printed)

    @in_both_sizes
    def test_a_search_finds_nothing(self):
        file = self.write("s.yaml", json.dumps(cluster("tendermint", {**COSTS, "lag": 0}, {"requests": 2})))
        self.expect(OK, self.conclave("explore", file, f"--schedules={count(30, 2000)}", timeout=3600))


class Scenarios(ExecutionTest):
    def own(self, stack, **group):
        self.write("solo.py", SOLO)
        return {"python": ["solo.py"], "platform": {"star": {"hosts": 2, "latency": "5ms"}}, "stop_at": "10s",
                "agents": [{"group": "replica", "count": 1, "stack": stack, **group}]}

    def test_a_protocol_in_python_gets_an_executor(self):
        for stack in ["solo"], ["relay", "solo"]:
            content = self.own(stack, execution={**COSTS, "lag": 0})
            content["agents"].append({"group": "client", "stack": ["consensus_client"], "workload": at_once(2)})
            self.assertEqual([65, 110], self.latencies(content))
            self.assertEqual(0, self.result["outcome"]["consensus"]["execution"]["lag_max"])

    def test_a_protocol_whose_results_it_cannot_see_gets_a_warning(self):
        result = self.simulate(self.own(["unmarked"], execution=COSTS, workload={"requests": 1}))
        self.assertIn("`agents.replica.execution` has delayed no result", json.dumps(result["warnings"]))

    def test_raft_ignores_the_lag_with_a_note(self):
        free = self.simulate(cluster("raft", COSTS, at_once(5)))
        bound = self.simulate(cluster("raft", {**COSTS, "lag": 0}, at_once(5)))
        self.assertEqual(free["fingerprint"], bound["fingerprint"])
        self.assertIn("`agents.replica.execution.lag` has no effect", json.dumps(bound["notes"]))

    def test_a_group_that_executes_nothing_refuses_it(self):
        self.write("s.yaml", json.dumps(cluster("pbft", None)))
        for setting, message in (("client.execution.per_block=1ms", "`consensus_client` executes no requests"),
                                 ("replica.execution=5ms", "expected a map of options"),
                                 ("replica.execution.per_blok=1ms", "per_block")):
            self.assertIn(message, self.expect(USAGE, self.conclave("run", "s.yaml", f"--set=agents.{setting}")).stderr)

    def test_it_stays_when_the_stack_is_replaced(self):
        result = self.simulate(cluster("pbft", COSTS), "--set=agents.replica.stack=[hotstuff]")
        self.assertEqual(135, result["work_timing"]["requests"]["latency_ns"]["max"] // MS)


if __name__ == "__main__":
    unittest.main()
