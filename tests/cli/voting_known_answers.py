"""Compares simulated voting with the beta-binomial distribution, and prints the table of docs/validation/language-models.md.

CONCLAVE=build/conclave python3 tests/cli/voting_known_answers.py
"""

import dataclasses
import math

from voting_support import among_voters, answers, own_samples, polls, simulate

STANDARD_ERRORS = 4
TASKS = 5000


@dataclasses.dataclass(frozen=True)
class Row:
    quantity: str
    predicted: float
    simulated: float

    def tolerance(self):
        return STANDARD_ERRORS * math.sqrt(self.predicted * (1 - self.predicted) / TASKS)

    def holds(self):
        return abs(self.simulated - self.predicted) <= self.tolerance()


def at_least(right, samples, accuracy, correlation):
    """The probability of at least so many right answers, from Polya's urn."""
    step = correlation / (1 - correlation)

    def rising(start, count):
        return math.prod(start + step * i for i in range(count))

    return sum(math.comb(samples, k) * rising(accuracy, k) * rising(1 - accuracy, samples - k) / rising(1, samples)
               for k in range(right, samples + 1))


def majority(samples, correlation):
    report = simulate(own_samples(TASKS, samples, {"accuracy": "80%", "correlation": correlation}))
    return Row(f"majority of {samples}, p = 0.8, ρ = {correlation}", at_least(samples // 2 + 1, samples, 0.8, correlation),
               answers(report)["accuracy"])


def four_in_four(correlation):
    result = polls(simulate(own_samples(TASKS, 4, {"accuracy": "69.2%", "correlation": correlation})))
    return Row(f"four right in four, p = 0.692, ρ = {correlation}", at_least(4, 4, 0.692, correlation),
               (result["unanimous"] - result["unanimous_wrong"]) / TASKS)


def plurality_of_distinct_errors():
    """Two right answers always win. A single one wins the tie of five if it is the first."""
    model = {"accuracy": "40%", "correlation": 0, "common_wrong_answer": "0%"}
    report = simulate(own_samples(TASKS, 5, model, rule="plurality", ties="first"))
    return Row("plurality of 5, p = 0.4, ρ = 0, wrong answers all differ, `ties: first`",
               at_least(2, 5, 0.4, 0) + 0.4 * 0.6 ** 4, answers(report)["accuracy"])


def byzantine_voter():
    fault = {"behaviour": "wrong_answer", "agents": "voter[0]"}
    report = simulate(among_voters(TASKS, 5, {"accuracy": "80%"}, [fault]))
    return Row("majority of 5 with one Byzantine voter, p = 0.8, ρ = 0.45", at_least(3, 4, 0.8, 0.45),
               answers(report)["accuracy"])


def rows():
    yield from (majority(samples, correlation) for correlation in (0, 0.4) for samples in (3, 5, 9))
    yield from (four_in_four(correlation) for correlation in (0.456, 0))
    yield plurality_of_distinct_errors()
    yield byzantine_voter()


if __name__ == "__main__":
    print("| share of correct results | predicted | simulated | tolerance |\n|---|---:|---:|---:|")
    for row in rows():
        print(f"| {row.quantity} | {row.predicted:.4f} | {row.simulated:.4f} | {row.tolerance():.3f} |")
