"""The modules of the Python package depend on each other in one direction."""

import ast
import graphlib
import unittest

from support import PROJECT


def imported_by(file):
    """Also inside functions, and for annotations only."""
    for node in ast.walk(ast.parse(file.read_text())):
        if isinstance(node, ast.ImportFrom) and node.level == 1:
            yield from [node.module] if node.module else (each.name for each in node.names)


class Structure(unittest.TestCase):
    def test_imports_form_no_cycle(self):
        graph = {file.stem: set(imported_by(file)) for file in (PROJECT / "src/python/conclave").glob("*.py")}
        self.assertIn("_event_loop", graph["_agent"])
        graphlib.TopologicalSorter(graph).prepare()  # its exception lists a cycle


if __name__ == "__main__":
    unittest.main()
