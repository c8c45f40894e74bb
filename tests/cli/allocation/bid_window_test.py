"""No fixed window limits a market, and the shorter wait costs no honest bid."""

import unittest

from allocation_support import AllocationTest, group, latency_s, notes, short_hierarchy, short_market
from sizes import in_both_sizes, sample

CRASHES = {"behaviour": "crash", "agents": "bidder[0..1]", "at": "0s"}
LOSS = {"link": "loss", "probability": "1%"}
WAN = {"star": {"latency": "25ms"}}


def market(options=None, rate=40, **sections):
    """20 bidders can do 100 of these tasks per second."""
    return short_market(20, {"tasks": [{"operations": "200Mf"}], **(options or {})},
                        {"rate": f"{rate}/s", "duration": "3s"}, **sections)


def median_s(report):
    return report["performance"]["latency_ns"]["p50"] / 1e9


class Throughput(AllocationTest):
    def assert_carried(self, report):
        self.assertEqual(0, report["outcome"]["auction"]["failed"])
        self.assertLess(median_s(report), 0.25)

    @in_both_sizes
    def test_silent_bidders_do_not_cost_a_window_for_each_task(self):
        for number, mechanism in enumerate(("contract_net", "second_price", "bertsekas")):
            for faults in sample(([], [CRASHES], [LOSS]), 3, number + 1):
                with self.subTest(mechanism, faults=faults):
                    self.assert_carried(self.run_document(market({"mechanism": mechanism}, faults=faults)))

    def test_a_steadily_slow_bidder_costs_only_its_delay(self):
        slow = {"link": "slow", "by": "20ms", "agents": "bidder[5]"}
        self.assertLess(median_s(self.run_document(market(rate=14, faults=[CRASHES, slow]))), 0.3)

    def test_the_note_recommends_only_options_that_are_off(self):
        faults = [CRASHES, {"link": "slow", "by": "45ms", "agents": "bidder[5]"}]
        for options, expected in ({}, "answers were slow or missing"), ({"bid_window": "100ms"}, "(`close_early`)"):
            (note,) = notes(self.run_document(market(options, rate=15, faults=faults)), "reserved_bidders")
            self.assertIn(expected, note["text"])

    def test_competing_auctioneers_back_off_briefly(self):
        self.assert_carried(self.run_document(market(sellers=3)))

    def test_the_sellers_of_a_pipeline_do_not_block_each_other(self):
        document = short_hierarchy(10, {}, {"tasks": 9, "work": "500Mf"}, {"requests": 1})
        document["agents"][0].update(stack=["auctioned", "hierarchy_member"], auctioned={"auctioneer": {"bidders": "bidder"}})
        document["agents"].append(group("bidder", 40, "bidder"))
        self.assertLess(latency_s(self.run_document(document)), 0.75)

        document["agents"][0]["auctioned"]["auctioneer"]["close_early"] = False
        self.assertEqual(1, len(notes(self.run_document(document), "reserved_bidders")))

    def test_on_a_wan_the_run_names_the_mechanism_that_carries_the_load(self):
        (note,) = notes(self.run_document(market(rate=12, platform=WAN)), "reserved_bidders")
        self.assertIn("confirmed_contract_net", note["text"])
        self.assertNotIn("close_early", note["text"])
        report = self.run_document(market({"mechanism": "confirmed_contract_net"}, rate=12, platform=WAN))
        self.assertLess(median_s(report), 0.7)
        self.assertEqual([], notes(report, "reserved_bidders"))

    def test_working_bidders_are_not_called_reserved(self):
        self.assertEqual([], notes(self.run_document(market({"busy_wait": "1h"}, rate=130)), "reserved_bidders"))


class StatedOptions(AllocationTest):
    def test_a_default_withdrawal_arrives_before_the_bidding_ends(self):
        fault = {"behaviour": "withdraw_bids", "agents": "bidder[0..9]"}
        paid = [self.run_document(market(rate=5, faults=faults))["outcome"]["auction"]["paid"] for faults in ([], [fault])]
        self.assertLess(*paid)

    def test_a_stated_window_does_not_close_early(self):
        default, stated, whole = (self.run_document(market(options, rate=5))["fingerprint"]
                                  for options in ({}, {"bid_window": "100ms"}, {"close_early": False}))
        self.assertEqual(whole, stated)
        self.assertNotEqual(default, stated)

    def test_the_stored_scenario_reproduces_a_derived_window(self):
        document = market(rate=5, platform=WAN, faults=[CRASHES])
        folder = self.folder / "stored"
        report = self.run_document(document, "--out", folder)
        self.assertEqual(report["fingerprint"], self.run_json(folder / "scenario.yaml")["fingerprint"])


class HonestBids(AllocationTest):
    def test_no_bid_comes_too_late(self):
        cases = {"thinking": {"bidder": {"thinking": "20ms"}, "faults": [CRASHES]},
                 "jitter": {"faults": [CRASHES, {"link": "jitter", "mean": "2ms"}]},
                 "a network that becomes slow": {"faults": [CRASHES, {"link": "slow", "by": "10ms", "from": "1500ms"}]},
                 "rare delays": {"faults": [{"link": "slow", "by": "30ms", "probability": "0.5%"}]}}
        for name, settings in cases.items():
            with self.subTest(name):
                self.assertEqual(0, self.run_document(market(rate=15, **settings))["outcome"]["auction"]["bids_late"])

    def test_a_bidder_that_becomes_slow_loses_one_bid_and_that_is_no_fraud(self):
        slow = {"link": "slow", "by": "20ms", "senders": "bidder[5]", "from": "1500ms"}
        report = self.run_document(market({"tasks": [{}]}, rate=15, faults=[CRASHES, slow], checks=["auction_trust"]))
        self.assertEqual(1, report["outcome"]["auction"]["bids_late"])


if __name__ == "__main__":
    unittest.main()
