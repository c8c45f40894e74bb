"""Adapts HTTP clients. Libraries keep them in modules, which all agents share, but a connection belongs to one agent.

So each connection pool gets one state for each agent. A copy of the libraries for each agent would take seconds, and compiled
modules forbid it. The adapters depend on private attributes; if those change, the run fails with a shared connection.
"""

import functools
from typing import Any, Callable, NamedTuple

from .._interpreter import _outside
from .._interpreter._imports import after_import
from .._loop._threads import agent_loop, running_loop


class Destination(NamedTuple):
    """Replaces a connected socket in loop.create_connection(), which then connects."""
    remote: tuple[Any, ...]
    local: tuple[Any, ...] | None


class _PerLoop:
    """An attribute with one value for each event loop. `make` derives a fresh value from the one that was assigned first."""

    def __init__(self, name: str, current_loop: Callable[[], Any], make: Callable[[Any], Any]) -> None:
        self._name, self._current_loop, self._make = name, current_loop, make
        self._first = f"_conclave_first{name}"

    def _values(self, instance: Any) -> Any:
        loop = self._current_loop()
        is_creator = vars(instance).setdefault("_conclave_creator", loop) is loop
        return vars(instance) if is_creator or not hasattr(loop, "library_state") else loop.library_state.setdefault(instance, {})

    def __get__(self, instance: Any, cls: type) -> Any:
        if instance is None or self._first not in vars(instance):
            return None
        values = self._values(instance)
        if self._name not in values:
            values[self._name] = self._make(vars(instance)[self._first])
        return values[self._name]

    def __set__(self, instance: Any, value: Any) -> None:
        if value is not None:
            vars(instance).setdefault(self._first, value)
        self._values(instance)[self._name] = value


def install() -> None:
    for package in ("httpcore", "httpcore2"):
        after_import(package, _separate_httpcore_pools)
        after_import(f"{package}._utils", _patch_idle_test)
    after_import("urllib3.connectionpool", _separate_urllib3_pools)
    after_import("aiohttp", _separate_aiohttp_connectors)
    after_import("aiohappyeyeballs", _patch_happy_eyeballs)
    after_import("urllib.request", _ignore_proxies)


def _separate_httpcore_pools(module: Any) -> None:
    for cls, current_loop in ((module.ConnectionPool, agent_loop), (module.AsyncConnectionPool, running_loop)):
        for name in ("_connections", "_requests", "_pool", "_pool_lock"):  # the last two before version 1
            setattr(cls, name, _PerLoop(name, current_loop, lambda first: type(first)()))


def _separate_urllib3_pools(module: Any) -> None:
    def unconnected(first: Any) -> Any:
        slots = type(first)(first.maxsize)
        for _ in range(first.maxsize):
            slots.put(None)
        return slots
    module.HTTPConnectionPool.pool = _PerLoop("pool", agent_loop, unconnected)


def _separate_aiohttp_connectors(module: Any) -> None:
    def create(cls: Any, *arguments: Any, **options: Any) -> Any:
        connector = object.__new__(cls)
        options.pop("loop", None)
        connector._conclave_another = functools.partial(cls, *arguments, **options)
        return connector
    module.BaseConnector.__new__ = create
    module.ClientSession._connector = _PerLoop("_connector", running_loop, lambda first: first._conclave_another())
    module.ClientSession._loop = _PerLoop("_loop", running_loop, lambda first: running_loop())
    module.connector.DefaultResolver = module.ThreadedResolver  # aiodns has real sockets of its own


def _patch_happy_eyeballs(module: Any) -> None:
    """Since version 3.10, aiohttp lets this package open its sockets. An agent has only one address to try."""
    async def start_connection(addr_infos: Any, *, local_addr_infos: Any = None, **options: Any) -> Destination:
        return Destination(addr_infos[0][-1], local_addr_infos[0][-1] if local_addr_infos else None)
    module.start_connection = start_connection


def _patch_idle_test(module: Any) -> None:
    """httpx polls an idle connection's file descriptor. Without one, it would open a connection for each request."""
    poll = module.is_socket_readable
    module.is_socket_readable = lambda sock: sock.is_readable() if hasattr(sock, "is_readable") else poll(sock)


def _ignore_proxies(module: Any) -> None:
    """The proxies of the environment are outside the simulation."""
    real = module.getproxies
    module.getproxies = lambda: real() if _outside.is_allowed() else {}
