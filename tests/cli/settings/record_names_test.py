"""No release takes the tag of a user's record, or changes that of a released one."""

import hashlib
import re
import unittest

from support import OK, PROJECT, CliTest

RELEASED = dict(re.findall(r'\{"(\w+)", "([\w:]*)"\}', (PROJECT / "src/include/conclave/core/released_records.hpp").read_text()))
DEFINITION = re.compile(r"^( *)struct (\w+) (?:final )?: RecordOf<\2>[^{]*\{(.*?)^\1\};", re.DOTALL | re.MULTILINE)


def definitions():
    """Yields the name of each record, its type if a header defines it, and whether its tag is reserved."""
    for file in (PROJECT / "src").rglob("*.[ch]pp"):
        text = file.read_text()
        scope = "".join(f"{inner}::" for inner in re.findall(r"^namespace conclave::(\w+)", text, re.MULTILINE))
        for _, struct, body in DEFINITION.findall(text):
            visible_type = scope + struct if file.suffix == ".hpp" else ""
            yield re.search(r'kName = "(\w+)"', body)[1], visible_type, "kReservedTag = true" in body


class RecordNames(CliTest):
    def test_the_released_names_never_change(self):
        self.assertEqual("fbba6a64662c1e21", hashlib.sha256(" ".join(RELEASED).encode()).hexdigest()[:16])

    def test_exactly_the_later_records_have_a_reserved_tag(self):
        listed = self.expect(OK, self.conclave("explain", "record_kinds")).stdout.split("fields of one")[1].strip().split("\n\n")[0]
        reserved = {name for name, _, is_reserved in definitions() if is_reserved}
        self.assertEqual(set(RELEASED), set(re.findall(r"\w+", listed)) - reserved,
                         "a new record needs `static constexpr bool kReservedTag = true;`")

    def test_a_users_build_recognises_each_released_type(self):
        found = {name: struct for name, struct, _ in definitions() if name in RELEASED}
        self.assertEqual({name: RELEASED[name] for name in found}, found)
        self.assertEqual({"SimplexVote", "SimplexCertificate"}, {RELEASED[name] for name in RELEASED.keys() - found.keys()})


if __name__ == "__main__":
    unittest.main()
