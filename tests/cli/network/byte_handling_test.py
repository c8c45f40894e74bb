"""`handling_per_mb` charges the receiver of each byte, and the derived timers allow for it."""

import json
import unittest
from typing import Any

from consensus_protocols import PROTOCOLS
from support import USAGE, CliTest

Json = dict[str, Any]
MS = 10**6
FAST = {"star": {"latency": "1ms", "bandwidth": "100Gbps"}}


def stream(workload: Json, **sink: Any) -> Json:
    return {"platform": FAST,
            "agents": [{"group": "sender", "stack": ["traffic"], "traffic": {"to": "sink"}, "workload": workload},
                       {"group": "sink", "stack": ["traffic"], **sink}]}


def replicated(protocol: str, workload: Json, **replica: Any) -> Json:
    return {"platform": FAST,
            "agents": [{"group": "replica", "count": 4, "stack": [protocol], **replica},
                       {"group": "client", "stack": ["consensus_client"], "workload": workload}]}


class ByteHandlingTest(CliTest):
    def result(self, scenario: Json, *arguments: str) -> Json:
        return self.run_json(self.write("s.yaml", json.dumps(scenario)), "--out", "out", *arguments)

    def latency(self, scenario: Json) -> float:
        return self.result(scenario)["performance"]["latency_ns"]["mean"]


class KnownAnswers(ByteHandlingTest):
    def test_each_step_lasts_for_the_bytes_of_its_message(self) -> None:
        """All messages wait, so each is delivered when the step of the one before ends."""
        workload = {"requests": 12, "every": "1us", "payload": "20kB", "sizes": {"distribution": "lognormal", "shape": 1}}
        for executor in ("exact", "windowed"):
            scenario = stream(workload, handling="2ms", handling_per_mb="7ms")
            self.result({**scenario, "executor": executor, "network": {"header": "500B"}}, "--trace")
            events = [json.loads(line) for line in (self.folder / "out/trace.jsonl").read_text().splitlines()[1:]]
            sizes = [event["bytes"] - 500 for event in events if event["event"] == "sent"]
            times = [event["t"] for event in events if event["event"] == "delivered"]

            self.assertEqual(12, len(set(sizes)))
            self.assertEqual([2 * MS + 7 * size for size in sizes[:-1]], [b - a for a, b in zip(times, times[1:])])

    def test_a_request_costs_its_payload_and_sending_is_free(self) -> None:
        scenario = stream({"requests": 1, "payload": "3MB"})
        plain = self.latency(scenario)
        scenario["agents"][0]["handling_per_mb"] = "5ms"
        self.assertEqual(plain + 15 * MS, self.latency(scenario))

    def test_it_counts_as_handling_under_every_network_model(self) -> None:
        """A message takes 10 ms, and one arrives every 25 ms."""
        scenario = stream({"rate": "40/s", "duration": "2s", "payload": "10kB"}, handling_per_mb="1s")
        for network in ({}, {"transport": "tcp"}, {"model": "flow"}):
            with self.subTest(network):
                result = self.result({**scenario, "network": network}, "--waits")
                self.assertAlmostEqual(10 * MS, result["work_timing"]["messages"]["waits"]["mean_ns"]["handling"], delta=MS / 20)
                self.assertAlmostEqual(0.4, max(host["handling"] for host in result["metrics"]["hosts"]), delta=0.01)

    def test_it_limits_the_throughput_and_is_named(self) -> None:
        result = self.result(stream({"rate": "150/s", "duration": "2s", "payload": "500kB"}, handling_per_mb="20ms"))
        timing = result["work_timing"]["messages"]
        self.assertAlmostEqual(100, timing["completed_per_s"], delta=1)
        self.assertEqual((True, "sink[0]'s message handling"), (timing["saturated"], timing["bottleneck"]))
        self.assertIn("`handling_per_mb`", " ".join(result["causes"]))

    def test_shared_processors_scale_it(self) -> None:
        scenario = {**stream({"requests": 1, "payload": "1MB"}), "processors": "shared",
                    "platform": {"star": {**FAST["star"], "speed": "500Mf"}}}
        plain = self.latency(scenario)
        scenario["agents"][1]["handling_per_mb"] = "10ms"
        self.assertAlmostEqual(plain + 20 * MS, self.latency(scenario), delta=MS / 100)

    def test_the_primary_and_then_the_backups_handle_a_request(self) -> None:
        workload = {"requests": 1, "payload": "2MB"}
        added = self.latency(replicated("pbft", workload, handling_per_mb="15ms")) - self.latency(replicated("pbft", workload))
        self.assertAlmostEqual(2 * 2 * 15 * MS, added, delta=3 * MS)

    def test_a_disk_that_takes_no_time_changes_no_latency(self) -> None:
        workload = {"requests": 20, "every": "3ms", "payload": "100kB"}
        plain = self.latency(replicated("pbft", workload, handling_per_mb="20ms"))
        self.assertAlmostEqual(plain, self.latency(replicated("pbft", workload, handling_per_mb="20ms", disk={"sync": "1us"})),
                               delta=MS / 50)

    def test_a_transfer_costs_its_data(self) -> None:
        def auction(**bidder: Any) -> Json:
            return {"platform": FAST,
                    "agents": [{"group": "buyer", "stack": ["auctioneer"], "workload": {"requests": 1},
                                "auctioneer": {"tasks": [{"operations": "1Gf", "input": "4MB"}]}},
                               {"group": "bidder", "count": 2, "stack": ["bidder"], **bidder}]}

        # The start of the contract travels for 2 ms of that time.
        added = self.latency(auction(handling_per_mb="10ms")) - self.latency(auction())
        self.assertAlmostEqual(4 * 10 * MS - 2 * MS, added, delta=MS / 10)

    def test_it_needs_a_duration(self) -> None:
        for value in ("5", "-1ms", "10MB"):
            text = json.dumps(stream({"requests": 1}, handling_per_mb=value))
            self.assertRegex(self.expect(USAGE, self.conclave("validate", self.write("s.yaml", text))).stderr, r"s\.yaml:1:\d+")


class DerivedTimers(ByteHandlingTest):
    """In each scenario, one input takes longer than the plain timers of the protocol."""

    def assert_undisturbed(self, scenario: Json) -> Json:
        result = self.result({**scenario, "strict": True})
        self.assertEqual(1, result["performance"]["completed_share"])
        return result

    def test_consensus_orders_each_request_once(self) -> None:
        for protocol in PROTOCOLS:
            with self.subTest(protocol):
                scenario = replicated(protocol, {"requests": 3, "every": "20s", "payload": "3MB"}, handling_per_mb="1s")
                result = self.assert_undisturbed(scenario)
                # Each replica needs one copy from the client and one in a proposal at most.
                self.assertLessEqual(result["metrics"]["bytes_sent"], 3 * 7.5 * 3e6)

    def test_a_reliable_layer_retransmits_nothing(self) -> None:
        scenario = stream({"requests": 3, "every": "10s", "payload": "3MB"}, handling_per_mb="1s")
        for group in scenario["agents"]:
            group["stack"] = ["exactly_once", "traffic"]
        self.assertLess(self.assert_undisturbed(scenario)["metrics"]["bytes_sent"], 3.1 * 3e6)

    def test_an_auction_awards_each_task_once(self) -> None:
        for data, buyer, bidder in (("input", "0s", "1s"), ("result", "1s", "0s")):
            with self.subTest(data):
                result = self.assert_undisturbed({"platform": FAST, "agents": [
                    {"group": "buyer", "stack": ["auctioneer"], "workload": {"requests": 4, "every": "700ms"},
                     "handling_per_mb": buyer, "auctioneer": {"tasks": [{"operations": "1Gf", data: "5MB"}]}},
                    {"group": "bidder", "count": 2, "stack": ["bidder"], "bidder": {"capacity": 2}, "handling_per_mb": bidder}]})
                self.assertLess(result["metrics"]["bytes_sent"], 4.1 * 5e6)

    def test_a_hierarchy_suspects_nobody_and_predicts_its_job(self) -> None:
        self.assert_undisturbed({"platform": FAST, "checks": ["tree", "completion", "prediction"], "agents": [
            {"group": "member", "count": 5, "stack": ["hierarchy_member"], "handling_per_mb": "1s"},
            {"group": "owner", "stack": ["job_owner"], "workload": {"requests": 1},
             "job_owner": {"job": {"tasks": 8, "layers": 2, "work": "200Mf", "bytes": "1MB"}}}]})


if __name__ == "__main__":
    unittest.main()
