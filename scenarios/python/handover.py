"""Joint consensus with a fixed coordinator, the first replica. Each slot holds the stage with its number.

The coordinator must stay up, and links must be reliable.
"""

import conclave
from conclave.consensus import ChangeDecided, Decided, Plan, Proposed, StageConfigured, Voted, certified


@conclave.message(role="proposal", phase="accept", view=0)
class NextStage:
    slot: int


@conclave.message(role="vote", phase="accept", view=0)
class StageAccepted:
    slot: int


def value(stage: int) -> bytes:
    return conclave.digest(f"stage {stage}".encode())


@conclave.protocol("handover", family="consensus", crash_faults_only=True,
                   traits=conclave.Traits(quorum="majority", changes_members=True, links="reliable", executes_requests=False))
class Handover(conclave.Agent):
    """a coordinator takes the group through the stages of its plan"""

    def __init__(self) -> None:
        self.plan = Plan(self.peers)
        self.stage = self.decided = 0
        self.voters: set[int] = set()

    def on_start(self) -> None:
        if self.id == self.peers[0]:
            self.await_next_stage()

    def await_next_stage(self) -> None:
        if self.stage < self.plan.last_stage:
            self.set_timer("due", max(self.plan.due(self.stage + 1) - self.now, 0))

    def on_timer(self, name: object) -> None:
        proposal = NextStage(self.stage + 1)
        self.voters = set()
        self.emit(Proposed(sequence=proposal.slot, digest=value(proposal.slot)))
        self.broadcast(proposal)
        self.on_next_stage(self.id, proposal)

    @conclave.on(NextStage)
    def on_next_stage(self, sender: int, proposal: NextStage) -> None:
        if proposal.slot <= self.stage:
            return
        self.stage = proposal.slot
        self.emit(StageConfigured(stage=self.stage, sequence=self.stage))
        self.emit(Voted(phase="accept", sequence=self.stage, digest=value(self.stage)))
        self.send(sender, StageAccepted(self.stage))

    @conclave.on(StageAccepted)
    def on_accepted(self, sender: int, vote: StageAccepted) -> None:
        if vote.slot <= self.decided:
            return
        self.voters.add(sender)
        if self.plan.is_quorum(self.voters, self.stage):
            self.decided = self.stage
            self.emit(certified(self.peers, self.voters, phase="accept", sequence=self.stage, digest=value(self.stage)))
            self.emit(Decided(sequence=self.stage, digest=value(self.stage)))
            self.emit(ChangeDecided(stage=self.stage, sequence=self.stage))
            self.await_next_stage()
