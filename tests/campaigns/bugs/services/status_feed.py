"""Members number their reports. With `sequence_reset`, the reports of a restarted member are taken for duplicates."""

import asyncio
import itertools
from typing import Literal

import conclave


@conclave.message
class Status:
    life: int
    number: int
    sent_at: float


@conclave.protocol("status_feed")
class Member(conclave.Agent):
    """keeps the latest report of each other member"""
    bug: Literal["none", "sequence_reset"] = conclave.option("none", "the defect")

    def __init__(self) -> None:
        self.latest: dict[int, Status] = {}

    async def main(self) -> None:
        life = 0 if self.bug == "sequence_reset" else round(self.now * 1e9)
        for number in itertools.count(1):
            self.broadcast(Status(life, number, self.now))
            await asyncio.sleep(1)

    @conclave.on(Status)
    def status(self, sender: int, status: Status) -> None:
        last = self.latest.get(sender)
        if last is None or (status.life, status.number) > (last.life, last.number):
            self.latest[sender] = status
        else:
            assert status.sent_at <= last.sent_at, f"a new report of {self.name_of(sender)} is dropped as a duplicate"
