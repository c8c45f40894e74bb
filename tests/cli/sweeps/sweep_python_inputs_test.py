"""conclave sweep: a run is done again after a change of anything that its Python code has asked about."""

import os
import re
import sqlite3
import textwrap
import unittest

from support import OK, USAGE, CliTest

PROTOCOL = """\
import conclave


@conclave.protocol("reader")
class Reader(conclave.Agent):
    def on_start(self):
        during_run()
"""
WRITER = "python: [code_a.py], python_outside_access: true, agents: [{ group: a, stack: [reader] }]"
APPLICATION = "agents: [{ group: a, stack: [python_application], python_application: { run: code_a.py } }]"


class PythonInputs(CliTest):
    def define(self, code, agents="python: [code_a.py], agents: [{ group: a, stack: [reader] }]"):
        start = "import ctypes, glob, importlib, os, pathlib, sqlite3\nHERE = pathlib.Path(__file__).parent\nduring_run = list\n"
        self.write("code_a.py", start + textwrap.dedent(code) + "\n" + ("" if agents == APPLICATION else PROTOCOL))
        self.write("sweep.yaml", f"scenario: {{ {agents}, stop_at: 1s }}\nrepetitions: 2\n")

    def runs_done(self, *arguments, **environment):
        done = self.expect(OK, self.conclave("sweep", "run", "sweep.yaml", *arguments, environment=environment))
        return int(re.search(r"(\d+) runs? done", done.stdout)[1])

    def assert_depends_on(self, name):
        self.assertEqual(2, self.runs_done())
        self.write("unread.txt", name)
        self.assertEqual(0, self.runs_done())
        self.write(name, "changed = 1")
        self.assertEqual(2, self.runs_done())

    def test_a_table_that_is_read_during_the_import(self):
        self.write("table.json", "1")
        self.define('(HERE / "table.json").read_text()')
        self.assert_depends_on("table.json")
        self.write("table.json", "2")
        self.assertIn("another version of table.json", self.expect(USAGE, self.conclave("sweep", "export", "sweep.yaml")).stderr)

    def test_a_file_that_is_read_during_the_run(self):
        self.write(".settings/table", "1")
        self.define('during_run = (HERE / ".settings/table").read_text')
        self.assert_depends_on(".settings/table")

    def test_a_file_in_another_working_directory(self):
        for name, start in (("import", ""), ("run", "during_run = lambda: ")):
            self.write(f"{name}/table", "1")
            self.define(f"{start}(os.chdir('{name}'), open('table').close())")
            self.assert_depends_on(f"{name}/table")

    def test_a_file_that_did_not_exist(self):
        self.define("""
            try:
                open(HERE / "override.json").close()
            except FileNotFoundError:
                pass""")
        self.assert_depends_on("override.json")

    def test_a_new_file_in_a_listed_folder(self):
        self.write("a.json", "1")
        self.define('[each.read_text() for each in HERE.glob("*.json")]')
        self.assert_depends_on("b.json")

    def test_a_file_whose_existence_is_tested(self):
        self.define('during_run = (HERE / "override.json").exists')
        self.assert_depends_on("override.json")
        self.write("override.json", "another size")
        self.assertEqual(0, self.runs_done())

    def test_the_size_of_a_file(self):
        self.write("table.json", "1")
        self.define('os.path.getsize(HERE / "table.json")')
        self.assert_depends_on("table.json")

    def test_the_first_file_of_a_pattern(self):
        for number, search in enumerate(('HERE.glob("rules0/*.json")', 'HERE.rglob("*.json1")', 'os.listdir(HERE / "rules2")',
                                         'glob.glob(f"{HERE}/**/?.json3", recursive=True)')):
            with self.subTest(search):
                self.write("rules2/old", "")
                self.define(f"during_run = lambda: list({search})")
                self.assert_depends_on(f"rules{number}/a.json{number or ''}")

    def test_a_module_that_was_missing(self):
        self.define("""
            try:
                import overrides
            except ImportError:
                pass""")
        self.assert_depends_on("overrides.py")

    def test_a_file_in_a_hidden_folder_outside_the_project(self):
        self.write(".cache/table", "1")
        self.define('during_run = (HERE.parent / ".cache/table").read_text')
        self.write("project/code_a.py", (self.folder / "code_a.py").read_text())
        self.write("project/run.yaml", "python: [code_a.py]\nagents: [{ group: a, stack: [reader] }]\nstop_at: 1s\n")
        self.write("sweep.yaml", "scenario: project/run.yaml\nrepetitions: 2\n")
        self.assert_depends_on(".cache/table")

    def test_a_variable(self):
        self.define('during_run = lambda: os.environ.get("MODE")')
        self.assertEqual([2, 0, 2], [self.runs_done(), self.runs_done(OTHER="1"), self.runs_done(MODE="made-up-mode")])
        self.assertNotIn(b"made-up-mode", (self.folder / "results/sweep.sqlite").read_bytes())
        self.expect(OK, self.conclave("sweep", "export", "sweep.yaml"))
        self.assertEqual(0, self.runs_done())

    def test_a_file_that_is_named_after_a_variable(self):
        self.write("made-up-key.json", "1")
        self.define('during_run = lambda: (HERE / (os.environ["KEY"] + ".json")).read_text()')
        self.assertEqual([2, 0], [self.runs_done(KEY="made-up-key"), self.runs_done(KEY="made-up-key")])
        self.assertNotIn(b"made-up-key", (self.folder / "results/sweep.sqlite").read_bytes())
        self.expect(OK, self.conclave("sweep", "export", "sweep.yaml"))
        self.write("made-up-key.json", "2")
        self.assertEqual(2, self.runs_done(KEY="made-up-key"))

    def test_a_path_with_an_encoded_variable(self):
        self.define("""
            from urllib.parse import quote
            during_run = lambda: [(HERE / name).exists() for name in (os.environ["URL"], quote(os.environ["URL"], safe=""))]""")
        url = {"URL": "db://made-up-key/a b"}
        self.assertEqual([2, 0], [self.runs_done(**url), self.runs_done(**url)])
        self.assertNotIn(b"made-up-key", (self.folder / "results/sweep.sqlite").read_bytes())
        self.write("db%3A%2F%2Fmade-up-key%2Fa%20b", "")
        self.assertEqual(2, self.runs_done(**url))

    def test_all_variables(self):
        self.define("during_run = os.environ.copy")
        self.assertEqual([2, 0, 2], [self.runs_done(), self.runs_done(OLDPWD="/"), self.runs_done(OTHER="1")])

    def test_a_package_that_is_installed_again_with_the_same_version(self):
        path = {"PYTHONPATH": str(self.folder / "site-packages"), "PYTHONDONTWRITEBYTECODE": ""}
        module = self.write("site-packages/shop/__init__.py", "PRICE = 1")
        self.define("import shop")
        self.assertEqual([2, 0], [self.runs_done(**path), self.runs_done(**path)])
        module.write_text("PRICE = 2")
        os.utime(module, (1, 1))
        self.assertEqual(2, self.runs_done(**path))

    def test_the_data_files_of_an_installed_package(self):
        path = {"PYTHONPATH": str(self.folder / "site-packages")}
        for name in ("__init__.py", "opened/a", "loaded/a"):
            self.write(f"site-packages/shop/{name}", "")
        self.define("import pkgutil, shop; open(shop.__path__[0] + '/opened/a').close(); pkgutil.get_data('shop', 'loaded/a')")
        self.assertEqual([2, 0], [self.runs_done(**path), self.runs_done(**path)])
        for name in ("opened", "loaded"):
            self.write(f"site-packages/shop/{name}/a", "changed")
            self.assertEqual(2, self.runs_done(**path))

    def test_a_commit_in_the_log_of_a_database_that_is_only_read(self):
        for number, agents in enumerate(([], [APPLICATION])):
            database = sqlite3.connect(path := self.folder / f"{number}.db")
            self.addCleanup(database.close)
            database.executescript("pragma journal_mode = wal; create table t (a)")
            self.define(f"sqlite3.connect('file:{path}?mode=ro', uri=True).execute('select * from t').fetchall()", *agents)
            self.assertEqual([2, 0], [self.runs_done(), self.runs_done()])
            database.executescript("insert into t values (1)")
            self.assertEqual(2, self.runs_done())

    def test_a_file_that_only_some_runs_change_is_no_input_of_the_others(self):
        self.define("""
            def during_run(self):
                with sqlite3.connect(HERE / "cache.db") as database:
                    database.execute("create table if not exists entries (name primary key)")
                    database.execute("insert or ignore into entries values (?)", [len(self.peers) // 2])""", WRITER)
        self.write("code_a.py", (self.folder / "code_a.py").read_text().replace("  during_run()", "  during_run(self)"))
        design = (self.folder / "sweep.yaml").read_text() + "parameters: [grid: { agents.a.count: [%s] }]\n"
        self.write("sweep.yaml", design % "2, 3, 4, 5")
        self.assertEqual([8, 0], [self.runs_done("--jobs=2"), self.runs_done()])
        self.write("sweep.yaml", design % "2, 3, 4, 5, 6")
        self.assertEqual([2, 0], [self.runs_done("--jobs=1"), self.runs_done()])

    def test_a_database_that_no_run_changes_is_an_input(self):
        self.write("table.db", "")
        self.define('sqlite3.connect(HERE / "table.db").close()')
        self.assert_depends_on("table.db")

    def test_a_file_whose_existence_an_application_tests(self):
        self.define('(HERE / "override.json").exists(), importlib.import_module("importlib.metadata").entry_points()', APPLICATION)
        self.assert_depends_on("override.json")

    def test_the_files_that_runs_write_are_no_inputs(self):
        self.define("""
            def during_run():
                with open(HERE / "log.txt", "a") as log, sqlite3.connect(HERE / "log.db") as database:
                    log.write("run")
                    database.execute("create table if not exists runs (number)")
                    database.execute("insert into runs values (1)")""", WRITER)
        self.assertEqual([2, 0], [self.runs_done(), self.runs_done()])

    def test_a_module_whose_name_an_application_computes(self):
        self.write("rules_eu.py", "")
        self.define('importlib.import_module("rules_" + "eu")', APPLICATION)
        self.assert_depends_on("rules_eu.py")

    def test_the_data_of_an_application(self):
        self.write("table.json", "1")
        self.define('(HERE / "table.json").read_text()', APPLICATION)
        self.assert_depends_on("table.json")

    def test_a_link_that_leads_an_application_to_other_data(self):
        self.write("first/table.json", "1")
        self.write("second/table.json", "2")
        (link := self.folder / "current").symlink_to("first")
        self.define('(HERE / "current/table.json").read_text()', APPLICATION)
        self.assertEqual([2, 0], [self.runs_done(), self.runs_done()])

        link.unlink()
        link.symlink_to("second")
        self.assertEqual(2, self.runs_done())

    def test_an_application_that_resolves_its_path_and_changes_its_copy(self):
        self.write("table.json", "1")
        self.define("""
            with open(HERE.resolve() / "table.json", "r+") as file:
                file.write(file.read())""", APPLICATION)
        self.assert_depends_on("table.json")

    def test_an_unread_folder_beside_that_of_an_application_is_no_input(self):
        self.write("src/code_a.py", "")
        self.write("other/table.json", "1")
        self.write("sweep.yaml", f"scenario: {{ {APPLICATION.replace('code_a', 'src/code_a')}, stop_at: 1s }}\nrepetitions: 2\n")
        self.assertEqual(2, self.runs_done())
        self.write("other/table.json", "2")
        self.assertEqual(0, self.runs_done())

    def test_a_file_that_compiled_code_of_an_application_reads(self):
        for name, size in (("small", 1), ("large", 2 << 20)):
            with self.subTest(name):
                self.write(name, "x" * size)
                self.define(f"""
                    libc = ctypes.CDLL(None)
                    assert libc.read(libc.open(bytes(HERE / "{name}"), 0), ctypes.create_string_buffer(1), 1) == 1""", APPLICATION)
                self.assert_depends_on(name)

    def test_a_file_that_a_compiled_library_opens(self):
        self.write("table", "1")
        self.define("""
            import ssl

            def during_run():
                try:
                    ssl.SSLContext(ssl.PROTOCOL_TLS_CLIENT).load_verify_locations(HERE / "table")
                except ssl.SSLError:  # OpenSSL has found no certificate in it
                    pass""")
        self.assert_depends_on("table")

    def test_a_missing_file_that_a_library_opens_during_the_import(self):
        self.define('ctypes.CDLL(None).fopen(bytes(HERE / "table"), b"r")')
        self.assert_depends_on("table")

    def test_a_file_that_compiled_code_of_an_application_opens_by_its_real_path(self):
        self.define(f'ctypes.CDLL(None).open({bytes(self.write("data/table", "1"))}, 0)', APPLICATION)
        self.assert_depends_on("data/table")

    def test_a_file_that_compiled_code_only_tests_or_lists(self):
        self.write("listed/old", "")
        for call, name in (('access(bytes(HERE / "a"), 0)', "a"), ('opendir(bytes(HERE / "listed"))', "listed/new"),
                           ('stat(bytes(HERE / "b"), ctypes.create_string_buffer(512))', "b")):
            with self.subTest(call):
                self.define(f"during_run = lambda: ctypes.CDLL(None).{call}")
                self.assert_depends_on(name)

        self.define('ctypes.CDLL(None).access(bytes(HERE / "c"), 0)', APPLICATION)
        self.assert_depends_on("c")

    def test_a_file_that_compiled_code_changes_is_no_input(self):
        self.define("""
            def during_run():
                libc = ctypes.CDLL(None)
                assert libc.write(libc.open(bytes(HERE / "log"), os.O_RDWR | os.O_CREAT | os.O_APPEND, 0o600), b"run", 3) == 3""",
                    WRITER)
        self.assertEqual([2, 0], [self.runs_done(), self.runs_done()])


def rewrite(folder):
    (folder / "file").write_text("new")


def add_file(folder):
    (folder / "new").touch()


def make_executable(folder):
    (folder / "file").chmod(0o755)


def set_time(folder):
    os.utime(folder / "file", (1, 1))


def redirect_link(folder):
    (folder / "link").unlink()
    (folder / "link").symlink_to("twin")


# Each case has the code that uses the folder `data`, and a change of that folder after which it gets another answer.
QUERIES = {
    "access": ("os.access(data / 'file', os.X_OK)", make_executable),
    "mode": ("os.stat(data / 'file').st_mode", make_executable),
    "which": ("shutil.which('file', path=data)", make_executable),
    "readlink": ("os.readlink(data / 'link')", redirect_link),
    "realpath": ("os.path.realpath(data / 'link')", redirect_link),
    "listed_descriptor": ("os.listdir(os.open(data, os.O_RDONLY))", add_file),
    "opened_in_descriptor": ("os.open('file', os.O_RDONLY, dir_fd=os.open(data, os.O_RDONLY))", rewrite),
}
TIMES = {
    "time_of_folder": ("os.path.getmtime(data / 'empty')", lambda folder: os.utime(folder / "empty", (1, 1))),
    "time": ("os.path.getmtime(data / 'file')", set_time),
    "time_of_descriptor": ("os.fstat(os.open(data / 'file', os.O_RDONLY)).st_mtime", set_time),
}
CHANGES = {
    "appended": ("open(data / 'file', 'a').write('more'), (data / 'file').read_text()", rewrite),
    "renamed": ("(data / 'file').rename(data / 'new').read_text()", rewrite),
    "renamed_folder": ("(data.rename(data.with_name('moved')) / 'file').read_text()", rewrite),
    "own_link": ("os.symlink(data / 'file', 'link'), open('link').read()", rewrite),
    "listed_link": ("os.symlink(data, 'link'), os.listdir('link')", add_file),
    "exclusive": ("open(data / 'new', 'x')", add_file),
    "mkdir": ("os.mkdir(data / 'new')", add_file),
    "remove": ("os.remove(data / 'file')", lambda folder: (folder / "file").unlink()),
    "rmdir": ("os.rmdir(data / 'empty')", lambda folder: add_file(folder / "empty")),
    "missing_folder": ("open(data / 'empty/new', 'w')", lambda folder: (folder / "empty").rmdir()),
}
ASKER = """\
import contextlib, os, pathlib, shutil, sys
import conclave


def use(folder):
    data = pathlib.Path(__file__).parent / folder
    with contextlib.suppress(OSError):
        eval(CASES[data.name])
"""
ASKING_PROTOCOL = """
@conclave.protocol("asker")
class Asker(conclave.Agent):
    arguments: list[str] = conclave.option([], "the folder")

    def on_start(self):
        use(self.arguments[0])
"""


class EachUseOfAPath(CliTest):
    runs_done = PythonInputs.runs_done

    def assert_all_are_repeated(self, cases, folder, component="python_application"):
        """Each case is a point with its own data below `folder`, which is absolute or relative to the code."""
        data = self.folder / "project" / folder
        for name in cases:
            (data / name / "empty").mkdir(parents=True)
            (data / name / "link").symlink_to("file")
            for file in ("file", "twin"):
                (data / name / file).write_text("old")

        code = ASKER + f"CASES = { {name: use for name, (use, _) in cases.items()} }\n"
        if component == "asker":
            self.write("project/main.py", code + ASKING_PROTOCOL)
            scenario = "python: [project/main.py], agents: [{ group: a, stack: [asker] }]"
        else:
            self.write("project/main.py", code + "use(sys.argv[1])")
            scenario = APPLICATION.replace("code_a.py", "main.py, source: project")
        designs = "".join(f"  {name}: {{ agents.a.{component}.arguments: ['{folder}/{name}'] }}\n" for name in cases)
        self.write("sweep.yaml",
                   f"scenario: {{ {scenario}, stop_at: 1s }}\nrepetitions: 1\nmetrics: [verdict]\ndesigns:\n{designs}")

        self.assertEqual(len(cases), self.runs_done())
        (data / "unrelated.txt").touch()
        self.assertEqual(0, self.runs_done())
        for name, (_, change) in cases.items():
            change(data / name)
        self.assertEqual(len(cases), self.runs_done())

    def test_an_application_with_absolute_paths(self):
        self.assert_all_are_repeated(QUERIES | TIMES | CHANGES, self.folder / "data")

    def test_an_application_within_its_project(self):
        self.assert_all_are_repeated(QUERIES | CHANGES, "data")

    def test_a_protocol(self):
        self.assert_all_are_repeated(QUERIES | TIMES, self.folder / "data", "asker")


if __name__ == "__main__":
    unittest.main()
