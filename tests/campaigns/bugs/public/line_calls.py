"""A correct transport for the other programs: one line of JSON in each direction, on a connection of its own."""

import contextlib
import json
import socket
import time


def serve(function):
    with socket.create_server(("", 7000)) as listener:
        while True:
            with contextlib.suppress(OSError), listener.accept()[0] as link, link.makefile() as lines:
                link.settimeout(1)
                if (line := lines.readline()).endswith("\n"):
                    link.sendall(json.dumps(function(*json.loads(line))).encode() + b"\n")


def call(*arguments, host="server-0"):
    """Retries until it has an answer."""
    while True:
        with contextlib.suppress(OSError), socket.create_connection((host, 7000), 2) as link, link.makefile() as lines:
            link.sendall(json.dumps(arguments).encode() + b"\n")
            if (line := lines.readline()).endswith("\n"):
                return json.loads(line)
        time.sleep(1)
