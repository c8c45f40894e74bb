"""A replicated register. Each replica multicasts its writes to all, and applies them only when they are delivered."""

import conclave


@conclave.message(name="write")
class Write:
    number: int
    value: int


@conclave.event(phrase="applies {value} as write {position}")
class Applied:
    position: int
    value: int


@conclave.protocol("register", traits=conclave.Traits(serves="writes", promises=["progress"], idle_when_silent=True))
class Register(conclave.Agent):
    """applies the writes of its group in the order of their delivery"""

    def __init__(self) -> None:
        self.value = 0
        self.writes = 0

    def on_request(self, number: int, payload_bytes: int) -> None:
        self.emit(conclave.WorkUnitStarted(kind="writes", number=number, request=number))
        # `peers` includes this replica, which gets its own write at its place in the total order.
        self.multicast(self.peers, Write(number, 1000 * self.id + number))

    @conclave.on(Write)
    def apply(self, author: int, write: Write) -> None:
        self.value = write.value
        self.writes += 1
        self.emit(Applied(self.writes, self.value))
        if author == self.id:
            self.emit(conclave.WorkUnitEnded(kind="writes", number=write.number))


@conclave.checker("same_values")
class SameValues(conclave.Checker):
    """all replicas hold the same value after the same number of writes"""

    def __init__(self) -> None:
        self.values: dict[int, int] = {}

    @conclave.on(Applied)
    def applied(self, agent: int, event: Applied) -> None:
        first = self.values.setdefault(event.position, event.value)
        self.require(event.value == first, f"write {event.position} is {event.value} at {self.name_of(agent)}, not {first}")
