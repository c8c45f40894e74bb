"""An application has its own copy of the files that it regards as its own. All real files here are in the test's folder."""

import json
import os
import shutil
import subprocess
import sys
import textwrap
import unittest

from application_support import ApplicationTest, group
from sizes import only_in_full
from support import CHECK_FAILED, OK, USAGE

MANY = 80  # more files than are copied in advance
CHANGES = """
    import inspect, os, pathlib, shutil, sqlite3
    here = pathlib.Path(__file__).resolve().parent
    data = here / "data"
    print((here.parent / "above.txt").read_text(), (data / "1").is_symlink(), (here / "link").is_symlink())
    print(sum(each.is_file(follow_symlinks=False) for each in os.scandir(data)), (data / "large").stat().st_size)
    os.remove(os.path.dirname(inspect.getfile(inspect.currentframe())) + "/data/0")
    print(inspect.getmodule(inspect.currentframe()).__name__)
    sqlite3.connect("").execute("ATTACH ? AS other", [f"{data}/attached"]).execute("CREATE TABLE other.t (x)")
    (data / "1").resolve().write_text("new")
    (data / "2").rename(data / "3")
    os.truncate(data / "4", 0)
    os.chmod(data / "5", 0o600)
    os.link(data / "6", data / "hard")
    os.write(os.open("7", os.O_WRONLY, dir_fd=os.open(data, os.O_RDONLY)), b"x")
    sqlite3.connect(f"file:{data}/empty%20base", uri=True).execute("CREATE TABLE t (x)")
    for path in (data / "3", data / "hard", data / "large", here / "link/8", here / "../above.txt"):
        with open(path, "a") as file:
            file.write("+")
    shutil.copytree(data / "deep", here / "copy")
    shutil.rmtree(data / "deep")
    os.chdir(data.rename(here / "moved"))
    print([open(name).read() for name in "1346789"], os.path.getsize("large"), os.listdir("../copy/deeper"))
    (here / "made.py").write_text("print('generated')")
    import made
    """


class FilesTest(ApplicationTest):
    def setUp(self):
        super().setUp()
        for name in ("HOME", "TMPDIR", "XDG_DATA_HOME", "XDG_CACHE_HOME", "XDG_CONFIG_HOME", "XDG_STATE_HOME"):
            self.environment[name] = str(self.folder / "machine" / name)
            os.makedirs(self.environment[name])

    def command(self, *arguments, code=OK, cwd="."):
        return self.expect(code, self.conclave(*arguments, cwd=self.folder / cwd, environment=self.environment)).stdout

    def contents(self, name):
        return {path: (path.stat().st_mode, path.is_file() and path.read_bytes()) for path in (self.folder / name).rglob("*")}


class PrivateFiles(FilesTest):
    def test_changes_around_the_script_act_as_in_python_but_on_a_copy(self):
        files = {f"app/data/{number}": str(number) for number in range(MANY)}
        files |= {"app/data/large": "x" * (2 << 20), "app/data/deep/deeper/a": "", "app/data/empty base": "", "above.txt": "above"}
        for name, content in {**files, "app/data/attached": "", "app/main.py": textwrap.dedent(CHANGES)}.items():
            self.write(f"project/{name}", content)
        (self.folder / "project/app/link").symlink_to(self.folder / "project/app/data")
        before = self.contents("project")
        self.scenario(group("node", "project/app/main.py", count=2))
        lines = self.output()
        self.assertEqual((before, ["input_not_copied", "application_files"]), (self.contents("project"), list(self.advice)))
        real = subprocess.check_output([sys.executable, self.folder / "project/app/main.py"], text=True).splitlines()
        self.assertEqual({"node[0]": real, "node[1]": real}, lines)

    def test_a_kill_keeps_all_own_folders_and_lost_state_resets_them(self):
        self.write("site-packages/shop/__init__.py", "import plugin\nlives = []\n")
        self.write("site-packages/plugin.py", "import shop\n")
        self.write("site-packages/shop/__main__.py", textwrap.dedent("""
            import os, pathlib, sys, tempfile, time, plugin, shop
            plugin.shop.lives.append(1)
            folders = ".", pathlib.Path.home(), tempfile.gettempdir(), shop.__path__[0], sys.path[0]
            files = [open(f"{folder}/count{number}", "ab", buffering=0) for number, folder in enumerate(folders)]
            print(len(shop.lives), {file.write(b"x") and file.tell() for file in files})
            time.sleep(3)
            """))
        self.environment["PYTHONPATH"] = str(self.folder / "site-packages")
        self.scenario(group("node", "shop", count=2), more="""
            faults:
              - { behaviour: process_kill, agents: "node[0]", at: 1s, lasts: 1s }
              - { behaviour: crash_recover, agents: "node[0]", at: 3s, lasts: 1s, state: lost }
            """)
        self.assertEqual({"node[0]": ["1 {1}", "1 {2}", "1 {1}"], "node[1]": ["1 {1}"]}, self.output())
        self.assertEqual([], [name for name in self.files() if "count" in name and "/outputs/" not in name])

    def test_an_absolute_path_changes_only_the_copy_of_the_agent(self):
        self.write("outside/old.log", "old ")
        self.write("outside/deep/deeper/a", "")
        self.application("""
            import logging, os, pathlib, shutil, sqlite3, sys, tempfile, time
            outside = pathlib.Path(sys.argv[1])
            logging.basicConfig(filename=outside / "old.log", format="%(message)s")
            logging.warning("new")
            os.makedirs(outside / "uploads/today")
            with tempfile.NamedTemporaryFile("w", dir=outside) as file:
                print(os.path.dirname(file.name) == str(outside), os.path.exists(file.name))
                shutil.copy(file.name, outside / "uploads/today/file")
            sqlite3.connect(outside / "db").execute("CREATE TABLE t (x)")
            print(sqlite3.connect(f"file:{outside}/db?mode=ro", uri=True).execute("SELECT * FROM t").fetchall())
            shutil.rmtree(outside / "deep")
            time.sleep(1)
            with open(outside / "old.log") as log:
                print(log.name, log.read().strip(), sorted(os.listdir(outside)), [each.name for each in outside.glob("*/*/*")])
            """, run="project/shop/main.py", options=f"arguments: ['{self.folder / 'outside'}']", count=2)
        self.write("project/shop/main.py", (self.folder / "main.py").read_text())
        before = self.contents("outside")
        lines = self.output("--twice", "--out=out")
        self.assertEqual(before, self.contents("outside"))
        self.assertTrue((self.folder / f"out/outputs/node-0/root{self.folder}/outside/uploads/today/file").exists())

        real = subprocess.check_output([sys.executable, self.folder / "main.py", self.folder / "outside"], text=True).splitlines()
        self.assertEqual({"node[0]": real, "node[1]": real}, lines)

    def test_each_way_to_an_absolute_path_finds_the_changes(self):
        self.write("outside/old", "")
        self.application("""
            import bz2, os, pathlib, runpy, sqlite3, sys
            outside = pathlib.Path(sys.argv[1])
            bz2.open(outside / "packed", "w").close()
            (outside / "v2").mkdir()
            (outside / "v2/plugin.py").write_text("print('plugin')")
            os.symlink(outside / "v2", outside / "current")
            runpy.run_path(f"{outside}/current/plugin.py")
            database = sqlite3.connect(outside / "db")
            database.executescript("PRAGMA journal_mode = WAL; CREATE TABLE t (x)")
            print((outside / "current").resolve(), (outside / "db-wal").exists(), sorted(map(os.fspath, os.scandir(outside))))
            os.chdir(outside)
            os.rename("old", "new")
            print((outside / "old").exists(), (outside / "new").exists())
            """, options=f"arguments: ['{self.folder.resolve() / 'outside'}']")
        lines = self.output()
        self.assertEqual(["old"], self.files(self.folder / "outside"))

        real = subprocess.check_output([sys.executable, self.folder / "main.py", self.folder.resolve() / "outside"], text=True)
        self.assertEqual({"node[0]": real.splitlines()}, lines)

    def test_changes_elsewhere_are_private_refused_or_reported(self):
        code = """
            import contextlib, os, sqlite3, sys
            os.chdir(sys.argv[1])
            os.makedirs(sys.argv[1], exist_ok=True)
            for change, *arguments in ((os.remove, "a"), (os.rename, "b", "c"), (os.mkdir, "d"), (open, "e", "w"),
                                       (os.mkfifo, "f"), (sqlite3.connect("").executescript, "VACUUM INTO 'g'")):
                with contextlib.suppress(PermissionError):
                    change(*arguments)
            """
        outside = self.write("outside/a", "").parent
        self.write("outside/b", "")
        for mode, kind, named, left in (("refuse", "refused_operation", "g", "ab"), ("report", "shared_file", "abcdefg", "cdefg")):
            self.application(code, options=f"arguments: ['{outside}']" + ", outside_changes: report" * (mode == "report"))
            notes = json.loads(self.command("run", "run.yaml", "--json", "--strict"))["advisories"]
            self.assertEqual([str(outside / name) for name in named],
                             sorted(each["text"].split("`")[1] for each in notes if each["kind"] == kind))
            self.assertEqual(list(left), self.files(outside))

    def test_a_look_at_a_file_does_not_change_it(self):
        module = self.write("late.py", "def function(): pass")
        self.application("""
            import os, time
            time.sleep(5)
            import late
            print(round(time.time() - os.path.getmtime(late.__file__)), late.function.__code__.co_filename)
            """)
        self.assertEqual({"node[0]": [f"5 {module}"]}, self.output())

    def test_a_traceback_names_the_real_file_and_the_results_have_the_data(self):
        self.write("project/word.txt", "given")
        script = self.write("project/main.py", "import pathlib\nassert 0, pathlib.Path(__file__).with_name('word.txt').read_text()")
        self.scenario(group("node", "project/main.py"))
        report = json.loads(self.command("run", "run.yaml", "--out", "first", "--copy-data", "--json", code=CHECK_FAILED))
        self.assertIn(f'File "{script}", line 2', report["checks"][0]["detail"])
        shutil.rmtree(self.folder / "project")
        self.assertIn("AssertionError: given", self.command("run", "first/scenario.yaml", code=CHECK_FAILED))

    @only_in_full
    def test_a_search_reuses_a_large_folder_and_undoes_all_changes(self):
        for number in range(MANY):
            self.write(f"data/{number}", "old")
        self.write("data/z", "x" * (16 << 20))  # the clock of the file system advances while it is copied
        log = self.folder / "machine/log"
        self.application(f"""
            import ctypes, os, socket, time
            if time.monotonic() == 0 and not os.path.exists(started := os.environ["TMPDIR"] + "/started"):
                os.mkdir(started)
                assert [open(name).read() for name in "123"] == ["old"] * 3 and not os.path.exists("new")
                status = ctypes.create_string_buffer(256)
                ctypes.CDLL(None).statx(-100, b"0", 0, 0xfff, status)
                with open("{log}", "a") as log:
                    print(status.raw[96:112].hex(), file=log)  # the real change time
                ctypes.CDLL(None).truncate(b"1", 0)
                os.renames("2", "new/2")
                open("3", "w").write("new")
            socket.socket(type=socket.SOCK_DGRAM).sendto(b"", ("node-1", 1))
            """, options="folder: data, outside_changes: report", count=2)
        self.command("explore", "run.yaml", "--schedules", 4, "--jobs", 1)
        copies = log.read_text().split()
        self.assertLess(len(set(copies)), len(copies) / 2)
        self.assertEqual([], os.listdir(self.environment["TMPDIR"]))

    @only_in_full
    def test_the_static_files_of_flask_are_deterministic(self):
        self.write("static/a", "text")
        self.write("app.py", "import flask\napp = flask.Flask(__name__)\n")
        self.write("client.py", "import urllib.request\nprint(urllib.request.urlopen('http://server-0:5000/static/a').read())")
        self.scenario(group("server", "flask", "arguments: [--app, app, run]"), group("client", "client.py"))
        self.assertEqual(["b'text'"], self.output("--twice")["client[0]"])


class Projects(FilesTest):
    def test_the_outputs_of_commands_are_no_inputs(self):
        self.application("""
            import os
            assert sorted(os.listdir()) == ["main.py", "run.yaml", "settings.ini", "sweep.yaml"], os.listdir()
            assert os.path.samefile(__file__, "main.py")
            """, options="folder: .")
        self.write("project/settings.ini", "port = 80")
        self.write("project/sweep.yaml", "scenario: run.yaml\nrepetitions: 1\ninputs: [.]\n")
        for name in ("main.py", "run.yaml"):
            (self.folder / name).rename(self.folder / "project" / name)
        for _ in range(2):
            self.command("run", "run.yaml", cwd="project")
            self.command("test", "run.yaml", "--update", "--junit", "tests.xml", cwd="project")
            self.assertNotIn("no_exceptions", self.command("sweep", "run", "sweep.yaml", "--db", "a.db", cwd="project"))
        self.command("test", "run.yaml", "--junit", "settings.ini", cwd="project", code=USAGE)

    def runner(self, name):
        self.scenario(group("node", name, "source: project", count=2))
        self.write("project/memory.py", "runs = []")
        self.assertIn("exit code 5", self.command("run", "run.yaml", code=CHECK_FAILED))
        self.write("project/test_it.py", textwrap.dedent("""
            import socket, time, unittest, memory
            class Test(unittest.TestCase):
                def test_it(self):
                    memory.runs.append(socket.gethostname())
                    time.sleep(1)
                    self.assertEqual(["node-0"], memory.runs)
            """))
        states = json.loads(self.command("run", "run.yaml", "--json", code=CHECK_FAILED))["outcome"]["applications"]
        self.assertEqual({"node": {"exited": 1, "running": 0, "failed": 1, "down": 0}}, states)
        self.assertEqual(["memory.py", "test_it.py"], self.files(self.folder / "project"))

    def test_unittest_finds_its_tests_and_fails_without_any(self):
        self.runner("unittest")

    @only_in_full
    def test_pytest_finds_its_tests_and_fails_without_any(self):
        self.runner("pytest")


if __name__ == "__main__":
    unittest.main()
