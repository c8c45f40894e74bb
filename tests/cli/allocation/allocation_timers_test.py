"""Auctions and hierarchies on slow or distant networks: derived timers, warnings about given ones, and pacing."""

import re
import unittest

from support import CHECK_FAILED, OK, PROJECT, CliTest

WAN_5 = f"{{ file: {PROJECT}/platforms/wan_5_regions.xml }}"
WAN_21 = f"{{ file: {PROJECT}/platforms/wan_21_regions.xml }}"
FAR = "{ star: { hosts: 7, latency: 30ms } }"


def auction(platform, bidders, options="", requests=20, bidder="", checks="auction_holders, auction_payments"):
    return f"""
seed: 1
platform: {platform}
crypto: {{ signatures: modelled }}
agents:
  - group: auctioneer
    count: 1
    stack: [auctioneer]
    auctioneer: {{ {options} tasks: [{{ operations: 200Mf }}] }}
    workload: {{ requests: {requests}, every: 1s }}
  - {{ group: bidder, count: {bidders}, stack: [bidder], bidder: {{ {bidder} }} }}
stop_at: 300s
checks: [{checks}]
"""


def bundles(agents, bandwidth, options, stop_at="60s"):
    return f"""
seed: 1
platform: {{ star: {{ hosts: {agents}, bandwidth: {bandwidth} }} }}
agents: [{{ group: robot, count: {agents}, stack: [cbba], cbba: {{ {options} }} }}]
stop_at: {stop_at}
checks: [cbba_bundles]
"""


def hierarchy(platform, members, job, options="", faults="", stop_at="10s"):
    return f"""
seed: 1
platform: {platform}
crypto: {{ signatures: modelled }}
agents:
  - {{ group: member, count: {members}, stack: [hierarchy_member], hierarchy_member: {{ {options} }} }}
  - {{ group: owner, count: 1, stack: [job_owner], job_owner: {{ job: {{ {job} }} }}, workload: {{ requests: 1 }} }}
faults: [{faults}]
stop_at: {stop_at}
checks: [tree, {{ completion: {{ failed_most: 0 }} }}, role_holder]
"""


class TimerTest(CliTest):
    def simulate(self, scenario, code=OK):
        return self.run_json(self.write("timers.yaml", scenario), "--no-trace", "--out", "run", code=code)

    def resolved(self, option):
        """The value of an option in the scenario that the last run recorded."""
        return re.findall(rf"\b{option}: ([^,\s}}]+)", (self.folder / "run/scenario.yaml").read_text())[-1]

    def assert_warns(self, report, option):
        self.assertRegex("\n".join(report["warnings"]), rf"\.{option}` .*needs at least \d.*because")


class Auctions(TimerTest):
    def test_distant_bidders_are_in_time(self):
        report = self.simulate(auction(FAR, 6))
        self.assertEqual(20, report["outcome"]["auction"]["done"])
        self.assertEqual({"fulfilled": 20}, report["outcome"]["auction"]["contract_ends"])
        self.assertEqual([], report["warnings"])

    def test_bids_from_all_regions_count(self):
        report = self.simulate(auction(WAN_5, 199, "mechanism: second_price,", requests=1))
        self.assertEqual(199, report["outcome"]["auction"]["auctions"][0]["bids_taken"])

    def test_a_local_network_keeps_the_plain_defaults(self):
        self.simulate(auction("{ star: { hosts: 7 } }", 6))
        self.assertEqual(["100ms", "50ms", "100ms"], [self.resolved(name) for name in ("answer_within", "grace", "margin")])

    def test_a_given_timer_is_kept_with_a_warning(self):
        for option in ("bid_window", "answer_within"):
            with self.subTest(option):
                report = self.simulate(auction(FAR, 6, f"{option}: 90ms,", requests=1), code=CHECK_FAILED)
                self.assertEqual("90ms", self.resolved(option))
                self.assert_warns(report, option)

    def test_a_task_that_is_due_too_soon_gets_a_warning(self):
        scenario = auction(FAR, 6, requests=1).replace("operations: 200Mf", "due: 300ms")
        self.assertRegex("\n".join(self.simulate(scenario, code=CHECK_FAILED)["warnings"]), "`due: 300ms`; it needs more than")

    def test_auctions_that_overlap_beyond_capacity_without_retries_get_a_warning(self):
        for capacity, warnings, all_done in ((1, 1, False), (3, 0, True)):
            with self.subTest(capacity=capacity):
                scenario = auction(FAR, 6, "busy_retries: 0, close_early: false,", bidder=f"capacity: {capacity}")
                report = self.simulate(scenario.replace("every: 1s", "every: 200ms"))
                self.assertEqual(warnings, sum("needs `capacity: 2`" in warning for warning in report["warnings"]))
                self.assertEqual(all_done, report["outcome"]["auction"]["done"] == 20)

    def test_rounds_are_as_long_as_a_round_trip(self):
        scenario = auction("{ star: { hosts: 9, latency: 8ms } }", 8, "mechanism: bertsekas, lot: 5,", 1, checks="auction_epsilon")
        self.assertEqual(5, self.simulate(scenario)["outcome"]["auction"]["done"])

    def test_a_round_starts_when_the_call_has_left(self):
        platform = "{ star: { hosts: 41, bandwidth: 10Mbps } }"
        options = "mechanism: bertsekas, lot: 40, epsilon: 2, round: 10ms, bid_window: 1min,"
        paced = self.simulate(auction(platform, 40, options, 1))
        self.assertEqual(40, paced["outcome"]["auction"]["done"])
        self.assert_warns(paced, "round")
        storm = self.simulate(auction(platform, 40, options + "pace: false, reawards: 0,", 1), code=CHECK_FAILED)
        self.assertEqual(0, storm["outcome"]["auction"]["done"])


class Bundles(TimerTest):
    def test_slow_links_cause_no_conflict(self):
        for agents, bandwidth, options, tasks, messages in ((20, "1Mbps", "tasks: 40", 40, 5000),
                                                            (30, "2Mbps", "tasks: 60, capacity: 3", 60, 10000)):
            with self.subTest(bandwidth):
                report = self.simulate(bundles(agents, bandwidth, options))
                self.assertEqual(tasks, report["outcome"]["bundles"]["taken"])
                self.assertLess(report["metrics"]["messages_sent"], messages)

    def test_a_round_that_is_too_short_floods_only_without_pacing(self):
        paced = self.simulate(bundles(20, "1Mbps", "tasks: 40, round: 10ms"))
        self.assert_warns(paced, "round")
        self.assertLess(paced["metrics"]["messages_sent"], 10000)
        storm = self.simulate(bundles(20, "1Mbps", "tasks: 40, round: 10ms, pace: false", "2s"), code=CHECK_FAILED)
        self.assertGreater(storm["metrics"]["messages_sent"], 50000)


class Hierarchies(TimerTest):
    def test_no_member_is_suspected_across_regions(self):
        report = self.simulate(hierarchy(WAN_21, 210 - 1, "tasks: 400, layers: 2, work: 200Mf"))
        outcome = report["outcome"]["hierarchy"]
        self.assertEqual((0, 0, 209), (outcome["suspicions"], outcome["reorganisations"], outcome["assigned"]))
        self.assertEqual([], report["warnings"])

    def test_the_root_plans_with_the_real_latency(self):
        scenario = hierarchy("{ star: { hosts: 22, latency: 60ms } }", 21, "tasks: 120, layers: 6, work: 20Mf")
        job = self.simulate(scenario)["outcome"]["hierarchy"]["jobs"][0]
        self.assertEqual("120ms", self.resolved("latency"))
        self.assertAlmostEqual(1, job["predicted"]["makespan"] / job["measured"]["makespan_ns"], delta=0.25)

    def test_the_default_heartbeat_adapts_to_a_short_timeout(self):
        self.simulate(hierarchy("{ star: { hosts: 7, latency: 500us } }", 6, "tasks: 12", "timeout: 80ms"))
        self.assertEqual(("80ms", "20ms"), (self.resolved("timeout"), self.resolved("heartbeat")))

    def test_a_given_timer_is_kept_with_a_warning(self):
        for option in ("timeout", "lease"):
            with self.subTest(option):
                scenario = hierarchy("{ star: { hosts: 7, latency: 150ms } }", 6, "tasks: 12", f"{option}: 400ms")
                result = self.conclave("run", self.write("timers.yaml", scenario), "--no-trace", "--out", "run")
                self.assertEqual("400ms", self.resolved(option))
                self.assertRegex(result.stdout + result.stderr, rf"\.{option}` is 400ms")

    def test_timeouts_follow_a_given_heartbeat(self):
        self.simulate(hierarchy("{ star: { hosts: 7 } }", 6, "tasks: 12", "heartbeat: 1s"))
        self.assertEqual(["3500ms", "4s"], [self.resolved("timeout").replace("3.5s", "3500ms"), self.resolved("lease")])

    def test_many_crashes_at_once_do_not_flood_the_root(self):
        crashes = '{ behaviour: crash, agents: "member[50..79]", at: 2s }'
        runs = [self.simulate(hierarchy("{ star: { hosts: 81, latency: 5ms, bandwidth: 2Mbps } }", 80, "tasks: 240, work: 1Gf",
                                        f"structure: flat, pace: {pace}", crashes, "20s"))["outcome"]["hierarchy"]
                for pace in ("true", "false")]
        self.assertEqual((30, 50), (runs[0]["suspicions"], runs[0]["assigned"]))
        self.assertLess(3 * runs[0]["hand_over"]["bytes"], runs[1]["hand_over"]["bytes"])

    def test_a_derived_task_timeout_finds_an_idle_worker(self):
        scenario = hierarchy("{ star: { hosts: 7, latency: 100ms } }", 6, "tasks: 60, work: 1Gf", "enforce_deadlines: true",
                             '{ behaviour: claim_and_idle, agents: "member[4]" }', "30s")
        accused = self.simulate(scenario)["outcome"]["hierarchy"]["accusations"]
        self.assertEqual(["member[4]"], [each["agent"] for each in accused])


if __name__ == "__main__":
    unittest.main()
