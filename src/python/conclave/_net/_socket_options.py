"""The options of a socket, with the defaults and limits of Linux (socket(7) and tcp(7))."""

import errno
import os
import socket
import struct
from typing import Any, Callable

from .._stdlib._differences import note_difference

Option = tuple[int, int]  # the level and the number
_LEVELS = {"SO": socket.SOL_SOCKET, "TCP": socket.IPPROTO_TCP, "IP": socket.IPPROTO_IP}
_OPTIONS: dict[str, Option] = {name: (_LEVELS[prefix], number) for name, number in vars(socket).items()
                               if (prefix := name.partition("_")[0]) in _LEVELS and isinstance(number, int)}
_DEFAULTS = {"SO_KEEPALIVE": 0, "TCP_KEEPIDLE": 7200, "TCP_KEEPINTVL": 75, "TCP_KEEPCNT": 9, "SO_LINGER": 0, "SO_RCVTIMEO": 0,
             "SO_SNDTIMEO": 0, "SO_REUSEADDR": 0, "SO_REUSEPORT": 0, "SO_SNDBUF": 1 << 22, "SO_RCVBUF": 1 << 18,
             # These only tune delays that the simulation does not have.
             "TCP_NODELAY": 0, "TCP_QUICKACK": 1, "TCP_CORK": 0, "IP_TOS": 0}
_NAMES = {_OPTIONS[name]: name for name in (*reversed(_OPTIONS), *_DEFAULTS)}
_FIXED = ("SO_SNDBUF", "SO_RCVBUF")
_MAXIMA = {"TCP_KEEPIDLE": 32767, "TCP_KEEPINTVL": 32767, "TCP_KEEPCNT": 127}
_LAYOUTS = {"SO_LINGER": "ii", "SO_RCVTIMEO": "ll", "SO_SNDTIMEO": "ll"}  # any other option is one int


def _name_of(level: int, number: int) -> str:
    return _NAMES.get((level, number), f"{number} of level {level}")


class SocketOptions:
    """A socket, its copies and its connection share one instance. An accepted connection inherits its server's values."""

    def __init__(self, inherited: "SocketOptions | None" = None) -> None:
        self._values: dict[str, bytes] = dict(inherited._values) if inherited else {}
        self.on_change: Callable[[], object] = bool

    def set(self, level: int, number: int, value: Any, size: int = 0) -> None:
        name = _name_of(level, number)
        packed = struct.pack("i", value) if isinstance(value, int) else bytes(size if value is None else memoryview(value))
        is_short = name in _DEFAULTS and name != "IP_TOS" and len(packed) < struct.calcsize(_LAYOUTS.get(name, "i"))
        if is_short or (name in _MAXIMA and not 1 <= struct.unpack_from("i", packed)[0] <= _MAXIMA[name]):
            raise OSError(errno.EINVAL, os.strerror(errno.EINVAL))

        self._values[name] = packed
        if name not in _DEFAULTS or name in _FIXED:
            note_difference(f"the socket option {name} has no effect")
        elif name == "SO_LINGER" and all(self._fields(name)):
            note_difference("close() does not wait for the time of SO_LINGER")
        self.on_change()

    def get(self, level: int, number: int, size: int = 0) -> int | bytes:
        name = _name_of(level, number)
        if name not in _DEFAULTS and name not in self._values:
            note_difference(f"the socket option {name} reads as 0")
            return bytes(size) if size else 0
        return self._packed(name)[:size] if size else self[name]

    def __getitem__(self, name: str) -> int:
        return self._fields(name)[0] if name in self._values else _DEFAULTS[name]

    def timeout_seconds(self, name: str) -> float | None:
        """Takes SO_RCVTIMEO or SO_SNDTIMEO."""
        seconds, microseconds = self._fields(name) if name in self._values else (0, 0)
        return seconds + microseconds / 1e6 or None

    def has_zero_linger(self) -> bool:
        return bool(self["SO_LINGER"]) and self._fields("SO_LINGER")[1] == 0

    def _packed(self, name: str) -> bytes:
        packed = self._values[name] if name in self._values else struct.pack("i", _DEFAULTS[name])
        return packed.ljust(struct.calcsize(_LAYOUTS.get(name, "i")), b"\0")

    def _fields(self, name: str) -> tuple[int, ...]:
        return struct.unpack_from(_LAYOUTS.get(name, "i"), self._packed(name))
