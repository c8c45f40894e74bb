"""Unchanged programs as processes: their memory, folders, command lines and ends."""

import fcntl
import json
import os
import shutil
import textwrap
import unittest

from application_support import ApplicationTest
from sizes import in_both_sizes, only_in_full, sample
from support import CHECK_FAILED, OK, USAGE

COUNTER = """
    import os, sqlite3, time
    import memory
    memory.starts += 1
    database = sqlite3.connect("starts.db")
    with database:
        database.execute("CREATE TABLE IF NOT EXISTS starts (at DEFAULT CURRENT_TIMESTAMP)")
        database.execute("INSERT INTO starts DEFAULT VALUES")
    print(memory.starts, *(at[-2:] for at, in database.execute("SELECT at FROM starts")))
    database.execute("INSERT INTO starts VALUES ('never committed')")
    time.sleep(100)
    """
RUNNING = "expected_final_state: running"


class Memory(ApplicationTest):
    def test_a_restart_loses_the_memory_and_only_lost_state_the_folder(self):
        self.write("memory.py", "starts = 0\n")
        restarts = {
            "{ behaviour: process_kill }": "1 00 03",
            "{ behaviour: power_failure }": "1 00 03",
            "{ behaviour: crash_recover }": "1 00 03",
            "{ behaviour: crash_recover, state: disk }": "1 00 03",
            "{ behaviour: crash_recover, state: lost }": "1 03",
        }
        for fault, expected in restarts.items():
            with self.subTest(fault):
                self.application(COUNTER, options=RUNNING, count=2,
                                 more=f"faults: [{fault[:-1]}, agents: 'node[0]', at: 2s, lasts: 1s }}]")
                self.assertEqual({"node[0]": ["1 00", expected], "node[1]": ["1 00"]}, self.output())
        self.assertEqual([], [name for name in self.files() if name.endswith(".db") and "/outputs/" not in name])

    def test_a_program_can_be_required_to_exit(self):
        restart = "faults: [{ behaviour: crash_recover, agents: node, at: 5s, lasts: 1s }]\n"
        for seconds, faults, code in ((4.5, "", OK), (20, "", CHECK_FAILED), (4.5, restart, CHECK_FAILED)):
            with self.subTest(seconds=seconds, faults=faults):
                self.application(f"import sys, time\ntime.sleep({seconds})\nsys.exit()", more="checks: [main_returns]\n" + faults)
                checks = self.run_json("run.yaml", "--no-trace", "--cause-runs=0", code=code)["checks"]
                self.assertEqual(("main_returns", "pass" if code == OK else "fail"), (checks[0]["name"], checks[0]["verdict"]))

    def test_a_kill_after_lost_state_keeps_the_new_folder(self):
        self.write("memory.py", "starts = 0\n")
        self.application(COUNTER, options=RUNNING, more="""
            faults:
              - { behaviour: process_kill, agents: node, at: 1s, lasts: 1s }
              - { behaviour: crash_recover, agents: node, at: 3s, lasts: 1s, state: lost }
              - { behaviour: process_kill, agents: node, at: 5s, lasts: 1s }
            """)
        self.assertEqual(["1 00", "1 00 02", "1 04", "1 04 06"], self.output()["node[0]"])

    def test_settings_of_the_interpreter_belong_to_one_process(self):
        self.application("""
            import logging, os, socket, sys, tempfile, threading, time
            if sys.argv[1] == "0":
                os.environ["MINE"] = "set"
                logging.basicConfig(level=logging.INFO, format="log %(message)s")
                socket.setdefaulttimeout(3)
                os.mkdir("below")
                os.chdir("below")
                tempfile.mkstemp()
            time.sleep(1)
            logging.getLogger("any").info("on")
            print(os.environ.get("MINE"), socket.getdefaulttimeout(), os.path.basename(os.getcwd()),
                  len(os.listdir(tempfile.gettempdir())), threading.current_thread() is threading.main_thread(), __name__)
            """, count=2, options="arguments: ['{rank}']")
        self.assertEqual({"node[0]": ["log on", "set 3.0 below 1 True __main__"], "node[1]": ["None None home 0 True __main__"]},
                         self.output())

    def install(self, name, code):
        self.write(f"site-packages/{name}.py", textwrap.dedent(code))
        self.environment["PYTHONPATH"] = str(self.folder / "site-packages")

    def test_each_process_has_its_own_installed_packages(self):
        self.install("registry/__init__", "")
        self.install("registry/names", "known = []")
        for imports in ("import registry.names, time", "import time; time.sleep(1); import registry.names",
                        "import registry, time; time.sleep(1); import registry.names"):
            with self.subTest(imports):
                self.application(f"{imports}; time.sleep(1); registry.names.known.append(1); print(registry.names.known)", count=2)
                self.assertEqual({"node[0]": ["[1]"], "node[1]": ["[1]"]}, self.output())
                self.assertEqual({}, self.advice)

    def test_each_process_has_its_own_dependencies_of_a_package(self):
        self.install("store", "items = []")
        for code in ("import store\ndef items(): return store.items", "def items(): import store; return store.items",
                     "import importlib\ndef items(): return importlib.import_module('store').items"):
            with self.subTest(code):
                self.install("service", code)
                self.application("import service, time; service.items().append(1); print(service.items()); time.sleep(2)", count=2,
                                 more="faults: [{ behaviour: process_kill, agents: 'node[0]', at: 1s, lasts: 1s }]")
                self.assertEqual({"node[0]": ["[1]", "[1]"], "node[1]": ["[1]"]}, self.output())

    def test_a_search_keeps_the_dependencies_of_processes_apart(self):
        self.install("store", "items = []")
        self.install("service", "from store import items")
        self.application("""
            import service, socket
            assert not service.items
            service.items.append(1)
            socket.socket(type=socket.SOCK_DGRAM).sendto(b"", ("node-0", 1))
            """, count=2)
        self.expect(OK, self.conclave("explore", "run.yaml", "--schedules=6", "--jobs=1", environment=self.environment))

    def test_a_search_repeats_the_execution_that_first_changes_a_dependency(self):
        self.install("store", "items = []")
        self.install("service", "from store import items")
        self.application("""
            import service, socket, sys, time
            port = socket.socket(type=socket.SOCK_DGRAM)
            port.bind(("", 1))
            port.sendto(b"", (sys.argv[1], 1))
            time.sleep(0.1)
            port.settimeout(0.1)
            try:
                port.recv(1)
            except TimeoutError:
                service.items.append(sys.argv[1])
            time.sleep(0.5)
            assert set(service.items) <= {sys.argv[1]}
            """, count=2, options="arguments: ['{peers}']")
        self.expect(OK, self.conclave("explore", "run.yaml", "--schedules=30", "--jobs=1", environment=self.environment))

    def test_the_tables_of_the_standard_library_belong_to_one_life(self):
        self.application("""
            import builtins, csv, logging, mimetypes, os, sys, time
            log = logging.getLogger("shop")
            if sys.argv[1] == "0" and not time.monotonic():
                builtins.shop = sys.shop = log.shop = 1
                mimetypes.add_type("text/shop", ".shop")
                csv.register_dialect("shop")
                os.umask(0o123)
            time.sleep(1)
            print(sum([hasattr(builtins, "shop"), hasattr(sys, "shop"), hasattr(log, "shop"), "shop" in csv.list_dialects(),
                       mimetypes.guess_type("a.shop")[0] == "text/shop", os.umask(0o22) == 0o123]))
            time.sleep(2)
            """, count=2, options="arguments: ['{rank}']",
                         more="faults: [{ behaviour: process_kill, agents: 'node[0]', at: 2s, lasts: 1s }]")
        self.assertEqual({"node[0]": ["6", "0"], "node[1]": ["0"]}, self.output())

    def test_what_a_standard_function_sets_belongs_to_one_life(self):
        self.application("""
            import logging, sqlite3, sys, time, urllib.request, warnings
            class Handler(urllib.request.BaseHandler):
                def data_open(self, request): return "own"
                handler_order = 0
            if sys.argv[1] == "0" and not time.monotonic():
                urllib.request.install_opener(urllib.request.build_opener(Handler))
                logging.setLogRecordFactory(lambda *arguments: Handler())
                sqlite3.register_converter("shop", Handler)
                warnings.filterwarnings("error", "shop")
            time.sleep(1)
            print(sum([urllib.request.urlopen("data:,") == "own", type(logging.makeLogRecord({})) is not logging.LogRecord,
                       "SHOP" in sqlite3.converters, warnings.filters[0][0] == "error"]))
            time.sleep(2)
            """, count=2, options="arguments: ['{rank}']",
                         more="faults: [{ behaviour: process_kill, agents: 'node[0]', at: 2s, lasts: 1s }]")
        self.assertEqual({"node[0]": ["4", "0"], "node[1]": ["0"]}, self.output())

    def test_a_patch_of_a_standard_module_belongs_to_one_life(self):
        self.application("""
            import os, string, sys, time, unittest.mock
            if sys.argv[1] == "0" and not time.monotonic():
                os.path.shop, string.digits = 1, ""
                del string.octdigits
                unittest.mock.patch("colorsys.ONE_THIRD", 0).start()
            time.sleep(1)
            print(sum([hasattr(os.path, "shop"), not string.digits, not hasattr(string, "octdigits"),
                       not __import__("colorsys").ONE_THIRD]))
            time.sleep(2)
            """, count=2, options="arguments: ['{rank}']",
                         more="faults: [{ behaviour: process_kill, agents: 'node[0]', at: 2s, lasts: 1s }]")
        self.assertEqual({"node[0]": ["4", "0"], "node[1]": ["0"]}, self.output())

    def test_many_processes_share_collections_but_no_finaliser_of_a_dead_one_acts(self):
        self.application("""
            import gc, os, time
            class Remover:
                def __del__(self, remove=os.remove, path=os.path.abspath("kept")):
                    remove(path)
            if not time.monotonic():
                open("kept", "w").close()
                remover = Remover()
                remover.itself = remover
                time.sleep(5)
            gc.collect()
            print(*os.listdir())
            """, count=20, more="faults: [{ behaviour: process_kill, agents: node, at: 1s, lasts: 1s }]")
        self.assertEqual([["kept"]] * 20, list(self.output().values()))

    def test_a_package_that_an_argument_names_has_its_own_imports(self):
        self.install("metrics", "names = []")
        self.install("shop", "import metrics; metrics.names.append('requests'); print(metrics.names)")
        self.application("import sys; __import__(sys.argv[1].partition(':')[0])", options="arguments: ['shop:app']", count=2)
        self.assertEqual({"node[0]": ["['requests']"], "node[1]": ["['requests']"]}, self.output())

    def test_a_package_with_a_compiled_module_is_shared_with_a_note(self):
        self.application("import numpy; numpy.visits = getattr(numpy, 'visits', 0) + 1; numpy.newaxis = numpy.visits", count=2)
        self.output()
        self.assertIn("`numpy.newaxis`", self.advice["shared_library"])

        self.install("service", "import numpy\ndef visit(): numpy.newaxis = object()")
        self.application("import service; service.visit()", count=2)
        self.output()
        self.assertIn("`numpy.newaxis`", self.advice["shared_library"])

    def test_a_cache_survives_neither_a_kill_nor_the_execution_of_a_search(self):
        self.install("store", "import functools\n@functools.cache\ndef database(): return []")
        self.application("""
            import socket, store, time
            assert not store.database()
            store.database().append(1)
            socket.socket(type=socket.SOCK_DGRAM).sendto(b"", ("node-0", 1))
            time.sleep(2)
            """, more="faults: [{ behaviour: process_kill, agents: node, at: 1s, lasts: 1s }]")
        self.output()
        self.expect(OK, self.conclave("explore", "run.yaml", "--schedules=6", "--jobs=1", environment=self.environment))

    def test_processes_share_no_database_in_memory(self):
        self.application("""
            import sqlite3, time
            first, second = (sqlite3.connect("file:orders?mode=memory&cache=shared", uri=True) for _ in range(2))
            first.execute("CREATE TABLE t (x)")
            print(second.execute("SELECT * FROM t").fetchall())
            time.sleep(1)
            """, count=2)
        self.assertEqual({"node[0]": ["[]"], "node[1]": ["[]"]}, self.output())

    def test_an_import_can_start_threads(self):
        self.install("progress", "import threading; timer = threading.Timer(0.5, print, ['slow']); timer.start(); timer.cancel()")
        self.install("flusher", "import threading; threading.Timer(0.5, print, ['flushed']).start()")
        for first_line in ("", "import time; time.sleep(1)"):
            self.application(f"{first_line}\nimport progress, flusher", count=2)
            self.assertEqual({"node[0]": ["flushed"], "node[1]": ["flushed"]}, self.output())

    def test_a_killed_process_loses_the_state_of_an_installed_package(self):
        self.write("site-packages/registry.py", "known = []\n")
        self.write("site-packages/plugin.py", "from registry import known\n")
        self.environment["PYTHONPATH"] = str(self.folder / "site-packages")
        self.application("import plugin, registry, time; plugin.known.append(1); print(registry.known); time.sleep(2)",
                         more="faults: [{ behaviour: process_kill, agents: node, at: 1s, lasts: 1s }]")
        self.assertEqual({"node[0]": ["[1]", "[1]"]}, self.output())
        self.assertEqual({}, self.advice)

    def test_a_package_that_keeps_the_standard_streams_writes_as_the_running_process(self):
        self.write("site-packages/banner.py", "from sys import stderr, stdout\n")
        self.environment["PYTHONPATH"] = str(self.folder / "site-packages")
        self.application("import banner; print('out', file=banner.stdout); print('error', file=banner.stderr)")
        self.assertEqual({"node[0]": ["out", "error"]}, self.output())


class Stacks(ApplicationTest):
    def test_a_thread_does_not_inherit_the_depth_of_its_creator(self):
        self.application("""
            import threading, time
            def relay(left):
                time.sleep(0.001)
                if left:
                    following = threading.Thread(target=relay, args=[left - 1])
                    following.start()
                    following.join()
                else:
                    print("last")
            relay(300)
            """)
        self.assertEqual({"node[0]": ["last"]}, self.output())


class Folders(ApplicationTest):
    def test_compiled_code_cannot_remove_a_real_file(self):
        file = self.write("mine.txt", "")
        self.application(f"import ctypes; ctypes.CDLL(None).unlink({bytes(file)!r})")
        self.run_json("run.yaml", code=CHECK_FAILED)
        self.assertTrue(file.exists())

    def test_each_agent_gets_a_copy_and_the_result_folder_has_all_inputs(self):
        self.write("project/data/deep/start.txt", "given")
        self.write("project/shop/__init__.py", "")
        self.write("project/shop/late.py", "WORD = 'late'\n")
        self.write("project/shop/cli.py", textwrap.dedent("""
            import pathlib, socket
            async def main():
                from . import late
                file = pathlib.Path("deep/start.txt")
                file.write_text(file.read_text() + " " + late.WORD)
                print(file.read_text())
            """))
        self.application("", count=2, run="shop.cli:main", options="source: project, folder: project/data")
        expected = {"node[0]": ["given late"], "node[1]": ["given late"]}
        self.assertEqual(expected, self.output("--out", "first", "--copy-data"))
        self.assertEqual("given", (self.folder / "project/data/deep/start.txt").read_text())
        shutil.rmtree(self.folder / "project")
        self.assertEqual(expected, self.output(file="first/scenario.yaml"))

    def test_a_sweep_runs_again_after_a_module_has_changed(self):
        self.application("import importlib; importlib.import_module('late')")
        self.write("sweep.yaml", "scenario: run.yaml\nrepetitions: 1\n")
        for code, verdict in (("", OK), ("assert False", CHECK_FAILED)):
            self.write("late.py", code)
            done = self.conclave("sweep", "run", "sweep.yaml", "--jobs", 1)
            self.assertEqual(verdict == CHECK_FAILED, "no_exceptions" in done.stdout + done.stderr, done.stdout + done.stderr)

    def test_sqlite_waits_for_a_lock_in_simulated_time(self):
        self.application("""
            import sqlite3, threading, time
            first = sqlite3.connect("a.db", check_same_thread=False)
            first.execute("CREATE TABLE t (x)")
            first.execute("INSERT INTO t VALUES (random())")
            threading.Timer(2, first.commit).start()
            try:
                sqlite3.connect("a.db", timeout=1).execute("INSERT INTO t VALUES (1)")
            except sqlite3.OperationalError as error:
                print(error, round(time.monotonic()))
            second = sqlite3.connect("a.db")
            second.cursor().execute("INSERT INTO t VALUES (1)")
            print(*second.execute("SELECT count(*), datetime('now', '+1 day'), date('2020-02-03') FROM t").fetchone())
            """)
        self.assertEqual(["database is locked 1", "2 2000-01-02 00:00:02 2020-02-03"], self.output()["node[0]"])


class CommandLines(ApplicationTest):
    def test_placeholders(self):
        self.application("import os, sys; print(sys.argv[1:], os.environ['PEERS'])", count=3, options="""
            arguments: ['{rank}/{count}', '{host:1}', '{*peers:2}', '{hosts.node}', '{{rank}}', '{"a": 1}'],
            environment: ['PEERS={peers}']""")
        arguments = ["1/3", "node-1:1", "node-0:2", "node-2:2", "node-0,node-1,node-2", "{rank}", '{"a": 1}']
        self.assertEqual([f"{arguments} node-0,node-2"], self.output()["node[1]"])

    @in_both_sizes
    def test_mistakes_are_rejected(self):
        for run, options, message in sample([
                ("mian.py", "", "mian.py"), ("absent:main", "", "there is no module `absent`"),
                ("'uvicorn shop:app'", "", "give its arguments under `arguments`"),
                ("main.py", "folder: nowhere", "no folder `nowhere`"),
                ("main.py", "arguments: ['{rnak}']", "did you mean `{rank}`"),
                ("main.py", "environment: [=1]", "expected NAME=value"),
                ("main.py", "arguments: ['{hosts.nodes}']", "there is no group `nodes`"),
                ("main.py", "fresh: [json]", "cannot list"),
                ("main.py", "fresh: [absent]", "there is no module `absent`")], 3):
            with self.subTest(message):
                self.application("", run=run, options=options)
                error = self.expect(USAGE, self.conclave("validate", "run.yaml")).stderr
                self.assertRegex(error, r"run.yaml:\d+:\d+")
                self.assertIn(message, error)

    def test_list_has_it_without_an_interpreter(self):
        listed = json.loads(self.expect(OK, self.conclave("list", "--json", environment={"CONCLAVE_PYTHON": "/nowhere"})).stdout)
        explained, = json.loads(self.expect(OK, self.conclave("explain", "python_application", "--json")).stdout)
        self.assertEqual([{key: explained[key] for key in ("kind", "name", "family", "summary")}],
                         [each for each in listed if each["name"] == "python_application"])

    def test_explain_lists_the_options(self):
        self.assertIn("fresh", self.expect(OK, self.conclave("explain", "python_application")).stdout)


class Ends(ApplicationTest):
    def test_a_kill_runs_no_code_that_can_be_observed(self):
        self.application("""
            import atexit, fcntl, logging, mmap, os, sqlite3, time
            if os.path.exists("buffered"):
                fcntl.flock(os.open("lock", os.O_RDWR), fcntl.LOCK_EX | fcntl.LOCK_NB)
                print(sorted(os.listdir()), repr(open("buffered").read()), open("mapped").read(),
                      sqlite3.connect("a.db").execute("SELECT count(*) FROM t").fetchone())
                time.sleep(100)

            class Saver:
                def __del__(self):
                    open("finalised", "w").close()
            saver = Saver()
            atexit.register(print, "at exit")
            fcntl.flock(os.open("lock", os.O_RDWR | os.O_CREAT), fcntl.LOCK_EX)
            open("mapped", "w").write("old")
            mapping = mmap.mmap(os.open("mapped", os.O_RDWR), 3)
            database = sqlite3.connect("a.db", isolation_level=None)
            database.execute("CREATE TABLE t (x)")
            with open("buffered", "w") as file:
                file.write("in the buffer")
                try:
                    time.sleep(100)
                finally:
                    for action in (lambda: print("printed"), lambda: logging.error("logged"), lambda: os.remove("lock"),
                                   lambda: open("new", "w"), lambda: mapping.write(b"new"), file.flush,
                                   lambda: database.execute("INSERT INTO t VALUES (1)"), lambda: os._exit(7)):
                        try:
                            action()
                        except BaseException:
                            pass
            """, options=RUNNING, more="faults: [{ behaviour: process_kill, agents: node, at: 1s, lasts: 1s }]")
        self.assertEqual({"node[0]": ["['a.db', 'buffered', 'lock', 'mapped'] '' old (0,)"]}, self.output())

    def test_an_exit_waits_for_threads_and_closes_the_sockets(self):
        self.application("""
            import atexit, socket, sys, threading, time
            if sys.argv[1] == "0":
                server = socket.create_server(("", 80))
                connection = server.accept()
                threading.Timer(2, print, ["thread"]).start()
                daemon = threading.Timer(3, print, ["daemon"])
                daemon.daemon = True
                daemon.start()
                atexit.register(print, "at exit")
                sys.exit()
            print(socket.create_connection(("node-0", 80)).recv(1), round(time.monotonic()))
            """, count=2, options="arguments: ['{rank}']")
        self.assertEqual({"node[0]": ["thread", "at exit"], "node[1]": ["b'' 2"]}, self.output())
        self.assertEqual({}, self.advice)

    def test_an_exit_code_or_an_exception_fails_the_run(self):
        for code, expected in (("import argparse; argparse.ArgumentParser().parse_args(['x'])", "exit code 2(?s:.*)unrecognized"),
                               ("import sys; sys.exit(True)", "exit code 1"),
                               ("import os; os._exit(3)", "exit code 3"), ("1 / 0", r"ZeroDivisionError(?s:.*)main.py\", line 1")):
            self.application(code)
            done = self.expect(CHECK_FAILED, self.conclave("run", "run.yaml", "--json", "--no-trace"))
            self.assertRegex(json.loads(done.stdout)["checks"][0]["detail"], expected)

    def test_no_folder_is_left(self):
        self.environment["TMPDIR"] = str(self.folder / "temporary")
        os.mkdir(self.environment["TMPDIR"])
        self.application("import time; open('a', 'w'); print('up'); time.sleep(100)", options=RUNNING)
        self.output("--twice")
        self.assertEqual([], os.listdir(self.environment["TMPDIR"]))

    def test_the_folder_of_a_killed_run_is_removed_by_the_next_run(self):
        temporary = self.folder / "temporary"
        temporary.mkdir()
        self.environment["TMPDIR"] = str(temporary)
        self.application("import ctypes; getattr(ctypes.CDLL(None), 'raise')(9)")
        self.conclave("run", "run.yaml", "--no-trace", environment=self.environment)
        left, = temporary.iterdir()
        self.application("")
        with open(left / "lock") as lock:
            fcntl.flock(lock, fcntl.LOCK_EX)  # as if its run were still going on
            self.output()
            self.assertEqual([left], list(temporary.iterdir()))
        self.output()
        self.assertEqual([], list(temporary.iterdir()))

    def test_a_kill_during_the_removal_of_a_folder_leaves_its_lock(self):
        temporary = self.folder / "temporary"
        temporary.mkdir()
        self.environment["TMPDIR"] = str(temporary)
        self.application("""
            import ctypes, sys
            def kill_at_lock(event, arguments, kill=getattr(ctypes.CDLL(None), "raise")):
                if event == "os.remove" and arguments[0] == "lock":
                    kill(9)
            sys.addaudithook(kill_at_lock)
            """, count=9)
        self.conclave("run", "run.yaml", "--no-trace", environment=self.environment)
        self.assertEqual([["lock"]], [self.files(each) for each in temporary.iterdir()])

    @only_in_full
    def test_the_explanation_of_a_kill_counts_no_writes_or_records(self):
        self.application("""
            import socket, sys, time
            if sys.argv[1] == "0":
                connection, _ = socket.create_server(("", 80)).accept()
                time.sleep(1)
                connection.sendall(b"x")
            else:
                assert socket.create_connection(("node-0", 80)).recv(1)
            """, count=2, options="arguments: ['{rank}']")
        others = "losses", "delays", "duplicates", "partitions", "one_way_partitions", "restarts", "pauses", "connection_resets"
        found = self.expect(CHECK_FAILED, self.conclave("explore", "run.yaml", "--schedules", 60, "--jobs", 1,
                                                        *(f"--without={kind}" for kind in others))).stdout
        self.assertRegex(found, "stops, and loses its memory(?s:.*)restarts as a new process")
        self.assertNotRegex(found, "unsynced|stored records")


if __name__ == "__main__":
    unittest.main()
