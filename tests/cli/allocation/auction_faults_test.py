"""Auctions and CBBA under overlap and benign faults: completed work, verdicts and causes."""

import itertools
import unittest

from support import CHECK_FAILED, OK, PROJECT, CliTest, work_counts

CHECKS = "auction_holders, auction_progress, auction_bids, auction_awards, auction_payments"
WHOLE_WINDOW = "close_early: false"  # bidding lasts for 100 ms, so calls can overlap and a fault can hit one


def auction(options="", faults="", workload="requests: 10, every: 1s", bidders=6, auctioneers=1, checks=CHECKS, layers="",
            task="operations: 200Mf", latency="500us", bidder=""):
    return f"""
seed: 1
platform: {{ star: {{ hosts: {bidders + auctioneers}, latency: {latency} }} }}
crypto: {{ signatures: modelled }}
agents:
  - group: auctioneer
    count: {auctioneers}
    stack: [{layers} auctioneer]
    auctioneer: {{ tasks: [{{ {task} }}], {options} }}
    workload: {{ {workload} }}
  - {{ group: bidder, count: {bidders}, stack: [{layers} bidder], bidder: {{ {bidder} }} }}
faults: [{faults}]
stop_at: 200s
checks: [{checks}]
"""


def robots(options="", faults="", layers="", count=6):
    return f"""
seed: 1
platform: {{ star: {{ hosts: {count} }} }}
agents: [{{ group: robot, count: {count}, stack: [{layers} cbba], cbba: {{ tasks: {2 * count}, capacity: 3, {options} }} }}]
faults: [{faults}]
stop_at: 100s
checks: [auction_holders, cbba_bundles]
"""


def expecting(*warnings):
    return f"expect: {{ warnings: [{', '.join(warnings)}] }}\n" if warnings else ""


class AuctionTest(CliTest):
    def simulate(self, text, code=OK):
        return self.run_json(self.write("faults.yaml", text), "--no-trace", "--tables", code=code)

    def simulate_stopped(self, text):
        """The run violates nothing, and fails only because the market has stopped serving."""
        report = self.simulate(text, CHECK_FAILED)
        self.assertEqual([("auction_progress", "vacuous")],
                         [(check["name"], check["state"]) for check in report["checks"] if check["verdict"] == "fail"])
        return report

    def assert_work(self, report, offered, completed, failed=0, kind="auctioned_tasks"):
        expected = work_counts(offered=offered, completed=completed, failed=failed, open=offered - completed - failed)
        self.assertEqual(expected, report["work"][kind])

    def assert_cause(self, report, part):
        self.assertIn(part, "\n".join(report["causes"]))


class Overlap(AuctionTest):
    def test_overlapping_calls_wait_for_idle_bidders(self):
        for auctioneers, every in ((1, "100ms"), (1, "1ms"), (3, "100ms"), (3, "1ms")):
            with self.subTest(auctioneers=auctioneers, every=every):
                report = self.simulate(auction(WHOLE_WINDOW, workload=f"requests: 20, every: {every}", auctioneers=auctioneers,
                                               bidders=10))
                self.assert_work(report, 20 * auctioneers, 20 * auctioneers)
                self.assertEqual([], report["warnings"])

    def test_a_lot_that_waits_is_sold_as_a_lot(self):
        for mechanism in ("vcg", "bertsekas"):
            with self.subTest(mechanism):
                report = self.simulate(auction(f"mechanism: {mechanism}, lot: 3", workload="requests: 3, every: 1ms", bidders=12,
                                               checks="auction_progress, auction_payments"))
                self.assert_work(report, 9, 9)
                self.assertEqual({3}, {len(each["tasks"]) for each in report["outcome"]["auction"]["auctions"]})

    def test_the_rest_of_a_lot_is_offered_again_if_bids_were_lost(self):
        partition = '{ link: partition, between: [auctioneer, "bidder[1..5]"], until: 500ms }'
        report = self.simulate(auction("mechanism: vcg, lot: 3", partition, "requests: 1", checks="auction_progress"))
        self.assert_work(report, 3, 3)

    def test_without_retries_the_cause_is_capacity(self):
        report = self.simulate(auction(f"busy_retries: 0, {WHOLE_WINDOW}", workload="requests: 10, every: 100ms"))
        self.assert_work(report, 10, 5, 5)
        self.assert_cause(report, "5 tasks found no bidder with free capacity")


class EarlyClose(AuctionTest):
    def test_twenty_bidders_keep_up_at_60_percent_load(self):
        def stream(early):
            return self.simulate(auction(f"mechanism: second_price, busy_wait: 1h, close_early: {early}", bidders=20,
                                         workload="requests: 400, arrivals: poisson, every: 83ms", task="operations: 1Gf",
                                         checks=f"{CHECKS}, auction_trust"))
        self.assertIn("`close_early`", str(stream("false")["notes"]))
        self.assertLess(stream("true")["work_timing"]["auctioned_tasks"]["latency_ns"]["mean"], 1.1e9)

    def test_a_silent_bidder_has_the_whole_of_a_stated_window(self):
        for faults, seconds in (("", 0), ('{ behaviour: crash, agents: "bidder[0]", at: 0s }', 0.1)):
            result = self.simulate(auction("bid_window: 100ms, close_early: true", faults))["outcome"]["auction"]
            self.assertAlmostEqual(seconds, result["time_to_award_median_ns"] / 1e9, delta=0.005)


class OneWayPartitions(AuctionTest):
    def test_a_quorum_needs_agents_that_hear_the_holder(self):
        # Without `reallocate`, the robots are silent once they agree, so the later partition begins before that.
        starts = (("", "0s"), ("", "15ms"), ("reallocate: true,", "0s"), ("reallocate: true,", "1s"))
        for (mode, start), neighbours, last in itertools.product(starts, ("", "neighbours: ring,"), (0, 1)):
            with self.subTest(mode=mode, neighbours=neighbours, last=last, start=start):
                mute = f'senders: "robot[0..{last}]", receivers: "robot[{last + 1}..5]", from: {start}, until: 30s'
                text = robots(f"{mode} {neighbours} quorum: true, operations: 8Gf", f"{{ link: partition, {mute} }}")
                report = self.simulate(text)
                self.assert_work(report, 12, 12, kind="bundle_tasks")


class Causes(AuctionTest):
    def test_only_the_limit_that_the_bids_miss_is_named(self):
        for option, value in (("within", "1s"), ("due", "1s"), ("quality_least", 1)):
            text = auction(task=f"operations: 5Gf, {option}: {value}", checks="auction_progress")
            self.assert_cause(self.simulate_stopped(text), f"had no acceptable bid (`{option}`)")

    def test_the_reserve_is_blamed_only_for_the_bidders_that_it_excludes(self):
        for others, cause in (("500", "cost every bidder more"), ('"-"', "cost 1 of 4 bidders more")):
            costs = f"costs: [[dig], [500], [{others}], [{others}], [{others}]]"
            text = auction(bidders=4, task="name: dig", bidder=costs, checks="auction_progress")
            self.assert_cause(self.simulate_stopped(text), f"10 tasks {cause} than the `reserve`")


class Recovery(AuctionTest):
    def test_a_task_outlasts_more_bad_winners_than_reawards(self):
        bad = '{ behaviour: no_show, agents: "bidder[0..9]" }, { behaviour: shade_bids, factor: 0.1, agents: "bidder[0..9]" }'
        self.assert_work(self.simulate(auction("mechanism: first_price", bad, "requests: 1", 12)), 1, 1)
        report = self.simulate_stopped(auction("mechanism: first_price, reawards: 3", bad, "requests: 1", 12))
        self.assert_work(report, 1, 0, 1)
        self.assert_cause(report, "ran out of retries")

    def test_tasks_outlast_a_long_partition(self):
        self.assert_work(self.simulate(auction(faults="{ link: partition, between: [auctioneer, bidder], until: 60s }")), 10, 10)

    def test_an_auctioneer_that_lost_its_state_gets_bids_at_once(self):
        crash = "{ behaviour: crash_recover, agents: auctioneer, at: 5050ms, until: 5500ms, state: lost }"
        report = self.simulate(auction(WHOLE_WINDOW, crash, bidder="capacity: 2"))
        self.assert_work(report, 10, 9, 1)
        self.assertEqual(10, report["outcome"]["auction"]["auctions_total"])
        self.assert_cause(report, "1 task vanished when an auctioneer lost its state")

    def test_a_bidder_whose_cancellation_was_lost_is_free_again(self):
        loss = "{ link: loss, kinds: [award_answer, contract_cancelled], until: 500ms }"
        report = self.simulate(auction("reawards: 0", loss, "requests: 2, every: 5s", 1, task="input: 1MB"))
        self.assert_work(report, 2, 1, 1)


class Verdicts(AuctionTest):
    def test_a_crash_of_the_auctioneer_excuses_only_what_follows(self):
        report = self.simulate_stopped(auction(faults="{ behaviour: crash, agents: auctioneer, at: 5050ms }"))
        self.assert_work(report, 10, 5, 5)
        self.assert_cause(report, "4 tasks reached an auctioneer while it was down")

    def test_requests_to_a_host_that_is_off_are_counted(self):
        self.assert_work(self.simulate_stopped(auction() + "outages: [{ host: host-0, at: 4500ms }]"), 10, 5, 5)

    def test_slow_and_paused_agents_violate_nothing(self):
        for fault in ("{ behaviour: pause, agents: auctioneer, from: 2050ms, until: 90s }",
                      '{ behaviour: pause, agents: "bidder[0..2]", from: 2200ms, until: 9s }',
                      '{ behaviour: slow, agents: "bidder[0..2]", by: 2s, kinds: [contract_start] }',
                      "{ behaviour: slow, agents: auctioneer, by: 30ms, kinds: [bid] }"):
            with self.subTest(fault):
                self.assert_work(self.simulate(auction(WHOLE_WINDOW, fault, checks=CHECKS + ", auction_trust")), 10, 10)

    def test_a_bid_is_on_time_if_its_verification_begins_before_the_deadline(self):
        text = auction("bid_window: 100ms", workload="requests: 1").replace("modelled", "modelled, verify: 30ms")
        self.assert_cause(self.simulate(text.replace("auction_progress", "{ auction_progress: { within: 1ms } }"), CHECK_FAILED),
                          "2 of 6 bids arrived too late")
        self.simulate(text)

    def test_within_applies_to_late_work(self):
        for within, code in (("300ms", OK), ("150ms", CHECK_FAILED)):
            self.simulate(auction(checks=f"{{ auction_progress: {{ within: {within} }} }}"), code)

    def test_within_counts_the_wait_for_bidders(self):
        text = auction(WHOLE_WINDOW, workload="requests: 6, every: 1ms", checks="{ auction_progress: { within: 400ms } }")
        self.simulate(text, CHECK_FAILED)

    def test_late_bids_are_not_called_missing(self):
        report = self.simulate_stopped(auction("bid_window: 100ms, reawards: 0", workload="requests: 1", latency="30ms"))
        self.assert_cause(report, "6 of 6 bids arrived too late")
        self.assertIn("6 bids arrived after `bid_window`", report["outcome"]["auction"]["auctions"][0]["tasks"][0]["why"])

    def test_trust_sees_through_layers(self):
        loss = "{ link: loss, probability: 20% }"
        underpay = "{ behaviour: fake_second_price, agents: auctioneer }"
        cheat = '{ behaviour: selective_deadline, agents: auctioneer, victims: ["bidder[1]"] }'
        for layers in ("exactly_once,", "exactly_once, fifo,", "exactly_once, causal, witness,"):
            for faults, code in ((loss, OK), (cheat, CHECK_FAILED), (underpay, CHECK_FAILED)):
                with self.subTest(layers=layers, faults=faults):
                    text = auction("mechanism: second_price", faults, "requests: 30, every: 50ms", layers=layers,
                                   checks="auction_trust", bidder="capacity: 9")
                    self.assertNotIn("no sealed bid", str(self.simulate(text, code)["checks"]))

    def test_dominance_says_when_it_bisects(self):
        for options, bisects in (("{}", True), ("{ exhaustive: true }", False)):
            text = auction("mechanism: vcg, lot: 2", workload="requests: 1", bidders=101,
                           checks=f"{{ auction_dominance: {options} }}")
            self.assertEqual(bisects, "were not tried" in str(self.simulate(text)["checks"]))


class Bundles(AuctionTest):
    def test_an_agent_that_returns_leaves_the_others_their_tasks(self):
        after_agreement = "behaviour: crash_recover, at: 5s, until: 6s, state: lost"
        for neighbours in ("all", "ring"):
            for fault in ("behaviour: pause, from: 15ms, until: 20s", "behaviour: crash_recover, at: 0s, until: 20s",
                          "behaviour: crash_recover, at: 15ms, until: 20s", after_agreement):
                with self.subTest(neighbours=neighbours, fault=fault):
                    text = robots(f"neighbours: {neighbours}", f'{{ {fault}, agents: "robot[1]" }}')
                    report = self.simulate(text + (expecting("fault_after_work") if fault == after_agreement else ""))
                    self.assert_work(report, 12, 12, kind="bundle_tasks")
                    self.assertEqual(6, report["outcome"]["bundles"]["agreed"])

    def test_a_quorum_prevents_conflicts_during_a_partition(self):
        for last in (0, 1, 2):
            partition = f'{{ link: partition, between: ["robot[0..{last}]", "robot[{last + 1}..5]"], until: 20s }}'
            with self.subTest(last):
                self.simulate(robots("", partition), CHECK_FAILED)
                self.assert_work(self.simulate(robots("quorum: true", partition)), 12, 12, kind="bundle_tasks")

    def test_an_agent_that_returns_respects_holders_that_it_cannot_reach(self):
        partitions = ('{ link: partition, between: ["robot[0]", "robot[1..5]"], until: 5s }, '
                      '{ link: partition, between: ["robot[0..2]", "robot[3..5]"], from: 3s, until: 50s }')
        report = self.simulate(robots("quorum: true", partitions) + expecting("fault_after_work"))
        self.assert_work(report, 12, 12, kind="bundle_tasks")

    def test_an_agent_that_returns_to_a_partly_agreed_ring_takes_no_task_twice(self):
        for agent in (3, 16):
            for until in range(200, 360, 20):
                pause = f'{{ behaviour: pause, agents: "robot[{agent}]", from: 1ms, until: {until}ms }}'
                with self.subTest(agent=agent, until=until):
                    self.assert_work(self.simulate(robots("neighbours: ring", pause, count=20)), 40, 40, kind="bundle_tasks")

    def test_an_agent_that_returns_while_the_others_agree_takes_no_task_twice(self):
        text = robots(count=20).replace("seed: 1", "seed: 830")
        text = text.replace("hosts: 20", "hosts: 20, latency: 20ms, bandwidth: 100Mbps")
        report = self.simulate(text + "outages: [{ host: host-2, at: 1ms, until: 301ms }]\n")
        self.assert_work(report, 40, 40, kind="bundle_tasks")

    def test_a_minority_does_not_displace_agents_that_agreed_before_the_rest_of_the_majority(self):
        sides = [[f"robot[{i}]" for i in range(20) if (i in (1, 2, 3, 9, 10, 16)) == minority] for minority in (True, False)]
        text = robots("quorum: true", f"{{ link: partition, between: {sides}, from: 1ms, until: 4001ms }}", count=20)
        text = text.replace("seed: 1", "seed: 1171").replace("tasks: 40", "tasks: 20")
        text = text.replace("hosts: 20", "hosts: 20, latency: 150ms, bandwidth: 20Mbps")
        self.assert_work(self.simulate(text), 20, 20, kind="bundle_tasks")

    def test_retransmitted_tables_do_not_prolong_the_agreement(self):
        def messages(faults):
            return self.simulate(robots("neighbours: ring", faults, "exactly_once,", 12))["metrics"]["messages_sent"]

        self.assertLess(messages("{ link: loss, probability: 5% }"), 1.5 * messages(""))

    def test_tasks_without_capacity_are_reported(self):
        report = self.simulate(robots().replace("capacity: 3", "capacity: 1"))
        self.assert_work(report, 12, 6, 6, "bundle_tasks")
        self.assert_cause(report, "6 tasks found no agent with free capacity")


class Excuses(AuctionTest):
    """A benign fault excuses only the delay that it causes. bidder[1] wins at 1.1 s, and is replaced at 2.755 s."""

    CLOCK_BEHIND = '{ behaviour: clock_step, agents: "bidder[1]", at: 0s, by: -5s }'
    LATE_START = "{ link: slow, by: 900ms, kinds: [contract_start], until: 1500ms }"
    NO_CANCELLATION = "{ link: loss, probability: 100%, kinds: [contract_cancelled] }"

    def holders(self, behaviour, *more, code, costs="", warnings=()):
        faults = ", ".join([f'{{ agents: "bidder[1]", behaviour: {behaviour} }}', self.NO_CANCELLATION, *more])
        text = auction(WHOLE_WINDOW, faults, workload="requests: 1, start: 1s", bidders=2, task="operations: 1Gf",
                       checks="auction_holders").replace("seed: 1", "seed: 3").replace("modelled", "modelled" + costs)
        return self.simulate(text + expecting(*warnings), code)["checks"][0]["detail"]

    def test_a_fault_at_another_time_excuses_nothing(self):
        for behaviour, *warnings in (("pause, from: 100ms, until: 101ms",), ("crash, at: 50s", "fault_after_work"),
                                     ("slow, by: 1ms",), ("slow, by: 1s, kinds: [bid]", "idle_behaviour")):
            with self.subTest(behaviour):
                self.assertIn("still holds", self.holders(behaviour, self.CLOCK_BEHIND, self.LATE_START, code=CHECK_FAILED))
                self.holders(behaviour, self.LATE_START, code=OK, warnings=warnings)

    def test_a_holding_after_a_pause_counts(self):
        detail = self.holders("pause, from: 1102500us, until: 2500ms", self.CLOCK_BEHIND, code=CHECK_FAILED)
        self.assertIn("at 2.755", detail)

    def test_a_paused_holder_must_leave_when_it_has_caught_up(self):
        pause = "pause, from: 2100ms, until: 2900ms"
        for costs in ("", ", sign: 2ms, verify: 2ms"):
            self.assertIn("2 times", self.holders(pause, self.LATE_START, code=OK, costs=costs))
        suspended = self.holders("clock_freeze, from: 2100ms, until: 2900ms", f'{{ agents: "bidder[1]", behaviour: {pause} }}',
                                 self.LATE_START, code=CHECK_FAILED)
        self.assertIn("at 2.900", suspended)

    def test_a_slow_step_excuses_its_own_duration(self):
        slow = "slow, by: 900ms, kinds: [contract_start]"
        self.assertIn("2 times", self.holders(slow, code=OK))
        self.assertIn("2 times", self.holders("slow, by: 500ms, from: 2500ms", self.LATE_START, code=OK))
        self.holders(slow, '{ behaviour: pause, agents: "bidder[1]", from: 2900ms, until: 9s }', code=OK)
        self.holders("slow, by: 100ms, kinds: [contract_start]", self.CLOCK_BEHIND, self.LATE_START, code=CHECK_FAILED)

    def test_a_slow_fault_that_never_triggers_leaves_rounds_checked(self):
        def checks(faults, *settings):
            return self.run_json(PROJECT / "scenarios/auction/bertsekas.yaml", "--no-trace", "--set", f"faults=[{faults}]",
                                 "--set", "checks=[auction_epsilon, auction_optimum]", *settings)["checks"]
        idle = '{ behaviour: slow, agents: "bidder[0]", by: 1s, kinds: [contract_cancelled] }'
        self.assertEqual(checks(""), checks(idle, "--set", "expect.warnings=[idle_behaviour]"))


class Duplicates(CliTest):
    def test_a_start_that_arrives_again_while_the_result_is_under_way_is_ignored(self):
        scenario = auction(task="operations: 10Mf, result: 20MB", faults="{ link: duplicate, copies: 2, within: 100ms }")
        report = self.run_json(self.write("s.yaml", scenario), "--no-trace")
        self.assertIn("10 tasks done", report["checks"][1]["detail"])


if __name__ == "__main__":
    unittest.main()
