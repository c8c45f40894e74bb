"""One client for each bug. Each repeats a request until it gets a reply."""

import contextlib
import socket
import sys
import time


def read_line(link):
    with link.makefile("rb") as file:
        line = file.readline()
    return line if line.endswith(b"\n") else b""


def read_once(link):
    return link.recv(4096)


def ask(request, read=read_line):
    while True:
        with contextlib.suppress(OSError), socket.create_connection(("server-0", 8000), 3) as link:
            link.sendall(f"{request}\n".encode())
            if reply := read(link):
                return reply.decode().split()
        time.sleep(1)


def two_commits():
    assert ask("order a") == ["1"], "an order has no invoice"


def rewritten_file():
    ask("remember a")
    assert "a" in ask("remember b"), "an acknowledged name is lost"


def short_read():
    assert ask("echo hello", read_line if "fixed" in sys.argv else read_once) == ["hello"], "a reply is incomplete"
