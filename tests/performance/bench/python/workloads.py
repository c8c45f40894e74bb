"""The workloads of the comparison with SimPy, as Conclave agents."""

import asyncio
import random

import conclave


@conclave.message
class Token:
    round: int
    payload: conclave.Payload


@conclave.protocol("rounds")
class Rounds(conclave.Agent):
    """each agent broadcasts 200 bytes, and starts the next round when it has heard from all others"""
    rounds: int = conclave.option(1)

    def on_start(self):
        self.heard, self.others = [0] * self.rounds, len(self.peers) - 1
        self.broadcast(Token(0, 200))

    def on_message(self, sender, token):
        number = token.round
        self.heard[number] += 1
        if self.heard[number] == self.others and number + 1 < self.rounds:
            self.broadcast(Token(number + 1, 200))


@conclave.protocol("relay")
class Relay(conclave.Agent):
    """n tokens hop from agent to agent"""
    rounds: int = conclave.option(1)

    def on_start(self):
        self.n = len(self.peers)
        self.send((self.id + 1) % self.n, Token(0, 200))

    def on_message(self, sender, token):
        number = token.round + 1
        if number < self.rounds:
            self.send((self.id + 1 + number % 7) % self.n, Token(number, 200))


@conclave.protocol("async_relay")
class AsyncRelay(conclave.Agent):
    """the same with a coroutine"""
    rounds: int = conclave.option(1)

    async def main(self):
        n = len(self.peers)
        self.send((self.id + 1) % n, Token(0, 200))
        while True:
            _, token = await self.receive()
            number = token.round + 1
            if number < self.rounds:
                self.send((self.id + 1 + number % 7) % n, Token(number, 200))


@conclave.message
class Job:
    visits_left: int


@conclave.protocol("queue")
class Queue(conclave.Agent):
    """a network of queues: each job visits random agents, which serve it for an exponential time"""
    rounds: int = conclave.option(1)

    def on_start(self):
        self.n, self.jobs = len(self.peers), []
        self.send(random.randrange(self.n), Job(self.rounds))

    def on_message(self, sender, job):
        self.jobs.append(job)
        if len(self.jobs) == 1:
            self.set_timer(0, random.expovariate(100))

    def on_timer(self, key):
        job = self.jobs.pop(0)
        if job.visits_left > 1:
            self.send(random.randrange(self.n), Job(job.visits_left - 1))
        if self.jobs:
            self.set_timer(0, random.expovariate(100))


@conclave.protocol("async_queue")
class AsyncQueue(conclave.Agent):
    """the same with a coroutine"""
    rounds: int = conclave.option(1)

    async def main(self):
        n = len(self.peers)
        self.send(random.randrange(n), Job(self.rounds))
        while True:
            _, job = await self.receive()
            await asyncio.sleep(random.expovariate(100))
            if job.visits_left > 1:
                self.send(random.randrange(n), Job(job.visits_left - 1))
