"""The event loop of an agent whose code may block. It runs that code on simulated threads, in the usual order."""

import contextvars
from typing import Any, Callable

from .._interpreter._warnings import remark
from .._native import PACKAGE
from .._net._origins import begun_task, received
from . import _completions, _threads
from ._event_loop import AgentLoop

_OWN_MODULES = f"{PACKAGE}."


class BlockingLoop(AgentLoop):
    may_block = True

    def __init__(self, agent: int) -> None:
        super().__init__(agent)
        self._main_thread = _threads.Thread(self, is_main=True)
        self._held: list[Any] = []  # the handles that became ready while the main thread waits
        self._idle_threads: list[_threads.Thread] = []

    def call_in_thread(self, sees_loop: bool, handler: Callable[..., Any], *arguments: Any) -> None:
        """A plain handler has a thread to itself, so the agent takes other inputs while it waits."""
        thread = self._idle_threads.pop() if self._idle_threads else _threads.Thread(self)
        variables: dict[contextvars.ContextVar[Any], object] = {}
        completion = _completions.take()

        def call() -> None:
            if sees_loop:
                _threads.show_loop(self)
            try:
                _completions.finish(self, handler(*arguments), completion)
            except Exception as error:
                self.fail(error)
            variables.update(contextvars.copy_context())
            self._idle_threads.append(thread)

        thread.run(call)
        for variable, value in variables.items():  # handlers that do not wait share the agent's context
            if variable not in (begun_task, received):
                variable.set(value)

    def _run_or_hold(self, handle: Any) -> None:
        """A coroutine that blocks holds up the loop, as in Python. This package's callbacks model the kernel, so they still run."""
        if self.is_stopped:
            return

        callback = handle._callback
        if getattr(callback, "__self__", None) is self or str(getattr(callback, "__module__", "")).startswith(_OWN_MODULES):
            handle._run()
        elif self._main_thread.stack is None:
            self._in_main_thread(handle)
        else:
            self._held.append(handle)

    def _in_main_thread(self, handle: Any) -> None:
        def call() -> None:
            _threads.show_loop(self)
            began = self.time()
            handle._run()
            if self._held and self.time() > began and not self.is_closed():
                remark("blocked_event_loop", f"a coroutine has blocked in {self._main_thread.operation}, and held up the other "
                       "tasks of its agent: use asyncio.to_thread(), or a handler without `async`")

            self._run_first(self._held)
            self._held.clear()

        self._main_thread.run(call)
