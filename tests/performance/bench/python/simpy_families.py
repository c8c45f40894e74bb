"""simpy_families.py contract_net|reliable_fifo: the scenario of that name in SimPy, with callbacks, its fastest style.

Messages queue at both access links; 1% are lost and 5% delayed. Nothing is encoded, signed or checked. Prints one JSON object.
"""

import json
import sys
from random import random, seed

import simpy

AGENTS = BUYER = 1000
PATH_SECONDS, SECONDS_PER_BYTE, LOSS, REORDERED, SPREAD_SECONDS = 0.01, 8e-9, 0.01, 0.05, 0.02
RETRY_SECONDS, BID_SECONDS, TASK_SECONDS = 0.2, 0.1, 0.5

environment = simpy.Environment()
uplink_free, downlink_free = [0.0] * (AGENTS + 1), [0.0] * (AGENTS + 1)
latencies, messages = [], 0


def after(delay, callback, value):
    environment.timeout(delay, value).callbacks.append(callback)


def send(sender, receiver, size, handler, body):
    global messages
    messages += 1
    now, wire = environment.now, size * SECONDS_PER_BYTE
    uplink_free[sender] = left = max(uplink_free[sender], now) + wire
    if random() >= LOSS:
        delay = left - now + PATH_SECONDS + (random() * SPREAD_SECONDS if random() < REORDERED else 0)
        after(delay, arrive, (sender, receiver, wire, handler, body))


def arrive(event):
    sender, receiver, wire, handler, body = event.value
    now = environment.now
    downlink_free[receiver] = ready = max(downlink_free[receiver] + wire, now)
    if ready > now:
        after(ready - now, handle, event.value)
    else:
        handler(sender, receiver, body)


def handle(event):
    sender, receiver, _, handler, body = event.value
    handler(sender, receiver, body)


numbers, unacknowledged, expected, held = {}, {}, {}, {}


def submit(request):
    sender = request % AGENTS
    receiver = (sender + 1 + int(random() * (AGENTS - 1))) % AGENTS
    numbers[sender, receiver] = number = numbers.get((sender, receiver), 0) + 1
    unacknowledged[sender, receiver, number] = environment.now
    transmit((sender, receiver, number))


def transmit(key):
    send(key[0], key[1], 300, on_data, (key[2], unacknowledged[key]))
    after(RETRY_SECONDS, retry, key)


def retry(event):
    if event.value in unacknowledged:
        transmit(event.value)


def on_data(sender, receiver, body):
    send(receiver, sender, 50, on_acknowledgement, body[0])
    number = expected.get((sender, receiver), 1)
    if body[0] >= number:
        held[sender, receiver, body[0]] = body[1]
    while (sender, receiver, number) in held:
        latencies.append(environment.now - held.pop((sender, receiver, number)))
        number += 1
    expected[sender, receiver] = number


def on_acknowledgement(receiver, sender, number):
    unacknowledged.pop((sender, receiver, number), None)


bids, opened, busy, trust = {}, {}, [False] * AGENTS, [0.5] * AGENTS


def call_for_bids(task):
    bids[task], opened[task] = [], environment.now
    for bidder in range(AGENTS):
        send(BUYER, bidder, 150, on_call, task)
    after(BID_SECONDS, close_bidding, task)


def on_call(buyer, bidder, task):
    if not busy[bidder]:
        send(bidder, buyer, 150, on_bid, (task, 10 + 40 * random(), random(), random(), random()))


def on_bid(bidder, buyer, body):
    if body[0] in bids:
        bids[body[0]].append((bidder, body))


def close_bidding(event):
    task = event.value
    ranked = sorted(((0.4 * (1 - price / 100) + 0.2 * quality + 0.2 * trust[bidder] + 0.1 * speed + 0.1 * novelty, bidder)
                     for bidder, (_, price, quality, speed, novelty) in bids.pop(task)), reverse=True)
    send(BUYER, ranked[0][1], 100, on_award, task)
    for _, bidder in ranked[1:]:
        send(BUYER, bidder, 50, on_rejection, task)


def on_rejection(buyer, bidder, task):
    pass


def on_award(buyer, bidder, task):
    busy[bidder] = True
    after(TASK_SECONDS, finish, (bidder, task))


def finish(event):
    bidder, task = event.value
    busy[bidder] = False
    send(bidder, BUYER, 100, on_result, task)


def on_result(bidder, buyer, task):
    trust[bidder] = 0.9 * trust[bidder] + 0.1
    latencies.append(environment.now - opened.pop(task))


def offer_load(offer, requests, requests_per_second):
    for request in range(requests):
        offer(request)
        yield environment.timeout(1 / requests_per_second)


LOADS = {"contract_net": (call_for_bids, 100, 4), "reliable_fifo": (submit, 100_000, 10_000)}
seed(1)
environment.process(offer_load(*LOADS[sys.argv[1]]))
environment.run()
print(json.dumps({"messages": messages, "completed": len(latencies), "latency": sum(latencies) / len(latencies)}))
