"""Workflows of one's own: a file of another tool is a job whose tasks keep their names."""

import json
import unittest

from sizes import only_in_full
from support import OK, USAGE, CliTest

# Two pages are printed, then bound; the second one takes three times as long as the first.
PRESS = {"name": "press", "schemaVersion": "1.5", "workflow": {
    "specification": {
        "tasks": [
            {"name": "print", "id": "page-1", "parents": [], "children": ["book"], "outputFiles": ["1.pdf"]},
            {"name": "print", "id": "page-2", "parents": [], "children": ["book"], "outputFiles": ["2.pdf"]},
            {"name": "bind", "id": "book", "parents": ["page-1", "page-2"], "children": [],
             "inputFiles": ["1.pdf", "2.pdf"], "outputFiles": []}],
        "files": [{"id": "1.pdf", "sizeInBytes": 1000}, {"id": "2.pdf", "sizeInBytes": 2000}]},
    "execution": {"tasks": [{"id": "page-1", "runtimeInSeconds": 1}, {"id": "page-2", "runtimeInSeconds": 3},
                            {"id": "book", "runtimeInSeconds": 0.5}]}}}

SCENARIO = """\
seed: 3
platform: { star: { hosts: 4 } }
agents:
  - group: member
    count: 3
    stack: [hierarchy_member]
    hierarchy_member: { structure: flat, roles: [{ skill: bind }, { skill: print }] }
  - group: owner
    count: 1
    stack: [job_owner]
    job_owner: { job: { file: jobs/press.json } }
    workload: { requests: 1 }
stop_at: 30s
checks: [tree, { completion: { failed_most: 0 } }]
"""


class Workflow(CliTest):
    def setUp(self):
        super().setUp()
        self.press(PRESS)
        self.scenario = self.write("scenarios/press.yaml", SCENARIO)

    def press(self, workflow):
        text = workflow if isinstance(workflow, str) else json.dumps(workflow, indent=1)
        return self.write("scenarios/jobs/press.json", text)

    def test_tells_who_did_what_and_when(self):
        fixed_roles = "--set=agents.member.hierarchy_member.switch_roles=false"
        outcome = self.run_json(self.scenario, fixed_roles, "--out", "run")["outcome"]
        tasks = {task["name"]: task for task in outcome["hierarchy"]["jobs"][0]["tasks"]}
        took = {name: round((task["finished_ns"] - task["started_ns"]) / 1e9, 3) for name, task in tasks.items()}
        self.assertEqual({"print page-1": 1, "print page-2": 3, "bind": 0.5}, took)
        one, two, book = tasks["print page-1"], tasks["print page-2"], tasks["bind"]
        self.assertGreaterEqual(book["started_ns"], max(one["finished_ns"], two["finished_ns"]))
        self.assertEqual(one["worker"], two["worker"])  # of the two who work, one prints and the other binds
        self.assertNotEqual(one["worker"], book["worker"])
        trace = (self.folder / "run/trace.jsonl").read_text().splitlines()
        for event in ("task_started", "task_finished"):
            self.assertEqual(1, sum(event in line and '"task_name":"bind"' in line for line in trace), event)

    def test_the_resolved_scenario_runs_again(self):
        first = self.run_json(self.scenario, "--out", "run")
        again = self.run_json(self.folder / "run/scenario.yaml", "--out", "again", cwd="/")
        self.assertEqual(first["fingerprint"], again["fingerprint"])

    def test_run_times_are_of_the_machine_that_is_named(self):
        slow = self.run_json(self.scenario)["outcome"]["hierarchy"]["jobs"][0]["complexity"]["work_flops"]
        fast = self.run_json(self.scenario, "--set", "agents.owner.job_owner.job.speed=2Gf")
        self.assertEqual(2 * slow, fast["outcome"]["hierarchy"]["jobs"][0]["complexity"]["work_flops"])

    def job(self, workflow, *arguments):
        """The outcome of the job and the warnings of the run."""
        self.press(workflow)
        self.run_json(self.scenario, "--no-trace", "--out", "run", *arguments)
        outcome, verdict = (json.loads((self.folder / "run" / name).read_text()) for name in ("outcome.json", "verdict.json"))
        return outcome["hierarchy"]["jobs"][0], verdict["warnings"]

    def test_data_between_tasks_follows_the_format(self):
        uses = '<job id="{0}" name="bind" runtime="0.1"><uses file="f" link="{1}" size="1000000"/></job>'
        dax = f'<adag>{uses.format("a", "output")}{uses.format("b", "inout")}<child ref="b"><parent ref="a"/></child></adag>'
        for workflow, tasks, cut_bytes in (
                ('digraph { node [size="1e9"]; edge [size="1e8"]; a -> b; a -> c }', 3, 200_000_000),
                ("digraph { a -> b [size=1000]; a -> b [size=500] }", 2, 1500),
                ('digraph { Node [size="1e9"]; a -> b }', 2, 0),
                (dax, 2, 1_000_000)):
            with self.subTest(workflow):
                job, _ = self.job(workflow)
                self.assertEqual((tasks, cut_bytes), (job["completed"], job["complexity"]["cut_bytes"]))

    def test_channels_of_a_nextflow_graph_take_no_time(self):
        job, _ = self.job('digraph { v0, v5 [shape=point]; v1, v3 [shape=circle, label=""]; v2 [label="MAIN:print"];'
                          'v4 [label="MAIN:bind"]; v0 -> v1 -> v2 -> v3 -> v4 -> v5 }',
                          "--set", "agents.owner.job_owner.job.work=1Gf")
        self.assertEqual(2, job["completed"])
        self.assertAlmostEqual(2, job["measured"]["makespan_ns"] / 1e9, places=1)
        self.assertEqual(2, len({task["worker"] for task in job["tasks"]}))

    def test_nextflow_processes_go_to_their_roles(self):
        names = ["MAIN.print"] * 4 + ["MAIN.bind"] * 4
        job, warnings = self.job({"workflow": {
            "specification": {"tasks": [{"name": name, "id": f"{name}_{i}"} for i, name in enumerate(names)]},
            "execution": {"tasks": [{"id": f"{name}_{i}", "runtimeInSeconds": 1, "command": {"program": f"mkdir out\nrun {i}"}}
                                    for i, name in enumerate(names)]}}})
        workers = [{task["worker"] for task in job["tasks"] if task["name"].startswith(name)} for name in set(names)]
        self.assertEqual([1, 1], [len(each) for each in workers])
        self.assertNotEqual(*workers)
        self.assertEqual([], warnings)

    def test_warns_if_no_task_matches_a_role(self):
        _, warnings = self.job("digraph { a [label=fold, size=1000] }")
        self.assertEqual(["jobs/press.json: no task has the skill of a role (`bind`, `print`), so any worker executes any task; "
                          "the tasks' skills include `fold`"], warnings)

    def four_tasks(self, needs, *settings, machine=None):
        """The second at which each of four independent tasks of 2 s ends, on one worker with four cores."""
        run = [{"id": f"t{i}", "runtimeInSeconds": 2, **(needs(i) if callable(needs) else needs)} for i in range(4)]
        workflow = {"workflow": {"specification": {"tasks": [{"id": task["id"]} for task in run]},
                                 "execution": {"tasks": run, "machines": [{"nodeName": "other"}, machine or {}]}}}
        return self.ends(workflow, *settings)

    def ends(self, workflow, *settings):
        settings = ["platform.star.cores=4", "agents.member.count=1", "agents.member.hierarchy_member={all_cores: true}", *settings]
        job, self.warnings = self.job(workflow, *(part for setting in settings for part in ("--set", setting)))
        self.notes = "\n".join(json.loads((self.folder / "run/verdict.json").read_text())["notes"])
        return [round(task["finished_ns"] / 1e9) for task in job["tasks"]]

    def small_and_large_hosts(self, large_cores):
        """The setting of a platform file with two hosts of two cores, and one that is larger."""
        file = self.write("hosts.xml", f"""<?xml version='1.0'?>
            <!DOCTYPE platform SYSTEM "https://simgrid.org/simgrid.dtd">
            <platform version="4.1"><zone id="all" routing="Floyd">
              <!-- <host id="sold" speed="1Gf" core="64"/> -->
              <host id="small-0" speed="1Gf" core="2"/><host id="small-1" speed="1Gf" core="2"/>
              <host id="large" speed="1Gf" core="{large_cores}"/><link id="wire" bandwidth="1Gbps" latency="1ms"/>
              <route src="small-0" dst="small-1"><link_ctn id="wire"/></route>
              <route src="small-0" dst="large"><link_ctn id="wire"/></route>
            </zone></platform>""")
        return f"platform={{file: {json.dumps(str(file))}}}"

    def test_a_platform_file_limits_the_cores_as_a_generated_platform_does(self):
        member = ["agents.member.hierarchy_member={}", "agents.member.hosts=[large]"]
        self.assertEqual([2, 4, 6, 8], self.four_tasks({"coreCount": 4}, self.small_and_large_hosts(4), *member))
        self.assertEqual([2, 2, 2, 4], self.four_tasks({"coreCount": 4}, self.small_and_large_hosts(3), *member))
        self.assertIn("the hosts have fewer than 4 cores", self.notes)

    def test_refuses_a_task_that_fits_only_hosts_without_members(self):
        self.press('<adag><job id="a" name="p" runtime="2"><profile namespace="pegasus" key="cores">4</profile></job></adag>')
        small = [self.scenario, "--set", self.small_and_large_hosts(4), "--set", "agents.member.hosts=[small-*]"]
        self.assertIn("a task needs 4 cores, but the members' hosts have at most 2",
                      self.expect(USAGE, self.conclave("run", *small)).stderr)
        self.assertEqual("pass", self.run_json(*small, "--set", "agents.owner.job_owner.job.cores=1")["verdict"])

    def test_tasks_keep_their_needs(self):
        member, job = "agents.member.hierarchy_member.", "agents.owner.job_owner.job."
        self.assertEqual([2, 2, 2, 2], self.four_tasks({"readBytes": 5}))
        self.assertIn("are not read: `readBytes`", self.notes)
        self.assertEqual([2, 4, 6, 8], self.four_tasks({"coreCount": 4}))
        self.assertEqual([2, 2, 2, 2], self.four_tasks({"coreCount": 4}, job + "cores=1"))
        self.assertEqual([2, 4, 6, 8], self.four_tasks({"coreCount": 4}, member + "all_cores=false"))
        self.assertIn("`cores` in the file are not used, because the members have `all_cores: false`", self.notes)
        self.assertEqual([2, 4, 6, 8], self.four_tasks({"coreCount": 4}, member[:-1] + "={}"))
        self.assertEqual([2, 2, 4, 4], self.four_tasks({"coreCount": 4}, member[:-1] + "={}", "platform.star.cores=2"))
        self.assertIn("the hosts have fewer than 4 cores", self.notes)
        self.assertEqual("pass", self.run_json("run/scenario.yaml", "--out", "again")["verdict"])
        self.assertEqual([2, 2, 4, 4], self.four_tasks({"memoryInBytes": 3e9}, member + "memory=8GB"))
        self.assertEqual([8, 6, 4, 2], self.four_tasks(lambda i: {"coreCount": 4, "priority": i - 2}))
        machine = {"nodeName": "fast", "cpu": {"speedInMHz": 2500}}
        self.assertEqual([5] * 4, self.four_tasks({"machines": ["fast"]}, machine=machine))
        self.assertEqual([2] * 4, self.four_tasks({"machines": ["fast"]}, job + "speed=1Gf", machine=machine))
        dax = ('<adag><executable name="p"><profile namespace="pegasus" key="runtime">2</profile>'
               '<profile namespace="pegasus" key="cores">4</profile></executable>'
               '<job id="a" name="p"/><job id="b" name="p"/></adag>')
        self.assertEqual([2, 4], self.ends(dax, job + "speed=1Gf"))

    def test_sizes_from_every_place_in_dax(self):
        job, warnings = self.job("""<adag><file name="listed"><metadata key="size">1</metadata></file>
            <job id="a" runtime="0.1"><uses name="listed" link="output"/><uses name="sized_later" link="output"/>
              <uses name="meta" link="output"><metadata key="size">20</metadata></uses>
              <uses name="far" link="output" size="4000"/></job>
            <job id="b" runtime="0.1"><uses name="listed" link="input"/><uses name="meta" link="input"/>
              <uses name="sized_later" link="input" size="300"/></job>
            <job id="c" runtime="0.1"><uses name="far" link="input"/></job>
            <child ref="b"><parent ref="a"/></child><child ref="c"><parent ref="b"/></child></adag>""")
        self.assertEqual((4321, []), (job["complexity"]["cut_bytes"], warnings))

    def test_unread_requests_for_resources_are_noted(self):
        self.press("""<adag><job id="a" runtime="1"><profile namespace="globus" key="count">4</profile>
            <profile namespace="globus" key="queue">short</profile>
            <profile namespace="condor" key="request_cpus">2 * Cpus</profile></job></adag>""")
        self.assertIn("are not read: `count`, `request_cpus`\n", self.expect(OK, self.conclave("validate", self.scenario)).stderr)

    def test_missing_run_times_are_a_warning(self):
        workflow = {"workflow": {"specification": {"tasks": [{"id": "a"}, {"id": "b"}]}}}
        self.assertIn("2 of 2 tasks, such as `a`, have no run time", self.job(workflow)[1][0])
        self.assertEqual([], self.job(workflow, "--set", "agents.owner.job_owner.job.work=1Mf")[1])

    @only_in_full
    def test_a_workflow_of_100000_tasks_is_accepted(self):
        edges = "".join(f"{i // 2} -> {i}\n" for i in range(1, 100_000))
        self.press(f"digraph {{ {edges} }}")
        self.expect(OK, self.conclave("validate", self.scenario))
        self.press(f"digraph {{ {edges} another }}")
        self.assertIn("the workflow has more than 100000 tasks", self.refusal())

    def refusal(self, *arguments):
        result = self.expect(USAGE, self.conclave("run", self.scenario, *arguments))
        return result.stderr

    def test_a_file_that_is_none_is_refused_with_its_place(self):
        text = json.dumps(PRESS, indent=1)
        self.press(text[:len(text) // 2])
        self.assertRegex(self.refusal(), r"press\.yaml:11:31:.*jobs/press\.json: line \d+, column \d+:")
        self.press(text.replace('"page-2"\n', '"page-3"\n', 1))
        self.assertIn("`book` depends on `page-3`, which is not a task", self.refusal())
        cyclic = json.loads(text)
        cyclic["workflow"]["specification"]["tasks"][0]["parents"] = ["book"]
        self.press(cyclic)
        self.assertIn("the tasks form a cycle", self.refusal())
        (self.folder / "scenarios/jobs/press.json").unlink()
        self.assertIn("cannot find `jobs/press.json`", self.refusal())

    def test_what_the_file_says_is_not_said_twice(self):
        self.assertIn("`tasks` beside `file`", self.refusal("--set", "agents.owner.job_owner.job.tasks=5"))

    def test_sweeps_notice_another_workflow(self):
        self.write("sweep.yaml", "scenario: scenarios/press.yaml\nparameters: [ { grid: { stop_at: [30s] } } ]\n"
                                 "metrics: { took: 'outcome.hierarchy.jobs[0].measured.makespan_ns' }\n")
        done = []
        for seconds in (3, 4, 3):
            PRESS["workflow"]["execution"]["tasks"][1]["runtimeInSeconds"] = seconds
            self.press(PRESS)
            result = self.expect(OK, self.conclave("sweep", "run", "sweep.yaml"))
            done.append("1 run done" in result.stdout)
        self.assertEqual([True, True, False], done)


if __name__ == "__main__":
    unittest.main()
