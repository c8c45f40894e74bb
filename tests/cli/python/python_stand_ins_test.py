"""Small programs print the same under plain Python and under Conclave, or Conclave gives a note about the difference."""

import inspect
import json
import os
import pathlib
import subprocess
import sys
import unittest

from application_support import ApplicationTest, group
from python_support import SCENARIO, PythonTest
from support import TIME_LIMIT_S

FOLDER = pathlib.Path(__file__).resolve().parent / "stand_in_programs"
sys.path.insert(0, str(FOLDER))
from all_programs import harness  # noqa: E402

EQUAL = [name for name in harness.PROGRAMS if name not in harness.NOTED]
KINDS = ("unsimulated_behaviour", "refused_operation")


class Programs(ApplicationTest, PythonTest):
    maxDiff = None

    def setUp(self):
        super().setUp()
        for file in FOLDER.glob("*.py"):
            self.write(file.name, file.read_text())

    def real(self, names):
        (self.folder / "real").mkdir()
        done = self.expect(0, subprocess.run([sys.executable, "../all_programs.py", *names], cwd=self.folder / "real", text=True,
                                             capture_output=True, timeout=5 * TIME_LIMIT_S))
        outputs = dict(map(json.loads, done.stdout.splitlines()))
        self.assertEqual(names, [name for name, output in outputs.items() if output and isinstance(output, list)], outputs)
        return outputs

    def simulated(self, names, *options):
        """The outputs, and the notes about differences."""
        self.scenario(group("node", "all_programs.py", f"arguments: {json.dumps(names)}"), stop_at="2h")
        done = self.expect(0, self.conclave("run", "run.yaml", "--json", "--no-trace", *options))
        outputs = dict(json.loads(line.partition(" | ")[2]) for line in done.stderr.splitlines() if ' | ["' in line)
        return outputs, [each["text"] for each in json.loads(done.stdout)["advisories"] if each["kind"] in KINDS]

    def compare(self, real, simulated):
        for name, output in real.items():
            with self.subTest(name):
                self.assertEqual(output, simulated.get(name))

    def test_an_application_prints_what_python_prints(self):
        self.assertGreaterEqual(len(EQUAL), 60)
        outputs, notes = self.simulated(EQUAL)
        self.compare(self.real(EQUAL), outputs)
        self.assertEqual([], notes)

    def test_an_agents_event_loop_gives_what_asyncio_gives(self):
        names = [name for name in EQUAL if inspect.isasyncgenfunction(harness.PROGRAMS[name])]
        self.define(f"""
            import json, asyncio_programs, harness
            class Mine(Base):
                async def main(self):
                    for name in {names}:
                        self.note(json.dumps([name, await asyncio_programs.awaited(harness.collected(harness.PROGRAMS[name]))]))
            """, scenario=SCENARIO.replace("count: 3", "count: 1").replace("10s", "1h"))
        self.compare(self.real(names), dict(map(json.loads, self.notes())))

    def test_each_remaining_difference_has_its_note(self):
        """The real outputs are not compared, because some of them depend on the order of threads."""
        outputs, notes = self.simulated(list(harness.NOTED), "--set", "expect.warnings=[refused_operation]")
        for name, part in harness.NOTED.items():
            with self.subTest(name):
                self.assertIsInstance(outputs[name], list)
                self.assertEqual(1, sum(part in note for note in notes), notes)


class Faults(ApplicationTest):
    """What the loopback interface cannot show. The expected times follow from tcp(7)."""

    def client_sees(self, faults, options="KEEPIDLE=5, KEEPINTVL=2, KEEPCNT=3", request=b"", stop_at="5min", state="exited"):
        self.write("server.py", "import socket\nserver = socket.create_server(('', 7))\nkept = list(iter(server.accept, None))\n")
        self.write("client.py", f"""if True:
            import socket, time
            link = socket.create_connection(("server", 7))
            link.setsockopt(socket.SOL_SOCKET, socket.SO_KEEPALIVE, {options is not None})
            for name, value in dict({options or ""}).items():
                link.setsockopt(socket.IPPROTO_TCP, getattr(socket, "TCP_" + name), value)
            time.sleep(2)
            link.send({request})
            try:
                print(link.recv(1))
            except OSError as error:
                print(type(error).__name__, round(time.monotonic()))
            """)
        self.scenario(group("server", "server.py"), group("client", "client.py", f"expected_final_state: {state}"),
                      more=f"faults: [{faults}]", stop_at=stop_at)
        return self.output().get("client[0]", ["nothing"])[0]

    def test_a_keepalive_finds_a_peer_that_is_gone(self):
        crash = "{behaviour: crash, agents: server, at: 3s}"
        self.assertEqual("TimeoutError 11", self.client_sees(crash))
        self.assertEqual("TimeoutError 13", self.client_sees(crash, request=b"x"))
        self.assertEqual(f"TimeoutError {7200 + 9 * 75}", self.client_sees(crash, "", stop_at="3h"))
        for faults in ("{behaviour: crash_recover, agents: server, at: 6s, lasts: 1s}",
                       "{behaviour: process_kill, agents: server, at: 7s, lasts: 1min}, {link: loss, from: 6s, until: 8s}"):
            self.assertEqual("ConnectionResetError 10", self.client_sees(faults))

    def test_a_keepalive_survives_a_pause_and_two_lost_probes(self):
        self.assertEqual("nothing", self.client_sees("{link: loss, from: 4s, until: 8s}, "
                                                     "{behaviour: pause, agents: server, from: 20s, until: 2min}", state="running"))

    def test_a_keepalive_beyond_the_run_changes_nothing(self):
        results = []
        for options in (None, ""):
            self.client_sees("", options, state="running")
            results.append((self.advice, self.run_json("run.yaml", "--no-trace")["fingerprint"]))
        self.assertEqual(*results)

    def test_a_long_connect_has_a_note(self):
        self.client_sees("{behaviour: crash, agents: server, at: 0s}", state="running")
        self.assertIn("connect()", self.advice["unsimulated_behaviour"])

    def test_a_kill_resets_a_socket_with_unread_data(self):
        kill = "{behaviour: process_kill, agents: server, at: 3s, lasts: 1s}"
        self.assertEqual("ConnectionResetError 3", self.client_sees(kill, None, b"x"))

    def test_a_file_keeps_its_time_over_a_kill_and_a_linked_file_is_left_alone(self):
        outside = self.write("outside/file", "")
        before = os.stat(outside).st_mtime_ns
        self.application(f"""
            import os, time
            if os.path.exists("file"):
                print(time.time() - os.path.getmtime("file"), os.path.getsize("link"))
            else:
                time.sleep(1)
                open("file", "w").close()
                os.symlink("{outside}", "link")
                time.sleep(9)
            """, more="faults: [{behaviour: process_kill, agents: node, at: 3s, lasts: 2s}]")
        self.assertEqual(["4.0 0"], self.output()["node[0]"])
        self.assertEqual(before, os.stat(outside).st_mtime_ns)

    def test_polling_takes_no_time_unless_it_repeats_an_expired_wait(self):
        self.application("""
            import asyncio, time
            async def main():
                for seconds in [1] + [0] * 2000:
                    await asyncio.sleep(seconds)
            asyncio.run(main())
            time.sleep(1)
            for _ in range(2000):
                time.sleep(0)
            print(time.monotonic_ns())
            """)
        self.assertEqual(["2000000000"], self.output()["node[0]"])


if __name__ == "__main__":
    unittest.main()
