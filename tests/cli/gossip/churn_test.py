"""Churn: its schedule, what an absent agent loses, and protocols of several families under it."""

import collections
import json
import unittest

from python_support import PythonTest
from consensus_protocols import PROTOCOLS
from support import PROJECT, USAGE

S = 1_000_000_000
FIXED = "up: { mean: 2s, distribution: fixed }, down: { mean: 1s, distribution: fixed }"
TICKER = """
class Mine(Base):
    def on_start(self):
        self.sessions = 1
        self.begin("start")

    def on_restart(self):
        self.sessions += 1
        self.begin("restart")

    def begin(self, how):
        self.note(f"{self.now:g}", how, self.sessions)
        self.set_timer(self.sessions, 1.5)

    def on_timer(self, key):
        self.note(f"{self.now:g}", "timer", key)
        self.set_timer(100 + key, 2)  # would fire during the next session
"""
PEERS = """\
seed: 1
platform: {{ star: {{ hosts: {count} }} }}
agents:
  - {{ group: peer, count: {count}, stack: [flood, gossip_peer], overlay: {{ k_out: {{ k: 3 }} }} }}
faults: [{{ behaviour: churn, agents: peer, {options} }}]
stop_at: 20s
promised_checks: false  # the peers are idle
"""


class Churn(PythonTest):
    def churn(self, options, *arguments, count=1, more=""):
        self.write("mine.yaml", PEERS.format(count=max(count, 4), options=options) + more)
        return self.simulate("--trace", *arguments)

    def changes(self):
        """By agent: the times of its departures and returns, which must alternate."""
        times = collections.defaultdict(list)
        for line in self.emitted("fault_injected"):
            self.assertEqual(len(times[line["agent"]]) % 2 == 0, line["record"]["what"] == "crashed")
            times[line["agent"]].append(line["t"])
        return times

    def test_the_window_delays_the_first_session_and_ends_the_last_absence(self):
        self.churn(FIXED + ", from: 1s, until: 6500ms")
        self.assertEqual([3 * S, 4 * S, 6 * S, 6.5 * S], self.changes()[0])

    def test_timers_end_with_their_session_and_the_state_is_kept(self):
        self.define(TICKER, f"faults: [{{ behaviour: churn, agents: peer, {FIXED} }}]")
        self.assertEqual(["0 start 1", "1.5 timer 1", "3 restart 2", "4.5 timer 2", "6 restart 3", "7.5 timer 3", "9 restart 4"],
                         self.notes(agent=0))

    def test_a_lost_state_starts_a_new_instance(self):
        self.define(TICKER, f"faults: [{{ behaviour: churn, agents: peer, {FIXED}, state: lost }}]")
        self.assertEqual(["0 start 1", "1.5 timer 1", "3 start 1", "4.5 timer 1"], self.notes(agent=0)[:4])

    def test_the_schedule_continues_after_a_host_outage(self):
        """An absence within the outage has no effect, and one that outlasts it is reported when it begins."""
        for until, expected in (("7s", [8, 9, 11, 12]), ("5500ms", [5, 6, 8, 9]), ("1500ms", [2, 3, 5, 6])):
            self.churn(FIXED, more=f"outages: [{{ host: host-0, at: 1s, until: {until} }}]")
            self.assertEqual([time * S for time in expected], self.changes()[0][:4])

    def test_availability_follows_the_two_state_markov_chain(self):
        self.churn("up: 3s, down: 1s", count=1000)
        changes = self.changes().values()
        for time, absent in ((0.5, 0.1216), (10, 0.25), (19, 0.25)):  # (1 - e^(-4t/3)) / 4
            found = sum(sum(change <= time * S for change in own) % 2 for own in changes) / 1000
            self.assertAlmostEqual(absent, found, delta=0.04)  # 3 standard errors

    def test_executors_agree_and_traffic_does_not_change_the_schedule(self):
        options = "up: { mean: 3s, distribution: pareto, shape: 2 }, down: { mean: 1s, distribution: lognormal, shape: 1 }"
        self.churn(options, count=50)
        idle = self.changes()
        busy = ("--set", "agents.peer.gossip_peer={messages: 15}")
        exact = self.churn(options, *busy, "--set", "executor=exact", count=50)
        self.assertEqual(exact["fingerprint"], self.churn(options, *busy, "--set", "executor=windowed", count=50)["fingerprint"])
        self.assertEqual(idle, self.changes())
        self.assertEqual(exact["fingerprint"], self.run_json("run/scenario.yaml", "--no-trace")["fingerprint"])
        self.churn(options, "--seed", 2, count=50)
        self.assertNotEqual(idle, self.changes())

    def test_consensus_finishes_its_work_and_all_replicas_stay_honest(self):
        fault = "faults=[{behaviour: churn, agents: replica, up: 300ms, down: 100ms, until: 2s}]"
        for protocol in PROTOCOLS:
            with self.subTest(protocol):
                result = self.run_json(self.write("s.yaml"), "--set", f"agents.replica.stack=[{protocol}]", "--set", fault,
                                       "--set", "agents.client.workload.requests=20", "--set", "stop_at=60s",
                                       "--set", "checks=[agreement, validity, integrity]", "--out", "run", "--trace")
                self.assertEqual(20, result["work"]["requests"]["completed"])
                self.assertEqual(4, len(self.changes()))
                with open(self.folder / "run/trace.jsonl") as trace:
                    self.assertEqual([], json.loads(trace.readline())["faulty"])

    def test_reliable_delivery_loses_no_message(self):
        fault = "faults=[{behaviour: churn, agents: peer, up: 200ms, down: 200ms, until: 3s}]"
        result = self.run_json(PROJECT / "scenarios/delivery/exactly_once.yaml", "--set", fault, "--no-trace")
        self.assertGreater(result["outcome"]["delivery"]["retransmissions"], 0)
        self.assertEqual(result["outcome"]["delivery"]["sent"], result["outcome"]["delivery"]["delivered"])

    def test_errors(self):
        for options, error in (("up: 1s", "missing key `down`"), ("up: 10us, down: 1s", "1ms"),
                               ("up: [1s], down: 1s", "a mean such as `10min`"),
                               ("up: { mean: 1s, distribution: weibul }, down: 1s", "did you mean `weibull`?"),
                               ("up: { mean: 1s, distribution: weibull }, down: 1s", "needs a `shape`"),
                               ("up: { mean: 1s, distribution: pareto, shape: 1 }, down: 1s", "has no mean"),
                               ("up: { mean: 1s, shape: 2 }, down: 1s", "`distribution: exponential` has no `shape`")):
            self.write("mine.yaml", PEERS.format(count=4, options=options))
            errors = self.expect(USAGE, self.conclave("validate", "mine.yaml")).stderr
            self.assertIn("mine.yaml:5:", errors)
            self.assertIn(error, errors)


if __name__ == "__main__":
    unittest.main()
