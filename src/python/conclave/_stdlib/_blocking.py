"""Connects the blocking parts of the standard library to the simulation. A run imports only the parts that it uses."""

import errno
import functools
import importlib
import os
import sys
import time
from typing import Any

from .._interpreter._imports import after_import
from .._loop import _threads
from .._native import native


def install() -> None:
    real_sleep = time.sleep
    setattr(time, "sleep", lambda seconds: (_threads.sleep if native.in_run() or _threads.can_wait() else real_sleep)(seconds))
    after_import("threading", lambda module: _own("_threading").install())
    after_import("queue", lambda module: setattr(module, "SimpleQueue", module._PySimpleQueue))
    after_import("concurrent.futures.thread", lambda module: _own("_executors").patch_thread_pool(module.ThreadPoolExecutor))
    after_import("multiprocessing.pool", lambda module: _own("_executors").patch_multiprocessing_pool(module))
    after_import("select", lambda module: _own("_select").install())
    after_import("selectors", _patch_selectors)
    after_import("socket", _patch_socket)
    after_import("platform", lambda module: setattr(module, "node", lambda: importlib.import_module("socket").gethostname()))
    after_import("asyncio", _patch_asyncio)


def _own(name: str) -> Any:
    return importlib.import_module(f".{name}", __package__)


def _patch_selectors(module: Any) -> None:
    """The interpreter may have imported it before `select` was patched."""
    module.PollSelector._selector_cls, module.SelectSelector._select = module.select.poll, module.select.select
    module.DefaultSelector = module.PollSelector


def _patch_socket(module: Any) -> None:
    def create(cls: Any, family: int = -1, type: int = -1, proto: int = -1, fileno: int | None = None, *more: Any,
               **options: Any) -> Any:
        """The guards refuse any socket that stays a real one."""
        if cls is not real or fileno is not None or not (native.in_run() and _threads.agent_loop()):
            return module.SocketType.__new__(cls)
        if family == module.AF_INET6:
            raise OSError(errno.EAFNOSUPPORT, os.strerror(errno.EAFNOSUPPORT))
        kind = module.SOCK_STREAM if type == -1 else type & ~(module.SOCK_NONBLOCK | module.SOCK_CLOEXEC)
        simulated = family in (-1, module.AF_INET) and kind in (module.SOCK_STREAM, module.SOCK_DGRAM)
        return module.SocketType.__new__(_own("_sockets").SimulatedSocket if simulated else cls)
    real = module.socket
    real.__new__ = create
    _own("_host_names").install()


def _patch_asyncio(module: Any) -> None:
    policy = type(getattr(module.events, "_get_event_loop_policy" if sys.version_info >= (3, 14) else "get_event_loop_policy")())
    policy._loop_factory = staticmethod(lambda: _own("_private_loop").PrivateLoop())
    get_event_loop, run = policy.get_event_loop, module.run

    def loop_of_thread(self: Any) -> Any:
        """Code that was written for the main thread expects a loop to be created for it."""
        if _threads.current and self._local._loop is None:
            self.set_event_loop(self.new_event_loop())
        return get_event_loop(self)

    @functools.wraps(run)
    def run_beside_agent(*arguments: Any, **options: Any) -> Any:
        """A plain handler can see its agent's loop, although it is no task of it."""
        thread = _threads.current
        if not thread or thread.is_main or _threads.running_loop() is not thread.loop:
            return run(*arguments, **options)
        hidden = _threads.hide_loop()
        try:
            return run(*arguments, **options)
        finally:
            _threads.show_loop(*hidden)
    policy.get_event_loop, module.run = loop_of_thread, run_beside_agent
