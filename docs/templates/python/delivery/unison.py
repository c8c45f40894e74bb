"""Unison: a layer that discards any message overtaken by a later one from the same sender.

It suits updates that replace each other, such as positions and prices: each delivered message is newer than the previous one.

    sender    1 ---->  2 ----->  3 -->
    receiver           2         3        1 arrives after 2 and is discarded

Ordering. Each message has a stamp higher than all earlier stamps of its sender: the current time, or the next number if two are
sent at the same time. Stamps therefore keep rising after a restart without state. A receiver delivers a message only if its stamp
is the highest so far, which also removes duplicates.

The layer does not retransmit, and does not report losses.
"""

import conclave


@conclave.message
class Envelope:
    """The field `body` lets faults select the message inside."""
    stamp: conclave.Unsigned
    body: conclave.Record | None


@conclave.event(phrase="discards message {stamp} of {@sender}")
class Overtaken:
    sender: conclave.AgentId
    stamp: conclave.Unsigned


@conclave.layer("unison", traits=conclave.Traits(promises=["no_duplication", "fifo_order"]))
class Unison(conclave.Layer):
    """discards messages that a later one has overtaken"""

    def __init__(self) -> None:
        self.stamp = 0  # of the last message sent
        self.newest: dict[int, int] = {}  # stamp of the last delivered message, per sender

    def on_send(self, receivers: tuple[int, ...], message: conclave.Record) -> None:
        self.stamp = max(self.stamp + 1, round(self.now * 1e9))
        self.forward(Envelope(self.stamp, message))

    @conclave.on(Envelope)
    def on_envelope(self, sender: int, envelope: Envelope) -> None:
        """Messages from agents without this layer have no envelope, and pass unchanged."""
        if envelope.stamp <= self.newest.get(sender, 0):
            self.emit(Overtaken(sender, envelope.stamp))
        elif envelope.body:
            self.newest[sender] = envelope.stamp
            self.deliver(sender, envelope.body)
