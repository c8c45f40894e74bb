"""Bidders whose cost, quality and time come from a language model."""

import json
import unittest

from support import CHECK_FAILED, PROJECT, USAGE, CliTest

AUCTION = PROJECT / "scenarios/models/auction.yaml"
SMALL = (2000 * 0.25 + 300 * 1) / 1e6
LARGE = (2000 * 3 + 300 * 15) / 1e6
MODEL = "agents.provider.model_provider.models"
BUYER = "agents.buyer.auctioneer"


def sets(*settings):
    return [f"--set={each}" for each in settings]


class Bidders(CliTest):
    def outcome(self, *settings, **options):
        return self.run_json(AUCTION, "--no-trace", *sets(*settings), **options)["outcome"]

    def test_a_task_keeps_its_tools_and_max_tokens_and_has_its_own_cost(self):
        calls = "{ turns: 2, input_tokens: 2000, output_tokens: 300, max_tokens: 100, tool_time: 1h }"
        models = self.outcome(f"{BUYER}.tasks=[{{ reserve: 1, calls: {calls} }}]", "agents.buyer.workload.requests=1",
                              "stop_at=3h")["models"]
        tasks = models["tasks"]
        self.assertEqual((200, 1, 0), (models["tokens"]["output"], tasks["completed"], tasks["unattributed_cost"]))
        self.assertGreater(tasks["latency_ns"]["min"], 3600e9)
        self.assertEqual((0, 1), (models["answers"]["correct"], models["answers"]["undecided"]))

    def winners(self, outcome):
        return {(task["name"], task["winner"]) for auction in outcome["auction"]["auctions"] for task in auction["tasks"]}

    def test_the_expensive_model_wins_where_its_accuracy_is_worth_its_price(self):
        outcome = self.outcome()
        self.assertEqual(self.winners(outcome), {("summary", "cheap[0]"), ("proof", "expensive[0]")})
        self.assertAlmostEqual(outcome["models"]["cost"], 20 * (SMALL + LARGE), places=12)
        self.assertAlmostEqual(outcome["auction"]["paid"], outcome["models"]["cost"], places=12)
        self.assertTrue(outcome["auction"]["optimum_of_bids"])
        cheap_answers = self.outcome(f"{BUYER}.criteria[1].worth=0.01")
        self.assertEqual(self.winners(cheap_answers), {("summary", "cheap[0]"), ("proof", "cheap[0]")})

    def test_a_single_agent_faces_the_same_tasks(self):
        calls = "{ turns: 2, input_tokens: { mean: 900 }, output_tokens: { mean: 50 } }"
        auction = self.outcome(f"{BUYER}.bidders=cheap", f"{BUYER}.tasks=[{{ reserve: 1, calls: {calls} }}]",
                               f"{MODEL}[0].accuracy=50%")["models"]
        single = self.run_json(self.write("single.yaml", json.dumps({
            "seed": 1, "platform": {"star": {"hosts": 2}}, "stop_at": "60s", "checks": ["model_accounting"], "agents": [
                {"group": "provider", "count": 1, "stack": ["model_provider"],
                 "model_provider": {"models": [{"name": "small", "first_token": "1ms", "accuracy": "50%"}]}},
                {"group": "user", "count": 1, "stack": ["model_client"], "workload": {"requests": 40, "every": "1s"}}]})),
            "--no-trace", *sets(f"agents.user.model_client.calls={calls}"))["outcome"]["models"]
        self.assertEqual(auction["tokens"], single["tokens"])
        self.assertEqual(auction["answers"]["correct"], single["answers"]["correct"])
        self.assertTrue(10 < single["answers"]["correct"] < 30)

    def test_replayed_token_counts_replace_those_of_the_first_task_of_a_lot(self):
        table = self.write("calls.csv", "time (s),input_tokens,output_tokens\n0,100,10\n1,200,20\n2,400,40\n")
        for lot, expected in ((1, (700, 70)), (2, (700 + 3 * 2000, 70 + 3 * 300))):
            tokens = self.outcome(f"agents.buyer.workload={{ replay: {table} }}", f"{BUYER}.lot={lot}",
                                  f"{BUYER}.mechanism=vcg", "checks=[auction_progress]")["models"]["tokens"]
            self.assertEqual((tokens["input"], tokens["output"]), expected)

    def test_a_byzantine_bidder_is_paid_for_wrong_answers(self):
        outcome = self.outcome(f"{MODEL}[0].accuracy={{ default: 100%, proof: 0% }}",
                               "faults=[{ behaviour: wrong_answer, agents: expensive }]")
        answers = outcome["models"]["answers"]
        self.assertEqual((answers["correct"], answers["accepted_wrong"], outcome["auction"]["done"]), (20, 20, 40))

    def test_random_times_and_refusals_break_no_contract(self):
        outcome = self.outcome(f"{MODEL}[1].first_token={{ mean: 5s, distribution: lognormal, shape: 1 }}", "stop_at=20min",
                               "agents.provider.model_provider.limits={ requests: 10, per: 20s }",
                               "agents.provider.model_provider.retry_after=true",
                               *(f"agents.{group}.bidder.{option}" for group in ("cheap", "expensive")
                                 for option in ("capacity=40", "caller.retries=40")))
        self.assertGreater(outcome["models"]["refusals"]["requests"], 10)
        self.assertEqual(outcome["auction"]["awards"], 40)

    def test_a_failed_conversation_goes_to_the_next_bidder(self):
        outcome = self.outcome(f"{MODEL}[1].errors=100%")
        self.assertEqual({winner for _, winner in self.winners(outcome)}, {"cheap[0]"})
        self.assertGreater(outcome["models"]["conversations"]["failed"], 0)
        self.assertEqual(outcome["models"]["answers"]["undecided"], 0)

    def test_a_contract_that_runs_out_cancels_its_conversation(self):
        outcome = self.outcome(f"{MODEL}[1].first_token={{ mean: 1s }}", f"{BUYER}.tasks[1].within=7500ms")
        conversations = outcome["models"]["conversations"]
        self.assertGreater(conversations["cancelled"], 0)
        self.assertEqual(conversations["completed"], 40)

    def test_a_task_beyond_every_budget_is_undecided(self):
        outcome = self.outcome(f"{BUYER}.tasks[0].calls.budget={SMALL / 2}", f"{BUYER}.tasks[1].calls.budget={LARGE / 2}",
                               code=CHECK_FAILED)
        self.assertEqual(outcome["models"]["answers"]["undecided"], 20)
        self.assertAlmostEqual(outcome["models"]["cost"], 20 * SMALL, places=12)

    def test_settings_that_cannot_work_are_rejected(self):
        for settings, says in [
                ([f"{BUYER}.tasks[0].operations=1Mf"], "both `operations` and `calls`"),
                ([f"{BUYER}.tasks[0].calls={{ turns: 2 }}"], "lack token counts"),
                ([f"{BUYER}.tasks=[{{}}]"], "every bidder has a `caller`"),
                (["agents.cheap.bidder={}", "agents.expensive.bidder={}"], "no bidder has a model"),
                (["agents.cheap.bidder.caller.model=smal"], "did you mean `small`"),
                ([f"{MODEL}[0]={{ name: small, first_token: 1s }}"], "a bid needs prices"),
                (["agents.cheap.bidder.strategy=equilibrium"], "no equilibrium is known"),
                ([f"{BUYER}.mechanism=contract_net", f"{BUYER}.scoring=weighted_sum"], "missing key `weight`")]:
            with self.subTest(says):
                self.assertIn(says, self.expect(USAGE, self.conclave("run", AUCTION, *sets(*settings))).stderr)

    def test_drawn_costs_and_qualities_are_reported_as_unused(self):
        self.assertEqual(self.run_json(AUCTION, "--no-trace")["notes"], [])
        notes = self.run_json(AUCTION, "--no-trace", *sets("agents.cheap.bidder.quality_most=0.8"))["notes"]
        self.assertRegex(" ".join(notes), "quality_most` has no effect")


if __name__ == "__main__":
    unittest.main()
