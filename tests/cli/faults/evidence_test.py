"""A check holds only on evidence: each checker of the catalogue loses its tick without the events that it depends on."""

import json
import unittest

import shipped
import yaml
from support import CHECK_FAILED, OK, PROJECT, CliTest

HISTORIES = '''
import asyncio

import conclave


@conclave.protocol("user")
class User(conclave.Agent):
    check: str = conclave.option("", "the checker whose operations it records")
    answered: bool = conclave.option(True, "whether they succeed")

    async def main(self):
        history = conclave.History(self)
        steps = {"linearizable": [(lambda: history.write("x", 1),), (lambda: history.read("x"), 1)],
                 "set_full": [(lambda: history.add(1),), (lambda: history.read_set(final=True), [1])],
                 "counter": [(lambda: history.add(1),), (lambda: history.read_counter(final=True), 1)],
                 "unique_ids": [(history.generate, 1), (history.generate, 2)],
                 "transactions": [(lambda: history.transaction([("r", 1, None)]), [("r", 1, None)])],
                 "logs": [(lambda: history.send("x", 1), 0), (history.poll, {"x": [(0, 1)]})]}
        for begin, *result in steps.get(self.check, [(lambda: history.echo(1), 1)]):
            await asyncio.sleep(0.1)
            operation = begin()
            operation.ok(*result) if self.answered else operation.unknown()
        if self.check == "transactions":
            history.transaction([("w", 1, 1)]).fail()
            with history.transaction([("w", 2, 1)]) as blind:
                blind.ok([("w", 2, 1)])
'''
# A run without cases meets these upper bounds, so they depend only on their family.
UPPER_BOUNDS = {"bounded_buffers", "programs", "reorganisations", "supervision"}
# The checkers that no shipped scenario lists, each with a scenario and the changes that give it cases.
UNLISTED = {"job_finality": ["hierarchy/deep.yaml"], "job_stop": ["hierarchy/deep.yaml", "agents.owner.job_owner.deadline=200ms"],
            "model_progress": ["models/fallback.yaml"]}
DURABLE = {"exactly_once": {"durable": True}, "disk": {"sync": "1ms"}}


def has_tick(check):
    return check["kind"] == "holds"


def scenario(check, *groups, **more):
    return {"edition": 2, "seed": 1, "platform": {"star": {"hosts": 10}}, "agents": list(groups), "stop_at": "60s",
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

    def starved(self, checker):
        """Requires a run in which the checker has its tick, and returns its verdict without what that depends on."""
        name = checker["name"]
        if name in UPPER_BOUNDS:
            return self.check(name, scenario(name, group("replica", "raft", count=3), stop_at="1s"))
        if checker["family"] == "maelstrom":
            self.assertTrue(has_tick(self.history(name)))
            return self.history(name, answered=False)
        sound, arguments = self.sound_run(name)
        groups = yaml.safe_load(shipped.resolved(sound).read_text(encoding="utf-8"))["agents"]
        crashes = [{"behaviour": "crash", "agents": each["group"], "at": "0s"} for each in groups]
        return self.check(name, sound, *arguments, "--set", f"faults={json.dumps(crashes)}")

    def sound_run(self, name):
        if name in UNLISTED:
            file, *changes = UNLISTED[name]
            arguments = [f"--set={change}" for change in (f"checks=[{name}]", "expect={}", *changes)]
            self.assertTrue(has_tick(self.check(name, PROJECT / "scenarios" / file, *arguments)))
            return PROJECT / "scenarios" / file, arguments
        for file in shipped.SCENARIOS:
            if any(each["name"] == name and has_tick(each) for each in shipped.report(file)["checks"]):
                return file, []
        self.fail("no shipped scenario gives this checker evidence; add one, or a row of UNLISTED")

    def test_each_checker_says_what_its_case_is(self):
        self.assertEqual([], [each["name"] for each in self.checkers() if "A case is" not in each["about"]])

    def test_each_checker_loses_its_tick(self):
        self.assertGreater(len(self.checkers()), 60)
        for checker in self.checkers():
            with self.subTest(checker["name"]):
                check = self.starved(checker)
                self.assertFalse(has_tick(check), check)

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

    def test_released_editions_warn_and_keep_the_exit_code(self):
        for edition in (1, 2):
            report = self.simulate({**self.messages("fifo_order", 1), "edition": edition})
            self.assertEqual(("pass", "vacuous", ["untested_check"]),
                             (report["verdict"], report["checks"][0]["state"], self.warnings(report)))
        console = self.expect(OK, self.conclave("run", "scenario.yaml")).stdout
        self.assertRegex(console, r"\? fifo_order +not tested")
        self.assertNotIn("✔", console)
        self.expect(CHECK_FAILED, self.conclave("run", "scenario.yaml", "--strict"))

    def test_an_older_list_of_warnings_is_still_met(self):
        report = self.simulate({**self.messages("fifo_order", 1), "expect": {"warnings": []}})
        self.assertEqual([True], [each["met"] for each in report["expectations"]])

    def test_a_scenario_can_expect_a_check_without_cases(self):
        report = self.simulate({**self.messages("fifo_order", 1), "expect": {"checks": {"fifo_order": "pass"}}}, "--strict")
        self.assertEqual(("pass", "vacuous"), (report["verdict"], report["checks"][0]["kind"]))

    def test_crashed_members_are_no_tree(self):
        content = scenario("tree", group("member", "hierarchy_member", count=5),
                           group("owner", "job_owner", workload={"requests": 1}),
                           faults=[{"behaviour": "crash", "agents": "member", "at": "5s"}])
        self.assertFalse(has_tick(self.check("tree", content)))
        self.assertIn("0 cases held, 5 excused", self.conclave("run", "scenario.yaml").stdout)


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

    def test_complete_excuses_only_an_end_that_is_gone_or_has_lost_its_state(self):
        impatient = {**DURABLE, "exactly_once": {"durable": True, "deadline": "500ms"}}
        restart, crash = kill("consumer", "1s", "1s"), {"behaviour": "crash", "agents": "consumer", "at": "1s"}
        for consumer, fault, kind in ((DURABLE, restart, "failed"), ({}, restart, "holds"), (DURABLE, crash, "holds")):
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
