"""The envelopes of Agent.ask(), and its error messages. The simulator (asks.hpp) matches answers with questions, and calls this."""

from typing import Any, Coroutine

from .._declarations import _registry
from .._declarations._records import message
from .._declarations._types import Record, Unsigned
from .._native import native
from ._component import hook, place_of


@message(name="python_ask")
class Ask:
    number: Unsigned
    body: Record


@message(name="python_answer")
class Answer:
    number: Unsigned
    body: Record


async def _answer_later(agent: object, asker: int, ask: Ask, result: Coroutine[Any, Any, object]) -> None:
    native.answer(agent, asker, ask, await result)


def wrong_answer(agent: object, asker: int, question: Record, result: object) -> TypeError:
    return TypeError(f"{_responder(agent, asker, question)} returned {type(result).__name__} as the answer to ask(): expected "
                     "an instance of a class with @conclave.message")


def missing_answer(agent: object, asker: int, question: Record) -> str:
    return (f"{_responder(agent, asker, question)} returned no answer to `{question._kind}`, so ask() never returned: return a "
            "message from the handler, call self.reply(), or give ask() a timeout")


def _responder(agent: object, asker: int, question: Record) -> str:
    """The handler of a question, for error messages."""
    cls = type(agent)
    handler = _registry.handlers_of(cls).get(question._kind, hook(cls, "on_message"))
    if question._signed and not native.verify(question, asker):
        handler = hook(cls, "on_invalid")
    return place_of(handler) if handler else f"{cls.__name__}, which has no handler for it,"
