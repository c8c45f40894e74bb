"""No line is longer than the terminal, and what users copy from it still works. Pipes get the lines as they are."""

import fcntl
import json
import os
import pty
import re
import struct
import subprocess
import termios
import unittest

from support import OK, PROGRAM, TIME_LIMIT_S, CliTest, clean_environment

COLUMNS = 60
PBFT = """\
agents:
  - { group: replica, count: 4, stack: [pbft] }
  - { group: client, stack: [consensus_client], workload: { rate: 10/s, duration: 1s } }
"""


class TerminalWidth(CliTest):
    def setUp(self):
        super().setUp()
        self.write("s.yaml", PBFT)

    def shown(self, *arguments):
        """All that the program prints on a narrow terminal, without its colours and its progress."""
        terminal, other_end = pty.openpty()
        fcntl.ioctl(terminal, termios.TIOCSWINSZ, struct.pack("4H", 24, COLUMNS, 0, 0))
        process = subprocess.Popen([PROGRAM, *arguments], cwd=self.folder, stdout=other_end, stderr=other_end,
                                   env=clean_environment({"TERM": "xterm"}))
        os.close(other_end)
        printed = b""
        try:
            while part := os.read(terminal, 4096):
                printed += part
        except OSError:  # the program has closed its end
            pass
        os.close(terminal)
        process.wait(TIME_LIMIT_S)
        return re.sub(r".*\r|\x1b\[[0-9?]*[a-zA-Z]", "", printed.decode().replace("\r\n", "\n"))

    def test_no_line_is_longer_than_the_terminal(self):
        crashes = 'faults=[{ behaviour: crash, agents: "replica[0..1]" }]'
        for arguments in (["run", "s.yaml"], ["run", "s.yaml", "--set", crashes], ["run", "--help"], ["list"],
                          ["explain", "pbft"], ["explore", "s.yaml", "--schedules", "1"], ["run", "s.yaml", "--set", "qqqq=1"]):
            with self.subTest(arguments):
                lines = self.shown(*arguments).splitlines()
                self.assertGreater(len(lines), 3)
                self.assertEqual([], [line for line in lines if len(line) > COLUMNS])

    def test_no_word_is_lost_and_a_pipe_keeps_its_lines(self):
        piped = self.expect(OK, self.conclave("list", environment={"COLUMNS": str(COLUMNS)})).stdout
        self.assertGreater(max(map(len, piped.splitlines())), COLUMNS)
        self.assertEqual(piped.split(), self.shown("list").split())

    def test_data_is_not_wrapped(self):
        self.assertEqual("pass", json.loads(self.shown("run", "s.yaml", "--json"))["verdict"])
        self.assertEqual(self.conclave("schema").stdout, self.shown("schema"))

    def test_a_wrapped_command_is_the_same_command(self):
        shown = self.shown("run", "s.yaml", "--set", "title=a title with some spaces", "--set", "stop_at=20s")
        command = shown.partition("reproduce:")[2].strip()
        self.assertIn("\\\n", command)
        self.assertEqual("conclave run s.yaml --seed 1 --set 'title=a title with some spaces' --set stop_at=20s",
                         re.sub(r" \\\n +", " ", command))

    def test_an_error_keeps_its_mark_and_its_example(self):
        self.write("bad.yaml", PBFT.replace("1s } }", "1s }, region: us-east-1 }"))
        errors, _, example = self.shown("validate", "bad.yaml").partition("for example:\n")
        quoted, mark = errors.splitlines()[1:3]
        self.assertTrue(quoted[mark.index("^"):].startswith("region:"), errors)
        self.assertRegex(example, r"^ {10}hosts: \[.*\]\n")


if __name__ == "__main__":
    unittest.main()
