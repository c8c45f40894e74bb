"""Placeholders such as `{rank}` and `{peers:80}` in the arguments and the environment of an application."""

import re
from typing import Iterable

from .._native import native
from .._net._addresses import host_name_of

_PLACEHOLDER = re.compile(r"\{(\{)?(\*)?([a-z_]+(?:\.[\w-]+)?)(?::(\d+))?\}(?(1)\})")
_NAMES = ("rank", "count", "host", "hosts", "peers", "hosts.GROUP")


def expand(texts: Iterable[str], agent: int, group: range, may_split: bool) -> list[str]:
    """With `may_split`, a text such as `{*peers}` becomes one text for each host. Raises ValueError."""
    def replacement(found: re.Match[str]) -> str:
        if found[1]:
            return found[0][1:-1]
        if found[2]:
            raise ValueError(f"`{found[0]}` stands for several arguments, so it must be a whole entry of `arguments`")
        return ",".join(_values(found, agent, group))

    expanded = []
    for text in texts:
        whole = _PLACEHOLDER.fullmatch(text)
        splits = may_split and whole and whole[2] and not whole[1]
        expanded += _values(whole, agent, group) if whole and splits else [_PLACEHOLDER.sub(replacement, text)]
    return expanded


def _values(found: re.Match[str], agent: int, group: range) -> list[str]:
    name, port = found[3], found[4]
    if name in ("rank", "count"):
        if port:
            raise ValueError(f"`{found[0]}` is a number, so it cannot have a port")
        return [str(group.index(agent) if name == "rank" else len(group))]

    members: Iterable[int]
    if name.startswith("hosts."):
        members = native.group(name.removeprefix("hosts."))
    elif name in _NAMES:
        members = [each for each in group if name == "hosts" or (each == agent) == (name == "host")]
    else:
        import difflib
        nearest = difflib.get_close_matches(name, _NAMES, 1)
        advice = f"did you mean `{{{nearest[0]}}}`?" if nearest else f"expected one of {', '.join(_NAMES)}."
        raise ValueError(f"unknown placeholder `{found[0]}`; {advice} Write `{{{found[0]}}}` for the text itself")
    return [host_name_of(each) + (f":{port}" if port else "") for each in members]
