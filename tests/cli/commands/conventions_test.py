"""The command line accepts what users of pytest and cargo type."""

import json
import unittest

from support import CHECK_FAILED, OK, USAGE, CliTest

PBFT = """\
agents:
  - { group: replica, count: 4, stack: [pbft] }
  - { group: client, stack: [consensus_client], workload: { rate: 10/s, duration: 1s } }
expect: { verdict: pass }
"""
HALTED = PBFT + 'faults: [{ behaviour: crash, agents: "replica[0..1]", at: 500ms }]\n'


class Conventions(CliTest):
    def setUp(self):
        super().setUp()
        self.write("pbft.yaml", PBFT)

    def said(self, *arguments, code=OK):
        return self.expect(code, self.conclave(*arguments)).stdout

    def error(self, *arguments):
        return self.expect(USAGE, self.conclave(*arguments)).stderr

    def test_short_options(self):
        self.assertEqual(self.said("--version"), self.said("-V"))
        self.assertIn("✔ agreement", self.said("run", "pbft.yaml", "-v"))
        self.assertIn("agreement: ", self.said("test", "pbft.yaml", "-v", "-j", "1"))
        self.assertIn("2 of 2 runs passed", self.said("run", "pbft.yaml", "--seeds", "2", "-j2"))
        self.assertIn("PASS", self.said("run", "pbft.yaml", "--jobs", "1"))

    def test_quiet_prints_the_failures_and_the_last_line(self):
        self.write("halted.yaml", HALTED)
        self.assertEqual("PASS   reproduce: conclave run pbft.yaml --seed 1\n", self.said("run", "pbft.yaml", "-q"))
        self.assertEqual("PASS   2 of 2 runs passed\n", self.said("run", "pbft.yaml", "-q", "--seeds", "2"))
        self.assertEqual("", self.said("validate", "-q", "pbft.yaml"))

        for command in (["run", "halted.yaml"], ["run", "halted.yaml", "--seeds", "2"], ["test"]):
            text = self.said(*command, "-q", code=CHECK_FAILED)
            self.assertIn("progress", text)
            self.assertNotIn("✔", text)
        self.assertIn("either", self.error("run", "pbft.yaml", "-q", "-v"))

    def test_searches_and_sweeps_can_be_quiet(self):
        self.assertEqual("✔ nothing found within these bounds\n", self.said("explore", "pbft.yaml", "-q", "--schedules", "5"))

        swarm = ["swarm", "scenarios/swarm/pbft.yaml", "--seeds", "5"]
        *advisories, last = self.said(*swarm).splitlines(keepends=True)
        self.assertTrue(advisories)
        self.assertEqual(last, self.said(*swarm, "-q"))

        self.write("halted.yaml", HALTED)
        self.write("sweep.yaml", "scenario: halted.yaml\nrepetitions: 2\n")
        text = self.said("sweep", "run", "sweep.yaml", "-q")
        self.assertIn("2  with failed checks", text)
        self.assertNotIn("database", text)

    def test_a_list_of_tests_runs_none(self):
        self.write("halted.yaml", HALTED)
        self.assertEqual("halted.yaml\npbft.yaml\n", self.said("test", "--list").replace("./", ""))
        self.assertEqual("pbft.yaml\n", self.said("test", "--list", "-k", "pb").replace("./", ""))
        self.assertIn("omit `--json`", self.error("test", "--list", "--json"))

    def test_the_scenario_for_a_part_of_a_family_is_that_of_the_family(self):
        self.said("new", "scenario", "consensus_client")
        self.assertIn("stack: [pbft]", (self.folder / "consensus_client.yaml").read_text())

    def test_a_single_run_has_a_time_limit(self):
        self.assertIn("PASS", self.said("run", "pbft.yaml", "--time-limit", "1h"))

        self.write("long.yaml", PBFT.replace("rate: 10/s, duration: 1s", "rate: 1000/s, duration: 1h"))
        result = self.expect(CHECK_FAILED, self.conclave("run", "long.yaml", "--time-limit", "1s", "--json"))
        self.assertIn("exceeded its `--time-limit` of 1s", result.stderr)
        self.assertEqual("interrupted", json.loads(result.stdout)["verdict"])

    def test_validate_takes_the_scenarios_and_sweeps_of_a_folder(self):
        self.said("new", "sweep", "pbft.yaml")
        self.said("run", "pbft.yaml")
        self.assertEqual("pbft.yaml: ok\npbft_sweep.yaml: ok\n", self.said("validate", "."))

        self.write("bad.yaml", PBFT + "stop_at: soon\n")
        self.assertIn("bad.yaml:5", self.error("validate", "."))
        (self.folder / "empty").mkdir()
        self.assertIn("no scenario or sweep", self.error("validate", "empty"))

    def test_a_missing_file_is_named_and_its_extension_suggested(self):
        for command in ("run", "test", "validate"):
            for name in ("pbft", "pbft.yml"):
                self.assertRegex(self.error(command, name), r"no such file.*\n.*did you mean `pbft.yaml`")

    def test_a_repeated_option_is_named(self):
        self.assertIn("`--seed` is given more than once", self.error("run", "pbft.yaml", "--seed", "1", "--seed", "2"))

    def test_a_shipped_file_is_reproduced_by_its_typed_name(self):
        self.assertIn("conclave run scenarios/gallery/pbft.yaml --seed 1", self.said("run", "scenarios/gallery/pbft.yaml"))

    def test_the_usage_of_a_command_names_the_program(self):
        self.assertIn("Usage: conclave new ", self.error("new"))

    def test_a_new_scenario_can_be_of_a_protocol(self):
        for protocol in ("raft", "pbft", "hotstuff", "tendermint", "simplex", "mysticeti", "bracha", "cbba", "vote_requester"):
            with self.subTest(protocol):
                self.said("new", "scenario", protocol, "-o", f"new_{protocol}.yaml")
                self.assertIn(f"stack: [{protocol}]", (self.folder / f"new_{protocol}.yaml").read_text())
                self.said("run", f"new_{protocol}.yaml", "--strict", "--seeds", "3")
        self.assertIn("did you mean `raft`", self.error("new", "scenario", "rafft"))


if __name__ == "__main__":
    unittest.main()
