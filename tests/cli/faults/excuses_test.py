"""A fault excuses only the delay that it can have caused."""

import json
import random
import unittest

from sizes import count, in_both_sizes
from support import CliTest

MS = 1_000_000
GOSSIP = """\
seed: 1
platform: {{ star: {{ hosts: 40, latency: 25ms, bandwidth: 50Mbps }} }}
agents:
  - {{ group: peer, count: 40, {peers} }}
stop_at: 12s
checks: [{{ coverage: {{ within: {within} }} }}]
"""
# On a ring, the message of peer[0] needs 50 ms for each of up to 20 hops.
RING = GOSSIP.format(within="500ms", peers="stack: [flood, gossip_peer], overlay: { file: ring.txt }, "
                                           "gossip_peer: { messages: 1, start: 1s }")
FANOUT = GOSSIP.format(within="10s", peers="stack: [forward_once, gossip_peer], forward_once: { fanout: 2 }, "
                                           "gossip_peer: { messages: 1, start: 1s }")
MESH = GOSSIP.format(within="300ms", peers="stack: [gossipsub, gossip_peer], overlay: { k_out: { k: 4 } }, "
                                           "gossip_peer: { messages: 1, start: 3s, payload: 200kB }")
ACCUSED = """\
seed: 1
platform: { star: { hosts: 6 } }
agents:
  - { group: member, count: 6, stack: [swim] }
faults:
  - { behaviour: false_suspicion, agents: "member[3]", victims: ["member[0]"], claim: dead, from: 12s, until: 13s }
stop_at: 20s
checks: [{ membership_accuracy: { mode: strict } }]
"""
UNDETECTED = """\
seed: 1
platform: { star: { hosts: 6 } }
agents:
  - { group: member, count: 6, stack: [swim] }
faults:
  - { behaviour: crash, agents: "member[0]", at: 2s }
stop_at: 20s
checks: [{ failure_detection: { within: 2s } }, membership_accuracy]
"""
LATE = """\
seed: 1
platform: { star: { hosts: 5, latency: 50ms } }
agents:
  - { group: replica, count: 4, stack: [pbft] }
  - { group: client, count: 1, stack: [consensus_client], workload: { requests: 3, every: 1s } }
stop_at: 8s
checks: [agreement, deadlock, { progress: { within: 300ms } }]
"""
ORDERED = """\
seed: 1
platform: { star: { hosts: 3, latency: 10ms } }
agents:
  - { group: peer, count: 3, stack: [exactly_once, traffic], workload: { requests: 10, every: 100ms } }
faults:
  - { link: loss, probability: 20%, until: 2s }
stop_at: 8s
checks: [{ conservation: { within: 60ms } }, no_duplication]
"""


class ExcuseTest(CliTest):
    def setUp(self):
        super().setUp()
        self.write("ring.txt", "".join(f"{peer} {(peer + 1) % 40}\n" for peer in range(40)))

    def simulate(self, text, *faults, trace=False):
        listed = "".join(f"  - {{ {fault} }}\n" for fault in faults)
        head, _, tail = text.partition("stop_at:")
        self.write("mine.yaml", head + ("faults:\n" if listed and "faults:" not in head else "") + listed + "stop_at:" + tail)
        # Any fault postpones an early end, which would make two traces differ.
        arguments = ["--trace", "--set=stop_early=false"] if trace else ["--no-trace"]
        result = self.conclave("run", "mine.yaml", "--json", "--out", "run", *arguments)
        self.assertIn(result.returncode, (0, 1), result.stderr)
        return json.loads(result.stdout)

    def passes(self, text, *faults):
        return self.simulate(text, *faults)["verdict"] == "pass"


class Coverage(ExcuseTest):
    def test_a_cut_excuses_the_peers_that_a_dropped_copy_could_have_reached(self):
        self.assertFalse(self.passes(RING))
        self.assertTrue(self.passes(RING.replace("500ms", "1100ms")))
        cut = 'link: partition, agents: ["peer[%d]", "peer[%d]"], from: 1010ms, lasts: 2s'
        self.assertTrue(self.passes(RING.replace("500ms", "1100ms"), cut % (3, 37)))
        # The copy to peer[8] was due at 1.4 s, so peer[11] would have been late anyway.
        self.assertFalse(self.passes(RING, cut % (8, 32)))

    def test_a_cut_at_the_end_of_the_bound_excuses_nobody(self):
        self.assertFalse(self.passes(MESH))
        self.assertFalse(self.passes(MESH, "link: partition, agents: peer, from: 3299ms, lasts: 1us"))

    def test_faults_after_the_last_copy_excuse_nobody(self):
        self.assertFalse(self.passes(FANOUT))
        for fault in ("link: partition, agents: peer, from: 1500ms, lasts: 5s", "behaviour: crash, agents: peer, at: 1500ms"):
            self.assertFalse(self.passes(FANOUT, fault), fault)

    def test_a_pause_excuses_as_much_as_it_delays(self):
        pause = 'behaviour: pause, agents: ["peer[3]", "peer[37]"], from: 1150ms, lasts: %s'
        self.assertTrue(self.passes(RING.replace("500ms", "1100ms"), pause % "2s"))
        # These two get the message at 1.503 s, and those behind them would have been late anyway.
        self.assertFalse(self.passes(RING.replace("500ms", "505ms"),
                                     'behaviour: pause, agents: ["peer[10]", "peer[30]"], from: 1502ms, lasts: 5ms'))
        # One of the late peers is paused, but for far less than it is late.
        check, = self.simulate(MESH, "behaviour: pause, agents: peer, from: 3100ms, lasts: 10ms")["checks"]
        self.assertIn("of 39 live", check["detail"])


class Membership(ExcuseTest):
    def test_a_pause_does_not_excuse_a_later_false_death(self):
        self.assertFalse(self.passes(ACCUSED, 'behaviour: pause, agents: "member[0]", from: 4s, until: 5s'))
        self.assertTrue(self.passes(ACCUSED, 'behaviour: crash_recover, agents: "member[0]", from: 4s, until: 5s'))
        self.assertTrue(self.passes(ACCUSED, 'behaviour: pause, agents: "member[0]", from: 10s, until: 15s'))

    def test_short_pauses_move_a_deadline_by_their_length(self):
        pause = 'behaviour: pause, agents: "member[1..5]", from: 2500ms, lasts: 990ms'
        self.assertIn("the deadline was 4.000 s", self.simulate(UNDETECTED)["checks"][0]["detail"])
        self.assertIn("the deadline was 4.990 s", self.simulate(UNDETECTED, pause)["checks"][0]["detail"])


class FaultsWithoutEffect(ExcuseTest):
    """A fault that affects no message and no step changes no verdict."""

    def steps(self):
        """All events but the faults' own timers and reports."""
        with open(self.folder / "run/trace.jsonl", encoding="utf-8") as trace:
            lines = [json.loads(line) for line in trace][1:]
        steps = [(line["t"], line["agent"], line["event"], line.get("kind", line.get("record", {}).get("name")))
                 for line in lines if line.get("event") not in (None, "timer")]
        return [step for step in steps if step[3] != "fault_injected"]

    @staticmethod
    def draw_fault(draws, group, times):
        start = draws.randrange(times[0] * MS, times[1] * MS)
        period = f"from: {start}ns, lasts: {draws.choice(('1ns', '1us', '100us'))}"
        return draws.choice((f"link: partition, agents: {group}, {period}", f"link: partition, senders: {group}, {period}",
                             f"link: loss, {period}", f"behaviour: pause, agents: {group}, {period}",
                             f"behaviour: slow, by: 1s, agents: {group}, {period}",
                             f"behaviour: isolate, agents: {group}, {period}"))

    @in_both_sizes
    def test_verdicts_stay(self):
        draws = random.Random(7)
        # Each scenario has the milliseconds in which an excuse would decide its verdict.
        for text, group, times in ((RING, "peer", (1460, 1500)), (FANOUT, "peer", (1460, 1700)), (MESH, "peer", (3280, 3300)),
                                   (ACCUSED, '"member[0]"', (4000, 12000)), (UNDETECTED, '"member[1..5]"', (2000, 4000)),
                                   (LATE, "replica", (0, 2500)), (ORDERED, "peer", (0, 1200))):
            expected = [(check["name"], check["verdict"]) for check in self.simulate(text, trace=True)["checks"]]
            self.assertIn("fail", [verdict for _, verdict in expected], text)
            steps = self.steps()
            compared = 0
            # Many draws change the steps: even the shortest partition makes replicas ask their peers when they reconnect.
            for drawn in range(count(10, 40)):
                if drawn >= count(2, 8) and compared >= count(1, 4):
                    break
                fault = self.draw_fault(draws, group, times)
                result = self.simulate(text, fault, trace=True)
                if self.steps() != steps:
                    continue
                compared += 1
                self.assertEqual(expected, [(check["name"], check["verdict"]) for check in result["checks"]], text + fault)
            self.assertGreaterEqual(compared, count(1, 4), text)


if __name__ == "__main__":
    unittest.main()
