"""No task starts before its predecessors are complete, whoever has written the hierarchy."""

import json
import unittest

from allocation_support import AllocationTest, short_hierarchy
from support import CHECK_FAILED, PROJECT

ONE_JOB = {"requests": 1}
LAYERS = {"tasks": 12, "layers": 3, "work": "50Mf", "spread": "50%"}
TEMPLATE = (PROJECT / "docs/templates/python/hierarchy/unison.py").read_text()
ALL_READY = [("                if not task.after:\n    ", ""),
             ("if result.task in task.after and progress.done.issuperset(task.after):", "if False:")]
NO_STARTS = [("        self.emit(TaskStarted(epoch=EPOCH, job=order.job, task=order.task, manager=self.foreman))\n", "")]

# Executes the tasks of a job that grows in a fixed order, one for each millisecond.
SCRIPTED = """\
import asyncio

import conclave
from conclave.hierarchy import Epoch, Job, TaskSettled, TaskStarted


@conclave.protocol("scripted", family="hierarchy")
class Scripted(conclave.Agent):
    @conclave.on(Job)
    async def on_job(self, owner, job):
        for task in {order}:
            self.emit(TaskStarted(epoch=Epoch(1), job=job.job, task=abs(task), manager=None))
            await asyncio.sleep(0.001)
            self.emit(TaskSettled(epoch=Epoch(1), job=job.job, task=abs(task), completed=task >= 0, worker=self.id))
            await asyncio.sleep(0.001)
"""


def precedence(report):
    return next(each for each in report["checks"] if each["name"] == "task_precedence")


class BuiltInMembers(AllocationTest):
    def test_it_is_promised_and_holds_for_every_kind_of_job(self):
        jobs = {"generated": (LAYERS, 8),
                "listed": ({"graph": [{}, {}, {"after": [0, 1]}]}, 1),
                "imported": ({"file": str(PROJECT / "scenarios/hierarchy/newspaper.json")}, 1),
                "created": ({"graph": [{"creates": [{"type": "a", "count": 3}]}, {"after": [0]}], "types": [{"name": "a"}]}, 4),
                "reviewed": ({**LAYERS, "fails": "20%", "review": {"accept": "70%"}, "attempts": 20}, 20)}
        for name, (job, least) in jobs.items():
            with self.subTest(name):
                check = precedence(self.run_document(short_hierarchy(7, {"span": 2}, job, ONE_JOB), "--strict"))
                self.assertGreaterEqual(check["cases"]["held"], least)

    def test_it_holds_when_a_new_root_repeats_the_job(self):
        crash = {"behaviour": "crash", "agents": "member[leader]", "at": "150ms"}
        report = self.run_document(short_hierarchy(7, {}, {**LAYERS, "review": {"accept": "70%"}}, ONE_JOB, faults=[crash]))
        self.assertEqual((1, "holds"), (report["outcome"]["hierarchy"]["leaders_elected"], precedence(report)["kind"]))

    def test_a_job_without_dependencies_passes_strictly_and_gives_no_evidence(self):
        report = self.run_document(short_hierarchy(5, {}, {"tasks": 6}, ONE_JOB), "--strict")
        self.assertEqual("vacuous", precedence(report)["kind"])


class OwnHierarchies(AllocationTest):
    def own(self, protocol, source, members, job, **sections):
        self.write("mine.py", source)
        owner = {"group": "owner", "stack": ["job_owner"], "job_owner": {"electors": 1, "job": job}, "workload": ONE_JOB}
        return {"python": ["mine.py"], "stop_at": "2s", **sections,
                "agents": [{"group": "member", "count": members, "stack": [protocol]}, owner]}

    def template(self, edits):
        source = TEMPLATE
        for old, new in edits:
            self.assertEqual(1, source.count(old), old)
            source = source.replace(old, new)
        return self.own("unison", source, 9, LAYERS)

    def test_one_that_ignores_dependencies_fails(self):
        for events in [], NO_STARTS:
            with self.subTest(emits_starts=not events):
                self.assertEqual(8, precedence(self.run_document(self.template(events), "--strict"))["cases"]["held"])
                report = self.run_document(self.template(ALL_READY + events), code=CHECK_FAILED)
                self.assertRegex(precedence(report)["detail"], r"before task \d+ was complete")

    def test_a_successor_waits_for_created_tasks_and_a_failure_is_no_completion(self):
        job = {"graph": [{}, {"creates": [{"type": "a"}]}, {"after": [1]}], "types": [{"name": "a"}]}
        for order, missing in ([1, 3, 2], None), ([1, 2, 3], 3), ([3, 1, 2], 1), ([1, -3, 2], 3):
            with self.subTest(order):
                document = self.own("scripted", SCRIPTED.format(order=order), 1, job)
                report = json.loads(self.conclave("run", self.write("a.yaml", json.dumps(document)), "--json").stdout)
                self.assertIn(f"before task {missing} was complete" if missing else "2 tasks started after",
                              precedence(report)["detail"])


if __name__ == "__main__":
    unittest.main()
