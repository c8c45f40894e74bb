"""The protocol of ../three_phases.hpp as a Conclave protocol. simpy_three_phases.py takes the same steps."""

import conclave

CLIENT, QUORUM = 5, 4
REQUEST, PROPOSE, PREPARE, COMMIT, REPLY = range(5)
PHASE = 0  # a slot is a list of its phase and of the count of each kind of message


@conclave.message
class Step:
    kind: int
    slot: int


@conclave.protocol("three_phases")
class ThreePhases(conclave.Agent):
    """Votes on each request in three phases."""

    def __init__(self):
        self.slots = {}

    def on_request(self, number, payload_bytes):
        self.send(0, Step(REQUEST, number))

    @conclave.on(Step)
    def on_step(self, sender, step):
        kind, number = step.kind, step.slot
        if kind == REQUEST:
            return self.broadcast(Step(PROPOSE, number))
        slot = self.slots.setdefault(number, [0] * 5)
        slot[kind] += 1
        if kind == REPLY:
            return
        if kind == PROPOSE:
            slot[PREPARE] += 1
            self.broadcast(Step(PREPARE, number))
        if not slot[PHASE] and slot[PREPARE] >= QUORUM - 1:
            slot[PHASE] = 1
            slot[COMMIT] += 1
            self.broadcast(Step(COMMIT, number))
        if slot[PHASE] == 1 and slot[COMMIT] >= QUORUM:
            slot[PHASE] = 2
            self.send(CLIENT, Step(REPLY, number))
