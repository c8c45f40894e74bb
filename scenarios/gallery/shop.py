"""A shop sends its customers' orders to a warehouse. The scenario's `messages` decide which orders wait for each other."""

import conclave

CUSTOMERS = ["Ada", "Bo", "Cy", "Di", "Ed", "Flo", "Gus", "Hal"]
# The layers make all promises about these messages.
NO_PROMISES = conclave.Traits(promises=[])


@conclave.message(name="order")
class Order:
    customer: str
    number: int


@conclave.protocol("shop", traits=NO_PROMISES)
class Shop(conclave.Agent):
    """sends an order for each of its customers in turn"""

    def on_request(self, number: int, payload_bytes: int) -> None:
        self.send(self.group("warehouse")[0], Order(CUSTOMERS[number % len(CUSTOMERS)], number))


@conclave.protocol("warehouse", traits=NO_PROMISES)
class Warehouse(conclave.Agent):
    """asserts that the orders of each customer arrive in sequence"""

    def on_start(self) -> None:
        self.latest: dict[str, int] = {}

    @conclave.on(Order)
    def on_order(self, sender: int, order: Order) -> None:
        assert order.number > self.latest.get(order.customer, 0)
        self.latest[order.customer] = order.number
