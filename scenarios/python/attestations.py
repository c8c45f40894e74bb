"""A coordinator gathers signed attestations of a document with asyncio, and reports invalid and inconsistent ones.

In each round the coordinator sends a document to all witnesses and waits for their attestations until a timeout. An attestation is
invalid if its witness has not signed it, and inconsistent if it is signed but is about another document or round. The document
is certified if more than two thirds of the witnesses attest to it.
"""

import asyncio
import collections
import uuid

import conclave


@conclave.message(role="proposal", slot="round")
class Document:
    round: int
    content: dict[str, str]


@conclave.message(role="vote", slot="round", signed=True)
class Attestation:
    round: int
    digest: conclave.Digest


@conclave.event(phrase="reports {@witness} in round {round}: {problem}")
class Reported:
    round: int
    witness: conclave.AgentId
    problem: str  # invalid, inconsistent or missing


@conclave.event(decision=True, phrase="ends round {round} with {attestations} attestations")
class Concluded:
    round: int
    attestations: int
    certified: bool


@conclave.protocol("witness")
class Witness(conclave.Agent):
    """attests to each document that it is sent"""
    review: conclave.Duration = conclave.option("50ms", "longest time that it takes to review a document")

    @conclave.on(Document)
    async def attest(self, coordinator: int, document: Document) -> Attestation:
        await asyncio.sleep(self.random.uniform(0, self.review))
        return Attestation(document.round, conclave.digest(document))


@conclave.protocol("coordinator")
class Coordinator(conclave.Agent):
    """gathers attestations from a group of witnesses"""
    witnesses: str = conclave.option("witness", "the group to ask")
    rounds: int = conclave.option(10, "number of documents", least=1)
    timeout: conclave.Duration = conclave.option("200ms", "how long it waits for an attestation")

    async def main(self) -> None:
        witnesses = self.group(self.witnesses)
        for number in range(1, self.rounds + 1):
            document = Document(number, {"id": str(uuid.uuid4()), "text": f"minutes of meeting {number}"})
            expected = Attestation(number, conclave.digest(document))
            problems = await asyncio.gather(*(self.collect(witness, document, expected) for witness in witnesses))
            for witness, problem in zip(witnesses, problems):
                if problem:
                    self.emit(Reported(number, witness, problem))
            attestations = problems.count(None)
            self.emit(Concluded(number, attestations, 3 * attestations > 2 * len(witnesses)))

    async def collect(self, witness: int, document: Document, expected: Attestation) -> str | None:
        """The problem with this witness's attestation, if there is one."""
        try:
            answer = await self.ask(witness, document, self.timeout)
        except asyncio.TimeoutError:
            return "missing"
        except conclave.InvalidSignature:
            return "invalid"
        return None if conclave.replace(answer) == expected else "inconsistent"  # a copy has no signature


@conclave.behaviour("wrong_round")
class WrongRound(conclave.Behaviour):
    """attests to the right document, but signs the number of the previous round"""

    def on_send(self, receivers: tuple[int, ...], attestation: Attestation) -> None:
        self.forward(conclave.replace(attestation, round=attestation.round - 1))


@conclave.checker("no_false_reports")
class NoFalseReports(conclave.Checker):
    """only Byzantine witnesses are reported for invalid or inconsistent attestations"""

    @conclave.on(Reported)
    def reported(self, coordinator: int, report: Reported) -> None:
        self.require(report.problem == "missing" or not self.is_truthful(report.witness),
                     f"{self.name_of(report.witness)} is not Byzantine, but its attestation is reported as {report.problem}")

    @conclave.on(Concluded)
    def concluded(self, coordinator: int, event: Concluded) -> None:
        """A round without reports counts as a checked case too."""


@conclave.outcome("attestations")
class Tally(conclave.Outcome):
    """counts certified documents and reports"""

    def __init__(self) -> None:
        self.counts = collections.Counter(certified=0, invalid=0, inconsistent=0, missing=0)

    @conclave.on(Reported)
    def reported(self, coordinator: int, report: Reported) -> None:
        self.counts[report.problem] += 1

    @conclave.on(Concluded)
    def concluded(self, coordinator: int, event: Concluded) -> None:
        self.counts["certified"] += event.certified

    def results(self) -> dict[str, int]:
        return self.counts
