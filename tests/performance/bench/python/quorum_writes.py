"""Quorum writes and heartbeats with coroutines. simpy_quorum_writes.py has the same model."""

import asyncio

import conclave


@conclave.message
class Put:
    key: int


@conclave.message
class Done:
    key: int


@conclave.message
class Beat:
    count: int


@conclave.protocol("quorum_writes")
class QuorumWrites(conclave.Agent):
    """each write goes to three random peers; a heartbeat every second"""

    def __init__(self):
        self.heard = {}

    async def main(self):
        for count in range(10**9):
            await asyncio.sleep(1)
            self.send(self.random.choice(self.peers), Beat(count))

    @conclave.on(Beat)
    def beat(self, sender, beat):
        self.heard[sender] = beat.count

    async def on_request(self, number, payload_bytes):
        self.emit(conclave.WorkUnitStarted(kind="writes", number=number, request=number))
        answers = await asyncio.gather(*(self.ask(peer, Put(number), timeout=0.5) for peer in self.random.sample(self.peers, 3)),
                                       return_exceptions=True)
        self.emit(conclave.WorkUnitEnded(kind="writes", number=number, failed=sum(isinstance(each, Done) for each in answers) < 2))

    @conclave.on(Put)
    def put(self, sender, put):
        return Done(put.key)
