"""The model of quorum_writes.py with SimPy's processes, but without link queues and the crash. Prints one JSON object."""

import json
import random

import simpy

PEERS, WRITES_EACH, LOSS, PATH_SECONDS, TIMEOUT_SECONDS = range(1000), 10, 0.01, 0.01, 0.5

environment = simpy.Environment()
heard, latencies, messages = [{} for _ in PEERS], [], 0


def hop():
    global messages
    messages += 1
    return environment.event() if random.random() < LOSS else environment.timeout(PATH_SECONDS)


def exchange(peer):
    yield hop()
    yield hop()
    return True


def ask(peer):
    answer = environment.process(exchange(peer))
    ended = yield answer | environment.timeout(TIMEOUT_SECONDS)
    return answer in ended


def write():
    began = environment.now
    answered = yield environment.all_of([environment.process(ask(peer)) for peer in random.sample(PEERS, 3)])
    if sum(answered.values()) >= 2:
        latencies.append(environment.now - began)


def offer_load():
    for _ in range(WRITES_EACH):
        yield environment.timeout(random.expovariate(1))
        environment.process(write())


def carry_beat(sender, receiver):
    yield hop()
    heard[receiver][sender] = 1


def beat(sender):
    while True:
        yield environment.timeout(1)
        environment.process(carry_beat(sender, random.choice(PEERS)))


random.seed(1)
for agent in PEERS:
    environment.process(offer_load())
    environment.process(beat(agent))
environment.run(20.001)
print(json.dumps({"messages": messages, "writes": len(latencies)}))
