"""Counters by which a user names the situations that a run or a search should reach."""

import collections

declared: list[str] = []  # the names that the modules being executed have declared
counts: collections.Counter[str] = collections.Counter()  # in the current execution


class Counter:
    """Counts a situation that a run should reach. Create `conclave.Counter("name")` at the top of a file.

    It has no effect on a run. Searches report in how many executions it has counted, and a count of zero gets a note.
    """

    def __init__(self, name: str) -> None:
        if not isinstance(name, str) or not name:
            raise TypeError(f'expected the name of the counter, as in Counter("stale read"); found {name!r}')
        self.name = name
        if name not in declared:
            declared.append(name)
        counts[name] += 0

    def add(self, condition: object = True) -> None:
        """Counts one occurrence, if the condition holds."""
        counts[self.name] += bool(condition)
