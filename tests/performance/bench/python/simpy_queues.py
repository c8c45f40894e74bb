"""simpy_queues.py queue|async_queue N ROUNDS: the network of queues of workloads.py, with SimPy's callbacks or processes.

A message is a pure delay. Prints the number of messages.
"""

import random
import sys

import simpy

WORKLOAD, N, ROUNDS = sys.argv[1], int(sys.argv[2]), int(sys.argv[3])
LATENCY_S = 0.001
environment = simpy.Environment()
messages = 0


class Queue:
    def __init__(self):
        self.jobs = []

    def on_message(self, event):
        global messages
        messages += 1
        self.jobs.append(event.value)
        if len(self.jobs) == 1:
            environment.timeout(random.expovariate(100)).callbacks.append(self.on_timer)

    def on_timer(self, event):
        visits_left = self.jobs.pop(0)
        if visits_left > 1:
            send(visits_left - 1)
        if self.jobs:
            environment.timeout(random.expovariate(100)).callbacks.append(self.on_timer)


class AsyncQueue:
    def __init__(self):
        self.jobs = simpy.Store(environment)
        environment.process(self.serve())

    def on_message(self, event):
        self.jobs.put(event.value)

    def serve(self):
        global messages
        while True:
            visits_left = yield self.jobs.get()
            messages += 1
            yield environment.timeout(random.expovariate(100))
            if visits_left > 1:
                send(visits_left - 1)


def send(visits_left):
    environment.timeout(LATENCY_S, visits_left).callbacks.append(agents[random.randrange(N)].on_message)


agents = [(Queue if WORKLOAD == "queue" else AsyncQueue)() for _ in range(N)]
for _ in range(N):
    send(ROUNDS)
environment.run()
print(messages)
