"""Two-phase commit over replicated shards. Each shard's log records its prepare and its decision."""
import asyncio

import conclave
from conclave.consensus import Client, CommandSubmitted, Executed

SHARDS = ("accounts", "orders", "stock")


@conclave.message
class Command:
    transaction: int
    action: str  # prepare, commit or abort


@conclave.protocol("coordinator")
class Coordinator(Client):
    """commits each transaction on all shards, or aborts it if a shard does not prepare in time"""
    patience: conclave.Duration = conclave.option(0.5, "time after which a transaction is aborted")
    hasty: bool = conclave.option(False, "a bug: the time limit also covers the commit phase")

    async def on_request(self, number: int, payload_bytes: int) -> None:
        self.emit(conclave.WorkUnitStarted(kind="transactions", number=number, request=number))
        try:
            await asyncio.wait_for(self.log(number, "prepare"), self.patience)
            await asyncio.wait_for(self.log(number, "commit"), self.patience if self.hasty else None)
        except asyncio.TimeoutError:
            await self.log(number, "abort")
        self.emit(conclave.WorkUnitEnded(kind="transactions", number=number))

    async def log(self, transaction: int, action: str) -> None:
        await asyncio.gather(*(self.submit(shard, Command(transaction, action)) for shard in SHARDS))


@conclave.checker("atomicity", traits=conclave.Traits(checks="safety"))
class Atomicity(conclave.Checker):
    """a transaction commits only after all shards have prepared, and no shard then aborts it"""

    def __init__(self) -> None:
        self.commands: dict[tuple[int, int], CommandSubmitted] = {}
        self.prepared: dict[int, set[int]] = {}
        self.decisions: dict[int, tuple[str, tuple[int, int, int]]] = {}

    @conclave.on(CommandSubmitted)
    def submitted(self, client: int, event: CommandSubmitted) -> None:
        self.commands[client, event.request] = event

    @conclave.on(Executed)
    def executed(self, replica: int, event: Executed) -> None:
        submitted = self.commands[event.client, event.request]
        shard, command = submitted.group_first, submitted.command
        prepared = self.prepared.setdefault(command.transaction, set())
        if command.action == "prepare":
            prepared.add(shard)
            return
        self.require(command.action == "abort" or len(prepared) == len(SHARDS), "commits before all shards have prepared")
        first, place = self.decisions.setdefault(command.transaction, (command.action, self.event))
        self.require(command.action == first, f"executes {command.action} of {command.transaction} after {first}", place)
