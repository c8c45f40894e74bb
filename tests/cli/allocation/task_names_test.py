"""`after` refers to tasks by name or by position."""

import json
import unittest

from allocation_support import AllocationTest, short_hierarchy
from support import CHECK_FAILED, USAGE

MODEL = """\
from conclave.hierarchy import AttemptResult, JobModel, NewTask, job_model


@job_model("research")
class Research(JobModel):
    def execute(self, task):
        return AttemptResult(creates=[NewTask("read"), NewTask(%r), NewTask("write", after=%r)] if task.depth == 0 else [])
"""


def job(*after, second="test"):
    graph = [{"name": "build", "work": "1Gf"}, {"name": second, "work": "2Gf"}, {"name": "ship", "after": list(after)},
             {"name": "7"}]
    return short_hierarchy(5, {}, {"graph": graph}, {"requests": 1})


class TaskNames(AllocationTest):
    def fingerprint(self, document):
        return self.run_document(document)["fingerprint"]

    def printed(self, document, code):
        finished = self.expect(code, self.conclave("run", self.write("a.yaml", json.dumps(document, indent=1)), "--cause-runs=0"))
        return " ".join((finished.stdout + finished.stderr).split())

    def test_names_give_the_same_run_as_positions(self):
        by_position = self.fingerprint(job(0, 1))
        self.assertEqual([by_position] * 2, [self.fingerprint(job("build", "test")), self.fingerprint(job(0, "test"))])
        self.assertNotEqual(by_position, self.fingerprint(job("build")))

    def test_a_quoted_number_is_a_name(self):
        self.assertEqual(self.fingerprint(job(1, second="0")), self.fingerprint(job("0", second="0")))

    def test_a_wrong_name_is_an_error(self):
        for document, parts in ((job("biuld"), ("no task is named `biuld`", "did you mean `build`?")),
                                (job("build", second="build"), ("2 tasks are named `build`", "such as 0 or 1")),
                                (job("ship"), ("`ship` is not listed before",)), (job("7"), ("`7` is not listed before",))):
            printed = self.printed(document, USAGE)
            for part in parts:
                self.assertIn(part, printed)

    def test_a_name_may_be_repeated_unless_after_uses_it(self):
        self.run_document(job(1, second="build"))

    def test_a_job_model_names_the_tasks_that_it_creates(self):
        def document(after, second="check"):
            self.write("model.py", MODEL % (second, after))
            with_model = short_hierarchy(5, {}, {"tasks": 1}, {"requests": 1}, python=["model.py"])
            with_model["agents"][1]["job_owner"]["job_model"] = "research"
            return with_model
        self.assertEqual(self.fingerprint(document([1])), self.fingerprint(document(["check"])))
        self.assertNotEqual(self.fingerprint(document([1])), self.fingerprint(document(["read"])))
        self.assertIn("did you mean 'check'?", self.printed(document(["chekc"]), CHECK_FAILED))
        self.assertIn("several tasks are named 'read'", self.printed(document(["read"], "read"), CHECK_FAILED))


if __name__ == "__main__":
    unittest.main()
