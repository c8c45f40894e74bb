"""Gives stand-ins the audit events that they ask for. A run that needs none pays for no hook."""

import sys
from typing import Any, Callable

_listeners: dict[str, Callable[..., None]] = {}


def listen(event: str, listener: Callable[..., None]) -> None:
    assert event not in _listeners
    if not _listeners:
        sys.addaudithook(_dispatch)
    _listeners[event] = listener


def _dispatch(event: str, arguments: tuple[Any, ...]) -> None:
    if event in _listeners:
        _listeners[event](*arguments)
