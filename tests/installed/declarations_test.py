"""The installed headers offer all that those of the newest release did, and the comparison notices each kind of break."""

import os
import pathlib
import subprocess
import sys
import tempfile
import unittest

import declarations

SKIPPED = 77

# libclang takes most of its time for the real standard headers.
STANDARD = """#pragma once
namespace std {
template <class T> struct unique_ptr { unique_ptr(); unique_ptr(unique_ptr&&); unique_ptr& operator=(unique_ptr&&); };
template <class T> struct vector {};
}
"""

# The old code, the new code, and the report.
BREAKS = [
    ("struct Session { std::vector<int> bids; };", "struct Session { int bids; };",
     ["Session::bids: no longer holds: is a field of type `std::vector<int>`"]),
    ("class Order { protected: Order(int); virtual int lane() = 0; private: const int what; };",
     "class Order { public: ~Order(); protected: Order(int); virtual int lane() = 0; private: std::unique_ptr<int> ledger; };",
     ["Order: no longer holds: can be copied", "Order: no longer holds: can be moved"]),
    ("class Tree { int size; };", "class Tree { std::vector<std::unique_ptr<int>> nodes; };",
     ["Tree: no longer holds: can be copied", "Tree: no longer holds: can be copy-assigned"]),
    ("void send(int to);", "void send(long to);", ["send: no longer holds: is a function `void (int)`"]),
    ("void wait(int ms = 1);", "void wait(int ms = 2);",
     ["wait: no longer holds: `void (int)` has the default `1` for parameter 1"]),
    ("enum class End { done, lost };", "enum class End { lost };",
     ["End::done: is no longer declared", "End::lost: no longer holds: is the enumerator 1"]),
    ("struct Root {}; struct Leaf : Root {};", "struct Root {}; struct Leaf final {};",
     ["Leaf: no longer holds: can be derived from", "Leaf: no longer holds: has the base `Root`"]),
    ("class Layer { protected: void pass(); };", "class Layer { void pass(); };", ["Layer::pass: is no longer declared"]),
    ("struct Hook { void run(); };", "struct Hook { protected: void run(); };",
     ["Hook::run: no longer holds: is a function `void ()` with public access"]),
    ("struct Rule { virtual void a() = 0; };", "struct Rule { virtual void a() = 0; virtual void b() = 0; };",
     ["Rule: subclasses must now define b `void ()`"]),
    ("struct Point { int x, y; };", "struct Point { int x, z, y; };", ["Point::y: no longer holds: is field 2 of its aggregate"]),
    ("struct Name { Name(int); };", "struct Name { explicit Name(int); };",
     ["Name::Name: no longer holds: `void (int)` is implicit"]),
    ("template <class T> struct Box { T get() const; };", "template <class T> struct Box { T get(); };",
     ["Box::get: no longer holds: is a function `type-parameter-0-0 () const`"]),
    ("using Id = int;", "using Id = long;", ["Id: no longer holds: is an alias of `int`"]),
]


def compare(old, new):
    """Each side maps the paths of its headers to their text."""
    with tempfile.TemporaryDirectory() as name:
        for side, headers in (("old", old), ("new", new)):
            for path, text in headers.items():
                file = pathlib.Path(name, side, path)
                file.parent.mkdir(parents=True, exist_ok=True)
                file.write_text(f'#pragma once\n#include "{name}/standard.hpp"\n{text}\n')
        pathlib.Path(name, "standard.hpp").write_text(STANDARD)
        return declarations.incompatibilities([f"{name}/old"], [path for path in old if "detail/" not in path], [f"{name}/new"])


class Comparison(unittest.TestCase):
    maxDiff = None

    def test_reports_each_kind_of_break(self):
        old, new, reports = zip(*BREAKS)
        self.assertEqual(sorted(sum(reports, [])), compare({"a.hpp": "\n".join(old)}, {"a.hpp": "\n".join(new)}))

    def test_accepts_additions_moves_and_private_changes(self):
        old = {"a.hpp": '#include "detail/part.hpp"\n'
                        'class Log { public: int size() const; protected: void trim(); private: int n; };',
               "detail/part.hpp": "struct Part { int rows; };"}
        new = {"a.hpp": '#include "log/a.hpp"',
               "log/a.hpp": "using Count = int; struct Base { Count size() const; virtual void sync() = 0; };\n"
                            "class Log : public Base { public: void trim(); void trim(int); private: void sync() final; };"}
        self.assertEqual([], compare(old, new))

    def test_reports_lost_includes_and_headers(self):
        old = {"a.hpp": '#include "b.hpp"', "b.hpp": "struct B {};", "c.hpp": ""}
        self.assertEqual(["a.hpp: no longer includes B", "c.hpp: is missing"],
                         compare(old, {"a.hpp": "struct B;", "b.hpp": "struct B {};"}))

    def test_accepts_only_listed_changes_that_have_a_reason(self):
        accepted = declarations.accepted_changes("# A comment.\nlisted\n  A reason.\nstale\n  Another reason.\n")
        self.assertEqual(["other", "accepted, but not found: stale"], declarations.problems(["listed", "other"], accepted))
        self.assertRaises(ValueError, declarations.accepted_changes, "listed\nstale\n  A reason.\n")


class NewestRelease(unittest.TestCase):
    def test_its_declarations_remain(self):
        found = declarations.incompatibilities_with(declarations.newest_release(), os.environ["INCLUDE_FOLDERS"].split(":"))
        problems = declarations.problems(found, declarations.accepted_changes(declarations.ACCEPTED.read_text()))
        self.assertFalse(problems, "\n" + "\n".join(problems))


if __name__ == "__main__":
    try:
        declarations.git("cat-file", "-e", f"{declarations.newest_release()}^{{commit}}")
    except (OSError, subprocess.CalledProcessError):
        print("the released headers are read from the git history, which this copy does not have")
        sys.exit(SKIPPED)
    unittest.main()
