"""simpy_workloads.py rounds|relay N ROUNDS: the workloads of workloads.py with SimPy callbacks, its fastest style.

A message is a pure delay, without link queues, encoding or a fingerprint. Prints the number of messages.
"""

import sys

import simpy

WORKLOAD, N, ROUNDS = sys.argv[1], int(sys.argv[2]), int(sys.argv[3])
LATENCY_NS, TRANSMISSION_NS = 1_000_000, 1728
environment = simpy.Environment()


def send(receiver, number, delay):
    environment.timeout(delay, number).callbacks.append(agents[receiver].on_message)


class Rounds:
    def __init__(self, own):
        self.id, self.heard = own, [0] * ROUNDS

    def say(self, number):
        for rank in range(1, N):
            send((self.id + rank) % N, number, LATENCY_NS + TRANSMISSION_NS * rank)

    def on_message(self, event):
        number = event.value
        self.heard[number] += 1
        if self.heard[number] == N - 1 and number + 1 < ROUNDS:
            self.say(number + 1)


class Relay:
    def __init__(self, own):
        self.id = own

    def say(self, number):
        send((self.id + 1) % N, number, LATENCY_NS + TRANSMISSION_NS)

    def on_message(self, event):
        number = event.value + 1
        if number < ROUNDS:
            send((self.id + 1 + number % 7) % N, number, LATENCY_NS + TRANSMISSION_NS)


agents = [(Rounds if WORKLOAD == "rounds" else Relay)(own) for own in range(N)]
for agent in agents:
    agent.say(0)
environment.run()
print(next(environment._eid))  # the number of scheduled events
