"""Converted fields, replies, the end of a run, the seed, and what belongs to one agent only."""

import json
import unittest

from python_support import SCENARIO, PythonTest, in_main
from sizes import in_both_sizes, sample
from support import PBFT_4

TYPES = """
    import copy, dataclasses, enum, json

    class Colour(enum.Enum):
        RED = (255, 0, 0)
        BLUE = (0, 0, 255)

    class Access(enum.Flag):
        READ = 1
        WRITE = 2

    @dataclasses.dataclass(frozen=True)
    class Place:
        x: float
        colour: Colour

    @dataclasses.dataclass
    class Route:
        places: list[Place]
        costs: dict[Colour, int]
        extra: typing.Any = None

    @conclave.message
    class Plan:
        route: Route
        access: Access
        seen: frozenset[Place]
        maybe: Colour | None
        pair: tuple[int, Colour]
        body: conclave.Json

    @conclave.message
    class Outer:
        plan: Plan

    CHAT = {"messages": [{"role": "user", "content": "hello"}], "stream": None}
    HERE = Place(1.5, Colour.BLUE)
    SENT = Plan(Route([HERE], {Colour.RED: 2}, {"a": [1]}), Access.READ | Access.WRITE, frozenset([HERE]), None,
                (1, Colour.RED), CHAT)
"""


class Fields(PythonTest):
    def test_each_receiver_gets_an_equal_copy_of_its_own(self):
        self.define(TYPES + """
    class Mine(Base):
        def on_start(self):
            if self.id == 0:
                self.broadcast(Outer(SENT))

        def on_message(self, sender, outer):
            self.note(outer.plan == SENT, json.loads(json.dumps(outer.plan.body)) == outer.plan.body, len(outer.plan.route.places))
            if self.id:
                outer.plan.route.places.append(HERE)
                self.send(0, outer)
""")
        self.assertEqual(["True True 1"] * 2 + ["False True 2"] * 2, self.notes())
        lines = map(json.loads, (self.folder / "run/trace.jsonl").read_text().splitlines())
        self.assertEqual([1, "RED"], next(line["body"] for line in lines if "body" in line)["plan"]["pair"])

    def test_a_behaviour_that_forwards_them_injects_no_fault(self):
        code = TYPES + """
    class Mine(Base):
        def on_start(self):
            self.send(0, SENT)

    @conclave.behaviour("look")
    class Look(conclave.Behaviour):
        def on_send(self, receivers, plan):
            CHANGE
            self.forward(plan)
"""
        for change, faults in (("pass", 0), ("plan.body.clear()", 1)):
            self.define(code.replace("CHANGE", change), 'faults: [{ behaviour: look, agents: "peer[1]" }]')
            self.simulate()
            self.assertEqual(faults, len(self.emitted("fault_injected")))

    def test_corrupted_bytes_raise_no_exception(self):
        self.define(TYPES + """
    class Mine(Base):
        def on_start(self):
            for _ in range(300 * (self.id == 0)):
                self.send(1, SENT)

        def on_message(self, sender, plan):
            self.note(plan.pair[1])
""", 'faults: [{ behaviour: corrupt_bytes, agents: "peer[0]", bits: 2 }]')
        self.assertEqual({"Colour.RED", "None"}, set(self.notes()))

    def test_wrong_values_and_types_are_named(self):
        for changes, problem in (("maybe='RED'", "field `maybe` of `mine_plan`: expected a member of Colour, found str"),
                                 ("route=HERE", "field `route` of `mine_plan`: expected a Route, found Place"),
                                 ("route=Route([Place('x', Colour.RED)], {})", "field `route` of `mine_plan`: expected a float")):
            self.define(f"{TYPES}    class Mine(Base):\n        def on_start(self): self.send(0, SENT._replace({changes}))")
            self.assertIn(problem, self.failure())
        tree = "    @dataclasses.dataclass\n    class Tree:\n        below: list['Tree']\n"
        for annotation, problem in (("Tree", "contains itself"), ("Colour | int", "can only form a union with None")):
            self.define(f"{TYPES}{tree}    @conclave.message\n    class Bad:\n        field: {annotation}")
            self.assertIn(problem, self.rejection())

    def test_any_field_is_json_that_no_receiver_can_change(self):
        self.define(TYPES + """
    import types

    @conclave.message
    class Call:
        body: typing.Any

    BODY = {"a": [1, {"b": []}], "key": [1, 2]}

    class Mine(Base):
        def on_start(self):
            self.send(self.id, Call(BODY))

        def on_message(self, sender, call):
            body = call.body
            self.note(body == BODY == json.loads(json.dumps(body)), body["key"] != [1, 2], isinstance(body, dict))
            self.note(isinstance(body, types.MappingProxyType), {(1, 2): "hashed"}[body["key"]], body)
            for change in ("body['a'] = 1", "del body['a']", "body |= {}", "body.clear()", "body.pop('a')", "body.popitem()",
                           "body.setdefault('x')", "body['a'][1].update(x=1)", "body['key'][0] = 0"):
                try:
                    exec(change, {"body": body})
                    self.note(change)
                except TypeError:
                    pass
            copy.deepcopy(call).body["a"][1]["b"] = body.copy()["a"] = 0
            conclave.plain(body)["a"][1]["b"].append(0)
            self.note(body == BODY)
""")
        self.assertEqual(["True False True", "True hashed {'a': (1, mappingproxy({'b': ()})), 'key': (1, 2)}", "True"],
                         self.notes(agent=0))


class Agents(PythonTest):
    def test_receive_can_answer_in_any_order(self):
        self.define(in_main("""
            if self.id == 0:
                same = Noted("b")
                answers = await asyncio.gather(self.ask(1, Noted("a")), self.ask(1, same), self.ask(1, same))
                self.note(*(answer.text for answer in answers))
                self.send(1, Noted("c"))
                self.note((await self.receive())[1].text)
            elif self.id == 1:
                for count in (3, 1):
                    for number, (sender, question) in enumerate(reversed([await self.receive() for _ in range(count)])):
                        self.reply(sender, question, Noted(f"{question.text}{number}"))
            """))
        self.assertEqual(["a2 b0 b1", "c0"], self.notes("--strict"))

    def test_the_seed(self):
        self.define(in_main("self.note(self.seed)\nself.seed = 3\nself.note(self.seed)"))
        self.assertEqual(["77", "3"], self.notes("--seed", 77, agent=1))

    def test_private_names_are_free(self):
        names = "_keys _loop _own_disk _own_loop _number_of _key_of _timer_fired _entry _required _violation _verdict".split()
        taken = " = ".join(names) + " = 'own'"
        self.define(f"""
            class Mine(Base):
                {taken}

                def __init__(self):
                    vars(self).update(dict.fromkeys({names}, "own"))

                async def on_timer(self, key):
                    await self.disk.sync()
                    self.note(key)

                def on_start(self):
                    self.set_timer("named", 1)

            @conclave.checker("own")
            class Own(conclave.Checker):
                {taken}

                def conclude(self):
                    self.require(True, "")
            """, "checks: [own]")
        self.assertEqual(["named"], self.notes(agent=0))

    def test_context_variables_belong_to_one_agent(self):
        for more in ("", "async def main(self): pass"):
            self.define(f"""
                import contextvars
                OWNER = contextvars.ContextVar("owner")
                OWNER.set("module")

                class Mine(Base):
                    def on_start(self):
                        self.note(OWNER.get())
                        OWNER.set(self.id)
                        self.set_timer(0, 1)

                    def on_timer(self, key):
                        self.note(OWNER.get())
                    {more}
                """)
            self.assertEqual(["module"] * 3 + ["0", "1", "2"], self.notes())

    def test_fast_draws_equal_those_of_random(self):
        code = in_main("""
            import random
            from conclave._stdlib._randomness import general_stream
            self.note([(STREAM.randrange(bound), STREAM.random()) for bound in (1, 2, 3, 500, 2**32, 2**63 - 1, 2**63, 2**70) * 9])
            """)
        self.define(code.replace("STREAM", "random"))
        fast = self.notes()
        self.define(code.replace("STREAM", "general_stream"))
        self.assertEqual(fast, self.notes())


ENDING = """
    class Mine(Base):
        def on_start(self):
            self.on_timer(0)
            if self.id in self.peers[1:3]:
                self.set_timer(1, WHEN + self.random.random() * 0.0005)

        def on_timer(self, key):
            if key:
                return self.end_run()
            self.spend(self.random.random() * 0.0002)
            self.broadcast(Noted(""))
            self.set_timer(0, self.random.random() * 0.003)
"""


class EndingEarly(PythonTest):
    def both(self, *settings):
        words = [word for setting in settings for word in ("--set", setting)]
        windowed, exact = (self.simulate(*words, "--set", f"executor={executor}") for executor in ("windowed", "exact"))
        self.assertEqual((exact["fingerprint"], exact["notes"]), (windowed["fingerprint"], windowed["notes"]))
        return exact

    @in_both_sizes
    def test_both_executors_end_at_the_same_event(self):
        self.define(ENDING.replace("WHEN", "0.05"), scenario=SCENARIO.replace(": 3,", ": 8,"))
        settings = ("platform.star.latency=1ms", "platform.star.latency=20ms", "platform.star.hosts=2",
                    "platform.star.bandwidth=1Mbps", "network.transport=tcp",
                    "faults=[{link: loss, probability: 30%}, {link: jitter, mean: 5ms}]")
        for seed, setting in sample(enumerate(settings), 4, 1):
            with self.subTest(setting):
                self.assertRegex(str(self.both(f"seed={seed}", setting)["notes"]), r"peer\[[12]\] ended the run at 5\d")
                last = json.loads((self.folder / "run/trace.jsonl").read_text().splitlines()[-1])
                self.assertTrue(0.05e9 < last["t"] < 0.07e9, last)

    def test_compiled_agents_stop_too(self):
        self.define(ENDING.replace("WHEN", "0.1").replace("self.on_timer(0)", "pass"), scenario=f"""
include: {PBFT_4}
python: [mine.py]
platform: {{ star: {{ hosts: 44, latency: 100us }} }}
agents:
  - {{ group: replica, count: 40, stack: [pbft], handling: 200us }}
  - {{ group: client, count: 1, stack: [consensus_client], workload: {{ requests: 100, every: 10ms }} }}
  - {{ group: peer, count: 3, stack: [mine] }}
checks: [agreement, deadlock]
expect: {{ verdict: pass, values: {{}}, warnings: [incomplete_work] }}
""")
        exact, windowed = (self.simulate("--no-trace", "--set", f"executor={executor}") for executor in ("exact", "windowed"))
        self.assertEqual(exact["fingerprint"], windowed["fingerprint"])
        self.assertLess(exact["metrics"]["requests"], 12)


if __name__ == "__main__":
    unittest.main()
