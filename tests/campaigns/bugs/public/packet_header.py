"""After PyMySQL: the client reads a packet's body to its end, but expects the 4 bytes of the header from one recv()."""

import contextlib
import socket
import struct

GREETING = b"version 5, with a salt and a list of capabilities"


def server():
    with socket.create_server(("", 3306)) as listener:
        while True:
            with contextlib.suppress(OSError), listener.accept()[0] as link:
                link.sendall(struct.pack("<I", len(GREETING)) + GREETING)


def read_some(link, size):
    if data := link.recv(size):
        return data
    raise ConnectionError("the server has gone")


def read_all(link, size):
    data = b""
    while len(data) < size:
        data += read_some(link, size - len(data))
    return data


def client(read_header=read_some):
    with contextlib.suppress(OSError), socket.create_connection(("server-0", 3306), 2) as link:
        size, = struct.unpack("<I", read_header(link, 4))
        assert read_all(link, size) == GREETING


def client_fixed():
    client(read_all)
