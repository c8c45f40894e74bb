"""A run keeps the files that its applications wrote."""

import json
import textwrap
import unittest

from application_support import ApplicationTest
from support import OK, USAGE

PRELUDE = """\
import ctypes, os, pathlib, tempfile
here = pathlib.Path(__file__).parent
def compiled_write(path):
    libc = ctypes.CDLL(None)
    descriptor = libc.creat(os.fsencode(path), 0o644)
    assert libc.write(descriptor, b"compiled", 8) == 8
    libc.close(descriptor)
"""


class OutputsTest(ApplicationTest):
    def run_program(self, program, options="", code=OK):
        """Returns the text of each warning and note by its kind."""
        self.write("app/main.py", PRELUDE + textwrap.dedent(program))
        self.write("app/s.yaml", "stop_at: 1s\nagents: [{ group: app, stack: [python_application], "
                                 f"python_application: {{ run: main.py, {options} }} }}]\n")
        done = self.expect(code, self.conclave("run", "app/s.yaml", "--strict", "--json", "--out=out"))
        return {each["kind"]: each["text"] for each in json.loads(done.stdout)["advisories"]} if code != USAGE else {}

    def kept(self):
        folder = self.folder / "out/outputs/app-0"
        return {str(path.relative_to(folder)): path.read_text() for path in folder.rglob("*") if path.is_file()}


class KeptFiles(OutputsTest):
    def test_written_files_are_in_the_result_folder(self):
        for name in ("input.txt", "small.txt", "data/read.txt", "data/log.txt"):
            self.write(f"app/{name}", "old")
        advice = self.run_program("""
            (here / "latencies.csv").write_text((here / "input.txt").read_text() + open("read.txt").read())
            pathlib.Path("log.txt").write_text("new")
            compiled_write(here / "small.txt")
            compiled_write("new.txt")
            tempfile.mkstemp()
            """, "folder: data")
        self.assertEqual({"project/latencies.csv": "oldold", "home/new.txt": "compiled"}, self.kept())
        self.assertRegex(advice["application_files"], "`outputs/`.*latencies.csv.*--copy-data.*log.txt.*small.txt")
        self.assertFalse((self.folder / "app/latencies.csv").exists())
        self.assertNotIn("application_files", self.run_program(""))
        self.assertFalse((self.folder / "out/outputs").exists())

    def test_a_file_with_an_absolute_path_is_kept_under_that_path(self):
        self.run_program(f"pathlib.Path('{self.folder}/shop.log').write_text('x'); (here / 'table').write_text('y')")
        self.assertEqual({f"root{self.folder}/shop.log": "x", "project/table": "y"}, self.kept())

    def test_a_file_beyond_the_limit_is_named(self):
        advice = self.run_program("open('large', 'w').truncate(17 << 20); pathlib.Path('small').write_text('x')")
        self.assertEqual({"home/small": "x"}, self.kept())
        self.assertRegex(advice["application_files"], "wrote 2 files.*16 MiB, so it has discarded `app-0/home/large`$")

    def test_a_later_run_does_not_replace_an_edited_file(self):
        self.run_program("pathlib.Path('table').write_text('x')")
        self.write("out/outputs/app-0/home/table", "mine")
        self.run_program("", code=USAGE)
        self.assertEqual({"home/table": "mine"}, self.kept())


if __name__ == "__main__":
    unittest.main()
