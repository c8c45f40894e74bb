"""Conclave as people have it: installed somewhere, moved elsewhere, and part of a project of their own.

installed_test.py CMAKE BUILD_FOLDER SOURCE_FOLDER
"""

import importlib.util
import json
import os
import pathlib
import re
import shutil
import subprocess
import sys
import tempfile
import unittest

import variants

CMAKE, BUILD, SOURCE = sys.argv[1:4]
SCENARIO = """seed: 3
platform: { file: platforms/wan_5_regions.xml }
agents:
  - { group: replica, count: 4, stack: [pbft] }
  - { group: client, count: 1, stack: [consensus_client], workload: { requests: 3, every: 1s } }
stop_at: 20s
checks: [agreement, { progress: { within: 5s } }]
"""
# With what tests/installed/parts.cpp adds.
WITH_PARTS = """seed: 3
platform: { star: { hosts: 5, latency: 500us } }
agents:
  - { group: replica, count: 4, stack: [reads_aloud, ledger] }
  - { group: client, count: 1, stack: [consensus_client], workload: { requests: 3, every: 10ms } }
faults: [{ behaviour: mumbles, agents: "replica[3]" }, { link: detour }]
swarm: { of: replica, victims: 1, faults: 1..2, draw: [{ behaviour: mumbles, probability: 1%..100% }, { link: detour }] }
stop_at: 20s
promised_checks: false
checks: [letters_read]
"""
AUCTION = """seed: 3
platform: { star: { hosts: 4, latency: 500us } }
agents:
  - group: buyer
    count: 1
    stack: [auctioneer]
    auctioneer: { mechanism: first_comes, tasks: [{ reserve: 60 }] }
    workload: { requests: 3, every: 1s }
  - { group: bidder, count: 3, stack: [bidder] }
stop_at: 20s
checks: [auction_payments, { auction_progress: { done: 100% } }]
"""
SWEEP = """scenario: parts.yaml
parameters: [{ grid: { "faults[0].probability": [10%, 90%] } }]
metrics: { read: outcome.letters.read }
"""
# A project that builds its mutants by default.
PLAIN_PROJECT = """cmake_minimum_required(VERSION 3.24)
project(mine LANGUAGES CXX)
find_package(Conclave REQUIRED)
conclave_program(mine_conclave mine.cpp)
enable_testing()
conclave_mutant(mine_conclave tests/lowest_price_wins.cmake)
"""
HEADERS_PROJECT = """cmake_minimum_required(VERSION 3.24)
project(headers LANGUAGES CXX)
find_package(Conclave REQUIRED)
file(GLOB sources *.cpp)
add_library(headers OBJECT ${sources})
target_link_libraries(headers PRIVATE Conclave::Library)
"""
QUORUM = "byzantine_quorum(n_, options.f.value_or(most_faulty(n_)))"
# Mistakes that show only in another shape of deployment: the scenario, the check that fails, the right code and the wrong code.
MISTAKES = {
    "consensus": {
        "agent_zero_leads": ("other_deployment", "progress", "return view.peers.first;", "return AgentId{0};"),
        "quorum_of_stated_f": ("outsiders", "certificates", QUORUM, f"options.f ? 2 * *options.f + 1 : {QUORUM}"),
        "outsiders_vote": ("outsiders", "certificates", "!view.peers.contains(message.from)", "message.from < view.peers.first")},
    "delivery": {
        "first_receiver_only": ("other_deployment", "delivery_recovery", "Send{send->to,",
                                "Send{Recipients::one(send->to.as_range().first),")},
    "auction": {
        "whole_payment": ("other_deployment", "auction_payments", "tasks[0].reserve", "tasks[0].reserve / 1000000 * 1000000")},
    "hierarchy": {
        "agent_zero_is_foreman": ("other_deployment", "completion", "view.self == view.peers.first", "view.self == AgentId{0}")}}


def call(*command, cwd, code=0, **environment):
    """The output of a command that must end with this code."""
    result = subprocess.run([str(word) for word in command], cwd=cwd, text=True, stdout=subprocess.PIPE,
                            stderr=subprocess.STDOUT, env=os.environ | environment)
    if result.returncode != code:
        raise AssertionError(f"{command} ended with {result.returncode}, not {code}:\n{result.stdout}")
    return result.stdout


def files_below(folder):
    return sorted(file.relative_to(folder).as_posix() for file in folder.rglob("*") if file.is_file())


class Prefix(unittest.TestCase):
    """An installed Conclave that was moved, and an empty folder to be in."""

    @classmethod
    def setUpClass(cls):
        cls.scratch = tempfile.TemporaryDirectory()
        scratch = pathlib.Path(cls.scratch.name)
        call(CMAKE, "--install", BUILD, "--prefix", scratch / "first", cwd=scratch)
        cls.prefix = scratch / "moved"
        (scratch / "first").rename(cls.prefix)
        cls.program = cls.prefix / "bin/conclave"
        cls.home = scratch / "home"
        cls.home.mkdir()

    @classmethod
    def tearDownClass(cls):
        cls.scratch.cleanup()

    def headers(self):
        return files_below(self.prefix / "include/conclave")

    def compile_units(self, units):
        """Each unit is a list of headers, which one source file includes."""
        project = self.home / "headers"
        project.mkdir()
        (project / "CMakeLists.txt").write_text(HEADERS_PROJECT)
        for number, headers in enumerate(units):
            (project / f"unit_{number}.cpp").write_text("".join(f'#include "{header}"\n' for header in headers))
        build(project, self.prefix)


class Installed(Prefix):
    def test_runs_what_the_readme_runs_from_any_folder(self):
        shown = call(self.program, "run", "scenarios/consensus/pbft_4.yaml", cwd=self.home)
        expected = re.search(r"pbft_4.yaml pass (\w{32})", pathlib.Path(SOURCE, "scenarios/consensus/expected.txt").read_text())[1]
        self.assertRegex(shown, rf"fingerprint +{expected}")
        self.assertTrue((self.home / "results/pbft_4-7/verdict.json").exists())

    def test_finds_the_examples_of_the_readme(self):
        examples = re.findall(r"^\$ conclave run (docs/\S+)", pathlib.Path(SOURCE, "README.md").read_text(), re.MULTILINE)
        self.assertTrue(examples)
        call(self.program, "validate", *examples, cwd=self.home)

    def test_has_its_platforms_for_scenarios_of_others(self):
        (self.home / "mine.yaml").write_text(SCENARIO)
        self.assertIn("PASS", call(self.program, "run", "mine.yaml", cwd=self.home))
        (self.home / "typo.yaml").write_text(SCENARIO.replace("wan_5", "wan_6"))
        self.assertIn("cannot find `platforms/wan_6_regions.xml`",
                      call(self.program, "run", "typo.yaml", cwd=self.home, code=2))

    def test_tests_the_shipped_scenarios(self):
        # Each needs further installed files: a table of latencies, and programs.
        self.assertIn(" 0 failed", call(self.program, "test", "scenarios/published/mysticeti_49.yaml", "scenarios/programs",
                                        cwd=self.home))

    def test_does_not_know_where_it_was_built(self):
        for path in [self.program, *(self.prefix / "lib/cmake").rglob("*"), *(self.prefix / "share/man").rglob("*")]:
            if path.is_file():
                self.assertNotIn(SOURCE.encode(), path.read_bytes(), path)

    def test_has_the_manual(self):
        for page in ("README.md", "CHANGELOG.md", "docs/tutorial.md", "docs/pictures/fork.svg", "platforms/README.md"):
            self.assertEqual(pathlib.Path(SOURCE, page).read_bytes(), (self.prefix / "share/doc/conclave" / page).read_bytes())

    def test_has_exactly_the_public_headers_and_they_compile_together(self):
        public = files_below(pathlib.Path(SOURCE, "src/include/conclave"))
        self.assertCountEqual([*public, "core/headers_fit.hpp"], self.headers())
        self.compile_units([public])

    def test_offers_the_api_to_a_program_with_its_own_main(self):
        project = self.home / "api"
        shutil.copytree(pathlib.Path(SOURCE, "tests/installed/api"), project)
        build(project, self.prefix)
        self.assertRegex(call(project / "build/api_test", cwd=self.home), r"test cases: +7 \| +7 passed")
        symbols = call("nm", "--defined-only", "--demangle", self.prefix / "lib/libconclave.a", cwd=self.home)
        self.assertNotRegex(symbols, r"(?m) (main|operator new\(unsigned long\))$")

    def test_brings_the_module_for_python(self):
        module, = self.prefix.glob("lib/python3*/*-packages/conclave_results.py")
        self.assertEqual(pathlib.Path(SOURCE, "analysis/conclave_results.py").read_bytes(), module.read_bytes())

    def test_brings_bytecode_that_stays_valid_when_times_change(self):
        packages = [*self.prefix.glob("lib/python3*/*-packages/conclave"), self.prefix / "share/conclave/src/python/conclave"]
        self.assertEqual(2, len(packages))
        for package in packages:
            for source in (package / "__init__.py", *package.glob("*/*.py")):
                compiled, = (source.parent / "__pycache__").glob(f"{source.stem}.*.pyc")
                self.assertEqual(importlib.util.source_hash(source.read_bytes()), compiled.read_bytes()[8:16], source)

    def test_runs_components_in_python_and_is_found_by_its_package(self):
        packages, = self.prefix.glob("lib/python3*/*-packages")
        call(self.program, "new", "protocol", "in_python", "--python", cwd=self.home)
        script = "import conclave; conclave.run('in_python/scenarios/in_python.yaml').assert_passed()"
        call(sys.executable, "-c", script, cwd=self.home, PYTHONPATH=str(packages), CONCLAVE="", PATH="/no/such/folder")

    def test_completes_command_lines(self):
        script = self.prefix / "share/bash-completion/completions/conclave"

        def completed(*words):
            line = " ".join(f'"{word}"' for word in words)
            return call("bash", "-c", f'. {script}; COMP_WORDS=({self.program} {line}); COMP_CWORD={len(words)}; '
                                      '_conclave; echo "${COMPREPLY[@]}"', cwd=self.home).split()
        self.assertEqual(["swarm", "sweep"], sorted(completed("sw")))
        self.assertEqual(["export"], completed("sweep", "ex"))
        self.assertEqual(["--seed", "--seeds"], completed("run", "scenario.yaml", "--see"))
        self.assertEqual(["csv", "jsonl", "markdown", "latex"], completed("sweep", "export", "--format", ""))
        self.assertIn("pbft", completed("explain", "pb"))
        self.assertEqual([], completed("run", ""))  # a file: the shell's own business


def build(project, prefix):
    call(CMAKE, "-S", project, "-B", project / "build", f"-DCMAKE_PREFIX_PATH={prefix}", cwd=project)
    call(CMAKE, "--build", project / "build", "--parallel", os.cpu_count(), cwd=project)


class Headers(Prefix):
    def test_each_compiles_alone(self):
        self.assertIn("core/protocol.hpp", self.headers())
        self.compile_units([header] for header in self.headers())


class Outside(Prefix):
    """A project that `conclave new` has begun, with the installed library and a component of each kind added."""

    @classmethod
    def setUpClass(cls):
        super().setUpClass()
        call(cls.program, "new", "protocol", "ledger", cwd=cls.home)
        cls.project = cls.home / "ledger"
        shutil.copy(pathlib.Path(SOURCE, "tests/installed/parts.cpp"), cls.project)
        cmake = cls.project / "CMakeLists.txt"
        cmake.write_text(cmake.read_text().replace("ledger.cpp)", "ledger.cpp parts.cpp)"))
        build(cls.project, cls.prefix)
        cls.own = cls.project / "build/ledger_conclave"
        for name, text in (("parts", WITH_PARTS), ("auction", AUCTION), ("sweep", SWEEP)):
            (cls.home / f"{name}.yaml").write_text(text)

    def test_passes_its_own_tests(self):
        said = call("ctest", "--test-dir", "build", "--output-on-failure", cwd=self.project)
        self.assertIn("100% tests passed", said)

    def test_has_everything_and_its_own(self):
        listed = call(self.own, "list", cwd=self.home)
        for name in ("ledger", "pbft", "raft", "vcg", "silent", "agreement", "causal", "reads_aloud", "mumbles", "detour",
                     "letters_read", "letters", "first_comes"):
            self.assertRegex(listed, rf" {name} ")
        self.assertIn("maximum number of requests per slot", call(self.own, "explain", "ledger", cwd=self.home))
        self.assertIn("nobody understands it", call(self.own, "explain", "mumbles", cwd=self.home))
        schema = call(self.own, "schema", cwd=self.home)
        for name in ("ledger", "reads_aloud", "mumbles", "detour", "letters_read"):
            self.assertIn(f'"{name}"', schema)

    def test_runs_each_kind_of_component(self):
        report = json.loads(call(self.own, "run", "parts.yaml", "--json", cwd=self.home))
        self.assertEqual(["pass"], [check["verdict"] for check in report["checks"]])
        self.assertGreater(report["outcome"]["letters"]["read"], 0)
        self.assertIn("letter_read", (self.home / "results/parts-3/trace.jsonl").read_text())
        self.assertRegex(call(self.own, "run", "auction.yaml", cwd=self.home), "auctioned tasks +3 of 3 ")

    def test_searches_and_measures_with_them(self):
        call(self.own, "sweep", "run", "sweep.yaml", cwd=self.home)
        table = call(self.own, "sweep", "export", "sweep.yaml", "--wide", cwd=self.home).splitlines()
        self.assertEqual(3, len(table), table)
        self.assertIn("read", table[0])
        self.assertIn("20 passed, 0 failed", call(self.own, "swarm", "parts.yaml", "--seeds", "20", cwd=self.home))
        explore = ("explore", "ledger/scenarios/ledger.yaml", "--schedules", "300", "--method", "single")
        self.assertIn("kinds: [ledger_proposal]", call(self.own, *explore, cwd=self.home, code=1))  # none is sent twice
        call(self.own, *explore, "--reliable", "--liars", "0", cwd=self.home)

    def test_says_so_when_headers_and_library_differ(self):
        fit = self.prefix / "include/conclave/core/headers_fit.hpp"
        kept = fit.read_text()
        try:
            fit.write_text(re.sub(r"\((\w{12})\)", "(000000000000)", kept))
            call(CMAKE, "--build", self.project / "build", "--target", "ledger_conclave", cwd=self.home)
            said = call(self.own, "list", cwd=self.home, code=2)
            self.assertRegex(said, r"ledger/\S+\.(cpp|cxx) was compiled against the headers of Conclave .*000000000000")
        finally:
            fit.write_text(kept)
            call(CMAKE, "--build", self.project / "build", "--target", "ledger_conclave", cwd=self.home)


class Begun(Prefix):
    def begin(self, family):
        call(self.program, "new", "protocol", "mine", "--family", family, cwd=self.home)
        self.addCleanup(shutil.rmtree, self.home / "mine")
        return self.home / "mine"

    def check_family(self, family):
        """The project passes its tests, also with a further mutant for each mistake."""
        project = self.begin(family)
        for name, (scenario, checker, right, wrong) in MISTAKES[family].items():
            (project / f"tests/{name}.cmake").write_text(
                f"set(source mine.cpp)\nreplace([=[{right}]=] [=[{wrong}]=])\n"
                f"set(scenario scenarios/{scenario}.yaml)\nset(checker {checker})\n")
        build(project, self.prefix)
        self.assertEqual([], list(project.glob("build/mine_conclave_*")))
        said = call("ctest", "--test-dir", "build", "--output-on-failure", cwd=project)
        self.assertRegex(said, f"100% tests passed.* out of {3 + 2 * len(MISTAKES[family])}")

    def test_consensus(self):
        self.check_family("consensus")

    def test_delivery(self):
        self.check_family("delivery")

    def test_auction(self):
        self.check_family("auction")

    def test_hierarchy(self):
        self.check_family("hierarchy")

    def test_the_default_build_of_a_plain_project_makes_its_mutants(self):
        project = self.begin("auction")
        (project / "CMakeLists.txt").write_text(PLAIN_PROJECT)
        build(project, self.prefix)
        call("build/mine_conclave_lowest_price_wins", "run", "scenarios/mine.yaml", "--cause-runs=0", cwd=project, code=1)
        self.assertIn("Total Tests: 1", call("ctest", "--test-dir", "build", "--show-only", cwd=project))

    def test_a_program_names_the_libraries_that_conclave_names_first(self):
        def first_library(program):
            return re.search(r"NEEDED +(\S+)", call("objdump", "-p", program, cwd=self.home))[1]
        if not first_library(self.program).startswith("libns3"):
            return  # this SimGrid has no ns-3, so the order does not matter
        project = self.begin("auction")
        build(project, self.prefix)
        self.assertEqual(first_library(self.program), first_library(project / "build/mine_conclave"))

    def test_a_project_keeps_the_linker_that_it_chooses(self):
        project = self.begin("auction")
        call(CMAKE, "-B", "build", "-G", "Unix Makefiles", f"-DCMAKE_PREFIX_PATH={self.prefix}", cwd=project)
        link = project / "build/CMakeFiles/mine_conclave.dir/link.txt"
        faster = [name for name in ("mold", "gold") if shutil.which(f"ld.{name}")]
        self.assertEqual(faster[:1], re.findall(r"-fuse-ld=(\w+)", link.read_text()))
        call(CMAKE, "-B", "build", "-DCMAKE_EXE_LINKER_FLAGS=-fuse-ld=bfd", cwd=project)
        self.assertEqual(["bfd"], re.findall(r"-fuse-ld=(\w+)", link.read_text()))

    def test_variants_of_shipped_components_are_checked_like_their_originals(self):
        call(self.program, "new", "protocol", "study", cwd=self.home)
        project = self.home / "study"
        (self.home / "conclave").symlink_to(SOURCE)
        variants.create(self.program, project)
        with open(project / "CMakeLists.txt", "a") as cmake:
            cmake.write(variants.QUICK_BUILD)
        call(CMAKE, "-B", "build", f"-DCMAKE_PREFIX_PATH={self.prefix}", cwd=project)
        call(CMAKE, "--build", "build", "--target", "study_conclave", "--parallel", os.cpu_count(), cwd=project)
        variants.compare(self, project / "build/study_conclave", project)


if __name__ == "__main__":
    unittest.main(argv=[sys.argv[0], *sys.argv[4:]])
