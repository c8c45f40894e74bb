"""An application changes no real file, uses no real socket and sees nothing of the shell, even through compiled code."""

import ctypes
import errno
import json
import os
import socket
import sqlite3
import textwrap
import unittest

from application_support import ApplicationTest, group
from support import CHECK_FAILED, OK, USAGE

PRELUDE = """\
import ctypes, os, pathlib, socket, struct, sys
libc, here = ctypes.CDLL(None), pathlib.Path(__file__).parent
"""
ORDERS = "<orders><order/></orders>"
EMPTY_ORDERS = """
    from lxml import etree
    tree = etree.parse({path})
    tree.getroot().clear()
    tree.write({path})
    """
UNIX_ADDRESS = "address = struct.pack('H108s', socket.AF_UNIX, os.fsencode(sys.argv[1]))\n"


def without_calls(*calls):
    """Makes this process and its children see a kernel without these system calls."""
    library, allow, fail = ctypes.CDLL("libseccomp.so.2"), 0x7fff0000, 0x50000
    library.seccomp_init.restype = ctypes.c_void_p
    rules = ctypes.c_void_p(library.seccomp_init(allow))
    for call in calls:
        assert library.seccomp_rule_add(rules, fail | errno.ENOSYS, library.seccomp_syscall_resolve_name(call), 0) == 0
    assert library.seccomp_load(rules) == 0


class GuardTest(ApplicationTest):
    before_start = None

    def setUp(self):
        super().setUp()
        self.orders = self.write("project/orders.xml", ORDERS).resolve()

    def command(self, code, *arguments):
        return self.expect(code, self.conclave(*arguments, environment=self.environment, preexec_fn=self.before_start))

    def install(self, name, code):
        """Makes an installed package, and a program that imports it."""
        self.write(f"site-packages/{name}.py", textwrap.dedent(code))
        self.environment["PYTHONPATH"] = str(self.folder / "site-packages")
        self.application(f"import {name}", count=2)

    def install_for_protocol(self, name, code, imports_late=False, more=""):
        """Makes an installed package, and a protocol that imports it at the top of its file or in a handler."""
        self.install(name, code)
        self.write("mine.py", textwrap.dedent(f"""
            import conclave{"" if imports_late else ", " + name}
            @conclave.protocol("mine")
            class Mine(conclave.Agent):
                def on_start(self):
                    import {name}
            """))
        self.write("run.yaml", "python: [mine.py]\nagents: [{ group: node, stack: [mine] }]\nstop_at: 1s\n" + more)

    def protocol(self, on_import="", on_start="pass", more=""):
        """Each piece of code is one line."""
        self.write("mine.py", textwrap.dedent(f"""
            import conclave, logging, os, sqlite3
            {on_import}
            @conclave.protocol("mine")
            class Mine(conclave.Agent):
                def on_start(self):
                    {on_start}
            """))
        self.write("run.yaml", "python: [mine.py]\nagents: [{ group: node, stack: [mine] }]\nstop_at: 1s\n" + more)

    def run_program(self, code, program, *flags, argument="", options=""):
        """Returns the detail of `no_exceptions`."""
        self.write("project/shop/main.py", PRELUDE + textwrap.dedent(program))
        self.scenario(group("node", "project/shop/main.py", f"arguments: ['{argument}'], {options}"))
        result = self.run_json("run.yaml", "--out=out", *flags, code=code, preexec_fn=self.before_start)
        self.advice = {each["kind"]: each["text"] for each in result["advisories"]}
        return result["checks"][0]["detail"]

    def own_socket(self, kind=socket.SOCK_STREAM):
        """A Unix socket in the test's folder."""
        own = socket.socket(socket.AF_UNIX, kind | socket.SOCK_NONBLOCK)
        self.addCleanup(own.close)
        own.bind(str(self.folder / f"socket{kind:d}"))
        if kind == socket.SOCK_STREAM:
            own.listen()
        return own


class OnEverySystem:
    def test_the_import_of_a_package_changes_only_the_files_of_each_agent(self):
        till = self.write("till.txt", "mine")
        self.install("till", f"""
            for path in ("till.txt", "{self.orders}"):
                with open(path, "w") as file:
                    file.write("new")
            """)
        self.command(OK, "validate", "run.yaml")
        self.command(OK, "run", "run.yaml", "--out=out")
        self.assertEqual(("mine", ORDERS), (till.read_text(), self.orders.read_text()))
        self.assertEqual(["new"] * 2, [(self.folder / f"out/outputs/node-{rank}/home/till.txt").read_text() for rank in (0, 1)])

    def test_the_package_of_a_protocol_changes_real_files_only_if_the_scenario_allows_it(self):
        till = self.write("till.txt", "mine")
        code = f"import os; open('till.txt', 'w').close(); os.remove('{self.orders}')"
        for imports_late in (False, True):
            self.install_for_protocol("till", code, imports_late)
            self.command(OK, "validate", "run.yaml")
            self.assertRegex(self.command(OK, "run", "run.yaml").stdout, r"(?s)import of `till`.*`python_outside_access:")
            self.assertEqual(("mine", ORDERS), (till.read_text(), self.orders.read_text()))

        self.install_for_protocol("till", code, more="python_outside_access: true")
        self.command(OK, "validate", "run.yaml")
        self.assertEqual(("", False), (till.read_text(), self.orders.exists()))

    def test_a_protocol_changes_only_copies_and_the_result_folder_keeps_them(self):
        self.environment["TMPDIR"] = str(self.write("temporary/other", "").parent)
        till = self.write("till.txt", "mine")
        code = {"on_import": "logging.basicConfig(filename='log.txt'); open('till.txt', 'w').close()",
                "on_start": f"os.remove('{self.orders}'); logging.error(os.path.getsize('till.txt')); sqlite3.connect('a.db')"}
        self.protocol(**code)
        self.write("sweep.yaml", "scenario: run.yaml\nrepetitions: 3\n")
        self.command(OK, "validate", "run.yaml")
        self.assertNotIn("no_exceptions", self.command(OK, "sweep", "run", "sweep.yaml", "--jobs=1").stdout)
        self.assertRegex(self.command(OK, "run", "run.yaml", "--out=out", "--twice").stdout, "(?s)`a.db`.*`python_outside_access:")

        self.assertEqual(("mine", ORDERS), (till.read_text(), self.orders.read_text()))
        self.assertEqual([], [*self.folder.glob("log.txt"), *self.folder.glob("a.db"), *self.folder.glob("temporary/conclave*")])
        self.assertEqual("ERROR:root:0\n", (self.folder / "out/outputs/log.txt").read_text())

        self.protocol(**code, more="python_outside_access: true")
        self.command(OK, "run", "run.yaml")
        self.assertEqual(("", False), (till.read_text(), self.orders.exists()))

    def test_python_reads_any_file_of_the_project(self):
        self.write("project/data/deep/large", "x" * (2 << 20))
        self.run_program(OK, """
            file = here.parent / "data/deep/large"
            assert os.access(file, os.R_OK) and len(file.read_text()) == file.stat().st_size == 2 << 20
            """)


class WithCompiledPackages(OnEverySystem):
    def test_a_file_of_the_project_is_not_overwritten(self):
        large = self.write("project/shop/large.xml", ORDERS + " " * (2 << 20))
        self.run_program(CHECK_FAILED, EMPTY_ORDERS.format(path="str(here / 'large.xml')"))
        self.assertTrue(large.read_text().startswith(ORDERS))

    def test_compiled_code_reads_a_large_file_of_the_project(self):
        self.write("project/shop/large.xml", ORDERS + " " * (2 << 20))
        self.run_program(OK, "from lxml import etree; etree.parse(str(here / 'large.xml'))")

    def test_the_import_of_a_package_changes_no_real_file_through_compiled_code_or_a_program(self):
        self.install("till", f"""
            import subprocess
            from lxml import etree
            subprocess.run(["rm", "{self.orders}"], stderr=subprocess.DEVNULL)
            etree.ElementTree(etree.Element("orders")).write("{self.orders}")
            """)
        self.command(OK, "validate", "run.yaml")
        self.command(CHECK_FAILED, "run", "run.yaml")
        self.assertEqual(ORDERS, self.orders.read_text())

    def test_the_package_of_a_protocol_changes_no_real_file_through_compiled_code(self):
        code = "import contextlib\nwith contextlib.suppress(OSError):" + EMPTY_ORDERS.format(path=repr(str(self.orders)))
        for imports_late in (False, True):
            self.install_for_protocol("till", code, imports_late)
            self.command(OK, "run", "run.yaml")
            self.assertEqual(ORDERS, self.orders.read_text())

    def test_a_protocol_changes_no_real_file_through_compiled_code(self):
        change = f"etree.ElementTree(etree.Element('orders')).write('{self.orders}')"
        self.protocol(f"from lxml import etree; {change}")
        self.command(USAGE, "validate", "run.yaml")
        for code in (("from lxml import etree", change), ("", f"from lxml import etree; {change}")):
            self.protocol(*code)
            self.command(CHECK_FAILED, "run", "run.yaml")
        self.assertEqual(ORDERS, self.orders.read_text())

    def test_zeromq_is_refused_at_its_first_socket_even_if_the_error_is_caught(self):
        sink = self.own_socket()
        detail = self.run_program(CHECK_FAILED, """
            import contextlib, zmq
            link = zmq.Context().socket(zmq.PUSH)
            link.bind("inproc://harmless")
            with contextlib.suppress(Exception):
                link.connect("ipc://" + sys.argv[1])
            """, argument=sink.getsockname())
        self.assertRegex(detail, r"(?s)ZeroMQ would use a real socket.*link.connect")
        self.assertRaises(BlockingIOError, sink.accept)


class WithoutKernelGuards(OnEverySystem, GuardTest):
    before_start = staticmethod(lambda: without_calls(b"seccomp", b"landlock_create_ruleset"))

    def test_a_compiled_package_is_refused_before_it_runs(self):
        for first_line in ("", "import time; time.sleep(1)"):
            self.application(first_line + textwrap.dedent(EMPTY_ORDERS.format(path=repr(str(self.orders)))))
            self.assertRegex(self.command(USAGE, "run", "run.yaml").stderr, r"(?s)`lxml`.*`outside_changes:\s+report`")
            self.assertEqual(ORDERS, self.orders.read_text())

    def test_the_compiled_package_of_a_protocol_is_refused_too(self):
        self.install_for_protocol("till", EMPTY_ORDERS.format(path=repr(str(self.orders))))
        self.assertRegex(self.command(USAGE, "validate", "run.yaml").stderr, r"(?s)`lxml`.*`python_outside_access:\s+true`")
        self.assertEqual(ORDERS, self.orders.read_text())

    def test_an_option_allows_it(self):
        self.run_program(OK, EMPTY_ORDERS.format(path="str(here / '../orders.xml')"), "--copy-data",
                         options="outside_changes: report")
        self.assertEqual(ORDERS, self.orders.read_text())
        self.assertEqual("<orders/>", (self.folder / "out/outputs/node-0/project/orders.xml").read_text())


class WithLandlockOnly(WithCompiledPackages, GuardTest):
    before_start = staticmethod(lambda: without_calls(b"seccomp"))

    def test_a_real_file_is_protected_and_the_commands_write_their_results(self):
        self.environment["TMPDIR"] = str(self.write("temporary/other", "").parent)
        self.application(EMPTY_ORDERS.format(path=repr(str(self.orders))))
        self.write("sweep.yaml", "scenario: run.yaml\nrepetitions: 2\n")
        self.command(CHECK_FAILED, "run", "run.yaml", "--out=out")
        self.command(CHECK_FAILED, "run", "run.yaml", "--out=out")
        self.assertIn("no_exceptions", self.command(OK, "sweep", "run", "sweep.yaml").stdout)

        self.assertEqual(ORDERS, self.orders.read_text())
        self.assertTrue((self.folder / "out/verdict.json").exists())
        self.assertEqual(["other"], os.listdir(self.environment["TMPDIR"]))

    def test_a_run_can_give_its_results_to_another_process(self):
        self.application("import lxml.etree")
        self.command(OK, "run", "run.yaml", "--twice")
        self.command(OK, "test", "run.yaml", "--update")

    def test_a_program_can_have_many_compiled_modules(self):
        self.run_program(OK, "import numpy, zmq, lxml.etree, lxml.objectify, yaml")
        self.application("import numpy, zmq, lxml.etree, lxml.objectify, yaml")
        self.command(OK, "run", "run.yaml")

    def test_a_power_failure_does_not_guess_what_compiled_code_has_synced(self):
        self.application("import numpy, time; numpy.save('a', numpy.arange(9)); time.sleep(2)",
                         more="faults: [{ behaviour: power_failure, agents: node, at: 1s, lasts: 1s, keeps: 0 }]")
        self.assertRegex(self.command(USAGE, "run", "run.yaml").stderr, r"`a.npy`, and its syncs")


class WithKernelGuards(WithCompiledPackages, GuardTest):
    def test_lxml_reads_a_real_file_but_cannot_write_it(self):
        for path in ("str(here / '../orders.xml')", "sys.argv[1]"):
            with self.subTest(path):
                self.run_program(CHECK_FAILED, EMPTY_ORDERS.format(path=path), argument=self.orders)
                self.assertIn(f"would have changed `{self.orders}`", self.advice["refused_operation"])
                self.assertEqual(ORDERS, self.orders.read_text())

    def test_each_change_fails_the_run_although_its_error_is_ignored(self):
        for call in ("unlink(file)", "truncate(file, 0)", "rename(file, b'mine')", "link(file, b'mine')", "chmod(file, 0)",
                     "creat(file + b'.new', 0o644)", "mkdir(file + b'.new', 0o755)"):
            with self.subTest(call):
                detail = self.run_program(CHECK_FAILED, f"file = os.fsencode(sys.argv[1]); libc.{call}", argument=self.orders)
                self.assertIn(f"`{self.orders}", detail)
                self.assertEqual(["orders.xml", "shop", "shop/main.py"], self.files(self.orders.parent))
                self.assertEqual(ORDERS, self.orders.read_text())

    def test_an_option_allows_the_change(self):
        self.run_program(OK, EMPTY_ORDERS.format(path="sys.argv[1]"), argument=self.orders, options="outside_changes: report")
        self.assertEqual("<orders/>", self.orders.read_text())
        self.assertIn(f"has changed `{self.orders}`", self.advice["shared_file"])

    def test_an_unknown_library_gets_no_real_socket_and_starts_no_program(self):
        stream, datagrams, unused = self.own_socket(), self.own_socket(socket.SOCK_DGRAM), self.folder / "unused"
        cases = {"libc.connect(libc.socket(1, 1, 0), address, 110)": stream.getsockname(),
                 "libc.sendto(libc.socket(1, 2, 0), b'x', 1, 0, address, 110)": datagrams.getsockname(),
                 "libc.bind(libc.socket(1, 1, 0), address, 110)": unused}
        for call, path in cases.items():
            with self.subTest(call):
                self.assertIn(f"`{path}`", self.run_program(CHECK_FAILED, UNIX_ADDRESS + call, argument=path))
        detail = self.run_program(CHECK_FAILED, "libc.system(b'touch ' + os.fsencode(sys.argv[1]))", argument=unused)

        self.assertIn("started the program", detail)
        self.assertRaises(BlockingIOError, stream.accept)
        self.assertRaises(BlockingIOError, datagrams.recv, 1)
        self.assertFalse(unused.exists())

    def test_the_thread_of_a_library_is_guarded(self):
        self.run_program(CHECK_FAILED, """
            thread, file = ctypes.c_ulong(), os.fsencode(sys.argv[1])
            libc.pthread_create(ctypes.byref(thread), None, libc.unlink, file)
            libc.pthread_join(thread, None)
            """, argument=self.orders)
        self.assertTrue(self.orders.exists())

    def test_each_host_has_a_simulated_hardware_address(self):
        self.application("import uuid; print(uuid.getnode() >> 40, uuid.getnode() - uuid.getnode(), uuid.getnode())", count=2)
        (first,), (second,) = self.output().values()
        self.assertEqual(("2 0 ", "2 0 "), (first[:4], second[:4]))
        self.assertNotEqual(first, second)

    def test_libraries_keep_their_scratch_files(self):
        self.run_program(OK, """
            import getpass, multiprocessing, numpy, sqlite3
            numpy.arange(9).tofile("numbers")
            assert numpy.fromfile("numbers", int).sum() == 36 and getpass.getuser() and libc.tmpfile()
            multiprocessing.Lock()
            sqlite3.connect("db").executescript("PRAGMA temp.cache_size = 1; CREATE TEMP TABLE t AS SELECT zeroblob(9000000)")
            """, "--twice")
        self.assertEqual(["application_files"], list(self.advice))

    def test_shared_memory_is_private_and_a_run_with_a_lock_can_be_viewed(self):
        self.application("import multiprocessing; visits = multiprocessing.Value('i', 0); visits.value += 1")
        self.command(OK, "run", "run.yaml", "--no-trace", "--out=out")
        self.command(OK, "trace", "export", "out", "--format=shiviz", "-o", "-")

    def test_the_processes_of_a_search_are_guarded(self):
        self.write("server.py", textwrap.dedent(f"""
            import ctypes, socket, time
            if time.monotonic():
                ctypes.CDLL(None).unlink({bytes(self.orders)!r})
            with socket.create_server(("", 80)) as server:
                while True:
                    server.accept()[0].close()
            """))
        self.write("client.py", "import socket\nsocket.socket().connect_ex(('server-0', 80))\n")
        self.scenario(group("server", "server.py"), group("client", "client.py"))
        done = self.expect(CHECK_FAILED, self.conclave("explore", "run.yaml", "--schedules=20", "--jobs=2"))
        self.assertIn("would have removed", done.stdout)
        self.assertTrue(self.orders.exists())

    def test_viewing_a_folder_confines_the_compiled_code_of_a_protocol(self):
        sink = self.own_socket()
        self.write("mine.py", PRELUDE + textwrap.dedent(f"""
            import conclave
            libc.truncate({bytes(self.orders)!r}, 0)
            libc.connect(libc.socket(1, 1, 0), struct.pack("H108s", 1, {sink.getsockname().encode()!r}), 110)
            @conclave.protocol("mine")
            class Mine(conclave.Agent):
                def on_start(self):
                    self.set_timer(1, 0.1)
                def on_timer(self, key):
                    pass
            """))
        self.write("run.yaml", "python: [mine.py]\nagents: [{ group: node, stack: [mine] }]\nstop_at: 1s\n")
        self.run_json("run.yaml", "--no-trace", "--out=out", "--set=python_outside_access=true")
        verdict = self.folder / "out/verdict.json"
        verdict.write_text(json.dumps(json.loads(verdict.read_text()) | {"trace_omitted": True}))
        self.orders.write_text(ORDERS)
        sink.accept()[0].close()

        done = self.expect(OK, self.conclave("trace", "export", "out", "--format=shiviz", "-o", "-"))
        self.assertIn("its run is repeated", done.stderr)
        self.assertEqual(ORDERS, self.orders.read_text())
        self.assertRaises(BlockingIOError, sink.accept)


class FilesOfProtocols(GuardTest):
    def run_agents(self, code, on_start, count=2, more=""):
        self.protocol("import pathlib, shelve", on_start)
        self.write("run.yaml", f"python: [mine.py]\nagents: [{{ group: node, count: {count}, stack: [mine] }}]\n"
                               f"stop_at: 1s\n{more}")
        return self.command(code, "run", "run.yaml").stdout

    def test_an_agent_must_not_read_what_another_has_written(self):
        for on_start in ("open('a').read() if self.id else pathlib.Path('a').write_text('1')",
                         "open('a').read() if self.id else (pathlib.Path('b').write_text('1'), os.rename('b', 'a'))",
                         "sqlite3.connect('a').executescript('CREATE TABLE IF NOT EXISTS t (x)')"):
            self.assertRegex(self.run_agents(CHECK_FAILED, on_start), r"(?s)shared_variable.*`a`")

    def test_a_life_must_not_read_what_an_earlier_one_has_written(self):
        on_start = "open('a').read() if self.now else pathlib.Path('a').write_text('1')"
        fault = "faults: [{ behaviour: crash_recover, agents: node, at: 100ms, lasts: 100ms, state: lost }]"
        self.assertRegex(self.run_agents(CHECK_FAILED, on_start, 1, fault), r"(?s)shared_variable.*`a`")

    def test_a_log_a_rewritten_file_and_an_unchanged_database_are_not_shared(self):
        self.run_agents(OK, "print(1, file=open('log', 'a'), flush=True); pathlib.Path('a').write_text('1'); open('a').read()")
        sqlite3.connect(self.folder / "prices.db").executescript("CREATE TABLE t (x)").connection.close()
        self.run_agents(OK, "sqlite3.connect('prices.db').execute('SELECT * FROM t').fetchall()")

    def test_a_shelf_is_a_copy(self):
        self.run_agents(OK, "name = f'shelf{self.id}'; shelf = shelve.open(name); shelf['a'] = 1; shelf.close(); "
                            "assert shelve.open(name, 'r')['a'] == 1")
        self.assertEqual([], list(self.folder.glob("*shelf*")))


class Libraries(ApplicationTest):
    def test_an_application_has_the_libraries_of_its_python_and_no_preloaded_ones(self):
        self.application("import os, sqlite3; print(sqlite3.sqlite_version, os.environ.get('LD_PRELOAD'))",
                         options="environment: [LD_PRELOAD]")
        self.assertEqual({"node[0]": [f"{sqlite3.sqlite_version} None"]}, self.output())


class Environment(ApplicationTest):
    def setUp(self):
        super().setUp()
        self.write("site-packages/settings.py", "import os\nTOKEN = os.environ.get('TOKEN')\nos.environ['READY'] = 'yes'\n")
        self.environment = {"TOKEN": "made-up-secret", "PYTHONPATH": str(self.folder / "site-packages")}

    def tokens(self, options=""):
        self.application("""
            import ctypes, os, posix, settings
            assert posix.environ == dict(os.environb)
            getenv = ctypes.CDLL(None).getenv
            getenv.restype = ctypes.c_char_p
            print(os.environ.get("TOKEN"), getenv(b"TOKEN"), settings.TOKEN)
            print(*sorted(os.environ))
            """, options=options)
        return self.output("--out=out")["node[0]"]

    def test_nothing_of_the_shell_reaches_an_application(self):
        self.assertEqual(["None None None", "HOME LANG PATH PWD PYTEST_ADDOPTS READY TMPDIR TZ"], self.tokens())

    def test_a_name_passes_a_variable_on_but_the_result_folder_lacks_its_value(self):
        tokens, names = self.tokens("environment: [TOKEN, UNSET]")
        self.assertEqual("made-up-secret b'made-up-secret' made-up-secret", tokens)
        self.assertNotIn("UNSET", names)
        stored = [path.read_bytes() for path in (self.folder / "out").rglob("*") if path.is_file()]
        self.assertNotIn(b"made-up-secret", b"".join(stored))

    def test_an_entry_that_is_no_name_is_refused(self):
        self.application("", options="environment: ['TOKEN: x']")
        self.assertIn("expected NAME=value, or NAME", self.expect(USAGE, self.conclave("run", "run.yaml")).stderr)


if __name__ == "__main__":
    unittest.main()
