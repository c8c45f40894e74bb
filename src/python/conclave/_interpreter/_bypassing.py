"""Refuses the first socket of the libraries that are known to bypass the simulation.

This needs no help from the kernel, covers all Python code, and fails in the line that causes it, although a library may connect
later on a thread of its own.
"""

import functools
from typing import Any, Callable, NamedTuple

from . import _outside
from ._guards import _in_simulation
from ._imports import after_import
from ._warnings import violation


class _Entrances(NamedTuple):
    library: str
    module: str
    names: list[str]  # each is a function, or a class with a method


_GRPC_CALLS = [f"{request}{reply}MultiCallable" for request in ("Unary", "Stream") for reply in ("Unary", "Stream")]
_ENTRANCES = [
    _Entrances("ZeroMQ", "zmq.sugar.socket", ["Socket.connect", "Socket.bind"]),
    _Entrances("gRPC", "grpc._channel", [f"_{cls}.{name}" for cls in _GRPC_CALLS for name in ("__call__", "with_call", "future")]),
    _Entrances("gRPC", "grpc.aio._channel", [f"{cls}.__call__" for cls in _GRPC_CALLS]),
    _Entrances("gRPC", "grpc._server", ["_Server.add_insecure_port", "_Server.add_secure_port"]),
    _Entrances("gRPC", "grpc.aio._server", ["Server.add_insecure_port", "Server.add_secure_port"]),
    _Entrances("psycopg2", "psycopg2", ["connect"]),
    _Entrances("Psycopg", "psycopg.connection", ["Connection.connect"]),
    _Entrances("Psycopg", "psycopg.connection_async", ["AsyncConnection.connect"]),
    _Entrances("mysqlclient", "MySQLdb.connections", ["Connection.__init__"]),
    _Entrances("pyodbc", "pyodbc", ["connect"]),
    _Entrances("librdkafka", "confluent_kafka.cimpl", ["Producer.__init__", "Consumer.__init__", "_AdminClientImpl.__init__"]),
    _Entrances("libcurl", "pycurl", ["Curl.perform", "Curl.perform_rb", "Curl.perform_rs", "CurlMulti.add_handle"]),
    _Entrances("libcurl", "curl_cffi", ["Curl.perform", "AsyncCurl.add_handle"]),
    _Entrances("Ray", "ray", ["init"]),
    _Entrances("NNG", "pynng", ["Socket.dial", "Socket.listen"]),
    _Entrances("Granian", "granian", ["Granian.serve"]),
    _Entrances("libmemcached", "pylibmc.client", ["Client.__init__"]),
]


def install() -> None:
    for entrances in _ENTRANCES:
        after_import(entrances.module, functools.partial(_guard_module, entrances))


def _guard_module(entrances: _Entrances, module: Any) -> None:
    """A version of the library can lack some of the names."""
    for full_name in entrances.names:
        class_name, _, name = full_name.rpartition(".")
        owner: Any = getattr(module, class_name, None) if class_name else module
        if not (owner and hasattr(owner, name)):
            continue

        guarded: Any
        if isinstance(method := vars(owner).get(name), classmethod):
            guarded = classmethod(_guarded(entrances.library, method.__func__))
        else:
            guarded = _guarded(entrances.library, getattr(owner, name))

        try:
            setattr(owner, name, guarded)
        except TypeError:  # a compiled class cannot be changed
            setattr(module, class_name, type(class_name, (owner,), {name: guarded, "__module__": owner.__module__}))


def _guarded(library: str, original: Callable[..., Any]) -> Callable[..., Any]:
    @functools.wraps(original)
    def call(*arguments: Any, **options: Any) -> Any:
        stays_in_process = any(isinstance(each, str) and each.startswith("inproc://") for each in arguments)
        if not stays_in_process:
            _require_real_sockets(library)
        return original(*arguments, **options)
    return call


def _require_real_sockets(library: str) -> None:
    if _in_simulation():
        raise violation(f"{library} would use a real socket, because its compiled code bypasses the simulation: use a library "
                        "whose sockets are Python's")
    _outside.require_access(f"a socket of {library}")
