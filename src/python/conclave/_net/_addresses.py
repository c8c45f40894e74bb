"""Each agent has an IPv4 address. Agent 0 has 10.0.0.1, and the others follow it."""

import contextlib
import re

from .._native import native

FIRST_ADDRESS = 10 << 24 | 1
LOCAL_HOSTS = (None, "", "0.0.0.0", "::", "localhost", "127.0.0.1", "::1")


def address_of(agent: int) -> str:
    return ".".join(map(str, (FIRST_ADDRESS + agent).to_bytes(4, "big")))


def host_name_of(agent: int) -> str:
    """Returns a name such as `replica-3`, because a URL cannot hold the brackets."""
    return str(native.name(agent)).replace("[", "-").removesuffix("]")


def member_for(group: str, asker: int) -> int | None:
    """The members of the asker's group take those of this group in turn."""
    with contextlib.suppress(ValueError, TypeError):
        members = native.group(group)
        return int(members[int(host_name_of(asker).rpartition("-")[2]) % len(members)])
    return None


def agent_at(host: str) -> int | None:
    """The host is an address, or a name such as `replica[3]` or `replica-3`."""
    with contextlib.suppress(ValueError, IndexError, TypeError):
        if named := re.fullmatch(r"(.+)\[(\d+)\]", host) or re.fullmatch(r"(.+)-(\d+)", host):
            return int(native.group(named[1])[int(named[2])])
        agent = int.from_bytes(bytes(map(int, host.split("."))), "big") - FIRST_ADDRESS
        if native.name(agent) and address_of(agent) == host:
            return agent
    return None
