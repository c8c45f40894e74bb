"""Long lists, dicts and sets of immutable parts, whose versions are kept without a copy for each.

Agents run ahead of checkers, so many copies would exist at once, and making one touches every entry. A log holds one copy and the
parts that were added since. It lasts for as long as the container only grows or, if that is a dict, gets new values for its keys.
The simulator finds those parts by comparing the container with an image of its memory (container_images.cpp).
"""

import collections
import operator
import sys
from typing import Any, Callable, Sequence

from .._native import native

LOGGED_TYPES = frozenset({list, dict, set, collections.defaultdict, collections.Counter})
LOG_LENGTH_MIN = 64  # a shorter container is copied
SHOWN_COPIES_MAX = 4  # the most copies of one log that are kept for reuse
PARTS_PER_ENTRY_MAX = 8  # beyond this ratio a new log begins, so that overwritten values do not stay in memory


class _Shown:
    """A copy that a checker has got."""
    __slots__ = ("copy", "end", "image")

    def __init__(self, copy: Any, end: int, image: object) -> None:
        self.copy, self.image = copy, image
        self.end = end  # the number of the log's parts that the copy has


def _references(shown: _Shown) -> int:
    return sys.getrefcount(shown.copy)


_UNSHARED = _references(_Shown([], 0, None))


def _add(container: Any, parts: Sequence[Any]) -> None:
    if type(container) is list:
        container.extend(parts)
    elif type(container) is set:
        container.update(parts)
    elif len(parts) == 2:
        container[parts[0]] = parts[1]
    else:
        dict.update(container, zip(parts[::2], parts[1::2]))


class _Log:
    def __init__(self, container: Any) -> None:
        self.base = container.copy()
        self.parts: list[Any] = []  # elements, or keys and values in turn
        self.replaced: dict[int, Any] = {}  # the value that a key had before, by the key's position in `parts`
        self._shown: list[_Shown] = []

    def copy_until(self, end: int) -> Any:
        """Brings an earlier copy up to date if nobody holds that any more, and if the checker has not changed it."""
        for shown in self._shown:
            if shown.end <= end and _references(shown) == _UNSHARED:
                parts = self.parts[shown.end:end]
                _add(shown.copy, parts)
                shown.end = end
                added, replaced = native.follow_container(shown.copy, shown.image)
                if replaced is not None and len(added) == len(parts) and (
                        all(map(operator.is_, added, parts)) or type(self.base) is set and {*map(id, added)} == {*map(id, parts)}):
                    return shown.copy
                self._shown = [each for each in self._shown if each is not shown]
                break

        shown = _Shown(self.base.copy(), end, native.new_image())
        _add(shown.copy, self.parts[:end])
        native.follow_container(shown.copy, shown.image)
        self._shown = [*self._shown[1 - SHOWN_COPIES_MAX:], shown]
        return shown.copy


class LogVersion:
    """Represents a copy of the container as it was at one time."""
    __slots__ = ("log", "end", "length")

    def __init__(self, log: _Log, length: int) -> None:
        self.log, self.end, self.length = log, len(log.parts), length

    def overwritten_since(self, earlier: "LogVersion") -> list[tuple[Any, Any]]:
        """Pairs of a present and an earlier value. Requires an earlier version of the same log with the same length."""
        parts, pairs = self.log.parts, dict[int, tuple[Any, Any]]()
        for position in range(earlier.end, self.end, 2):
            key = id(parts[position])
            pairs[key] = parts[position + 1], pairs[key][1] if key in pairs else self.log.replaced[position]
        return list(pairs.values())


def resolved(taken: Any) -> Any:
    """The copy that one of the results of Snapshots.take() stands for."""
    return taken.log.copy_until(taken.end) if type(taken) is LogVersion else taken


class LogKeeper:
    """Follows one container. Its latest log holds all parts to which its image points."""

    def __init__(self, container: Any) -> None:
        self.container = container
        self._image = native.new_image()
        self._latest: LogVersion | None = None

    def version(self, are_immutable: Callable[[Sequence[Any]], bool]) -> LogVersion | None:
        """The same object as before if nothing has changed. After None, for a mutable part, the keeper must not be used again."""
        container, latest = self.container, self._latest
        added, replaced = native.follow_container(container, self._image)
        if not added and replaced is not None:
            return latest
        if not are_immutable(added):
            return None

        length = len(container)
        if latest is None or replaced is None or latest.end > PARTS_PER_ENTRY_MAX * length:
            log = _Log(container)
        else:
            log = latest.log
            if replaced:
                log.replaced.update(zip(range(latest.end, latest.end + len(added), 2), replaced))
            log.parts += added

        self._latest = LogVersion(log, length)
        return self._latest
