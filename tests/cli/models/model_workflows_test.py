"""Tasks as the unit of results, the rules of real providers and routers, and workflows without Python."""

import json
import unittest

from model_support import CALL_COST, NO_SERVICE, PRICES, client, model, outcome, provider, scenario, simulate, times
from support import USAGE, CliTest

ONCE = {"retries": 0}
SMALL = model("small", prices={"input": 1, "output": 5})
CACHING = model(prices={**PRICES, "cache_write": 3.75}, cache={})
REVIEW = {"calls": {"input_tokens": 100, "output_tokens": 10}}


def events(document, record):
    return simulate(document, records=[record])["events"]


def notes(document, kind):
    return [each["values"] for each in simulate(document)["advisories"] if each["kind"] == kind]


def server_errors(**options):
    return {"behaviour": "server_errors", "agents": "provider", **options}


class Tasks(unittest.TestCase):
    def test_the_percentiles_of_the_cost_are_those_of_the_bills(self):
        document = scenario(provider(), client(101, "1s", calls={"turns": {"mean": 4}, "output_tokens": {"mean": 200}}))
        report = simulate(document, records=["call_sent", "call_closed"])
        conversations = {each["id"]["number"]: each["conversation"] for each in report["events"] if each["name"] == "call_sent"}
        costs = dict.fromkeys(conversations.values(), 0)
        for closed in (each for each in report["events"] if each["name"] == "call_closed"):
            costs[conversations[closed["id"]["number"]]] += closed["cost"]
        ordered, cost = sorted(costs.values()), report["outcome"]["models"]["tasks"]["cost"]
        self.assertEqual([ordered[rank] / 1e12 for rank in (0, 50, 90, 99, 100)],
                         [cost[key] for key in ("min", "p50", "p90", "p99", "max")])

    def test_a_bill_that_comes_after_the_end_of_its_task_counts(self):
        tasks = outcome(scenario(provider(), client(2, caller={"timeout": "100ms", **ONCE})), NO_SERVICE)["tasks"]
        self.assertEqual((2, CALL_COST, 0), (tasks["failed"], tasks["cost"]["min"], tasks["unattributed_cost"]))

    def test_requesters_with_the_same_tasks_each_pay_for_their_own_votes(self):
        voters = {"group": "voter", "count": 3, "stack": ["model_voter"],
                  "model_voter": {"calls": {"input_tokens": 1000, "output_tokens": 200}}}
        requesters = [{"group": name, "count": 1, "stack": ["vote_requester"], "workload": {"requests": 2},
                       "vote_requester": {"voters": "voter", "samples": samples}} for name, samples in (("one", 1), ("three", 3))]
        report = simulate(scenario(provider(), voters, *requesters))
        result = report["outcome"]["models"]
        self.assertEqual((4, CALL_COST, 0.018), tuple(result["tasks"]["cost"][key] for key in ("count", "min", "max")))
        self.assertEqual(["polls"], list(report["work"]))
        self.assertEqual((4, 2), (result["answers"]["results"], result["answers"]["distinct_tasks"]))


class Limits(unittest.TestCase):
    def admitted(self, limits, **calls):
        return outcome(scenario(provider(limits=limits), client(20, caller=ONCE, calls=calls)))["calls"]["admitted"]

    def test_each_rule_for_max_tokens(self):
        for rule, of_tokens, of_output in (("if_larger", 6, 20), ("as_output", 4, 2), ("never", 10, 20)):
            with self.subTest(rule):
                self.assertEqual([of_tokens, of_output], [self.admitted({**limit, "count_max_tokens": rule}, max_tokens=2000)
                                                          for limit in ({"tokens": 12_000}, {"output_tokens": 4000})])
        self.assertEqual(10, self.admitted({"tokens": 12_000}, max_tokens=1100))

    def test_max_tokens_ends_the_reply_and_what_the_context_gains(self):
        document = scenario(provider(model(per_token="10ms")), client(calls={"turns": 2, "max_tokens": 50}))
        result = outcome(document)
        self.assertEqual(({"input": 2050, "cached": 0, "output": 100}, 2, 3),
                         (result["tokens"], result["calls"]["truncated"], round(result["latency_ns"]["max"] / 1e9, 4)))

    def test_resending_at_once_never_succeeds_if_refusals_count(self):
        eager = {"retries": 20, "backoff": "500ms", "backoff_cap": "500ms", "jitter": "0%"}
        for counted, stated, wanted in ((False, False, [0, 1]), (True, False, [0]), (True, True, [0, 1])):
            limits = {"requests": 1, "per": "1s", "count_refused": counted}
            self.assertEqual(wanted, times(scenario(provider(limits=limits, retry_after=stated), client(2, caller=eager)),
                                           "call_admitted"))

    def test_server_errors_last_for_their_period_and_each_call_is_decided_once(self):
        faults = [server_errors(**{"from": "9.5s", "until": "19.5s"})]
        groups = provider(), client(30, "1s", caller=ONCE)
        self.assertEqual(list(range(10, 20)), times(scenario(*groups, faults=faults), "call_refused"))
        faults.append({"link": "duplicate", "probability": "100%", "within": "5s"})
        self.assertEqual(10, outcome(scenario(*groups, faults=faults))["refusals"]["error"])


class TruncatedAnswers(CliTest):
    def answers(self, *groups):
        answers = outcome(scenario(provider(SMALL, model()), *groups))["answers"]
        return answers["correct"], answers["accepted_wrong"], answers["undecided"]

    def test_only_whole_answers_are_correct(self):
        self.assertEqual((10, 0, 0), self.answers(client(10, calls={"max_tokens": 200})))
        self.assertEqual((0, 0, 10), self.answers(client(10, calls={"max_tokens": 199})))

        result = outcome(scenario(provider(), client(100, calls={"output_tokens": {"mean": 200}, "max_tokens": 200})))
        truncated = result["calls"]["truncated"]
        self.assertTrue(0 < truncated < 100)
        self.assertEqual((100 - truncated, truncated), (result["answers"]["correct"], result["answers"]["undecided"]))

    def test_the_summary_names_the_cause(self):
        file = self.write("short.yaml", json.dumps(scenario(provider(), client(10, calls={"max_tokens": 5}))))
        self.assertIn("(10 truncated by `max_tokens`)", self.conclave("run", file, "--no-trace").stdout)

    def test_a_truncated_review_accepts_nothing(self):
        for most, escalations in ((10, 0), (9, 5)):
            review = {"calls": {**REVIEW["calls"], "max_tokens": most}}
            result = outcome(scenario(provider(SMALL, model()), client(5, review=review, escalate_to=[{"model": "large"}])))
            self.assertEqual(escalations, result["purposes"].get("escalation", {"conversations": 0})["conversations"])

    def test_a_voter_with_a_truncated_answer_abstains(self):
        calls = {"input_tokens": 1000, "output_tokens": 200, "max_tokens": 5}
        voters = {"group": "voter", "count": 3, "stack": ["model_voter"], "model_voter": {"calls": calls}}
        requester = {"group": "user", "count": 1, "stack": ["vote_requester"], "workload": {"requests": 2}}
        for groups in ([{**requester, "vote_requester": {"samples": 3, "calls": calls}}],
                       [{**requester, "vote_requester": {"voters": "voter"}}, voters]):
            result = simulate(scenario(provider(), *groups))["outcome"]
            self.assertEqual((0, 2), (result["voting"]["votes"]["counted"], result["models"]["answers"]["undecided"]))

    def test_a_job_with_one_truncated_task_is_undecided(self):
        calls = {"input_tokens": 1000, "output_tokens": 200}
        job = {"calls": calls, "graph": [{"name": "plan", "calls": {**calls, "max_tokens": 5}}, {"name": "report"}]}
        members = {"group": "member", "count": 3, "stack": ["hierarchy_member"], "hierarchy_member": {"caller": {}}}
        owner = {"group": "owner", "count": 1, "stack": ["job_owner"], "job_owner": {"job": job}, "workload": {"requests": 2}}
        self.assertEqual((0, 0, 2), self.answers(members, owner))


class Cache(unittest.TestCase):
    def usage(self, *groups, **sections):
        """The cached and the written tokens of each call."""
        return [(call["tokens"]["cached"], call.get("terms", {}).get("cache_written", 0))
                for call in events(scenario(*groups, **sections), "call_admitted")]

    def test_callers_share_a_prompt_from_its_first_token_on_and_each_use_renews_it(self):
        for every, wanted in (("600ms", [(0, 800), (0, 800), (800, 0)]), ("4min", [(0, 800), (800, 0), (800, 0)]),
                              ("301s", [(0, 800)] * 3)):
            self.assertEqual(wanted, self.usage(provider(CACHING), client(3, every, calls={"cached_tokens": 800})))

    def test_a_short_prefix_is_not_cached(self):
        self.assertEqual([(0, 0), (0, 1200), (1200, 200)],
                         self.usage(provider({**CACHING, "cache": {"min_tokens": 1024}}),
                                    client(calls={"turns": 3, "cache_context": True})))

    def test_it_belongs_to_one_model_and_is_lost_with_the_state_of_its_provider(self):
        calls = {"turns": 3, "cache_context": True, "tool_time": "10s"}
        busy = provider({**CACHING, "limits": {"requests": 1, "per": "15s"}}, {**CACHING, "name": "other"})
        self.assertEqual([(0, 1000), (0, 1200), (1000, 400)],
                         self.usage(busy, client(calls=calls, caller={"fallbacks": [{"model": "other"}], **ONCE})))
        restart = {"behaviour": "crash_recover", "agents": "provider", "at": "15s", "until": "16s", "state": "lost"}
        self.assertEqual([(0, 1000), (1000, 200), (0, 1400)], self.usage(provider(CACHING), client(calls=calls), faults=[restart]))

    def test_a_budget_must_cover_a_miss_and_gets_back_what_a_hit_saves(self):
        first, hit, miss = 6750, 300 + 750 + 3000, 4500 + 3000
        for budget, turns in ((first + miss - 1, 1), (first + miss, 2), (first + hit + 5250 + 3000, 3)):
            calls = {"turns": 3, "cache_context": True, "budget": f"{budget / 1e6:.6f}"}
            result = outcome(scenario(provider(CACHING), client(calls=calls)), NO_SERVICE if turns < 3 else [])
            self.assertEqual(turns, result["calls"]["replied"])


class Routing(unittest.TestCase):
    def test_a_paced_caller_is_never_refused(self):
        for limits, gap in (({"requests": 30}, 2), ({"tokens": 12_000}, 6), ({"requests": 60, "output_tokens": 4000}, 3)):
            document = scenario(provider(limits=limits), client(50, caller={"pace": limits, **ONCE}))
            self.assertEqual([gap * call for call in range(50)], times(document, "call_admitted"))
        report = simulate(scenario(provider(), client(5, caller={"pace": {"requests": 1}}), stop_at="90s"))
        self.assertEqual(["3 of 5 conversations were held back by their caller at the end (`pace`, `stop_at`)"], report["causes"])

    def test_several_keys_serve_one_caller(self):
        def document(**caller):
            return scenario(provider(count=3, limits={"requests": 60}), client(300, "500ms", caller=caller))
        result = outcome(document())
        self.assertEqual((300, 0), (result["tasks"]["completed"], result["refusals"]["total"]))
        self.assertGreater(outcome(document(balance="by_rank"))["tasks"]["failed"], 0)

    def test_three_callers_load_two_keys_evenly(self):
        result = outcome(scenario(provider(count=2, limits={"requests": 60}), client(150, "1600ms", count=3)))
        self.assertEqual((450, 0), (result["tasks"]["completed"], result["refusals"]["total"]))

    def test_callers_take_turns_only_at_keys_that_they_cannot_share_evenly(self):
        def providers(*groups, **caller):
            sent = events(scenario(*groups, client(3, "10s", count=2, caller={**caller, **ONCE})), "call_sent")
            return [call["provider"] for call in sent if call["agent"] == sent[0]["agent"]]
        self.assertEqual([0, 0, 0], providers(provider(count=2)))
        self.assertEqual([0, 1, 0], providers(provider(count=2), balance="round_robin"))
        self.assertEqual([0, 1, 2], providers(provider(count=3)))
        self.assertEqual([0, 2, 0, 3, 0, 4], providers(provider(model(errors="100%"), count=2), provider(name="backup", count=3),
                                                       fallbacks=[{"provider": "backup"}]))

    def test_a_cached_context_stays_with_its_key_and_a_retry_takes_the_next(self):
        def providers(faults=(), **calls):
            user = client(caller={"balance": "round_robin"}, calls={"turns": 3, **calls})
            return [call["provider"] for call in events(scenario(provider(count=3), user, faults=faults), "call_sent")]
        self.assertEqual([0, 1, 2], providers())
        self.assertEqual([0, 0, 0], providers(cache_context=True))
        self.assertEqual([0, 1, 1, 1], providers([server_errors(agents="provider[0]")], cache_context=True))

    def test_a_failing_provider_is_avoided_and_then_tried_with_one_call(self):
        caller = {"fallbacks": [{"provider": "backup"}], "cooldown": "29.5s", "jitter": "0%"}
        document = scenario(provider(), provider(name="backup"), client(10, "10s", caller=caller),
                            faults=[server_errors(until="60s")])
        sent = events(document, "call_sent")
        self.assertEqual([0, 0.5, 1.5, 40, 70, 80, 90], [round(call["t"], 3) for call in sent if call["provider"] == 0])
        self.assertEqual([1.5, 10, 20, 30, 40, 50, 60], [round(call["t"], 3) for call in sent if call["provider"] == 1])

    def test_calls_that_wait_for_their_pace_leave_a_provider_when_its_cooldown_begins(self):
        caller = {"pace": {"requests": 60}, "cooldown": "60s", **ONCE}
        faults = [server_errors(agents="provider[0]")]
        keys = outcome(scenario(provider(count=3), client(300, caller={**caller, "balance": "round_robin"}), faults=faults))
        self.assertEqual(3, keys["tasks"]["failed"])
        user = client(100, caller={**caller, "fallbacks": [{"provider": "backup"}]})
        self.assertEqual(2, max(times(scenario(provider(), provider(name="backup"), user, faults=faults), "call_sent")))

    def test_a_cause_names_the_options_that_matter(self):
        for offer, named in ((provider(limits={"requests": 1}), "(`retries`, `retry_after`, `pace`)"),
                             (provider(limits={"requests": 1}, count=2), "(`balance`, `backoff`, `retries`, `pace`)"),
                             (provider(limits={"requests": 1, "count_refused": True}, retry_after=True),
                              "(`count_refused`, `retries`, `pace`)")):
            self.assertIn(named, simulate(scenario(offer, client(9)))["causes"][0])

    def test_a_long_input_has_its_own_prices_and_must_leave_room_for_max_tokens(self):
        offer = provider(model(prices={**PRICES, "long_context": {"above": 1000, "input": 6, "output": 30}}, context_window=1501))
        costs = [outcome(scenario(offer, client(calls={"input_tokens": tokens, "max_tokens": 500})), failing)["cost"]
                 for tokens, failing in ((1000, []), (1001, []), (1002, NO_SERVICE))]
        self.assertEqual([CALL_COST, 0.012006, 0], costs)

    def test_the_only_provider_is_not_avoided(self):
        document = scenario(provider(), client(caller={"cooldown": "1h", "retries": 9}), faults=[server_errors(until="5s")])
        self.assertEqual(1, outcome(document)["tasks"]["completed"])

    def test_no_default_overrides_a_given_option_in_silence(self):
        for cap, wanted in (({}, [0, 60]), ({"backoff_cap": "8s"}, [0, 8])):
            user = client(caller={"backoff": "60s", "jitter": "0%", "retries": 1, **cap})
            self.assertEqual(wanted, times(scenario(provider(model(errors="100%")), user), "call_sent"))
        for per, wanted in (("1h", 1), ("1min", 0)):
            document = scenario(provider(limits={"requests": 1, "per": per}, retry_after=True), client(2))
            self.assertEqual(wanted, len(notes(document, "option_advice")))


class Workflows(CliTest):
    def test_the_time_of_tools_is_latency_but_no_waiting(self):
        report = simulate(scenario(provider(), client(3, calls={"turns": 6, "tool_time": "3s"})))
        self.assertEqual([21, 0], [round(each["max"] / 1e9, 4) for each in (report["work_timing"]["model_requests"]["latency_ns"],
                                                                            report["outcome"]["models"]["waiting_ns"])])

    def test_a_tool_goes_on_after_a_restart(self):
        restart = {"behaviour": "crash_recover", "agents": "user", "at": "2s", "until": "3s"}
        document = scenario(provider(), client(calls={"turns": 2, "tool_time": "5s"}), faults=[restart])
        self.assertEqual([0, 6], times(document, "call_sent"))

    def test_each_rejection_escalates_and_the_last_answer_is_not_reviewed(self):
        models = {**SMALL, "accuracy": "0%"}, model("medium", accuracy="0%")
        for accuracy, wanted in (("0%", ["small", "medium", "medium", "medium", "large"]), ("100%", ["small", "medium"])):
            user = client(escalate_to=[{"model": "medium"}, {"provider": "backup"}], review={"model": "medium", **REVIEW})
            document = scenario(provider({**models[0], "accuracy": accuracy}, models[1]), provider(name="backup"), user)
            report = simulate(document, records=["call_sent"])
            result = report["outcome"]["models"]
            self.assertEqual(wanted, [call["model"] for call in report["events"]])
            self.assertEqual((1, result["cost"], len(wanted)), (result["answers"]["correct"], result["tasks"]["cost"]["max"],
                                                                round(result["tasks"]["latency_ns"]["max"] / 1e9)))

    def test_mistakes(self):
        self.write("times.csv", "time_s\n0\n1\n")
        replaying = {**client(), "workload": {"replay": "times.csv"}, "model_client": {}}
        for user, message in ((client(escalate_to=[{}]), "`escalate_to` needs a `review`"),
                              (client(escalate_to=[{"model": "larg"}], review=REVIEW), "did you mean `large`"),
                              (client(escalate_to=[{}], review={"provider": "provder", **REVIEW}), "did you mean `provider`"),
                              (client(escalate_to=[{}], review={}), "the calls have no `input_tokens`"),
                              (client(calls={"turns": 0}), "expected 1 or more"),
                              (client(calls={"turns": {"mean": 3, "distribution": "weibull"}}), "needs a `shape`"),
                              (replaying, "the calls have no `input_tokens`")):
            with self.subTest(message):
                self.write("s.yaml", json.dumps(scenario(provider(), user), indent=1))
                errors = self.expect(USAGE, self.conclave("validate", "s.yaml")).stderr
                self.assertIn(message, errors)
                self.assertEqual(1, errors.count("error:"), errors)


if __name__ == "__main__":
    unittest.main()
