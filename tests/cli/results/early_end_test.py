"""`stop_early` ends a run in which only heartbeats remain, and never one in which something is still to happen."""

import json
import unittest

from python_support import PythonTest
from support import CHECK_FAILED, OK, CliTest

SAME = ("checks", "warnings", "decisions_fingerprint", "work", "work_timing", "over_time")


def group(name, count, *stack, **keys):
    return {"group": name, "count": count, "stack": stack, **keys}


def scenario(*agents, **sections):
    return {"seed": 1, "platform": {"star": {"hosts": sum(each["count"] for each in agents)}}, "agents": agents,
            "stop_at": "2min", "over_time": {"every": "1s"}, **sections}


def raft(workload=None, replica=None, **sections):
    return scenario(group("replica", 3, "raft", **(replica or {})),
                    group("client", 1, "consensus_client", workload=workload or {"requests": 5}),
                    checks=["agreement", "progress", "deadlock"], **sections)


def hierarchy(member=None, count=5, **sections):
    return scenario(group("member", count, "hierarchy_member", hierarchy_member=member or {}),
                    group("owner", 1, "job_owner", job_owner={"job": {"tasks": 4, "work": "10Mf"}}, workload={"requests": 1}),
                    checks=["tree", "completion"], **sections)


def gossip(*stack, **keys):
    return group("peer", 12, *stack, "gossip_peer", overlay={"k_out": {"k": 3}}, workload={"requests": 1}, **keys)


class EarlyEnd(CliTest):
    maxDiff = None

    def report(self, document, *arguments, code=OK):
        self.write("s.yaml", json.dumps(document))
        return self.run_json("s.yaml", "--no-trace", "--cause-runs=0", "--out", "out", *arguments, code=code)

    def ends_at(self, document, code=OK):
        """In seconds, or None for a full run. The results must be those of the full run."""
        early = self.report(document, code=code)
        if "settled_at_ns" not in early:
            return None
        full = self.report({**document, "stop_early": False}, code=code)
        self.assertNotIn("settled_at_ns", full)
        self.assertEqual({key: full.get(key) for key in SAME}, {key: early.get(key) for key in SAME})
        self.assertLess(early["sim_time_s"], full["sim_time_s"])
        return early["settled_at_ns"] / 1e9

    def test_stop_at_is_only_a_limit(self):
        self.assertLess(self.ends_at(hierarchy()), 3)
        short, long = (self.report(hierarchy(stop_at=limit, over_time={"every": "10s"})) for limit in ("10s", "1h"))
        self.assertEqual((short["fingerprint"], short["metrics"]), (long["fingerprint"], long["metrics"]))

    def test_a_rate_keeps_the_period_of_its_workload(self):
        self.assertTrue(40 < self.ends_at(raft({"requests": 2, "every": "40s"})) < 43)

    def test_a_late_fault_is_awaited_and_gets_time_to_show(self):
        crash = {"behaviour": "crash", "agents": "member[1]", "at": "30s"}
        self.assertGreater(self.ends_at(hierarchy(faults=[crash])), 40)
        self.assertGreater(self.ends_at(raft(outages=[{"host": "host-0", "at": "30s", "until": "50s"}])), 60)
        self.assertGreater(self.ends_at(raft(faults=[{"link": "loss", "probability": "1%"}], heal_at="30s")), 40)

    def test_a_failure_after_the_last_job_stays_one(self):
        """The crash is detected after 20 s without an event, and the return is the second change."""
        slow = hierarchy({"structure": "tree", "span": 2, "timeout": "20s", "lease": "25s"}, count=7,
                         faults=[{"behaviour": "crash_recover", "agents": "member[6]", "at": "30s", "lasts": "25s"}])
        self.assertGreater(self.ends_at({**slow, "checks": [{"reorganisations": {"most": 1}}]}, code=CHECK_FAILED), 51)

    def test_these_runs_last_until_stop_at(self):
        cases = {"endless loss": raft(faults=[{"link": "loss", "probability": "1%"}]),
                 "endless behaviour": raft(faults=[{"behaviour": "omit", "agents": "replica[2]", "sends": "1%"}]),
                 "untriggered crash": raft(faults=[{"behaviour": "crash", "agents": "replica[2]", "when": {"view": 9}}],
                                           expect={"warnings": ["idle_behaviour"]}),
                 "drift": raft(replica={"clock": {"drift": "10ppm"}}),
                 "missed peers": scenario(gossip("forward_once", forward_once={"fanout": 1}), *raft()["agents"]),
                 "no work": scenario(group("replica", 3, "raft")),
                 "membership": scenario(group("member", 3, "swim"), *raft()["agents"])}
        for name, document in cases.items():
            with self.subTest(name):
                self.assertIsNone(self.ends_at(document))

    def test_open_work_keeps_the_run_going(self):
        stuck = raft(faults=[{"behaviour": "crash", "agents": "replica[0..1]", "at": "1ms"}])
        self.assertIsNone(self.ends_at(stuck, code=CHECK_FAILED))

    def test_a_check_that_waits_keeps_the_run_going(self):
        treeless = scenario(*raft()["agents"], group("member", 3, "hierarchy_member"), promised_checks=False,
                            faults=[{"behaviour": "crash", "agents": "member", "at": "1ns"}])
        self.assertIsNotNone(self.ends_at({**treeless, "checks": ["agreement"]}))
        self.assertIsNone(self.ends_at({**treeless, "checks": ["tree"]}, code=CHECK_FAILED))

    def test_a_delayed_message_is_awaited(self):
        delay = {"link": "slow", "by": "90s", "from": "2s", "until": "2100ms", "receivers": "replica[2]"}
        self.assertGreater(self.ends_at(raft(faults=[delay], stop_at="3min", expect={"warnings": ["fault_after_work"]})), 92)

    def test_executors_and_threads_end_at_the_same_event(self):
        busy = {"handling": "3ms"}
        cases = {"raft": raft(replica=busy, faults=[{"link": "duplicate", "probability": "30%", "until": "1s"}]),
                 "tcp": raft(network={"transport": "tcp"}),
                 "gossipsub": scenario(gossip("gossipsub", **busy), checks=["coverage"]),
                 "votes": scenario(group("voter", 16, "bracha", handling="9ms", workload={"requests": 1}), *raft()["agents"])}
        for name, document in cases.items():
            with self.subTest(name):
                exact = self.report({**document, "executor": "exact"})
                for threads in (1, 3):
                    windowed = self.report({**document, "executor": "windowed"}, "--threads", threads)
                    self.assertEqual([exact[key] for key in ("settled_at_ns", "fingerprint", "metrics")],
                                     [windowed[key] for key in ("settled_at_ns", "fingerprint", "metrics")])


TICKING = """
    @conclave.protocol("mine"{traits})
    class Ticking(Base):
        def on_start(self):
            self.set_timer("tick", 0.1)
            self.begin()

        def on_request(self, number, payload_bytes):
            self.emit(conclave.WorkUnitStarted(kind="orders", number=number, request=number))
            self.emit(conclave.WorkUnitEnded(kind="orders", number=number))

        def on_timer(self, name):
            if name == "tick":
                self.set_timer("tick", 0.1)
            else:
                self.expired()

        def begin(self):
            {begin}

        def expired(self):
            {expired}
"""
WITH_WORK = """\
seed: 1
python: [mine.py]
platform: { star: { hosts: 1 } }
agents: [{ group: peer, count: 1, stack: [mine], workload: { requests: 1 } }]
stop_at: 2min
"""
IDLE = ", traits=conclave.Traits(idle_when_silent=True)"
OTHERS = """
    @conclave.layer("my_layer"{layer})
    class MyLayer(conclave.Layer):
        pass

    @conclave.behaviour("my_behaviour"{behaviour})
    class MyBehaviour(conclave.Behaviour):
        pass

    @conclave.checker("my_checker"{checker})
    class MyChecker(conclave.Checker):
        @conclave.on(conclave.WorkUnitEnded)
        def ended(self, agent, event):
            pass

    @conclave.outcome("my_outcome"{outcome})
    class MyOutcome(conclave.Outcome):
        def results(self):
            return dict()
"""
COUNTS_TICKS = {"begin": "self.expired()", "expired": 'self.set_timer("poll", 0.1); assert self.now < 100'}


class UsersComponents(PythonTest):
    def define_timers(self, begin="pass", expired="pass", more="", traits=IDLE):
        self.define(TICKING.format(begin=begin, expired=expired, traits=traits) + more, scenario=WITH_WORK)

    def undeclared(self, report):
        return [each["values"]["components"] for each in report["advisories"] if each["kind"] == "idle_run"]

    def test_ticks_end_only_on_a_declaration(self):
        self.define_timers()
        self.assertLess(self.simulate()["settled_at_ns"], 2e9)
        for traits, noted in (("", [["mine"]]), (IDLE.replace("True", "False"), [])):
            self.define_timers(traits=traits)
            report = self.simulate("--strict")
            self.assertEqual((noted, 120), (self.undeclared(report), round(report["sim_time_s"])))

    def test_every_kind_of_component_must_declare(self):
        kinds = ("layer", "behaviour", "checker", "outcome")
        for missing in (*kinds, None):
            with self.subTest(missing):
                self.define_timers(more=OTHERS.format(**{kind: "" if kind == missing else IDLE for kind in kinds}))
                report = self.simulate("--set=agents.peer.stack=[my_layer, mine]", "--set=agents.peer.count=2",
                                       "--set=checks=[my_checker]", "--set=expect={ warnings: [idle_behaviour] }",
                                       '--set=faults=[{ behaviour: my_behaviour, agents: "peer[1]", until: 1s }]')
                self.assertEqual(not missing, "settled_at_ns" in report)
                self.assertEqual([[f"my_{missing}"]] if missing else [], self.undeclared(report))

    def test_the_trait_is_not_suggested_for_a_protocol_that_acts_late(self):
        self.define_timers(**COUNTS_TICKS, traits="")
        self.assertEqual([], self.undeclared(self.simulate(code=CHECK_FAILED)))

    def test_a_long_timer_expires(self):
        self.define_timers('self.set_timer("late", 100)', "1 / 0")
        self.simulate(code=CHECK_FAILED)

    def test_a_silent_backoff_runs_to_its_end(self):
        self.define_timers('self.wait = 0.5; self.set_timer("retry", self.wait)',
                           'self.wait *= 2; self.set_timer("retry", self.wait); assert self.wait < 40')
        self.simulate(code=CHECK_FAILED)


if __name__ == "__main__":
    unittest.main()
