"""The table of questions on each family's page names results that a real run has, and `explain` knows them."""

import re
import unittest
from typing import Any, Iterator

from sizes import in_both_sizes, sample
from support import OK, PROJECT, USAGE, CliTest

# Each scenario makes something happen for every question of its page, so that no list is empty and no count is 0.
SCENARIOS = {
    "consensus.md": """
platform: { star: { hosts: 5 } }
agents:
  - { group: replica, count: 4, stack: [pbft], pbft: { context: { facts: { rows: "> 0" } } } }
  - group: client
    count: 1
    stack: [consensus_client]
    consensus_client: { proposals: [{ name: full, facts: { rows: 9 } }, { name: empty, facts: { rows: 0 } }] }
    workload: { requests: 5, every: 100ms }
faults: [{ behaviour: equivocate, agents: "replica[0]", rival_values: false }]
""",
    "auctions.md": """
platform: { star: { hosts: 7 } }
agents:
  - { group: auctioneer, count: 1, stack: [auctioneer], workload: { requests: 10, every: 1s } }
  - { group: bidder, count: 6, stack: [bidder], bidder: { cost_least: 10, cost_most: 12 } }
""",
    "hierarchies.md": """
platform: { star: { hosts: 7 } }
agents:
  - group: member
    count: 6
    stack: [hierarchy_member]
    hierarchy_member:
      roles: [{ skill: build, least: 40 }, { skill: review, least: 40 }]
      profiles: [{ first: 0, count: 5, abilities: [90, 90, 0] }, { first: 5, count: 1, abilities: [0, 0, 0] }]
  - group: owner
    count: 1
    stack: [job_owner]
    job_owner: { job: { graph: [{ work: 5Mf, skill: build }, { work: 5Mf, skill: review }] } }
    workload: { requests: 1 }
""",
    "delivery.md": """
platform: { star: { hosts: 2, latency: 20ms } }
agents:
  - group: peer
    count: 2
    stack: [exactly_once, fifo, traffic]
    exactly_once: { confirm: true, attempts: 2 }
    traffic: { asks: 100ms }
    workload: { requests: 1000, every: 50ms }
faults: [{ link: loss, probability: 30% }]
""",
}

TERMS = {
    "consensus.md": ["consensus reached", "decision", "proposal refused", "participating agents", "Byzantine agents detected",
                     "confidence"],
    "auctions.md": ["winner", "winning bid", "promise", "evaluation scores", "risk assessment", "welfare"],
    "hierarchies.md": ["structure", "role assignments", "unassigned agents", "coordination protocols", "expected performance",
                       "assignment efficiency", "load distribution"],
    "delivery.md": ["delivery tokens", "acknowledgements", "retry schedule", "ordering violations"],
}


def questions(page: str) -> dict[str, list[str]]:
    """The paths for the bold term of each row. Code with a blank is an option, and no path."""
    section = (PROJECT / "docs" / page).read_text(encoding="utf-8").split("\n## Results\n")[1].split("\n## ")[0]
    outcome, = re.findall(r"below\s+`(outcome\.\w+)`", section)
    rows = re.findall(r"^\|[^|]*\*\*(.+?)\*\*[^|]*\|(.+)\|$", section, re.MULTILINE)
    return {term: [f"{outcome}.{key}" for key in re.findall(r"`(.+?)`", cell) if " " not in key] for term, cell in rows}


def values_at(value: Any, keys: list[str]) -> Iterator[Any]:
    if not keys:
        yield value
    elif keys[0] == "[]":
        for entry in value:
            yield from values_at(entry, keys[1:])
    elif keys[0] in value:
        yield from values_at(value[keys[0]], keys[1:])


class Questions(CliTest):
    def explain(self, name: str) -> str:
        return str(self.expect(OK, self.conclave("explain", name)).stdout)

    def test_pages_ask_the_questions(self) -> None:
        self.assertEqual(TERMS, {page: list(questions(page)) for page in SCENARIOS})

    def test_a_run_answers_each_question(self) -> None:
        for page, scenario in SCENARIOS.items():
            results = self.run_json(self.write("a.yaml", f"seed: 1\nstop_at: 20s{scenario}"), "--no-trace")
            for path in sum(questions(page).values(), []):
                with self.subTest(path):
                    self.assertTrue(any(values_at(results, re.findall(r"\w+|\[\]", path))))

    @in_both_sizes
    def test_explain_gives_the_paths_of_each_term(self) -> None:
        for page in SCENARIOS:
            for term, paths in sample(questions(page).items(), 4):
                with self.subTest(term):
                    answer = self.explain(term).split("metric of a run")[0]
                    self.assertEqual(paths, re.findall(r"^  (outcome\.\S+)$", answer, re.MULTILINE))

    @in_both_sizes
    def test_explain_knows_each_path_and_its_question(self) -> None:
        for page in SCENARIOS:
            for term, paths in sample(questions(page).items(), 4, 1):
                for path in paths:
                    with self.subTest(path):
                        text = self.explain(path)
                        self.assertIn(f": {term.lower()}\n", text)
                        self.assertIn(f"\n  {path}", text.split("metric of a run")[1])

    def test_other_spellings(self) -> None:
        for name in ("winning_bid", "Winning-Bid", "outcome.auction.auctions[0].tasks[0].payment"):
            self.assertIn(": winning bid\n", self.explain(name))
        self.assertIn("did you mean `winning_bid`?", self.expect(USAGE, self.conclave("explain", "wining bid")).stderr)

    def test_terms_of_operations_and_of_markets(self) -> None:
        for name, path in (("failover", "performance.longest_gap_ns"), ("downtime", "performance.longest_gap_ns"),
                           ("revenue", "outcome.auction.paid")):
            self.assertIn(f"\n  {path}\n", self.explain(name))

    def test_a_term_hides_no_option_of_the_same_name(self) -> None:
        text = self.explain("tokens")
        self.assertIn("key of `limits`", text)
        self.assertIn("outcome.delivery.asked", text)


if __name__ == "__main__":
    unittest.main()
