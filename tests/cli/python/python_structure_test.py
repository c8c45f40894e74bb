"""The modules of the Python package depend on each other in one direction."""

import ast
import graphlib
import unittest

from support import PROJECT

PACKAGE = PROJECT / "src/python/conclave"


def imported_by(file):
    """Also inside functions, and for annotations only."""
    for node in ast.walk(ast.parse(file.read_text())):
        if isinstance(node, ast.ImportFrom) and node.level > 0:
            source = file.parents[node.level - 1].joinpath(*(node.module or "").split("."))
            yield from (each.name for each in node.names) if source.is_dir() else [source.name]


class Structure(unittest.TestCase):
    def test_imports_form_no_cycle(self):
        files = [file for file in PACKAGE.rglob("*.py") if file.stem != "__init__"]
        graph = {file.stem: set(imported_by(file)) for file in files}
        self.assertEqual(len(graph), len(files), "two modules have one name")
        self.assertIn("_event_loop", graph["_agent"])
        graphlib.TopologicalSorter(graph).prepare()  # its exception lists a cycle

    def test_pip_installs_every_subpackage(self):
        for file in PACKAGE.glob("*/__init__.py"):
            self.assertIn(f'"conclave.{file.parent.name}"', (PROJECT / "pyproject.toml").read_text())


if __name__ == "__main__":
    unittest.main()
