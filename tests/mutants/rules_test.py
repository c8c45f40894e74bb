"""The mutants of the delivery layers also die if rules of `messages` label all messages, and exempt an early one of each sender."""

import json
import re
import unittest

from support import CliTest, PROJECT

# Some scenarios expose their mutant only in a rare race, which one message less can avoid. So each has two attempts.
EXEMPT_NUMBERS = (4, 5)
# The last rule replaces the label of `traffic` by an equivalent one, if the checker reads a label.
LAST_RULES = {"fifo_order": "{ conversation: conversation }", "key_order": "{ conversation: key }"}
# These mutants stop the service without a violation, so their checks fail as untested, with or without rules.
STOPPING_MUTANTS = ("delivery_deaf_after_restart", "delivery_receiver_taken_for_dead")


def value_in(card, name):
    return re.search(rf"^set\({name} (\S+)\)", card.read_text(), re.MULTILINE)[1]


class MutantsUnderRulesTest(CliTest):
    def result(self, card, exempt, mutant=None):
        best_effort = f"{{ when: {{ fields: {{ number: {exempt} }} }}, delivery: best_effort }}"
        rules = f"messages=[{best_effort}, {LAST_RULES.get(value_in(card, 'checker'), '{}')}]"
        run = self.conclave("run", PROJECT / value_in(card, "scenario"), "--set", rules, "--json",
                            environment={"CONCLAVE_MUTANT": mutant} if mutant else None)
        self.assertTrue(run.stdout, run.stderr)
        return json.loads(run.stdout)

    def kills(self, card, exempt):
        sound = self.result(card, exempt)
        self.assertEqual("pass", sound["verdict"])
        self.assertGreater(sound["outcome"]["delivery"]["rules"][-1]["messages"], 0)

        checks = self.result(card, exempt, card.stem)["checks"]
        state = "vacuous" if card.stem in STOPPING_MUTANTS else "violated"
        wanted = (value_in(card, "checker"), "fail", state)
        return any((check["name"], check["verdict"], check["state"]) == wanted for check in checks)

    def test_each_mutant_fails_its_check_and_the_program_passes(self):
        cards = sorted((PROJECT / "tests/mutants/delivery").glob("*.cmake"))
        # The replicas of a state machine rightly diverge if a write is exempt from their order.
        cards = [card for card in cards if value_in(card, "scenario") != "scenarios/python/register.yaml"]
        self.assertGreater(len(cards), 20)
        for card in cards:
            with self.subTest(card.stem):
                self.assertTrue(any(self.kills(card, exempt) for exempt in EXEMPT_NUMBERS))


if __name__ == "__main__":
    unittest.main()
