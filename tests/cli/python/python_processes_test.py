"""What an ordinary Python agent has in common with a process, and the notes about what it has not."""

import textwrap
import unittest

from python_support import SCENARIO, PythonTest, in_main
from support import CHECK_FAILED, OK, USAGE

ALONE = SCENARIO.replace("count: 3", "count: 1")
REAL_FILES = "python_outside_access: true\n"
IMPORTS = "import ctypes, logging, os, pathlib, select, signal, socket, sqlite3, time, traceback\n"


class ProcessTest(PythonTest):
    def main(self, body, before="", blocking=True, **settings):
        code = in_main(body).replace("async def main", "def main" if blocking else "async def main")
        self.define(IMPORTS + textwrap.dedent(before) + code, **settings)

    def advice(self, kind, *arguments, **options):
        found = [each["text"] for each in self.simulate(*arguments, **options)["advisories"] if each["kind"] == kind]
        return found[0] if found else None


class Crashes(ProcessTest):
    def test_a_crash_writes_and_logs_nothing(self):
        cleanup = """
            if self.now > 0:
                return
            shared.write("before ")
            with open("own.txt", "w") as own:
                own.write("in the buffer")
                try:
                    WAIT(100)
                finally:
                    print("printed")
                    logging.error("logged")
                    shared.write("after")
                    try:
                        open("new.txt", "w")
                    except OSError:
                        database.execute("CREATE TABLE t (x)")
            """
        before = "shared, database = open('shared.txt', 'w'), sqlite3.connect('a.db')\n"
        for fault in ("crash_recover, lasts: 1s, state: lost", "crash"):
            for wait in ("time.sleep", "await asyncio.sleep"):
                with self.subTest(fault=fault, wait=wait):
                    self.main(cleanup.replace("WAIT", wait), before, blocking=wait == "time.sleep", scenario=ALONE,
                              more=f"faults: [{{ behaviour: {fault}, agents: peer, at: 1s }}]\n{REAL_FILES}")
                    self.assertEqual("", self.expect(OK, self.conclave("run", "mine.yaml", "--no-trace")).stderr)
                    self.assertEqual(["", ""], [(self.folder / name).read_text() for name in ("own.txt", "a.db")])
                    self.assertNotIn("after", (self.folder / "shared.txt").read_text())
                    self.assertFalse((self.folder / "new.txt").exists())

    def test_the_finaliser_of_an_agent_with_callbacks_writes_nothing(self):
        self.define("""
            import gc
            class Mine(Base):
                def on_start(self):
                    self.is_first, self.cycle = self.now == 0, self
                    gc.collect()

                def __del__(self):
                    if self.is_first:
                        open("saved.txt", "w").close()
            """, "faults: [{ behaviour: crash_recover, agents: peer, at: 1s, lasts: 1s, state: lost }]", ALONE + REAL_FILES)
        self.simulate()
        self.assertFalse((self.folder / "saved.txt").exists())

    def test_an_error_in_the_cleanup_of_a_task_fails_nothing(self):
        self.main("asyncio.run(serve())\n", """
            async def close():
                raise ValueError

            async def serve():
                try:
                    await asyncio.sleep(100)
                finally:
                    asyncio.create_task(close())
                    await asyncio.sleep(0)
                    await asyncio.sleep(0)
            """, scenario=ALONE, more="faults: [{ behaviour: crash_recover, agents: peer, at: 1s, lasts: 1s, state: lost }]")
        self.assertEqual("", self.expect(OK, self.conclave("run", "mine.yaml", "--no-trace")).stderr)

    def test_the_end_of_a_run_saves_results_but_reports_no_errors(self):
        self.main("""
            try:
                time.sleep(100)
            except BaseException:
                pathlib.Path("results.txt").write_text("saved")
                traceback.print_exc()
                logging.exception("failed")
                os._exit(1)
            """, "logging.basicConfig()\n", scenario=ALONE)
        self.assertEqual("", self.expect(OK, self.conclave("run", "mine.yaml", "--no-trace", "--twice", "--out=run")).stderr)
        self.assertEqual("saved", (self.folder / "run/outputs/results.txt").read_text())


class Notes(ProcessTest):
    def test_a_variable_that_agents_or_lives_share(self):
        restart = "faults: [{ behaviour: crash_recover, agents: peer, at: 5s, lasts: 1s, state: lost }]"
        before = "orders = {'open': []}\nclass Store:\n    total = 0\n"
        cases = (("orders['open'].append(1)", SCENARIO, "", "`mine.orders`"),
                 ("Store.total += 1", ALONE, restart, "`mine.Store.total`"),
                 ("orders['open'].append(1)", ALONE, "", None), ("self.note(orders)", SCENARIO, "", None),
                 ("[time.sleep(0.001) for _ in range(3000)], orders.clear()", SCENARIO, "", "`mine.orders`"))
        for change, scenario, more, name in cases:
            with self.subTest(change):
                self.main(f"time.sleep(1)\n{change}\n", before, scenario=scenario, more=more)
                note = self.advice("shared_variable", "--strict", "--set=expect.warnings=[optional shared_variable]")
                self.assertIn(name, note) if name else self.assertIsNone(note)

    def test_shared_state_is_found_wherever_a_module_keeps_it(self):
        self.write("site-packages/store.py", "items, _hidden = [], []\ndef put(item): _hidden.append(item)\n")
        before = """
            import functools, os, sys
            sys.path.append(os.path.abspath("site-packages"))
            import store
            def by_default(items=[]): return items
            by_closure = (lambda items: lambda: items)([])
            def with_attribute(): pass
            @functools.cache
            def cached(): return []
            @functools.cache
            def only_read(n): return [n]
            class Slotted: __slots__ = ("value",)
            slotted, deep, large = Slotted(), [[[[[[[]]]]]]], [0] * 500
            """
        changes = ("by_default().append(1); by_closure().append(1); with_attribute.value = 1; cached().append(1); only_read(1)",
                   "slotted.value = 1; deep[0][0][0][0][0][0].append(1); large[250] = 1; store.items.append(1)")
        names = ("`mine.by_closure()`, `mine.by_default()`, `mine.cached(...)`, `mine.with_attribute()`, which",
                 "`mine.deep`, `mine.large`, `mine.slotted`, `store.items`, which")
        for change, expected in zip(changes, names):
            self.main(f"{change}\n", before)
            self.assertIn(expected, self.advice("shared_variable", "--set=expect.warnings=[shared_variable]"))

        self.main("store.put(1)\n", before)
        self.assertIn("`store._hidden`", self.advice("shared_library"))

    def test_shared_state_is_found_in_any_kind_of_container(self):
        before = """
            import functools, itertools, types, weakref
            class Table(dict): pass
            class Row(list): __slots__ = ("count",)
            class Kind: __instances__ = []
            table, row, __state__, proxy = Table(), Row(), [], types.MappingProxyType({"a": []})
            by_key, by_value, members = weakref.WeakKeyDictionary(), weakref.WeakValueDictionary(), weakref.WeakSet()
            queue, event = asyncio.Queue(), asyncio.Event()
            numbers, squares, turns = iter(range(9)), (n * n for n in range(9)), itertools.cycle("ab")
            @functools.singledispatch
            def overloaded(value): pass
            @overloaded.register
            def _(value: int, seen=[]): seen.append(value)
            @overloaded.register
            def _(value: str): pass
            """
        cases = (("table.count = row.count = 1; proxy['a'].append(1); overloaded(1)", "overloaded() proxy row table"),
                 ("by_key[self] = 1; by_value[self.id] = self; members.add(self)", "by_key by_value members"),
                 ("Kind.__instances__.append(1); __state__.append(1)", "Kind.__instances__ __state__"),
                 ("queue.put_nowait(1); event.set()", "event queue"),
                 ("next(numbers), next(squares), next(turns)", "numbers squares turns"))
        for change, names in cases:
            with self.subTest(change):
                self.main(f"{change}\n", before)
                self.assertIn("changed " + ", ".join(f"`mine.{name}`" for name in names.split()) + ", which",
                              self.advice("shared_variable", "--set=expect.warnings=[optional shared_variable]") or "")

    def test_reading_shares_nothing(self):
        self.main("""
            Mode.A | Mode.B, ~Mode.A, overloaded(True), row.total, Plain.__annotations__, copy.copy(Plain()), gc.collect()
            self.broadcast(Ping())
            for _ in Plain.members:
                await asyncio.sleep(1)
            """, """
            import copy, enum, functools, gc, weakref
            @conclave.message
            class Ping: pass
            Mode = enum.Flag("Mode", "A B")
            @functools.singledispatch
            def overloaded(value): pass
            class Row(list):
                total = functools.cached_property(sum)
            class Plain:
                members = weakref.WeakSet()
            row, namespace, kept, garbage = Row(), vars(Plain), Plain(), Plain()
            Plain.members.update([kept, garbage])
            garbage.cycle = garbage
            del garbage
            """, blocking=False)
        self.assertIsNone(self.advice("shared_variable", "--set=expect.warnings=[optional shared_variable]"))
        search = self.expect(OK, self.conclave("explore", "mine.yaml", "--jobs=1", "--schedules=5", "--state=state"))
        self.assertNotIn("have changed", search.stdout + search.stderr)

    def test_a_file_that_an_earlier_run_has_written(self):
        self.write("input.txt", "given")
        self.main("""
            open("log.txt", "a").write(open("input.txt").read())
            file = pathlib.Path("count.txt")
            file.write_text(file.read_text() + "1" if file.exists() else "")
            """, scenario=ALONE + REAL_FILES)
        self.assertIsNone(self.advice("carried_file"))
        self.assertIn("has read `count.txt`, which", self.advice("carried_file"))


class CompiledCode(ProcessTest):
    def test_a_wait_fails_the_agent(self):
        self.main("zmq.Context.instance().socket(zmq.PULL).recv()\n", "import zmq\n", scenario=ALONE)
        result = self.simulate(code=CHECK_FAILED)
        self.assertRegex(result["checks"][0]["detail"], r"(?s)peer\[0\].*waits in compiled code.*mine.py\", line \d+, in main")

    def test_a_wait_that_no_signal_ends(self):
        self.main("""
            library, mutex = ctypes.CDLL(None), ctypes.create_string_buffer(64)
            library.pthread_mutex_lock(mutex)
            library.pthread_mutex_lock(mutex)
            """, scenario=ALONE)
        self.assertRegex(self.expect(USAGE, self.conclave("run", "mine.yaml")).stderr,
                         r"(?s)peer\[0\] waits in compiled code.*mine.py\", line \d+ in main")


class EntryPoints(ProcessTest):
    def test_copies_and_pairs_of_sockets_and_pipes(self):
        self.main("""
            signal.signal(signal.SIGTERM, signal.SIG_IGN)
            with socket.create_server(("", 80)) as original:
                listening = socket.socket(fileno=socket.fromfd(original.fileno(), socket.AF_INET, socket.SOCK_STREAM).detach())
            socket.create_connection(("localhost", 80)).sendall(b"copy")
            self.note(listening.accept()[0].recv(9))
            (left, right), (reader, writer) = socket.socketpair(), os.pipe()
            loop = asyncio.SelectorEventLoop()
            loop.call_later(1, left.send, b"pair")
            self.note(loop.run_until_complete(loop.sock_recv(right.setblocking(False) or right, 9)), round(self.now))
            threading.Timer(1, os.write, [writer, b"pipe"]).start()
            self.note(select.select([reader, right], [], [])[0] == [reader], os.read(reader, 9), round(self.now))
            """, "import threading\n", scenario=ALONE)
        self.assertEqual(["b'copy'", "b'pair' 1", "True b'pipe' 2"], self.notes("--twice"))

    def test_the_socket_methods_of_the_agents_loop(self):
        self.main("""
            loop, listening, client = asyncio.get_running_loop(), socket.create_server(("", 80)), socket.socket()
            listening.setblocking(False), client.setblocking(False)
            loop.add_reader(listening, lambda: self.note("readable", loop.remove_reader(listening)))
            await loop.sock_connect(client, ("localhost", 80))
            accepted, _ = await loop.sock_accept(listening)
            await loop.sock_sendall(client, b"one two")
            self.note(await loop.sock_recv(accepted, 3))
            client.close()
            await asyncio.sleep(1)
            reader, writer = await asyncio.open_connection(sock=accepted)
            self.note(await reader.read())
            await asyncio.start_server(lambda reader, writer: writer.write(b"served"), sock=listening)
            reader, writer = await asyncio.open_connection("localhost", 80)
            self.note(await reader.read(9))
            """, blocking=False, scenario=ALONE)
        self.assertEqual(["readable True", "b'one'", "b' two'", "b'served'"], self.notes())


if __name__ == "__main__":
    unittest.main()
