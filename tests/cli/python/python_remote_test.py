"""Remote objects: values, exceptions, the ways to call, and the faults that reach them."""

import json
import textwrap
import unittest

from python_support import PythonTest
from sizes import only_in_full
from support import CHECK_FAILED, OK, PROJECT

SERVED = """
    import collections, dataclasses, datetime, decimal, enum, pathlib, threading, time, uuid

    @dataclasses.dataclass(frozen=True)
    class Order:
        item: str
        count: int

    class Refused(Exception):
        def __init__(self, code, *, detail):
            super().__init__(f"refused with {code}")
            self.detail = detail

    class Shop:
        def __init__(self):
            self.seen = []

        async def echo(self, value):
            await asyncio.sleep(0.1)
            return value

        def keep(self, value):
            self.seen.append(value)
            return self.seen

        def slow(self):
            time.sleep(1)
            return "done"

        async def fail(self, kind):
            assert kind != "assertion", "an invariant"
            raise {"own": Refused(7, detail=[1]), "file": FileNotFoundError(2, "none", "a.txt"),
                   "local": ValueError(threading.Lock())}[kind]
    """
SCENARIO = """\
seed: 1
python: [mine.py]
platform: { star: { hosts: 2, latency: 1ms } }
agents: [{ group: client, count: 1, stack: [mine] }, { group: shop, count: 1, stack: [shop] }]
stop_at: 60s
"""
EXAMPLE = PROJECT / "scenarios/python/plan_approval.yaml"


class RemoteTest(PythonTest):
    def call(self, body, code="", faults=(), main="async def", host="async def main"):
        """`body` is the client's main(), in which `shop` is a proxy."""
        self.define(textwrap.dedent(SERVED) + textwrap.dedent(code) + textwrap.dedent(f"""
            @conclave.protocol("shop")
            class Host(conclave.Agent):
                {host}(self):
                    self.serve(Shop())

            class Mine(Base):
                {main} main(self):
                    shop = self.proxy(1)
            """) + textwrap.indent(textwrap.dedent(body), " " * 8), f"faults: {json.dumps(list(faults))}\n", SCENARIO)


class Calls(RemoteTest):
    def test_values_arrive_as_equal_copies(self):
        self.call("""
            zone = datetime.timezone(datetime.timedelta(hours=2), "east")
            for value in [None, True, -2**63, 2**63, -3**90, 0.5, "é", b"\\0", (1, [2]), {3}, frozenset("a"), bytearray(b"a"), 1j,
                          {"b": 1, "a": {"z": 1, "y": 2}}, {1: 2, (3,): 4}, {"$x": 1}, {}, Order("a", 1), Slotted(1), Point(1, 2),
                          datetime.datetime.now(), datetime.datetime.now(zone), datetime.datetime.now(datetime.timezone.utc),
                          datetime.date.today(), datetime.timedelta(1, 2), uuid.uuid4(), decimal.Decimal("-1.50"), Colour.BLUE,
                          collections.defaultdict(list, a=[1]), collections.deque([1], 5), collections.Counter("aab"), Order,
                          pathlib.PurePath("a/b"), range(3), Noted("a message"), Model(name="a", order=[1]),
                          Access.READ, Access.READ | Access.WRITE, Parsed(1), Parsed("1")]:
                echoed = await shop.echo(value=value)
                assert (echoed, type(echoed), repr(echoed)) == (value, type(value), repr(value)), (value, echoed)
            mine = [1]
            (await shop.keep(mine)).clear(), mine.clear()
            self.note(await shop.keep(2))
            """, """
            import pydantic
            Point, Colour = collections.namedtuple("Point", "x y"), enum.Enum("Colour", "RED BLUE")

            Access = enum.Flag("Access", "READ WRITE")

            @dataclasses.dataclass
            class Parsed:
                source: object

                @classmethod
                def from_text(cls, text):
                    return cls(text)

                def __reduce__(self):
                    return Parsed.from_text if isinstance(self.source, str) else Parsed, (self.source,)

            @dataclasses.dataclass(frozen=True, slots=True)
            class Slotted:
                x: int

            class Model(pydantic.BaseModel):
                name: str
                order: list[int]
            """)
        self.assertEqual(["[[1], 2]"], self.notes())

    def test_exceptions_and_timeouts(self):
        self.call("""
            calls = [*map(shop.fail, ("own", "file", "local")), shop.missing(), self.proxy(1, "other").echo(1),
                     self.proxy(1, timeout=0.05).echo(1)]
            errors = await asyncio.gather(*calls, return_exceptions=True)
            for error in errors:
                self.note(type(error).__name__, str(error)[:18])
            self.note(errors[0].detail, errors[1].filename, "in fail" in str(errors[0].__cause__))
            """)
        self.assertEqual(["Refused refused with 7", "FileNotFoundError [Errno 2] none: 'a", "RemoteError ValueError: <concl",
                          *["RemoteError Host got a remote "] * 2, "TimeoutError shop[0] has not an", "[1] a.txt True"],
                         self.notes("--set", "expect.warnings=[unknown_remote_method]"))
        self.assertIn("the Shop has no such method", (self.folder / "run/verdict.json").read_text())

    def test_an_attribute_is_no_value(self):
        self.call("""
            assert asyncio.iscoroutinefunction(shop.echo)
            for use in (bool, hash, str, list, "{}".format, lambda x: x == 1, lambda x: 1 < x, lambda x: 1 + x, lambda x: x.upper):
                try:
                    use(shop.seen)
                except (TypeError, AttributeError) as error:
                    self.note(str(error).partition(",")[0])
            """)
        self.assertEqual(["`seen` of a proxy is used as a value"] * 9, self.notes())

    def test_gather_cannot_hide_an_assertion_or_a_value_that_cannot_be_sent(self):
        for call, text in (("fail('assertion')", "an invariant"), ("echo(lambda: 1)", "echo() cannot be sent: found a function")):
            self.call(f"await asyncio.gather(shop.{call}, return_exceptions=True)")
            self.assertIn(text, self.failure())

    def test_blocking_code_on_both_sides(self):
        self.call("""
            self.note(self.proxy(1, blocking=True).slow(), round(self.now, 1))

            async def both():
                return await asyncio.gather(shop.slow(), shop.slow(), shop.echo(1))
            self.note(asyncio.run(both()), round(self.now, 1))
            """, main="def", host="def main")
        self.assertEqual(["done 1.0", "['done', 'done', 1] 2.0"], self.notes("--strict"))

    def test_a_plain_method_may_return_a_future(self):
        self.call("self.note(await shop.later())", "Shop.later = lambda self: asyncio.gather(self.echo(1), self.echo(2))")
        self.assertEqual(["[1, 2]"], self.notes())

    def test_async_methods_need_a_loop(self):
        self.call("pass", host="def __init__")
        self.assertIn("Shop.echo() needs an event loop", self.failure())

    def test_the_size_of_a_call_counts(self):
        sent = []
        for size in (0, 50_000):
            self.call(f"await shop.echo(Order('x' * {size}, 1))")
            self.simulate()
            lines = map(json.loads, (self.folder / "run/trace.jsonl").read_text().splitlines()[1:])
            sent.append(sum(line["bytes"] for line in lines if line["event"] == "sent"))
        self.assertEqual(100_000, sent[1] - sent[0])


class Faults(RemoteTest):
    def test_a_fault_selects_calls_by_method(self):
        self.call("self.note(*await asyncio.gather(shop.keep(1), self.proxy(1, timeout=1).echo(1), return_exceptions=True))",
                  faults=[{"link": "loss", "probability": "100%", "when": {"fields": {"method": "echo"}}}])
        self.assertEqual(["[1] shop[0] has not answered within 1 s"], self.notes())

    def test_behaviours_alter_the_values_and_keep_their_types(self):
        def leaf(field, says):
            return {"behaviour": "second_self", "alters": [{"field": field, "says": says}]}

        raises = leaf("value", "next")
        for fault, value, expected in (
                ({"behaviour": "equivocate", "share": "100%"}, "Order('a', 2)", "Order(item='a!', count=2)"),
                ({"behaviour": "equivocate", "share": "100%", "agents": "client"}, "{'b': 2, 'a': 4}", "{'b': 3, 'a': 5}"),
                ({"behaviour": "equivocate", "share": "100%"}, "datetime.date(2000, 1, 1)", "2000-01-02"),
                (raises, "Order('a', 2)", "Order(item='a', count=3)"),
                (leaf("value[0]", "nothing"), "Order('a', 2)", "Order(item='a', count=0)"),
                (leaf("value[1]", "next"), "Order('a', 2)", "Order(item='a!', count=2)"),
                (leaf("value[1]", "next"), "[0.5, 0.5, True]", "[0.5, 1.5, True]"),
                (leaf("value[2]", "next"), "[0.5, 0.5, True]", "[0.5, 0.5, False]"),
                ({"behaviour": "doubles"}, "Order('a', 2)", "Order(item='a', count=4)"),
                (raises, "datetime.time(23)", "the answer of shop[0] to echo() is malformed")):
            with self.subTest(fault=fault, value=value):
                self.call(f"self.note(*await asyncio.gather(shop.echo({value}), return_exceptions=True))", """
                    @conclave.behaviour("doubles")
                    class Doubles(conclave.Behaviour):
                        def on_send(self, receivers, result):
                            self.forward(conclave.replace(result, value=Order(result.value.item, 2 * result.value.count)))
                    """, [{"agents": "shop", **fault}])
                self.assertEqual([expected], self.notes())


class Search(RemoteTest):
    """The honest side validates the class and the count of an order, but not its item."""
    CODE = """
        import contextlib

        def examine(order):
            assert not isinstance(order, Order) or order.count != 2 or order.item == "a", order

        Shop.greet = lambda self: None
        Shop.offer = lambda self: Order("a", 2)
        Shop.take = lambda self, order=None: examine(order)
        """

    def found(self, body, counts):
        """The larger group is the one that may lie."""
        self.call(f"""
            shop = self.proxy(self.group("shop")[0])
            with contextlib.suppress(conclave.RemoteError):
                await shop.greet()
                {body}
            """, self.CODE)
        search = self.conclave("explore", "mine.yaml", "--byzantine=1", "--schedules=30", "--jobs=1", "--set=platform.star.hosts=3",
                               f"--set=agents.{counts}.count=2")
        return self.expect(CHECK_FAILED, search).stdout

    def test_it_alters_one_part_of_a_result(self):
        self.assertIn("Order(item='a!', count=2)", self.found("examine(await shop.offer())", "shop"))

    def test_it_alters_one_part_of_an_argument(self):
        self.assertIn("Order(item='a!', count=2)", self.found("await shop.take(Order('a', 2))", "client"))


class Example(PythonTest):
    def explore(self, *arguments, code=CHECK_FAILED):
        return self.expect(code, self.conclave("explore", EXAMPLE, "--set", "faults=[]", "--jobs", "1", *arguments)).stdout

    def test_it_names_the_liars_without_knowing_the_simulator(self):
        self.assertNotIn("conclave", EXAMPLE.with_suffix(".py").read_text().lower())
        self.assertEqual({"accepted": 2, "liars": "attester[2] attester[5]"},
                         self.run_json(EXAMPLE, "--strict")["outcome"]["approval"])

    @only_in_full
    def test_a_search_finds_the_missing_timeout(self):
        self.assertIn("main_returns: main() of planner", self.explore("--set", "agents.planner.planner.has_timeout=false",
                                                                      "--schedules", "50"))

    @only_in_full
    def test_a_search_finds_a_quorum_that_is_one_too_small(self):
        search = "--byzantine", "2", "--schedules"
        self.assertIn("two plans are accepted", self.explore("--set", "agents.planner.planner.quorum=4", *search, "2000"))
        self.explore(*search, "100", code=OK)


if __name__ == "__main__":
    unittest.main()
