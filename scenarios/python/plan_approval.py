"""Coordinators have plans approved by a group of attesters. These are plain classes, which know nothing of the simulator.

An attester signs the first plan that it sees for each slot. A coordinator accepts its plan if a quorum of attesters has signed it,
and names those whose attestations are not what they must be. With 3f + 1 attesters and a quorum of 2f + 1, two quorums share an
honest attester, so no two plans are accepted for one slot. An HMAC stands for a signature, to do with the standard library.
"""

import asyncio
import dataclasses
import datetime
import hmac
import random
import uuid
from typing import Any, Mapping


@dataclasses.dataclass(frozen=True)
class Proposal:
    slot: int
    plan: str
    id: uuid.UUID = dataclasses.field(default_factory=uuid.uuid4)
    created: datetime.datetime = dataclasses.field(default_factory=datetime.datetime.now)


@dataclasses.dataclass(frozen=True)
class Attestation:
    slot: int
    plan: str
    signature: bytes

    @classmethod
    def signed(cls, slot: int, plan: str, key: bytes) -> "Attestation":
        return cls(slot, plan, hmac.digest(key, f"{slot}:{plan}".encode(), "sha256"))


@dataclasses.dataclass(frozen=True)
class Decision:
    accepted: bool
    liars: list[str]


class SlotTaken(Exception):
    """The attester has signed another plan for this slot."""


class Attester:
    def __init__(self, key: bytes) -> None:
        self.key = key
        self.plans: dict[int, str] = {}

    async def attest(self, proposal: Proposal) -> Attestation:
        await asyncio.sleep(random.uniform(0, 0.05))  # it reviews the plan
        if self.plans.setdefault(proposal.slot, proposal.plan) != proposal.plan:
            raise SlotTaken(proposal.slot)
        return Attestation.signed(proposal.slot, proposal.plan, self.key)


class Coordinator:
    def __init__(self, attesters: Mapping[str, Any], keys: Mapping[str, bytes], quorum: int, timeout: float | None) -> None:
        self.attesters, self.keys, self.quorum, self.timeout = attesters, keys, quorum, timeout

    async def decide(self, proposal: Proposal) -> Decision:
        tasks = [asyncio.create_task(attester.attest(proposal)) for attester in self.attesters.values()]
        calls = (asyncio.wait_for(task, self.timeout) for task in tasks)
        answers = dict(zip(self.attesters, await asyncio.gather(*calls, return_exceptions=True)))
        given = {name: answer for name, answer in answers.items() if not isinstance(answer, (SlotTaken, asyncio.TimeoutError))}
        liars = [name for name in given if given[name] != Attestation.signed(proposal.slot, proposal.plan, self.keys[name])]
        return Decision(len(given) - len(liars) >= self.quorum, liars)
