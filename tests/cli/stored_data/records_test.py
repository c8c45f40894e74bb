"""Records of version 0.15.0, which name their passed checks, still open. They are never regenerated:

    conclave test --update tiny.yaml stalled.yaml
    conclave test --update noisy.yaml --seeds 3
"""

import json
import pathlib
import shutil
import unittest

from support import CHECK_FAILED, OK, CliTest


class Records(CliTest):
    def setUp(self):
        super().setUp()
        shutil.copytree(pathlib.Path(__file__).parent / "records_0_15_0", self.folder, dirs_exist_ok=True)

    def test_checks_and_figures_are_compared(self):
        scenario = (self.folder / "tiny.yaml").read_text().replace("requests: 2", "requests: 3")
        self.write("tiny.yaml", scenario + "promised_checks: false\n")
        case, = json.loads(self.expect(CHECK_FAILED, self.conclave("test", "tiny.yaml", "--json")).stdout)["scenarios"]
        self.assertRegex(case["failure"], "no longer checked: .*certificates")
        self.assertEqual(58, {each["name"]: each["recorded"] for each in case["changed_figures"]}["messages_sent"])

    def test_an_update_keeps_the_other_records_whole(self):
        def others():
            return (self.folder / "expected.txt").read_text().split("\n\n")[1:3]

        before = others()
        self.write("tiny.yaml", (self.folder / "tiny.yaml").read_text().replace("500us", "600us"))
        self.assertIn("wrote expected.txt", self.expect(OK, self.conclave("test", "--update", "tiny.yaml")).stdout)
        self.assertEqual(before, others())


if __name__ == "__main__":
    unittest.main()
