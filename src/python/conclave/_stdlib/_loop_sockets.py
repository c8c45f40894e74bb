"""The methods of an agent's event loop that take sockets, such as add_reader() and sock_recv()."""

import contextvars
import errno
import socket
from typing import Any, Callable

from .._interpreter._warnings import refused
from .._net._connection import os_error


def _descriptor(file: Any) -> int:
    return file if isinstance(file, int) else int(file.fileno())


class _Watch:
    """Calls a function for as long as a socket is ready. To the socket it looks like a waiting thread."""

    def __init__(self, loop: Any, state: Any, is_ready: Callable[[], bool], call: Callable[[], object]) -> None:
        self._loop, self._state, self._is_ready, self._call = loop, state, is_ready, call
        self._context, self._is_due = contextvars.copy_context(), False
        state.changed.waits[self] = None
        self.wake()

    def end(self) -> None:
        del self._state.changed.waits[self]

    def wake(self) -> None:
        if not self._is_due:
            self._is_due = True
            self._loop.call_soon(_UserCallback(self._run), context=self._context)

    def _run(self) -> None:
        self._is_due = False
        if self in self._state.changed.waits and not getattr(self._state, "closed", False) and self._is_ready():
            try:
                self._call()
            finally:
                self.wake()


class _UserCallback:
    """A loop runs the callbacks of this package at once, but this one calls code that may block."""
    __module__ = ""

    def __init__(self, function: Callable[[], None]) -> None:
        self._function = function

    def __call__(self) -> None:
        self._function()


class SocketMethods:
    def __init__(self, loop: Any) -> None:
        self._loop = loop
        self._watches: dict[tuple[int, str], _Watch] = {}

    def _state(self, file: Any) -> Any:
        state = self._loop.network.sockets.get(_descriptor(file))
        if state is None:
            raise refused("files are outside the simulation: an event loop watches only its agent's open sockets and pipes")
        return state

    def _watch(self, file: Any, condition: str, call: Callable[[], object]) -> None:
        state = self._state(file)
        self._unwatch(file, condition)
        self._watches[_descriptor(file), condition] = _Watch(self._loop, state, getattr(state, condition), call)

    def _unwatch(self, file: Any, condition: str) -> bool:
        if watch := self._watches.pop((_descriptor(file), condition), None):
            watch.end()
        return watch is not None

    def add_reader(self, file: Any, callback: Callable[..., Any], *arguments: Any) -> None:
        self._watch(file, "is_readable", lambda: callback(*arguments))

    def add_writer(self, file: Any, callback: Callable[..., Any], *arguments: Any) -> None:
        self._watch(file, "is_writable", lambda: callback(*arguments))

    def remove_reader(self, file: Any) -> bool:
        return self._unwatch(file, "is_readable")

    def remove_writer(self, file: Any) -> bool:
        return self._unwatch(file, "is_writable")

    async def _when(self, sock: Any, condition: str, operation: Callable[..., Any], *arguments: Any) -> Any:
        state = self._state(sock)
        while not getattr(state, condition)():
            changed = _Change(self._loop.create_future())
            state.changed.waits[changed] = None
            try:
                await changed.future
            finally:
                del state.changed.waits[changed]
        return operation(*arguments)

    async def sock_recv(self, sock: Any, nbytes: int) -> Any:
        return await self._when(sock, "is_readable", sock.recv, nbytes)

    async def sock_recv_into(self, sock: Any, buf: Any) -> Any:
        return await self._when(sock, "is_readable", sock.recv_into, buf)

    async def sock_recvfrom(self, sock: Any, bufsize: int) -> Any:
        return await self._when(sock, "is_readable", sock.recvfrom, bufsize)

    async def sock_recvfrom_into(self, sock: Any, buf: Any, nbytes: int = 0) -> Any:
        return await self._when(sock, "is_readable", sock.recvfrom_into, buf, nbytes)

    async def sock_sendto(self, sock: Any, data: Any, address: Any) -> Any:
        return sock.sendto(data, address)

    async def sock_sendall(self, sock: Any, data: Any) -> None:
        unsent = memoryview(data).cast("B")
        while unsent:
            unsent = unsent[await self._when(sock, "is_writable", sock.send, unsent):]

    async def sock_accept(self, sock: Any) -> Any:
        accepted, address = await self._when(sock, "is_readable", sock.accept)
        accepted.setblocking(False)
        return accepted, address

    async def sock_connect(self, sock: Any, address: Any) -> None:
        if sock.type == socket.SOCK_DGRAM:
            sock.connect(address)
            return

        state = self._state(sock)
        state.connect(*address)
        await self._when(sock, "is_writable", state.raise_error)

    def release_port(self, sock: Any) -> int:
        """Closes a socket that is bound or listens, so that a server or an endpoint can take its place."""
        port: int = self._state(sock).port
        sock._real_close()  # its name and its options stay readable
        return port

    async def create_server(self, protocol_factory: Callable[[], Any], sock: Any, start_serving: bool) -> Any:
        options = self._state(sock).options
        server = await self._loop.network.create_server(protocol_factory, None, self.release_port(sock), start_serving)
        server.options = options
        return server

    async def connect_accepted_socket(self, protocol_factory: Callable[[], Any], sock: Any, **options: Any) -> tuple[Any, Any]:
        """The protocol takes the place of the socket at its transport."""
        state = self._state(sock)
        if options.get("ssl"):
            raise refused("TLS is outside the simulation")
        if not hasattr(state.transport, "hand_over") or state.transport.is_closing():
            raise state.error or os_error(errno.ENOTCONN)

        del self._loop.network.sockets[sock.detach()]
        protocol = protocol_factory()
        state.transport.hand_over(protocol, bytes(state.received))
        return state.transport, protocol


class _Change:
    def __init__(self, future: Any) -> None:
        self.future = future

    def wake(self) -> None:
        if not self.future.done():
            self.future.set_result(None)
