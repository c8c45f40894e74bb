"""The examples and tables in the manual are the program's current output."""

import os
import pathlib
import sys
import unittest

from sizes import FULL, in_both_sizes
from support import PROGRAM, PROJECT, CliTest

sys.path.insert(0, str(PROJECT / "tests/project/docs"))
import pages  # noqa: E402
from marked_blocks import PageError, Shell, execute_page  # noqa: E402


class Manual(unittest.TestCase):
    @in_both_sizes
    def test_pages_are_up_to_date(self):
        """The tutorials run against the installed binary, in tests/installed/tutorial_test.py."""
        checked = [page for page in pages.marked_pages() if page not in (pages.TUTORIAL, pages.CPP_TUTORIAL)]
        self.assertIn(PROJECT / "README.md", checked)
        for page in checked if FULL else [PROJECT / "README.md"]:
            with self.subTest(page.name):
                changes = pages.difference(page, pages.current_text(page, pathlib.Path(PROGRAM)))
                self.assertFalse(changes, f"run `make docs` and review the changes:\n{changes}")


class Markers(CliTest):
    def execute(self, page, slow=False):
        return execute_page(page, Shell(self.folder, os.environ), slow)

    def test_stale_output_is_replaced(self):
        page = "text\n<!-- run -->\n```console\n$ echo a\n{}\n$ echo \\\n  b\nb\n```\nmore\n"
        self.assertEqual(page.format("a"), self.execute(page.format("stale")))

    def test_stale_table_is_replaced(self):
        page = "<!-- generated:\necho '| a |'\necho progress >&2\n-->\n{}<!-- end -->\n"
        self.assertEqual(page.format("\n| a |\n\n"), self.execute(page.format("")))

    def test_wall_time_is_ignored_but_simulated_time_is_not(self):
        page = "<!-- run -->\n```console\n$ echo 2 s simulated in 1 s\n{}\n```\n"
        self.assertEqual(page.format("2 s simulated in 9 s"), self.execute(page.format("2 s simulated in 9 s")))
        self.assertEqual(page.format("2 s simulated in 1 s"), self.execute(page.format("3 s simulated in 1 s")))

    def test_slow_blocks_run_only_on_request(self):
        page = "<!-- generated slow: echo new -->\n\n{}\n\n<!-- end -->\n"
        self.assertEqual(page.format("old"), self.execute(page.format("old")))
        self.assertEqual(page.format("new"), self.execute(page.format("old"), slow=True))

    def test_files_are_written_and_edited(self):
        self.execute("<!-- file: d/a -->\n```\none\ntwo\n```\n<!-- run -->\n```sh\ncd d\n```\n"
                     "<!-- edit: a -->\n```diff\n one\n-two\n+three\n```\n")
        self.assertEqual("one\nthree\n", (self.folder / "d/a").read_text())

    def test_a_picture_is_drawn_from_the_file_of_its_example(self):
        page, drawn = "<!-- file: a.html -->\n```\n```\n<!-- picture: a.html; Throughput -->\n![text](b.png)\n", []
        self.assertEqual(page, execute_page(page, Shell(self.folder, os.environ), draw=lambda *picture: drawn.append(picture)))
        self.assertEqual([((self.folder / "a.html").resolve(), "Throughput", "b.png")], drawn)

    def test_errors_name_their_line(self):
        for page, message in (("<!-- run -->\n```sh\nfalse\n```\n", "exited with 1, not 0"),
                              ("<!-- run: exit 1 -->\n```sh\ntrue\n```\n", "exited with 0, not 1"),
                              ("<!-- run: show b -->\n```console\n$ echo a\n```\n", "no line of the output matches"),
                              ("<!-- run: quick -->\n```sh\ntrue\n```\n", "unknown option"),
                              ("<!-- run -->\n\n```sh\ntrue\n```\n", "expected a fenced block"),
                              ("<!-- generated: true -->\n<!-- generated: true -->\n<!-- end -->\n", "expected a fenced block"),
                              ("<!-- picture: missing.svg -->\n![text](a.svg)\n", "No such file"),
                              ("<!-- edit: missing -->\n```diff\n-a\n```\n", "No such file")):
            with self.subTest(message), self.assertRaisesRegex(PageError, f"^line 2: .*{message}"):
                self.execute("title\n" + page)


if __name__ == "__main__":
    unittest.main()
