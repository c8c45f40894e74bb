"""Tells a durable layer when the handler of a message has returned (words/delivery/handler_events.hpp)."""

import types
from typing import Any, Callable

from .._interpreter._warnings import remark
from .._native import native


class Completion:
    def __init__(self, loop: Any, number: int) -> None:
        self._loop, self._number = loop, number

    def report(self, *ignored: object) -> None:
        if self._loop.can_act():
            native.handler_returned(self._number)


pending: Completion | None = None  # of the message that is being delivered


def take() -> Completion | None:
    """For code that finishes the message later, and must then report that."""
    global pending
    taken, pending = pending, None
    return taken


def finish(loop: Any, result: object, completion: Completion | None) -> None:
    """Takes the result of a handler. A coroutine becomes a task, whose end completes the message."""
    task = loop.start_handler(result) if isinstance(result, types.CoroutineType) else None
    if completion and task:
        task.add_done_callback(completion.report)
    elif completion:
        completion.report()


def call_durably(number: int, is_repeated: bool, handler: Callable[..., Any], agent: Any, sender: int, message: object) -> None:
    global pending
    if is_repeated:
        remark("repeated_handler", f"a stop has ended a waiting handler of {type(agent).__name__}, so the durable layer has run it "
               "again from its beginning: it repeats any message that it had already sent")
    pending = Completion(agent._conclave_loop, number)
    try:
        result = handler(agent, sender, message)
    finally:
        completion = take()
    finish(agent._conclave_loop, result, completion)
