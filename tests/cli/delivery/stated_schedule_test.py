"""A stated retry schedule is followed exactly."""

import collections
import itertools
import json
import random
import unittest

from sizes import count, in_both_sizes
from support import CHECK_FAILED, OK, CliTest

MS = 1_000_000
FULL_SCHEDULE = {"timeout": "1s", "factor": 3, "cap": "1h", "attempts": 4, "jitter": "none"}


def outage(seconds):
    return [{"behaviour": "crash_recover", "agents": "endpoint", "at": "30s", "lasts": f"{seconds}s"}]


def random_schedule(draw):
    """The options, and the times of a message's attempts in ms."""
    timeout, factor, attempts = draw.choice([160, 640, 1280, 12800]), draw.choice([1, 1.5, 2, 3]), draw.randint(1, 6)
    options = {"timeout": f"{timeout}ms", "factor": factor, "attempts": attempts}
    waits = [round(timeout * factor**k) for k in range(attempts - 1)]
    if draw.random() < 0.4:
        options["cap"] = f"{3 * timeout}ms"
        waits = [min(wait, 3 * timeout) for wait in waits]
    return options, [0, *itertools.accumulate(waits)]


class StatedSchedule(CliTest):
    def simulate(self, options, faults, layers=("at_least_once",), workload=None, trace="--no-trace", **keys):
        stack = [*layers, "traffic"]
        sender = {"group": "sender", "stack": stack, layers[0]: options, "traffic": {"to": "endpoint"},
                  "workload": workload or {"rate": "1/s", "duration": "140s"}}
        scenario = {"agents": [sender, {"group": "endpoint", "stack": stack}], "faults": faults, **keys}
        ran = self.conclave("run", self.write("s.yaml", json.dumps(scenario)), "--json", "--out", "run", trace)
        self.assertIn(ran.returncode, (OK, CHECK_FAILED), ran.stderr)
        self.report = json.loads(ran.stdout)
        return self.report

    def lost(self, *arguments, **keys):
        messages = self.simulate(*arguments, **keys)["work"]["messages"]
        return messages["offered"] - messages["completed"]

    def retries_ms(self):
        """The times of the retransmissions of each message, by its position in the workload."""
        times = collections.defaultdict(list)
        for event in map(json.loads, (self.folder / "run/trace.jsonl").read_text().splitlines()):
            if event.get("event") == "emitted" and event["record"]["name"] == "retransmitted":
                times[event["record"]["token"] - 1].append(event["t"] / MS)
        return times

    def test_the_derived_end_waits_for_a_finite_schedule_whose_acknowledgements_are_lost(self):
        unanswered = [{"link": "partition", "senders": "endpoint"}]
        for options in ({"timeout": "10s", "factor": 2, "attempts": 4}, {"timeout": "200s", "factor": 3, "attempts": 4},
                        {"timeout": "10s", "factor": 2, "deadline": "100s"}):
            with self.subTest(options):
                delivery = self.simulate(options, unanswered, workload={"requests": 2, "every": "30s"})["outcome"]["delivery"]
                self.assertEqual((6, 2), (delivery["duplicates"], delivery["given_up"]))

    def test_heartbeats_on_a_finite_schedule_do_not_keep_a_run_going(self):
        schedule = {"timeout": "1s", "factor": 2, "attempts": 6}
        agents = [{"group": "replica", "count": 3, "stack": ["exactly_once", "raft"], "exactly_once": schedule},
                  {"group": "client", "stack": ["exactly_once", "consensus_client"], "workload": {"requests": 1}}]
        crash = {"behaviour": "crash", "agents": "replica[2]", "at": "100ms"}
        scenario = self.write("s.yaml", json.dumps({"agents": agents, "faults": [crash]}))
        self.assertLess(self.run_json(scenario)["sim_time_s"], 200)

    @in_both_sizes
    def test_attempts_and_losses_in_an_outage_equal_the_calculation(self):
        for seed in range(count(10, 150)):
            draw = random.Random(seed)
            options, offsets = random_schedule(draw)
            seconds, layer = draw.randint(1, 100), draw.choice(["at_least_once", "exactly_once"])
            retries, losses = {}, 0
            for message in range(140):
                times = [1000 * message + offset for offset in offsets]
                in_vain = len(list(itertools.takewhile(lambda time: 30_000 <= time < 30_000 + 1000 * seconds, times)))
                losses += in_vain == len(times)
                if times[1:in_vain + 1]:
                    retries[message] = times[1:in_vain + 1]
            with self.subTest(options, seconds=seconds):
                self.assertEqual(losses, self.lost(options, outage(seconds), layers=[layer], trace="--trace"))
                self.assertEqual(retries, self.retries_ms())
                self.assertEqual("pass", self.report["verdict"])

    def test_a_gap_in_an_order_does_not_advance_an_attempt(self):
        cut = [{"link": "partition", "agents": "endpoint", "from": "2900ms", "until": "3100ms"}]
        self.simulate({**FULL_SCHEDULE, "timeout": "5s"}, cut, layers=["exactly_once", "fifo"], trace="--trace")
        self.assertEqual({3: [8000]}, self.retries_ms())

    def test_no_default_alters_the_schedule(self):
        plain = {"timeout": "1s", "jitter": "none", "congestion_control": False}
        for default, options, losses in (("congestion_control", FULL_SCHEDULE, 100 - 13),
                                         ("cap", {**plain, "factor": 2, "attempts": 8}, 0),
                                         ("jitter", {"timeout": "2s", "attempts": 4, "pace": False}, 100 - 14),
                                         ("attempts", {**plain, "timeout": "500ms", "factor": 1, "deadline": "2min"}, 0)):
            with self.subTest(default):
                self.assertEqual(losses, self.lost(options, outage(100)))
                self.assertEqual(self.report["fingerprint"], self.run_json("run/scenario.yaml")["fingerprint"])

    def test_a_stated_window_in_bytes_keeps_congestion_control(self):
        options = {**FULL_SCHEDULE, "window_bytes": "1MB"}
        self.assertNotEqual(100 - 13, self.lost(options, outage(100)))
        self.assertEqual(0, self.lost(options, []))

    def test_a_stated_congestion_control_applies_and_a_timeout_alone_keeps_it(self):
        def retransmissions(options):
            return self.simulate(options, outage(60))["outcome"]["delivery"]["retransmissions"]

        for options in {**FULL_SCHEDULE, "congestion_control": True}, {"timeout": "1s"}:
            uncontrolled = retransmissions({**options, "congestion_control": False})
            self.assertLess(retransmissions(options), uncontrolled / 2)

    def test_no_default_window_delays_attempts(self):
        workload = {"rate": "100/s", "start": "29s", "duration": "22s"}
        self.assertEqual(100 * (20 - 13), self.lost(FULL_SCHEDULE, outage(20), workload=workload))

    def test_only_a_stated_window_limits_an_idle_link(self):
        wan = {"platform": {"star": {"latency": "50ms"}}, "workload": {"rate": "20000/s", "requests": 3000}}
        for options, is_limited in ({}, False), ({"window": 4000}, False), ({"window": 1000}, True):
            self.assertEqual(is_limited, self.simulate(options, [], **wan)["performance"]["latency_ns"]["max"] > 101 * MS)


if __name__ == "__main__":
    unittest.main()
