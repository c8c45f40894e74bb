"""The shipped GitHub workflows, from the step at which Conclave is installed."""

import filecmp
import os
import pathlib
import re
import subprocess
import sys
import tempfile
import unittest

import yaml
from sizes import FULL, in_both_sizes, sample
from support import CHECK_FAILED, OK, PROGRAM, PROJECT, SMALL, CliTest, clean_environment, shorten_searches

WORKFLOWS = [yaml.safe_load(file.read_text())
             for file in (PROJECT / "docs/ci/github.yml", *(PROJECT / "docs/templates").rglob("test.yml"))]


def git(*arguments):
    return subprocess.run(["git", *arguments], cwd=PROJECT, capture_output=True, text=True, check=True).stdout.strip()


def version_of(commit):
    return re.search(r'^version = "(.*)"', git("show", f"{commit}:pyproject.toml"), re.MULTILINE)[1]


class Workflows(CliTest):
    def step(self, name, workflow=WORKFLOWS[0], folder="."):
        script = next(step["run"] for step in workflow["jobs"]["test"]["steps"] if step.get("name", "").startswith(name))
        path = f"{pathlib.Path(PROGRAM).parent}:{pathlib.Path(sys.executable).parent}:{os.environ['PATH']}"
        return subprocess.run(["sh", "-e", "-c", script], cwd=self.folder / folder, capture_output=True, text=True,
                              env=clean_environment({"CI": "true", "GITHUB_ACTIONS": "true", "GITHUB_RUN_NUMBER": "7", "PATH": path,
                                                     "PYTHONPATH": str(PROJECT / "src/python")}))

    def fetched(self, workflow):
        """The commit that the workflow's own git commands check out from this repository."""
        script = workflow["jobs"]["test"]["steps"][2]["run"].replace("/tmp/conclave", tempfile.mkdtemp(dir=self.folder))
        commands = [line for line in script.splitlines() if line.startswith("git ")] + ["git rev-parse HEAD"]
        environment = clean_environment({**workflow["env"], "CONCLAVE_REPOSITORY": f"file://{PROJECT}"})
        done = subprocess.run(["sh", "-e", "-c", "\n".join(commands)], capture_output=True, text=True, env=environment)
        return self.expect(OK, done).stdout.strip()

    def test_the_shipped_ones_fetch_one_commit(self):
        self.assertEqual({self.fetched(WORKFLOWS[0])}, {workflow["env"]["CONCLAVE_VERSION"] for workflow in WORKFLOWS})

    def test_each_is_strict(self):
        for workflow in WORKFLOWS:
            self.assertRegex(str(workflow["jobs"]), r"conclave test \S+ --strict")

    def test_the_pinned_commit_has_the_sources_of_its_release(self):
        """A commit cannot name itself, so the last commit of a release pins an earlier one with the same sources."""
        newest = re.search(r"^NEWEST_RELEASE := (\w+)", (PROJECT / "Makefile").read_text(), re.MULTILINE)[1]
        releases = {version_of("HEAD"): "HEAD", version_of(newest): newest}
        pinned = WORKFLOWS[0]["env"]["CONCLAVE_VERSION"]

        self.assertIn(version_of(pinned), releases)
        self.assertEqual("", git("diff", "--name-only", pinned, releases[version_of(pinned)], "--", "src"),
                         "move the workflows' pin, or set the Makefile's NEWEST_RELEASE if this version has been released")

    @in_both_sizes
    def test_a_generated_project_passes_its_steps_until_it_has_a_new_warning(self):
        for family in sample(("delivery", "consensus", "auction", "hierarchy"), 4):
            with self.subTest(family):
                name = f"my_{family}"
                self.expect(OK, self.conclave("new", "protocol", name, "--python", "--family", family))
                shorten_searches(self.folder / name)
                workflow = yaml.safe_load((self.folder / name / ".github/workflows/test.yml").read_text())
                self.expect(OK, self.step("Scenarios", workflow, name))
                self.expect(OK, self.step("Tests", workflow, name))
                self.write(f"{name}/scenarios/idle.yaml", SMALL + "faults: [{ link: loss, kinds: [new_view] }]\nexpect: {}\n")
                self.assertIn("[idle_link_fault]", self.expect(CHECK_FAILED, self.step("Scenarios", workflow, name)).stderr)
                self.expect(OK, self.step("Reports", workflow, name))
                self.assertTrue((self.folder / name / "results/scenarios_idle.yaml.html").exists())

    def test_the_shipped_one_passes_in_the_folder_of_the_tutorial(self):
        page = (PROJECT / "docs/tutorial.md").read_text()
        for name, text in re.findall(r"<!-- file: (\S+yaml) -->\n```yaml\n(.*?)```", page, re.DOTALL):
            self.write(name, text)
        self.expect(OK, self.conclave("test", "--update", "."))
        self.expect(OK, self.step("Scenarios"))
        self.expect(OK, self.step("Search"))

    @in_both_sizes
    def test_a_new_project_fetches_the_commit_of_this_build(self):
        head = git("rev-parse", "HEAD")
        for name, *flags in (["compiled"], ["interpreted", "--python"]):
            self.expect(OK, self.conclave("new", "protocol", name, *flags))
            workflow = yaml.safe_load((self.folder / name / ".github/workflows/test.yml").read_text())
            self.assertEqual(head, self.fetched(workflow) if FULL else workflow["env"]["CONCLAVE_VERSION"])

    def test_each_caches_what_it_builds(self):
        self.assertEqual(3, len(WORKFLOWS))
        for workflow in WORKFLOWS:
            _, restore, build, save, install = workflow["jobs"]["test"]["steps"][:5]
            self.assertIn("env.CONCLAVE_VERSION", restore["with"]["key"])
            for text in (build["run"], save["with"]["path"], install["run"]):
                self.assertIn(restore["with"]["path"], text)
            target = re.search(r"^make (\w+)", build["run"], re.MULTILINE)[1]
            self.assertIn(f"\n{target}: build", (PROJECT / "Makefile").read_text())

    def test_a_changed_scenario_fails_and_gets_a_report(self):
        self.write("my scenarios/a.yaml")
        self.expect(OK, self.conclave("test", "--update", "."))
        self.expect(OK, self.step("Scenarios"))
        self.assertIn('tests="1" failures="0"', (self.folder / "results/scenarios.xml").read_text())
        self.write("my scenarios/a.yaml", SMALL.replace("500us", "400us"))
        self.assertRegex(self.expect(CHECK_FAILED, self.step("Scenarios")).stderr, "::error file=.*my scenarios/a.yaml")
        self.expect(OK, self.step("Reports"))
        self.assertTrue((self.folder / "results/my scenarios_a.yaml.html").exists())

    def test_the_nightly_step_reports_the_seed_that_fails(self):
        for workflow in WORKFLOWS:
            self.assertIn("schedule", workflow[True])  # YAML 1.1 reads the key `on` as a boolean
        self.write("s.yaml", SMALL + "expect: { values: { seed: ..7041 } }\n")
        self.expect(OK, self.step("Scenarios"))
        self.assertIn("first with seed 7042", self.expect(CHECK_FAILED, self.step("Fresh seeds")).stderr)
        self.expect(OK, self.step("Reports"))
        self.expect(OK, self.conclave("report", "./s.yaml", "--seed", 7042, "-o", "wanted.html"))
        self.assertTrue(filecmp.cmp(self.folder / "wanted.html", self.folder / "results/s.yaml.html", shallow=False))

    def test_a_failed_search_of_a_test_draws_its_counterexample(self):
        self.write("s.yaml", SMALL + "explore: { schedules: 40, crashes: { replica: 4 }, method: crashes }\n")
        self.expect(CHECK_FAILED, self.step("Scenarios"))
        self.expect(OK, self.step("Reports"))
        self.assertEqual(["results_found_s.yaml.html"], [page.name for page in self.folder.glob("results/*.html")])

    def test_the_pytest_of_a_project_selects_the_scenarios_of_the_command(self):
        self.expect(OK, self.conclave("new", "protocol", "mine", "--python", "--family", "delivery"))
        (self.folder / "mine/scenarios/search.yaml").unlink()
        self.write("mine/scenarios/parts/near.yaml", "network: { header: 60B }\n")
        self.write("mine/scenarios/other.yaml", "include: [mine.yaml, parts/near.yaml]\n")
        self.expect(OK, self.conclave("new", "sweep", "mine.yaml", cwd=self.folder / "mine/scenarios"))
        workflow = {"jobs": {"test": {"steps": [{"name": "All", "run": "python3 -m pytest -k 'not deterministic'"}]}}}
        self.assertIn("1 passed", self.expect(OK, self.step("All", workflow, "mine")).stdout)

    def test_a_counterexample_gets_a_report(self):
        self.write("pbft.yaml", (PROJECT / "scenarios/byzantine/two_faced_f_plus_1.yaml").read_text())
        self.expect(OK, self.conclave("test", "--update", "."))
        self.expect(OK, self.step("Scenarios"))
        self.expect(CHECK_FAILED, self.step("Search"))
        self.expect(OK, self.step("Reports"))
        self.assertTrue((self.folder / "results/results_found.yaml.html").exists())


if __name__ == "__main__":
    unittest.main()
