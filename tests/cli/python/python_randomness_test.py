"""Every source of randomness follows the seed, and a sweep's identity covers the installed packages."""

import json
import random
import sys
import unittest

import numpy

from python_support import PythonTest
from support import OK

IMPORTS = "import copy, os, random, secrets, uuid\nimport networkx, numpy, scipy.stats\nimport installed\n"
INSTALLED = """\
import random
import numpy

class Holder:
    plain = random.Random()

generator, legacy = numpy.random.default_rng(), numpy.random.RandomState()
seeded = random.Random(), numpy.random.default_rng(5), numpy.random.RandomState(5)
seeded[0].seed(5)
random.seed(5)
numpy.random.seed(5)
"""
# Each is evaluated while the module is imported, and in a step of each agent.
SOURCES = [
    "random.random()", "random.gauss(0, 1)", "random.getrandbits(70)", "random.Random().random()",
    "random.SystemRandom().random()", "secrets.token_hex()", "os.urandom(8)", "os.getrandom(8)", "uuid.uuid1()", "uuid.uuid4()",
    *(["uuid.uuid6()", "uuid.uuid7()"] if sys.version_info >= (3, 14) else []),
    "numpy.random.rand()", "numpy.random.normal()", "numpy.random.sample()", "numpy.random.default_rng().random()",
    "numpy.random.RandomState().rand()", "numpy.random.SeedSequence().entropy",
    "scipy.stats.expon.rvs()", "scipy.stats.norm(1, 2).rvs()", "copy.deepcopy(scipy.stats.norm()).rvs()",
    "scipy.stats.nchypergeom_fisher.rvs(2000, 900, 700, 2, size=8)", "scipy.stats.qmc.Halton(1).random(1)",
    "networkx.gnp_random_graph(12, 0.3).edges", "networkx.random_layout([0])",
    "installed.Holder.plain.random()", "installed.generator.random()", "installed.legacy.normal()",
]
# Each is created while the module is imported, and used in a step.
GENERATORS = {"random.Random()": "random", "numpy.random.default_rng()": "random", "numpy.random.RandomState()": "normal",
              "scipy.stats.expon()": "rvs"}


class WithPackages(PythonTest):
    def setUp(self):
        super().setUp()
        self.environment = {"PYTHONPATH": str(self.folder / "site-packages")}

    def sweep(self, design):
        self.write("sweep.yaml", f"scenario: mine.yaml\n{design}\n")
        return self.expect(OK, self.conclave("sweep", "run", "sweep.yaml", "--jobs", 1, environment=self.environment)).stdout


class Sources(WithPackages):
    def test_each_source_is_equal_for_equal_seeds_and_differs_for_others(self):
        self.write("site-packages/installed.py", INSTALLED)
        self.define(IMPORTS + f"""
AT_IMPORT = {{source: eval(source) for source in {SOURCES!r}}}
GENERATORS = {{source: getattr(eval(source), method) for source, method in {GENERATORS!r}.items()}}

class Mine(Base):
    def on_start(self):
        for source in AT_IMPORT:
            self.note(source, "in agent", self.id, "=", eval(source))
        for source, draw in GENERATORS.items():
            self.note(source, "of the module in agent", self.id, "=", draw())
        if self.id == 0:
            for source, value in AT_IMPORT.items():
                self.note(source, "at import =", value)
""")
        first, again, other = (dict(note.split(" = ") for note in self.notes("--seed", seed, environment=self.environment))
                               for seed in (1, 1, 2))
        self.assertEqual(4 * len(SOURCES) + 3 * len(GENERATORS), len(first))
        for source, value in first.items():
            with self.subTest(source):
                self.assertEqual(value, again[source])
                self.assertNotEqual(value, other[source])
                if source.endswith("agent 0"):
                    self.assertNotEqual(value, first[source.replace("agent 0", "agent 1")])

    def test_a_run_of_a_sweep_equals_the_run_alone(self):
        self.write("site-packages/installed.py", INSTALLED)
        self.write("site-packages/late.py", "import random\ngenerator = random.Random()\n")
        self.define("""
            import installed, random
            TABLE = [random.random(), installed.legacy.normal()]

            class Mine(Base):
                def on_start(self):
                    import late
                    self.note(TABLE, installed.legacy.normal(), late.generator.random())
            """)
        self.sweep("repetitions: 2")
        rows = self.conclave("sweep", "export", "results/sweep.sqlite", "--format", "jsonl").stdout.splitlines()
        self.assertEqual(2, len(rows))
        drawn = []
        for run in map(json.loads, rows):
            self.assertEqual(run["fingerprint"], self.simulate("--seed", run["seed"], environment=self.environment)["fingerprint"])
            drawn += self.emitted("noted")[0]["record"]["text"].split()
        self.assertEqual(8, len(set(drawn)))

    def test_explored_schedules_begin_with_the_same_generators(self):
        self.write("site-packages/installed.py", INSTALLED + "seen = set()\n")
        self.define("""
            import installed

            class Mine(Base):
                def on_start(self):
                    self.broadcast(Noted(""))
                    installed.seen.add((installed.legacy.normal(), installed.generator.random(), installed.Holder.plain.random()))
                    assert len(installed.seen) <= 3
            """)
        self.expect(OK, self.conclave("explore", "mine.yaml", "--schedules", 5, "--jobs", 1, "--set", "executor=exact",
                                      "--byzantine", 0, "--set", "expect.warnings=[shared_variable]",
                                      environment=self.environment))

    def test_draws_of_installed_modules_at_import_are_noted(self):
        draws = ("random.random()", "random.choice([1, 2])", "numpy.random.rand()", "(own := random.Random()).random()",
                 "(own := numpy.random.default_rng()).random()")
        for number, draw in enumerate(draws):
            self.write(f"site-packages/table{number}.py", f"import numpy, random\nVALUE = {draw}\n")
        self.write("site-packages/installed.py", INSTALLED + "VALUE = random.random(), numpy.random.rand()\n")
        self.define(IMPORTS + "import table0, table1, table2, table3, table4\nclass Mine(Base):\n    def on_start(self): pass")
        notes = self.simulate(environment=self.environment)["warnings"]
        self.assertEqual([f"table{number}" for number in range(5)], [note.split("`")[1] for note in notes if "every seed" in note])

    def test_a_mechanism_follows_the_seed(self):
        self.define("""
            import random

            @conclave.auction.mechanism("lottery")
            class Lottery(conclave.auction.Mechanism):
                def settle(self, tasks, bids):
                    print(random.random())
                    return []
            """)
        said = [self.conclave("run", "scenarios/python/learning_first_price.yaml", "--no-trace", "--seed", seed, "--set",
                              f"python=[learning_bidders.py, {self.folder}/mine.py]", "--set",
                              "agents.auctioneer.auctioneer.mechanism=lottery").stderr for seed in (1, 1, 2)]
        first, again, other = (float(each.split()[0]) for each in said)
        self.assertEqual(first, again)
        self.assertNotEqual(first, other)


class ExplicitSeeds(WithPackages):
    def test_a_seed_at_import_fixes_the_rest_of_the_import(self):
        self.write("site-packages/installed.py", INSTALLED)
        self.define("""
            import numpy, random
            random.seed(42)
            numpy.random.seed(42)
            import installed
            TABLE = random.random(), random.gauss(0, 1), random.randrange(10**9), numpy.random.rand()

            class Mine(Base):
                def on_start(self):
                    self.note(*TABLE, *(each.random() for each in installed.seeded))
                    self.note(random.random())
                    self.note(numpy.random.rand())
            """)
        plain = random.Random(42)
        expected = (plain.random(), plain.gauss(0, 1), plain.randrange(10**9), numpy.random.RandomState(42).rand(),
                    random.Random(5).random(), numpy.random.default_rng(5).random(), numpy.random.RandomState(5).random())
        first, other = (self.notes("--seed", seed, "--strict", agent=0, environment=self.environment) for seed in (1, 2))
        self.assertEqual([" ".join(map(str, expected))] * 2, [first[0], other[0]])
        self.assertEqual(4, len({*first[1:], *other[1:]}))

    def test_a_seed_during_the_run_fixes_the_numbers_of_that_agent(self):
        self.define("""
            import numpy, random

            class Mine(Base):
                def on_start(self):
                    if self.id == 0:
                        random.seed("alice")
                        numpy.random.seed(7)
                    self.set_timer(1, 0.1)

                def on_timer(self, key):
                    self.note(random.random(), random.randrange(1000), random.gauss(0, 1), numpy.random.rand())
                    random.seed()
                    self.note(random.random())
            """)
        plain = random.Random("alice")
        expected = (plain.random(), plain.randrange(1000), plain.gauss(0, 1), numpy.random.RandomState(7).rand())
        first, other = (self.notes("--seed", seed, "--strict", agent=0) for seed in (1, 2))
        self.assertEqual([" ".join(map(str, expected))] * 2, [first[0], other[0]])
        self.assertNotEqual(first[1], other[1])
        self.assertNotEqual(*(self.notes("--seed", seed, agent=1)[0] for seed in (1, 2)))

    def test_a_saved_state_repeats_its_numbers(self):
        self.define("""
            import numpy, random

            class Mine(Base):
                def on_start(self):
                    states = random.getstate(), numpy.random.get_state()
                    for _ in range(2):
                        self.note(random.random(), numpy.random.rand(), numpy.random.rand())
                        random.setstate(states[0])
                        numpy.random.set_state(states[1])
            """)
        first, again = self.notes(agent=0)
        self.assertEqual(first, again)
        self.assertNotEqual(first, self.notes(agent=1)[0])


class Packages(WithPackages):
    def install(self, name, version, listing):
        self.write(f"site-packages/{name}.dist-info/METADATA", f"Metadata-Version: 2.1\nName: {name}\nVersion: {version}\n")
        for file, text in listing.items():
            self.write(f"site-packages/{name}.dist-info/{file}", text)

    def test_a_sweep_is_repeated_after_an_upgrade_of_a_package_that_it_uses(self):
        used = {"with_files": {"RECORD": "first/__init__.py,,\n"}, "with_names": {"top_level.txt": "second\n"}, "third": {},
                "imported_late": {"RECORD": "fourth.py,,\n"}}
        for module in ("first/__init__", "second", "third", "fourth", "unused"):
            self.write(f"site-packages/{module}.py", "")
        for name, listing in {**used, "unused": {}}.items():
            self.install(name, "1.0", listing)
        self.define("import first, second, third\nclass Mine(Base):\n    def on_start(self):\n        import fourth")
        self.assertIn("1 run done", self.sweep("repetitions: 1"))
        self.install("unused", "2.0", {})
        self.assertIn("0 runs done", self.sweep("repetitions: 1"))
        for name, listing in used.items():
            with self.subTest(name):
                self.install(name, "2.0", listing)
                self.assertIn("1 run done", self.sweep("repetitions: 1"))

    def test_an_interpreter_without_a_usable_shared_library(self):
        self.define("class Mine(Base): pass")
        library = self.folder / "libpython3.12.so.1.0"
        interpreter = self.write("python", f"#!/bin/sh\nprintf '%s\\n' $0 3.12 True {library}\n")
        interpreter.chmod(0o755)

        def said():
            return self.conclave("validate", "mine.yaml", environment={"CONCLAVE_PYTHON": str(interpreter)}).stderr
        self.assertRegex(said(), r"(?s)has no shared library.*libpython3.12;.*conda-forge.*--enable-shared")
        library.write_text("damaged")
        self.assertRegex(said(), r"cannot load the shared library of .*libpython3.12.so.1.0: file too short")


if __name__ == "__main__":
    unittest.main()
