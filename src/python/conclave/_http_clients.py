"""Adapts the two places in which HTTP clients bypass asyncio and use a socket themselves."""

from typing import Any, NamedTuple

from ._imports import after_import


class Destination(NamedTuple):
    """Stands for a connected socket in loop.create_connection(), which then connects."""
    remote: tuple[Any, ...]
    local: tuple[Any, ...] | None


def install() -> None:
    after_import("aiohappyeyeballs", _patch_happy_eyeballs)
    after_import("httpcore._utils", _patch_httpcore)


def _patch_happy_eyeballs(module: Any) -> None:
    """Since version 3.10, aiohttp lets this package open its sockets. An agent has only one address to try."""
    async def start_connection(addr_infos: Any, *, local_addr_infos: Any = None, **options: Any) -> Destination:
        return Destination(addr_infos[0][-1], local_addr_infos[0][-1] if local_addr_infos else None)
    module.start_connection = start_connection


def _patch_httpcore(module: Any) -> None:
    """httpx polls an idle connection's file descriptor. Without one, it would open a connection for each request."""
    module.is_socket_readable = lambda sock: sock is None or sock.is_readable()
