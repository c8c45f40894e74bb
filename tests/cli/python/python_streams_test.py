"""asyncio's streams and datagram endpoints travel over the simulated network."""

import hashlib
import unittest

from python_support import SCENARIO, PythonTest, in_main
from sizes import count, in_both_sizes

LONG = SCENARIO.replace("10s", "1h")
ECHO = """
    import hashlib

    class Mine(Base):
        async def echo(self, reader, writer):
            while data := await reader.read(5000):
                writer.write(data)
                await writer.drain()
            writer.close()
            await writer.wait_closed()

        async def main(self):
            if self.id == 0:
                async with await asyncio.start_server(self.echo, "0.0.0.0", 7) as server:
                    await server.serve_forever()
            reader, writer = await asyncio.open_connection("peer[0]", 7)
            reading = asyncio.create_task(reader.read())
            for number in range(PIECES):
                writer.write(b"%9d" % number * SIZE)
                await writer.drain()
                await asyncio.sleep(0.001)
            writer.write_eof()
            self.note(hashlib.sha256(await reading).hexdigest())
            writer.close()
            await writer.wait_closed()
"""
BAD_LINKS = "[{link: loss, probability: 20%}, {link: duplicate, probability: 20%}, {link: jitter, mean: 30ms}]"


class Streams(PythonTest):
    def echo(self, pieces, size, *settings):
        self.define(ECHO.replace("PIECES", str(pieces)).replace("SIZE", str(size)), scenario=LONG)
        expected = hashlib.sha256(b"".join(b"%9d" % number * size for number in range(pieces))).hexdigest()
        result = self.simulate("--strict", *(word for setting in settings for word in ("--set", setting)))
        self.assertEqual([expected] * 2, [line["record"]["text"] for line in self.emitted("noted")])
        return result

    @in_both_sizes
    def test_bytes_arrive_once_and_in_order_over_bad_links(self):
        for seed in range(1, count(2, 5)):
            exact, windowed = (self.echo(40, 30, f"seed={seed}", f"faults={BAD_LINKS}", f"executor={executor}")
                               for executor in ("exact", "windowed"))
            self.assertEqual(exact["fingerprint"], windowed["fingerprint"])
            self.assertLess(exact["metrics"]["messages_sent"], 1500)  # so both ends have stopped

    def test_a_slow_link_causes_no_retransmission(self):
        for transport in ("message", "tcp"):
            settings = ["platform.star.bandwidth=100kbps", *(["network.transport=tcp"] if transport == "tcp" else [])]
            self.assertLess(self.echo(3, 10000, *settings)["metrics"]["bytes_sent"], 4 * 3 * 90000 * 1.15)

    def test_a_reader_that_waits_holds_the_writer_back(self):
        self.define(in_main("""
            async def read_late(reader, writer):
                await asyncio.sleep(5)
                self.note(len(await reader.read()), writer.get_extra_info("peername"))
            if self.id == 0:
                await asyncio.start_server(read_late, port=7)
            elif self.id == 1:
                _, writer = await asyncio.open_connection(self.address_of(0), 7)
                for piece in range(1, 9):
                    writer.write(bytes(10**6))
                    await writer.drain()
                    if self.now > 5:
                        self.note("held at piece", piece)
                        break
                writer.close()
            """), scenario=LONG)
        self.assertEqual(["held at piece 5", "5000000 ('10.0.0.2', 49152)"], self.notes())

    def test_failures_raise_the_usual_errors(self):
        self.define(in_main("""
            async def ignore(reader, writer):
                await reader.read()
            if self.id == 0:
                await asyncio.start_server(ignore, port=7)
                return
            for attempt in (asyncio.open_connection("peer[0]", 9), asyncio.open_connection("absent.invalid", 7),
                            asyncio.start_server(ignore, "10.0.0.1", 7)):
                try:
                    await attempt
                except OSError as error:
                    self.note(type(error).__name__)
            try:
                reader, writer = await asyncio.open_connection("peer[0]", 7)
                await asyncio.sleep(3)
                writer.write(b"late")
                await reader.read()
            except OSError as error:
                self.note(type(error).__name__, round(self.now))
            """), 'faults: [{ behaviour: crash_recover, agents: "peer[0]", at: 1s, until: 2s, state: lost }]', LONG)
        first = ["ConnectionRefusedError", "gaierror", "OSError"]
        self.assertEqual([*first, "ConnectionResetError 3"], self.notes(agent=1))
        crash = 'faults=[{behaviour: crash, agents: "peer[0]", at: 1s}]'
        self.assertEqual([*first, "TimeoutError 928"], self.notes("--set", crash, agent=1))

    def test_a_buffered_protocol_on_the_same_agent(self):
        self.define(in_main("""
            class Reader(asyncio.BufferedProtocol):
                buffer = bytearray(4)
                get_buffer = lambda reader, hint: reader.buffer
                buffer_updated = lambda reader, size: self.note(reader.buffer[:size].decode())
                connection_lost = lambda reader, error: self.note("lost", error)
            server = await asyncio.get_running_loop().create_server(Reader, "127.0.0.1", 0)
            _, writer = await asyncio.open_connection("localhost", server.sockets[0].getsockname()[1])
            writer.writelines([b"abc", b"def"])
            writer.close()
            """))
        self.assertEqual(["abcd", "ef", "lost None"], self.notes(agent=1))

    def test_only_kills_and_resets_of_the_explorer_break_a_stream(self):
        self.define(ECHO.replace("PIECES", "3").replace("SIZE", "1").replace(
            "self.note(hashlib.sha256(await reading).hexdigest())", "assert (await reading).split() == [b'0', b'1', b'2']"))
        self.expect(0, self.conclave("explore", "mine.yaml", "--schedules", 60, "--jobs", 1, "--byzantine", 0,
                                     "--without", "process_kills", "--without", "connection_resets"))


DATAGRAMS = """
    class Echo(asyncio.DatagramProtocol):
        def connection_made(self, transport):
            self.transport = transport

        def datagram_received(self, data, address):
            self.transport.sendto(data.upper(), address)

    class Mine(Base, asyncio.DatagramProtocol):
        def datagram_received(self, data, address):
            self.note(data.decode(), self.agent_at(address[0]), address[1], round(self.now, 3))

        def error_received(self, error):
            self.note(error.strerror)

        async def main(self):
            loop = asyncio.get_running_loop()
            if self.id == 0:
                await loop.create_datagram_endpoint(Echo, local_addr=("0.0.0.0", 53))
            else:
                transport, _ = await loop.create_datagram_endpoint(lambda: self, remote_addr=("10.0.0.1", 53))
                transport.sendto(bytes(70000))
                transport.sendto(b"query")
""".replace("class Mine(Base, ", '@conclave.protocol("mine")\n    class Own(Base, ')


class Datagrams(PythonTest):
    def test_they_take_the_latency_and_can_be_lost(self):
        self.define(DATAGRAMS)
        self.assertEqual(["Message too long", "QUERY 0 53 0.004"], self.notes(agent=1))
        lost = "faults=[{link: loss, probability: 100%, kinds: [python_datagram]}]"
        self.assertEqual(["Message too long"], self.notes("--set", lost, agent=1))


if __name__ == "__main__":
    unittest.main()
