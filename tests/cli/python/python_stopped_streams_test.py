"""What a stream's peer sees of a kill, a pause, a crash and a reset. Real sockets on the loopback interface are the reference."""

import asyncio
import os
import signal
import subprocess
import sys
import unittest

from python_support import SCENARIO, PythonTest
from sizes import in_both_sizes, sample
from support import CHECK_FAILED, end

SERVER = """
async def echo(reader, writer):
    while data := await reader.read(100):
        writer.write(data)
"""
# Each story runs unchanged against a real and a simulated server. `happen(name)` returns when that has happened to it.
STORIES = """
async def outcome(awaitable):
    try:
        result = await asyncio.wait_for(awaitable, PATIENCE)
    except asyncio.TimeoutError:
        return "waits"
    except ConnectionRefusedError:
        return "refused"
    except ConnectionError:
        return "reset"
    return repr(result) if isinstance(result, bytes) else "done"

async def used_connection(connect):
    reader, writer = await connect()
    writer.write(b"hello")
    await reader.readexactly(5)
    return reader, writer

async def keep_writing(writer):
    while True:
        writer.write(b"more")
        await writer.drain()
        await asyncio.sleep(0.01)

async def killed(connect, happen):
    reader, writer = await used_connection(connect)
    await happen("kill")
    return [await outcome(reader.read(1)), await outcome(connect()), await outcome(keep_writing(writer))]

async def unopened(connect, happen):
    await happen("pause")
    return [await outcome(connect())]

async def paused(connect, happen):
    old_reader, old_writer = await used_connection(connect)
    await happen("pause")
    reader, writer = await asyncio.wait_for(connect(), PATIENCE)
    writer.write(b"new")
    old_writer.write(b"old")
    during = await outcome(reader.read(3))
    await happen("resume")
    return [during, await outcome(reader.read(3)), await outcome(old_reader.read(3))]

async def killed_with_unread_data(connect, happen):
    idle_reader, idle_writer = await used_connection(connect)
    reader, writer = await used_connection(connect)
    await happen("pause")
    writer.write(b"unread")
    unaccepted_reader, unaccepted_writer = await asyncio.wait_for(connect(), PATIENCE)
    await happen("kill")
    return [await outcome(each.read(1)) for each in (idle_reader, reader, unaccepted_reader)]
"""
SIMULATED = """
class Mine(Base):
    async def main(self):
        if self.id == 0:
            await asyncio.start_server(echo, port=7)
        elif self.id == 1:
            async def happen(name):
                await asyncio.sleep({"pause": 1, "kill": 5, "resume": 2000}[name] + 0.1 - self.now)
            self.note(*await STORY(lambda: asyncio.open_connection("peer[0]", 7), happen))
"""
REAL = """
async def main():
    server = await asyncio.start_server(echo, "127.0.0.1", 0)
    print(server.sockets[0].getsockname()[1], flush=True)
    await server.serve_forever()
asyncio.run(main())
"""
KILL = '{behaviour: process_kill, agents: "peer[0]", at: 5s, lasts: 100s}'
PAUSE = '{behaviour: pause, agents: "peer[0]", from: 1s, until: 2000s}'  # longer than a silent peer is waited for
LONG = SCENARIO.replace("10s", "1h")


class StoppedStreams(PythonTest):
    def simulated(self, story, faults, *settings):
        self.define("PATIENCE = 1\n" + SERVER + STORIES + SIMULATED.replace("STORY", story), f"faults: [{faults}]", LONG)
        said, = self.notes(*(word for setting in settings for word in ("--set", setting)))
        return said.split()

    def real(self, story):
        server = subprocess.Popen([sys.executable, "-c", "import asyncio\n" + SERVER + REAL], stdout=subprocess.PIPE,
                                  stderr=subprocess.PIPE)
        self.addCleanup(end, server)
        port = int(server.stdout.readline())

        async def happen(name):
            await asyncio.sleep(0.05)
            server.send_signal({"pause": signal.SIGSTOP, "resume": signal.SIGCONT, "kill": signal.SIGKILL}[name])
            if name != "resume":
                os.waitid(os.P_PID, server.pid, os.WSTOPPED | os.WNOWAIT if name == "pause" else os.WEXITED | os.WNOWAIT)
            stories["PATIENCE"] = 0.3 if name == "pause" else 30

        stories = {"asyncio": asyncio, "PATIENCE": 30}
        exec(STORIES, stories)
        return asyncio.run(stories[story](lambda: asyncio.open_connection("127.0.0.1", port), happen))

    @in_both_sizes
    def test_kills_and_pauses_equal_those_of_real_processes(self):
        stories = (("killed", KILL, ["b''", "refused", "reset"]),
                   ("paused", PAUSE, ["waits", "b'new'", "b'old'"]),
                   ("killed_with_unread_data", f"{PAUSE}, {KILL}", ["b''", "reset", "reset"]))
        for index, (story, faults, expected) in enumerate(stories):
            with self.subTest(story):
                self.assertEqual(expected, self.real(story))
                for setting in sample(("executor=exact", "executor=windowed", "network.transport=tcp"), 3, index):
                    self.assertEqual(expected, self.simulated(story, faults, setting))

    def test_a_crash_and_a_dead_host_are_silent(self):
        crash = '{behaviour: crash, agents: "peer[0]", at: 5s}'
        self.assertEqual(["waits"] * 3, self.simulated("killed", crash))
        idle_kill = "expect.warnings=[idle_behaviour]"
        self.assertEqual(["waits"] * 3, self.simulated("killed", f"{KILL}, {crash}", idle_kill))
        self.assertEqual(["waits"] * 3, self.simulated("killed", KILL, "outages=[{host: host-0, at: 4s}]", idle_kill))

    def test_a_process_that_is_killed_before_its_first_step_refuses_connections(self):
        self.assertEqual(["refused"], self.simulated("unopened", KILL.replace("5s", "0s")))

    def test_a_paused_process_refuses_connections_to_a_closed_port(self):
        self.define("PATIENCE = 1\n" + SERVER + STORIES + SIMULATED.replace("STORY", "unopened").replace("port=7", "port=8"),
                    f"faults: [{PAUSE}]", LONG)
        self.assertEqual(["refused"], self.notes())

    def test_a_reset_passes_over_agents_without_streams(self):
        """peer[2] has no event loop before its first step, and no ports after it."""
        self.define("""
            class Mine(Base):
                async def main(self):
                    if self.id == 0:
                        await asyncio.get_running_loop().create_server(asyncio.Protocol, port=7)
                    elif self.id == 1:
                        reader, writer = await asyncio.open_connection("peer[0]", 7)
                        self.note(type(*await asyncio.gather(reader.read(), return_exceptions=True)).__name__)
            """)
        for more in ("", KILL.replace("5s", "0s"), PAUSE.replace("1s", "0s")):
            faults = f"faults=[{{link: reset, at: 5s}}, {more.replace('[0]', '[2]')}]"
            self.assertEqual(["ConnectionResetError"], self.notes("--set", faults))

    def test_a_kill_during_a_step_ends_the_stream_without_the_answer(self):
        self.define("""
            class Mine(Base):
                async def answer(self, reader, writer):
                    await reader.read(1)
                    self.spend(60)
                    writer.write(b"answer")

                async def main(self):
                    if self.id == 0:
                        await asyncio.start_server(self.answer, port=7)
                    elif self.id == 1:
                        reader, writer = await asyncio.open_connection("peer[0]", 7)
                        writer.write(b"?")
                        self.note(await reader.read(), round(self.now))
            """, f"faults: [{KILL}]", LONG)
        self.assertEqual(["b'' 5"], self.notes())

    def test_data_that_the_host_has_acknowledged_survives_a_restart_with_state(self):
        restart = '{behaviour: crash_recover, agents: "peer[0]", at: 10s, lasts: 1s}'
        self.assertEqual(["waits", "b'new'", "b'old'"], self.simulated("paused", f"{PAUSE}, {restart}"))

    def test_a_reset_breaks_both_ends_and_spares_other_links(self):
        self.define("""
            class Mine(Base):
                async def wait(self, reader, writer):
                    try:
                        await reader.read()
                    except ConnectionResetError:
                        self.note(self.id, "reset", round(self.now))

                async def main(self):
                    if self.id == 0:
                        return await asyncio.start_server(self.wait, port=7)
                    await self.wait(*await asyncio.open_connection("peer[0]", 7))
                    await asyncio.open_connection("peer[0]", 7)
                    self.note(self.id, "connected", round(self.now))
            """)
        for links in ('between: ["peer[0]", "peer[1]"]', 'senders: "peer[1]"'):
            said = self.notes("--strict", "--set", f"faults=[{{link: reset, at: 3s, {links}}}]")
            self.assertEqual(["0 reset 3", "1 connected 3", "1 reset 3"], sorted(said))
        idle = self.simulate("--set", 'faults=[{link: reset, at: 3s, between: ["peer[1]", "peer[2]"]}]', code=CHECK_FAILED)
        self.assertIn("never triggered", " ".join(idle["warnings"]))
        self.define("class Mine(Base): pass", "faults: [{link: reset, at: 3s, lasts: 1s}]")
        self.assertIn("`until` has no effect on a reset", self.rejection())

    def test_a_connection_does_not_survive_a_reset_whose_packets_are_lost(self):
        self.define("""
            class Mine(Base):
                async def serve(self, reader, writer):
                    try:
                        self.note(self.id, await reader.read(4))
                    except ConnectionResetError:
                        self.note(self.id, "reset", round(self.now))

                async def main(self):
                    if self.id == 0:
                        await asyncio.start_server(self.serve, port=7)
                    elif self.id == 1:
                        reader, writer = await asyncio.open_connection("peer[0]", 7)
                        await asyncio.sleep(6)
                        writer.write(b"late")
                        await self.serve(reader, writer)
            """)
        faults = "faults=[{link: reset, at: 3s}, {link: loss, from: 2s, until: 4s}]"
        self.assertEqual(["0 reset 6", "1 reset 6"], self.notes("--set", faults))

    def test_the_search_finds_a_request_that_is_repeated_after_a_disconnect(self):
        self.define("""
            class Mine(Base):
                async def pay(self, reader, writer):
                    try:
                        if await reader.read(1):
                            self.payments += 1
                            assert self.payments == 1, "paid twice"
                            writer.write(b"!")
                    except ConnectionError:
                        pass

                async def main(self):
                    self.payments = 0
                    if self.id == 0:
                        await asyncio.start_server(self.pay, port=7)
                    while self.id == 1:
                        try:
                            reader, writer = await asyncio.open_connection("peer[0]", 7)
                            writer.write(b"?")
                            return await reader.readexactly(1)
                        except (OSError, EOFError):
                            await asyncio.sleep(0.1)
            """)
        search = ("explore", "mine.yaml", "--schedules", 80, "--jobs", 1, "--byzantine", 0)
        for without, fault in (("process_kills", "link: reset"), ("connection_resets", "behaviour: process_kill")):
            self.expect(CHECK_FAILED, self.conclave(*search, "--without", without, "--out", f"{without}.yaml"))
            self.assertIn(fault, (self.folder / f"{without}.yaml").read_text())
            self.expect(CHECK_FAILED, self.conclave("run", f"{without}.yaml", "--cause-runs=0"))
        self.expect(0, self.conclave(*search, "--without", "process_kills", "--without", "connection_resets"))


if __name__ == "__main__":
    unittest.main()
