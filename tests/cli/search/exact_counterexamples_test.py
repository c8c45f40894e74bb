"""Counterexamples name their messages and steps, explain themselves, and survive unrelated changes. The verdict is honest."""

import json
import re
import unittest
from xml.etree import ElementTree

from sizes import only_in_full
from support import CHECK_FAILED, INTERNAL, OK, PROJECT, SMALL, USAGE, CliTest

PROTOCOL = '''\
import os
import conclave

@conclave.message
class Hello:
    pass

@conclave.message
class Call:
    step: str
    order: int

@conclave.event(phrase="has order {order} {state}")
class Changed:
    order: int
    state: str

@conclave.protocol("seller")
class Seller(conclave.Agent):
    """reserves an order, unless it was cancelled first"""
    fence: bool = conclave.option(False, "remember a cancellation that comes early")
    orders: int = conclave.option(100, "size of the table")

    def __init__(self):
        self.states = {}

    @conclave.on(Call)
    def call(self, buyer, message):
        assert len(self.states) < self.orders
        state = self.states.get(message.order)
        if message.step == "try" and state is None or message.step == "cancel" and (state or self.fence):
            self.states[message.order] = "reserved" if message.step == "try" else "cancelled"
            self.emit(Changed(message.order, self.states[message.order]))

@conclave.protocol("buyer", traits=conclave.Traits(client=True, links="reliable"))
class Buyer(conclave.Agent):
    """tries each order, and cancels it later"""
    hello: bool = conclave.option(False, "send a message that nobody handles")
    by_size: bool = conclave.option(False, "number the orders by their size")
    needs_reply: bool = conclave.option(False, "end the process if nothing has arrived after 1 s")
    backs_off: bool = conclave.option(False, "keep a timer that doubles from 100 s on")

    def on_start(self):
        if self.backs_off:
            self.set_timer(10**6, 100)
        if self.hello:
            self.send(self.group("seller")[0], Hello())
        if self.needs_reply:
            self.broadcast(Hello())
            self.set_timer(0, 1)

    def on_message(self, sender, message):
        self.cancel_timer(0)

    def on_timer(self, order):
        if order == 0:
            os.abort()
        if order == 10**6:
            return self.set_timer(order, self.now + 100)
        self.send(self.group("seller")[0], Call("cancel", order - 1))

    def on_request(self, number, payload_bytes):
        order = payload_bytes if self.by_size else number
        self.send(self.group("seller")[0], Call("try", order))
        self.set_timer(order + 1, 0.1)

@conclave.checker("released", traits=conclave.Traits(checks="liveness"))
class Released(conclave.Checker):
    """no order stays reserved"""

    def __init__(self):
        self.states = {}

    @conclave.on(Changed)
    def changed(self, agent, event):
        self.states[event.order] = event.state

    def conclude(self):
        for order, state in self.states.items():
            self.require(state != "reserved", f"order {order} stays reserved")
'''
ORDERS = """\
seed: 1
python: [orders.py]
platform: { star: { hosts: 3, latency: 1ms } }
agents:
  - { group: seller, count: 1, stack: [seller] }
  - { group: buyer, count: 1, stack: [buyer], workload: { requests: 20, every: 10ms } }
stop_at: 5s
checks: [released]
"""
UNSYNCED = """\
seed: 1
platform: { star: { hosts: 4, latency: 1ms } }
agents:
  - { group: replica, count: 3, stack: [raft], raft: { fsync: never }, disk: { sync: 1ms } }
  - { group: client, count: 1, stack: [consensus_client], workload: { requests: 2, every: 3s } }
faults: [{ behaviour: power_failure, agents: replica, at: 2500123us, until: 2600ms, keeps: 0 }]
stop_at: 8s
checks: [durability]
"""
RACER = '''\
import conclave

@conclave.message
class Reply:
    pass

@conclave.message
class Note:
    step: str

@conclave.message
class Tick:
    number: int

@conclave.protocol("racer")
class Racer(conclave.Agent):
    """fails if a reply beats a timer although a greeting is missing, or if ticks overtake each other three times"""

    def on_start(self):
        self.greeted, self.waits, self.latest, self.overtaken = False, True, 0, 0
        self.set_timer(0, 0.00402)
        self.broadcast(Note("ask" if self.id == self.peers[0] else "greet"))
        for number in range(1, 40):
            self.set_timer(number, number / 20)

    def on_timer(self, number):
        self.waits = False
        self.broadcast(Tick(number))

    @conclave.on(Tick)
    def tick(self, sender, message):
        self.overtaken += message.number < self.latest
        self.latest = message.number
        assert self.overtaken < 3

    @conclave.on(Note)
    def note(self, sender, message):
        self.greeted = self.greeted or message.step == "greet"
        if message.step == "ask":
            self.send(sender, Reply())

    @conclave.on(Reply)
    def reply(self, sender, message):
        assert self.greeted or not self.waits
'''
RACE = """\
seed: 1
python: [race.py]
platform: { star: { hosts: 2, latency: 1ms } }
agents: [{ group: node, count: 2, stack: [racer] }]
stop_at: 3s
checks: [no_exceptions]
"""
LENDER = '''\
import conclave

@conclave.message
class Grant:
    pass

@conclave.event(phrase="{verb} the lease")
class Lease:
    verb: str

@conclave.protocol("lease")
class Holder(conclave.Agent):
    """the first agent lends its lease to the second for 1 s, and takes it back after 1.1 s"""

    def on_start(self):
        if self.id == self.peers[0]:
            self.send(self.peers[1], Grant())
            self.set_timer(0, 1.1)

    def on_message(self, sender, message):
        self.emit(Lease("takes"))
        self.set_timer(1, 1)

    def on_timer(self, key):
        self.emit(Lease("drops" if key else "takes"))

@conclave.checker("exclusive", traits=conclave.Traits(checks="safety"))
class Exclusive(conclave.Checker):
    """one agent holds the lease at a time"""

    def __init__(self):
        self.holders = 0

    @conclave.on(Lease)
    def lease(self, agent, event):
        self.holders += 1 if event.verb == "takes" else -1
        self.require(self.holders < 2, "two agents hold the lease")
'''
LENT = """\
seed: 1
python: [lender.py]
platform: { star: { hosts: 4, latency: 1ms } }
agents: [{ group: node, count: 4, stack: [lease], clock: { drift: 8% } }]
stop_at: 2s
checks: [exclusive]
"""


class Case(CliTest):
    def setUp(self):
        super().setUp()
        self.write("orders.py", PROTOCOL)

    def call(self, command, scenario, *options, code=CHECK_FAILED):
        result = self.conclave(command, self.write("s.yaml", scenario), "--json", "--jobs=1", *options)
        return json.loads(self.expect(code, result).stdout)

    def rerun(self, file, *options, code=CHECK_FAILED):
        return self.run_json(file, "--no-trace", "--cause-runs=0", *options, code=code)


class Exact(Case):
    # A run can only be saved at a step before its first fault.
    EARLIER_STEP = ("--set=agents.buyer.buyer.hello=true", "--set=agents.buyer.workload.start=10ms")

    def assert_names_the_late_try(self, file, report, hello="true"):
        self.assertEqual({"other_seeds": True, "other_latencies": True}, report["held"])
        self.assertRegex((self.folder / file).read_text(), r"(?s)link: slow.*kinds: \[orders_call\].*step: try.*nth_on_link: 1")
        cause, = report["causes"]
        self.assertRegex(cause, r"step=.?try.* from buyer\[0\] to seller\[0\].* is delayed by .*seller\[0\] has order \d+ reserved")
        self.assertRegex(cause, r"Only without it: seller\[0\] has order \d+ cancelled")
        for change in ("--seed=11", "--set=platform.star.latency=1010us", f"--set=agents.buyer.buyer.hello={hello}"):
            self.rerun(file, change)
        self.rerun(file, "--set=agents.seller.seller.fence=true", code=OK)

    def test_explore_replaces_random_delays_by_one_message(self):
        found = self.call("explore", ORDERS, "--method=random", "--schedules=200", *self.EARLIER_STEP)["found"]
        self.assertEqual(1, len(found["faults"]))
        self.assertNotIn("seed", found)
        self.assert_names_the_late_try("found.yaml", found, hello="false")
        self.rerun("found_good.yaml", code=OK)
        self.expect(OK, self.conclave("report", "found.yaml"))
        self.expect(OK, self.conclave("report", "found.yaml", "-o", "found.svg"))
        drawn = " ".join(text.strip() for text in ElementTree.parse(self.folder / "found.svg").getroot().itertext())
        self.assertIn(found["causes"][0], drawn)

    @only_in_full
    def test_so_does_shrink_after_swarm(self):
        swarm = ORDERS + "swarm: { of: seller, victims: 0, faults: 1, draw: [{ link: reorder, probability: 20%, spread: 1s }] }\n"
        self.assert_names_the_late_try("small.yaml", self.call("shrink", swarm, "--swarm"))

    def test_a_race_with_a_timer_is_replaced_by_a_lasting_counterexample(self):
        self.write("race.py", RACER)
        found = self.call("explore", RACE, "--schedules=500")["found"]
        self.assertEqual({"other_seeds": True, "other_latencies": True}, found["held"])
        self.assertIn("further_searches", found)
        self.rerun("found.yaml", "--set=platform.star.latency=1010us")

    @only_in_full
    def test_a_race_with_a_timer_stays_if_there_is_no_other(self):
        self.write("race.py", RACER.replace("self.overtaken < 3", "True"))
        found = self.call("explore", RACE, "--schedules=50", "--without=delays")["found"]
        self.assertEqual((False, None), (found["held"]["other_latencies"], found.get("further_searches")))
        self.assertIn(found["causes"][0].split("`")[1], " ".join((self.folder / "found.yaml").read_text().split()))
        self.rerun("found.yaml")

    def shrink_losses(self, violation, *numbers):
        """The run fails if the condition holds for the ticks that are missing at the 20th."""
        self.write("race.py", RACER.replace("        assert self.overtaken < 3", f"""\
        missing = self.missing = getattr(self, "missing", set(range(1, 20))) - {{message.number}}
        assert message.number != 20 or not ({violation})"""))
        loss = '{ link: loss, senders: "node[0]", when: { fields: { number: %d }, nth_on_link: 1 } }'
        return self.call("shrink", RACE + f"faults: [{', '.join(loss % number for number in numbers)}]\n")["causes"]

    def test_faults_of_one_link_are_joined(self):
        cause, = self.shrink_losses("missing >= {3, 5, 7}", 3, 5, 7)
        self.assertRegex(cause, "^5 messages")

    def test_faults_that_only_undo_each_other_are_removed(self):
        cause, = self.shrink_losses("missing in ({5}, {3, 5, 7})", 3, 5, 7)
        self.assertIn("number=5", cause)

    def test_a_missing_explanation_is_reported(self):
        scenario = self.write("s.yaml", ORDERS + "faults: [{ link: reorder, probability: 20%, spread: 1s }]\n")
        note = "the faults are not explained"
        self.assertNotIn(note, self.expect(CHECK_FAILED, self.conclave("shrink", scenario)).stdout)

        # Every trial in which no order stays reserved now crashes.
        self.write("orders.py", PROTOCOL + '        if "reserved" not in self.states.values():\n            os.abort()\n')
        self.assertIn(note, self.expect(CHECK_FAILED, self.conclave("shrink", scenario)).stdout)

    def test_a_power_failure_is_tied_to_a_step(self):
        report = self.call("shrink", UNSYNCED)
        small = (self.folder / "small.yaml").read_text()
        self.assertEqual(report["faults"], len(re.findall(r"^ +after:", small, re.M)))
        self.assertNotRegex(small, r"(?m)^ +(at|until):")
        self.assertIn("after it ", report["causes"][0])
        self.rerun("small.yaml", "--set=platform.star.latency=1010us")

    def test_the_writes_that_survive_a_power_failure_are_pinned(self):
        self.call("shrink", UNSYNCED.replace(", keeps: 0", ""), "--seed=5")
        self.assertEqual({"0"}, set(re.findall(r"keeps: (\w+)", (self.folder / "small.yaml").read_text())))

    def test_the_console_states_the_changes_of_the_search(self):
        result = self.expect(CHECK_FAILED, self.conclave("explore", self.write("s.yaml", ORDERS), "--schedules=200"))
        self.assertIn("changed: `buyer` has 2 to 8 of its 20 requests", result.stdout)

    def test_the_diagram_has_a_needed_message_that_is_no_ancestor_of_the_violation(self):
        self.write("lender.py", LENDER)
        late = LENT.replace(", clock: { drift: 8% }", "") + "faults: [{ link: slow, by: 500ms, when: { nth_on_link: 1 } }]\n"
        self.expect(OK, self.conclave("report", self.write("s.yaml", late), "-o", "late.svg"))
        self.assertIn("grant” from node[0] to node[1] is delayed by 500 ms", (self.folder / "late.svg").read_text())


class Selectors(Case):
    def states(self, *faults):
        """The first order that stays reserved, or 0."""
        scenario = self.write("s.yaml", ORDERS + f"faults: [{', '.join(faults)}]\n")
        result = self.conclave("run", scenario, "--json", "--no-trace", "--cause-runs=0")
        return int((re.findall(r"order (\d+) stays", result.stdout) or [0])[0])

    def test_fields_and_ordinals_select_one_message(self):
        self.assertEqual(7, self.states("{ link: loss, when: { fields: { step: cancel, order: 7 } } }"))
        self.assertEqual(3, self.states("{ link: loss, when: { fields: { step: cancel }, nth_on_link: 3 } }"))
        self.assertEqual(0, self.states("{ link: loss, when: { fields: { step: cancel, order: 7 }, nth_on_link: 2 } }"))

    def test_each_link_counts_for_itself(self):
        def lost(key):
            fault = f"faults: [{{ link: loss, kinds: [reply], when: {{ {key}: 1 }} }}]\n"
            scenario = self.write("s.yaml", SMALL.replace("count: 1", "count: 2").replace("hosts: 5", "hosts: 6") + fault)
            self.conclave("run", scenario, "--out=run", "--cause-runs=0")
            return (self.folder / "run/trace.jsonl").read_text().count('"dropped"')
        self.assertEqual((4, 4 * 2), (lost("nth"), lost("nth_on_link")))

    def test_a_crash_after_a_step_lets_that_step_finish(self):
        crash = "{ behaviour: crash, agents: buyer, after: { kinds: [orders_call], when: { fields: { step: cancel }, nth: 4 }%s } }"
        self.assertEqual(5, self.states(crash % ""))
        self.assertEqual(7, self.states(crash % ", wait: 25ms"))

    def test_errors(self):
        for fault, message in (("{ behaviour: omit, agents: buyer, when: { nth_on_link: 1 } }", "only a link fault"),
                               ("{ behaviour: crash, agents: buyer, at: 1s, after: { kinds: [orders_call] } }", "exactly one of"),
                               ("{ link: duplicate, gap: 1ms, within: 5ms }", "both `within` and `gap`"),
                               ("{ link: loss, when: { fields: [order] } }", "such as `{ order: 5 }`")):
            scenario = self.write("s.yaml", ORDERS + f"faults: [{fault}]\n")
            self.assertIn(message, self.expect(USAGE, self.conclave("validate", scenario)).stderr)


class Verdict(Case):
    FENCED = ORDERS.replace("stack: [seller]", "stack: [seller], seller: { fence: true }")

    def test_the_scenario_as_written_runs_first(self):
        report = self.call("explore", self.FENCED.replace("requests: 20", "requests: 200"), "--schedules=10")
        self.assertEqual((0, "as_written", "no_exceptions"),
                         (report["schedules"], report["found"]["workload"], report["found"]["check"]))
        self.rerun("found.yaml")

    def test_sizes_and_replayed_values_are_kept_and_changes_are_reported(self):
        self.write("sizes.csv", "time,size\n0s,10B\n1s,500B\n2s,20B\n")
        for workload, changed in (("replay: sizes.csv", "2 to 3 of its 3 requests, at other times"),
                                  ("requests: 9, payload: 9B, sizes: exponential, burst: 3, arrivals: poisson",
                                   "3 to 8 of its 9 requests, at other times, without `arrivals`")):
            scenario = ORDERS.replace("workload: { requests: 20, every: 10ms }",
                                      f"buyer: {{ by_size: true }}, workload: {{ {workload} }}")
            (self.folder / "out").mkdir(exist_ok=True)
            report = self.call("explore", scenario, "--schedules=200", "--out=out/found.yaml")
            self.assertEqual([f"`buyer` has {changed}"], report["changed"])
            self.assertRegex((self.folder / "out/found.yaml").read_text(), r"(?s)\.\./sizes\.csv|burst: 3.*exponential")
            self.rerun("out/found.yaml")

    def test_a_longer_run_is_reported(self):
        report = self.call("explore", ORDERS, "--schedules=200", "--set=heal_at=4s")
        self.assertRegex(report["changed"][-1], r"`stop_at` is \d+ s instead of 5 s")

    def test_a_pending_timer_can_still_complete_the_work(self):
        scenario = """\
seed: 1
platform: { star: { hosts: 2, latency: 1ms } }
agents: [{ group: peer, count: 2, stack: [exactly_once, traffic], exactly_once: { timeout: 60s }, workload: { requests: 2 } }]
heal_at: 1s
stop_at: 5s
checks: [{ conservation: { complete: true } }]
"""
        self.assertGreater(self.call("explore", scenario, "--schedules=100", code=OK)["tried"]["losses"], 0)

    def test_a_failure_stands_after_the_timer_has_had_its_chances(self):
        self.call("explore", ORDERS + "heal_at: 1s\n", "--schedules=200", "--set=agents.buyer.buyer.backs_off=true")
        stop_at = re.search(r"^stop_at: (\d+)(s|min)$", (self.folder / "found.yaml").read_text(), re.M)
        self.assertGreater(int(stop_at[1]) * {"s": 1, "min": 60}[stop_at[2]], 100 + 200 + 400)
        self.rerun("found.yaml")

    def test_a_crash_in_the_survey_of_timers_gives_a_file(self):
        scenario = self.FENCED.replace("count: 1, stack: [buyer]", "count: 2, stack: [buyer], buyer: { needs_reply: true }")
        result = self.expect(INTERNAL, self.conclave("explore", self.write("s.yaml", scenario), "--schedules=10"))
        self.assertRegex(result.stderr, r"(?s)crashed before the search.*run found\.yaml")
        self.assertIn("link: partition", (self.folder / "found.yaml").read_text())
        self.assertNotIn(self.conclave("run", "found.yaml", "--no-trace").returncode, (OK, CHECK_FAILED, USAGE))


class Found(Case):
    def test_a_paused_leader_that_steps_down_gets_no_cancelled_heartbeat(self):
        self.rerun(PROJECT / "scenarios/consensus/raft_partition.yaml", "--set=agents.client.workload={requests: 8, every: 375ms}",
                   '--set=faults=[{behaviour: pause, agents: "replica[4]", from: 2250ms, until: 2460ms}]', code=OK)


class Clocks(Case):
    LEASE = """\
seed: 1
platform: { star: { hosts: 5 } }
agents:
  - { group: replica, count: 3, stack: [raft], clock: { drift: 40% }, raft: { reads: lease, election_timeout: 150ms%s } }
  - { group: readers, count: 1, stack: [consensus_client], consensus_client: { read_only: 100% }, workload: { requests: 8 } }
  - { group: writers, count: 1, stack: [consensus_client], workload: { requests: 8 } }
stop_at: 5s
checks: [belief]
"""

    def test_clocks_are_put_at_their_bounds(self):
        report = self.call("explore", self.LEASE.replace("%s", ""), "--schedules=200", code=OK)
        self.assertGreater(report["tried"]["clock_faults"], 20)
        without = self.call("explore", SMALL, "--schedules=2", code=OK)
        self.assertEqual("no group has a `clock`", without["not_tried"]["clock_faults"])

    def assert_pins_both_clocks(self, file, report):
        self.assertEqual({"other_seeds": True, "other_latencies": True}, report["held"])
        self.assertEqual([("node[0]", "1.08"), ("node[1]", "0.92")],
                         re.findall(r'agents: "(.*)"\n +speed: (.*)', (self.folder / file).read_text()))
        self.assertRegex(report["causes"][0], r"of node\[0\]: clock runs at 1.08 times")
        for seed in range(2, 6):
            self.rerun(file, f"--seed={seed}")

    def test_the_clocks_that_matter_are_pinned(self):
        self.write("lender.py", LENDER)
        found = self.call("explore", LENT, "--schedules=300", "--without=delays", "--without=pauses", "--without=restarts",
                          "--without=duplicates")["found"]
        self.assert_pins_both_clocks("found.yaml", found)

    def test_the_point_of_no_return_keeps_the_clocks(self):
        self.write("lender.py", LENDER.replace("set_timer(0, 1.1)", "set_timer(0, 1.02)"))  # most seeds fail, but not 3
        found = self.call("explore", LENT, "--set=seed=3", "--schedules=300", "--without=delays", "--without=pauses",
                          "--without=restarts", "--without=duplicates")["found"]
        self.assertEqual(0, found.get("no_return_s"))

    def test_the_cause_test_compares_a_pinned_clock_with_a_perfect_one(self):
        self.write("lender.py", LENDER)
        pins = [{"behaviour": "clock_error", "agents": f"node[{rank}]", "speed": speed}
                for rank, speed in enumerate((1.08, 0.92, 1.08))]
        scenario = self.write("s.yaml", LENT + f"faults: {json.dumps(pins)}\n")
        check, = self.run_json(scenario, "--seed=5", code=CHECK_FAILED)["cause_test"]["checks"]  # its sampled clocks fail too
        self.assertEqual(([0, 1], [2]), (check.get("necessary"), check.get("redundant")))

    @only_in_full
    def test_a_failure_of_the_seed_alone_gets_its_clocks(self):
        self.write("lender.py", LENDER)
        self.assert_pins_both_clocks("small.yaml", self.call("shrink", LENT, "--seed=5"))


if __name__ == "__main__":
    unittest.main()
