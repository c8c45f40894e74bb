"""Replicas catch up after long outages under load, and the results of such runs name their causes."""

import csv
import json
import unittest

from consensus_protocols import PROTOCOLS
from consensus_support import ConsensusTest, scenario

ROTATING = ("hotstuff", "tendermint", "simplex")


def loaded(protocol, load, seconds, *faults, latency="500us", payload=200_000, **more):
    """Four replicas whose leader's link of 100 Mbit/s is used to this share."""
    every = round(4 * 3 * payload * 8 / 100 / load)
    workload = {"arrivals": "poisson", "every": f"{every}us", "duration": f"{seconds}s", "payload": f"{payload}B"}
    return scenario(protocol, 4, workload, clients=4, star={"latency": latency, "bandwidth": "100Mbps"},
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

    def test_the_same_largest_block_has_the_same_timeout_at_any_load(self):
        for protocol in ROTATING:
            with self.subTest(protocol):
                timeouts = []
                for load in (0.5, 0.85):
                    self.simulate(loaded(protocol, load, 3, latency="20ms", options={"batch_bytes": "2MB"}))
                    timeouts.append(self.recorded("timeout"))
                self.assertGreater(timeouts[0], 1)
                self.assertAlmostEqual(*timeouts, delta=0.11)  # timers are rounded up to two digits

    def test_the_longest_of_successive_timeouts_is_named(self):
        options = {"timeout": "2s", "timeout_precommit": "1s"}
        content = scenario("tendermint", 4, {"requests": 12, "every": "1us"}, options=options, client={"outstanding": 1},
                           faults=[crash(1, 0)])

        def blamed():
            note, = (each["values"] for each in self.drain(content)["advisories"] if each["kind"] == "costly_timer")
            return note["option"].split(".")[-1], note["stalls"]

        self.assertEqual(("timeout", 3), blamed())
        content["agents"][0]["tendermint"]["timeout_precommit"] = "3s"
        self.assertEqual(("timeout_precommit", 3), blamed())

    def test_slow_views_long_after_a_fault_are_not_blamed_on_retransmission(self):
        content = scenario("pbft", 4, {"requests": 10, "every": "1s"}, star={"latency": "50ms"}, options={"resend": "80ms"},
                           faults=[restart(3, 0.6, 0.1)])
        timers = self.drain(content)["work_timing"]["requests"]["waits"]["timers"]
        self.assertNotIn("pbft.resend", [timer["name"] for timer in timers])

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

        note, = notes(certificates="list", new_view="full")
        self.assertRegex(note, r"`new_view` messages filled the uplink of replica\[1\] .*combined` and `new_view: digests`")
        self.assertEqual([], notes())


class Mysticeti(ConsensusTest):
    def validators(self, workload, *faults):
        group = {"group": "replica", "count": 4, "stack": ["mysticeti"], "workload": workload}
        return self.simulate(scenario("mysticeti", 4, {}, star={"latency": "5ms", "bandwidth": "25Mbps"}, agents=[group],
                                      faults=list(faults), stop_at="100s", checks=["agreement"]))

    def test_loss_at_most_doubles_the_median_under_load(self):
        workload = {"arrivals": "poisson", "every": "90ms", "duration": "80s", "payload": "70kB"}
        calm, lossy = self.validators(workload), self.validators(workload, {"link": "loss", "probability": "1%"})
        self.assertLess(latency(lossy, "p50", "transactions"), 2 * latency(calm, "p50", "transactions"))

    def test_causes_count_the_lost_transactions_and_name_no_client(self):
        result = self.validators({"every": "10ms", "duration": "3s"}, restart(1, 1, 1, "lost"))
        work = result["work"]["transactions"]
        self.assertIn(f"{work['failed']} of {work['offered']} transactions were lost", result["causes"][0])
        self.assertGreater(result["work"]["requests"]["failed"], 0)
        self.assertNotIn("client", " ".join(result["causes"]))

    def test_skipped_slots_are_counted_apart(self):
        silent = {"behaviour": "silent", "agents": "replica[0]"}
        outcome = self.validators({"every": "100ms", "duration": "3s"}, silent)["consensus"]
        committed, skipped = (outcome["leader_slots"][key]["total"] for key in ("committed", "skipped"))
        self.assertEqual((outcome["rounds_decided"], committed), (committed + skipped, outcome["round_latency_ns"]["count"]))
        self.assertAlmostEqual(3, committed / skipped, delta=0.2)


class MysticetiClients(OutageTest):
    def filling(self, share, seconds, *faults):
        """Four clients whose requests fill this share of each replica's downlink, which carries 12 per second."""
        workload = {"arrivals": "poisson", "every": f"{int(4000 / 12 / share)}ms", "duration": f"{seconds}s", "payload": "104166B"}
        return self.drain(scenario("mysticeti", 4, workload, clients=4, star={"latency": "5ms", "bandwidth": "10Mbps"},
                                   seed=3, faults=list(faults), stop_at=f"{seconds + 200}s", checks=["agreement"]))

    def test_rolling_restarts_leave_no_backlog(self):
        for lasts in (5, 60):
            with self.subTest(lasts):
                result = self.filling(0.75, 200 + 4 * lasts, *(restart(i, 10 + (lasts + 40) * i, lasts) for i in range(4)))
                self.assertLess(latency(result, "p50"), 6)
                self.assertLess(latency(result), 30)

    def test_a_replica_that_gets_no_requests_through_is_avoided(self):
        deaf = {"link": "partition", "senders": "client", "receivers": "replica[1]", "at": "10s"}
        self.assertLess(latency(self.filling(0.5, 100, deaf), "p90"), 6)


class MysticetiReturns(ConsensusTest):
    def worst(self, state, *faults, **group):
        """Each validator's worst latency from 80 s on, when their own transactions use 75% of links of 10 Mbit/s."""
        workload = {"arrivals": "poisson", "every": "200ms", "duration": "200s", "payload": "62500B"}
        group = {"group": "replica", "count": 4, "stack": ["mysticeti"], "mysticeti": {"state": state}, "workload": workload,
                 **group}
        content = scenario("mysticeti", 4, {}, star={"latency": "5ms", "bandwidth": "10Mbps"}, agents=[group],
                           faults=list(faults), stop_at="500s", checks=["agreement", "total_order", "integrity", "certificates"])
        result = self.run_json(self.write("s.yaml", json.dumps(content)), "--tables", "--out", self.folder / "run")
        self.assertEqual(0, result["work"]["transactions"]["open"])
        units = [unit for unit in csv.DictReader((self.folder / "run/work_units.csv").read_text().splitlines())
                 if (unit["kind"], unit["state"]) == ("transactions", "completed") and int(unit["offered_ns"]) > 80e9]
        return [max(int(unit["latency_ns"]) for unit in units if unit["owner"] == f"replica[{rank}]") / 1e9 for rank in range(4)]

    def test_a_snapshot_replaces_the_executed_transactions(self):
        for state in ("kept", "lost"):
            with self.subTest(state):
                self.assertLess(max(self.worst("1MB", restart(1, 20, 60, state))), 12)

    def test_a_replay_outlasts_the_history_and_delays_the_others_little(self):
        returned, *others = self.worst("1GB", restart(0, 20, 60))
        self.assertLess(returned, 60 * 0.75 / 0.25)
        self.assertLess(max(others), 20)

    def test_a_validator_restarts_from_the_headers_on_its_disk(self):
        faults = restart(1, 20, 60, "disk"), restart(1, 86, 0.5, "disk"), restart(2, 88, 5, "disk")
        self.assertLess(max(self.worst("0B", *faults, disk={"sync": "5ms"})), 12)


if __name__ == "__main__":
    unittest.main()
