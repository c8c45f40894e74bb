"""Layers and Byzantine behaviours: components that stand between a protocol and the network."""

import functools
from typing import Any, Callable, Iterable

from .._declarations import _registry
from .._declarations._records import kind_of
from .._declarations._registry import ClassT
from .._declarations._traits import Traits
from .._loop import _threads
from .._native import native
from .._net._packets import HttpRequest, HttpResponse
from ._component import Entry, Hook, Participant, hook
from ._envelopes import Envelopes, Opener

_HTTP_METHODS = {kind_of(HttpRequest): "on_http_request", kind_of(HttpResponse): "on_http_response"}


def layer(name: str, *, family: str = "delivery", traits: Traits | None = None) -> Callable[[ClassT], ClassT]:
    """Registers a subclass of Layer for use in `stack`, before the protocol."""
    return _registry.component("layer", Layer, name, family, traits)


def behaviour(name: str, *, family: str = "any", traits: Traits | None = None) -> Callable[[ClassT], ClassT]:
    """Registers a subclass of Behaviour for use in `faults`.

    With a family, it wraps that family's protocol directly. Otherwise it wraps the whole stack.
    """
    return _registry.component("behaviour", Behaviour, name, family, traits)


class Layer(Participant):
    """Intercepts the messages of the protocol inside it. A message that a hook does not pass on is dropped.

    A layer sees messages as they travel, so it gets the questions and answers of ask() in the envelopes `python_ask` and
    `python_answer`.
    """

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
        entry.start, entry.restart, entry.timer = hook(cls, "on_start"), hook(cls, "on_restart"), cls._conclave_timer_fired
        entry.send, entry.message, entry.handlers = hook(cls, "on_send"), hook(cls, "on_message"), _registry.handlers_of(cls)
        return entry


class Behaviour(Layer):
    """A layer that makes its agent Byzantine. The options `from`, `until`, `kinds`, `when` and `probability` select messages.

    It sees only the selected messages, and can alter them, drop them, or keep them and send them later. Each message that it
    changes or drops is recorded as an injected fault, and so is each step before the first of these in which it adds one.

    A behaviour should work on any stack, so it gets each message without the envelopes of ask() and of layers. Whatever it passes
    on instead is put back into the same envelopes.

    A behaviour that attacks a layer, for example by changing its sequence numbers, needs that layer's envelope. It gets the
    envelope if it has a `family`, if its option `kinds` lists the envelope, or if its code names the envelope's class, its kind or
    its field `body`.

    The options select HTTP messages like others, as in `when: { fields: { path: /offer } }`, and each altered one is an injected
    fault. Such a message is encoded again from its fields. It gets a new `Content-Length`, and because `headers` is a dict, it has
    only the last value of a repeated header. A compressed body stays compressed. This behaviour doubles a price:

        @conclave.behaviour("overcharge")
        class Overcharge(conclave.Behaviour):
            def on_http_response(self, receiver, response):
                offer = json.loads(response.body)
                body = json.dumps({**offer, "price": 2 * offer["price"]})
                return conclave.replace(response, body=body.encode())
    """

    def on_http_request(self, receiver: int, request: HttpRequest) -> HttpRequest | None:
        """Called for each whole request that the agent writes to a stream. Returns another one, or None to keep it.

        A behaviour needs the whole message, so the agent holds the pieces of a request or a response back until it has written the
        last one. Compiled behaviours such as `equivocate` see only packets, so they break a connection instead of altering its
        messages.
        """
        return None

    def on_http_response(self, receiver: int, response: HttpResponse) -> HttpResponse | None:
        """Called for each whole response that the agent writes to a stream. Returns another one, or None to keep it."""
        return None

    @functools.cached_property
    def _conclave_outgoing(self) -> Envelopes:
        return Envelopes(outgoing=True)

    @functools.cached_property
    def _conclave_incoming(self) -> Envelopes:
        return Envelopes(outgoing=False)

    def forward(self, message: object) -> None:
        native.forward(self._conclave_outgoing.replacing_current(message))

    def deliver(self, sender: int, message: object) -> None:
        native.deliver(sender, self._conclave_incoming.for_peer(sender, message))

    def send(self, receiver: int, message: object, /) -> None:
        native.send(receiver, self._conclave_outgoing.for_peer(receiver, message))

    def multicast(self, receivers: Iterable[int], message: object, /) -> None:
        listed = list(receivers)
        if not self._conclave_outgoing.send(listed, message):
            native.multicast(listed, message)

    def broadcast(self, message: object, /) -> None:
        if not self._conclave_outgoing.send([peer for peer in self.peers if peer != self.id], message):
            native.broadcast(message)

    @classmethod
    def _entry(cls) -> Entry:
        entry = super()._entry()
        on_send, on_message, handlers = entry.send, entry.message, entry.handlers
        entry.stream_kinds = tuple(kind for kind, method in _HTTP_METHODS.items() if hook(cls, method))
        entry.intercept = _intercept_http
        opener = Opener(cls)

        def send(self: Behaviour, receivers: tuple[int, ...], message: Any) -> None:
            self._conclave_outgoing.intercept(cls.on_send, self, receivers, opener.open(message))

        def receive(self: Behaviour, sender: int, message: Any) -> None:
            opened = opener.open(message)
            handler: Hook = handlers.get(opened.body._kind, cls.on_message)
            self._conclave_incoming.intercept(handler, self, sender, opened)

        entry.send, entry.message = on_send and send, on_message and receive
        entry.handlers = dict.fromkeys([*handlers, "python_ask", "python_answer"] if handlers else [], receive)
        return entry


def _intercept_http(behaviour: Behaviour, receiver: int, whole: object) -> object:
    """Returns None unless the message is altered. The agent's thread is in the middle of a write, so the method must not wait."""
    name = _HTTP_METHODS[kind_of(whole)]
    thread, _threads.current = _threads.current, None
    try:
        altered = getattr(behaviour, name)(receiver, whole)
    finally:
        _threads.current = thread

    if altered is not None and type(altered) is not type(whole):
        raise TypeError(f"{name}() returned {type(altered).__name__}: expected None or an {type(whole).__name__}")
    return None if altered == whole else altered
