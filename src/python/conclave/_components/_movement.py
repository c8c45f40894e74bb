"""Positions and moves of agents whose group has `places`."""

from typing import Any, Iterable

from .._declarations._records import BuiltIn
from .._native import native


class AgentMoved(BuiltIn, kind="agent_moved"):
    """The agent has set out for this place. move_to() emits it."""
    x: float
    y: float
    speed: float


class NoPosition(ValueError, AttributeError):
    """Libraries that list the members of an object skip those that raise AttributeError."""


class _Position:
    """Where the agent is now, as (x, y). Unlike a property, it lets a protocol use the name for its own attribute."""

    def __get__(self, agent: object, owner: type) -> Any:
        if agent is None:
            return self
        try:
            return native.position()
        except ValueError as error:
            raise NoPosition(*error.args) from None


class Mobile:
    """The members of an agent whose group has `places` (docs/movement.md). Its `position` is where it is now, as (x, y)."""
    position: Any = _Position()

    def move_to(self, place: Iterable[float], speed: float | None = None) -> float:
        """Sets out in a straight line, and returns the seconds until the arrival. `speed` may be below the group's."""
        return float(native.move_to(place, speed))

    def mark_task(self, name: object, place: Iterable[float], done: bool = False) -> None:
        """Shows a task on the report's map. Calls with the same name and place mean the same task."""
        native.mark_task(str(name), place, done)
