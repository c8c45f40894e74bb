"""The messages that wait for Agent.receive()."""

import asyncio
import collections
from typing import Any

from .._net import _origins
from . import _completions

INBOX_MAX = 1 << 20


class Inbox:
    """Like asyncio.Queue, with fewer calls for each message."""

    def __init__(self) -> None:
        self.messages: collections.deque[tuple[int, Any]] = collections.deque()
        self.origins: collections.deque[Any] = collections.deque()  # the origin of each message, if tasks are followed
        self.completions: dict[int, _completions.Completion] = {}  # under a durable layer, by the id() of an entry of `messages`
        self.readers: collections.deque[asyncio.Future[None]] = collections.deque()

    def put(self, sender: int, message: object) -> None:
        if len(self.messages) >= INBOX_MAX:
            raise RuntimeError(f"{INBOX_MAX} messages are waiting for receive(): read them, or define on_message()")

        self.messages.append((sender, message))
        if _completions.pending and (completion := _completions.take()):
            self.completions[id(self.messages[-1])] = completion
        if _origins.is_followed:
            self.origins.append(_origins.received.get())

        self._wake_reader()

    def withdraw(self, reader: "asyncio.Future[None]") -> None:
        """For a reader that is cancelled. If a message has woken it, the next reader gets that."""
        if reader in self.readers:
            self.readers.remove(reader)
        elif self.messages and not reader.cancelled():
            self._wake_reader()

    def _wake_reader(self) -> None:
        while self.readers:
            reader = self.readers.popleft()
            if not reader.done():
                reader.set_result(None)
                return
