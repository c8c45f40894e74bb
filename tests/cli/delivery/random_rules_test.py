"""The searches and swarms of the delivery layers pass with random rules in `messages`."""

import random
import re
import unittest

import sizes
from support import CHECK_FAILED, CliTest, OK, PROJECT

SEARCHES = ["at_most_once", "at_least_once", "exactly_once", "exactly_once_durable", "exactly_once_multicast",
            "exactly_once_receipts", "fifo", "fifo_recovery", "dag", "causal", "causal_broadcast", "conversations", "sequencer",
            "atomic_broadcast"]
SWARM = PROJECT / "scenarios/swarm/exactly_once.yaml"
ORDERS = {"fifo": ["strict"], "per_key": ["strict"], "dag": ["partial"], "causal": ["causal"],
          "conversations": ["strict", "causal", "partial"]}
CONVERSATIONS = ["key", "conversation", "generation", "life"]
# A drawn `after` need not name an earlier message.
DRAWN = "expect.warnings=[optional unknown_dependency]"


def random_rules(draw, layers, conversations=CONVERSATIONS):
    """Rules for some of the first messages of each sender of `traffic`, and one for all others."""
    def choice():
        keys = [f"conversation: {draw.choice(conversations)}"] if draw.random() < 0.5 else []
        orders = [order for layer in layers for order in ORDERS.get(layer, [])]
        if orders and draw.random() < 0.6:
            keys.append(f"order: {draw.choice(orders)}")
        if "order: partial" in keys and draw.random() < 0.7:
            keys.append(f"id: {draw.choice(['number', 'key', 'generation'])}, after: {draw.choice(['key', 'generation'])}")
        return keys

    is_total = bool({"sequencer", "atomic_broadcast"} & set(layers))
    rules = []
    for number in draw.sample(range(1, 9), draw.randint(1, 4)):
        keys = ["delivery: best_effort"] if is_total else draw.choice([["delivery: best_effort"], ["order: none"], choice()])
        rules.append([f"when: {{ fields: {{ number: {number} }} }}", *keys])
    rules.append(["kinds: [traffic_item]", *([] if is_total else choice())])
    return "messages=[" + ", ".join("{ " + ", ".join(rule) + " }" for rule in rules) + "]"


class RandomRulesTest(CliTest):
    @sizes.in_both_sizes
    def test_searches_find_nothing(self):
        for name in SEARCHES:
            file = PROJECT / f"docs/templates/searches/{name}.yaml"
            layers = re.search(r"stack: \[(.*?)\]", file.read_text())[1].split(", ")
            # Its buffer has room for the gaps of four conversations. With one, it also fails without rules.
            conversations = ["conversation"] if name == "fifo_recovery" else CONVERSATIONS
            for seed in range(sizes.count(1, 6)):
                rules = random_rules(random.Random(f"{name} {seed}"), layers, conversations)
                with self.subTest(name, rules=rules):
                    self.expect(OK, self.conclave("explore", file, "--set", rules, "--schedules", sizes.count(100, 500),
                                                  "--set", DRAWN, "--jobs", "1"))

    def failing_seeds(self, first, settings):
        options = [word for setting in (*settings, DRAWN) for word in ("--set", setting)]
        done = self.conclave("swarm", SWARM, "--first", first, "--seeds", 20, "--jobs", "1", *options)
        seeds = set(re.findall(r"✘ .* seed (\d+)", done.stdout))
        self.expect(CHECK_FAILED if seeds else OK, done)
        return seeds

    @sizes.in_both_sizes
    def test_swarms_find_nothing_that_they_do_not_find_without_rules(self):
        """The swarm's deadline is computed for its own stack and workload. With others, a slow peer can miss it."""
        checks = {"": [], "fifo": ["fifo_order"], "per_key": ["key_order"], "dag": ["dependency_order"]}
        for layer, check in checks.items():
            layers = ["exactly_once", *filter(None, [layer])]
            for seed in range(sizes.count(1, 8)):
                rules = random_rules(random.Random(f"{layer} {seed}"), layers)
                settings = [f"agents.peer.stack=[{', '.join(layers)}, traffic]", "agents.peer.traffic.keys=3",
                            "agents.peer.traffic.requires=50%", *(f"checks[+]={name}" for name in check)]
                with self.subTest(layer, rules=rules):
                    failing = self.failing_seeds(20 * seed + 1, [rules, *settings])
                    if failing:
                        self.assertLessEqual(failing, self.failing_seeds(20 * seed + 1, settings))


if __name__ == "__main__":
    unittest.main()
