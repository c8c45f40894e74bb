"""A behaviour sees messages without their envelopes. This takes the envelopes off, and puts them back on what it passes on.

That also holds if the behaviour keeps a message, and later sends one of the same kind to the same receiver.
"""

import collections
import importlib
from typing import Any, NamedTuple, Sequence

from .._declarations import _registry
from .._declarations._types import Form, Record
from .._interpreter._source_facts import words_of_class
from .._native import native
from ._asks import Answer, Ask
from ._component import Hook

HELD_MAX = 1024  # per peer and kind; beyond it, the oldest message counts as dropped


class Opened(NamedTuple):
    whole: Any
    body: Any
    depth: int  # the number of envelopes around the body


def _is_envelope(message: Any) -> bool:
    """A field of the type Any can hold a message too, which does not make its kind an envelope."""
    return all(each.field_types[each.field_names.index(message._body_field)].form is Form.RECORD
               for each in _registry.declared if isinstance(each, _registry.Kind) and each.name == message._kind)


class Opener:
    """Opens envelopes for one class of behaviour. One that is written for an envelope gets it whole, except for those of ask()."""

    def __init__(self, cls: type) -> None:
        self._cls = cls
        self._opens: dict[str, bool] = {}  # by kind

    def open(self, message: Any) -> Opened:
        body, depth = message, 0
        while isinstance(inner := getattr(body, body._body_field, None), Record) and self._may_open(body):
            body, depth = inner, depth + 1
        return Opened(message, body, depth)

    def _may_open(self, envelope: Any) -> bool:
        if isinstance(envelope, (Ask, Answer)):
            return True
        if envelope._kind not in self._opens:
            self._opens[envelope._kind] = _is_envelope(envelope) and not self._is_written_for(envelope)
        return self._opens[envelope._kind] and not native.is_selected_kind(envelope._kind)

    def _is_written_for(self, envelope: Any) -> bool:
        if any(isinstance(each, _registry.Component) and each.python_class is self._cls and each.family != "any"
               for each in _registry.declared):
            return True

        modules = {base.__module__ for base in self._cls.__mro__}
        aliases = {name for module in modules for name, value in vars(importlib.import_module(module)).items()
                   if value is type(envelope)}
        names = {envelope._kind, envelope._body_field, *aliases}
        return envelope._kind in _registry.handlers_of(self._cls) or not names.isdisjoint(words_of_class(self._cls))


class Envelopes:
    """The envelopes that one behaviour has taken off, in one direction."""

    def __init__(self, outgoing: bool) -> None:
        self.outgoing = outgoing
        self._current: Opened | None = None  # the message that the running hook has intercepted, if it has an envelope
        self._peers: Sequence[int] = ()
        self._passed = False
        self._held: dict[tuple[int, str], collections.deque[Opened]] = {}  # not passed on yet, by peer and kind

    def intercept(self, hook: Hook, behaviour: object, address: Any, message: Opened) -> None:
        """`address` is the receivers or the sender. Calls can nest."""
        outer = self._current, self._peers, self._passed
        self._current, self._peers = message if message.depth else None, address if self.outgoing else (address,)
        self._passed = False

        try:
            hook(behaviour, address, message.body)
            if message.depth and not self._passed:
                for peer in self._peers:
                    self._held.setdefault((peer, message.body._kind), collections.deque(maxlen=HELD_MAX)).append(message)
        finally:
            self._current, self._peers, self._passed = outer

    def replacing_current(self, message: Any) -> Any:
        """The message in the envelopes of the intercepted one, if that has any."""
        self._passed = True
        return message if self._current is None else self._wrap(self._current, message)

    def for_peer(self, peer: int, message: Any) -> Any:
        """The message in the envelopes of an intercepted message with the same peer and kind, if there is one."""
        kind = getattr(message, "_kind", "")
        held = self._held.get((peer, kind), ())
        position = next((at for at, opened in enumerate(held) if opened.body is message), None)
        current = self._current
        if current and peer in self._peers and current.body._kind == kind and (position is None or current.body is message):
            return self.replacing_current(message)

        if not held:
            return message
        opened = held[position or 0]
        del self._held[peer, kind][position or 0]
        return self._wrap(opened, message)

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

    def _wrap(self, opened: Opened, message: Any) -> Any:
        if message is opened.body:
            return opened.whole  # the simulator recognises an unchanged message by its identity
        return native.with_body(opened.whole, opened.depth, message, self.outgoing)
