"""Replicas catch up after long outages under load, and the results of such runs name their causes."""

import unittest

from consensus_protocols import PROTOCOLS
from consensus_support import ConsensusTest, scenario

ROTATING = ("hotstuff", "tendermint", "simplex")


def loaded(protocol, load, seconds, *faults, latency="500us", payload=200_000, **more):
    """Four replicas whose leader's link of 100 Mbit/s is used to this share."""
    every = round(4 * 3 * payload * 8 / 100 / load)
    workload = {"arrivals": "poisson", "every": f"{every}us", "duration": f"{seconds}s", "payload": f"{payload}B"}
    return scenario(protocol, 4, workload, clients=4, star={"latency": latency, "bandwidth": "100Mbps"}, edition=2,
                    faults=list(faults), stop_at=f"{seconds + 60}s", checks=["agreement", "total_order", "integrity"], **more)


def restart(rank, at, lasts, state="kept"):
    return {"behaviour": "crash_recover", "agents": f"replica[{rank}]", "at": f"{at}s", "lasts": f"{lasts}s", "state": state}


def crash(rank, at):
    return {"behaviour": "crash", "agents": f"replica[{rank}]", "at": f"{at}s"}


def latency(result, statistic="max", work="requests"):
    return result["work_timing"][work]["latency_ns"][statistic] / 1e9


class OutageTest(ConsensusTest):
    def drain(self, content):
        result = self.simulate(content)
        self.assertEqual(0, result["work"]["requests"]["open"])
        return result


class CatchingUp(OutageTest):
    def test_rolling_restarts_without_state(self):
        for protocol in PROTOCOLS:
            with self.subTest(protocol):
                result = self.drain(loaded(protocol, 0.7, 130, *(restart(i, 8 + 30 * i, 5, "lost") for i in range(4))))
                self.assertLess(latency(result), 12)

    def test_pbft_changes_views_only_for_the_restarted_primaries(self):
        result = self.drain(loaded("pbft", 0.5, 160, *(restart(i, 8 + 30 * i, 5) for i in range(4))))
        self.assertEqual(4, result["consensus"]["highest_view"])
        self.assertLess(latency(result), 5)

    def test_a_pbft_backup_gets_a_large_state_once_and_votes_again(self):
        result = self.drain(loaded("pbft", 0.5, 90, restart(2, 5, 30), crash(3, 75), options={"state": "200MB"}))
        self.assertEqual((0, 1), (result["consensus"]["highest_view"], result["sent"].get("state_content")))
        self.assertLess(latency(result), 1.5)

    def test_a_pbft_replica_turns_from_a_crashed_peer_to_another(self):
        cut = {"link": "partition", "between": ["replica[3]", "replica"], "at": "5s", "lasts": "5s"}
        workload = {"arrivals": "poisson", "every": "50ms", "duration": "40s", "payload": "200B"}
        result = self.drain(scenario("pbft", 4, workload, client={"ask": "all"}, faults=[cut, crash(2, 20)], seed=1))
        self.assertEqual(1, result["consensus"]["highest_view"])


class Stalls(OutageTest):
    def test_the_leader_timeout_ends_with_the_full_batch(self):
        for protocol in ROTATING:
            with self.subTest(protocol):
                timeouts = []
                for load in (0.05, 0.75, 0.85):
                    self.simulate(loaded(protocol, load, 10, latency="20ms"))
                    timeouts.append(self.recorded("timeout"))
                self.assertEqual([1, timeouts[2]], timeouts[:2])
                self.assertLessEqual(max(timeouts), 2.2)

    def test_retries_add_little_to_the_load(self):
        result = self.drain(loaded("tendermint", 0.6, 40, restart(1, 5, 20)))
        self.assertLess(result["sent"]["request"], 1.25 * 4 * result["work"]["requests"]["offered"])

    def test_saturation_by_an_absent_leader_names_the_option(self):
        timing = self.simulate(loaded("simplex", 0.7, 60, crash(1, 5)))["work_timing"]["requests"]
        self.assertTrue(timing["saturated"])
        self.assertIn("`skip_absent_leaders`", timing["bottleneck"])

    def test_a_message_that_fills_a_link_is_named_with_its_options(self):
        def notes(**options):
            content = scenario("pbft", 22, {"requests": 32, "every": "500ms"}, star={"bandwidth": "5Mbps"}, options=options,
                               faults=[crash(0, 15.3)], stop_at="100s", checks=["agreement"])
            return [note for note in self.drain(content)["notes"] if "filled the" in note]

        note, = notes()
        self.assertRegex(note, r"`new_view` messages filled the uplink of replica\[1\] .*combined` and `new_view: digests`")
        self.assertEqual([], notes(certificates="combined", new_view="digests"))


class Mysticeti(ConsensusTest):
    def validators(self, workload, *faults):
        group = {"group": "replica", "count": 4, "stack": ["mysticeti"], "workload": workload}
        return self.simulate(scenario("mysticeti", 4, {}, star={"latency": "5ms", "bandwidth": "25Mbps"}, agents=[group],
                                      faults=list(faults), stop_at="100s", checks=["agreement"]))

    def test_loss_at_most_doubles_the_median_under_load(self):
        workload = {"arrivals": "poisson", "every": "90ms", "duration": "80s", "payload": "70kB"}
        calm, lossy = self.validators(workload), self.validators(workload, {"link": "loss", "probability": "1%"})
        self.assertLess(latency(lossy, "p50", "transactions"), 2 * latency(calm, "p50", "transactions"))

    def test_skipped_slots_are_counted_apart(self):
        silent = {"behaviour": "silent", "agents": "replica[0]"}
        outcome = self.validators({"every": "100ms", "duration": "3s"}, silent)["consensus"]
        committed, skipped = (outcome["leader_slots"][key]["total"] for key in ("committed", "skipped"))
        self.assertEqual((outcome["rounds_decided"], committed), (committed + skipped, outcome["round_latency_ns"]["count"]))
        self.assertAlmostEqual(3, committed / skipped, delta=0.2)


if __name__ == "__main__":
    unittest.main()
