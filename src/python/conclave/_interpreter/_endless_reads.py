"""Ends a loop that overlooks the end of a stream. Such a read never waits, so the step would never return."""

from typing import Any

from .._native import native
from ._imports import after_import
from ._warnings import Unobserved, lost_exceptions

READS_MAX = 10_000  # at one instant


class EndlessLoop(BaseException):
    """Loops that retry after an Exception do not catch it."""


class ReadsAtEnd:
    """Counts the reads at the end of one stream."""

    time_ns = count = 0

    def note(self) -> None:
        if not native.in_run():
            return

        now = native.true_ns()
        self.time_ns, self.count = now, self.count + 1 if now - self.time_ns <= 1 else 1
        if self.count < READS_MAX:
            return

        error = EndlessLoop(f"a stream that has ended was read {READS_MAX:,} times while no time passed: leave the loop when a "
                            "read returns no bytes")
        if self.count == READS_MAX:  # it fails the run even if the code catches it
            lost_exceptions.append(Unobserved(native.running_agent(), now, error))
        raise error


class _EndFlag(ReadsAtEnd):
    """Takes the place of True in StreamReader._eof, which each kind of read tests. Reads before the end thus cost nothing."""

    def __init__(self, unread: bytearray) -> None:
        self.unread = unread

    def __bool__(self) -> bool:
        if not self.unread:
            self.note()
        return True


def _watch_readers(asyncio: Any) -> None:
    original = asyncio.StreamReader.feed_eof

    def feed_eof(reader: Any) -> None:
        original(reader)
        reader._eof = _EndFlag(reader._buffer)
    asyncio.StreamReader.feed_eof = feed_eof


def install() -> None:
    after_import("asyncio", _watch_readers)
