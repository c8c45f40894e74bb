"""Python code is deterministic, or the run says why not; and its errors are results."""

import json
import signal
import subprocess
import sys
import unittest

from python_support import PythonTest, in_main
from support import CHECK_FAILED, INTERRUPTED, OK, PBFT_4, PROGRAM, TIME_LIMIT_S, USAGE, end


class Determinism(PythonTest):
    def test_clocks_show_simulated_time(self):
        self.define(in_main("""
            import datetime, time
            await asyncio.sleep(1.5)
            self.note(time.time(), time.monotonic(), time.perf_counter_ns(), time.strftime("%F %T"))
            self.note(datetime.datetime.now(), datetime.date.today(), datetime.datetime.now(datetime.timezone.utc))
            """))
        self.assertEqual(["946684801.5 1.5 1500000000 2000-01-01 00:00:01",
                          "2000-01-01 00:00:01.500000 2000-01-01 2000-01-01 00:00:01.500000+00:00"],
                         self.notes(agent=0, environment={"TZ": "Asia/Tokyo"}))

    def test_randomness_and_order_follow_only_the_seed(self):
        self.define(in_main("""
            import numpy, os, random, secrets, uuid
            await asyncio.sleep(random.uniform(0, 1e-4))
            for value in (random.gauss(0, 1), self.random.getrandbits(70), random.Random().random(), secrets.token_hex(),
                          os.urandom(5), uuid.uuid4(), uuid.uuid1(), numpy.random.rand(), numpy.random.default_rng().random()):
                self.note(value)
            done, _ = await asyncio.wait([asyncio.create_task(asyncio.sleep(1, i)) for i in range(20)])
            self.note(list(set("abcdefghijk")), [task.result() for task in done],
                      [await each for each in asyncio.as_completed([asyncio.sleep(1, i) for i in range(20)])])
            """))
        first = self.notes("--set", "executor=exact", environment={"PYTHONHASHSEED": "1"})
        self.assertEqual(first, self.notes("--set", "executor=windowed", "--threads", 2, environment={"PYTHONHASHSEED": "2"}))
        drawn = [note for note in first + self.notes("--seed", 2) if not note.startswith("[")]
        self.assertEqual(2 * 3 * 9, len(set(drawn)))

    def test_twice_reports_an_order_that_depends_on_addresses(self):
        self.define(in_main("self.note(list({type('Thing', (), {})(): 0 for _ in range(3)}))"))
        self.expect(CHECK_FAILED, self.conclave("run", "mine.yaml", "--twice"))

    def test_a_sweep_depends_on_imported_modules(self):
        self.define("from helpers import sizes\n" + in_main("self.note(1 / sizes.DIVISOR)"))
        self.write("helpers/__init__.py", "")
        self.write("sweep.yaml", "scenario: mine.yaml\nparameters: [{ grid: { agents.peer.count: [1, 2] } }]\nrepetitions: 1\n")
        for divisor, expected in ((1, "2 runs done"), (1, "2 reused"), (0, "no_exceptions")):
            self.write("helpers/sizes.py", f"DIVISOR = {divisor}\n")
            self.assertIn(expected, self.conclave("sweep", "run", "sweep.yaml", "--jobs", 1).stdout)

    def test_a_saved_search_depends_on_the_code(self):
        search = ["explore", "mine.yaml", "--schedules", 5, "--jobs", 1, "--state", "state.json"]
        self.define(in_main("self.broadcast(Noted('a'))"))
        self.expect(OK, self.conclave(*search))
        self.expect(OK, self.conclave(*search))
        self.define(in_main("self.broadcast(Noted('b'))"))
        self.assertIn("cannot resume", self.expect(USAGE, self.conclave(*search)).stderr)


class Errors(PythonTest):
    def test_an_exception_is_a_failed_check_with_its_traceback(self):
        self.define(in_main("print('printed')\nawait asyncio.sleep(2 - self.id / 2)\n{}['key']"))
        detail = self.failure()
        self.assertTrue(detail.startswith("peer[2] at 1 s, in the protocol `mine`: KeyError: 'key'\nTraceback"), detail)
        self.assertRegex(detail, r"File \"mine.py\", line \d+, in main\n +\{\}\['key'\]")
        self.assertEqual(1, detail.count("File "))
        self.assertTrue(detail.endswith("and 2 more"))

    def test_an_exception_that_nobody_awaits_fails_too(self):
        failing = "async def fail():\n    raise ValueError('lost')\n"
        for start in ("asyncio.create_task(fail())", "asyncio.gather(fail(), fail())", "self.spawn(fail())",
                      "asyncio.get_running_loop().call_later(1, int, 'lost')"):
            with self.subTest(start):
                self.define(failing + in_main(start))
                self.assertRegex(self.failure(), r"peer\[0\].*ValueError: .*lost")
        self.define(failing + in_main("""
            task = asyncio.create_task(fail())
            await asyncio.sleep(1)
            await asyncio.gather(task, return_exceptions=True)
            """))
        self.simulate()

    def test_the_explorer_shrinks_an_exception(self):
        self.define("""
            class Mine(Base):
                def on_start(self):
                    self.heard = {}
                    self.broadcast(Noted(""))
                    self.set_timer(0, 1)

                def on_message(self, sender, message):
                    self.heard[sender] = message

                def on_timer(self, key):
                    self.heard[(self.id + 1) % 3]
            """)
        self.simulate()
        search = self.conclave("explore", "mine.yaml", "--schedules", 200, "--jobs", 1, "--json", "-o", "found.yaml")
        found = json.loads(self.expect(CHECK_FAILED, search).stdout)["found"]
        self.assertEqual(("no_exceptions", 1), (found["check"], found["deviations"]))
        self.assertIn("KeyError", self.expect(CHECK_FAILED, self.conclave("run", "found.yaml", "--cause-runs=0")).stdout)
        self.expect(OK, self.conclave("report", "found.yaml", "-o", "found.html"))

    def test_blocking_calls_threads_and_sockets_are_refused(self):
        self.write("late.py", "")
        for call, reason in (("import time; time.sleep(100)", "use `await asyncio.sleep()`"),
                             ("import _thread; _thread.start_new_thread(print, ())", "threads are not deterministic"),
                             ("import queue; queue.Queue().get()", "add `blocking=True`"),
                             ("import socket; socket.socket(socket.AF_UNIX)", "sockets are outside the simulation"),
                             ("await asyncio.open_unix_connection('absent.socket')", "outside the simulation"),
                             ("import subprocess; subprocess.run(['true'])", "other processes"),
                             ("input()", "use an option"),
                             ("import late", "import it at the top"),
                             ("raise SystemExit(0)", "SystemExit")):
            with self.subTest(call):
                self.define(in_main(call))
                self.assertIn(reason, self.failure())

    def test_ctrl_c_ends_an_endless_loop(self):
        for loop in ("while True: pass", "while True:\n    try:\n        while True: abs(1)\n    except BaseException: pass"):
            with self.subTest(loop):
                self.define(in_main(f"print('looping')\n{loop}"))
                process = subprocess.Popen([PROGRAM, "run", "mine.yaml"], cwd=self.folder, text=True, stdout=subprocess.PIPE,
                                           stderr=subprocess.PIPE)
                self.addCleanup(end, process)
                self.assertEqual("peer[0] 0.000 s | looping\n", process.stderr.readline())
                process.send_signal(signal.SIGINT)
                self.assertEqual(INTERRUPTED, process.wait(TIME_LIMIT_S))
                if "except" not in loop:
                    self.assertIn('File "mine.py"', process.stderr.read())


class Interpreter(PythonTest):
    def test_a_run_without_python_neither_needs_nor_loads_it(self):
        environment = {"CONCLAVE_PYTHON": "/no/such/python", "LD_DEBUG": "files"}
        said = self.expect(OK, self.conclave("run", PBFT_4, "--no-trace", environment=environment)).stderr
        self.assertIn("libsimgrid", said)
        self.assertNotIn("libpython", said)
        self.define("class Mine(Base): pass")
        self.assertIn("set CONCLAVE_PYTHON", self.expect(USAGE, self.conclave("run", "mine.yaml", environment=environment)).stderr)

    def test_a_virtual_environment_with_numpy(self):
        subprocess.run([sys.executable, "-m", "venv", "--without-pip", "--system-site-packages", self.folder / "venv"], check=True)
        packages, = self.folder.glob("venv/lib/*/site-packages")
        (packages / "only_here.py").write_text("VALUE = 7\n")
        self.define("import numpy, only_here\n" + in_main("""
            self.send(numpy.int64(0), Noted(""))
            self.note(numpy.ones(only_here.VALUE).sum())
            """))
        self.assertIn("only_here", self.rejection())
        activated = {"CONCLAVE_PYTHON": "", "PATH": f"{self.folder}/venv/bin:/usr/bin:/bin"}
        self.assertEqual(["7.0"], self.notes(agent=0, environment=activated))


if __name__ == "__main__":
    unittest.main()
