"""The model of ../three_phases.hpp in SimPy, with callbacks, which are its fastest style. Prints one JSON object."""

import json
import random

import simpy

REPLICAS = CLIENT = 5
QUORUM, EQUAL_REPLIES, REQUESTS, REQUESTS_PER_SECOND = 4, 2, 10_000, 1000
PATH_SECONDS, SEND_SECONDS = 1e-3, 180 * 8 / 1e9
REQUEST, PROPOSE, PREPARE, COMMIT, REPLY = range(5)
PHASE = 0  # a slot is a list of its phase and of the count of each kind of message

environment = simpy.Environment()
uplink_free, downlink_free = [0.0] * (REPLICAS + 1), [0.0] * (REPLICAS + 1)
slots = [{} for _ in range(REPLICAS + 1)]
issued, latencies, messages = {}, [], 0


def send(sender, receiver, kind, number):
    global messages
    messages += 1
    uplink_free[sender] = left = max(uplink_free[sender], environment.now) + SEND_SECONDS
    environment.timeout(left + PATH_SECONDS - environment.now, (receiver, kind, number)).callbacks.append(arrive)


def broadcast(sender, kind, number):
    for receiver in range(REPLICAS):
        if receiver != sender:
            send(sender, receiver, kind, number)


def arrive(event):
    receiver = event.value[0]
    downlink_free[receiver] = ready = max(downlink_free[receiver] + SEND_SECONDS, environment.now)
    if ready > environment.now:
        environment.timeout(ready - environment.now, event.value).callbacks.append(handle)
    else:
        handle(event)


def handle(event):
    agent, kind, number = event.value
    if kind == REQUEST:
        return broadcast(agent, PROPOSE, number)
    slot = slots[agent].setdefault(number, [0] * 5)
    slot[kind] += 1
    if kind == REPLY:
        if slot[REPLY] == EQUAL_REPLIES:
            latencies.append(environment.now - issued.pop(number))
        return
    if kind == PROPOSE:
        slot[PREPARE] += 1
        broadcast(agent, PREPARE, number)
    if not slot[PHASE] and slot[PREPARE] >= QUORUM - 1:
        slot[PHASE] = 1
        slot[COMMIT] += 1
        broadcast(agent, COMMIT, number)
    if slot[PHASE] == 1 and slot[COMMIT] >= QUORUM:
        slot[PHASE] = 2
        send(agent, CLIENT, REPLY, number)


def offer_load():
    for number in range(REQUESTS):
        yield environment.timeout(random.expovariate(REQUESTS_PER_SECOND))
        issued[number] = environment.now
        send(CLIENT, 0, REQUEST, number)


random.seed(1)
environment.process(offer_load())
environment.run()
print(json.dumps({"messages": messages, "completed": len(latencies), "latency": sum(latencies) / REQUESTS}))
