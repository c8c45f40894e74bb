"""Agents learn of a fault that begins during the run only by what they observe."""

import json
import unittest
from typing import Any

from consensus_protocols import PROTOCOLS
from consensus_support import ConsensusTest

Document = dict[str, Any]
NARROW = {"link": "bandwidth", "agents": "replica", "limit": "2Mbps", "from": "2s"}
# A leader sends three copies of each request of 4 kB.
CAPACITY_PER_S = 2e6 / (3 * 8 * 4000)
TCP = {"network": {"transport": "tcp"}}


def scenario(protocol: str, *faults: Document, clients: int = 1, latency: str = "20ms", options: Any = None,
             **workload: Any) -> Document:
    client = {} if "rate" in workload else {"closed_loop": True, "outstanding": 40}
    return {"platform": {"star": {"latency": latency}}, "faults": list(faults), "over_time": {"every": "1s"},
            "agents": [{"group": "replica", "count": 4, "stack": [protocol], protocol: options or {}},
                       {"group": "client", "count": clients, "stack": ["consensus_client"], "consensus_client": client,
                        "workload": {"duration": "30s", "payload": "4kB", **workload}}]}


def rate(result: Document, begin_s: int, end_s: int) -> float:
    return sum(step["done_per_s"] for step in result["over_time"]["requests"]["steps"][begin_s:end_s]) / (end_s - begin_s)


def notes(result: Document, kind: str) -> list[Document]:
    return [each["values"] for each in result["advisories"] if each["kind"] == kind]


class Batches(ConsensusTest):
    def test_every_protocol_is_unchanged_before_a_limit_and_serves_under_it(self) -> None:
        for protocol in PROTOCOLS:
            with self.subTest(protocol):
                result = self.simulate(scenario(protocol, NARROW))
                self.assertEqual(rate(self.simulate(scenario(protocol) | {"stop_at": "3s"}), 0, 2), rate(result, 0, 2))
                self.assertGreater(rate(result, 15, 30), CAPACITY_PER_S / 2)

    def test_batches_return_to_the_usual_size(self) -> None:
        result = self.simulate(scenario("tendermint", NARROW | {"until": "10s"}, duration="16s"))
        note, = notes(result, "batches_reduced")
        self.assertTrue(2e9 < note["from_ns"] < 10e9 <= note["until_ns"] < 11e9, note)
        self.assertGreater(rate(result, 12, 16), 0.9 * rate(result, 0, 2))

    def test_an_idle_replica_forgets_a_loss(self) -> None:
        loss = {"link": "loss", "probability": "5%", "from": "10s", "until": "20s"}
        content = scenario("hotstuff", loss, clients=4, latency="30ms", rate="4/s", payload="10kB", duration="20s")
        late = {"rate": "40/s", "start": "600s", "duration": "20s", "payload": "10kB"}
        content["agents"].append({"group": "late", "count": 4, "stack": ["consensus_client"], "workload": late})
        self.assertEqual([], notes(self.simulate(content | TCP | {"seed": 2}), "batches_reduced"))

    def test_batches_stay_small_only_while_a_loss_lasts(self) -> None:
        def note_with(**end: str) -> Document:
            loss = {"link": "loss", "probability": "5%", "from": "10s", **end}
            content = scenario("hotstuff", loss, clients=4, latency="30ms", rate="40/s", arrivals="poisson", payload="10kB",
                               duration="50s")
            note, = notes(self.simulate(content | TCP | {"stop_at": "50s", "promised_checks": False}), "batches_reduced")
            return note

        self.assertLess(note_with(until="20s").get("until_ns", 50e9), 32e9)
        self.assertNotIn("until_ns", note_with())

    def test_the_recorded_scenario_and_the_other_executor_reproduce_the_run(self) -> None:
        loss = {"link": "loss", "probability": "3%", "from": "2s"}
        for content in scenario("hotstuff", NARROW, duration="8s"), scenario("tendermint", loss, duration="8s") | TCP:
            result = self.simulate(content)
            self.assertTrue(notes(result, "batches_reduced"))
            again = self.run_json(self.out / "scenario.yaml", "--no-trace", "--set=executor=windowed", "--threads=2")
            self.assertEqual(result["fingerprint"], again["fingerprint"])

    def test_a_stated_size_stays_and_the_run_names_one_that_works(self) -> None:
        result = self.simulate(scenario("tendermint", NARROW, payload="8kB", options={"batch_bytes": "1MB"}), code=1)
        self.assertEqual([], notes(result, "batches_reduced"))
        self.assertIn("tendermint.batch_bytes", " ".join(result["causes"]))
        note, = notes(result, "batches_not_reduced")
        self.simulate(scenario("tendermint", NARROW, payload="8kB", options={"batch_bytes": f"{note['value_bytes']}B"}))

    def test_a_partition_or_a_permanent_fault_is_no_sign_of_congestion(self) -> None:
        cut = {"link": "partition", "agents": "replica[0..1]", "from": "1s", "until": "4s"}
        for more in [], [NARROW | {"from": "0s"}], [{"link": "loss", "probability": "2%"}]:
            with self.subTest(more):
                result = self.simulate(scenario("hotstuff", cut, *more, rate="10/s", duration="8s") | TCP)
                self.assertEqual(2, sum(each["option"].endswith(("timeout", "retry")) for each in result["consensus"]["timers"]))
                self.assertEqual([], notes(result, "batches_reduced"))
                self.assertNotIn("congestion_hint", result["sent"])


class Clients(ConsensusTest):
    def test_raft_serves_an_open_loop_at_three_quarters_of_a_later_limit(self) -> None:
        for clients in 1, 100:
            for seed in 1, 2, 3:
                with self.subTest(clients=clients, seed=seed):
                    content = scenario("raft", NARROW | {"limit": "4Mbps"}, clients=clients, latency="2ms", rate="25/s",
                                       payload="5kB", arrivals="poisson")
                    result = self.simulate(content | {"seed": seed})
                    self.assertIn("congestion_hint", result["sent"])
                    self.assertGreater(rate(result, 2, 30), 22)

    def test_a_client_returns_to_the_nearest_follower_after_a_partition(self) -> None:
        def late_latency(*faults: Document) -> float:
            content = scenario("raft", *faults, options={"first_leader": 0, "pre_vote": True}, rate="10/s", payload="100B")
            content["platform"] = {"regions": {"names": ["a", "b", "c"], "hosts": 2, "round_trips": [
                ["1ms", "40ms", "60ms"], ["40ms", "1ms", "30ms"], ["60ms", "30ms", "1ms"]]}}
            content["agents"][0] |= {"count": 3, "hosts": ["a-0", "b-0", "c-0"]}
            content["agents"][1] |= {"hosts": ["b-1"], "consensus_client": {"ask": "nearest"}}
            return self.simulate(content)["over_time"]["requests"]["steps"][28]["latency_ns"]

        cut = {"link": "partition", "agents": "replica[1]", "from": "2s", "until": "4s"}
        self.assertAlmostEqual(late_latency(), late_latency(cut), delta=1e6)


class Explanations(ConsensusTest):
    def cause_test(self, fault: Document) -> Document:
        content = scenario("tendermint", fault, rate="300/s", duration="4s") | {"checks": [{"progress": {"within": "4s"}}]}
        return self.run_json(self.write("s.yaml", json.dumps(content)), "--no-trace", code=1)["cause_test"]

    def test_a_later_limit_is_the_cause_of_a_failure(self) -> None:
        test = self.cause_test(NARROW | {"from": "1s", "until": "12s"})
        self.assertEqual("needs_faults", test["checks"][0]["result"])
        self.assertNotIn("kept_options", test)

    def test_a_cause_test_names_the_options_that_a_permanent_limit_has_chosen(self) -> None:
        test = self.cause_test(NARROW | {"from": "0s"})
        self.assertIn("as derived for the limited or lossy links", " ".join(test["summary"]))
        self.assertEqual(["agents.replica"], test["kept_options"])

    def test_permanent_loss_under_tcp_has_a_note(self) -> None:
        for protocol, load in ("raft", {}), ("pbft", {}), ("simplex", {"rate": "20/s"}):
            with self.subTest(protocol):
                content = scenario(protocol, {"link": "loss", "probability": "2%"}, duration="2s", **load)
                self.assertTrue(notes(self.simulate(content | TCP), "batch_limited_by_fault"))

    def test_timers_ignore_the_load_after_the_end(self) -> None:
        def election_timeout(*groups: Document, **workload: Any) -> float:
            content = scenario("raft", latency="1ms", payload="100B", **{"rate": "10/s", "duration": "70s", **workload})
            content["agents"][0]["handling"] = "1ms"
            content["agents"] += groups
            self.simulate(content | {"stop_at": "3s", "expect": {"warnings": ["optional never_began"]}})
            return float(self.recorded("election_timeout"))

        usual = election_timeout()
        peak = [{"for": "60s", "factor": 1}, {"for": "10s", "factor": 1000}]
        pause = [{"for": "60s", "factor": 0}, {"for": "10s", "factor": 1}]
        large = {"rate": "5000/s", "duration": "70s", "profile": pause, "payload": "10MB"}
        self.write("rows.csv", "time (s)\n" + "".join(f"{row / 10}\n" for row in range(600)) + "60\n" * 20000)

        self.assertEqual(usual, election_timeout(profile=peak))
        for late in large, {"replay": "rows.csv"}:
            with self.subTest(late):
                self.assertEqual(usual, election_timeout({"group": "late", "stack": ["consensus_client"], "workload": late}))

    def test_the_note_on_a_timer_names_the_later_peak_that_has_raised_it(self) -> None:
        for stated in {}, {"election_timeout": "6s"}:
            content = scenario("raft", {"behaviour": "crash", "agents": "replica[0]", "at": "1s"}, latency="1ms",
                               options={"first_leader": 0} | stated, rate="10/s", payload="100B", duration="32s",
                               profile=[{"for": "30s", "factor": 1}, {"for": "2s", "factor": 30}])
            content["agents"][0]["handling"] = "10ms"
            notes = [each for each in self.simulate(content)["notes"] if "raft.election_timeout" in each]
            self.assertEqual([] if stated else [True], ["A later peak of the workload has raised" in note for note in notes])


if __name__ == "__main__":
    unittest.main()
