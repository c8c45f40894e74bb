"""Runs small programs in one process, under plain Python or as an application. A program yields its output.

No output may depend on the machine's speed. A program therefore waits for a condition, not for a time, and compares a duration
only with a lower bound, or with PATIENCE.
"""

import asyncio
import errno
import inspect
import json
import os
import select
import socket
import struct
import threading

PATIENCE = 50  # seconds, for something that happens at once
BRIEF = 0.02  # seconds, for something that never happens
HOST = "127.0.0.1"
PROGRAMS = {}
NOTED = {}  # by program, a part of the note that Conclave must give because it differs


def program(function):
    assert function.__name__ not in PROGRAMS
    PROGRAMS[function.__name__] = function


def differs(note):
    def add(function):
        NOTED[function.__name__] = note
        program(function)
    return add


def described(error):
    detail = str(error) if type(error).__name__ == "OperationalError" else errno.errorcode.get(getattr(error, "errno", 0), "")
    return f"{type(error).__name__} {detail}".strip()


def tried(function, *arguments, **options):
    try:
        return function(*arguments, **options)
    except (Exception, SystemExit) as error:
        return described(error)


def in_thread(function, *arguments):
    results = []
    thread = threading.Thread(target=lambda: results.append(tried(function, *arguments)), daemon=True)
    thread.start()
    thread.join(4 * PATIENCE)
    return results[0] if results else "hangs"


def address(bound):
    return HOST, bound.getsockname()[1]


def bound(kind=socket.SOCK_STREAM):
    made = socket.socket(type=kind)
    made.bind((HOST, 0))
    return made


def connected():
    with socket.create_server((HOST, 0)) as server:
        return socket.create_connection(address(server)), server.accept()[0]


def wait_for(end, events=select.POLLIN):
    poll = select.poll()
    poll.register(end, events)
    return sum(found for _, found in poll.poll(PATIENCE * 1000))


def without_linger(end):
    end.setsockopt(socket.SOL_SOCKET, socket.SO_LINGER, struct.pack("ii", 1, 0))


async def collected(function):
    return [repr(each) async for each in function()]


def output_of(function):
    return asyncio.run(collected(function)) if inspect.isasyncgenfunction(function) else list(map(repr, function()))


def run(names):
    """Each program gets a new folder and a new thread. Its output is a list, or else the text of its error."""
    for name in names:
        os.mkdir(name)
        os.chdir(name)
        print(json.dumps([name, in_thread(output_of, PROGRAMS[name])]), flush=True)
        os.chdir(os.pardir)
