"""Copies that earlier releases made hold private headers verbatim, so the declarations in these must not change.

src/cmake/copied_headers.txt lists the headers. Comments, includes and the location of a declaration are free to change.
"""

import collections
import hashlib
import io
import re
import subprocess
import sys
import tarfile
import unittest

from support import PROJECT

sys.path.append(str(PROJECT / "tests/installed"))
from released_copies import RELEASES, has_history  # noqa: E402

SKIPPED = 77
ROWS = [line.split() for line in (PROJECT / "src/cmake/copied_headers.txt").read_text().splitlines() if line[:1].isalpha()]
TOKEN = re.compile(r'"(?:\\.|[^"\\\n])*"|//.*|\w+|\S')
TYPE = re.compile(r"(?:struct|class|enum class|enum|using|concept) (\w+(?: < \w+ >)?) (?:\{|:(?! :)|=|final)")
FUNCTION_OR_CONSTANT = re.compile(r"[^({=]*?(?<!: : )\b(\w+) [({=[]")


def declarations(source):
    """Yields the name and the tokens of each declaration at namespace scope, outside unnamed namespaces."""
    source = re.sub(r"(?ms)^namespace \{$.*?^\}  // namespace$", "", source)
    source = re.sub(r"(?m)^(#|namespace |\}  // namespace).*", "", source)
    # A declaration begins in the first column, and the parameters of a template precede it on a line of their own.
    for parameters, rest in re.findall(r"(?m)^(template <.*>\n)?([A-Za-z\[].*(?:\n(?![A-Za-z\[]).*)*)", source):
        code = " ".join(token for token in TOKEN.findall(rest) if not token.startswith("//"))
        if named := TYPE.match(code) or FUNCTION_OR_CONSTANT.match(re.sub(r"^\[ \[.*?\] \] ", "", code)):
            yield named[1], " ".join([*TOKEN.findall(parameters), code])


def changes(frozen, current, has_source):
    """A name may disappear if the header is complete, but not if the copy needs the library's definitions."""
    found = list(declarations(frozen))
    needs_library = has_source or any(code.endswith(") ;") and "{" not in code for _, code in found)
    return [name for name, code in found if code not in current[name] and (current[name] or needs_library)]


def by_name(sources):
    found = collections.defaultdict(set)
    for source in sources:
        for name, code in declarations(source):
            found[name].add(code)
    return found


def released_files(release):
    archive = subprocess.check_output(["git", "-C", PROJECT, "archive", f"{RELEASES[release]}:src"])
    with tarfile.open(fileobj=io.BytesIO(archive)) as files:
        return {file.name: files.extractfile(file).read().decode() for file in files if file.name.endswith((".hpp", ".cpp"))}


class FrozenHeaders(unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        cls.releases = {release: released_files(release) for release in RELEASES}
        cls.sources = {str(file.relative_to(PROJECT / "src")): file.read_text() for file in (PROJECT / "src").rglob("*.[ch]pp")}

    def test_no_frozen_declaration_has_changed(self):
        current = by_name(self.sources.values())
        changed = {}
        for header, release, _, treatment, *_ in ROWS:
            files = self.releases[release]
            self.assertTrue(list(declarations(files[header])), header)
            if treatment == "frozen" and (names := changes(files[header], current, header.replace(".hpp", ".cpp") in files)):
                changed[header] = names
        self.assertEqual({}, changed, "users' copies hold these as they were released; give the changed version a new name")

    def test_no_other_installed_header_includes_a_frozen_one(self):
        """Some frozen headers are public. A copy that got one of them through another header would define its types twice."""
        frozen = {each for header, release, *_ in ROWS for each in declarations(self.releases[release][header])}
        public = (PROJECT / "src/cmake/public_headers.txt").read_text().split()
        installed = {path: text for path, text in self.sources.items() if path in public or re.search(r"/detail/.*hpp", path)}
        holders = {path for path, text in installed.items() if frozen & set(declarations(text))}
        self.assertTrue(holders)
        self.assertEqual([], [(path, header) for path, text in installed.items() if path not in holders
                              for header in re.findall(r'#include "(.*)"', text) if header in holders])

    def test_each_row_has_the_digest_of_its_release(self):
        for header, release, digest, *_ in ROWS:
            code = re.sub(r"\s", "", re.sub(r"//.*|#include.*", "", self.releases[release][header]))
            self.assertEqual(digest, hashlib.sha256(code.encode()).hexdigest()[:len(digest)], header)

    def test_only_changes_under_the_same_name_count(self):
        header = "class Table {\n  int size_;  // of rows\n};\n"
        header += "template <class T>\n[[nodiscard]] T twice(T x) {\n  return 2 * x;\n}\n"
        for before, after, has_source, expected in (("of rows", "in rows", True, []), ("int", "long", False, ["Table"]),
                                                    ("2 *", "3 *", False, ["twice"]), ("Table", "Rows", False, []),
                                                    ("Table", "Rows", True, ["Table"])):
            self.assertEqual(expected, changes(header, by_name([header.replace(before, after)]), has_source), after)


if __name__ == "__main__":
    if not has_history():
        print("the released headers are read from the git history, which this copy does not have")
        sys.exit(SKIPPED)
    unittest.main()
