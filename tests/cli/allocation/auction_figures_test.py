"""An auctioneer that underpays fails, and the figures of a market do not mislead."""

import re
import unittest

from support import CHECK_FAILED, OK, CliTest

MARKET = """\
agents:
  - group: buyer
    stack: [auctioneer]
    auctioneer: { %s }
    workload: { %s }
  - { group: bidder, stack: [bidder], %s }
faults: [%s]
"""
CRASH = '{ behaviour: crash, agents: "bidder[2]", at: 0s }'
PAYMENTS = "agents: buyer, kinds: [contract_payment]"
KEEP = """\
import conclave

@conclave.behaviour("keep")
class Keep(conclave.Behaviour):
    def on_send(self, receivers, message):
        pass

@conclave.behaviour("pay_late")
class PayLate(conclave.Behaviour):
    def on_send(self, receivers, message):
        self.kept = receivers, message
        self.set_timer(1, 5)

    def on_timer(self, key):
        self.multicast(*self.kept)
"""


class AuctionFigures(CliTest):
    def market(self, *parts, **options):
        return self.run_json(self.write("s.yaml", MARKET % parts), "--no-trace", "--cause-runs=0", **options)

    def trust(self, mechanism, fault, **options):
        result = self.market(f"mechanism: {mechanism}", "requests: 10, every: 1s",
                             "count: 2, bidder: { members: [{ cost: 10 }, { cost: 20 }] }",
                             f"{{ behaviour: fake_second_price, agents: buyer, {fault} }}", **options)
        return next(check for check in result["checks"] if check["name"] == "auction_trust")["detail"]

    def test_a_payment_below_its_award_fails(self):
        detail = self.trust("second_price", "kinds: [contract_payment]", code=CHECK_FAILED)
        self.assertIn("paid 10 to bidder[0] for task 1, but the award said 20", detail)
        self.assertIn("made 10 payments not as awarded and withheld 100", detail)

    def test_bids_are_listed_that_a_twin_scores_after_the_other_has_closed_the_auction(self):
        result = self.market("", "requests: 8, every: 20ms", "count: 5, bidder: { capacity: 4 }",
                             "{ behaviour: twins, agents: buyer }, { link: reorder, probability: 40%, spread: 50ms }",
                             code=CHECK_FAILED)
        auctions = result["outcome"]["auction"]["auctions"]
        self.assertEqual([], [auction["shortened"] for auction in auctions if "shortened" in auction])

    def test_a_low_award_that_is_paid_in_full_withholds_nothing(self):
        detail = self.trust("second_price", "kinds: [award]", code=CHECK_FAILED)
        self.assertIn("made 10 awards against the rule", detail)
        self.assertNotIn("withheld", detail)

    def test_a_byzantine_auctioneer_that_pays_as_awarded_passes(self):
        self.assertIn("10 awards paid by the rule", self.trust("first_price", "kinds: [contract_payment]"))

    def sent(self, *faults, layers="", code=OK, more=""):
        """The detail of `auction_trust`. Every fault must have acted."""
        scenario = MARKET % ("mechanism: second_price", "requests: 4, every: 2s",
                             "count: 2, bidder: { members: [{ cost: 10 }, { cost: 20 }] }",
                             ", ".join(f"{{ {fault} }}" for fault in faults))
        scenario = scenario.replace("stack: [", f"stack: [{layers}") + "checks: [auction_trust]\nstop_at: 10s\n" + more
        result = self.run_json(self.write("s.yaml", scenario), "--trace", "--out=out", "--cause-runs=0", code=code)
        trace = (self.folder / "out/trace.jsonl").read_text()
        for name in re.findall(r"behaviour: (\w+)", scenario):
            self.assertTrue(f'"behaviour":"{name}"' in trace, name)
        return next(check for check in result["checks"] if check["name"] == "auction_trust")["detail"]

    def test_a_payment_that_is_booked_but_not_sent_fails(self):
        for layers in ("", "fifo, ", "exactly_once, "):
            with self.subTest(layers):
                detail = self.sent(f"behaviour: withhold, {PAYMENTS}", layers=layers, code=CHECK_FAILED)
                self.assertIn("sent no payment to bidder[0] for task 1, but the award said 20", detail)

    def test_a_python_behaviour_that_drops_a_payment_fails_unless_a_layer_sends_it_again(self):
        self.write("keep.py", KEEP)
        for layers, until, code in (("", "10s", CHECK_FAILED), ("exactly_once, ", "10s", CHECK_FAILED),
                                    ("exactly_once, ", "1500ms", OK)):
            with self.subTest(layers=layers, until=until):
                detail = self.sent(f"behaviour: keep, {PAYMENTS}, until: {until}", layers=layers, code=code,
                                   more="python: [keep.py]")
                self.assertEqual(code == CHECK_FAILED, "sent no payment to bidder[0]" in detail)

    def one_payment(self, behaviour, *arguments, code=OK):
        self.write("keep.py", KEEP)
        scenario = MARKET % ("mechanism: second_price", "requests: 1", "count: 2", f"{{ behaviour: {behaviour}, {PAYMENTS} }}")
        report = self.run_json(self.write("s.yaml", scenario + "python: [keep.py]\n"), "--cause-runs=0", *arguments, code=code)
        return [each["values"] for each in report["advisories"] if each["kind"] == "unjudged_cases"]

    def test_a_derived_end_waits_for_a_payment_that_a_python_behaviour_may_hold(self):
        self.assertEqual([], self.one_payment("pay_late"))
        self.assertEqual([], self.one_payment("keep", code=CHECK_FAILED))

    def test_a_payment_that_is_unsent_but_not_overdue_gives_a_warning(self):
        self.assertEqual([{"cases": 1, "check": "auction_trust"}], self.one_payment("keep", "--set", "stop_at=1s"))

    def test_the_amounts_that_are_sent_must_agree_with_each_other_and_with_the_books(self):
        for fields, amounts in (("payment", r"20 .* said 20\.000001"), ("amount", r"20\.000001 .* said 20;"),
                                ("payment, amount", r"20\.000001 .* said 20;")):
            for layers in ("", "exactly_once, "):
                with self.subTest(fields, layers=layers):
                    fault = f"behaviour: equivocate, agents: buyer, fields: [{fields}], share: 100%"
                    self.assertRegex(self.sent(fault, layers=layers, code=CHECK_FAILED), f"paid {amounts}")

    def test_a_payment_that_is_lost_or_late_is_not_withheld(self):
        byzantine = "behaviour: replay, agents: buyer, probability: 100%"
        late = f"behaviour: delay, {PAYMENTS}, by: 1min"
        for layers, *faults in (("", byzantine, "link: loss, probability: 100%, kinds: [contract_payment]"),
                                ("", byzantine, f"behaviour: isolate, {PAYMENTS}"),
                                ("", byzantine, late),
                                ("", late, "behaviour: crash, agents: buyer, at: 5s"),
                                ("exactly_once, ", f"behaviour: withhold, {PAYMENTS}, until: 1500ms")):
            with self.subTest(faults):
                self.assertIn("paid by the rule", self.sent(*faults, layers=layers))

    def test_calls_that_only_a_silent_bidder_causes_are_noted(self):
        for options, fault, is_noted in (("", CRASH, True), ("", "", False), ("busy_wait: 1h", CRASH, False),
                                         ("reawards: 0", CRASH, False)):
            with self.subTest(options=options, fault=fault):
                result = self.market(f"tasks: [{{ operations: 5Gf }}], {options}", "requests: 8, every: 1500ms", "count: 3", fault)
                outcome = result["outcome"]["auction"]
                self.assertGreater(outcome["failed"] + outcome["waste"]["repeated_calls"], 0)
                self.assertEqual(is_noted, any("a bidder was silent" in note for note in result["notes"]))

    def test_only_simultaneous_tasks_count_as_cores(self):
        for cores, bound_s in ((1, 360), (2, 180)):
            with self.subTest(cores=cores):
                scenario = MARKET % ("tasks: [{ operations: 60Gf, within: 20min }]", "requests: 6, every: 1s",
                                     "bidder: { capacity: 8 }", "") + f"platform: {{ star: {{ cores: {cores} }} }}\n"
                waste = self.run_json(self.write("s.yaml", scenario), "--no-trace")["outcome"]["auction"]["waste"]
                self.assertAlmostEqual(bound_s, waste["makespan_lower_bound_ns"] / 1e9, places=3)


if __name__ == "__main__":
    unittest.main()
