"""Events name the faults that caused them, and users' sentences stay as they were written."""

import json
import unittest

from python_support import PythonTest
from support import CHECK_FAILED, unwrapped

PBFT = """\
seed: 1
platform: { star: { hosts: 5, latency: 1ms } }
agents:
  - { group: replica, count: 4, stack: [pbft] }
  - { group: client, count: 1, stack: [consensus_client], workload: { requests: 10, every: 100ms } }
stop_at: 6s
faults:
  - { link: loss, receivers: "replica[3]", kinds: [commit] }
  - { link: loss, senders: client, from: 500ms, until: 3s }
"""
MORE = """\
  - { behaviour: omit, agents: "replica[2]", kinds: [reply], sends: 100%, until: 200ms }
  - { link: slow, senders: "replica[1]", by: 1ms }
  - { link: slow, receivers: "replica[0]", by: 2ms }
  - { behaviour: omit, agents: "replica[2]", kinds: [reply], sends: 100%, from: 200ms }
  - { link: burst_loss, receivers: "replica[2]", kinds: [prepare], good: 50ms, bad: 50ms }
"""


class FaultSourcesTest(PythonTest):
    def events(self, scenario):
        self.write("mine.yaml", scenario)
        self.simulate()
        return list(map(json.loads, (self.folder / "run/trace.jsonl").read_text().splitlines()[1:]))

    def test_each_event_names_its_entries(self):
        for executor in ("exact", "windowed"):
            seen = set()
            for event in self.events(f"{PBFT}{MORE}executor: {executor}\n"):
                expected = []
                if event["event"] == "dropped":
                    expected = [{"commit": 0, "request": 1, "prepare": 6}[event["kind"]]]
                elif event["event"] == "delivered" and event["from"] != event["agent"]:
                    expected = [3] * (event["from"] == 1) + [4] * (event["agent"] == 0)
                elif event.get("record", {}).get("name") == "fault_injected":
                    expected = [2 if event["t"] < 2e8 else 5]
                self.assertEqual(expected, event.get("faults", []), event)
                seen.update(expected)
            self.assertEqual(set(range(7)), seen)

    def test_a_retransmission_by_tcp_names_the_loss(self):
        late = [event for event in self.events(PBFT + "network: { transport: tcp }\n")
                if event.get("from") == 4 and event.get("held_back_ns", 0) > 1e9]
        self.assertEqual({(1,)}, {tuple(event.get("faults", [])) for event in late})

    def test_a_redundant_fault_is_no_step_to_the_failure(self):
        self.write("mine.yaml", PBFT + "checks: [{ progress: { within: 1s } }]\n")
        self.conclave("report", "mine.yaml", "-o", "steps.svg")
        steps = (self.folder / "steps.svg").read_text()
        self.assertIn("loss from client begins", steps)
        self.assertNotRegex(steps, r"<text[^>]*>commit from")

    def test_a_users_sentence_is_not_rewritten(self):
        sentence = "node 1 votes twice; shard 1 reads are stale at 1.000000 s"
        self.define(f'''
            class Mine(Base):
                def on_start(self):
                    self.note("up")

            @conclave.checker("own")
            class Own(conclave.Checker):
                @conclave.on(Noted)
                def noted(self, agent, event):
                    self.require(False, "{sentence}")
            ''', "checks: [own]\n")
        for more in ([], ["--seeds", "2"]):
            self.assertIn(sentence, unwrapped(self.expect(CHECK_FAILED, self.conclave("run", "mine.yaml", *more)).stdout))


if __name__ == "__main__":
    unittest.main()
