"""A user's checker keeps a name that a later release has given to a built-in checker."""

import json
import unittest

from allocation_support import AllocationTest, notes, short_hierarchy
from support import OK, USAGE

NEW_CHECKERS = ("task_precedence", "catch_up", "delivery_recovery")
MINE = "holds in 1 case"
CHECKER = """
@conclave.checker("{}")
class Mine(conclave.Checker):
    def conclude(self):
        self.require(True, "never")
"""
PROMISING_LAYER = """
@conclave.layer("plain", traits=conclave.Traits(promises=["catch_up"]))
class Plain(conclave.Layer):
    pass
"""


class ShadowedCheckers(AllocationTest):
    def document(self, *names, more="", **sections):
        self.write("mine.py", "import conclave\n" + "".join(map(CHECKER.format, names)) + more)
        return short_hierarchy(4, {}, {"tasks": 6, "layers": 2}, {"requests": 1}, python=["mine.py"], **sections)

    def details(self, report):
        return {check["name"]: check["detail"] for check in report["checks"]}

    def test_the_name_means_the_users_checker_and_the_promised_one_still_runs(self):
        report = self.run_document(self.document(*NEW_CHECKERS, checks=NEW_CHECKERS), "--strict")
        self.assertEqual([MINE] * 3, [self.details(report)[name] for name in NEW_CHECKERS])
        self.assertEqual(3, len(notes(report, "shadowed_checker")))
        plain = self.run_document(self.document("other", checks=["other"]))
        self.assertEqual(self.details(plain)["task_precedence"], self.details(report)["built_in_task_precedence"])
        self.assertEqual([], notes(plain, "shadowed_checker"))

    def test_an_unlisted_checker_does_not_replace_the_promised_one(self):
        details = self.details(self.run_document(self.document("task_precedence", checks=[])))
        self.assertEqual((False, True), ("task_precedence" in details, "built_in_task_precedence" in details))
        both = self.details(self.run_document(self.document("task_precedence")))
        self.assertEqual((MINE, details["built_in_task_precedence"]), (both["task_precedence"], both["built_in_task_precedence"]))

    def test_a_users_promise_means_the_users_checker(self):
        document = self.document("catch_up", more=PROMISING_LAYER)
        for group in document["agents"]:
            group["stack"].insert(0, "plain")
        self.assertEqual(MINE, self.details(self.run_document(document))["catch_up"])

    def test_the_name_returns_for_the_next_scenario(self):
        document = self.document("task_precedence", checks=["task_precedence", "built_in_task_precedence"])
        self.write("with.yaml", json.dumps(document))
        del document["python"]
        self.write("without.yaml", json.dumps({**document, "checks": ["task_precedence"]}))
        self.expect(OK, self.conclave("validate", "with.yaml", "without.yaml", "with.yaml"))

    def test_a_name_cannot_be_taken_twice(self):
        for names, owner in (["no_exceptions"], "part of the program"), (["catch_up"] * 2, "declared in mine.py"):
            with self.subTest(names):
                said = self.expect(USAGE, self.conclave("validate", self.write("a.yaml", json.dumps(self.document(*names)))))
                self.assertIn(owner, said.stdout + said.stderr)


if __name__ == "__main__":
    unittest.main()
