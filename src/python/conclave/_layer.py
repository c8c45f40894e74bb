"""Layers and Byzantine behaviours: components that stand between a protocol and the network."""

from typing import Any, Callable

from . import _registry
from ._component import Entry, Participant, hook
from ._native import native
from ._registry import ClassT


def layer(name: str, *, family: str = "delivery") -> Callable[[ClassT], ClassT]:
    """Registers a subclass of Layer for use in `stack`, before the protocol."""
    return _registry.component("layer", Layer, name, family)


def behaviour(name: str, *, family: str = "any") -> Callable[[ClassT], ClassT]:
    """Registers a subclass of Behaviour for use in `faults`.

    With a family, it wraps that family's protocol directly. Otherwise it wraps the whole stack, and sees the layers' envelopes.
    """
    return _registry.component("behaviour", Behaviour, name, family)


class Layer(Participant):
    """Intercepts the messages of the protocol inside it. A message that a hook does not pass on is dropped."""

    def on_send(self, receivers: tuple[int, ...], message: Any) -> None:
        """Called for each message that the protocol sends."""
        self.forward(message)

    def on_message(self, sender: int, message: Any) -> None:
        """Called for each arriving message that has no handler with @on."""
        self.deliver(sender, message)

    def forward(self, message: object) -> None:
        """In on_send(): sends this message to the original receivers."""
        native.forward(message)

    def deliver(self, sender: int, message: object) -> None:
        """Gives a message to the protocol inside."""
        native.deliver(sender, message)

    @classmethod
    def _entry(cls) -> Entry:
        entry = Entry(cls)
        entry.start, entry.restart, entry.timer = hook(cls, "on_start"), hook(cls, "on_restart"), cls._timer_fired
        entry.send, entry.message, entry.handlers = hook(cls, "on_send"), hook(cls, "on_message"), _registry.handlers_of(cls)
        return entry


class Behaviour(Layer):
    """A layer that makes its agent Byzantine. The options `from`, `until`, `kinds`, `when` and `probability` select messages."""
