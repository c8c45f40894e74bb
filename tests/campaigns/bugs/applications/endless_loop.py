"""A client that reads until its reply is complete, and overlooks that the stream can end first."""

import contextlib
import socket
import time


def server():
    with socket.create_server(("", 7000)) as listener:
        while True:
            with contextlib.suppress(OSError), listener.accept()[0] as link:
                link.sendall(b"wait, ")
                time.sleep(0.5)
                link.sendall(b"done")


def client(notices_end=False):
    with contextlib.suppress(OSError), socket.create_connection(("server-0", 7000), 3) as link:
        reply = b""
        while not reply.endswith(b"done"):
            data = link.recv(4096)
            if notices_end and not data:
                return
            reply += data


def client_fixed():
    client(notices_end=True)
