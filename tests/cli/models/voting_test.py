"""Voting among a requester's own samples, among voters, and through each consensus protocol."""

import json
import unittest

from consensus_protocols import PROTOCOLS
from support import CHECK_FAILED, OK, USAGE, CliTest
from voting_support import (CALLS, PRICE, VARIED, among_voters, answers, own_samples, polls, provider, requester, scenario,
                            simulate, through_consensus, voters)

PERFECT = {"accuracy": "100%"}
FALLIBLE = {"accuracy": "60%", "common_wrong_answer": "50%", "first_token": VARIED}


def counts(report):
    return tuple(answers(report)[key] for key in ("correct", "accepted_wrong", "undecided"))


def crash(agents):
    return {"behaviour": "crash", "agents": agents, "at": "0s"}


def wrong(agents, **options):
    return {"behaviour": "wrong_answer", "agents": agents, **options}


class Rules(CliTest):
    def test_one_sample_is_the_single_agent(self):
        client = {"group": "user", "count": 1, "stack": ["model_client"], "model_client": {"calls": CALLS},
                  "workload": {"requests": 200, "every": "100ms"}}
        alone = simulate(scenario([provider(**FALLIBLE), client], checks=()))
        self.assertEqual(answers(alone), answers(simulate(own_samples(200, 1, FALLIBLE))))

    def test_figures_of_the_outcome(self):
        result = answers(simulate(own_samples(200, 5, FALLIBLE)))
        self.assertEqual(200, result["correct"] + result["accepted_wrong"] + result["undecided"])
        self.assertGreater(min(result["accepted_wrong"], result["undecided"]), 0)
        self.assertAlmostEqual(200 * 5 * PRICE / result["correct"], result["cost_per_correct"])
        self.assertEqual(0.6, result["single_agent_accuracy"])
        for bound in (result["accuracy_low"], result["accuracy_high"]):  # the equation that defines Wilson's interval
            self.assertAlmostEqual(1.959964 ** 2 * bound * (1 - bound) / 200, (result["accuracy"] - bound) ** 2)
        self.assertLess(result["accuracy_low"], result["accuracy_high"])

    def test_deciding_early_changes_no_result(self):
        for options in ({}, {"rule": "plurality"}, {"rule": "plurality", "ties": "first"}, {"min_votes": 5}):
            with self.subTest(options):
                late, early = (simulate(own_samples(200, 6, FALLIBLE, early=each, **options)) for each in (False, True))
                self.assertEqual(counts(late), counts(early))
                self.assertLess(polls(early)["latency"]["mean"], polls(late)["latency"]["mean"])
                self.assertGreater(polls(early)["votes"]["not_needed"], 0)

    def test_early_cancels_the_calls_of_voters(self):
        document = among_voters(50, 5, {**PERFECT, "first_token": VARIED}, early=True)
        document["agents"][0]["model_provider"]["abandoned"] = "free"
        self.assertLess(answers(simulate(document))["cost_per_correct"], 3.1 * PRICE)

    def test_ties(self):
        faults = [wrong("voter[2..3]")]
        for options, expected, reason in (({}, (0, 0, 10), "split_vote"), ({"rule": "plurality"}, (0, 0, 10), "tie"),
                                          ({"rule": "plurality", "ties": "first"}, (10, 0, 0), None)):
            report = simulate(among_voters(10, 4, PERFECT, faults, **options))
            self.assertEqual(expected, counts(report))
            self.assertEqual([reason] if reason else [], [key for key, count in polls(report)["undecided"].items() if count])

    def test_missing_votes_count_against_a_majority_but_not_a_plurality(self):
        for down, options, expected in (("0..1", {}, 10), ("0..2", {}, 0), ("0..3", {"rule": "plurality"}, 10),
                                        ("0..3", {"rule": "plurality", "min_votes": 2}, 0)):
            document = among_voters(10, 5, PERFECT, [crash(f"voter[{down}]")], deadline="5s", **options)
            report = simulate(document, OK if expected else CHECK_FAILED)
            self.assertEqual((expected, 0, 10 - expected), counts(report))
            self.assertEqual(10 - expected, polls(report)["undecided"]["too_few_votes"])
            self.assertEqual(10 * (int(down[-1]) + 1), polls(report)["votes"]["missed_deadline"])

    def test_a_failed_conversation_abstains_at_once(self):
        report = simulate(among_voters(10, 3, {"context_window": 10}), CHECK_FAILED)
        self.assertEqual((30, 10), (polls(report)["votes"]["abstained"], report["work"]["polls"]["failed"]))

    def test_the_deadline_survives_a_restart(self):
        outage = {"behaviour": "crash_recover", "agents": "user", "at": "2s", "until": "3s", "state": "kept"}
        self.assertEqual((5, 0, 0), counts(simulate(among_voters(5, 3, PERFECT, [crash("voter[0]"), outage], deadline="5s"))))

    def test_voters_of_several_groups_take_turns(self):
        groups = [provider(**PERFECT), requester(12, voters=["a", "b"], samples=2), voters(2, "a"), voters(4, "b")]
        self.assertEqual((8, 4, 0), counts(simulate(scenario(groups, [wrong("a")]))))

    def test_duplicates_cause_no_second_call(self):
        report = simulate(among_voters(20, 3, PERFECT, [{"link": "duplicate", "probability": "100%", "senders": "user",
                                                         "within": "5s"}]))
        self.assertAlmostEqual(3 * PRICE, answers(report)["cost_per_correct"])

    def test_replayed_token_counts_reach_every_sample(self):
        table = self.write("calls.csv", "at,input_tokens,output_tokens\n0s,1000,0\n1s,3000,100\n")
        for document in (own_samples(2, 3, PERFECT), among_voters(2, 3, PERFECT)):
            document["agents"][1]["workload"] = {"replay": str(table)}
            document["agents"][1]["vote_requester"].pop("calls", None)
            self.assertAlmostEqual(3 * 0.005 / 2, answers(simulate(document))["cost_per_correct"])


class Byzantine(CliTest):
    def test_wrong_answers(self):
        for fault, expected in ((wrong("voter[0..1]"), (10, 0, 0)), (wrong("voter[0..2]"), (0, 10, 0)),
                                (wrong("voter[0..2]", answer="own"), (0, 0, 10)), (wrong("provider"), (0, 10, 0)),
                                ({"behaviour": "equivocate", "agents": "voter[0..2]", "kinds": ["model_vote"],
                                  "fields": ["answer"], "share": "100%"}, (0, 10, 0))):
            with self.subTest(fault):
                self.assertEqual(expected, counts(simulate(among_voters(10, 5, PERFECT, [fault]))))

    def test_the_common_wrong_answer_joins_honest_errors(self):
        shared, common = (counts(simulate(among_voters(200, 3, {"accuracy": "70%"}, [wrong("voter[0]", answer=each)])))
                          for each in ("shared", "common"))
        self.assertGreater(shared[2], 0)
        self.assertEqual((shared[0], shared[1] + shared[2], 0), common)

    def test_inside_delivery_layers(self):
        document = among_voters(10, 3, PERFECT, [wrong("voter[0..1]"), {"link": "loss", "probability": "20%"}])
        for group in document["agents"]:
            group["stack"].insert(0, "exactly_once")
        self.assertEqual((0, 10, 0), counts(simulate(document)))


class Consensus(CliTest):
    def test_replicas_agree_on_the_same_wrong_answers_as_a_plain_vote(self):
        plain = counts(simulate(among_voters(30, 5, FALLIBLE)))
        self.assertEqual(plain, counts(simulate(own_samples(30, 5, FALLIBLE))))
        self.assertGreater(plain[1], 0)
        for protocol in PROTOCOLS:
            with self.subTest(protocol):
                report = simulate({**through_consensus(protocol, 30, 5, FALLIBLE), "stop_at": "15s"})
                self.assertEqual(plain, counts(report))
                self.assertEqual((plain[0] + plain[1], plain[1]),
                                 (polls(report)["agreed_by_replicas"], polls(report)["agreed_by_replicas_wrong"]))

    def test_a_crashed_leader_and_a_crashed_voter(self):
        for protocol in PROTOCOLS:
            with self.subTest(protocol):
                faults = [crash("voter[0]"), {"behaviour": "crash", "agents": "board[0]", "at": "450ms"}]
                report = simulate({**through_consensus(protocol, 10, 3, PERFECT, faults, deadline="10s"), "stop_at": "30s"})
                self.assertEqual(((10, 0, 0), 10), (counts(report), polls(report)["votes"]["missed_deadline"]))

    def test_one_replica_cannot_forge_a_result(self):
        faults = [{"behaviour": "equivocate", "agents": "board[1]", "kinds": ["tally_report"], "fields": ["answer"],
                   "share": "100%"}]
        self.assertEqual((10, 0, 0), counts(simulate(through_consensus("pbft", 10, 3, PERFECT, faults))))

    def test_lost_reports_are_requested_again(self):
        for until, expected, code in (({"until": "5s"}, (3, 0, 0), OK), ({}, (0, 0, 3), CHECK_FAILED)):
            faults = [{"link": "loss", "probability": "100%", "kinds": ["tally_report"], **until}]
            report = simulate({**through_consensus("pbft", 3, 3, PERFECT, faults, deadline="3s"), "stop_at": "10min"}, code)
            self.assertEqual((expected, expected[2]), (counts(report), polls(report)["undecided"]["no_tally"]))

    def test_a_replica_that_restarts_from_its_disk(self):
        faults = [{"behaviour": "crash_recover", "agents": "board[2]", "at": "1s", "until": "1500ms", "state": "disk"}]
        for protocol in ("pbft", "raft"):
            report = simulate(through_consensus(protocol, 30, 3, FALLIBLE, faults, {"disk": {"sync": "1ms"}}))
            self.assertEqual(counts(simulate(among_voters(30, 3, FALLIBLE))), counts(report))


class Messages(CliTest):
    def console(self, document, code, *flags):
        result = self.expect(code, self.conclave("run", self.write("s.yaml", json.dumps(document)), "--no-trace", *flags))
        self.assertLessEqual(max(map(len, result.printed.splitlines()), default=0), 120)
        return " ".join((result.stdout + result.stderr).split())

    def test_invalid_scenarios(self):
        client = {"consensus_client": {"replicas": "board"}}
        board = {"group": "board", "count": 4, "stack": ["vote_tally", "pbft"]}
        for groups, message in (
                ([requester(1, calls=CALLS)], "neither `voters` nor `samples`"),
                ([requester(1, voters="votr"), voters(3)], "did you mean `voter`"),
                ([requester(1, voters="provider")], "does not vote"),
                ([requester(1, voters=["voter", "voter"]), voters(3)], "listed twice"),
                ([requester(1, voters="voter", samples=4), voters(3)], "3 voters cannot give 4 samples"),
                ([requester(1, samples=3, min_votes=4, calls=CALLS)], "no answer can get 4 votes from 3 samples"),
                ([requester(1, samples=3)], "the calls have no `input_tokens`"),
                ([requester(1, samples=3, calls=CALLS, **client), board], "needs `voters`"),
                ([requester(1, voters="voter", **client), voters(3), board], "do not submit their votes to `board`"),
                ([requester(1, voters="voter"), voters(3, **client), board], "the requester has none"),
                ([requester(1, voters="voter", **client), voters(3, **client), {**board, "stack": ["pbft"]}],
                 "do not count votes"),
                ([{**requester(1, voters="voter"), "stack": ["exactly_once", "vote_requester"]}, voters(3)],
                 "expected the same delivery layers"),
                ([{**voters(3), "stack": ["vote_tally", "model_voter"]}], "orders no requests")):
            with self.subTest(message):
                self.assertIn(message, self.console(scenario([provider(), *groups]), USAGE))
        for model, message in (({"accuracy": {"code": "50%"}}, "no key `default`"), ({"correlation": 1.5}, "1.5"),
                               ({"accuracy": {"default": "101%"}}, "101%")):
            self.assertIn(message, self.console(own_samples(1, 1, model), USAGE))

    def test_a_misspelt_kind_gets_a_note(self):
        document = own_samples(5, 1, {"accuracy": {"default": "100%", "cod": "0%"}})
        document["agents"][1]["vote_requester"]["calls"] = {**CALLS, "kind": "code"}
        self.assertIn("did you mean `code`", self.console(document, OK))

    def test_the_accuracy_target(self):
        document = among_voters(10, 1, PERFECT, [wrong("voter", until="1250ms")])  # the first three answers
        for target, code in (({"least": "70%"}, OK), ({"least": "71%"}, CHECK_FAILED), ({"wrong_most": "30%"}, OK),
                             ({"wrong_most": "29%"}, CHECK_FAILED), ({}, CHECK_FAILED)):
            text = self.console({**document, "checks": [{"result_accuracy": target}]}, code, "--verbose")
            self.assertIn("7 of 10 results correct · 3 accepted wrong", text)
            self.assertIn("accuracy is an input", text)


if __name__ == "__main__":
    unittest.main()
