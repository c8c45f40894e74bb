"""`consensus_client.bundle`: one request carries many transactions. All routes have 10 ms."""

import json
import re
import unittest

from consensus_protocols import BYZANTINE, PROTOCOLS
from support import OK, PROJECT, USAGE, CliTest

MS = 10**6

# In `solo`, one replica decides each request alone. `scribe` reports an execution without a Service.
SOLO = """\
import conclave
from conclave import consensus


@conclave.protocol("solo", family="consensus", traits=conclave.Traits(quorum="majority", promises=[]))
class Solo(conclave.Agent):
    def on_start(self):
        self.service, self.slot = consensus.Service(), 0

    @conclave.on(consensus.ClientRequest)
    def on_client_request(self, sender, request):
        self.service.admit(request)
        if self.service.waiting():
            self.slot += 1
            self.service.execute(self.slot, self.service.batch(1))


@conclave.protocol("scribe", family="consensus", traits=conclave.Traits(quorum="majority", promises=[]))
class Scribe(conclave.Agent):
    @conclave.on(consensus.ClientRequest)
    def on_client_request(self, sender, request):
        self.emit(consensus.Executed(sequence=request.number, client=sender, transactions=request.transactions))
"""


def cluster(protocol, client, workload, replica=None, **sections):
    options = {} if protocol in BYZANTINE or protocol not in PROTOCOLS else {protocol: {"first_leader": 0}}
    return {"platform": {"star": {"latency": "5ms"}},
            "agents": [{"group": "replica", "count": 4, "stack": [protocol], **options, **(replica or {})},
                       {"group": "client", "stack": ["consensus_client"], "consensus_client": client,
                        "workload": {"start": "100ms", "payload": "100B", **workload}}], **sections}


class BundleTest(CliTest):
    def file(self, content):
        return self.write("s.yaml", json.dumps(content))

    def simulate(self, content, *arguments):
        return self.run_json(self.file(content), *arguments)


class KnownAnswers(BundleTest):
    def test_a_transaction_waits_for_half_of_the_time_in_which_its_bundle_fills(self):
        for protocol in PROTOCOLS:
            with self.subTest(protocol):
                alone = self.simulate(cluster(protocol, {}, {"every": "500ms", "requests": 4, "payload": "50kB"}))
                bundled = self.simulate(cluster(protocol, {"bundle": {"bytes": "50kB", "wait": "1s"}},
                                                {"every": "1ms", "requests": 2000}))
                performance = bundled["performance"]
                self.assertEqual(("transactions", 2000), (performance["kind"], performance["completed"]))
                self.assertEqual(4, bundled["work"]["requests"]["completed"])

                base = alone["performance"]["latency_ns"]["mean"]
                self.assertAlmostEqual(250, (performance["latency_ns"]["mean"] - base) / MS, delta=15)
                self.assertAlmostEqual(450, (performance["latency_ns"]["p90"] - base) / MS, delta=27)

    def overloaded(self, content):
        result = self.simulate({**content, "over_time": {"every": "1s", "after": "2s"}, "stop_at": "8s", "checks": ["agreement"]})
        self.assertAlmostEqual(1000, result["performance"]["completed_per_s"], delta=80)

    def test_an_overloaded_executor_serves_one_transaction_in_its_time(self):
        for protocol in PROTOCOLS:
            with self.subTest(protocol):
                self.overloaded(cluster(protocol, {"bundle": {"bytes": "5kB"}}, {"rate": "1500/s", "duration": "8s"},
                                        {"execution": {"per_request": "1ms"}}))

    def test_it_charges_the_transactions_of_a_validator_too(self):
        self.overloaded({"platform": {"star": {"latency": "5ms"}},
                         "agents": [{"group": "validator", "count": 4, "stack": ["mysticeti"], "execution": {"per_request": "1ms"},
                                     "workload": {"rate": "1500/s", "duration": "8s"}}]})

    def test_it_charges_them_in_your_own_protocol(self):
        self.write("solo.py", SOLO)
        content = cluster("solo", {"bundle": {"bytes": "1kB"}}, {"requests": 10, "burst": 10},
                          {"count": 1, "execution": {"per_request": "5ms"}}, python=["solo.py"])
        self.assertEqual(20 + 10 * 5, self.simulate(content)["performance"]["latency_ns"]["max"] // MS)

    def test_a_protocol_in_python_can_state_the_count_itself(self):
        self.write("solo.py", SOLO)
        content = cluster("scribe", {"bundle": {"bytes": "1kB"}}, {"requests": 11, "burst": 11},
                          {"count": 1, "execution": {"per_request": "5ms"}}, python=["solo.py"], stop_at="500ms")
        self.conclave("run", self.file(content), "--trace", "--out", "out")
        records = [json.loads(line).get("record", {}) for line in (self.folder / "out/trace.jsonl").read_text().splitlines()]
        self.assertEqual([10, None], [each.get("transactions") for each in records if each.get("name") == "executed"])


class Results(BundleTest):
    STEADY = {"every": "1ms", "requests": 1000}

    def test_the_summary_counts_transactions_and_their_bundles(self):
        file = self.file(cluster("pbft", {"bundle": {"bytes": "2kB"}}, self.STEADY))
        summary = self.expect(OK, self.conclave("run", file, "--verbose")).stdout
        self.assertRegex(summary, r"transactions +1000 of 1000")
        self.assertIn("50 bundles carried the transactions", summary)
        self.assertRegex(summary, r"progress.* 1000 transactions within")

    def test_waits_name_the_time_before_the_bundle_leaves(self):
        for bundle, part, mean in (({"wait": "99500us"}, "timer", 50), ({"bytes": "2kB"}, "waiting", 9)):
            with self.subTest(part):
                result = self.simulate(cluster("pbft", {"bundle": bundle}, self.STEADY))
                waits = result["work_timing"]["transactions"]["waits"]
                self.assertEqual({part: mean, "travel": 50}, {key: ns // MS for key, ns in waits["mean_ns"].items() if ns >= MS})
                self.assertIn("bundle.wait" if part == "timer" else "its bundle to be sealed", json.dumps(waits))

    def test_outstanding_counts_bundles(self):
        # Each bundle takes 50 ms, and the last one fills after 100 ms.
        content = cluster("pbft", {"bundle": {"bytes": "1kB"}, "outstanding": 1}, {"every": "1ms", "requests": 100})
        result = self.simulate(content)
        self.assertEqual(9 + 10 * 50 - 90, result["performance"]["latency_ns"]["max"] // MS)
        self.assertIn("its turn in the client", json.dumps(result["work_timing"]["transactions"]["waits"]))

    def test_an_overload_has_one_bottleneck_for_bundles_and_transactions(self):
        content = cluster("hotstuff", {"bundle": {"bytes": "10kB"}}, {"rate": "1100/s", "duration": "15s", "payload": "512B"},
                          platform={"star": {"latency": "5ms", "bandwidth": "10Mbps"}})
        content["agents"][1]["count"] = 8
        notes = [each["text"] for each in self.simulate(content)["advisories"] if each["kind"] == "saturated"]
        self.assertEqual([True], ["the uplink of each leader" in text for text in notes])

    def test_the_derived_bound_allows_for_a_long_wait(self):
        result = self.simulate(cluster("pbft", {"bundle": {"wait": "1min"}}, {"requests": 3, "every": "1ms"}))
        self.assertEqual(3, result["performance"]["completed"])

    def test_a_refused_bundle_fails_its_transactions(self):
        content = cluster("pbft", {"bundle": {"bytes": "1kB"}}, {"every": "1ms", "requests": 15},
                          {"pbft": {"context": {"payload_max": {"bytes": "600B"}}}})
        performance = self.simulate(content)["performance"]
        self.assertEqual((10, 5), (performance["failed"], performance["completed"]))


class Faults(BundleTest):
    def test_every_transaction_completes_despite_loss_and_a_crashed_leader(self):
        faults = [{"link": "loss", "probability": "2%"}, {"behaviour": "crash", "agents": "replica[0]", "at": "500ms"}]
        for protocol in PROTOCOLS:
            with self.subTest(protocol):
                result = self.simulate(cluster(protocol, {"bundle": {}}, {"rate": "2000/s", "duration": "1s"}, faults=faults))
                self.assertEqual(1, result["performance"]["completed_share"])

    def test_a_restart_loses_the_open_transactions_only_with_the_memory(self):
        for state, failed in (("kept", 0), ("lost", 5)):
            with self.subTest(state):
                down = {"behaviour": "crash_recover", "agents": "client", "at": "180ms", "until": "300ms", "state": state}
                content = cluster("pbft", {"bundle": {"bytes": "1kB"}}, {"every": "1ms", "requests": 15}, faults=[down])
                result = self.simulate(content)
                self.assertEqual((failed, 15 - failed), (result["performance"]["failed"], result["performance"]["completed"]))


class Advice(BundleTest):
    def test_what_cannot_be_bundled_is_refused(self):
        for client, workload, problem in (({"read_only": "10%"}, {}, "sends no reads"),
                                          ({"proposals": [{"name": "a"}]}, {}, "sends no `proposals`"),
                                          ({"closed_loop": True}, {}, "remove `closed_loop`"),
                                          ({"outstanding": 2}, {"every": "1us"}, "give the workload a `rate`"),
                                          ({"bundle": {"bytes": "0B"}}, {}, "expected 1B to")):
            with self.subTest(problem):
                file = self.file(cluster("pbft", {"bundle": {}, **client}, {"requests": 5, **workload}))
                self.assertIn(problem, self.expect(USAGE, self.conclave("validate", file)).stderr)

    def test_an_embedded_client_is_refused(self):
        peers = {"group": "peer", "count": 2, "stack": ["committed", "traffic"], "workload": {"requests": 1},
                 "committed": {"messages": ["traffic_item"], "consensus_client": {"bundle": {}}}}
        file = self.file({"agents": [{"group": "replica", "count": 4, "stack": ["pbft"]}, peers]})
        self.assertIn("inside another component makes no bundles", self.expect(USAGE, self.conclave("validate", file)).stderr)

    def test_only_a_run_with_millions_of_executions_gets_the_note(self):
        for client, requests, noted in (({}, 51_000, True), ({}, 49_000, False), ({"bundle": {}}, 51_000, False)):
            with self.subTest(client=client, requests=requests):
                file = self.file(cluster("raft", client, {"every": "10ms", "requests": requests}, {"count": 100}))
                checked = self.expect(OK, self.conclave("validate", file))
                self.assertEqual(noted, "consensus_client.bundle` is not set" in checked.stdout + checked.stderr)


class Curve(BundleTest):
    def test_the_guide_leads_from_the_starter_to_the_shipped_study(self):
        self.expect(OK, self.conclave("new", "scenario", "consensus"))
        guide = (PROJECT / "docs/consensus.md").read_text()
        self.write("curve.yaml", re.search(r"<!-- file: curve.yaml -->\n```yaml\n(.*?)```", guide, re.DOTALL)[1])

        tables = []
        for sweep in ("curve.yaml", PROJECT / "analysis/studies/latency_throughput.yaml"):
            where = ("--where", "rate = 10000/s and design = PBFT", "--db", f"{len(tables)}.sqlite")
            tables.append(re.findall(r"^  PBFT .*", self.expect(OK, self.conclave("sweep", "run", sweep, *where)).stdout, re.M))
        self.assertEqual(2, len(tables[0]))
        self.assertEqual(*tables)


if __name__ == "__main__":
    unittest.main()
