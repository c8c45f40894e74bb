"""What a crashed leader costs the rotating protocols, with and without `skip_absent_leaders`."""

import csv
import json
import unittest

from consensus_protocols import ROTATING, for_each
from consensus_support import ConsensusTest, scenario
from sizes import in_both_sizes, sample

# The table in docs/reference/consensus-rules.md.
TIMEOUTS_PER_TURN = for_each(ROTATING, hotstuff=3, tendermint=2, simplex=1, mysticeti=2)
CRASH = {"behaviour": "crash", "agents": "replica[2]", "at": "0s"}


def with_fault(protocol, fault, skip, n=4, requests=40, **sections):
    """The timeout is 1 s, a view takes a few ms, and each request follows the previous one."""
    return scenario(protocol, n, {"requests": requests, "every": "1us"}, options={"timeout": "1s", "skip_absent_leaders": skip},
                    client={"ask": "all", "outstanding": 1}, faults=[fault], **{"stop_at": "200s", **sections})


class AbsentLeaders(ConsensusTest):
    def waits(self, content):
        """The whole seconds that each request took, if any."""
        self.run_json(self.write("s.yaml", json.dumps(content)), "--no-trace", "--tables", "--out", self.folder / "out")
        with open(self.folder / "out/work_units.csv", newline="") as file:
            units = list(csv.DictReader(file))
        self.assertEqual(["completed"] * 40, [unit["state"] for unit in units])
        seconds = [round(int(unit["latency_ns"]) / 1e9) for unit in units]
        return [each for each in seconds if each > 0]

    def test_each_turn_of_a_crashed_leader_costs_its_timeouts(self):
        for protocol, timeouts in TIMEOUTS_PER_TURN.items():
            with self.subTest(protocol):
                waits = self.waits(with_fault(protocol, CRASH, False, n=7))
                self.assertGreater(len(waits), 3)
                self.assertEqual(timeouts, min(waits))

    def test_with_skipping_it_costs_one_timeout_in_all(self):
        for protocol in ROTATING:
            with self.subTest(protocol):
                self.assertEqual([1], self.waits(with_fault(protocol, CRASH, True)))

    def test_hotstuff_clears_a_backlog_of_full_blocks_without_skipping_live_leaders(self):
        """A leader's last block and its successor's first one together take longer than the derived timeout."""
        workload = {"arrivals": "poisson", "rate": "12.5/s", "duration": "100s", "payload": "51kB"}
        clients = {"group": "client", "count": 4, "stack": ["consensus_client"], "workload": workload}
        content = {"seed": 1, "platform": {"star": {"hosts": 8, "latency": "20ms", "bandwidth": "20Mbps"}},
                   "agents": [{"group": "replica", "count": 4, "stack": ["hotstuff"], "hotstuff": {"skip_absent_leaders": True}},
                              clients],
                   "faults": [{"behaviour": "pause", "agents": "replica[3]", "at": "12s", "lasts": "4s"},
                              {"behaviour": "crash", "agents": "replica[1]", "at": "31s"}],
                   "stop_at": "200s"}
        self.run_json(self.write("s.yaml", json.dumps(content)), "--trace", "--out", self.folder / "out")
        with open(self.folder / "out/trace.jsonl") as file:
            skips = [json.loads(line) for line in file if '"leader_skipped"' in line]
        self.assertEqual({1}, {skip["record"]["leader"] for skip in skips if skip["t"] > 40e9})

    def test_a_leader_that_comes_back_leads_again(self):
        for protocol in ROTATING:
            with self.subTest(protocol):
                content = with_fault(protocol, {"behaviour": "silent", "agents": "replica[2]", "until": "3s"}, True)
                content["agents"][1]["workload"]["every"] = "150ms"
                rounds = self.complete(content)["consensus"]["rounds"]
                self.assertIn("replica[2]", [each["proposer"] for each in rounds[-16:]])

    @in_both_sizes
    def test_batched_votes_show_that_a_leader_is_back(self):
        for protocol in sample(("tendermint", "simplex"), 2):
            with self.subTest(protocol):
                late = {"behaviour": "withhold", "agents": "replica[1]", "until": "1500ms"}
                runs = []
                for executor in ("exact", "windowed"):
                    content = with_fault(protocol, late, True, n=70, requests=75, executor=executor, star={"spread": "1us"})
                    content["agents"][1]["workload"]["every"] = "25ms"
                    runs.append(self.complete(content)["fingerprint"])
                self.assertEqual(*runs)


if __name__ == "__main__":
    unittest.main()
