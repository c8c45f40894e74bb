"""The provider: times, prices, limits and refusals, and the errors in its options."""

import json
import unittest

import model_known_answers
from model_support import CALL_COST, NO_SERVICE, client, model, outcome, provider, scenario, simulate, times
from support import USAGE, CliTest, work_counts

ONCE = {"retries": 0}


class KnownAnswers(unittest.TestCase):
    def test_each_row_of_the_validation_page(self):
        for row in model_known_answers.rows():
            with self.subTest(row.quantity):
                self.assertLessEqual(abs(row.simulated - row.predicted), row.tolerance, row)


class TimesAndPrices(unittest.TestCase):
    def test_a_call_takes_the_first_token_and_each_output_token(self):
        self.assertEqual([4.4], times(scenario(provider(model(first_token="400ms", per_token="20ms")), client()), "call_closed"))

    def test_distributions_have_their_means(self):
        speeds = {"first_token": {"mean": "1s"}, "per_token": {"mean": "10ms", "distribution": "uniform"}}
        calls = {"input_tokens": {"mean": 1000, "distribution": "lognormal", "shape": 0.5},
                 "output_tokens": {"mean": 200, "distribution": "normal", "deviation": 20}}
        result = outcome(scenario(provider(model(**speeds)), client(2500, "1s", calls=calls)))
        # Four standard errors of 2,500 samples are 8% of the standard deviation.
        self.assertAlmostEqual(3, result["call_latency_ns"]["mean"] / 1e9, delta=0.08 * 1.55)
        self.assertAlmostEqual(1000, result["tokens"]["input"] / 2500, delta=0.08 * 533)
        self.assertAlmostEqual(200, result["tokens"]["output"] / 2500, delta=0.08 * 20)

    def test_cost_is_exact_with_cached_tokens(self):
        calls = {"turns": 3, "cached_tokens": 400, "cache_context": True}
        result = outcome(scenario(provider(), client(calls=calls)))
        self.assertEqual({"input": 1000 + 1200 + 1400, "cached": 400 + 1000 + 1200, "output": 600}, result["tokens"])
        self.assertEqual((1000 * 3 + 780 + 600 * 15) / 1e6, result["cost"])

    def test_without_prices_the_cost_is_unknown(self):
        self.assertIsNone(outcome(scenario(provider({"name": "m", "first_token": "0s"}), client()))["cost"])

    def test_results_are_split_by_provider_and_model(self):
        result = outcome(scenario(provider(model(), model("small", prices={"input": 1, "output": 5})), client(3),
                                  client(2, name="other", caller={"model": "small"})))
        models = result["providers"]["provider"]["models"]
        self.assertEqual([(3, 0.018), (2, 0.004)], [(each["calls"]["replied"], each["cost"]) for each in models.values()])
        self.assertEqual((0.022, 0.022), (result["cost"], result["purposes"]["work"]["cost"]))


class Limits(unittest.TestCase):
    def admitted(self, groups):
        result = outcome(scenario(*groups))
        return result["calls"]["admitted"], {reason: count for reason, count in result["refusals"].items()
                                             if count and reason != "total"}

    def test_each_limit_is_charged_on_admission_and_names_itself(self):
        for limit, amount in (("requests", 4), ("input_tokens", 4999), ("output_tokens", 800), ("concurrency", 4)):
            with self.subTest(limit):
                self.assertEqual((4, {limit: 6}), self.admitted([provider(limits={limit: amount}), client(10, caller=ONCE)]))

    def test_a_refusal_takes_nothing(self):
        large = client(5, calls={"output_tokens": 600}, caller=ONCE)
        small = client(2, name="other", caller=ONCE, workload={"start": "1ms"})
        self.assertEqual((3, {"output_tokens": 4}),
                         self.admitted([provider(limits={"requests": 3, "output_tokens": 1000}), large, small]))

    def test_a_model_has_limits_besides_those_of_its_provider(self):
        shared = provider(model(limits={"requests": 2}), model("small"), limits={"concurrency": 5})
        other = client(10, name="other", caller={"model": "small", **ONCE}, workload={"start": "1ms"})
        self.assertEqual((5, {"requests": 8, "concurrency": 7}), self.admitted([shared, client(10, caller=ONCE), other]))

    def test_cached_tokens_can_be_exempt(self):
        for counted, wanted in ((True, 2), (False, 8)):
            groups = [provider(limits={"input_tokens": 2000, "count_cached": counted}),
                      client(10, caller=ONCE, calls={"cached_tokens": 750})]
            self.assertEqual(wanted, self.admitted(groups)[0])

    def test_each_agent_of_a_group_has_its_own_limits(self):
        self.assertEqual(6, self.admitted([provider(count=3, limits={"requests": 2}), client(5, count=3, caller=ONCE)])[0])

    def test_a_call_that_can_never_fit_fails_at_once(self):
        for group in (provider(limits={"input_tokens": 999}), provider(model(limits={"output_tokens": 199})),
                      provider(model(context_window=1199))):
            result = outcome(scenario(group, client(), checks=["model_accounting"]), NO_SERVICE)
            self.assertEqual((1, 1), (result["calls"]["sent"], result["failures"]["too_large"]))
        exact = provider(model(context_window=1200), limits={"input_tokens": 1000, "output_tokens": 200})
        self.assertEqual(1, outcome(scenario(exact, client()))["conversations"]["completed"])

    def test_a_stated_retry_time_is_exact(self):
        for window, wanted in (("bucket", round(5 + 60 / 7, 4)), ("fixed", 60)):
            document = scenario(provider(limits={"requests": 7, "window": window}, retry_after=True),
                                client(8, caller={"retries": 1}, workload={"start": "5s"}))
            self.assertEqual([5] * 7 + [wanted], times(document, "call_admitted"))

    def test_a_spending_limit_is_shared_by_all_callers(self):
        result = outcome(scenario(provider(spending_limit=10.5 * CALL_COST), client(5, count=4)))
        self.assertEqual((0.06, 10, 20), (result["cost"], result["failures"]["spending_limit"], result["calls"]["sent"]))

    def test_the_limit_of_a_run_is_the_sum_over_its_providers(self):
        groups = [provider(count=2, spending_limit=0.012), provider(name="backup", spending_limit=0.006),
                  client(9, count=2, caller={"fallbacks": [{"provider": "backup"}]})]
        result = outcome(scenario(*groups))
        self.assertEqual((0.03, 0.03), (result["cost"], round(result["spending_limit"], 12)))
        del groups[1]["model_provider"]["spending_limit"]
        self.assertIsNone(outcome(scenario(*groups))["spending_limit"])

    def test_failed_work_is_explained(self):
        report = simulate(scenario(provider(limits={"concurrency": 1}), client(3, caller=ONCE), stop_at="500ms"))
        self.assertEqual(work_counts(offered=3, failed=2, open=1), report["work"]["model_requests"])
        self.assertIn("2 of 3 conversations failed because the limit on `concurrency`", json.dumps(report))
        self.assertIn("1 of 3 conversations had a call in progress at the end", json.dumps(report))


class Mistakes(CliTest):
    def test_each_is_reported_with_its_position(self):
        free = provider({"name": "large", "first_token": "1s"})
        no_tokens = client()
        no_tokens["model_client"]["calls"] = {}
        for groups, marked, message in (
            ([provider(), client(caller={"provider": "provder"})], "provder", "did you mean `provider`"),
            ([provider(), client(caller={"provider": "user"})], "user", "serves no models"),
            ([provider(), client(caller={"model": "larg"})], "larg", "did you mean `large`"),
            ([provider(), client(caller={"fallbacks": [{"model": "tiny"}]})], "tiny", "has no model `tiny`"),
            ([provider(), client(caller={"budget": "$5"})], "$5", "without a currency"),
            ([provider(), client(caller={"budget": "18446745"})], "18446745", "at most 10000000"),
            ([free, client(caller={"budget": 5})], "budget", "`budget` needs prices"),
            ([free, client(calls={"budget": 5})], "calls", "`budget` needs prices"),
            ([provider(*free["model_provider"]["models"], spending_limit=1), client()], "{", "`spending_limit` needs prices"),
            ([provider(model(), model()), client()], "{", "two models `large`"),
            ([provider({"name": "large"}), client()], "{", "has no speed"),
            ([provider(), no_tokens], "calls", "no `input_tokens`"),
            ([provider(), client(calls={"cached_tokens": 1001})], "calls", "exceeds `input_tokens`"),
            ([provider(), client(calls={"growth": {"mean": 5, "distribution": "weibull"}})], "growth", "needs a `shape`"),
            ([provider(), client(layers=["exactly_once"])], "caller", "the same delivery layers"),
        ):
            with self.subTest(message):
                self.write("s.yaml", json.dumps(scenario(*groups), indent=1))
                errors = self.expect(USAGE, self.conclave("validate", "s.yaml")).stderr
                self.assertIn(message, errors)
                self.assertEqual(1, errors.count("error:"), errors)
                self.assertIn(marked, next(line for line in errors.splitlines() if " | " in line))


if __name__ == "__main__":
    unittest.main()
