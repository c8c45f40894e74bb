"""A behaviour sees the messages of ask() without their envelopes. This puts the envelopes back on what it passes on."""

import collections
from typing import Any, Sequence

from .._native import native
from ._component import Hook

HELD_MAX = 1024  # per peer and kind; beyond it, the oldest message counts as dropped


class Envelopes:
    """Of one behaviour and one direction."""

    def __init__(self, outgoing: bool) -> None:
        self.outgoing = outgoing
        self._current: Any = None  # the envelope of the message that the running hook has intercepted
        self._peers: Sequence[int] = ()
        self._passed = False
        self._held: dict[tuple[int, str], collections.deque[Any]] = {}  # not passed on yet, by peer and kind

    def intercept(self, hook: Hook, behaviour: object, address: Any, message: Any, enveloped: bool) -> None:
        """`address` is the receivers or the sender. Calls can nest."""
        outer = self._current, self._peers, self._passed
        self._current, self._peers, self._passed = message if enveloped else None, address if self.outgoing else (address,), False
        try:
            hook(behaviour, address, message.body if enveloped else message)
            for peer in self._peers if enveloped and not self._passed else ():
                self._held.setdefault((peer, message.body._kind), collections.deque(maxlen=HELD_MAX)).append(message)
        finally:
            self._current, self._peers, self._passed = outer

    def replacing_current(self, message: Any) -> Any:
        """The message in the envelope of the intercepted one, if that has one."""
        self._passed = True
        return message if self._current is None else self._wrap(self._current, message)

    def for_peer(self, peer: int, message: Any) -> Any:
        """The message in the envelope of an intercepted message with the same peer and kind, if there is one."""
        kind = getattr(message, "_kind", "")
        held = self._held.get((peer, kind), ())
        position = next((at for at, envelope in enumerate(held) if envelope.body is message), None)
        current = self._current is not None and peer in self._peers and self._current.body._kind == kind
        if current and (position is None or self._current.body is message):
            return self.replacing_current(message)
        if not held:
            return message
        envelope = held[position or 0]
        del self._held[peer, kind][position or 0]
        return self._wrap(envelope, message)

    def send(self, receivers: Sequence[int], message: object) -> bool:
        """Sends the message if it needs an envelope for any of the receivers. Returns whether it did."""
        if self._current is None and not self._held:
            return False
        wrapped = {receiver: self.for_peer(receiver, message) for receiver in sorted(set(receivers))}
        if all(each is message for each in wrapped.values()):
            return False
        for receiver, each in wrapped.items():
            native.send(receiver, each)
        return True

    def _wrap(self, envelope: Any, message: Any) -> Any:
        if message is envelope.body:
            return envelope  # the simulator recognises an unchanged message by its identity
        return native.envelope(type(envelope), envelope.number, message) if self.outgoing else envelope._replace(body=message)
