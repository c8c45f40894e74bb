"""`consensus_client.mempool`: clients spread their bundles, and consensus orders only digests. All routes have 10 ms."""

import json
import sys
import unittest

from consensus_protocols import BYZANTINE, PROTOCOLS
from sizes import count, in_both_sizes, sample
from support import CHECK_FAILED, OK, PROGRAM, PROJECT, USAGE, CliTest

sys.path.insert(0, str(PROJECT / "analysis"))
import narwhal  # noqa: E402

MS = 10**6
STEADY = {"rate": "2000/s", "duration": "1s"}


def cluster(protocol="pbft", workload=STEADY, size=4, client=None, group=None, **sections):
    options = {} if protocol in BYZANTINE else {protocol: {"first_leader": 0}}
    return {"platform": {"star": {"latency": "5ms"}},
            "agents": [{"group": "replica", "count": size, "stack": [protocol], **options},
                       {"group": "client", "count": size, "stack": ["consensus_client"],
                        "consensus_client": {"mempool": True, **(client or {})},
                        "workload": {"start": "100ms", "payload": "512B", **workload}, **(group or {})}], **sections}


def check(result, name):
    return next(each for each in result["checks"] if each["name"] == name)


def copies_per_bundle(result):
    return result["metrics"]["messages_by_kind"]["mempool_bundle"] / result["work"]["requests"]["offered"]


class MempoolTest(CliTest):
    def file(self, content):
        return self.write("s.yaml", json.dumps(content))

    def simulate(self, content, *arguments, code=OK):
        return self.run_json(self.file(content), *arguments, code=code)

    def completes(self, content):
        result = self.simulate(content)
        self.assertEqual(1, result["performance"]["completed_share"])
        self.assertEqual(["holds", "holds"], [check(result, name)["state"] for name in ("availability", "progress")])
        return result


class KnownAnswers(MempoolTest):
    def test_each_byte_travels_once_to_each_other_client(self):
        for protocol in PROTOCOLS:
            with self.subTest(protocol):
                result = self.completes(cluster(protocol, {"rate": "8000/s", "duration": "1s", "payload": "2kB"}, 7))
                self.assertAlmostEqual(1, result["metrics"]["bytes_sent"] / (6 * 8000 * 2000), delta=0.15)
                self.assertEqual(6, copies_per_bundle(result))

    def test_spreading_takes_one_round_trip(self):
        latencies = [self.simulate(cluster(workload={"requests": 1}, client={"mempool": mempool, "bundle": {}}))
                     ["performance"]["latency_ns"]["min"] // MS for mempool in (False, True)]
        self.assertEqual([150, 170], latencies)

    def test_the_clients_processors_limit_the_throughput_without_any_retry(self):
        # Each client handles every byte, so the capacity is 1 / (512 B * 500 ms per MB).
        content = cluster(workload={"rate": "6000/s", "duration": "12s"}, group={"handling_per_mb": "500ms"})
        result = self.completes(content)
        self.assertAlmostEqual(3906, result["performance"]["completed_per_s"], delta=310)
        self.assertEqual(3, copies_per_bundle(result))
        advisories = [each["kind"] for each in result["advisories"]]
        self.assertIn("saturated", advisories)
        self.assertNotIn("load_generator", advisories)

    def test_the_note_on_an_overload_counts_transactions(self):
        content = cluster(workload={"rate": "1500/s", "duration": "5s"})
        content["agents"][0]["execution"] = {"per_request": "1ms"}
        note, = [each["values"] for each in self.simulate(content)["advisories"] if each["kind"] == "saturated"]
        self.assertEqual("transactions", note["work"])
        self.assertAlmostEqual(1500 - 1000, note["backlog_growth_per_s"], delta=25)

    def test_the_derived_retry_allows_for_slow_links(self):
        content = cluster(workload={"requests": 100, "every": "500us", "payload": "5kB"},
                          platform={"star": {"latency": "5ms", "bandwidth": "500kbps"}})
        self.assertEqual(3, copies_per_bundle(self.completes(content)))

    @in_both_sizes
    def test_it_meets_the_measurements_to_which_it_is_fitted(self):
        rows = [(("narwhal_hotstuff", 4, 70_000), "per_s", 0.15), (("narwhal_hotstuff", 20, 150_000), "per_s", 0.15),
                (("three_chain", 20, 40_000), "latency_ms", 0.25)]
        for row, metric, tolerance in sample(rows, len(rows)):
            with self.subTest(row):
                point = narwhal.Point(*row)
                ratio = getattr(narwhal.simulate(PROGRAM, point), metric) / getattr(narwhal.measurements()[point], metric)
                self.assertAlmostEqual(1, ratio, delta=tolerance)


class Faults(MempoolTest):
    def test_every_transaction_completes_despite_loss_and_a_crashed_leader(self):
        faults = [{"link": "loss", "probability": "5%"}, {"behaviour": "crash", "agents": "replica[0]", "at": "500ms"}]
        for protocol in PROTOCOLS:
            for network in {}, {"transport": "tcp"}:
                with self.subTest(protocol=protocol, network=network):
                    self.completes(cluster(protocol, faults=faults, network=network))

    def test_only_a_member_without_a_receipt_gets_a_bundle_again(self):
        lost = {"link": "loss", "probability": "100%", "senders": "client[0]", "receivers": "client[2..3]", "until": "300ms"}
        result = self.completes(cluster(workload={"requests": 1}, faults=[{**lost, "kinds": ["mempool_bundle"]}]))
        self.assertEqual(4 * 3 + 2, result["metrics"]["messages_by_kind"]["mempool_bundle"])

    def test_a_partition_causes_only_probes_and_one_more_copy(self):
        split = {"link": "partition", "between": ["client[0..1]", "client[2..3]"], "until": "10s"}
        result = self.completes(cluster(workload={"rate": "400/s", "duration": "10s"}, faults=[split]))
        self.assertLess(copies_per_bundle(result), 3 + 2 + 0.5)

    def test_one_faulty_client_of_four_stops_no_other(self):
        for fault in ({"behaviour": "crash", "at": "450ms"}, {"behaviour": "silent"}, {"behaviour": "twins"},
                      {"behaviour": "equivocate"}, {"behaviour": "forge_signature"}, {"behaviour": "corrupt_bytes"},
                      {"behaviour": "crash_recover", "state": "lost", "at": "450ms", "lasts": "200ms"}):
            with self.subTest(fault):
                faults = [{**fault, "agents": "client[3]"}, {"link": "loss", "probability": "5%"}]
                result = self.simulate(cluster(faults=faults))
                self.assertEqual("holds", check(result, "availability")["state"])
                self.assertGreaterEqual(check(result, "progress")["judged"], 1500)

    def test_more_than_f_faulty_clients_miss_no_deadline_but_stop_the_service(self):
        for behaviour in "crash", "silent":
            with self.subTest(behaviour):
                faults = [{"behaviour": behaviour, "agents": "client[2..3]", "at": "600ms"}]
                progress = check(self.simulate(cluster(faults=faults), code=CHECK_FAILED), "progress")
                self.assertNotEqual("violated", progress["state"])
                self.assertIn("excused, because more than f clients of the mempool", progress["detail"])
                self.assertIn("no waiting work has completed since", progress["detail"])

    def assert_stops(self, content):
        self.assertIn("no waiting work has completed since",
                      check(self.simulate(content, code=CHECK_FAILED), "progress")["detail"])

    def test_a_healthy_mempool_does_not_hide_a_stopped_one(self):
        content = cluster(workload={"every": "1s", "duration": "100s"},
                          faults=[{"behaviour": "crash", "agents": "client[2..3]", "at": "5s"}])
        content["agents"].append({**content["agents"][1], "group": "other"})
        self.assert_stops(content)

    def test_a_later_fault_of_the_other_clients_does_not_hide_the_stop(self):
        for later in {"behaviour": "crash"}, {"behaviour": "process_kill", "lasts": "1s"}:
            with self.subTest(later):
                faults = [{"behaviour": "crash", "agents": "client[2..3]", "at": "5s"},
                          {**later, "agents": "client[0..1]", "at": "100s"}]
                self.assert_stops(cluster(workload={"every": "1s", "duration": "10s"}, faults=faults))

    def test_its_bound_starts_again_after_such_an_outage(self):
        down = {"behaviour": "crash_recover", "agents": "client[2..3]", "at": "600ms", "until": "5s", "state": "kept"}
        result = self.simulate(cluster(faults=[down], checks=[{"progress": {"within": "3s"}}]))
        self.assertGreater(result["performance"]["latency_ns"]["max"], 4000 * MS)

    def test_f_faulty_clients_do_not_excuse_the_replicas(self):
        faults = [{"behaviour": "crash", "agents": ["client[3]", "replica[2..3]"], "at": "600ms"}]
        self.assertEqual("violated", check(self.simulate(cluster(faults=faults), code=CHECK_FAILED), "progress")["state"])

    def test_an_outage_does_not_excuse_the_bundles_that_were_submitted_before_it(self):
        faults = [{"behaviour": "crash", "agents": "replica[2..3]", "at": "600ms"},
                  {"behaviour": "crash", "agents": "client[2..3]", "at": "3s"}]
        self.assertEqual("violated", check(self.simulate(cluster(faults=faults), code=CHECK_FAILED), "progress")["state"])

    def test_a_few_late_bundles_are_no_overload(self):
        faults = [{"behaviour": "equivocate", "agents": "client[0]"}, {"link": "loss", "probability": "3%"}]
        content = cluster("hotstuff", {"rate": "1000/s", "start": "0s", "duration": "5s", "payload": "1kB"}, faults=faults,
                          network={"transport": "tcp"}, platform={"star": {"latency": "5ms", "bandwidth": "1Gbps"}})
        self.assertIs(False, self.simulate(content)["performance"]["saturated"])

    def test_it_works_inside_a_reliable_layer(self):
        content = cluster(faults=[{"link": "loss", "probability": "5%"}])
        for group in content["agents"]:
            group["stack"].insert(0, "exactly_once")
        self.completes(content)

    @in_both_sizes
    def test_a_search_finds_nothing(self):
        self.expect(OK, self.conclave("explore", PROJECT / "docs/templates/searches/mempool.yaml",
                                      f"--schedules={count(30, 2000)}", timeout=3600))


class Scenarios(MempoolTest):
    def test_both_executors_of_the_engine_and_the_run_folder_agree(self):
        content = cluster("hotstuff", group={"handling_per_mb": "10ms"}, faults=[{"link": "loss", "probability": "5%"}])
        result = self.simulate(content, "--set=executor=windowed", "--out", "out")
        self.assertEqual(result["fingerprint"], self.simulate(content, "--set=executor=exact")["fingerprint"])
        self.assertEqual(result["fingerprint"], self.run_json("out/scenario.yaml")["fingerprint"])

    def test_a_single_client_is_its_own_quorum(self):
        self.completes(cluster("raft", size=1))

    def test_it_needs_a_client_for_each_replica_and_no_reads(self):
        for changes, problem in (({"group": {"count": 3}}, "set `agents.client.count` to 4"),
                                 ({"client": {"read_only": "10%"}}, "sends no reads")):
            with self.subTest(problem):
                self.assertIn(problem, self.expect(USAGE, self.conclave("validate", self.file(cluster(**changes)))).stderr)


if __name__ == "__main__":
    unittest.main()
