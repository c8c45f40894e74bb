"""Follows two tutorials in an empty folder, with the installed binary, and compares the output with the pages.

tutorial_test.py CMAKE BUILD_FOLDER [--update]
"""

import pathlib
import subprocess
import sys
import tempfile

PAGES = pathlib.Path(__file__).resolve().parents[1] / "project/docs/pages.py"
DOCS = pathlib.Path(__file__).resolve().parents[2] / "docs"


def main(cmake, build, *options):
    with tempfile.TemporaryDirectory(prefix="conclave-tutorial-") as prefix:
        subprocess.run([cmake, "--install", build, "--prefix", prefix], check=True, stdout=subprocess.DEVNULL)
        return subprocess.run([sys.executable, "-B", PAGES, pathlib.Path(prefix, "bin/conclave"), *options,
                               DOCS / "tutorial.md", DOCS / "tutorial-cpp.md"], check=False).returncode


if __name__ == "__main__":
    sys.exit(main(*sys.argv[1:]))
