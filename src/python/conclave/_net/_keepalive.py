"""TCP's keepalive (tcp(7)), which probes the peer of an idle connection."""

import math
from typing import TYPE_CHECKING, Any, Callable

from .._native import native

if TYPE_CHECKING:
    from ._socket_options import SocketOptions

_run_seconds = math.inf


def set_run_length(length_ns: int) -> None:
    """Many servers enable the keepalive of 2 hours. In a shorter run, its timer would only hide that all agents wait."""
    global _run_seconds
    _run_seconds = length_ns / 1e9


class Keepalive:
    def __init__(self, loop: Any, options: "SocketOptions", probe: Callable[[], bool], give_up: Callable[[], None]) -> None:
        """`probe` returns False if it has sent nothing, because the connection is retransmitting."""
        self._loop, self._options, self._probe, self._give_up = loop, options, probe, give_up
        self._timer: Any = None
        self._idle_since: float = native.now()
        self._unanswered = 0
        options.on_change = self._schedule
        self._schedule()

    def note_packet(self) -> None:
        self._idle_since = native.now()
        if self._unanswered:
            self._unanswered = 0
            self._schedule()

    def stop(self) -> None:
        self._options.on_change = bool
        self._cancel()

    def _cancel(self) -> None:
        if self._timer:
            self._timer.cancel()
            self._timer = None

    def _schedule(self) -> None:
        self._cancel()
        if self._options["SO_KEEPALIVE"] and self._options["TCP_KEEPIDLE"] <= _run_seconds:
            start, wait = (native.now(), "TCP_KEEPINTVL") if self._unanswered else (self._idle_since, "TCP_KEEPIDLE")
            self._timer = self._loop.call_at(start + self._options[wait], self._time_out, self._idle_since)

    def _time_out(self, idle_since: float) -> None:
        self._timer = None
        if self._unanswered >= self._options["TCP_KEEPCNT"]:
            self._give_up()
            return

        if idle_since == self._idle_since:
            if self._probe():
                self._unanswered += 1
            else:
                self._idle_since, self._unanswered = native.now(), 0
        self._schedule()
