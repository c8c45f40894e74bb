"""A service stores each order and announces it. With `dual_write`, a crash between the two steps loses the announcement."""

import asyncio
import contextlib
from typing import Any, Literal

import conclave


@conclave.message
class Store:
    order: int


@conclave.message
class Pending:
    pass


@conclave.message
class Orders:
    orders: list[int]


@conclave.message
class Announce:
    order: int


@conclave.protocol("order_table")
class Table(conclave.Agent):
    """stores orders"""

    def __init__(self) -> None:
        self.orders: set[int] = set()

    @conclave.on(Store)
    def store(self, sender: int, message: Store) -> Orders:
        self.orders.add(message.order)
        return Orders([])

    @conclave.on(Pending)
    def pending(self, sender: int, message: Pending) -> Orders:
        return Orders(sorted(self.orders))


@conclave.protocol("order_bus")
class Bus(conclave.Agent):
    """receives announcements"""

    def __init__(self) -> None:
        self.announced: set[int] = set()

    @conclave.on(Announce)
    def announce(self, sender: int, message: Announce) -> Orders:
        self.announced.add(message.order)
        return Orders([])


@conclave.protocol("outbox", traits=conclave.Traits(loses_memory=True))
class Service(conclave.Agent):
    """announces what it finds in the table"""
    bug: Literal["none", "dual_write"] = conclave.option("none", "the defect")

    async def call(self, group: str, message: object) -> Any:
        while True:
            with contextlib.suppress(asyncio.TimeoutError):
                return await self.ask(self.group(group)[0], message, timeout=1)

    async def on_request(self, number: int, payload_bytes: int) -> None:
        await self.call("table", Store(number))
        if self.bug == "dual_write":
            await self.call("bus", Announce(number))

    async def main(self) -> None:
        announced: set[int] = set()
        while self.bug == "none":
            for order in sorted(set((await self.call("table", Pending())).orders) - announced):
                await self.call("bus", Announce(order))
                announced.add(order)
            await asyncio.sleep(2)


@conclave.checker("all_announced")
class AllAnnounced(conclave.Checker):
    """each stored order is announced"""

    @conclave.invariant(Table, "orders")
    def tables(self, states: dict[int, Any]) -> None:
        self.table, = states.values()

    @conclave.invariant(Bus, "announced")
    def buses(self, states: dict[int, Any]) -> None:
        self.bus, = states.values()

    def conclude(self) -> None:
        self.require(self.table.orders <= self.bus.announced, f"{sorted(self.table.orders - self.bus.announced)} not announced")
