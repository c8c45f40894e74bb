"""The gallery's service shows what it claims, and fails when it is broken."""

import re
import unittest

from python_support import PythonTest
from sizes import FULL, in_both_sizes
from support import CHECK_FAILED, OK, PROJECT

GALLERY = (PROJECT / "docs/gallery.md").read_text()
SHOP = "docs/examples/payments/shop.yaml"


class Gallery(PythonTest):
    def failed(self, *faults, code=CHECK_FAILED):
        result = self.run_json(SHOP, "--no-trace", "--cause-runs=0", *(f"--set=faults[+]={each}" for each in faults), code=code)
        return [check["name"] for check in result["checks"] if check["kind"] not in ("holds", "vacuous")]

    @in_both_sizes
    def test_the_shop(self):
        self.assertIn(f" {SHOP}", GALLERY)
        self.assertEqual([], self.failed(code=OK))
        self.assertIn("no_exceptions", self.failed(re.search(r"^ +(\{\w+: .*\})$", GALLERY, re.MULTILINE)[1]))
        if FULL:
            self.assertIn("application_states", self.failed("{behaviour: crash, agents: service, at: 1s}"))


if __name__ == "__main__":
    unittest.main()
