"""After aiomcache: the client reads lines until the reply is complete, and overlooks that the server has closed the stream."""

import asyncio
import contextlib


async def answer(reader, writer):
    with contextlib.suppress(OSError), contextlib.closing(writer):
        while await reader.readline():
            writer.write(b"STORED\r\n")


async def listen():
    await (await asyncio.start_server(answer, port=11211)).serve_forever()


def server():
    asyncio.run(listen())


async def store(notices_end):
    reader, writer = await asyncio.open_connection("server-0", 11211)
    with contextlib.closing(writer):
        for key in (b"a", b"b"):
            writer.write(b"set %s\r\n" % key)
            reply = b""
            while not reply.endswith(b"\r\n"):
                if notices_end and reader.at_eof():
                    raise ConnectionError("the server has gone")
                reply += await reader.readline()
            await asyncio.sleep(0.5)


def client(notices_end=False):
    with contextlib.suppress(OSError, asyncio.TimeoutError):
        asyncio.run(asyncio.wait_for(store(notices_end), 3))


def client_fixed():
    client(notices_end=True)
