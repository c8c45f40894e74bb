"""Puts the classes of plan_approval.py on hosts, and says what must hold of their decisions."""

import asyncio
import dataclasses

import conclave
from plan_approval import Attester, Coordinator, Proposal


def key_of(name: str) -> bytes:
    return f"the key of {name}".encode()


@conclave.event(decision=True, phrase="accepts {plan} for slot {slot}")
class Accepted:
    slot: int
    plan: str


@conclave.event(phrase="names {@attester} as a liar")
class Named:
    attester: conclave.AgentId


@conclave.protocol("attester")
class AttesterHost(conclave.Agent):
    """serves an Attester"""

    async def main(self) -> None:
        self.serve(Attester(key_of(self.name_of(self.id))))


@conclave.protocol("planner")
class CoordinatorHost(conclave.Agent):
    """runs a Coordinator, which proposes its own plan for each slot"""
    quorum: int = conclave.option(5, "attestations that a plan needs", least=1)
    slots: int = conclave.option(3, "number of proposals", least=1)
    has_timeout: bool = conclave.option(True, "whether it stops waiting for an attester after 200 ms")

    async def main(self) -> None:
        ids = {self.name_of(each): each for each in self.group("attester")}
        coordinator = Coordinator({name: self.proxy(each) for name, each in ids.items()}, {name: key_of(name) for name in ids},
                                  self.quorum, 0.2 if self.has_timeout else None)
        for slot in range(1, self.slots + 1):
            head_start = 0.1 if slot == 1 and self.id == self.peers[0] else 0  # in later slots, the coordinators race
            await asyncio.sleep(0.5 * slot - head_start - self.now)
            proposal = Proposal(slot, f"the plan of {self.name_of(self.id)}")
            decision = await coordinator.decide(proposal)
            for name in decision.liars:
                self.emit(Named(ids[name]))
            if decision.accepted:
                self.emit(Accepted(slot, proposal.plan))


@conclave.behaviour("next_slot")
class NextSlot(conclave.Behaviour):
    """returns its attestations for the following slot"""

    def on_send(self, receivers: tuple[int, ...], message: object) -> None:
        if isinstance(message, conclave.RemoteResult):
            message = conclave.replace(message, value=dataclasses.replace(message.value, slot=message.value.slot + 1))
        self.forward(message)


@conclave.checker("sound_approval", traits=conclave.Traits(checks="safety"))
class SoundApproval(conclave.Checker):
    """at most one plan is accepted for each slot, and no honest attester is named as a liar"""

    def __init__(self) -> None:
        self.plans: dict[int, str] = {}

    @conclave.on(Accepted)
    def accepted(self, coordinator: int, event: Accepted) -> None:
        self.require(self.plans.setdefault(event.slot, event.plan) == event.plan, f"two plans are accepted for slot {event.slot}")

    @conclave.on(Named)
    def named(self, coordinator: int, event: Named) -> None:
        self.require(not self.is_truthful(event.attester), f"{self.name_of(event.attester)} is honest, but is named as a liar")


@conclave.outcome("approval")
class Approval(conclave.Outcome):
    """counts the accepted plans, and lists the attesters that were named as liars"""

    def __init__(self) -> None:
        self.plans = 0
        self.liars: set[int] = set()

    @conclave.on(Accepted)
    def accepted(self, coordinator: int, event: Accepted) -> None:
        self.plans += 1

    @conclave.on(Named)
    def named(self, coordinator: int, event: Named) -> None:
        self.liars.add(event.attester)

    def results(self) -> dict[str, object]:
        return {"accepted": self.plans, "liars": " ".join(map(self.name_of, sorted(self.liars)))}
