"""A fault that selects a step of a protocol meets every message that carries it."""

import json
import unittest

from consensus_protocols import PROTOCOLS
from support import CHECK_FAILED, OK, CliTest


class ProtocolSteps(CliTest):
    def simulate(self, protocol, *faults, requests=3, options=None, **keys):
        agents = [{"group": "replica", "count": 4, "stack": [protocol], protocol: options or {}},
                  {"group": "client", "stack": ["consensus_client"], "workload": {"requests": requests}}]
        scenario = self.write("s.yaml", json.dumps({"agents": agents, "faults": faults, "stop_at": "20s", **keys}))
        ran = self.conclave("run", scenario, "--json", "--trace", "--out", "run")
        self.assertIn(ran.returncode, (OK, CHECK_FAILED), ran.stderr)
        return json.loads(ran.stdout)

    def deciders(self):
        events = map(json.loads, (self.folder / "run/trace.jsonl").read_text().splitlines()[1:])
        return {event["agent"] for event in events if event.get("record", {}).get("name") == "decided"}

    def assert_stops(self, protocol, fault):
        self.assertEqual(0, self.simulate(protocol, fault)["work"]["requests"]["completed"])

    def test_losing_all_votes_or_all_proposals_stops_each_protocol(self):
        for protocol in PROTOCOLS:
            for role in "vote", "proposal":
                with self.subTest(protocol=protocol, role=role):
                    self.assert_stops(protocol, {"link": "loss", "when": {"role": role}})

    def test_an_even_split_in_all_views_stops_each_protocol(self):
        for protocol in PROTOCOLS:
            with self.subTest(protocol):
                self.assert_stops(protocol, {"link": "partition", "between": ["replica[0..1]", "replica[2..3]"],
                                             "when": {"view": "0.."}})

    def test_omitted_votes_do_not_leave_by_gossip(self):
        self.assert_stops("tendermint", {"behaviour": "omit", "agents": "replica[0..1]", "sends": "100%",
                                         "when": {"role": "vote"}})

    def test_a_relayed_certificate_carries_its_votes(self):
        for protocol in "tendermint", "simplex":
            with self.subTest(protocol):
                self.simulate(protocol, {"link": "loss", "receivers": "replica[3]", "when": {"role": "vote"}}, requests=1)
                self.assertEqual({0, 1, 2}, self.deciders())

    def test_a_fetched_block_carries_its_proposal(self):
        for protocol in "hotstuff", "simplex":
            with self.subTest(protocol):
                self.simulate(protocol, {"link": "loss", "receivers": "replica[3]", "when": {"role": "proposal"}}, requests=1)
                self.assertEqual({0, 1, 2}, self.deciders())

    def test_attested_decisions_replace_commits(self):
        for when in {"role": "vote"}, {"phase": "commit", "view": "0..", "slot": 1}:
            with self.subTest(when):
                self.simulate("pbft", {"link": "loss", "receivers": "replica[3]", "when": when}, requests=1)
                self.assertEqual({0, 1, 2}, self.deciders())

    def test_slow_proposals_fail_the_rounds_that_are_too_short(self):
        """Rounds of 8, 9 and 10 s fail, and the fourth proposal takes 5.2 s."""
        report = self.simulate("tendermint", {"link": "slow", "by": "5200ms", "when": {"role": "proposal"}}, requests=1,
                               options={"timeout": "4s", "timeout_step": "500ms"}, stop_at="40s")
        self.assertAlmostEqual(32.2, report["work_timing"]["requests"]["latency_ns"]["max"] / 1e9, delta=0.1)


if __name__ == "__main__":
    unittest.main()
