"""The examples of the README show what they claim, and fail when they are broken."""

import re
import unittest

from python_support import PythonTest
from sizes import count, in_both_sizes
from support import CHECK_FAILED, OK, PROJECT

README = (PROJECT / "README.md").read_text()


class Examples(PythonTest):
    def result(self, file, *changes, code=OK):
        self.assertIn(f" {file}", README)
        return self.run_json(file, "--no-trace", "--cause-runs=0", *(f"--set={change}" for change in changes), code=code)

    def failed(self, file, *changes):
        return [check["name"] for check in self.result(file, *changes, code=CHECK_FAILED)["checks"]
                if check["kind"] not in ("holds", "vacuous")]

    def culprits(self, result):
        return {each["agent"] for each in result["outcome"]["consensus"]["byzantine_detected"]}

    def test_the_first_example(self):
        self.write("example.yaml", re.search(r"```yaml\n(.*?)```", README, re.DOTALL)[1])
        self.assertEqual({"replica[0]"}, self.culprits(self.result("example.yaml", "strict=true")))
        self.assertIn("progress", self.failed("example.yaml", 'faults[+]={behaviour: crash, agents: "replica[1..2]", at: 7s}'))

    @in_both_sizes
    def test_four_families(self):
        example = "docs/examples/four_families.yaml", f"agents.contractor.count={count(100, 900)}"
        result = self.result(*example, "strict=true")
        self.assertEqual({"board[0]"}, self.culprits(result))
        self.assertEqual(3, result["outcome"]["hierarchy"]["structure"]["levels"])
        self.assertIn("agreement", self.failed(*example, 'faults[3].agents="board[0..1]"', "stop_at=6s"))

    def test_four_families_checks_the_delivery(self):
        example = "docs/examples/four_families.yaml"
        smaller = "agents.contractor.count=20", "agents.member.count=10"
        held = [check["name"] for check in self.result(example, *smaller)["checks"] if check["kind"] == "holds"]
        self.assertIn("fifo_order", held)
        self.write(example, (PROJECT / example).read_text().replace(" fifo,", ""))
        self.assertIn("fifo_order", self.failed(example, *smaller, "checks=[fifo_order]", "stop_at=6s"))

    def test_no_example_states_an_edition(self):
        files = [file for pattern in ("analysis/**/*.yaml", "docs/**/*.yaml", "docs/**/*.py", "docs/*.md", "scenarios/**/*.yaml")
                 for file in PROJECT.glob(pattern)]
        self.assertIn(PROJECT / "docs/examples/four_families.yaml", files)
        self.assertEqual([], [file for file in files if re.search(r'edition(?:"?: |=)\d', file.read_text())])


if __name__ == "__main__":
    unittest.main()
