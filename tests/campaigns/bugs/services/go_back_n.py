"""A reliable layer with a window and cumulative acknowledgements.

no_second_ack: a duplicate is not acknowledged again, so the sender stalls if all acknowledgements of a full window are lost.
"""

from collections import defaultdict
from typing import Literal

import conclave


@conclave.message
class Data:
    number: int
    body: conclave.Record | None


@conclave.message
class Bundle:
    first: int
    bodies: list[conclave.Record]


@conclave.message
class Ack:
    upto: int


@conclave.layer("go_back_n", traits=conclave.Traits(
    role="reliability", timers=["retry"], promises=["no_duplication", "fifo_order", "conservation", "delivery_integrity"]))
class GoBackN(conclave.Layer):
    """go-back-N with cumulative acknowledgements"""
    retry: conclave.Duration = conclave.option("200ms", "retransmission timeout")
    window: int = conclave.option(4, "unacknowledged messages")
    bug: Literal["none", "no_second_ack"] = conclave.option("none", "a mistake")

    def __init__(self):
        self.out = defaultdict(list)
        self.acked, self.sent, self.expected = defaultdict(int), defaultdict(int), defaultdict(int)

    def on_send(self, receivers, message):
        for peer in receivers:
            self.out[peer].append(message)
            self.pump(peer)

    def pump(self, peer):
        while self.sent[peer] < min(len(self.out[peer]), self.acked[peer] + self.window):
            if self.sent[peer] == self.acked[peer]:
                self.set_timer(peer, self.retry)
            self.send(peer, Data(self.sent[peer], self.out[peer][self.sent[peer]]))
            self.sent[peer] += 1

    def on_timer(self, peer):
        if self.acked[peer] < self.sent[peer]:
            self.send(peer, Bundle(self.acked[peer], self.out[peer][self.acked[peer]:self.sent[peer]]))
            self.set_timer(peer, self.retry)

    def on_restart(self):
        for peer in self.out:
            self.on_timer(peer)

    @conclave.on(Data)
    def on_data(self, sender, data):
        self.on_bundle(sender, Bundle(data.number, [data.body]))

    @conclave.on(Bundle)
    def on_bundle(self, sender, bundle):
        before = self.expected[sender]
        for number, body in enumerate(bundle.bodies, bundle.first):
            if number == self.expected[sender]:
                self.expected[sender] += 1
                self.deliver(sender, body)
        if self.bug != "no_second_ack" or self.expected[sender] > before:
            self.send(sender, Ack(self.expected[sender]))

    @conclave.on(Ack)
    def on_ack(self, sender, ack):
        self.acked[sender] = max(self.acked[sender], min(ack.upto, self.sent[sender]))
        self.pump(sender)
