"""A search tries what it says: single deviations hit messages that exist, and views and slots count as they are declared."""

import json
import subprocess
import unittest

from directed_methods_test import SearchTest
from support import CHECK_FAILED, OK, PROGRAM, USAGE, clean_environment

NUMBERS = '''
import conclave

@conclave.message
class Number:
    value: int

@conclave.protocol("numbers")
class Numbers(conclave.Agent):
    """sends five numbers, and relies on the order of two of them"""
    overtaken: int = conclave.option(0, "the number that must not arrive after the next one")

    def on_start(self):
        self.seen = set()
        if self.id == 0:
            for value in range(1, 6):
                self.multicast([0, 1, 2], Number(value))

    @conclave.on(Number)
    def take(self, sender, number):
        is_overtaken = number.value not in self.seen and number.value + 1 in self.seen
        assert not (is_overtaken and number.value == self.overtaken), "out of order"
        self.seen.add(number.value)
'''
ROUNDS = '''
import conclave
from conclave.consensus import Decided, Voted

@conclave.message(role="view_change")
class Report:
    view: int
    accepted_in: int
    value: int

@conclave.message(role="proposal")
class Propose:
    view: int
    value: int

@conclave.message(role="vote")
class Accept:
    view: int
    value: int

@conclave.protocol("rounds", family="consensus", traits=conclave.Traits(quorum="majority", promises=["agreement"]))
class Rounds(conclave.Agent):
    """decides one value in four views with rotating leaders"""
    first_view: int = conclave.option(0, "the number of the first view")
    slot: int = conclave.option(1, "the number of the only slot")
    phase: str = conclave.option("accept", "the phase of its votes")
    repaired: bool = conclave.option(False, "a report names an accepted value, and not only a decided one")

    def on_start(self):
        self.view, self.accepted, self.decided = self.first_view, (-1, 0), False
        self.reports, self.votes = {}, set()
        self.set_timer("view", 0.1)
        if self.id == 0:
            self.multicast(self.peers, Propose(self.view, self.id))

    def on_timer(self, key):
        self.view, self.reports, self.votes = self.view + 1, {}, set()
        known = self.accepted if self.decided or self.repaired else (-1, 0)
        self.send((self.view - self.first_view) % 3, Report(self.view, *known))
        if self.view < self.first_view + 3:
            self.set_timer("view", 0.1)

    @conclave.on(Report)
    def propose(self, sender, report):
        if report.view == self.view and sender not in self.reports:
            self.reports[sender] = report.accepted_in, report.value
            view, value = max(self.reports.values())
            if len(self.reports) == 2:
                self.multicast(self.peers, Propose(self.view, value if view >= 0 else self.id))

    @conclave.on(Propose)
    def accept(self, sender, proposal):
        if proposal.view == self.view:
            self.accepted = proposal.view, proposal.value
            self.emit(Voted(phase=self.phase, view=self.view, sequence=self.slot, digest=conclave.digest(str(proposal.value))))
            self.multicast(self.peers, Accept(*proposal))

    @conclave.on(Accept)
    def count(self, sender, vote):
        if vote.view == self.view and not self.decided:
            self.votes.add(sender)
            if len(self.votes) == 2:
                self.decided, self.accepted = True, (vote.view, vote.value)
                self.emit(Decided(view=vote.view, sequence=self.slot, digest=conclave.digest(str(vote.value))))
'''
PING = '''
import conclave

@conclave.message{arguments}
class Ping:
    {field}

@conclave.event
class Heard:
    pass

@conclave.protocol("ping")
class Pinger(conclave.Agent):
    def on_start(self):
        self.broadcast(Ping({value!r}))

    def on_message(self, sender, message):
        self.emit(Heard())
'''


class ProtocolTest(SearchTest):
    def define_protocol(self, name, code):
        self.write("mine.py", code)
        self.write("mine.yaml", f"""\
python: [mine.py]
platform: {{ star: {{ latency: 1ms }} }}
agents: [{{ group: node, count: 3, stack: [{name}] }}]
stop_at: 1s
""")


class SingleDeviations(ProtocolTest):
    def setUp(self):
        super().setUp()
        self.define_protocol("numbers", NUMBERS)

    def test_each_of_the_first_messages_of_a_kind_is_overtaken_by_the_next(self):
        for number in (1, 3):
            with self.subTest(number):
                report = self.explore("mine.yaml", 1000, "--method=single", f"--set=agents.node.numbers.overtaken={number}",
                                      code=CHECK_FAILED)
                fault, = report["found"]["faults"]
                self.assertRegex(fault, f"link: slow.*value: {number}")

    def test_agents_that_receive_nothing_add_no_deviation(self):
        few, many = (self.explore("mine.yaml", 1000, "--method=single", f"--set=agents.node.count={count}") for count in (3, 8))
        self.assertEqual((True, few["single"]), (many["all_single"], many["single"]))

    def test_the_output_calls_a_finished_list_a_sample(self):
        search = ("explore", "mine.yaml", "--method=single", "--set=agents.node.numbers.overtaken=4", "--jobs=1")
        printed = self.expect(OK, self.conclave(*search)).stdout
        self.assertIn("is a sample", printed)
        self.assertNotRegex(printed, r"all \d+|distinct executions")
        self.assertNotIn("is finished", self.expect(OK, self.conclave(*search, "--schedules=5")).stdout)

    def test_a_state_of_another_list_begins_the_list_again(self):
        search = ("--method=single", "--state=state")
        listed = self.explore("mine.yaml", 1000, *search)["single"]
        self.assertEqual(listed, self.explore("mine.yaml", 1000, *search)["single"])

        saved = json.loads((self.folder / "state").read_text())
        self.write("state", json.dumps(saved | {"conclave_search": 6}))
        again = self.explore("mine.yaml", 1000, *search)
        inherited = len(saved["entries"]) - 1  # without the empty schedule
        self.assertEqual((listed, saved["schedules"] + inherited), (again["single"], again["schedules"]))


class ViewsAndSlots(ProtocolTest):
    def test_the_method_by_view_loses_the_votes_of_a_view(self):
        self.define_protocol("rounds", ROUNDS)
        for first_view in (0, 20):
            with self.subTest(first_view):
                report = self.explore("mine.yaml", 300, "--method=by_view", f"--set=agents.node.rounds.first_view={first_view}",
                                      code=CHECK_FAILED)
                self.assertEqual("agreement", report["found"]["check"])

    def test_votes_for_slot_0_count_unless_they_elect_a_leader(self):
        self.define_protocol("rounds", ROUNDS)

        def rival_votes(options):
            report = self.explore("mine.yaml", 150, "--method=random", f"--set=agents.node.rounds={{repaired: true, {options}}}")
            return report["situations"]["honest agents voted for two values of one slot"]

        in_slot_1 = rival_votes("slot: 1")
        self.assertGreater(in_slot_1, 0)
        self.assertEqual(in_slot_1, rival_votes("slot: 0"))
        self.assertEqual(0, rival_votes("slot: 0, phase: election"))

    def test_a_fault_selects_the_view_and_the_slot_of_a_message_without_a_role(self):
        for arguments, field, key in (("", "view", "view"), ('(view="epoch")', "epoch", "view"), ("", "slot", "slot")):
            self.define_protocol("ping", PING.format(arguments=arguments, field=f"{field}: int", value=0))
            for number, heard, warnings in ((0, 0, "[]"), (1, 6, "[idle_link_fault]")):
                with self.subTest(field=field, number=number):
                    self.simulate(f"--set=faults=[{{link: loss, when: {{{key}: {number}}}}}]", f"--set=expect.warnings={warnings}")
                    self.assertEqual(heard, len(self.emitted("mine_heard")))

    def test_a_view_that_is_no_number_is_an_error_only_with_a_role(self):
        for arguments, field, code, says in (("", "view", OK, None),
                                             ('(view="epoch")', "epoch", OK, "view='epoch' of Ping names no field of type int"),
                                             ('(slot="ofset")', "offset", OK, "slot='ofset' of Ping names no field of type int"),
                                             ('(role="vote")', "view", USAGE, "must be ints"),
                                             ('(role="vote", slot="ofset")', "offset", USAGE, "names no field")):
            with self.subTest(arguments):
                self.define_protocol("ping", PING.format(arguments=arguments, field=f"{field}: str", value="first"))
                result = self.expect(code, self.conclave("run", "mine.yaml", "--strict", "--no-trace"))
                if says:
                    self.assertIn(says, result.stdout + result.stderr)
                else:
                    self.assertNotIn("names no field", result.stdout)


class FirstViolation(ProtocolTest):
    def test_a_violation_is_printed_before_it_is_shrunk(self):
        self.define_protocol("rounds", ROUNDS)
        command = [PROGRAM, "explore", "mine.yaml", "--method=by_view", "--schedules=300", "--jobs=1", "--json"]
        errors = self.folder / "errors.txt"
        with errors.open("w") as stream:
            result = subprocess.run(command, cwd=self.folder, env=clean_environment(), stdout=subprocess.PIPE, stderr=stream)

        schedules = json.loads(result.stdout)["schedules"]
        self.assertRegex(errors.read_text(), f"^`agreement` is violated after {schedules} schedules: .*slot 1")
        self.assertLess(errors.stat().st_mtime_ns, (self.folder / "found.yaml").stat().st_mtime_ns)

    def test_a_scenario_that_fails_as_written_says_so_first(self):
        self.define_protocol("numbers", NUMBERS)
        result = self.conclave("explore", "mine.yaml", "--set=agents.node.numbers.overtaken=1",
                               "--set=faults=[{link: slow, by: 5ms, when: {fields: {value: 1}}}]")
        self.assertRegex(self.expect(CHECK_FAILED, result).stderr, "^`no_exceptions` is violated without a search: .*out of order")


if __name__ == "__main__":
    unittest.main()
