"""Every Byzantine protocol accuses the sender of an invalid signature, and nobody else."""

import itertools
import json
import unittest

from consensus_protocols import BYZANTINE
from sizes import count, in_both_sizes
from support import CliTest


class Forgery(CliTest):
    def accused(self, protocol, *faults, seed=1, **layers):
        """The agents with an invalid signature. `accountability` fails the run if an honest one is accused of anything."""
        replicas = {"group": "replica", "count": 4, "stack": [*layers, protocol], **layers,
                    **({"overlay": {"random_regular": {"degree": 2}}} if layers else {})}
        client = {"group": "client", "count": 2, "stack": ["consensus_client"], "workload": {"requests": 12}}
        content = {"seed": seed, "platform": {"star": {"hosts": 6}}, "agents": [replicas, client], "faults": faults,
                   "checks": ["accountability"]}
        outcome = self.run_json(self.write("s.yaml", json.dumps(content)), "--trace", "--out", "run")["outcome"]["consensus"]
        return {each["agent"] for each in outcome["byzantine_detected"] if each["type"] == "invalid signature"}

    def emitted(self, agent):
        """The records that an agent emitted in the last run."""
        events = map(json.loads, (self.folder / "run/trace.jsonl").read_text().splitlines()[1:])
        return [event["record"] for event in events if event["event"] == "emitted" and event["agent"] == agent]

    @in_both_sizes
    def test_the_sender_is_accused_although_loss_makes_others_relay(self):
        for protocol in BYZANTINE:
            for seed in range(count(1, 10)):
                for behaviour, agent in (("forge_signature", "replica[2]"), ("corrupt_bytes", "replica[1]"),
                                         ("forge_signature", "client[0]")):
                    with self.subTest(protocol, seed=seed, behaviour=behaviour, agent=agent):
                        faults = {"behaviour": behaviour, "agents": agent}, {"link": "loss", "probability": "5%"}
                        self.assertEqual({agent}, self.accused(protocol, *faults, seed=seed))

    def test_a_replayed_signature_is_valid(self):
        for protocol in BYZANTINE:
            with self.subTest(protocol):
                self.assertEqual(set(), self.accused(protocol,
                                                     {"behaviour": "replay", "agents": "replica[1]", "probability": "50%"}))
                self.assertIn("replayed", {record.get("what") for record in self.emitted(agent=1)})

    def test_an_origin_is_not_accused_of_what_a_relay_has_corrupted(self):
        faults = [{"behaviour": "corrupt_bytes", "agents": "replica[1]"},  # whose copies arrive first
                  *({"link": "slow", "by": "5ms", "senders": others} for others in ("replica[0]", "replica[2..3]"))]
        for protocol in BYZANTINE:
            for sign in (True, False):
                with self.subTest(protocol, sign=sign):
                    self.assertLessEqual(self.accused(protocol, *faults, flood={"sign": sign}), {"replica[1]"})
                    relayed = [then.get("what") for first, then in itertools.pairwise(self.emitted(agent=1))
                               if first["name"] == "gossip_received" and first["id"]["origin"] != 1]
                    self.assertIn("corrupted", relayed)


if __name__ == "__main__":
    unittest.main()
