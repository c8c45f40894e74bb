"""Reliable layers that keep their state on disk, and the weaker options of their receivers."""

import json
import unittest

from delivery_support import DeliveryTest, pair
from sizes import in_both_sizes, sample
from support import CHECK_FAILED, OK, USAGE, unwrapped

MS = 1_000_000
CHECKS = ["no_duplication", {"conservation": {"within": "5s"}}]


def durable(layers=("exactly_once",), requests=1, every="100ms", syncs=("2ms", "3ms"), traffic=None, **receiver):
    """A producer and a consumer with disks. `receiver` has further options of the consumer's reliable layer."""
    scenario = pair(layers, requests, every, traffic=traffic or {})
    for group, sync, options in zip(scenario["agents"], syncs, ({}, receiver)):
        group.update({"disk": {"sync": sync}, layers[0]: {"durable": True, **options}})
    return {**scenario, "stop_at": "60s", "checks": CHECKS}


def stop(agents, at, behaviour="power_failure", **options):
    keeps = {"keeps": 0} if behaviour == "power_failure" else {}
    return {"behaviour": behaviour, "agents": agents, "at": at, "lasts": "10ms", **keeps, **options}


def failed(report):
    return [check["name"] for check in report["checks"] if check["verdict"] == "fail"]


class DurableDeliveryTest(DeliveryTest):
    def test_the_latency_grows_by_the_syncs_that_precede_a_delivery(self):
        for layers in (["exactly_once"], ["at_least_once"], ["exactly_once", "fifo"], ["exactly_once", "dag"]):
            volatile = self.simulate(pair(layers, 20, "100ms"))["outcome"]["delivery"]["latency_ns"]["worst"]
            for record, syncs in (("with_step", 2 + 3), ("before_step", 2 + 3), ("after_step", 2)):
                latency = self.simulate(durable(layers, 20, record=record))["outcome"]["delivery"]["latency_ns"]
                self.assertEqual([volatile + syncs * MS] * 2, [latency["median"], latency["worst"]], (layers, record))

    def test_syncs_are_batched_and_cause_no_retransmission(self):
        report = self.simulate(durable(requests=1000, every="1ms", syncs=("300ms", "300ms")))
        result = report["outcome"]["delivery"]
        self.assertEqual((1000, 0), (result["delivered"], result["retransmissions"]))
        self.assertLessEqual(report["metrics"]["disk"]["syncs"], 2 * (1000 // 300 + 3))
        self.assertLessEqual(result["latency_ns"]["worst"], 4 * 300 * MS + 2 * MS)

    def test_the_log_does_not_grow_with_the_run(self):
        """Also if dead letters leave holes in the numbers."""
        scenario = durable(["exactly_once", "fifo"], 3000, "5ms")
        scenario["agents"][0]["exactly_once"].update(attempts=1, timeout="20ms")
        faults = [{"link": "loss", "probability": "2%"}, *(stop(group, "15500ms") for group in ("producer", "consumer"))]
        expect = {"warnings": ["fault_after_work"]}  # The restarts only show what the logs hold at the end.
        path = self.write("log.yaml", json.dumps({**scenario, "faults": faults, "expect": expect}))
        self.expect(OK, self.conclave("run", path, "--out", "log", "--trace"))
        trace = (self.folder / "log/trace.jsonl").read_text()
        events = [json.loads(line) for line in trace.splitlines() if '"record":{"name":"disk_' in line]
        recovered = [event["record"]["records"] for event in events if event["record"]["name"] == "disk_recovered"]
        self.assertEqual(2, len(recovered))
        self.assertLess(max(recovered), 100)

        # A snapshot also holds the messages that wait at that moment, so the smallest ones show what stays.
        for agent in (0, 1):
            sizes = [event["record"]["bytes"] for event in events
                     if (event["agent"], event["record"].get("what")) == (agent, "snapshot")]
            self.assertLessEqual(min(sizes[-10:]), min(sizes[:10]))

    def test_every_kind_of_restart_from_disk_resumes_the_outbox(self):
        unreachable = {"link": "partition", "agents": "consumer", "until": "1s"}
        for fault in (stop("producer", "600ms"), stop("producer", "600ms", "process_kill"),
                      stop("producer", "600ms", "crash_recover", state="disk")):
            result = self.simulate(durable(["exactly_once", "fifo"], 5), faults=[unreachable, fault],
                                   checks=[*CHECKS, "fifo_order"])["outcome"]["delivery"]
            self.assertEqual((5, 0), (result["delivered"], result["duplicates"]), fault)

    def test_a_restart_resets_neither_the_attempts_nor_the_deadline(self):
        for options, key in (({"attempts": 4, "timeout": "100ms", "factor": 1}, "dead_lettered"),
                             ({"deadline": "400ms"}, "expired")):
            scenario = durable()
            scenario["agents"][0]["exactly_once"].update(options, jitter="none")
            faults = [{"link": "loss", "probability": "100%"}, stop("producer", "250ms", "process_kill")]
            result = self.stall(scenario, faults=faults, stop_at="450ms")["outcome"]["delivery"]
            self.assertEqual(1, result[key])

    def test_only_a_synced_message_is_accepted(self):
        for fault, accepted in ((stop("producer", "1ms"), 0), (stop("producer", "1ms", "process_kill"), 1)):
            report = self.simulate(durable(), faults=[fault]) if accepted else self.stall(durable(), faults=[fault])
            result = report["outcome"]["delivery"]
            self.assertEqual({"accepted": accepted, "not_accepted": 1 - accepted, "lost": 0, "repeated": 0}, result["durable"])
            self.assertEqual(accepted, result["delivered"])

    def test_an_accepted_message_keeps_its_deadline_across_a_restart(self):
        faults = [{"link": "loss", "probability": "100%"}, stop("producer", "50ms")]
        report = self.simulate(durable(), CHECK_FAILED, faults=faults, stop_at="8s", checks=CHECKS[1:])
        self.assertEqual((["conservation"], 1), (failed(report), report["work"]["messages"]["open"]))

    def test_a_request_is_excused_during_the_longer_of_two_overlapping_stops(self):
        self.simulate(durable(requests=10), faults=[stop("producer", "150ms", lasts="500ms"), stop("producer", "250ms")],
                      expect={"warnings": ["idle_behaviour"]})  # The second stop finds the producer down.

    @in_both_sizes
    def test_each_weaker_option_has_its_window(self):
        """The first message arrives at 3 ms, and its receipt is synced at 6 ms. The second must arrive in any case."""
        lose, kill = stop("consumer", "4ms"), stop("consumer", "4ms", "process_kill")
        cases = [({}, lose, 0, 0, "exactly once"), ({}, kill, 0, 0, "exactly once"),
                 ({"acknowledge": "before_sync"}, lose, 1, 0, "at most once (`acknowledge: before_sync`)"),
                 ({"acknowledge": "before_sync"}, kill, 0, 0, "at most once"),
                 ({"record": "before_step"}, lose, 0, 0, "at most once"),
                 ({"record": "before_step"}, kill, 1, 0, "at most once (`record: before_step`)"),
                 ({"record": "after_step"}, lose, 0, 1, "at least once (`record: after_step`)"),
                 ({"record": "after_step"}, kill, 0, 0, "at least once")]
        for layers in sample((["exactly_once"], ["exactly_once", "fifo"]), 2):
            for options, fault, lost, repeated, guarantee in cases:
                with self.subTest(layers=layers, options=options, fault=fault):
                    scenario = durable(layers, 2, "1s", **options)
                    report = self.simulate(scenario, CHECK_FAILED if lost or repeated else OK, faults=[fault])
                    result = report["outcome"]["delivery"]
                    self.assertEqual((lost, repeated), (result["durable"]["lost"], result["durable"]["repeated"]))
                    self.assertEqual((2 - lost, repeated), (result["delivered"], result["duplicates"]))
                    self.assertEqual(["no_duplication"] * repeated + ["conservation"] * lost, failed(report))
                    for check in report["checks"][:len(CHECKS)]:
                        self.assertIn(f"across restarts, `consumer` delivers {guarantee}", check["detail"])

    def test_a_verdict_promises_nothing_for_an_end_that_is_not_durable(self):
        consumer = "; across restarts, `consumer` delivers exactly once"
        cases = [(None, consumer), (0, "; `producer` is not durable, so its restart can lose messages" + consumer),
                 (1, "; `consumer` is not durable, so its restart can repeat messages")]
        for volatile, clauses in cases:
            scenario = durable()
            if volatile is not None:
                del scenario["agents"][volatile]["disk"], scenario["agents"][volatile]["exactly_once"]
            for check in self.simulate(scenario)["checks"][:len(CHECKS)]:
                self.assertEqual(clauses, check["detail"][check["detail"].index(";"):])

    def test_an_option_at_the_wrong_end_is_reported(self):
        for layer in ("fifo", "per_key", "dag"):
            for answers in (False, True):
                scenario = durable(["exactly_once", layer])
                for group in scenario["agents"]:
                    group["exactly_once"].update(record="after_step", acknowledge="before_sync")
                    group[layer] = {"after_dead_letter": "hold"}
                if answers:
                    scenario["agents"][1]["traffic"] = {"to": "producer", "answers": "100%", "keys": 2}
                scenario["agents"][0]["traffic"]["keys"] = 2
                unused = {one["values"]["option"] for one in self.simulate(scenario)["advisories"] if one["kind"] == "no_effect"}
                self.assertEqual(set() if answers else {f"agents.consumer.{layer}.after_dead_letter",
                                                        "agents.producer.exactly_once.acknowledge",
                                                        "agents.producer.exactly_once.record"}, unused)

    def test_a_stop_within_a_step_neither_loses_nor_repeats_a_message(self):
        """The stops hit the steps that submit, send, receive and commit the first message. A pause overlaps each."""
        for group, at in (("producer", "1500us"), ("producer", "4500us"), ("consumer", "6500us"), ("consumer", "10500us")):
            for behaviour in ("power_failure", "process_kill"):
                scenario = durable(["exactly_once", "fifo"], 2)
                for each in scenario["agents"]:
                    each["handling"] = "1ms"
                pause = {"behaviour": "pause", "agents": group, "from": "11ms", "until": "30ms"}
                result = self.simulate(scenario, faults=[stop(group, at, behaviour), pause])["outcome"]["delivery"]
                accepted = 1 if at == "1500us" else 2
                self.assertEqual((accepted, accepted, 0),
                                 (result["durable"]["accepted"], result["delivered"], result["duplicates"]), (at, behaviour))

    def test_a_lost_message_stays_lost_if_its_retransmission_is_discarded(self):
        scenario = durable(["at_least_once", "fifo"], 2, "1s", record="before_step")
        report = self.simulate(scenario, CHECK_FAILED, faults=[stop("consumer", "4ms", "process_kill")])
        self.assertEqual(1, report["outcome"]["delivery"]["durable"]["lost"])

    def test_the_search_finds_the_fault_of_each_weaker_option(self):
        for options, check in (({"acknowledge": "before_sync"}, "conservation"), ({"record": "before_step"}, "conservation"),
                               ({"record": "after_step"}, "no_duplication")):
            path = self.write("weak.yaml", json.dumps(durable(requests=3, **options)))
            self.expect(OK, self.conclave("run", path, "--no-trace"))
            found = f"{next(iter(options.values()))}.yaml"
            self.expect(CHECK_FAILED, self.conclave("explore", path, "--schedules", "3000", "--jobs", "1", "-o", found))
            self.assertEqual([check], failed(self.run_json(found, "--no-trace", code=CHECK_FAILED)))

    def test_the_search_finds_no_fault_with_the_defaults(self):
        path = self.write("strong.yaml", json.dumps(durable(["exactly_once", "fifo"], 3)))
        self.expect(OK, self.conclave("explore", path, "--schedules", "300", "--jobs", "1"))

    def test_a_stack_that_cannot_be_durable_is_rejected(self):
        on = {"exactly_once": {"durable": True}}
        disk = {"disk": {"sync": "1ms"}}
        cases = [(["exactly_once", layer, "traffic"], {**on, **disk}, f"`{layer}` cannot keep its state on disk")
                 for layer in ("causal", "conversations", "sequencer", "atomic_broadcast")]
        cases += [(["exactly_once", "traffic"], on, "the group `peer` has no disk"),
                  (["exactly_once", "traffic"], disk, "with `durable: true` also at_least_once, exactly_once"),
                  (["exactly_once", "raft"], {**on, **disk}, "`raft` uses the disk itself")]
        for stack, keys, message in cases:
            group = {"group": "peer", "count": 3, "stack": stack, **keys}
            path = self.write("bad.yaml", json.dumps({"platform": {"star": {"hosts": 3}}, "agents": [group], "stop_at": "1s"}))
            errors = unwrapped(self.expect(USAGE, self.conclave("run", path)).stderr)
            self.assertRegex(errors, r"bad.yaml:1:\d+")
            self.assertIn(message, errors)


if __name__ == "__main__":
    unittest.main()
