"""A consensus protocol under another name gets the same timers, verdicts, causes and search, because those follow its traits."""

import json
import unittest

from option_scenarios import LOSS, consensus, crash, group, restart, scenario
from support import CHECK_FAILED, CliTest, OK

CHECKS = ["agreement", "certificates", "belief", "deadlock", {"progress": {"within": "1s"}}]
NOT_COMPARED = ("scenario_hash", "wall_time_s", "search_s")


def replicated(protocol):
    """Without faults on a slow platform, with reads, without a quorum, without state, and with a failed leader."""
    slow = {"star": {"latency": "300ms"}, "replica": {"disk": {"sync": "200ms"}}, "stop_at": "60s"}
    return [consensus(protocol, checks=CHECKS, **slow),
            consensus(protocol, checks=CHECKS, client={"read_only": "50%"}, count=6),
            consensus(protocol, [crash("replica[0..1]", "1ms")], checks=CHECKS, stop_at="12s"),
            consensus(protocol, [restart("replica[0..2]", "5ms", "3s", "lost")], checks=CHECKS, stop_at="6s"),
            consensus(protocol, [LOSS, crash("replica[0]", "1ms")], checks=CHECKS)]


def broadcast(protocol):
    return [scenario([group("replica", 4, protocol, 2, **{protocol: options})], faults, checks=["reliable_broadcast"])
            for options, faults in (({}, []), ({"origins": 1}, []), ({}, [crash("replica[0..1]", "1ms")]))]


class RenamedTest(CliTest):
    maxDiff = None

    def setUp(self):
        super().setUp()
        components = json.loads(self.expect(OK, self.conclave("explain", "consensus", "--json")).stdout)
        self.scenarios = {each["name"].removeprefix("copy_of_"): replicated if "quorum" in each["traits"] else broadcast
                          for each in components if each["name"].startswith("copy_of_")}
        self.assertLessEqual({"bracha", "hotstuff", "pbft", "raft", "tendermint"}, set(self.scenarios))

    def output(self, content, command, *options):
        ran = self.conclave(command, self.write("scenario.yaml", json.dumps(content)), "--json", *options)
        self.assertIn(ran.returncode, (OK, CHECK_FAILED), ran.stderr)
        return {key: value for key, value in json.loads(ran.stdout.replace("copy_of_", "")).items() if key not in NOT_COMPARED}

    def test_runs(self):
        for name, scenarios in self.scenarios.items():
            causes = []
            for position, pair in enumerate(zip(scenarios(name), scenarios(f"copy_of_{name}"))):
                with self.subTest(name, scenario=position):
                    results, derived = [], []
                    for content in pair:
                        results.append(self.output(content, "run", "--no-trace", "--out", "run"))
                        derived.append((self.folder / "run/scenario.yaml").read_text().replace("copy_of_", "").split())
                    self.assertEqual(*results)
                    self.assertEqual(*derived)
                    causes += results[1]["causes"]
            if scenarios is replicated:
                self.assertIn(f"and {name} tolerates 1", " ".join(causes))

    def test_searches(self):
        for name, scenarios in self.scenarios.items():
            with self.subTest(name):
                original, copied = (self.output({**scenarios(each)[1], "stop_at": "20s"}, "explore", "--schedules", 30, "--jobs", 1)
                                    for each in (name, f"copy_of_{name}"))
                self.assertEqual(original, copied)
                self.assertEqual("reliable" if name == "bracha" else "lossy", copied["fault_model"]["links"])


if __name__ == "__main__":
    unittest.main()
