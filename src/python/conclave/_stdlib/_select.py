"""select(), poll() and `selectors` on simulated sockets. During an import, they work on real descriptors."""

import errno
import os
import select
from typing import Any, Iterable

from .._interpreter._warnings import refused
from .._loop import _threads
from .._native import native

FIRST_DESCRIPTOR = 1 << 30  # the first descriptor of simulated sockets, above all real ones
real_select, real_poll = select.select, select.poll


def _descriptor(file: Any) -> int:
    number: int = file if isinstance(file, int) else file.fileno()
    if number < 0:
        raise ValueError("expected an open socket, found a closed one")
    return number


def _is_simulated() -> bool:
    return bool(native.in_run() or _threads.can_wait())


class Poll:
    def __init__(self) -> None:
        self.wanted: dict[int, int] = {}
        self._interruption = _threads.Signal()
        self._interrupted = False

    def register(self, file: Any, events: int = select.POLLIN | select.POLLOUT) -> None:
        self.wanted[_descriptor(file)] = events

    def modify(self, file: Any, events: int) -> None:
        if _descriptor(file) not in self.wanted:
            raise OSError(errno.ENOENT, os.strerror(errno.ENOENT))
        self.register(file, events)

    def unregister(self, file: Any) -> None:
        del self.wanted[_descriptor(file)]

    def poll(self, milliseconds: float | None = None) -> list[tuple[int, int]]:
        if _is_simulated():
            return self.wait(None if milliseconds is None or milliseconds < 0 else milliseconds / 1000, reports_hangups=True)

        real = real_poll()
        for number, events in self.wanted.items():
            real.register(number, events)
        return real.poll(milliseconds)

    def wait(self, seconds: float | None, reports_hangups: bool = False) -> list[tuple[int, int]]:
        loop = _threads.agent_loop()
        if any(number < FIRST_DESCRIPTOR and not (loop and number in loop.network.sockets) for number in self.wanted):
            raise refused("files are outside the simulation: select() and poll() take only an agent's sockets and pipes")
        states = {number: loop.network.sockets.get(number) for number in self.wanted}

        def ready() -> list[tuple[int, int]]:
            return [(number, events) for number, state in states.items()
                    if number in self.wanted and (events := _events(state, self.wanted[number], reports_hangups))]

        signals = [self._interruption, *(state.changed for state in states.values() if state)]
        _threads.wait_until(lambda: self._interrupted or ready(), signals, seconds, "select()")
        self._interrupted = False
        return ready()

    def interrupt(self) -> None:
        """Ends the current wait, or else the next one."""
        self._interrupted = True
        self._interruption.notify()


def _events(state: Any, wanted: int, reports_hangups: bool) -> int:
    if state is None:
        return select.POLLNVAL
    if reports_hangups:
        return int(state.poll_events()) & (wanted | select.POLLHUP | select.POLLERR)
    return wanted & ((select.POLLIN if state.is_readable() else 0) | (select.POLLOUT if state.is_writable() else 0))


class _Select:
    """Like a built-in function, it does not become a method in a class."""

    def __call__(self, readers: Iterable[Any], writers: Iterable[Any], others: Iterable[Any], timeout: float | None = None) -> Any:
        if not _is_simulated():
            return real_select(readers, writers, others, timeout)
        if timeout is not None and timeout < 0:
            raise ValueError(f"expected a timeout of 0 or more seconds, found {timeout}")

        poll = Poll()
        groups = {event: [(_descriptor(file), file) for file in files]
                  for event, files in ((select.POLLIN, readers), (select.POLLOUT, writers), (select.POLLPRI, others))}
        for event, files in groups.items():
            for number, _ in files:
                poll.register(number, poll.wanted.get(number, 0) | event)

        ready = dict(poll.wait(timeout))
        if select.POLLNVAL in ready.values():
            raise OSError(errno.EBADF, os.strerror(errno.EBADF))
        return tuple([file for number, file in files if ready.get(number, 0) & event] for event, files in groups.items())


def install() -> None:
    """Without epoll, `selectors` and other libraries use poll()."""
    vars(select).update(select=_Select(), poll=Poll)
    vars(select).pop("epoll", None)
