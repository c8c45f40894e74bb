"""Clocks that drift, freeze and step have the effects that arithmetic predicts. All expected times are true times."""

import json
import re
import unittest

from python_support import SCENARIO, PythonTest
from sizes import count, in_both_sizes, sample
from support import CHECK_FAILED, OK, PROJECT, USAGE

CLOCKS = PROJECT / "scenarios/clocks"

# Each agent notes its clocks when a timer of 4 s fires.
ALARM = """
    import time

    class Mine(Base):
        def on_start(self):
            self.set_timer("alarm", 4)

        def on_timer(self, key):
            self.note(time.monotonic_ns(), time.time_ns() - 946_684_800 * 10**9, round(self.true_time() * 1e9))
"""
SECOND = 10**9


def faults(*entries):
    return "faults:\n" + "".join(f"  - {{ {entry} }}\n" for entry in entries)


def of_first(*entries):
    return faults(*(f'agents: "peer[0]", behaviour: {entry}' for entry in entries))


class ClockTest(PythonTest):
    def events(self, kind, scenario, *changes, code=OK):
        """The true time in seconds, the agent and the record of each event of a kind."""
        self.report = self.run_json(scenario, "--trace", "--out", "run", *(f"--set={each}" for each in changes), code=code)
        return self.recorded(kind)

    def recorded(self, kind):
        return [(line["t"] / 1e9, line["agent"], line["record"]) for line in self.emitted(kind)]

    def failed(self):
        return [check["name"] for check in self.report["checks"] if check["verdict"] == "fail"]


class Timers(ClockTest):
    def alarms(self, more, agent=0, code=ALARM, scenario=SCENARIO):
        """The monotonic clock, the wall clock and true time of each alarm, in nanoseconds."""
        self.define(code, more, scenario)
        return [tuple(map(int, text.split())) for text in self.notes(agent=agent)]

    @in_both_sizes
    def test_a_pending_timer_follows_every_change_of_rate(self):
        for entries, true_seconds in sample((
                (["clock_drift, rate: 0.5"], 8),
                (["clock_drift, rate: 2, from: 1s"], 2.5),
                (["clock_drift, rate: 0.25, from: 1s, until: 5s"], 7),
                (["clock_freeze, from: 1s, lasts: 3s"], 7),
                (["clock_drift, rate: 0.5, until: 4s", "clock_drift, rate: 4, from: 2s"], 3.5),
                (["clock_drift, rate: 2", "clock_freeze, from: 1s, until: 6s"], 7)), 2, 1):
            with self.subTest(entries):
                self.assertEqual([(4 * SECOND, 4 * SECOND, true_seconds * SECOND)], self.alarms(of_first(*entries)))
        self.assertEqual([7 * SECOND], [line["t"] for line in self.emitted("noted") if line["agent"] == 0])
        self.assertEqual([4 * SECOND] * 2, [line["t"] for line in self.emitted("noted") if line["agent"] != 0])

    def test_a_timer_is_rounded_up_and_never_fires_on_a_clock_that_stays_frozen(self):
        self.assertEqual([(4 * SECOND + 2, 4 * SECOND + 2, 1_333_333_334)], self.alarms(of_first("clock_drift, rate: 3")))
        self.assertEqual([], self.alarms(of_first("clock_freeze, from: 3s")))

    def test_steps_add_up_and_move_only_the_wall_clock(self):
        steps = of_first("clock_step, at: 1s, by: -10s", "clock_step, at: 2s, by: 500ms", "clock_step, at: 2s, by: 1h, until: 3s")
        self.assertEqual([(4 * SECOND, -5.5 * SECOND, 4 * SECOND)], self.alarms(steps))
        self.assertEqual([(1, "wall clock set back by 10s"), (3, "wall clock step undone")],
                         [(time, said["what"]) for time, _, said in self.recorded("fault_injected") if time != 2])

    def test_each_agent_samples_its_own_errors_within_the_bounds(self):
        scenario = SCENARIO.replace("count: 3,", "count: 200, clock: { drift: 500ppm, offset: 500ms },")
        alarms = self.alarms("", agent=None, scenario=scenario)
        drifts = sorted((monotonic / true - 1) * 1e6 for monotonic, _, true in alarms)
        offsets = sorted((wall - monotonic) / 1e6 for monotonic, wall, _ in alarms)
        for errors in (drifts, offsets):
            self.assertEqual(200, len(set(errors)))
            self.assertTrue(-500.001 <= errors[0] < -450 and 450 < errors[-1] <= 500.001, errors)

    def test_a_clock_continues_across_a_restart_whose_times_are_true(self):
        entries = ["clock_drift, rate: 0.5, until: 4s", "crash_recover, at: 1s, until: 2s, state: lost"]
        for order in (entries, entries[::-1]):  # the restart is at local time 1 s
            self.assertEqual([(5 * SECOND, 5 * SECOND, 7 * SECOND)], self.alarms(of_first(*order)))

    def test_a_behaviour_inside_a_layer_keeps_true_time(self):
        scenario = SCENARIO.replace("[mine]", "[at_most_once, mine]")
        alarms = self.alarms(of_first("clock_drift, rate: 0.5", "pause, from: 7s, until: 9s"), scenario=scenario)
        self.assertEqual([(4.5 * SECOND, 4.5 * SECOND, 9 * SECOND)], alarms)

    def test_asyncio_follows_the_monotonic_clock(self):
        code = """
            class Mine(Base):
                async def main(self):
                    await asyncio.sleep(4)
                    self.note(round(asyncio.get_running_loop().time()), round(self.now), round(self.true_time()))
        """
        self.assertEqual([(4, 4, 8)], self.alarms(of_first("clock_drift, rate: 0.5", "clock_step, at: 1s, by: 1h"), code=code))

    def test_a_fault_of_the_leader_changes_only_its_pending_timer(self):
        code = ALARM.replace("    class Mine", """    @conclave.message(role="proposal")
    class Lead:
        view: int

    class Mine""").replace('"alarm", 4)', '"alarm", 4)\n            if self.id == 1:\n                self.broadcast(Lead(1))')
        for fault, true_seconds in (("clock_drift, rate: 3", 2), ("clock_drift, rate: 0.5", 7), ("clock_freeze, lasts: 2s", 6)):
            with self.subTest(fault):
                self.define(code, faults(f'agents: "peer[leader]", from: 1s, behaviour: {fault}'))
                self.simulate()
                fired = {agent: time for time, agent, _ in self.recorded("noted")}
                self.assertEqual({0: 4, 1: true_seconds, 2: 4}, fired)

    def test_an_exception_is_reported_in_true_time(self):
        self.define(ALARM.replace("self.note(", "1 / self.id, self.note("), of_first("clock_drift, rate: 0.5"))
        self.assertRegex(self.failure(), r"at 8(\.0+)? s")

    def test_invalid_settings_are_rejected(self):
        for clock, fault, words in (
                ("drift: 200", "clock_freeze", "such as `200ppm`"), ("drift: 51%", "clock_freeze", "50%"),
                ("ofset: 1s", "clock_freeze", "`offset`"), ("offset: -1s", "clock_freeze", "negative"),
                ("drift: 1%", "clock_drift", "`rate`"), ("drift: 1%", "clock_drift, rate: 0", "0.001"),
                ("drift: 1%", "clock_freeze, until: 2s, lasts: 1s", "both `until` and `lasts`"),
                ("drift: 1%", "clock_step, at: 1s, by: -2", "lacks its unit")):
            with self.subTest(words):
                self.define(ALARM, of_first(fault), SCENARIO.replace("count: 3,", f"count: 3, clock: {{ {clock} }},"))
                self.assertIn(words, self.rejection())


class Consensus(ClockTest):
    def test_a_frozen_leader_is_replaced_and_stays_honest(self):
        (_, leader, _), _ = self.events("fault_injected", CLOCKS / "frozen_leader.yaml")
        self.assertNotEqual(leader, self.recorded("proposed")[-1][1])
        self.assertEqual([], json.loads((self.folder / "run/trace.jsonl").read_text().splitlines()[0])["faulty"])

    def test_both_executors_and_any_threads_agree(self):
        for fault in ("clock_freeze", "clock_drift, rate: 5"):
            change = f'faults=[{{ behaviour: {fault}, agents: "replica[leader]", from: 2500ms }}]'
            runs = [self.run_json(CLOCKS / "frozen_leader.yaml", "--no-trace", "--set", change, "--set", f"executor={executor}",
                                  "--threads", threads) for executor, threads in (("exact", 1), ("windowed", 1), ("windowed", 2))]
            self.assertEqual(1, len({run["fingerprint"] for run in runs}))


class Gossip(ClockTest):
    def test_messages_spread_after_their_publishers_clock_was_frozen(self):
        self.write("push.yaml", """
seed: 1
platform: { star: { hosts: 30, latency: 5ms } }
agents: [{ group: peer, count: 30, stack: [push, gossip_peer], gossip_peer: { messages: 3, start: 2s } }]
faults: [{ behaviour: clock_freeze, agents: "peer[0]", from: 1s, lasts: 10min }]
stop_at: 12min
checks: [{ coverage: { within: 5s } }]
""")
        self.assertEqual([602], [time for time, agent, _ in self.events("gossip_published", "push.yaml") if agent == 0])


class Swarm(ClockTest):
    @in_both_sizes
    def test_a_range_of_steps_can_be_negative(self):
        self.define(ALARM, "swarm: { of: peer, victims: 1, faults: 1, draw: [{ behaviour: clock_step, at: 1s, by: -3s..2s }] }")
        notes = [note.split() for seed in range(1, count(4, 9)) for note in self.notes("--swarm", "--seed", seed)]
        steps = sorted((int(wall) - int(monotonic)) / SECOND for monotonic, wall, _ in notes)
        self.assertTrue(-3 <= steps[0] < 0 < steps[-1] <= 2, steps)

    def sampled(self, scenario, option):
        """The values that eight seeds sample for an option."""
        runs = (self.conclave("run", scenario, "--swarm", "--seed", seed, "--no-trace", "--out", "run") for seed in range(1, 9))
        resolved = ((self.folder / "run/scenario.yaml").read_text() for _ in runs)
        return {float(re.search(rf"\b{option}: ([0-9.]+)", text[text.index("faults:"):])[1]) for text in resolved}

    def auction_swarm(self, draw):
        return self.write("swarm.yaml", f"include: {CLOCKS / 'auction.yaml'}\nswarm: {{ of: bidder, victims: 1, faults: 1, "
                                        f"draw: [{{ {draw} }}] }}")

    def test_a_range_of_rates_gives_fractions(self):
        rates = self.sampled(self.auction_swarm("behaviour: clock_drift, rate: 1..2"), "rate")
        self.assertTrue(len(rates) > 2 and 1 <= min(rates) and max(rates) <= 2, rates)

    def test_other_factors_give_fractions_only_with_a_decimal_point(self):
        self.assertEqual({1, 2}, self.sampled(self.auction_swarm("behaviour: shade_bids, factor: 1..2"), "factor"))
        self.assertGreater(len(self.sampled(self.auction_swarm("behaviour: shade_bids, factor: 1.0..2.0"), "factor")), 2)

    def test_a_reversed_range_is_named(self):
        for draw, low, high in (("clock_drift, rate:", "0.3", "0.7"), ("clock_drift, rate:", "1", "2"), ("crash, at:", "1s", "2s")):
            run = self.expect(USAGE, self.conclave("swarm", self.auction_swarm(f"behaviour: {draw} {high}..{low}")))
            self.assertIn(f"the range `{high}..{low}` is reversed", run.stderr)
            self.assertIn(f"`{low}..{high}`", run.stderr)

    def test_warnings_of_sampled_scenarios_are_summarised(self):
        self.write("swarm.yaml", f"include: {PROJECT / 'scenarios/raft/lease_slow_clock.yaml'}\nfaults: []\nswarm: "
                                 "{ of: replica, victims: 1, faults: 1, draw: [{ behaviour: clock_drift, rate: 0.85..0.95 }] }")
        warned = [seed for seed in range(1, 9)
                  if "max_drift" in self.conclave("run", "swarm.yaml", "--swarm", "--seed", seed, "--no-trace").stdout]
        self.assertTrue(1 < len(warned) < 8, warned)
        swarm = ("swarm", "swarm.yaml", "--seeds", 8, "--jobs", 2)
        *lines, total = self.expect(OK, self.conclave(*swarm)).stdout.splitlines()
        warning, = (line for line in lines if line.startswith("! warning"))
        self.assertIn(f"warning in {len(warned)} runs of swarm.yaml, first with seed {warned[0]}: `agents.replica.raft.max_drift`",
                      warning)
        self.assertIn("8 passed, 0 failed; 8 missed an expectation; ", total)  # its scenario expects a stale read
        summary, = json.loads(self.conclave(*swarm, "--json").stdout)["warnings"]
        self.assertEqual((len(warned), warned[0]), (summary["runs"], summary["seed"]))


class Leases(ClockTest):
    def hand_over(self, rate, code):
        """When the old root steps down, and when the new one is elected."""
        elected = self.events("leader_elected", CLOCKS / "lease.yaml", f"faults[0].rate={rate}", code=code)
        left = next(time for time, agent, said in self.recorded("place_left") if agent == 0 and "lease" in said["reason"])
        return left, elected[0][0]

    def test_a_slow_clock_stretches_the_lease_until_there_are_two_roots(self):
        left, elected = self.hand_over(1, OK)
        self.assertLess(left, elected)
        stretched, _ = self.hand_over(0.991, OK)
        self.assertAlmostEqual(1 + (left - 1) / 0.991, stretched, delta=1e-6)
        stretched, elected = self.hand_over(0.25, CHECK_FAILED)
        self.assertAlmostEqual(1 + (left - 1) / 0.25, stretched, delta=1e-6)
        self.assertLess(elected, stretched)
        self.assertEqual(["role_holder"], self.failed())

    def test_a_lease_allows_for_the_declared_drift(self):
        for seed in range(1, 9):
            self.run_json(CLOCKS / "lease.yaml", "--no-trace", "--seed", seed, "--set", "agents.member.clock.drift=25%",
                          "--set", "faults[0].rate=1")

    def test_task_durations_are_true(self):
        fault = "faults=[{ behaviour: clock_drift, agents: member, rate: 2 }]"
        finished = self.events("task_finished", CLOCKS / "lease.yaml", fault)
        self.assertEqual({50_000_000}, {said["elapsed"] for _, _, said in finished})

    def test_lost_orders_are_repeated_promptly_after_a_freeze(self):
        def makespan(*more):
            entries = ", ".join(["{ link: loss, kinds: [hierarchy_delegate], probability: 20% }", *more])
            (time, _, _), = self.events("job_finished", CLOCKS / "lease.yaml", f"faults=[{entries}]", "stop_at=60s",
                                        "agents.owner.workload.start=25s", "agents.owner.job_owner.job.tasks=40",
                                        "agents.member.hierarchy_member.speculate=false", "heal_at=50s")
            self.assertGreater(self.report["metrics"]["messages_dropped"], 0)
            return time - 25
        freeze = '{ behaviour: clock_freeze, agents: "member[1..8]", from: 1s, lasts: 20s }'
        self.assertLess(makespan(freeze), makespan() + 2)


class Auctions(ClockTest):
    EXACT = ["agents.auctioneer.clock={}", "agents.bidder.clock={}"]
    WINDOW = "agents.auctioneer.auctioneer.bid_window=100ms"

    def bidders(self, step, *changes):
        fault = f'faults=[{{ behaviour: clock_step, agents: "bidder[0]", at: 0s, by: {step} }}]'
        events = self.events("bid_placed", CLOCKS / "auction.yaml", fault, self.WINDOW, *changes)
        return {agent for _, agent, _ in events}

    def test_ordinary_errors_change_no_award(self):
        def awards(*changes):
            events = self.events("task_awarded", CLOCKS / "auction.yaml", "strict=true", *changes)
            return [(said["task"], said["bidder"], said["payment"]) for _, _, said in events]
        for seed in range(1, 6):
            self.assertEqual(awards(f"seed={seed}", *self.EXACT), awards(f"seed={seed}"))

    def test_a_bidder_whose_clock_is_past_the_deadline_does_not_bid(self):
        self.assertIn(1, self.bidders("98ms", *self.EXACT))  # a call takes a little more than 1 ms
        self.assertNotIn(1, self.bidders("99ms", *self.EXACT))

    def test_unfinished_work_names_the_clock_fault(self):
        self.events("task_closed", CLOCKS / "auction.yaml", "faults=[{ behaviour: clock_step, agents: bidder, at: 0s, by: 3s }]",
                    code=CHECK_FAILED)
        self.assertIn("bidder[0] and 3 others were on a faulty clock from the start until the end", self.report["causes"])

    def test_the_deadline_in_the_trace_is_true(self):
        fault = "faults=[{ behaviour: clock_drift, agents: [auctioneer, bidder], rate: 0.5 }]"
        opened = self.events("auction_opened", CLOCKS / "auction.yaml", fault, self.WINDOW, *self.EXACT)
        self.assertEqual({0.2}, {round(said["deadline"] / 1e9 - time, 6) for time, _, said in opened})

    def overrun(self, *changes, fault="", code=OK):
        """Every bidder needs far longer than it has promised, and hears of no cancellation, so only its clock ends a contract."""
        return self.events("task_left", CLOCKS / "auction.yaml", "checks=[auction_holders, auction_progress]",
                           "expect={ checks: { auction_progress: untested } }",  # although the only task fails
                           f"faults=[{{ link: loss, probability: 100%, kinds: [contract_cancelled] }}, {fault}]",
                           "agents.auctioneer.auctioneer={ tasks: [{ name: long, operations: 20Gf }], reawards: 2, grace: 50ms }",
                           "agents.auctioneer.workload.requests=1", "agents.bidder.bidder={ speed: 200Gf }", *changes, code=code)

    def test_a_clock_that_is_set_back_by_more_than_the_grace_leaves_two_holders(self):
        step = "{ behaviour: clock_step, agents: bidder, at: 0s, by: -%dms }"
        exact = self.overrun(*self.EXACT)[0][0]
        self.assertAlmostEqual(exact + 0.045, self.overrun(*self.EXACT, fault=step % 45)[0][0], delta=1e-9)
        self.overrun(*self.EXACT, fault=step % 55, code=CHECK_FAILED)
        self.assertEqual(["auction_holders"], self.failed())

    def test_clocks_within_their_bounds_leave_one_holder(self):
        for seed in range(1, 9):
            for clock in ("{ offset: 500ms }", "{ drift: 20% }"):
                left = self.overrun(f"seed={seed}", f"agents.auctioneer.clock={clock}", f"agents.bidder.clock={clock}")
                self.assertEqual(["the contract has run out"] * 3, [said["reason"] for _, _, said in left])


class Programs(ClockTest):
    SCENARIO = f"""
seed: 1
platform: {{ star: {{ hosts: 2, latency: 1ms }} }}
agents:
  - {{ group: n, count: 1, program: [{PROJECT}/tests/programs/clocks.py], speaks: maelstrom }}
  - {{ group: c, count: 1, stack: [maelstrom_client], maelstrom_client: {{ workload: echo, rate: 0.1, time_limit: 10s }} }}
stop_at: 12s
checks: [programs]
"""

    def wakes(self, fault):
        """By kind of wait: true time, the monotonic clock and the wall clock at its end."""
        self.write("program.yaml", self.SCENARIO + faults(f"agents: n, behaviour: {fault}"))
        lines = [(time, said["line"].split()) for time, _, said in self.events("program_log", "program.yaml")]
        return {name: (round(time, 3), float(monotonic), float(wall)) for time, (name, monotonic, wall) in lines}

    def test_all_waits_follow_the_rate(self):
        self.assertEqual(dict.fromkeys(["relative", "monotonic", "wall", "futex"], (7, 4, 4)),
                         self.wakes("clock_drift, rate: 0.5, from: 1s"))

    def test_a_step_moves_only_waits_for_the_wall_clock(self):
        for step, wall_wait in ((2, (2, 2, 4)), (-3, (7, 7, 4)), (60, (1, 1, 61))):
            with self.subTest(step):
                unmoved = (4, 4, 4 + step)
                self.assertEqual({"relative": unmoved, "monotonic": unmoved, "wall": wall_wait, "futex": wall_wait},
                                 self.wakes(f"clock_step, at: 1s, by: {step}s"))

    def test_the_harness_has_no_clock(self):
        with_clock = self.SCENARIO.replace("c, count", "c, clock: {}, count")
        for text in (with_clock, self.SCENARIO + faults("agents: c, behaviour: clock_freeze")):
            self.write("program.yaml", text)
            self.assertIn("runs in true time", self.expect(USAGE, self.conclave("validate", "program.yaml")).stderr)


if __name__ == "__main__":
    unittest.main()
