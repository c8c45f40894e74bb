"""conclave sweep: a run is done again after a change of anything that its Python code has asked about."""

import os
import re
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

    def test_all_variables(self):
        self.define("during_run = os.environ.copy")
        self.assertEqual([2, 0, 2], [self.runs_done(), self.runs_done(OLDPWD="/"), self.runs_done(OTHER="1")])

    def test_a_package_that_is_installed_again_with_the_same_version(self):
        path = {"PYTHONPATH": str(self.folder / "site-packages")}
        module = self.write("site-packages/shop/__init__.py", "PRICE = 1")
        self.define("import shop")
        self.assertEqual([2, 0], [self.runs_done(**path), self.runs_done(**path)])
        module.write_text("PRICE = 2")
        os.utime(module, (1, 1))
        self.assertEqual(2, self.runs_done(**path))

    def test_a_file_that_only_some_runs_change_is_no_input_of_the_others(self):
        self.define("""
            def during_run(self):
                with sqlite3.connect(HERE / "cache.db") as database:
                    database.execute("create table if not exists entries (name primary key)")
                    database.execute("insert or ignore into entries values (?)", [len(self.peers) // 2])""")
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
                    database.execute("insert into runs values (1)")""")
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


if __name__ == "__main__":
    unittest.main()
