"""The caller: retries, timeouts, fallbacks and budgets, also under faults."""

import csv
import json
import unittest

from model_support import CALL_COST, NO_SERVICE, client, failed_checks, model, outcome, provider, scenario, simulate, times
from sizes import in_both_sizes, sample
from support import OK, CliTest

BROKEN = provider(model(errors="100%"))
SMALL = model("small", prices={"input": 1, "cached_input": 0, "output": 5})


def restart(agents, at, until, state="kept"):
    return {"behaviour": "crash_recover", "agents": agents, "at": at, "until": until, "state": state}


class Retries(unittest.TestCase):
    def test_the_backoff_doubles_up_to_its_cap(self):
        self.assertEqual([0, 0.5, 1.5, 3.5, 7.5, 15.5, 23.5],
                         times(scenario(BROKEN, client(caller={"retries": 6, "jitter": "0%"})), "call_sent"))

    def test_jitter_shortens_a_backoff_by_up_to_a_quarter(self):
        retries = times(scenario(BROKEN, client(200, caller={"retries": 1})), "call_sent")[200:]
        self.assertTrue(0.375 <= min(retries) < 0.38 and 0.495 < max(retries) <= 0.5, (min(retries), max(retries)))

    def test_a_stated_time_above_two_minutes_is_ignored(self):
        for per, wanted in (("120s", 120), ("121s", 0.5)):
            document = scenario(provider(limits={"requests": 1, "per": per}, retry_after=True),
                                client(2, caller={"retries": 1, "jitter": "0%"}))
            self.assertEqual([0, 0, wanted], times(document, "call_sent"))

    def test_a_call_times_out_after_ten_minutes(self):
        document = scenario(provider(), client(caller={"retries": 0}), faults=[{"behaviour": "silent", "agents": "provider"}])
        self.assertEqual([600], times(document, "conversation_ended"))

    def test_waiting_time_is_the_latency_outside_successful_calls(self):
        result = outcome(scenario(provider(limits={"concurrency": 1}), client(2, caller={"jitter": "0%"})))
        self.assertEqual([1.5, 2.5, 1], [round(result[key]["max"] / 1e9, 4)
                                         for key in ("waiting_ns", "latency_ns", "call_latency_ns")])

    def test_each_turn_falls_back_after_its_retries_and_loses_its_cache(self):
        user = client(caller={"fallbacks": [{"provider": "backup"}]}, calls={"turns": 2, "cached_tokens": 100})
        result = outcome(scenario(BROKEN, provider(SMALL, name="backup"), user))
        self.assertEqual([8, 2, 4, 2], [result["calls"][key] for key in ("sent", "replied", "retries", "fallbacks")])
        self.assertEqual(100, result["tokens"]["cached"])

    def test_two_designs_face_the_same_token_counts(self):
        calls = {"turns": 3, "input_tokens": {"mean": 1000}, "output_tokens": {"mean": 200}}
        plain = outcome(scenario(provider(), client(20, "1s", calls=calls)))
        retried = outcome(scenario(client(20, "3s", calls=calls, caller={"retries": 50}), provider(model(errors="30%"))))
        self.assertEqual(plain["tokens"], retried["tokens"])
        self.assertGreater(retried["calls"]["retries"], 0)


class Budgets(unittest.TestCase):
    def test_concurrent_conversations_share_the_budget_of_their_agent(self):
        result = outcome(scenario(provider(), client(10, count=2, caller={"budget": "0.018"})))
        self.assertEqual((0.036, 6, 14), (result["cost"], result["calls"]["sent"], result["failures"]["budget"]))

    def test_a_conversation_stops_before_the_turn_that_it_cannot_pay(self):
        for budget, turns in (("0.0126", 2), ("0.012599999999", 1)):
            result = outcome(scenario(provider(), client(calls={"turns": 5, "budget": budget})), NO_SERVICE)
            self.assertEqual(turns, result["calls"]["replied"])

    def test_a_refusal_releases_its_reservation(self):
        result = outcome(scenario(provider(model(errors="80%")), client(calls={"budget": CALL_COST}, caller={"retries": 99})))
        self.assertEqual(1, result["conversations"]["completed"])
        self.assertGreater(result["calls"]["retries"], 0)

    def test_a_cheaper_fallback_can_fit_the_budget(self):
        user = client(calls={"budget": 0.005}, caller={"fallbacks": [{"model": "small"}]})
        result = outcome(scenario(provider(model(), SMALL), user))
        self.assertEqual((1, 0.002), (result["conversations"]["completed"], result["cost"]))

    def test_abandoned_calls_are_billed_and_count_against_the_budget(self):
        user = client(caller={"timeout": "100ms", "retries": 9, "budget": 0.02})
        result = outcome(scenario(provider(), user), NO_SERVICE)
        self.assertEqual((0.018, 0.018, 3, 1), (result["cost"], result["abandoned_cost"], result["calls"]["timed_out"],
                                                result["failures"]["budget"]))

    def test_a_free_abandoned_call_releases_its_slot(self):
        user = client(caller={"timeout": "100ms", "retries": 1})
        for abandoned, wanted in (("free", (0, 2)), ("billed", (CALL_COST, 1))):
            result = outcome(scenario(provider(abandoned=abandoned, limits={"concurrency": 1}), user), NO_SERVICE)
            self.assertEqual(wanted, (result["cost"], result["calls"]["admitted"]))


class Faults(unittest.TestCase):
    def test_a_duplicated_call_is_billed_once(self):
        faults = [{"link": "duplicate", "probability": "100%", "within": "3s"}]
        result = outcome(scenario(provider(), client(20), faults=faults))
        self.assertEqual((20, 0.12), (result["calls"]["admitted"], result["cost"]))

    def test_a_call_whose_reply_is_lost_is_billed(self):
        faults = [{"link": "loss", "senders": "provider", "probability": "100%", "until": "2s"}]
        result = outcome(scenario(provider(abandoned="free"), client(caller={"timeout": "5s"}), faults=faults))
        self.assertEqual((0.012, CALL_COST, 1), (result["cost"], result["abandoned_cost"], result["calls"]["replied"]))

    def test_a_restart_of_the_provider_fails_its_calls_without_a_bill(self):
        document = scenario(provider(limits={"concurrency": 1}), client(caller={"jitter": "0%"}),
                            faults=[restart("provider", "500ms", "3s")])
        self.assertEqual([3, 4.5], times(document, "call_ended"))
        self.assertEqual(CALL_COST, outcome(document)["cost"])

    def test_a_restarted_caller_repeats_its_calls(self):
        result = outcome(scenario(provider(), client(3), faults=[restart("user", "500ms", "3s")]))
        self.assertEqual((3, 0.036), (result["conversations"]["completed"], result["cost"]))

    def test_a_caller_without_its_state_is_not_taken_for_a_duplicate(self):
        result = outcome(scenario(provider(), client(2, "5s"), faults=[restart("user", "2s", "3s", "lost")]))
        self.assertEqual((2, 0), (result["calls"]["replied"], result["calls"]["timed_out"]))

    def test_calls_that_a_caller_has_forgotten_are_not_open(self):
        report = simulate(scenario(provider(), client(2, "5s"), faults=[restart("user", "500ms", "3s", "lost")]))
        self.assertEqual("2 calls: 1 with a reply, 0 without, 0 still open, 1 lost with their caller's state",
                         next(check["detail"] for check in report["checks"] if check["name"] == "model_accounting"))

    def test_a_budget_that_is_forgotten_fails_the_check_with_its_cause(self):
        for group, groups in (("provider", [provider(spending_limit=0.01), client(2, "5s")]),
                              ("user", [provider(), client(2, "5s", caller={"budget": 0.01})])):
            self.assertEqual(CALL_COST, outcome(scenario(*groups, faults=[restart(group, "2s", "3s")]))["cost"])
            failed = failed_checks(simulate(scenario(*groups, faults=[restart(group, "2s", "3s", "lost")])))
            self.assertEqual(["model_budgets"], list(failed))
            self.assertIn(f"{group}[0] restarted without its state", failed["model_budgets"])

    @in_both_sizes
    def test_all_checks_hold_under_each_behaviour_on_either_side(self):
        behaviours = [{"behaviour": "corrupt_bytes", "probability": "50%"}, {"behaviour": "twins", "split": "halves"},
                      {"behaviour": "equivocate"},
                      {"behaviour": "replay", "probability": "50%", "to": "anyone"}, {"behaviour": "slow", "by": "300ms"},
                      {"behaviour": "omit", "sends": "30%", "receives": "30%"}, {"behaviour": "delay", "by": "4s"},
                      {"behaviour": "pause", "from": "2s", "until": "9s"}, {"behaviour": "crash", "at": "3s"},
                      {"behaviour": "clock_step", "at": "4s", "by": "-3s"}, {"behaviour": "churn", "up": "3s", "down": "1s"}]
        limits = {"requests": 20, "per": "5s", "output_tokens": 3000, "concurrency": 6}
        caller = {"timeout": "3s", "budget": 0.2, "fallbacks": [{"model": "small"}]}
        providers = provider(model(), SMALL, count=2, limits=limits, spending_limit=0.3, retry_after=True)
        for number, behaviour in enumerate(behaviours):
            for agents in sample(["provider[0]", "user[0]"], 2, first=number):
                with self.subTest(behaviour=behaviour["behaviour"], agents=agents):
                    groups, fallbacks = [providers], caller["fallbacks"]
                    if (behaviour["behaviour"], agents) == ("twins", "user[0]"):
                        # Twins of a caller act only if it has a provider on each side, and user[1] then has.
                        agents, groups = "user[1]", [providers, provider(SMALL, name="spare")]
                        fallbacks = [*fallbacks, {"provider": "spare", "model": "small"}]
                    users = client(15, "500ms", 4, {**caller, "fallbacks": fallbacks}, {"turns": 2, "budget": 0.03})
                    result = outcome(scenario(*groups, users, faults=[{**behaviour, "agents": agents}], latency="1ms",
                                              stop_at="5min"))
                    self.assertGreater(result["conversations"]["completed"], 0)

    def test_calls_pass_through_layers(self):
        loss = [{"link": "loss", "probability": "20%"}]
        for own, theirs, faults in ((["exactly_once", "fifo"], ["at_least_once", "per_key"], loss),
                                    (["exactly_once", "causal"], ["exactly_once", "causal"], loss),
                                    (["flood"], [], []), (["swim_layer"], [], [])):
            with self.subTest(own):
                user = client(3, "1s", count=4, layers=own)
                if own == ["flood"]:
                    user["overlay"] = {"k_out": {"k": 2}}
                result = outcome(scenario(provider(layers=theirs), user, faults=faults, latency="1ms", stop_at="1min"))
                self.assertEqual((12, 12), (result["conversations"]["completed"], result["calls"]["sent"]))

    def test_both_executors_agree(self):
        document = scenario(provider(model(errors="10%"), limits={"requests": 30, "per": "5s"}),
                            client(10, "300ms", 8, {"timeout": "2s"}, {"turns": 2}), latency="1ms",
                            faults=[{"link": "loss", "probability": "5%"}])
        exact, windowed = (simulate({**document, "executor": name}) for name in ("exact", "windowed"))
        self.assertEqual((exact["fingerprint"], exact["outcome"]), (windowed["fingerprint"], windowed["outcome"]))


class Sweeps(CliTest):
    def test_a_sweep_measures_cost_and_refusals(self):
        self.write("s.yaml", json.dumps(scenario(provider(limits={"requests": 1}), client(10, caller={"retries": 0}))))
        self.write("sweep.yaml", json.dumps({
            "scenario": "s.yaml", "parameters": [{"grid": {"agents.provider.model_provider.limits.requests": [2, 5]}}],
            "metrics": {"cost": "outcome.models.cost", "refused": "outcome.models.refusals.total",
                        "each": "outcome.models.answers.cost_per_correct"}}))
        self.expect(OK, self.conclave("sweep", "run", "sweep.yaml", "--jobs", "1"))
        table = self.expect(OK, self.conclave("sweep", "export", "sweep.yaml")).stdout
        values = {(row["agents.provider.model_provider.limits.requests"], row["metric"]): round(float(row["value"]), 9)
                  for row in csv.DictReader(table.splitlines())}
        self.assertEqual([0.012, 8, 0.006, 0.03, 5, 0.006],
                         [values[limit, metric] for limit in "25" for metric in ("cost", "refused", "each")])


if __name__ == "__main__":
    unittest.main()
