#!/usr/bin/env python3
"""A Maelstrom node that logs its clocks after each kind of wait. Each wait is for second 4 of the clock that it uses."""

import ctypes
import json
import sys
import threading
import time

BOOTED, EPOCH = 1000, 1_700_000_000  # what the clocks read at the start of a run
TIMER_ABSTIME = 1
libc = ctypes.CDLL(None)


def timespec(seconds):
    return (ctypes.c_long * 2)(seconds, 0)


def wait_for_semaphore():
    semaphore = ctypes.create_string_buffer(64)
    libc.sem_init(semaphore, 0, 0)
    libc.sem_timedwait(semaphore, timespec(EPOCH + 4))


WAITS = {
    "relative": lambda: libc.usleep(round((BOOTED + 4 - time.monotonic()) * 1e6)),
    "monotonic": lambda: libc.clock_nanosleep(time.CLOCK_MONOTONIC, TIMER_ABSTIME, timespec(BOOTED + 4), None),
    "wall": lambda: libc.clock_nanosleep(time.CLOCK_REALTIME, TIMER_ABSTIME, timespec(EPOCH + 4), None),
    "futex": wait_for_semaphore,
}


def log_after(name):
    WAITS[name]()
    sys.stderr.write(f"{name} {time.monotonic() - BOOTED:.3f} {time.time() - EPOCH:.3f}\n")
    sys.stderr.flush()


for line in sys.stdin:
    request = json.loads(line)
    body = request["body"]
    reply = body | {"type": body["type"] + "_ok", "in_reply_to": body["msg_id"]}
    print(json.dumps({"src": request["dest"], "dest": request["src"], "body": reply}), flush=True)
    if body["type"] == "init":
        for wait in WAITS:
            threading.Thread(target=log_after, args=[wait], daemon=True).start()
