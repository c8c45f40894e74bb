"""The resolver of the module `socket`. It knows only the agents, and asks no real one."""

import functools
import re
import socket
from typing import Any, Callable

from .._interpreter import _outside
from .._interpreter._warnings import note, remark
from .._native import native
from .._net._addresses import LOCAL_HOSTS, address_of, agent_at, host_name_of, member_for

SIMILARITY_LEAST = 0.8  # One wrong letter in five.


def resolve(host: Any, asker: int | None) -> int:
    """Raises socket.gaierror."""
    name = host.decode() if isinstance(host, bytes) else host
    agent = asker if name in LOCAL_HOSTS else agent_at(name)
    if agent is None and asker is not None:
        agent = member_for(name, asker)
    if agent is not None:
        return agent

    text = (f"{name!r} is outside the simulation: expected the name of a group, or the name or the address of an agent, such as "
            f"{host_name_of(0)!r} or {address_of(0)!r}")
    if meant := _misspelt_group(str(name)):  # a client's retries hide the error
        note("unknown_host", f"the host {text}; did you mean the group {meant!r}?")
    else:
        remark("unknown_host", f"the host {text}")
    raise socket.gaierror(socket.EAI_NONAME, text)


def _misspelt_group(host: str) -> str | None:
    """A rank beyond a group is no misspelling, because a program can count its peers in that way."""
    import difflib

    group, groups = re.sub(r"-\d+$|\[\d+\]$", "", host), native.group_names()
    if group in groups:
        return None
    return next(iter(difflib.get_close_matches(group, groups, 1, cutoff=SIMILARITY_LEAST)), None)


def address_info(address: str, port: int, socket_type: int) -> list[tuple[Any, ...]]:
    return [(socket.AF_INET, each, protocol, "", (address, port))
            for each, protocol in ((socket.SOCK_STREAM, socket.IPPROTO_TCP), (socket.SOCK_DGRAM, socket.IPPROTO_UDP))
            if socket_type in (0, each)]


def gethostbyname_ex(host: Any) -> tuple[str, list[str], list[str]]:
    asker = native.running_agent()
    if asker is None and host in LOCAL_HOSTS:
        return "localhost", [], ["127.0.0.1"]
    if not native.in_run():
        raise socket.gaierror(socket.EAI_NONAME, _outside.refusal(f"a look-up of {host!r}"))
    agent = resolve(host, asker)
    return host_name_of(agent), [], [address_of(agent)]


def gethostname() -> str:
    return gethostbyname_ex(None)[0]


def gethostbyname(host: Any) -> str:
    return gethostbyname_ex(host)[2][0]


def gethostbyaddr(host: Any) -> tuple[str, list[str], list[str]]:
    try:
        return gethostbyname_ex(host)
    except socket.gaierror as error:
        raise socket.herror(1, error.strerror) from None


def getnameinfo(address: tuple[Any, ...], flags: int) -> tuple[str, str]:
    return address[0] if flags & socket.NI_NUMERICHOST else gethostbyname_ex(address[0])[0], str(address[1])


def getaddrinfo(host: Any, port: Any, family: int = 0, type: int = 0, proto: int = 0, flags: int = 0) -> list[tuple[Any, ...]]:
    named = isinstance(port, str) and port and not port.isdigit()
    return address_info(gethostbyname(host), socket.getservbyname(port) if named else int(port or 0), type)


def _replace(simulated: Callable[..., Any]) -> None:
    real = getattr(socket, simulated.__name__)

    @functools.wraps(simulated)
    def chosen(*arguments: Any, **options: Any) -> Any:
        function = real if _outside.is_allowed() else simulated
        return function(*arguments, **options)

    setattr(socket, simulated.__name__, chosen)


def install() -> None:
    functions: list[Any] = [gethostname, gethostbyname, gethostbyname_ex, gethostbyaddr, getnameinfo, getaddrinfo]
    for function in functions:
        _replace(function)
