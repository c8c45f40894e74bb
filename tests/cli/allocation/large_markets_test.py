"""Checks, capacities and timers of auctions stay right when a market grows."""

import unittest

from allocation_support import AllocationTest, group, latency_s, short_market


def failed_checks(report):
    return [check["name"] for check in report["checks"] if check["verdict"] == "fail"]


def sold_job(job, contractors, bidder=None, **sections):
    members = {**group("member", 3, "hierarchy_member", {"heartbeat": "1s"}), "stack": ["auctioned", "hierarchy_member"],
               "auctioned": {"auctioneer": {"bidders": "contractor"}}}
    return {"agents": [group("owner", 1, "job_owner", {"job": job}, workload={"requests": 1}), members,
                       group("contractor", contractors, "bidder", bidder)], **sections}


class Samples(AllocationTest):
    def test_a_large_first_price_auction_is_not_truthful(self):
        for seed in range(1, 6):
            document = short_market(300, {"mechanism": "first_price"}, {"requests": 1}, seed=seed,
                                    checks=[{"auction_dominance": {"all": True}}])
            self.assertEqual(["auction_dominance"], failed_checks(self.run_document(document, code=1)), seed)

    def test_the_winner_of_a_further_award_is_probed(self):
        faults = [{"behaviour": "shade_bids", "factor": 0, "agents": "bidder[0]"},
                  {"behaviour": "no_show", "stage": "award", "agents": "bidder[0]"}]
        members = [{"cost": 60}]  # The cheat could gain nothing by any price.
        for bidders in 3, 200:
            for mechanism, failed in ("first_price", ["auction_dominance"]), ("second_price", []):
                document = short_market(bidders, {"mechanism": mechanism}, {"requests": 1}, faults=faults,
                                        bidder={"members": members + (bidders - 1) * [{}]},
                                        checks=[{"auction_dominance": {"all": True}}])
                self.assertEqual(failed, failed_checks(self.run_document(document, code=len(failed))))

    def test_a_sample_of_bids_is_marked(self):
        document = short_market(40, {"mechanism": "second_price"}, {"requests": 1}, checks=["auction_dominance"])
        self.assertIn("a sample of the 40 bids", str(self.run_document(document)["checks"]))

    def test_the_one_loser_that_chooses_the_winner_is_found_among_many(self):
        members = [{"cost": 10, "quality": 0.9}, {"cost": 8, "quality": 0.7}, *300 * [{"cost": 10, "quality": 0.5}]]
        members[153] = {"cost": 100, "quality": 0.1}
        options = {"scoring": "min_max", "criteria": {"cost": 1, "quality": 1}}
        document = short_market(len(members), options, {"requests": 1}, bidder={"members": members},
                                checks=[{"auction_deletion": {"all": True}}])
        self.assertIn("bidder[153] lost, but", str(self.run_document(document, code=1)["checks"]))

    def test_a_large_lot_has_its_optimum(self):
        document = short_market(1000, {"mechanism": "vcg", "lot": 21}, {"requests": 1}, checks=["auction_optimum"])
        self.assertEqual(0, self.run_document(document)["outcome"]["auction"]["gap"])


class Cheats(AllocationTest):
    def test_cheats_that_bid_nothing_stop_winning_although_tasks_overlap(self):
        faults = [{"behaviour": "shade_bids", "factor": 0, "agents": "bidder[0..3]"},
                  {"behaviour": "no_show", "stage": "start", "agents": "bidder[0..3]"}]
        for mechanism, every in ("contract_net", "2s"), ("contract_net", "700ms"), ("confirmed_contract_net", "700ms"):
            options = {"mechanism": mechanism, "tasks": [{"operations": "10Gf"}], "busy_wait": "1h"}
            report = self.run_document(short_market(24, options, {"requests": 150, "every": every}, faults=faults))
            self.assertEqual(150, report["outcome"]["auction"]["done"])
            self.assertLessEqual(report["outcome"]["auction"]["contract_ends"]["late"], 4 * 4, (mechanism, every))


class Cores(AllocationTest):
    def test_the_tasks_of_one_job_are_no_growing_backlog(self):
        self.assertNotIn("kept growing", str(self.run_document(sold_job({"tasks": 100, "work": "10Gf"}, 100))["notes"]))

    def done(self, bidder=None):
        document = short_market(4, {"tasks": [{"operations": "10Gf"}]}, {"requests": 32, "every": "100ms"}, bidder=bidder,
                                platform={"star": {"cores": 8}})
        return self.run_document(document)["outcome"]["auction"]["done"]

    def test_bidders_use_all_their_cores_unless_they_state_fewer(self):
        self.assertEqual([32, 32, 8, 4], [self.done(each) for each in ({}, {"speed": "1Gf"}, {"cores": 2}, {"capacity": 1})])

    def test_two_sellers_keep_all_contractors_busy(self):
        self.assertLess(latency_s(self.run_document(sold_job({"tasks": 40, "work": "10Gf"}, 40))), 12)
        wide = sold_job({"tasks": 40, "work": "10Gf"}, 10, {"capacity": 4}, platform={"star": {"cores": 4}})
        self.assertLess(latency_s(self.run_document(wide)), 12)

    def test_a_prediction_need_not_foresee_the_auctions(self):
        self.run_document(sold_job({"tasks": 40, "work": "1Mf"}, 40, checks=["prediction"]))


class Waits(AllocationTest):
    def test_idle_bidders_do_not_lengthen_the_wait_for_a_lost_result(self):
        def latency(count):
            members = [{"cost": 1}, *count * [{"cost": 30}]]
            document = short_market(count + 1, {"tasks": [{"operations": "1Gf", "result": "10MB"}]}, {"requests": 1},
                                    bidder={"members": members}, platform={"star": {"bandwidth": "100Mbps"}},
                                    faults=[{"behaviour": "crash", "agents": "bidder[0]", "at": "1400ms"}])
            return latency_s(self.run_document(document))

        self.assertGreater(latency(3), 4)
        self.assertAlmostEqual(latency(3), latency(100), delta=0.5)

    def test_transfers_that_share_a_link_for_minutes_are_awaited(self):
        options = {"tasks": [{"operations": "100Mf", "input": "10MB", "result": "10MB"}]}
        document = short_market(100, options, {"requests": 30, "burst": 30, "every": "1s"},
                                platform={"star": {"bandwidth": "10Mbps"}})
        self.assertEqual(30, self.run_document(document)["outcome"]["auction"]["done"])

    def test_a_long_timeout_does_not_space_out_the_calls_after_a_partition(self):
        options = {"tasks": [{"operations": "100Mf"}], "answer_within": "2s", "call_again": "500ms", "bid_window": "100ms"}
        cut = {"link": "partition", "between": ["auctioneer", "bidder"], "from": "900ms", "until": "1300ms"}
        report = self.run_document(short_market(5, options, {"requests": 5, "every": "10ms", "start": "1s"}, faults=[cut]))
        self.assertEqual(5, report["outcome"]["auction"]["done"])
        self.assertLess(latency_s(report), 2.5)

    def test_rounds_leave_time_for_a_short_task_with_due(self):
        options = {"mechanism": "bertsekas", "tasks": [{"operations": "1Gf", "due": "8s"}]}
        self.assertEqual(1, self.run_document(short_market(3, options, {"requests": 1}))["outcome"]["auction"]["done"])

    def test_a_contractor_cannot_extend_the_deadline_of_a_job_by_its_promise(self):
        def with_cheat(margin):
            document = sold_job({"tasks": 4, "work": "1Gf"}, 2, {"cost_least": 30},
                                faults=[{"behaviour": "no_show", "agents": "cheat"}])
            document["agents"].append(group("cheat", 1, "bidder", {"cost_least": 1, "cost_most": 1, "margin": margin}))
            document["agents"][1]["auctioned"]["auctioneer"]["bidders"] = ["contractor", "cheat"]
            return document

        self.run_document(with_cheat("20s"))
        self.assertEqual(["completion"], failed_checks(self.run_document(with_cheat("20min"), code=1)))


if __name__ == "__main__":
    unittest.main()
