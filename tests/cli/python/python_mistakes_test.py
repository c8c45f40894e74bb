"""Mistakes in Python components are reported, and behaviours work on the messages of ask()."""

import pydoc
import sys
import unittest

from python_support import SCENARIO, PythonTest
from sizes import in_both_sizes, sample
from support import CHECK_FAILED, OK, PROJECT, USAGE

ASKING = """
    @conclave.message(signed=True)
    class Question:
        number: int

    @conclave.message(signed=True)
    class Reply:
        number: int

    class Mine(Base):
        async def main(self):
            if self.id == 0:
                replies = await asyncio.gather(*(self.ask(1, Question(number)) for number in (1, 2)))
                self.note(*(reply.number for reply in replies))

        @conclave.on(Question)
        def reply(self, sender, question):
            return Reply(question.number)
"""
BEHAVIOUR = """
    @conclave.behaviour("alter")
    class Alter(conclave.Behaviour):
        def on_timer(self, message):
            self.send(0, message)

        HOOK
"""


class Behaviours(PythonTest):
    def replies(self, hook, agent=1, options=""):
        self.define(ASKING + BEHAVIOUR.replace("HOOK", hook), f'faults: [{{ behaviour: alter, agents: "peer[{agent}]"{options} }}]')
        return self.notes()

    @in_both_sizes
    def test_a_replacement_belongs_to_the_same_ask(self):
        altered = "conclave.replace(m, number=m.number + 10)"
        calls = f"self.forward({altered})", f"self.send(to[0], {altered})", f"self.multicast(to, {altered})"
        for index, call in enumerate(calls):
            for agent, kind in sample(((0, "mine_question"), (1, "mine_reply")), 2, index):
                with self.subTest(call=call, kind=kind):
                    self.assertEqual(["11 12"], self.replies(f"def on_send(self, to, m): {call}", agent, f", kinds: [{kind}]"))

    def test_delayed_answers_keep_their_questions(self):
        self.assertEqual(["1 2"], self.replies("def on_send(self, to, m): self.set_timer(m, 3 - m.number)"))

    def test_arriving_messages_reach_their_handler(self):
        hook = "@conclave.on(Reply)\n        def seen(self, sender, m): self.emit(Noted(str(m.number))); self.deliver(sender, m)"
        self.assertEqual(["1", "2", "1 2"], self.replies(hook, agent=0))

    def test_an_unchanged_message_is_no_fault(self):
        self.assertEqual(["1 2"], self.replies("def on_send(self, to, m): self.forward(m)"))
        self.assertNotIn("intercepted", (self.folder / "run/trace.jsonl").read_text())


class Failures(PythonTest):
    def test_an_exception_in_results_does_not_hide_an_earlier_one(self):
        for statement, first in (("raise KeyError(7)", "KeyError: 7"), ("pass", "ZeroDivisionError")):
            self.define(f"""
                class Mine(Base):
                    def on_start(self):
                        {statement}

                @conclave.outcome("ratio")
                class Ratio(conclave.Outcome):
                    def results(self):
                        return 1 / 0
            """)
            self.assertIn(first, self.failure().splitlines()[0])

    def test_a_cancellation_must_be_of_main_itself(self):
        code = """
            class Mine(Base):
                async def main(self):
                    task = asyncio.create_task(asyncio.sleep(5))
                    CANCELLED.cancel()
                    await task
        """
        self.define(code.replace("CANCELLED", "task"))
        self.assertIn("CancelledError", self.failure())
        self.define(code.replace("CANCELLED", "asyncio.current_task()"))
        self.simulate()

    def test_a_wrong_answer_names_the_handler(self):
        self.define(ASKING.replace("Reply(question.number)", "5"))
        self.assertRegex(self.failure(), r"mine.py:\d+: Mine.reply\(\) returned int")

    def test_a_negative_price(self):
        self.define("""
            @conclave.auction.strategy("negative")
            class Negative(conclave.auction.Strategy):
                def price(self, request):
                    return -5
        """, scenario=SCENARIO.replace("{ group: peer, count: 3, stack: [mine] }", """\
{ group: buyer, count: 1, stack: [auctioneer], auctioneer: { bidders: [peer] }, workload: { requests: 1 } }
  - { group: peer, count: 2, stack: [bidder], bidder: { strategy: negative } }"""))
        self.assertIn("Negative.price() returned -5", self.failure())


class Warnings(PythonTest):
    def warning(self, code):
        self.define(code)
        warning, = self.simulate(code=CHECK_FAILED)["warnings"]
        return warning

    def test_an_ask_without_an_answer(self):
        silent = ASKING.replace("Reply(question.number)", "None")
        self.assertIn("Mine.reply() returned no answer to `mine_question`", self.warning(silent))
        for code, stop in ((silent.replace("Question(number))", "Question(number), 60)"), "10s"), (ASKING, "1500us")):
            self.define(code)
            self.assertNotIn("no answer", str(self.simulate("--set", f"stop_at={stop}")["warnings"]))

    def test_a_coroutine_that_is_never_awaited(self):
        code = "class Mine(Base):\n    async def main(self):\n        asyncio.sleep(1)"
        self.assertRegex(self.warning(code), r"mine.py:\d+: coroutine 'sleep' was never awaited")

    def test_a_protocol_without_a_handler(self):
        self.assertIn("Mine has no handler", self.warning("class Mine(Base):\n    def onstart(self): pass"))


class Loading(PythonTest):
    def test_a_traceback_keeps_its_lines(self):
        self.define("x = (")
        self.assertRegex(self.rejection(), r'File "mine.py", line \d+\n +x = \(\n')

    def test_limits_of_a_duration_can_have_units(self):
        code = 'class Mine(Base):\n    wait: conclave.Duration = conclave.option("100ms", least="LEAST", most="2s")'
        self.define(code.replace("LEAST", "100ms"))
        self.simulate()
        refused = self.expect(USAGE, self.conclave("run", "mine.yaml", "--set", "agents.peer.mine.wait=99ms"))
        self.assertIn("expected 100ms to 2s", refused.stderr)
        self.define(code.replace("LEAST", "soon"))
        self.assertIn("`least` of the option `wait`", self.rejection())

    def test_a_project_cannot_have_the_name_of_a_module(self):
        for name in ("abc", "queue", "zoneinfo", "conclave"):
            self.assertIn(f"my_{name}", self.expect(USAGE, self.conclave("new", "protocol", name, "--python")).stderr)
            self.assertFalse((self.folder / name).exists())
        self.expect(OK, self.conclave("new", "protocol", "queue"))

    def test_help_describes_every_field(self):
        sys.path.insert(0, str(PROJECT / "src/python"))
        from conclave import auction
        for described in (auction.Task, auction.BidRequest, auction.BidResult, auction.Bid, auction.Column, auction.MeasuredBid):
            for field in described.__annotations__:
                self.assertRegex(pydoc.plain(pydoc.render_doc(described)), rf"\|  {field}: \w")


if __name__ == "__main__":
    unittest.main()
