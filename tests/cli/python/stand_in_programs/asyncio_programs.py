"""asyncio. These programs also run on an agent's own event loop, which has its own transports."""

import asyncio
import socket

from harness import BRIEF, HOST, PATIENCE, address, bound, described, program, tried, without_linger


async def awaited(awaitable, seconds=PATIENCE):
    try:
        return await asyncio.wait_for(awaitable, seconds)
    except Exception as error:
        return described(error)


async def streams():
    accepted = asyncio.Queue()
    server = await asyncio.start_server(lambda *ends: accepted.put_nowait(ends), HOST, 0)
    ends = *await asyncio.open_connection(*address(server.sockets[0])), *await accepted.get()
    server.close()
    return ends


@program
async def stream_ends_early():
    reader, writer, _, peer = await streams()
    peer.write(b"line\nrest")
    peer.close()
    yield await reader.readline(), await awaited(reader.readexactly(9)), reader.at_eof()


@program
async def stream_half_closed():
    reader, writer, peer_reader, peer = await streams()
    writer.write_eof()
    yield await peer_reader.read(), tried(writer.write, b"x")
    peer.write(b"late")
    yield await reader.read(9)


@program
async def stream_closed_with_unread_data():
    reader, writer, _, peer = await streams()
    peer.transport.pause_reading()
    writer.write(b"unread")
    await streams()  # its packets follow the data
    peer.close()
    yield await awaited(reader.read())


@program
async def stream_closed_without_linger():
    reader, writer, _, peer = await streams()
    without_linger(peer.get_extra_info("socket"))
    peer.close()
    yield await awaited(reader.read())


@program
async def stream_keeps_its_answer_after_a_late_write():
    reader, writer, _, peer = await streams()
    peer.write(b"answer")
    peer.close()
    await streams()
    writer.write(b"late")
    await asyncio.sleep(BRIEF)
    yield await awaited(reader.read())


@program
async def stream_delivers_much_data_before_its_end():
    reader, writer, _, peer = await streams()
    peer.write(bytes(5 << 20))
    peer.close()
    yield len(await reader.read())


@program
async def stream_options():
    _, writer, _, peer = await streams()
    end = writer.get_extra_info("socket")
    end.setsockopt(socket.SOL_SOCKET, socket.SO_KEEPALIVE, 1)
    yield end.getsockopt(socket.SOL_SOCKET, socket.SO_KEEPALIVE), end.getsockname() == peer.get_extra_info("peername")
    writer.close()


@program
async def stream_refused():
    with bound() as silent:
        yield await awaited(asyncio.open_connection(*address(silent)))


@program
async def read_after_a_timeout():
    reader, writer, _, peer = await streams()
    yield await awaited(reader.read(1), BRIEF)
    peer.write(b"x")
    yield await reader.read(1), await awaited(asyncio.to_thread(int, "x"))
