"""A dialogue like SMTP's on asyncio's streams. With `stores_again`, a retry after a lost confirmation stores a mail twice."""

import asyncio
import contextlib
from typing import Literal

import conclave


@conclave.event(phrase="stores mail {number}")
class Stored:
    number: int


@conclave.protocol("mail_drop")
class Server(conclave.Agent):
    """confirms each line"""
    bug: Literal["none", "stores_again"] = conclave.option("none", "the defect")

    def __init__(self) -> None:
        self.mails: list[int] = []

    async def main(self) -> None:
        await asyncio.start_server(self.serve, port=25)

    async def serve(self, reader: asyncio.StreamReader, writer: asyncio.StreamWriter) -> None:
        with contextlib.suppress(OSError), contextlib.closing(writer):
            async for line in reader:
                verb, argument = line.split()
                if verb == b"MAIL" and (self.bug == "stores_again" or int(argument) not in self.mails):
                    self.mails.append(int(argument))
                    self.emit(Stored(int(argument)))
                writer.write(b"OK\n")


@conclave.protocol("mail_sender")
class Sender(conclave.Agent):
    """repeats each mail until it is confirmed"""
    greeting: str = conclave.option("a", "its name")
    probes: bool = conclave.option(False, "open one more connection at the start")

    async def main(self) -> None:
        if self.probes:
            await self.say("NOOP now")

    async def on_request(self, number: int, payload_bytes: int) -> None:
        while not await self.say(f"MAIL {number}"):
            await asyncio.sleep(1)

    async def say(self, command: str) -> bool:
        with contextlib.suppress(OSError, asyncio.TimeoutError, asyncio.IncompleteReadError):
            reader, writer = await asyncio.wait_for(asyncio.open_connection("node[0]", 25), 2)
            with contextlib.closing(writer):
                for line in (f"HELLO {self.greeting}", command):
                    writer.write(f"{line}\n".encode())
                    await asyncio.wait_for(reader.readuntil(), 2)
            return True
        return False


@conclave.checker("once", traits=conclave.Traits(checks="safety"))
class Once(conclave.Checker):
    """no mail is stored twice"""

    @conclave.invariant(Server, "mails")
    def distinct(self, servers: dict[int, Server]) -> None:
        for server in servers.values():
            self.require(len(set(server.mails)) == len(server.mails), f"the mailbox holds {server.mails}")
