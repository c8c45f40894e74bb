"""A result folder lists the data files of Python code, and gets their content only on request."""

import contextlib
import json
import sqlite3
import unittest

from application_support import ApplicationTest
from support import CHECK_FAILED, OK, USAGE

SECRET = "made-up-token"
READER = 'import pathlib, time\ntime.sleep(len(pathlib.Path(__file__).with_name("credentials.json").read_text()) / 100)\nprint(1)\n'
CALLER = """\
import os
import conclave


@conclave.protocol("caller")
class Caller(conclave.Agent):
    api_key: str = conclave.option(os.environ.get("API_KEY", ""), "the key of the service")

    def on_start(self):
        assert self.api_key
"""


class SecretData(ApplicationTest):
    def setUp(self):
        super().setUp()
        self.write("credentials.json", SECRET)

    def files_with_secret(self, *arguments):
        self.output("--out=results/out", *arguments)
        out = self.folder / "results/out"
        return [name for name in self.files(out) if (out / name).is_file() and SECRET.encode() in (out / name).read_bytes()]

    def test_a_file_that_the_code_reads_is_only_listed(self):
        self.application(READER)
        self.assertEqual([], self.files_with_secret())
        self.assertRegex(self.advice["input_not_copied"], "`credentials.json`.*--copy-data")
        code, data = json.loads((self.folder / "results/out/verdict.json").read_text())["inputs"]
        self.assertEqual("inputs/main.py", code["copy"])
        self.assertEqual((str(self.folder / "credentials.json"), 32), (data["original"], len(data["hash"])))
        self.assertEqual(["inputs/credentials.json"], self.files_with_secret("--copy-data"))
        self.assertEqual([], self.files_with_secret())

    def test_the_files_of_a_folder_are_only_listed(self):
        self.write("keys/server.pem", SECRET)
        self.write(".env", SECRET)
        self.application("print(1)", options="folder: .")
        self.assertEqual([], self.files_with_secret())
        self.assertEqual(["inputs/credentials.json", "inputs/keys/server.pem"], self.files_with_secret("--copy-data"))

    def test_a_file_that_is_only_extended_is_not_kept(self):
        with contextlib.closing(sqlite3.connect(self.folder / "shop.db")) as database:
            database.executescript(f"create table keys (key); insert into keys values ('{SECRET}')")
        self.application("""
            import sqlite3
            sqlite3.connect("shop.db").executescript("create table orders (item)")
            with open("credentials.json", "a") as file:
                file.write("more")
            """, options="folder: .")
        self.assertEqual([], self.files_with_secret())
        self.assertRegex(self.advice["application_files"], "--copy-data.*shop.db")
        self.assertIn("outputs/node-0/home/shop.db", self.files_with_secret("--copy-data"))

    def test_a_file_that_is_only_renamed_or_linked_is_not_kept(self):
        for name in ("keys/server.pem", "keys/client.pem", "app.log"):
            self.write(name, SECRET)
        self.application("""
            import os
            os.link("credentials.json", "linked.json")
            os.rename("app.log", "app.log.1")
            os.rename("app.log.1", "keys/app.log.2")
            os.rename("keys", "old_keys")
            with open("old_keys/new.pem", "w") as file:
                file.write("new")
            """, options="folder: .")
        self.assertEqual([], self.files_with_secret())
        self.assertEqual("new", (self.folder / "results/out/outputs/node-0/home/old_keys/new.pem").read_text())
        self.assertIn("outputs/node-0/home/old_keys/app.log.2", self.files_with_secret("--copy-data"))

    def test_a_copy_of_a_file_is_not_kept(self):
        with contextlib.closing(sqlite3.connect(self.folder / "shop.db")) as database:
            database.executescript(f"create table keys (key); insert into keys values ('{SECRET}')")
        self.application(f"""
            import os, shutil, sqlite3
            shutil.copy("credentials.json", "backup")
            os.rename("backup", "backup.1")
            shutil.copy2("backup.1", "backup.2")
            shutil.copyfile("{self.folder}/credentials.json", "{self.folder}/by_path")
            sqlite3.connect("shop.db").backup(sqlite3.connect("backup.db"))
            sqlite3.connect("shop.db").execute("vacuum into 'small.db'")
            open("new", "w").close()
            shutil.copy("new", "newer")
            """, options="folder: .")
        self.assertEqual([], self.files_with_secret())
        self.assertEqual(["new", "newer"], self.files(self.folder / "results/out/outputs/node-0/home"))

    def test_a_file_that_is_rewritten_is_not_kept(self):
        self.application("""
            import os, pathlib
            file = pathlib.Path("credentials.json")
            pathlib.Path("new").write_text("refreshed " + file.read_text())
            os.replace("new", file)
            """, options="folder: .")
        self.assertEqual([], self.files_with_secret())

    def test_only_imported_modules_are_copied(self):
        for name in ("keys.py", "settings/production.py"):
            self.write(name, f"KEY = '{SECRET}'")
        self.write("settings/development.py", "")
        self.application("from settings import development  # it needs no keys")
        self.assertEqual([], self.files_with_secret())
        self.assertEqual(["main.py", "settings", "settings/development.py"], self.files(self.folder / "results/out/inputs"))
        self.assertNotIn("input_not_copied", self.advice)
        self.run_json("results/out/scenario.yaml", "--out=results/out")

        self.application("import settings.development", options="folder: .")
        self.assertEqual([], self.files_with_secret())

    def test_a_variable_of_the_shell_is_stored_by_its_name(self):
        self.environment = {"API_KEY": SECRET}
        self.application("import os\nopen('log', 'w').write(os.environ['API_KEY'])", options="environment: [API_KEY]")
        self.assertEqual([], self.files_with_secret())

        self.application("import os\nraise ValueError('?key=' + os.environ['API_KEY'])", options="environment: [API_KEY]")
        for command, file in (("run", "out/verdict.json"), ("explore", "found.yaml")):
            self.expect(CHECK_FAILED, self.conclave(command, "run.yaml", "--out", file.split("/")[0], environment=self.environment))
            self.assertIn("?key=$API_KEY", (self.folder / file).read_text())
            self.assertNotIn(SECRET, (self.folder / file).read_text())

    def test_an_escaped_value_is_concealed_too(self):
        self.environment = {"API_KEY": f"ä\\'\n{SECRET}"}
        self.application("""
            import json, os, pathlib
            key = os.environ["API_KEY"]
            for number, text in enumerate((repr(key), repr(key + '"'), json.dumps(key), repr(key.encode()), repr(json.dumps(key)))):
                pathlib.Path(str(number)).write_text(text)
            """, options="environment: [API_KEY]")
        self.assertEqual([], self.files_with_secret())

        self.application("import os\n{}[os.environ['API_KEY']]", options="environment: [API_KEY]")
        self.expect(CHECK_FAILED, self.conclave("run", "run.yaml", "--out=out", environment=self.environment))
        self.assertNotIn(SECRET, (self.folder / "out/verdict.json").read_text())

    def test_a_compressed_file_with_a_value_is_not_kept(self):
        self.environment = {"API_KEY": SECRET}
        self.application("""
            import gzip, os, pathlib, zipfile
            text = os.environ["API_KEY"].encode() * 9
            for name, content in (("whole", gzip.compress(text)), ("cut", gzip.compress(text)[:-4]), ("fine", gzip.compress(b"1"))):
                pathlib.Path(name).write_bytes(content)
            with zipfile.ZipFile("archive", "w", zipfile.ZIP_DEFLATED) as archive:
                archive.writestr("log", text)
            """, options="environment: [API_KEY]")
        self.output("--out=out")
        self.assertEqual(["fine"], self.files(self.folder / "out/outputs/node-0/home"))

    def test_a_file_that_is_named_after_a_variable_is_not_kept(self):
        self.environment = {"API_KEY": SECRET}
        self.application("""
            import os, pathlib
            os.mkdir(key := os.environ["API_KEY"])
            for name in (f"cache_{key}", f"{key}/entry", "log"):
                pathlib.Path(name).write_text("1")
            """, options="environment: [API_KEY]")
        self.assertEqual([], self.files_with_secret())
        self.assertEqual(["node-0", "node-0/home", "node-0/home/log"], self.files(self.folder / "results/out/outputs"))
        self.assertRegex(self.advice["application_files"], r"--copy-data.*cache_\$API_KEY")

    def test_an_input_that_is_named_after_a_variable_is_listed_by_its_name(self):
        self.environment = {"API_KEY": SECRET}
        self.write(f"{SECRET}.json", "1")
        self.application("import os, time\nopen(f'{os.path.dirname(__file__)}/{os.environ[\"API_KEY\"]}.json').close()\n"
                         "time.sleep(1)", options="environment: [API_KEY]")
        self.assertEqual([], self.files_with_secret("--no-trace"))
        self.assertIn("${API_KEY}.json", (self.folder / "results/out/verdict.json").read_text())
        self.expect(OK, self.conclave("trace", "export", "results/out", "--format=shiviz", environment=self.environment))

    def test_a_default_from_the_shell_is_not_written_out(self):
        self.environment = {"API_KEY": SECRET}
        self.write("caller.py", CALLER)
        self.write("run.yaml", "python: [caller.py]\nagents: [{ group: node, stack: [caller] }]\nstop_at: 1s\n")
        self.assertEqual([], self.files_with_secret())
        self.output(file="results/out/scenario.yaml")

    def test_a_run_is_repeated_with_its_own_code_while_its_data_is_unchanged(self):
        self.application(READER)
        first = self.run_json("run.yaml", "--no-trace", "--out=before")
        self.assertEqual(first["fingerprint"], self.run_json("before/scenario.yaml")["fingerprint"])
        self.application(READER + "time.sleep(1)")
        self.run_json("run.yaml", "--no-trace", "--out=after")
        self.assertIn("diverge", self.expect(CHECK_FAILED, self.conclave("diff", "before", "after")).stdout)
        self.expect(OK, self.conclave("trace", "export", "before", "--format=shiviz"))

        self.write("credentials.json", "other")
        refused = self.expect(USAGE, self.conclave("trace", "export", "before", "--format=shiviz"))
        self.assertRegex(refused.stderr, "no copy of data that has changed or is missing: .*credentials.json")


if __name__ == "__main__":
    unittest.main()
