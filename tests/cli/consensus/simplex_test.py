"""Simplex: the known answers of its paper, idle groups, the timeout, catching up, and forensics."""

import json
import unittest

from consensus_support import ConsensusTest, scenario
from support import CHECK_FAILED

MS = 10**6
DELTA = 10 * MS  # two links of 5 ms
IDEAL = {"latency": "5ms", "bandwidth": "1000Gbps"}
ROUNDING = 2000  # ns; requests are 1 us apart, and transmission takes a few ns


def simplex(n, workload, **more):
    content = scenario("simplex", n, workload, **more)
    return {**content, "checks": [*content["checks"], "nullification", "integrity"]}


def crash(agents):
    return {"behaviour": "crash", "agents": agents, "at": "0s"}


class SimplexTest(ConsensusTest):
    def times(self, content, *names):
        """For each of these events, its times by view."""
        self.run_json(self.write("s.yaml", json.dumps(content)), "--trace", "--threads", "1", "--out", self.folder / "traced")
        times = {name: {} for name in names}
        for line in (self.folder / "traced/trace.jsonl").read_text().splitlines():
            event = json.loads(line)
            if event.get("event") == "emitted" and event["record"]["name"] in names:
                times[event["record"]["name"]].setdefault(event["record"]["view"], []).append(event["t"])
        return times.values()


class KnownAnswers(SimplexTest):
    def test_a_block_every_two_delays_is_decided_after_three(self):
        for n in (4, 7, 16):
            with self.subTest(n):
                content = simplex(n, {"requests": 20, "every": "1us"}, options={"batch": 1}, client={"outstanding": 20}, star=IDEAL)
                proposed, decided = self.times(content, "proposed", "decided")
                self.assertEqual(list(range(1, 21)), list(proposed))
                for view, [at] in proposed.items():
                    self.assertAlmostEqual(DELTA + (view - 1) * 2 * DELTA, at, delta=ROUNDING)
                    self.assertEqual(n, len(decided[view]))
                    for each in decided[view]:
                        self.assertAlmostEqual(3 * DELTA, each - at, delta=ROUNDING)

    def test_each_silent_leader_costs_the_timeout_and_one_delay(self):
        for silent in range(4):
            with self.subTest(silent):
                content = simplex(10, {"requests": 1}, options={"timeout": "150ms"}, star=IDEAL,
                                  faults=[crash(f"replica[{rank}]") for rank in range(silent)])
                latency = self.complete(content)["consensus"]["request_latency_ns"]["max"]
                self.assertAlmostEqual(5 * DELTA + silent * (150 * MS + DELTA), latency, delta=ROUNDING)

    def test_the_messages_of_a_view_and_none_while_idle(self):
        for n in (1, 2, 4, 13):
            with self.subTest(n):
                result = self.complete(simplex(n, {"requests": 3, "every": "10s"}))
                phases = dict.fromkeys(("notarize", "notarization", "finalize", "finalization"), n * (n - 1))
                view = {"request": n, "reply": n, "simplex_proposal": n - 1, **{f"simplex_{kind}": phases[kind] for kind in phases}}
                self.assertEqual({kind: 3 * count for kind, count in view.items() if count}, result["sent"])


class Progress(SimplexTest):
    def test_a_short_timeout_grows_until_views_are_finalized(self):
        content = simplex(4, {"requests": 10}, options={"timeout": "2ms"}, star=IDEAL)
        self.complete(content)
        content["agents"][0]["simplex"]["timeout_max"] = "2ms"
        stuck = self.stall({**content, "stop_at": "1s", "checks": ["nullification"]})
        self.assertEqual(0, stuck["consensus"]["requests_completed"])

    def test_a_block_without_a_finalization_is_decided_with_its_child(self):
        lost = {"link": "loss", "when": {"phase": "finalize", "view": 1}}
        consensus = self.complete(simplex(4, {"requests": 1}, faults=[lost]))["consensus"]
        self.assertEqual([1, 0], [each["requests"] for each in consensus["rounds"]])
        self.assertLess(consensus["request_latency_ns"]["max"], 600 * MS)

    def test_an_invalid_proposal_is_nullified_at_once(self):
        lie = {"behaviour": "equivocate", "agents": "replica[0]", "kinds": ["simplex_proposal"], "share": "100%",
               "rival_values": False}
        latency = self.complete(simplex(4, {"requests": 1}, star=IDEAL, faults=[lie]))["consensus"]["request_latency_ns"]["max"]
        self.assertAlmostEqual(7 * DELTA, latency, delta=ROUNDING)

    def test_a_replica_votes_without_the_parent_and_fetches_it_later(self):
        lost = {"link": "loss", "kinds": ["simplex_proposal"], "senders": "replica[0]", "receivers": "replica[3]"}
        content = simplex(4, {"requests": 8, "every": "1us"}, options={"batch": 1}, client={"outstanding": 8}, faults=[lost])
        result = self.complete(content)
        rounds = result["consensus"]["rounds"]
        self.assertEqual({1}, {each["confidence"] for each in rounds})
        self.assertEqual(sum(each["proposer"] == "replica[0]" for each in rounds), result["sent"]["simplex_fetch"])
        self.assertNotIn("simplex_nullify", result["sent"])

    def test_a_leader_waits_for_a_large_parent_instead_of_repeating_its_requests(self):
        """The next leader gets each block 100 ms late, and so after its notarization."""
        late = [{"link": "slow", "by": "100ms", "kinds": ["simplex_proposal"], "senders": f"replica[{rank}]",
                 "receivers": f"replica[{(rank + 1) % 4}]"} for rank in range(4)]
        content = simplex(4, {"requests": 8, "every": "1us", "payload": "100kB"}, options={"batch": 1}, client={"outstanding": 8},
                          star={"latency": "5ms", "bandwidth": "20Mbps"}, faults=late)
        self.assertEqual(8 * 3, self.complete(content)["sent"]["simplex_proposal"])

    def test_a_leader_does_not_time_out_for_a_large_parent_that_is_lost(self):
        lost = {"link": "loss", "kinds": ["simplex_proposal"], "senders": "replica[0]", "receivers": "replica[1]"}
        content = simplex(4, {"requests": 8, "every": "1us", "payload": "100kB"}, options={"batch": 1}, client={"outstanding": 8},
                          star={"latency": "5ms", "bandwidth": "20Mbps"}, faults=[lost])
        self.assertNotIn("simplex_nullify", self.complete(content)["sent"])

    def test_a_replica_asks_for_a_missing_nullification(self):
        """Three leaders in a row are silent, and replica[9] is needed although it has not seen the end of view 2."""
        lost = {"link": "loss", "receivers": "replica[9]", "kinds": ["simplex_nullify", "simplex_nullification"],
                "when": {"view": 2}}
        silent = {"link": "loss", "senders": "replica[0..2]", "when": {"phase": "notarize"}}
        no_proposal = {"link": "loss", "senders": "replica[0..2]", "when": {"role": "proposal"}}
        content = simplex(10, {"requests": 1}, options={"timeout": "150ms", "resend": "1min"}, client={"retry": "1min"},
                          star=IDEAL, faults=[lost, silent, no_proposal])
        latency = self.complete(content)["consensus"]["request_latency_ns"]["max"]
        self.assertAlmostEqual(5 * DELTA + 3 * (150 * MS + DELTA) + 2 * DELTA, latency, delta=ROUNDING)

    def test_a_replica_stores_a_snapshot_although_it_has_lost_its_only_finalization(self):
        """The power fails after replica[3] has asked for a block. The answer refers the restarted replica to a snapshot."""
        result = self.run_json(self.write("s.yaml", """
agents:
  - { group: replica, count: 4, stack: [simplex], simplex: { history: 3, timeout: 50ms }, disk: { sync: 2ms } }
  - { group: client, stack: [consensus_client], workload: { requests: 20, every: 100ms } }
faults:
  - { behaviour: power_failure, agents: "replica[3]", at: 0s, until: 1s }
  - { behaviour: power_failure, agents: "replica[3]", after: { kinds: [simplex_fetch] }, lasts: 1ms, keeps: 0 }
  - link: loss
    receivers: "replica[3]"
    kinds: [simplex_certificates, simplex_proposal, simplex_finalize, simplex_finalization]
    from: 1003ms
    until: 1100ms
"""))
        self.assertEqual(20, result["work"]["requests"]["completed"])
        self.assertIn("state_content", result["metrics"]["messages_by_kind"])

    def test_heavy_loss_while_f_replicas_are_down(self):
        for n, down in ((4, "replica[1]"), (10, "replica[1..3]")):
            with self.subTest(n):
                self.complete(simplex(n, {"requests": 10}, faults=[crash(down), {"link": "loss", "probability": "30%"}],
                                      stop_at="120s"))


class Stake(SimplexTest):
    def weighted(self, weights, requests, **more):
        content = simplex(len(weights), {"requests": requests}, **more)
        content["agents"][0]["stake"] = weights
        return content

    def test_a_quorum_is_more_than_two_thirds_of_the_stake(self):
        for weights, completed in (([34, 33, 11, 11, 11], 3), ([33, 33, 12, 11, 11], 0)):
            with self.subTest(weights=weights):
                content = self.weighted(weights, 3, faults=[crash("replica[2..4]")], stop_at="20s") | {"checks": []}
                result = self.simulate(content) if completed else self.stall(content)
                self.assertEqual(completed, result["consensus"]["requests_completed"])

    def test_replicas_lead_in_proportion_to_their_stake(self):
        rounds = self.complete(self.weighted([50, 30, 20, 0], 100))["consensus"]["rounds"]
        for rank, share in enumerate((50, 30, 20, 0)):
            self.assertAlmostEqual(share, sum(each["proposer"] == f"replica[{rank}]" for each in rounds), delta=2 if share else 0)


class Forensics(SimplexTest):
    def test_finalize_and_nullify_in_one_view_convict(self):
        """replica[2] finalizes view 1 with the first faces. replica[3] nullifies it with the second ones, and leads view 2."""
        content = simplex(4, {"requests": 2}, clients=2, options={"leaders": [2, 3]}, stop_at="3s",
                          faults=[{"behaviour": "two_faced", "agents": "replica[0..1]"},
                                  {"link": "partition", "between": ["replica[2]", "replica[3]"]}])
        result = self.simulate({**content, "checks": ["agreement", "nullification", "forensics"]}, code=CHECK_FAILED)
        agreement, nullification, forensics = result["checks"][:3]
        self.assertEqual(["fail", "fail", "pass"], [check["verdict"] for check in (agreement, nullification, forensics)])
        self.assertIn("nullification of the finalized view 1", nullification["detail"])
        self.assertTrue(forensics["detail"].endswith("proven guilty: replica[0], replica[1]"), forensics["detail"])


if __name__ == "__main__":
    unittest.main()
