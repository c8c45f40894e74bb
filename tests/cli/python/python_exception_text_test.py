"""Any exception fails `no_exceptions`, whatever its text."""

import unittest

from support import CHECK_FAILED, USAGE, CliTest

SCENARIO = """\
seed: 1
python: [p.py]
platform: { star: { hosts: 1 } }
agents: [{ group: node, count: 1, stack: [parser] }]
stop_at: 1s
"""
PROTOCOL = """\
import conclave
class Unprintable(Exception):
    def __str__(self):
        raise SystemExit
@conclave.protocol("parser")
class Parser(conclave.Agent):
    def on_start(self):
        raise %s
"""
HALF = r'ValueError("cut \ud83d \udc80")'


class ExceptionText(CliTest):
    def test_the_text_is_shown_with_escapes(self):
        self.write("s.yaml", SCENARIO)
        for raised, shown in ((HALF, r"ValueError: cut \ud83d \udc80"), ("Unprintable()", "Unprintable: <exception str() failed>"),
                              (r'ValueError("\x1b[2J\0\x9b")', r"ValueError: \u001b[2J\u0000\u009b"),
                              ('SyntaxError("odd", ("f", 1, "two", 3))', "SyntaxError: odd")):
            with self.subTest(raised):
                self.write("p.py", PROTOCOL % raised)
                self.assertIn(shown, self.expect(CHECK_FAILED, self.conclave("run", "s.yaml", "--cause-runs=0")).stdout)

    def test_on_import(self):
        self.write("p.py", f"raise {HALF}\n")
        self.assertIn(r"cut \ud83d", self.expect(USAGE, self.conclave("run", self.write("s.yaml", SCENARIO))).stderr)


if __name__ == "__main__":
    unittest.main()
