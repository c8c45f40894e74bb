#!/usr/bin/python3 -IS
"""A node that uses one unusual feature of the protocol or of the system, or breaks one rule: quirks.py QUIRK."""

import json
import os
import select
import sys
import time

QUIRK = sys.argv[1]
STARTED_NS = time.time_ns()
state = {"name": None, "nodes": [], "count": 0, "elements": [], "topology": None}


def write(src, dest, body):
    """Writes one message, possibly in a wrong envelope."""
    message = {"src": src, "dest": dest, "body": body}
    changes = {"extra-key": {"hops": 1}, "unknown-src": {"src": "nobody"}, "null-src": {"src": None}, "id": {"id": 7}}
    os.write(1, json.dumps({**message, **changes.get(QUIRK, {})}).encode() + b"\n")


def reply(request, **members):
    """Answers a request."""
    write(state["name"], request["src"],
          {"type": request["body"]["type"] + "_ok", "in_reply_to": request["body"]["msg_id"], **members})


def messages():
    """Yields the input. With `ticks`, sends a message without a type to every node once per second."""
    unread, due = b"", time.monotonic() + 1
    while True:
        if QUIRK == "ticks" and not select.select([0], [], [], max(0, due - time.monotonic()))[0]:
            due += 1
            for node in state["nodes"]:
                write(state["name"], node, {"elements": state["elements"]})
            continue
        *lines, unread = (unread + (os.read(0, 65536) or sys.exit())).split(b"\n")
        yield from map(json.loads, lines)


INPUT = messages()
postponed = []


def call(service, **body):
    """Sends a request and waits for its reply."""
    write(state["name"], service, {"msg_id": 1, **body})
    for message in INPUT:
        if message["src"] == service:
            return message["body"]
        postponed.append(message)
    return None


def initialise(message):
    """Answers `init`, or fails to."""
    state.update(name=message["body"]["node_id"], nodes=message["body"]["node_ids"])
    print("started as", state["name"], "of", *state["nodes"], file=sys.stderr, flush=True)
    if QUIRK == "durable" and os.path.exists("elements"):
        state["elements"] = [int(line) for line in open("elements")]
    if QUIRK == "slow-init" and state["name"] == state["nodes"][-1]:
        time.sleep(2)
        assert not select.select([0], [], [], 0)[0], "a request arrived before init_ok"
    if QUIRK != "no-init-ok":
        reply(message, **({"type": "error", "code": 13} if QUIRK == "init-error" else {}))


def identity():
    """The part of an ID that distinguishes this node."""
    if QUIRK == "urandom":
        with open("/dev/urandom", "rb", buffering=0) as device:
            return device.read(8).hex()
    if QUIRK == "pid":
        os.kill(os.getpid(), 0)
        assert os.path.samefile(os.readlink(f"/proc/{os.getpid()}/cwd"), ".") and open(f"/proc/{os.getpid()}/stat").read()
        return [os.getpid(), os.getppid()]
    return STARTED_NS // 10**6 if QUIRK == "clock" else state["name"]


def generate(message):
    """Answers with a unique ID."""
    state["count"] += 1
    if QUIRK == "seq-kv":  # a refused compare-and-set has observed a later value, so the next read must too
        seen = call("seq-kv", type="read", key=0).get("value", 0)
        if call("seq-kv", type="cas", key=0, to=seen + 1, create_if_not_exists=True, **{"from": seen})["type"] == "error":
            assert call("seq-kv", type="read", key=0).get("value", 0) > seen
    if QUIRK == "wide":
        wide = (state["nodes"].index(state["name"]) + 1 << 100) + state["count"]
        call("lin-kv", type="write", key=wide, value=wide)
        assert call("lin-kv", type="read", key=wide)["value"] == wide
        return reply(message, id=wide)
    while QUIRK == "waits-for-file" and state["count"] == 1:
        try:
            open(sys.argv[2] + "/go").close()
            break
        except OSError:
            open(sys.argv[2] + "/busy", "w").close()
    return reply(message, id=[identity(), state["count"]])


def add(element):
    """Stores an element."""
    if element not in state["elements"] and (QUIRK != "deaf" or state["name"] != state["nodes"][0]):
        state["elements"].append(element)
        with open("elements", "a") as file:
            print(element, file=file)


def handle(message):
    """Handles one message of any workload."""
    body, kind = message["body"], message["body"].get("type")
    if kind == "init":
        initialise(message)
    elif kind == "topology":
        assert state["topology"] is None
        state["topology"] = body["topology"]
        if QUIRK != "no-topology-ok":
            reply(message, **({"type": "error", "code": 10} if QUIRK == "topology-error" else {}))
    elif kind == "generate":
        generate(message)
    elif kind == "read":
        reply(message, messages=state["elements"] or None)
    elif kind == "broadcast":
        add(body["message"])
        for node in state["topology"] if QUIRK != "ticks" else ():
            write(state["name"], node, {"elements": [body["message"]]})
        reply(message)
    else:
        for element in body["elements"]:
            add(element)


while True:
    handle(postponed.pop(0) if postponed else next(INPUT))
