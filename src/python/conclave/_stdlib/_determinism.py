"""Replaces the real clocks and sources of randomness with the simulator's."""

import gc
import importlib
import os
import sys
import time
from typing import Any, Callable

from .._interpreter._imports import after_import
from .._native import native

START_OF_RUN = 946_684_800  # 2000-01-01 00:00:00 UTC


def install() -> None:
    _patch_time()
    setattr(os, "urandom", _random_bytes)
    setattr(os, "getrandom", lambda size, flags=0: _random_bytes(size))
    after_import("random", _patch_random)
    after_import("numpy.random", _patch_numpy)
    after_import("uuid", _patch_uuid)
    after_import("uuid_utils", _patch_uuid_utils)
    after_import("datetime", _patch_datetime)
    after_import("asyncio", _patch_asyncio)


def _wall_clock() -> float:
    return float(START_OF_RUN + native.wall())


def _patch_time() -> None:
    os.environ["TZ"] = "UTC"
    time.tzset()

    for name in ("monotonic", "perf_counter", "process_time", "thread_time"):
        setattr(time, name, native.now)
        setattr(time, f"{name}_ns", native.now_ns)

    setattr(time, "time", _wall_clock)
    setattr(time, "time_ns", lambda: START_OF_RUN * 10**9 + native.wall_ns())
    setattr(time, "clock_gettime", lambda clock: time.time() if clock == time.CLOCK_REALTIME else native.now())
    setattr(time, "clock_gettime_ns", lambda clock: time.time_ns() if clock == time.CLOCK_REALTIME else native.now_ns())

    for name in ("gmtime", "localtime", "ctime"):
        setattr(time, name, _WithDefault(getattr(time, name), 0, _wall_clock))
    setattr(time, "asctime", _WithDefault(time.asctime, 0, time.localtime))
    setattr(time, "strftime", _WithDefault(time.strftime, 1, time.localtime))


class _WithDefault:
    """Supplies the last argument of a function. Like a built-in function, it does not become a method in a class."""

    def __init__(self, function: Callable[..., Any], position: int, default: Callable[[], object]) -> None:
        self.function, self.position, self.default = function, position, default

    def __call__(self, *arguments: Any) -> Any:
        if arguments[self.position:] in ((), (None,)):
            arguments = (*arguments[:self.position], self.default())
        return self.function(*arguments)


def _random_bytes(size: int) -> bytes:
    return b"".join(native.draw().to_bytes(8, "little") for _ in range(0, size, 8))[:size]


def _patch_random(module: Any) -> None:
    module._urandom = _random_bytes
    importlib.import_module("._randomness", __package__).patch_random()


def _patch_numpy(module: Any) -> None:
    importlib.import_module("random")
    importlib.import_module("._numpy_randomness", __package__).patch_numpy(module)


def _hardware_address() -> int:
    """A locally administered address for each host. The real function asks a daemon or starts a program."""
    socket = importlib.import_module("socket")
    address = socket.gethostbyname(socket.gethostname())
    return int.from_bytes(bytes([2, 0, *map(int, address.split("."))]), "big")


def _patch_uuid(module: Any) -> None:
    module.getnode = _hardware_address
    module.uuid1 = lambda *arguments, **options: module.UUID(bytes=_random_bytes(16), version=1)
    if hasattr(module, "uuid7"):  # since Python 3.14
        uuid7 = module.uuid7

        def uuid7_without_counter() -> Any:
            """The original continues the counter of its last call, which another agent may have made."""
            module._last_timestamp_v7 = None
            return uuid7()
        module.uuid7 = uuid7_without_counter
        module.uuid6 = lambda *arguments, **options: module.UUID(bytes=_random_bytes(16), version=6)


def _patch_uuid_utils(module: Any) -> None:
    """LangChain's identifiers come from this compiled package."""
    def with_version(version: int, bits: int) -> Any:
        return module.UUID(int=bits & ~(0xf << 76 | 0x3 << 62) | version << 76 | 0x2 << 62)

    def uuid7(timestamp: int | None = None, nanos: int | None = None, *, nanoseconds: int | None = None) -> Any:
        moment_ns = (nanoseconds or time.time_ns()) if timestamp is None else timestamp * 10**9 + (nanos or 0)
        return with_version(7, moment_ns // 10**6 << 80 | int.from_bytes(_random_bytes(10), "big"))
    module.uuid4, module.uuid7 = lambda: with_version(4, int.from_bytes(_random_bytes(16), "big")), uuid7


def _patch_datetime(module: Any) -> None:
    """Changes the built-in classes in place. Subclasses would break isinstance() for dates that C code creates."""
    def put(cls: type, name: str, function: Callable[..., Any]) -> None:
        gc.get_referents(vars(cls))[0][name] = classmethod(function)

    put(module.datetime, "now", lambda cls, tz=None: cls.fromtimestamp(_wall_clock(), tz))
    put(module.datetime, "utcnow", lambda cls: cls.fromtimestamp(_wall_clock()))
    put(module.date, "today", lambda cls: cls.fromtimestamp(_wall_clock()))
    getattr(sys, "_clear_internal_caches" if sys.version_info >= (3, 13) else "_clear_type_cache")()


def _patch_asyncio(module: Any) -> None:
    original = module.as_completed

    def as_completed(awaitables: Any, **options: Any) -> Any:
        """The original starts coroutines in the order of their addresses."""
        return original([module.ensure_future(each) for each in dict.fromkeys(awaitables)], **options)
    module.as_completed = as_completed
