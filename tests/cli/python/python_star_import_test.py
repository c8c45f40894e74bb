"""`from conclave import *` works for programs that were written for any release."""

import unittest

from support import OK, CliTest


class StarImport(CliTest):
    def load(self, source):
        self.expect(OK, self.conclave("list", "--python", self.write("program.py", source)))

    def test_newer_names_do_not_replace_those_of_the_program(self):
        self.load("from collections import Counter\nRemoteError = 1\nAgent = 1\nfrom conclave import *\n"
                  "assert Counter('aa')['a'] == 2 and RemoteError == 1 and Agent != 1\n")

    def test_newer_names_are_imported_otherwise(self):
        self.load("from conclave import *\nCounter('stale read').add()\nassert issubclass(RemoteError, Exception)\n")


if __name__ == "__main__":
    unittest.main()
