#!/usr/bin/python3
"""Compares the examples and tables of the manual with the program's current output, or rewrites them.

    tests/project/docs/pages.py build/conclave                            compare all pages
    tests/project/docs/pages.py build/conclave --update docs/pipeline.md  rewrite one page

marked_blocks.py describes the markers. Commands find the given binary as `conclave`, and the test binaries beside it.
A tutorial runs in an empty folder. Any other page runs in a folder with links to the folders of the source tree.
"""

import argparse
import difflib
import functools
import os
import pathlib
import shutil
import sys
import tempfile

import pictures
from marked_blocks import PageError, Shell, execute_page, has_markers

PROJECT = pathlib.Path(__file__).resolve().parents[3]
LINKED_FOLDERS = ("analysis", "docs", "platforms", "scenarios", "tests")
TUTORIAL = PROJECT / "docs/tutorial.md"
CPP_TUTORIAL = PROJECT / "docs/tutorial-cpp.md"  # compiles against the installed library


def all_pages() -> list[pathlib.Path]:
    """The pages of a folder come before the page of the same name, which may summarise them."""
    patterns = ("*.md", "docs/**/*.md", "platforms/*.md", "scenarios/*.md", "tests/*.md", "tests/campaigns/envelope/*.md",
                "tests/project/docs/*.md", "src/*/README.md", "src/*/*/README.md", "src/protocols/*/*/README.md")
    return sorted(page for pattern in patterns for page in PROJECT.glob(pattern))


def marked_pages() -> list[pathlib.Path]:
    return [page for page in all_pages() if has_markers(page.read_text(encoding="utf-8"))]


def is_installed(program: pathlib.Path) -> bool:
    return (program.parent.parent / "lib/cmake/Conclave").is_dir()


def environment_for(program: pathlib.Path, scratch: pathlib.Path) -> dict[str, str]:
    """The environment of a user who has installed the program. A binary that is not installed gets a temporary prefix."""
    prefix = program.parent.parent
    modules = list(prefix.glob("lib/python3*/*-packages"))
    if not is_installed(program):
        prefix, modules = scratch / "prefix", [PROJECT / "analysis", PROJECT / "src/python"]
        (prefix / "bin").mkdir(parents=True)
        (prefix / "share").mkdir()
        shutil.copy(program, prefix / "bin/conclave")  # it locates shipped files relative to its real path
        (prefix / "share/conclave").symlink_to(PROJECT)
    environment = {key: value for key, value in os.environ.items() if key not in ("CI", "GITHUB_ACTIONS")}
    path = [str(prefix / "bin"), str(program.parent / "tests"), os.path.dirname(sys.executable), os.environ["PATH"]]
    return environment | {"PATH": os.pathsep.join(path), "PYTHONPATH": os.pathsep.join(map(str, modules)),
                          "CONCLAVE": str(prefix / "bin/conclave"), "CMAKE_PREFIX_PATH": str(prefix),
                          "PYTHONDONTWRITEBYTECODE": "1"}


def current_text(page: pathlib.Path, program: pathlib.Path, slow: bool = False, draws: bool = False) -> str:
    """The page with the output of this program. `draws` also rewrites its pictures."""
    with tempfile.TemporaryDirectory(prefix="conclave-page-") as name:
        scratch = pathlib.Path(name).resolve()
        folder = scratch / "work"
        folder.mkdir()
        if not page.name.startswith("tutorial"):
            for linked in LINKED_FOLDERS:
                (folder / linked).symlink_to(PROJECT / linked)
        return execute_page(page.read_text(encoding="utf-8"), Shell(folder, environment_for(program, scratch)), slow,
                            functools.partial(pictures.draw, page.parent) if draws else None)


def difference(page: pathlib.Path, current: str) -> str:
    """A unified diff from the page to its current text; empty if the page is up to date."""
    stored = page.read_text(encoding="utf-8")
    return "".join(difflib.unified_diff(stored.splitlines(True), current.splitlines(True), page.name, "current output"))


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("program", type=pathlib.Path, help="the conclave binary, built or installed")
    parser.add_argument("pages", type=pathlib.Path, nargs="*", help="default: all pages with markers")
    parser.add_argument("--update", action="store_true", help="rewrite the pages instead of comparing them")
    parser.add_argument("--slow", action="store_true", help="also run the blocks that are marked as slow")
    parser.add_argument("--pictures", action="store_true", help="draw the pictures again; needs Chromium")
    arguments = parser.parse_intermixed_args()
    program = arguments.program.resolve()
    pages = [page.resolve() for page in arguments.pages] or marked_pages()
    if not arguments.pages and not is_installed(program):
        pages = [page for page in pages if page != CPP_TUTORIAL]
        print(f"{CPP_TUTORIAL.name}: left out, because it needs an installed binary")
    failed = False
    for page in pages:
        try:
            current = current_text(page, program, arguments.slow, arguments.pictures)
        except PageError as error:
            print(f"{page.name}: {error}")
            failed = True
            continue
        changes = difference(page, current)
        if changes and arguments.update:
            page.write_text(current, encoding="utf-8")
        failed = failed or (bool(changes) and not arguments.update)
        print(f"{page.name}: " + ("up to date" if not changes else "rewritten" if arguments.update else f"stale\n{changes}"))
    return int(failed)


if __name__ == "__main__":
    sys.exit(main())
