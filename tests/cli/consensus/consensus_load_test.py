"""Under sustained load a fault costs what the protocol makes it cost, and the run says what its timers cost."""

import re
import unittest

from consensus_protocols import ROTATING_PROPOSER, with_option
from consensus_support import ConsensusTest, scenario

WAN = {"latency": "20ms", "bandwidth": "20Mbps"}
CRASH = {"behaviour": "crash", "agents": "replica[1]", "at": "0s"}


def loaded(protocol, load, duration="20s", n=4, **keys):
    """20 requests a second take this share of the link on which a leader sends them to all others."""
    workload = {"arrivals": "poisson", "every": "200ms", "duration": duration, "payload": f"{int(load * 125_000 / (n - 1))}B"}
    return scenario(protocol, n, workload, clients=4, **{"star": WAN, **keys})


def timers(result):
    return {timer["option"].rsplit(".", 1)[1]: timer for timer in result["consensus"]["timers"]}


def latency(result, statistic):
    return result["consensus"]["request_latency_ns"][statistic] / 1e9


class Load(ConsensusTest):
    def batch_bytes(self):
        return re.search(r"\bbatch_bytes: (\w+)", (self.out / "scenario.yaml").read_text()).group(1)

    def test_the_timeout_is_a_few_latencies_and_does_not_expire_without_a_fault(self):
        for protocol in ROTATING_PROPOSER:
            with self.subTest(protocol):
                result = self.simulate(loaded(protocol, 0.7))
                self.assertLess(self.recorded("timeout"), 5 * latency(result, "p50"))
                self.assertNotIn("timeout", timers(result))
                self.assertEqual(result["fingerprint"], self.run_json(self.out / "scenario.yaml", "--no-trace")["fingerprint"])

    def test_a_timeout_shrinks_the_batches_only_if_they_would_not_fit(self):
        for protocol in ROTATING_PROPOSER:
            with self.subTest(protocol):
                self.simulate(loaded(protocol, 0.7))
                derived, timeout = self.batch_bytes(), self.recorded("timeout")
                result = self.simulate(loaded(protocol, 0.7, options={"timeout": f"{int(timeout * 1500)}ms"}))
                self.assertEqual(derived, self.batch_bytes())
                self.assertNotIn("batch_bytes", " ".join(result["notes"]))
                result = self.simulate(loaded(protocol, 0.7, options={"timeout": "500ms"}))
                self.assertIn("a larger batch would not be ordered within the timeout", " ".join(result["notes"]))

    def test_the_first_election_does_not_wait_for_the_load(self):
        workload = {"arrivals": "poisson", "every": "640ms", "duration": "2s", "payload": "500kB"}
        result = self.simulate(scenario("raft", 4, workload, clients=4, star={"bandwidth": "100Mbps"}, stop_at="5s"))
        self.assertGreater(self.recorded("election_timeout"), 0.5)
        self.assertLess(result["consensus"]["rounds"][0]["proposed_at_ns"], 0.4e9)

    def test_a_backlog_causes_neither_retries_nor_a_view_change(self):
        workload = {"arrivals": "poisson", "every": "40ms", "duration": "4s", "payload": "20kB"}  # 240% of the link
        content = scenario("pbft", 4, workload, clients=4, star=WAN, client={"outstanding": 200})
        result = self.simulate(content)
        self.assertGreater(latency(result, "max"), 2 * self.recorded("view_timeout"))
        self.assertEqual(0, result["consensus"]["highest_view"])
        self.assertEqual(result["consensus"]["requests_offered"], result["sent"]["request"])

    def test_the_timers_of_a_backlog_grow_no_faster_than_its_requests(self):
        for protocol in "raft", "pbft":
            with self.subTest(protocol):
                def fired(duration):
                    workload = {"rate": "100/s", "duration": duration, "payload": "8kB"}
                    content = scenario(protocol, 4, workload, star={"latency": "5ms", "bandwidth": "10Mbps"}, stop_at="200s")
                    return self.simulate(content)["metrics"]["timers_fired"]

                self.assertLess(fired("20s"), 6 * fired("5s"))

    def test_a_primary_that_censors_a_client_under_load_is_replaced(self):
        censor = {"link": "loss", "kinds": ["request"], "senders": ["client[0]", "replica[1..3]"], "receivers": "replica[0]"}
        result = self.simulate(loaded("pbft", 0.7, faults=[censor]))
        self.assertEqual(1, result["consensus"]["highest_view"])
        self.assertLess(latency(result, "max"), self.recorded("retry") + 2 * self.recorded("view_timeout"))

    def test_nothing_that_tcp_still_delivers_is_repeated(self):
        loss = {"link": "loss", "probability": "2%"}
        for protocol, option in {"hotstuff": "resend", "simplex": "resend", "pbft": "resend"}.items():
            with self.subTest(protocol):
                sent = [self.simulate(loaded(protocol, 0.1, n=7, options=options, faults=[loss], client={"retry": "100s"},
                                             network={"transport": "tcp"}))["bytes"] for options in ({}, {option: "100s"})]
                self.assertLess(sent[0], 1.15 * sent[1])


class Costs(ConsensusTest):
    def test_each_turn_of_a_crashed_leader_costs_one_timeout_of_simplex(self):
        result = self.complete(scenario("simplex", 4, {"requests": 12, "every": "1us"}, client={"outstanding": 1}, faults=[CRASH]))
        timeout = timers(result)["timeout"]
        # Three views in four order one request each, and the three live replicas time out in the fourth.
        self.assertEqual((10**9, 4, 12), (timeout["value_ns"], timeout["stalls"], timeout["expiries"]))
        self.assertAlmostEqual(4, timeout["waited_ns"] / 1e9, delta=0.05)
        self.assertIn("waited 4 times for `agents.replica.simplex.timeout` (1 s). With `skip_absent_leaders",
                      " ".join(result["notes"]))

    def blamed(self, content):
        """The timer that takes most of the latency, if one does."""
        waits = self.complete(content)["work_timing"]["requests"]["waits"]
        half = sum(waits["mean_ns"].values()) / 2
        return [timer["name"].split(".")[1] for timer in waits["timers"] if timer["mean_ns"] > half]

    def test_a_retry_timer_is_named_only_if_something_was_missing(self):
        content = scenario("pbft", 4, {"requests": 10, "every": "1s"}, star={"latency": "50ms"}, options={"resend": "80ms"},
                           client={"retry": "200ms"})
        self.assertEqual([], self.blamed(content))
        loss = {"link": "loss", "probability": "20%", "senders": "replica", "receivers": "replica"}
        self.assertEqual(["resend"], self.blamed(scenario("pbft", 4, {"requests": 20, "every": "1s"}, faults=[loss],
                                                          options={"view_timeout": "1min"})))

    def test_the_wait_for_a_view_change_is_not_blamed_on_retransmission(self):
        equivocate = {"behaviour": "equivocate", "agents": "replica[0]", "from": "10s", "rival_values": False}
        content = scenario("pbft", 4, {"requests": 300, "every": "100ms"}, client={"outstanding": 50}, faults=[equivocate], seed=2)
        result = self.complete(content)
        self.assertGreaterEqual(timers(result)["resend"]["stalls"], 3)
        slowest = {timer["name"]: timer["slowest_ns"] for timer in result["work_timing"]["requests"]["waits"]["timers"]}
        self.assertGreater(slowest["pbft.view_timeout"], 2 * slowest["pbft.resend"])

    def test_the_wait_for_the_end_of_a_partition_is_not_blamed_on_a_timer(self):
        splits = [{"link": "partition", "between": ["replica[0..1]", "replica[2..3]"], "at": f"{at}s", "lasts": "4s"}
                  for at in (3, 11, 19)]
        for protocol in ("raft", "simplex"):
            with self.subTest(protocol):
                result = self.complete(scenario(protocol, 4, {"requests": 25, "every": "1s"}, faults=splits))
                self.assertFalse({"costly_timer", "long_timer"} & {each["kind"] for each in result["advisories"]})

    def test_sessions_do_not_decide_the_cost_of_waiting_for_a_crashed_leader_of_mysticeti(self):
        workload = {"arrivals": "poisson", "every": "100ms", "duration": "20s"}
        results = [self.simulate(scenario("mysticeti", 7, workload, options={"skip_absent_leaders": False}, client=client,
                                          star={"latency": "10ms"}, faults=[CRASH])) for client in ({}, {"outstanding": 1000})]
        self.assertLess(latency(results[0], "p50"), 2 * latency(results[1], "p50"))

    def test_the_timers_of_layers_and_disks_are_not_counted(self):
        content = scenario("pbft", 4, {"requests": 200, "every": "10ms"})
        content["agents"][0]["disk"] = {"sync": "1ms"}
        for group in content["agents"]:
            group["stack"].insert(0, "exactly_once")
        self.assertEqual({}, timers(self.complete(content)))

    def test_backoff_is_the_factor_between_successive_timeouts(self):
        crashes = {**CRASH, "agents": "replica[0..2]"}
        expected = {"pbft": 2 * (1 + 3 + 9), "hotstuff": 1 + 3 + 9, "tendermint": 2 * (1 + 3 + 9)}
        self.assertEqual({*expected, "simplex"}, set(with_option("backoff")))  # Simplex backs off only after a slow view
        for protocol, seconds in expected.items():
            with self.subTest(protocol):
                options = {"backoff": 3, "first_leader": 0} | ({"timeout_step": "0s"} if protocol == "tendermint" else {})
                result = self.complete(scenario(protocol, 10, {"requests": 1}, options=options, client={"ask": "all"},
                                                faults=[crashes]))
                self.assertAlmostEqual(seconds, latency(result, "max"), delta=0.1)


if __name__ == "__main__":
    unittest.main()
