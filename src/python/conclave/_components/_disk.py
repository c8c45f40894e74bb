"""The disk of an agent: an ordered log of records, of which a prefix is durable."""

from typing import Any, Callable, Hashable, Iterable, Protocol

from .._native import native
from ._component import SYNCED, next_number


class _Owner(Protocol):
    """The members of its agent that a disk uses."""
    _conclave_recovered_records: tuple[Any, ...]

    def on_synced(self, key: Any) -> Any: ...

    def _conclave_own_loop(self) -> Any: ...


class Disk:
    """A record is an instance of a class with @conclave.message or @conclave.event.

    The object is false if the agent's group has no `disk`. Then writes do nothing, and syncs take no time.

    A protocol with `persists=True` has it as `self.disk`, and uses it as in C++ (docs/reference/cpp-api.md).
    """

    def __init__(self, agent: _Owner) -> None:
        self._agent = agent
        self._number = 0
        self._pending: dict[int, Callable[[], Any]] = {}

    def __bool__(self) -> bool:
        return bool(native.has_disk())

    def __len__(self) -> int:
        """The number of records in the log at the beginning of this step, from the latest compaction on."""
        return int(native.disk_records())

    @property
    def recovered(self) -> tuple[Any, ...]:
        """The records that earlier incarnations left, oldest first. After a process kill the last ones may not be durable yet."""
        return self._agent._conclave_recovered_records

    @property
    def restarts(self) -> int:
        """The number of restarts from this disk. It can be positive although no record survived."""
        return int(native.disk_restarts())

    def write(self, record: object) -> None:
        """Appends a record. A power failure keeps all of it or none, and never keeps it without the earlier ones."""
        native.disk_write(record)

    def compact(self, snapshot: Iterable[object]) -> None:
        """Replaces all earlier records by these, as one atomic write."""
        native.disk_compact(list(snapshot))

    def barrier(self) -> None:
        """Starts a sync, and holds all later messages until every earlier write is durable."""
        native.disk_barrier()

    def send_unheld(self, receiver: int, message: object) -> None:
        """Sends a message that depends on no write, ahead of those that a barrier holds."""
        native.send_unheld(receiver, message)

    def emit_held(self, event: object) -> None:
        """Emits an event in order with the messages that a barrier holds."""
        native.emit_held(event)

    def start_sync(self, key: Hashable = None) -> None:
        """Starts a sync and holds nothing. on_synced(key) is called in a later step, when every earlier write is durable."""
        self._start(lambda: self._agent.on_synced(key))

    async def sync(self) -> None:
        """Returns when every earlier write is durable.

        The agent's other handlers and tasks run meanwhile, so they can see state that is not durable yet.
        """
        future = self._agent._conclave_own_loop().create_future()

        def wake() -> None:
            if not future.done():
                future.set_result(None)

        self._start(wake)
        await future

    def _start(self, done: Callable[[], Any]) -> None:
        self._number = next_number(self._number)
        self._pending[self._number] = done
        self._request(self._number)

    def _request(self, number: int) -> None:
        if not native.disk_sync(SYNCED, number):
            native.set_timer(SYNCED, number, 0)

    def _finish(self, number: int) -> Any:
        done = self._pending.pop(number, None)
        return done() if done else None

    def _resume_after_crash(self) -> None:
        """A disk finishes its syncs after a crash that kept the agent's state. Without one they are timers, which are gone."""
        if not self:
            for number in self._pending:
                self._request(number)
