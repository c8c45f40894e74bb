"""A project with unedited copies of earlier releases builds, and its copies change no shipped component.

released_copies_test.py CMAKE BUILD_FOLDER

`make variants` builds all such copies.
"""

import json
import os
import pathlib
import shutil
import subprocess
import sys
import tempfile
import unittest

from released_copies import SOURCE, Release, build, configure, copy, has_history
from variants import QUICK_BUILD

SKIPPED = 77
COPIES = (("0.9.0", "keen", "auction/bidder.cpp"), ("0.9.0", "graph", "delivery/ordered/dag.cpp"),
          ("0.10.0", "eager", "auction/bidder.cpp"))
MARKET = """\
agents:
  - { group: buyer, stack: [auctioneer], workload: { requests: 20, every: 500ms } }
  - { group: sellers, count: 4, stack: [NAME] }
"""
PEERS = """\
platform: { star: { latency: 500us } }
agents:
  - group: peer
    count: %d
    stack: [exactly_once, NAME, traffic]
    traffic: { pattern: random, requires: 66%% }
    workload: { requests: 200, every: 5ms }
faults: [%s]
"""
LOSS = PEERS % (4, "{ link: loss, probability: 20% }")
RESTART = PEERS % (3, '{ behaviour: crash_recover, agents: "peer[1]", at: 200ms, lasts: 50ms, state: lost }')


class ReleasedCopies(unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        scratch = tempfile.TemporaryDirectory()
        cls.addClassCleanup(scratch.cleanup)
        cls.folder = pathlib.Path(scratch.name)
        cls.prefix, cls.project = cls.folder / "prefix", cls.folder / "study"
        subprocess.run([sys.argv[1], "--install", sys.argv[2], "--prefix", cls.prefix], check=True, stdout=subprocess.DEVNULL)
        releases = {version: Release(version, cls.folder, cls.prefix) for version in ("0.9.0", "0.10.0")}
        releases["0.9.0"].create_project(cls.project)
        for version, name, path in COPIES:
            assert copy(releases[version].program, cls.project, name, releases[version].protocols / path)
        # The current program makes this one, from the sources of an earlier release.
        assert copy(cls.prefix / "bin/conclave", cls.project, "web", releases["0.9.0"].protocols / "delivery/ordered/dag.cpp")

    def report(self, program, scenario, name):
        (self.folder / "s.yaml").write_text(scenario.replace("NAME", name))
        done = subprocess.run([program, "run", "s.yaml", "--json", "--no-trace", "--cause-runs=0", "--out=out"], cwd=self.folder,
                              text=True, capture_output=True)
        self.assertEqual(0, done.returncode, done.stderr + done.stdout)
        return json.loads(done.stdout)

    def test_copies_and_originals_give_the_figures_of_the_installed_program(self):
        with open(self.project / "CMakeLists.txt", "a") as cmake:
            cmake.write(QUICK_BUILD)
        program = build(self.project, self.prefix, "study_conclave", os.environ.get("JOBS", os.cpu_count()))
        for scenario, original, copies in ((MARKET, "bidder", ("keen", "eager")), (LOSS, "dag", ("graph", "web")),
                                           (RESTART, "dag", ("graph", "web"))):
            with self.subTest(scenario):
                expected = self.report(self.prefix / "bin/conclave", scenario, original)
                self.assertEqual(expected["fingerprint"], self.report(program, scenario, original)["fingerprint"])
                for name in copies:
                    self.assertEqual(expected["performance"], self.report(program, scenario, name)["performance"], name)

    def test_only_an_edit_of_the_code_in_a_private_header_is_refused(self):
        project = self.folder / "edited"
        shutil.copytree(self.project, project, ignore=shutil.ignore_patterns("build"))
        header, = project.glob("variants/eager/private/**/open_bids.hpp")
        header.write_text("/* A licence. */\n" + header.read_text().replace("  ", "\t"))
        (project / "private/core").mkdir(parents=True)
        shutil.copy(SOURCE / "src/core/record.hpp", project / "private/core/own.hpp")
        configured = configure(project, self.prefix)
        self.assertEqual(0, configured.returncode, configured.stdout)

        header.write_text(header.read_text().replace("bool published", "int published"))
        (project / "variants/graph/private/core/unknown.hpp").write_text("namespace conclave {}")
        built = subprocess.run(["ninja", "-C", "build", "build.ninja"], cwd=project, text=True, capture_output=True)
        self.assertNotEqual(0, built.returncode)
        for file in ("eager/private/\\S*/open_bids.hpp", "graph/private/core/unknown.hpp"):
            self.assertRegex(" ".join((built.stdout + built.stderr).split()), f"{file} does not match .* make a new copy")


if __name__ == "__main__":
    if not has_history():
        print("the released copies are made from the git history, which this copy does not have")
        sys.exit(SKIPPED)
    unittest.main(argv=[sys.argv[0], *sys.argv[3:]])
