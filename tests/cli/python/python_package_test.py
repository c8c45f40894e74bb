"""`import conclave` in scripts and tests, the package as pip installs it, and `conclave new --python`."""

import os
import re
import shutil
import subprocess
import sys
import unittest

from python_support import PythonTest
from sizes import in_both_sizes, only_in_full, sample
from support import OK, PBFT_4, PROJECT, shorten_searches

sys.path.insert(0, str(PROJECT / "src/python"))
import conclave  # noqa: E402

EXAMPLES = PROJECT / "scenarios/python"


class Commands(PythonTest):
    def setUp(self):
        super().setUp()
        self.addCleanup(os.chdir, os.getcwd())
        os.chdir(self.folder)

    def test_run(self):
        run = conclave.run(EXAMPLES / "attestations.yaml", seed=3, set={"agents.coordinator.coordinator.rounds": 2})
        run.assert_passed()
        self.assertEqual([1, 2], [event["round"] for event in run.events("attestations_concluded")])
        self.assertEqual(4, run.frame("attestations_reported").groupby("problem").size()["inconsistent"])
        self.assertEqual(2, run.outcome["attestations"]["invalid"])
        folder = run.folder
        del run
        self.assertFalse(folder.exists())

    def test_events_of_a_kind_are_those_among_all_events(self):
        run = conclave.run(PBFT_4)
        everything = run.events()
        self.assertEqual(sum(line["event"] == "emitted" for line in run.trace() if "event" in line), len(everything))
        for kind in {event["name"] for event in everything} | {"prepare", "emitted", "ünknown"}:
            self.assertEqual([event for event in everything if event["name"] == kind], run.events(kind))

    def test_tables_need_no_trace(self):
        run = conclave.run(PBFT_4, trace=False, tables=True, set={"agents.client.workload.requests": 6})
        self.assertEqual(run.json["work_timing"]["requests"]["latency_ns"]["max"], run.work("requests")["latency_ns"].max())
        self.assertEqual([1, 2, 3, 4, 5, 6], list(run.table("outcome.consensus.rounds")["round_id"]))
        with self.assertRaisesRegex(KeyError, "the run has requests"):
            run.work("orders")

    def test_failures_and_errors(self):
        self.define("class Mine(Base):\n    def on_start(self): 1 / 0")
        scenario = {"seed": 1, "python": [self.folder / "mine.py"], "platform": {"star": {"hosts": 1}}, "stop_at": "1s",
                    "agents": [{"group": "peer", "count": 1, "stack": ["mine"]}]}
        self.assertFalse(conclave.run(scenario).check("no_exceptions").passed)
        with self.assertRaisesRegex(AssertionError, r"(?s)ZeroDivisionError.*reproduce: conclave run --seed=4 -- mine.yaml"):
            conclave.run("mine.yaml", seed=4).assert_passed()
        with self.assertRaisesRegex(conclave.ScenarioError, "did you mean `stop_at`"):
            conclave.run(PBFT_4, set={"stop_t": "1s"})
        with self.assertRaisesRegex(AssertionError, "2 of 2 runs have failed"):
            conclave.sweep({"scenario": "mine.yaml", "repetitions": 2, "parameters": [{"grid": {"stop_at": ["1s"]}}]},
                           jobs=1).assert_passed()

    def test_sweep(self):
        design = {"scenario": EXAMPLES / "attestations.yaml", "parameters": [{"grid": {"agents.witness.count": range(12, 14)}}],
                  "repetitions": 2, "metrics": {"certified": "outcome.attestations.certified"}}
        sweep = conclave.sweep(design, jobs=1)
        sweep.assert_passed()
        fewer, enough = conclave.mean_ci(sweep.frame(), ["count"], "certified")["mean"]
        self.assertLess(fewer, enough)
        self.assertEqual(([fewer, enough], []), (list(sweep.summary()["estimate"]), sweep.limits()))
        self.assertLessEqual({"run", "sweep", "mean_ci"}, set(dir(conclave)))
        self.assertEqual(sweep.runs, conclave.sweep(design, jobs=1).runs)

    def test_explore(self):
        conclave.explore(PBFT_4, schedules=20, jobs=1).assert_passed()
        self.define("""
            class Mine(Base):
                async def main(self):
                    self.broadcast(Noted(""))
                    for _ in range(2):
                        await asyncio.wait_for(self.receive(), 1)
            """)
        found = conclave.explore("mine.yaml", schedules=200, jobs=1).counterexample
        self.assertIn("TimeoutError", found.detail)
        self.assertFalse(conclave.run(found.scenario).passed)

    def test_a_scenario_can_be_a_dict_everywhere(self):
        self.define("""
            class Mine(Base):
                async def main(self):
                    self.broadcast(Noted(""))
                    await asyncio.wait_for(self.receive(), 1)
            """)
        scenario = {"seed": 1, "python": ["mine.py"], "platform": {"star": {"hosts": 2}}, "stop_at": "2s",
                    "agents": [{"group": "peer", "count": 2, "stack": ["mine"]}]}
        found = conclave.explore(scenario, schedules=200, jobs=1).counterexample
        self.assertIn("TimeoutError", conclave.run(found.scenario).check("no_exceptions").detail)
        self.assertEqual(["mine.py", "mine.yaml", "results"], sorted(os.listdir()))
        with self.assertRaisesRegex(conclave.ScenarioError, "did you mean `stop_at`"):
            conclave.explore({**scenario, "stop_t": "1s"})
        self.assertEqual(["mine.py", "mine.yaml", "results"], sorted(os.listdir()))

        first = conclave.sweep({"scenario": scenario, "repetitions": 2}, jobs=1)
        self.assertEqual(conclave.run(scenario).fingerprint, first.runs[0]["fingerprint"])
        self.assertEqual(first, conclave.sweep({"scenario": scenario, "repetitions": 2}, jobs=1))
        alone = {**scenario, "agents": [{"group": "peer", "count": 1, "stack": ["mine"]}]}
        both = conclave.sweep({"scenario": [scenario, alone], "repetitions": 1}, db="both.sqlite", jobs=1)
        self.assertEqual(["pass", "fail"], [run["verdict"] for run in both.runs])

    def test_components_can_be_imported_outside_the_simulator(self):
        self.addCleanup(sys.path.remove, str(EXAMPLES))
        sys.path.insert(0, str(EXAMPLES))
        import attestations
        self.assertNotEqual(attestations.Reported(1, 2, 3), attestations.Concluded(1, 2, 3))
        with self.assertRaisesRegex(RuntimeError, "needs a running simulation"):
            attestations.Witness().send(1, attestations.Document(1, {}))


class Projects(PythonTest):
    @in_both_sizes
    def test_every_family_has_a_working_project(self):
        for family in sample(("delivery", "consensus", "auction", "hierarchy"), 4):
            with self.subTest(family):
                name = f"my_{family}"
                self.expect(OK, self.conclave("new", "protocol", name, "--python", "--family", family))
                shorten_searches(self.folder / name)
                self.expect(OK, self.conclave("test", "scenarios", "--jobs", 1, cwd=self.folder / name))
        tests = "import test_my_delivery as tests; [test() for name, test in vars(tests).items() if name.startswith('test_')]"

        def run_tests():
            return subprocess.run([sys.executable, "-c", tests], cwd=self.folder / "my_delivery", capture_output=True, text=True,
                                  env={**os.environ, "PYTHONPATH": str(PROJECT / "src/python")})
        self.write("my_delivery/scenarios/no_quorum.yaml", """\
agents: [{ group: replica, count: 4, stack: [pbft] }, { group: client, stack: [consensus_client], workload: { requests: 1 } }]
faults: [{ behaviour: silent, agents: "replica[2..3]" }]
expect: { verdict: fail, because: there is no quorum, checks: { progress: fail } }
""")
        self.expect(OK, run_tests())
        self.write("my_delivery/scenarios/any_name.yaml", """\
agents: [{ group: peer, count: 2, stack: [fifo, traffic], workload: { requests: 2 } }]
checks: [conservation]
explore: { schedules: 30, lossy: true }
""")
        self.assertRegex(run_tests().stderr, "(?s)AssertionError.*the search violates `conservation`")

    def test_pip_keeps_the_program_behind_a_shim(self):
        self.write("shims/conclave", '#!/bin/sh\nexec pyenv exec conclave "$@"\n').chmod(0o755)
        self.write(f"user/lib/python3.{sys.version_info.minor}/site-packages/conclave/_prefix/bin/conclave", "")
        self.write("source/pyproject.toml", '[project]\nname = "conclave"\nversion = "1"\n')
        shims, binary = self.folder / "shims", os.path.dirname(os.environ["CONCLAVE"])
        for hook, folder, is_refused in (("wheel", shims, True), ("wheel", binary, False), ("editable", shims, True),
                                         ("editable", binary, False)):
            built = subprocess.run([sys.executable, "-B", "-c", f"import pip_backend; pip_backend.build_{hook}('..')"],
                                   cwd=self.folder / "source", capture_output=True, text=True,
                                   env={"PATH": folder, "PYTHONPATH": PROJECT / "src/packaging/wheel",
                                        "PYTHONUSERBASE": self.folder / "user"})
            self.assertEqual((is_refused, is_refused), (built.returncode != 0, "would remove" in built.stderr), built.stderr)

    @only_in_full
    def test_pip_installs_the_package_from_git(self):
        for name in ("src/python/conclave", "src/packaging/wheel", "analysis"):
            shutil.copytree(PROJECT / name, self.folder / "clone" / name)
        for name in ("pyproject.toml", "README.md"):
            shutil.copy(PROJECT / name, self.folder / "clone")
        subprocess.run("git init -q && git add . && git -c user.name=a -c user.email=a@b commit -qm a", shell=True, check=True,
                       cwd=self.folder / "clone")
        documented, = re.findall(r'pip install --no-cache-dir "(.*)"', (PROJECT / "docs/installing.md").read_text())
        requirement = documented.replace("/path/to/conclave", f"{self.folder}/clone")
        subprocess.run([sys.executable, "-m", "pip", "install", "-q", "--no-index", "--no-build-isolation", "--target", "packages",
                        "--no-deps", requirement], cwd=self.folder, check=True, capture_output=True)
        self.assertTrue((self.folder / "packages/conclave/py.typed").exists())
        version = self.expect(OK, self.conclave("--version")).stdout.split()[1]
        self.assertTrue((self.folder / f"packages/conclave-{version}.dist-info").exists())

        def script(code, **environment):
            return subprocess.run([sys.executable, "-c", code], cwd=self.folder, capture_output=True, text=True,
                                  env={"PYTHONPATH": "packages", **environment})
        uses = ("import conclave, conclave_results; assert conclave.load_run is conclave_results.load_run; "
                "print(conclave.run('scenarios/python/attestations.yaml').fingerprint)")
        self.assertRegex(self.expect(OK, script(uses, PATH=os.path.dirname(os.environ["CONCLAVE"]))).stdout, r"^\w{32}$")
        self.assertRegex(script(uses, PATH="/no/such/folder").stderr, re.escape("run `make install`"))


if __name__ == "__main__":
    unittest.main()
