"""After redis-py 2.10: a lock is taken by one command and gets its expiry from a second, so it can stay for ever."""

import math
import time
import uuid

from line_calls import call, serve


def server():
    owner, expires_at = None, -math.inf

    def execute(command, token, seconds=math.inf):
        nonlocal owner, expires_at
        if time.monotonic() >= expires_at if command == "take" else owner == token:
            owner, expires_at = token, time.monotonic() + seconds
        return owner == token

    serve(execute)


def client(atomic=False):
    token = uuid.uuid4().hex
    while not (call("take", token, 5) if atomic else call("take", token) and call("expire", token, 5)):
        time.sleep(10)
    call("expire", token, 0)


def client_fixed():
    client(atomic=True)
