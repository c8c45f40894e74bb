"""The allocator is installed as an object without a sanitizer, but hides nothing from that of a user's project."""

import subprocess
import unittest

from support import OK, PROJECT, CliTest

MISTAKES = """
int main(int arguments, char**) {
  int* vote = new int(0);
  if (arguments == 2) return vote[1];
  delete vote;
  return arguments == 3 ? *vote : 0;
}
"""


class UserSanitizer(CliTest):
    def call(self, *command):
        return subprocess.run(command, cwd=self.folder, capture_output=True, text=True)

    def test_it_reports_an_overflow_and_a_use_after_free(self):
        self.write("mistakes.cpp", MISTAKES)
        self.expect(OK, self.call("g++", "-std=c++20", "-O2", f"-I{PROJECT}/src", "-c", f"{PROJECT}/src/tools/cli/allocator.cpp"))
        self.expect(OK, self.call("g++", "-fsanitize=address", "mistakes.cpp", "allocator.o"))
        self.assertNotIn("AddressSanitizer", self.call("./a.out").stderr)
        self.assertIn("heap-buffer-overflow", self.call("./a.out", "overflow").stderr)
        self.assertIn("heap-use-after-free", self.call("./a.out", "after", "free").stderr)


if __name__ == "__main__":
    unittest.main()
