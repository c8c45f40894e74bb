"""A check holds only on evidence: each checker of the catalogue loses its tick without the events that it depends on."""

import json
import unittest

import yaml
from evidence_removals import REMOVALS, SYSTEMS
from support import CHECK_FAILED, OK, USAGE, CliTest

HISTORIES = '''
import asyncio

import conclave


@conclave.protocol("user")
class User(conclave.Agent):
    check: str = conclave.option("", "the checker whose operations it records")
    answered: bool = conclave.option(True, "whether the last one succeeds")

    async def main(self):
        history = conclave.History(self)
        steps = {"linearizable": [(lambda: history.write("x", 1),), (lambda: history.read("x"), 1)],
                 "set_full": [(lambda: history.add(1),), (lambda: history.read_set(final=True), [1])],
                 "counter": [(lambda: history.add(1),), (lambda: history.read_counter(final=True), 1)],
                 "unique_ids": [(history.generate, 1), (history.generate, 2)],
                 "transactions": [(lambda: history.transaction([("r", 1, None)]), [("r", 1, None)])],
                 "logs": [(lambda: history.send("x", 1), 0), (history.poll, {"x": [(0, 1)]})]}
        own = steps.get(self.check, [(lambda: history.echo(1), 1)])
        for number, (begin, *result) in enumerate(own, 1):
            await asyncio.sleep(0.1)
            operation = begin()
            operation.ok(*result) if self.answered or number < len(own) else operation.unknown()
        if self.check == "transactions":
            history.transaction([("w", 1, 1)]).fail()
            with history.transaction([("w", 2, 1)]) as blind:
                blind.ok([("w", 2, 1)])


@conclave.protocol("reader")
class Reader(conclave.Agent):
    answers: str = conclave.option("", "for each read, + if it succeeds")

    async def main(self):
        history = conclave.History(self)
        for answer in self.answers:
            operation = history.read("x")
            await asyncio.sleep(0.5)
            operation.ok(None) if answer == "+" else operation.unknown()
'''
# A run without cases meets these upper bounds, so they depend only on their family.
UPPER_BOUNDS = {"bounded_buffers", "programs", "reorganisations", "supervision"}
DURABLE = {"exactly_once": {"durable": True}, "disk": {"sync": "1ms"}}


def has_tick(check):
    return check["kind"] == "holds"


def scenario(check, *groups, **more):
    return {"seed": 1, "platform": {"star": {"hosts": 10}}, "agents": list(groups), "stop_at": "60s",
            "checks": [check], **more}


def group(name, *stack, count=1, **more):
    return {"group": name, "count": count, "stack": list(stack), **more}


def kill(agents, at, lasts="100ms"):
    return {"behaviour": "process_kill", "agents": agents, "at": at, "lasts": lasts}


class EvidenceTest(CliTest):
    def simulate(self, content, *arguments):
        file = self.write("scenario.yaml", json.dumps(content)) if isinstance(content, dict) else content
        result = self.conclave("run", file, "--json", "--no-trace", "--cause-runs=0", *arguments)
        self.assertIn(result.returncode, (OK, CHECK_FAILED), result.stderr)
        return json.loads(result.stdout)

    def check(self, name, content, *arguments):
        return next(check for check in self.simulate(content, *arguments)["checks"] if check["name"] == name)

    def warnings(self, report):
        return [each["kind"] for each in report["advisories"] if each["level"] == "warning"]


class Catalogue(EvidenceTest):
    def checkers(self):
        return [each for each in json.loads(self.conclave("explain", "--all", "--json").stdout) if each["kind"] == "checker"]

    def history(self, name, answered=True, **more):
        self.write("histories.py", HISTORIES)
        user = group("user", "user", user={"check": name, "answered": answered})
        return self.check(name, scenario(name, user, python=["histories.py"], **more))

    def ticks(self, content, *settings):
        checks = self.simulate(content, *(f"--set={setting}" for setting in settings))["checks"]
        return [check["name"] for check in checks if has_tick(check) and check["name"] in content["checks"]]

    def history_checkers(self):
        return {each["name"] for each in self.checkers() if each["family"] == "maelstrom"} - UPPER_BOUNDS

    def test_each_checker_says_what_its_case_is(self):
        self.assertEqual([], [each["name"] for each in self.checkers() if "A case is" not in each["about"]])

    def test_no_checker_is_left_out(self):
        listed = {name for removal in REMOVALS.values() for name in removal.checkers.split()}
        self.assertEqual({each["name"] for each in self.checkers()}, listed | self.history_checkers() | UPPER_BOUNDS,
                         "each checker needs a row in evidence_removals.py")

    def test_each_checker_loses_its_tick(self):
        for removed, removal in REMOVALS.items():
            with self.subTest(removed):
                checks = removal.checkers.split() + removal.unaffected.split()
                content = scenario(None, *map(yaml.safe_load, SYSTEMS[removal.system]), checks=checks, stop_at="5s")
                self.assertEqual(checks, self.ticks(content, *removal.settings))
                self.assertEqual(removal.unaffected.split(), self.ticks(content, *removal.settings, removal.change))

    def test_a_history_needs_the_answer_that_its_checker_compares(self):
        for name in sorted(self.history_checkers()):
            with self.subTest(name):
                self.assertEqual([True, False], [has_tick(self.history(name, answered)) for answered in (True, False)])

    def test_an_upper_bound_needs_its_family(self):
        for check in sorted(UPPER_BOUNDS):
            self.write("scenario.yaml", json.dumps(scenario(None, group("replica", "raft"), checks=[check], stop_at="1s")))
            self.assertIn(f"`{check}` can judge nothing", self.expect(USAGE, self.conclave("run", "scenario.yaml")).stderr)

    def test_an_aborted_transaction_is_an_answer(self):
        self.assertEqual(1, self.history("transactions")["cases"]["held"])
        self.expect(OK, self.conclave("run", "scenario.yaml", "--strict"))

    def test_a_main_that_never_returns_is_no_evidence(self):
        self.assertTrue(has_tick(self.history("main_returns")))
        check = self.history("main_returns", faults=[{"behaviour": "crash", "agents": "user", "at": "50ms"}])
        self.assertEqual(("fail", "vacuous", 1), (check["verdict"], check["state"], check["cases"]["excused"]))


class Comparisons(EvidenceTest):
    def messages(self, check, requests):
        source = group("source", "traffic", traffic={"to": "sink", "pattern": "all", "requires": "100%"},
                       workload={"requests": requests})
        return scenario(check, source, group("sink", "traffic", count=2))

    def test_an_order_needs_two_messages(self):
        for name, pairs in (("fifo_order", 2), ("key_order", 2), ("causal_order", 2), ("dependency_order", 2), ("common_order", 1)):
            with self.subTest(name):
                check = self.check(name, self.messages(name, 2))
                self.assertEqual((True, pairs), (has_tick(check), check["cases"]["held"]))
                self.assertFalse(has_tick(self.check(name, self.messages(name, 1))))

    def test_a_check_without_cases_fails_the_run_and_gets_no_tick(self):
        report = self.simulate(self.messages("fifo_order", 1))
        self.assertEqual(("fail", "vacuous"), (report["verdict"], report["checks"][0]["state"]))
        console = self.expect(CHECK_FAILED, self.conclave("run", "scenario.yaml", "--verbose")).stdout
        self.assertRegex(console, r"\? fifo_order +untested")
        self.assertNotIn("✔ fifo_order", console)

    def test_an_older_list_of_warnings_is_still_met(self):
        report = self.simulate({**self.messages("fifo_order", 1), "expect": {"warnings": []}})
        self.assertEqual([True], [each["met"] for each in report["expectations"]])

    def test_a_scenario_can_expect_a_check_without_cases(self):
        report = self.simulate({**self.messages("fifo_order", 1), "expect": {"checks": {"fifo_order": "untested"}}}, "--strict")
        self.assertEqual(("pass", "vacuous"), (report["verdict"], report["checks"][0]["kind"]))

    def test_crashed_members_are_no_tree(self):
        content = scenario("tree", group("member", "hierarchy_member", count=5),
                           group("owner", "job_owner", workload={"requests": 1}),
                           faults=[{"behaviour": "crash", "agents": "member", "at": "5s"}])
        self.assertFalse(has_tick(self.check("tree", content)))
        self.assertIn("no case checked, 5 skipped", self.conclave("run", "scenario.yaml").stdout)


class StoppedService(EvidenceTest):
    def test_one_open_request_shows_a_stop_after_a_fault(self):
        agents = group("replica", "pbft", count=4), group("client", "consensus_client", workload={"requests": 14, "every": "2s"})
        # Slow links have stopped nothing, but the run does not show that the system serves with them either.
        for fault, has_stopped in (({"behaviour": "crash", "agents": "replica[0..1]"}, True),
                                   ({"link": "partition", "between": ["replica", "client"]}, True),
                                   ({"link": "slow", "by": "700ms"}, False)):
            check = self.check("progress", scenario("progress", *agents, faults=[{**fault, "at": "25s"}], stop_at="28s"))
            self.assertEqual(("vacuous", 1, has_stopped),
                             (check["state"], check["cases"]["undecided"], "since_ns" in check["values"]), fault)

    def test_operations_that_only_time_out_any_more(self):
        self.write("histories.py", HISTORIES)
        for answers, state in (("+" * 4 + "-" * 8, "vacuous"), ("+" * 30 + "-" * 6, "holds"), ("+--" * 3 + "----", "holds")):
            content = scenario("operations", group("user", "reader", reader={"answers": answers}), python=["histories.py"])
            self.assertEqual(state, self.check("operations", content)["state"], answers)

    def test_predictions_of_a_dead_hierarchy(self):
        long_job = group("late", "job_owner", job_owner={"job": {"tasks": 1, "work": "100Gf"}},
                         workload={"requests": 1, "start": "5s"})
        agents = *map(yaml.safe_load, SYSTEMS["team"]), long_job
        for faults, state in (([], "holds"), ([{"behaviour": "crash", "agents": "member", "at": "6s"}], "vacuous")):
            check = self.check("prediction", scenario("prediction", *agents, faults=faults, stop_at="20s"))
            self.assertEqual((state, 1), (check["state"], check["cases"]["undecided"]))


class RepeatedRestarts(EvidenceTest):
    """The last member is up for 1.5 s at a time, and loses all its messages from 3 s on."""

    CRASH = {"behaviour": "crash", "agents": "member[0]", "at": "4s"}

    def require_deadline(self, check, groups, *faults, between):
        churn = {"behaviour": "churn", "agents": "member[4]", "from": "2s", "state": "kept",
                 "up": {"mean": "1.5s", "distribution": "fixed"}, "down": {"mean": "10ms", "distribution": "fixed"}}
        loss = {"link": "loss", "probability": "100%", "between": ["member[4]", "member[0..3]"], "from": "3s"}
        before, after = (self.simulate(scenario(check, *groups, faults=[churn, loss, *faults], stop_at=end))["checks"][0]
                         for end in between)
        self.assertEqual((0, "violated"), (before["cases"]["violated"], after["state"]))
        self.assertGreater(before["cases"]["undecided"], 0)

    def test_failure_detection(self):
        self.require_deadline({"failure_detection": {"within": "20s"}}, [group("member", "swim", count=5)], self.CRASH,
                              between=("64s", "65s"))

    def test_membership_accuracy(self):
        self.require_deadline({"membership_accuracy": {"within": "20s"}}, [group("member", "swim", count=5)],
                              between=("60s", "90s"))

    def test_tree(self):
        self.require_deadline({"tree": {"orphaned": "2s"}}, list(map(yaml.safe_load, SYSTEMS["team"])), self.CRASH,
                              between=("9s", "15s"))


class Restarts(EvidenceTest):
    def stream(self, check, producer, consumer, faults, layers=("exactly_once", "fifo"), **more):
        producer = {"traffic": {"to": "consumer"}, "workload": {"requests": 200, "every": "10ms"}, **producer}
        return self.simulate(scenario(check, group("producer", *layers, "traffic", **producer),
                                      group("consumer", *layers, "traffic", **consumer), faults=faults, **more))

    def test_a_lost_message_is_not_in_flight(self):
        hasty = {"exactly_once": {"durable": True, "acknowledge": "before_sync"}, "disk": {"sync": "20ms"}}
        churn = {"behaviour": "churn", "agents": "consumer", "up": "200ms", "down": "20ms", "state": "disk", "until": "2s"}
        report = self.stream("conservation", DURABLE, hasty, [churn], stop_at="5s")
        check = report["checks"][0]
        self.assertEqual(("failed", report["outcome"]["delivery"]["durable"]["lost"]), (check["kind"], check["cases"]["violated"]))

    def test_a_dropped_message_is_in_flight_only_if_a_layer_can_repeat_it(self):
        window = {"at": "505ms", "until": "705ms"}
        for fault in ({"link": "loss", "probability": "100%"}, {"behaviour": "crash_recover", "agents": "consumer"}):
            for layers in ([], ["at_most_once"]):
                check = self.stream("conservation", {}, {}, [{**fault, **window}], layers, stop_at="1900050us")["checks"][0]
                self.assertEqual({"held": 170, "violated": 20, "excused": 0, "undecided": 1}, check["cases"], (fault, layers))
        for layer in ("exactly_once", "fifo"):
            report = self.stream("conservation", {}, {}, [{"link": "loss", "probability": "100%", **window}], [layer],
                                 stop_at="706ms")
            self.assertEqual((0, 20), (report["checks"][0]["cases"]["violated"], report["checks"][0]["cases"]["undecided"]))

    def test_complete_excuses_only_an_end_that_is_gone_or_has_lost_its_state(self):
        impatient = {**DURABLE, "exactly_once": {"durable": True, "deadline": "500ms"}}
        restart, crash = kill("consumer", "1s", "1s"), {"behaviour": "crash", "agents": "consumer", "at": "1s"}
        # The crash violates nothing, but it stops the service.
        for consumer, fault, kind in ((DURABLE, restart, "failed"), ({}, restart, "holds"), (DURABLE, crash, "vacuous")):
            report = self.stream({"conservation": {"complete": True}}, impatient, consumer, [fault], layers=["exactly_once"])
            self.assertEqual(kind, report["checks"][0]["kind"], (consumer, fault))

    def test_failures_alone_are_no_evidence(self):
        report = self.stream("conservation", {"exactly_once": {"attempts": 2}}, {}, [{"link": "loss", "probability": "100%"}])
        self.assertEqual(("vacuous", 200), (report["checks"][0]["state"], report["checks"][0]["cases"]["excused"]))

    def test_a_restart_does_not_excuse_what_its_agent_could_not_have_resent(self):
        faults = [{"link": "loss", "probability": "100%", "from": "505ms", "until": "705ms"}, kill("producer", "5s")]
        self.assertEqual(20, self.stream("conservation", {}, {}, faults, layers=[])["checks"][0]["cases"]["violated"])

    def test_excused_duplicates_are_counted(self):
        report = self.stream("no_duplication", {"workload": {"requests": 600, "every": "2ms"}}, {}, [kill("consumer", "1007ms")])
        self.assertEqual((["excused_duplicates"], 5), (self.warnings(report), report["checks"][0]["cases"]["excused"]))

    def test_the_order_of_a_durable_sender_spans_its_restart(self):
        producer = {**DURABLE, "exactly_once": {"durable": True, "timeout": "3s", "jitter": "none"},
                    "workload": {"requests": 2, "every": "1s", "start": "1s"}}
        faults = [{"link": "partition", "between": ["producer", "consumer"], "until": "1900ms"}, kill("producer", "1500ms")]
        for layers, kind in ((["exactly_once"], "violation"), (["exactly_once", "fifo"], "holds")):
            self.assertEqual(kind, self.stream("fifo_order", producer, DURABLE, faults, layers)["checks"][0]["kind"])

    def test_a_bidder_forgets_its_task_under_a_durable_layer(self):
        seller = group("auctioneer", "exactly_once", "auctioneer", workload={"requests": 1},
                       auctioneer={"mechanism": "contract_net", "tasks": [{"operations": "2Gf", "reserve": 200}]})
        content = scenario("auction_holders", seller, group("bidder", "exactly_once", "bidder", count=4, **DURABLE),
                           faults=[kill("bidder", "1s")])
        check = self.check("auction_holders", content)
        self.assertEqual((True, 2), (has_tick(check), check["judged"]))


if __name__ == "__main__":
    unittest.main()
