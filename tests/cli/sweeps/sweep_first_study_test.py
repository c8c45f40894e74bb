"""The ordinary inputs of a first study work, and its output begins with the answer."""

import re
import unittest

from support import OK, USAGE
from sweep_support import Sweeps

PBFT = """\
agents:
  - { group: replica, count: 7, stack: [pbft] }
  - { group: client, stack: [consensus_client], workload: { rate: 10/s, duration: 1s } }
"""


class FirstStudy(Sweeps):
    def study(self, scenario, text, code=OK):
        self.write("s.yaml", scenario)
        self.write("sweep.yaml", "scenario: s.yaml\n" + text)
        return self.run_sweep(code=code)

    def test_a_new_sweep_offers_each_fault(self):
        self.write("s.yaml", PBFT + """\
faults:
  - { behaviour: omit, agents: "replica[1]", sends: 10% }
  - { behaviour: delay, agents: "replica[2..5]", by: 0s, spread: 4ms, count: 1 }
  - { behaviour: silent, agents: "replica[6]" }
""")
        self.expect(OK, self.conclave("new", "sweep", "s.yaml"))
        self.assertEqual([("[0].sends", "0%, 1%, 2%, 5%, 10%"), ("[1].spread", "0s, 2ms, 4ms, 8ms"), ("[1].count", "0, 1, 2, 3"),
                          ("[2].count", "0, 1")], re.findall(r'"faults(.*)": \[(.*)\]', (self.folder / "s_sweep.yaml").read_text()))

    def test_a_new_sweep_offers_required_amounts_and_those_that_are_zero(self):
        self.write("s.yaml", PBFT + """\
faults:
  - { link: bandwidth, agents: replica, limit: 1Mbps }
  - { behaviour: clock_drift, agents: replica, rate: 1.5 }
  - { link: jitter, mean: 0s }
  - { behaviour: pause, agents: "replica[6]", from: 100ms, until: 400ms }
""")
        self.expect(OK, self.conclave("new", "sweep", "s.yaml"))
        offered = dict(re.findall(r'"faults(.*)": \[(.*)\]', (self.folder / "s_sweep.yaml").read_text()))
        self.assertEqual(["[0].limit", "[1].rate", "[2].mean", "[0].count", "[1].count", "[3].count"], list(offered))
        self.assertEqual(["500kbps, 1Mbps, 2Mbps", "0s, 5ms, 10ms, 20ms"], [offered["[0].limit"], offered["[2].mean"]])

    def test_a_fault_of_the_leader_has_a_baseline(self):
        self.study(PBFT + 'faults: [{ behaviour: crash, agents: "replica[leader]", at: 500ms }]',
                   'parameters: [{ grid: { "faults[0].count": [0, 1] } }]\nmetrics: [performance.latency_ns.max]')
        without, crashed = (each["estimate"] for each in self.status()["estimates"])
        self.assertGreater(crashed, 10 * without)
        self.assertIn("`count` is 2", self.expect(USAGE, self.conclave("run", "s.yaml", "--set", "faults[0].count=2")).stderr)

    def test_the_hint_for_the_latency_of_a_shard_works(self):
        shards = PBFT.replace("workload", "consensus_client: { replicas: replica }, workload") + """\
  - { group: west, count: 4, stack: [pbft] }
  - { group: b, stack: [consensus_client], consensus_client: { replicas: west }, workload: { requests: 2 } }
"""
        hint = self.study(shards, "metrics: [instances.west.performance.latency_ns.max]", USAGE).stderr
        self.study(shards, f"metrics: [{re.search('such as `(.*)`', hint)[1]}]")

    def test_an_asymmetric_interval_shows_that_seeds_differ_but_that_of_a_verdict_does_not(self):
        peers = "agents: [{ group: peer, count: 2, stack: [traffic], workload: { requests: 20, every: 10ms } }]\n"
        sweep = "repetitions: 5\nmetrics: [performance.completed_share, performance.latency_ns.p50, verdict]"
        self.assertIn("all seeds gave", self.study(peers, sweep).stdout)
        self.assertNotIn("all seeds gave", self.study(peers + "faults: [{ link: loss, probability: 1% }]", sweep).stdout)

    def test_the_table_comes_first_and_each_kind_of_note_has_one_line(self):
        ran = self.study(PBFT, """\
designs:
  a: { agents.replica.pbft.mac: 7us }
  b: { agents.replica.clock: { offset: 1s } }
metrics: [verdict]
""")
        self.assertEqual(["no_effect"] * 2, [each["kind"] for each in self.status()["note_kinds"]])
        for output in (ran.stdout, self.conclave("sweep", "status", "sweep.yaml").stdout):
            self.assertRegex(output, r"(?s)\nverdict.* 2  with notes\n +2 +no_effect, for example")


if __name__ == "__main__":
    unittest.main()
