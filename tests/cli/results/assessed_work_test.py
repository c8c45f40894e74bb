"""Work is assessed for each instance, whoever offers it, and one ranking names the bottleneck."""

import json
import re
import unittest

from support import CHECK_FAILED, OK, CliTest

HISTORY = """\
import asyncio, conclave

@conclave.protocol("user")
class User(conclave.Agent):
    async def main(self):
        history = conclave.History(self)
        await asyncio.sleep(0.1)
        %s
"""


def shard(name, rate, duration="20s", **keys):
    return [{"group": name, "count": 4, "stack": ["pbft"], **keys},
            {"group": f"{name}_client", "count": 1, "stack": ["consensus_client"], "consensus_client": {"replicas": name},
             "workload": {"rate": rate, "duration": duration}}]


def team(name, rate, work="10Mf", **owner):
    return [{"group": name, "count": 3, "stack": ["hierarchy_member"]},
            {"group": f"{name}_owner", "count": 1, "stack": ["job_owner"], "workload": {"rate": rate, "duration": "20s"},
             "job_owner": {"members": name, "job": {"tasks": 2, "work": work}, **owner}}]


def crash(agents, at):
    return {"behaviour": "crash", "agents": agents, "at": at}


def values(report, kind):
    return [each["values"] for each in report["advisories"] if each["kind"] == kind]


class AssessedWork(CliTest):
    def result(self, agents, *faults, code=OK, **keys):
        scenario = {"seed": 1, "platform": {"star": {"hosts": 10}}, "agents": agents, "faults": faults,
                    "stop_at": "20s", **keys}
        return self.run_json(self.write("s.yaml", json.dumps(scenario)), "--no-trace", "--cause-runs", 0, code=code)

    def history(self, statements, **keys):
        self.write("user.py", HISTORY % statements)
        return self.result([{"group": "user", "count": 1, "stack": ["user"]}], python=["user.py"], **keys)

    def test_an_earlier_fault_does_not_hide_a_halt(self):
        pause = {"behaviour": "pause", "agents": "west", "at": "2s", "lasts": "3s"}
        for others, named in (([], None), (shard("east", 40), ["west"])):
            agents = shard("west", 2, "20001ms") + others
            sound = self.result(agents, pause)
            self.assertEqual((1, []), (sound["work"]["requests"]["open"], sound["warnings"]))
            [found] = values(self.result(agents, pause, crash("west[0..1]", "16.9s"), code=CHECK_FAILED), "incomplete_work")
            self.assertEqual((7, 17e9, named), (found["open"], found["stopped_ns"], found.get("instances")))

    def test_expiry_is_no_service_but_shedding_is_sound(self):
        for others, named in (([], None), (team("east", 20), ["west"])):
            dead = self.result(team("west", 1, deadline="2s") + others, crash("west", "4.5s"), stop_at="30s", code=CHECK_FAILED)
            found = values(dead, "incomplete_work")[0]
            self.assertEqual(("jobs", 5, 0, named), (found["work"], found["completed"], found["open"], found.get("instances")))
        members, owner = team("west", 4, "1Gf")
        overloaded = self.result([{**members, "hierarchy_member": {"job_limit": 1}}, owner], stop_at="30s")
        self.assertGreater(overloaded["work"]["jobs"]["refused"], 40)
        self.assertEqual([], overloaded["warnings"])

    def test_a_stop_takes_a_second_however_long_the_run_is(self):
        for halt, code in (("96s", CHECK_FAILED), ("99.4s", OK)):
            self.result(shard("west", 5, "100s"), crash("west[0]", "3s"), crash("west[1]", halt), stop_at="100s",
                        checks=["progress"], code=code)

    def test_expired_jobs_show_a_stop_if_they_are_several_or_follow_a_crash(self):
        large = {**team("west", 1, "5Gf", deadline="1s")[1], "group": "large"}
        for jobs, faults, code in ((2, [], OK), (3, [], CHECK_FAILED), (2, [crash("west", "21s")], CHECK_FAILED)):
            large["workload"] = {"requests": jobs, "every": "10s", "start": "22s"}
            self.result(team("west", 1) + [large], *faults, stop_at="50s", checks=["completion"], strict=True, code=code)

    def test_a_saturated_instance_is_named_with_its_own_bottleneck(self):
        west = team("west", 1.5, "900Mf")
        alone = self.result(west, stop_at="60s")["work_timing"]["jobs"]
        report = self.result(west + team("east", 30), stop_at="60s")
        self.assertRegex(alone["bottleneck"], r"west\[[0-2]\]'s CPU")
        self.assertEqual([["west"]], [note["instances"] for note in values(report, "saturated")])
        self.assertTrue(report["performance"]["saturated"])
        self.assertEqual({"west": alone["bottleneck"], "east": None},
                         {name: each["work_timing"]["jobs"]["bottleneck"] for name, each in report["instances"].items()})

    def test_the_agents_of_a_host_do_not_add_up_to_a_bottleneck(self):
        agents = shard("west", 30, "2s", hosts=["host-1"], handling="1ms")
        host = self.result(agents)["metrics"]["hosts"][0]
        self.assertGreater(host["handling"], 0.5)
        self.assertNotIn("bottleneck", self.conclave("run", "s.yaml").stdout)
        shown = re.search(r"bottleneck: the message handling of `west` on host-1, (\d+)%",
                          self.conclave("run", "s.yaml", "--verbose").stdout)
        self.assertEqual(round(100 * host["handling"] / 4), int(shown[1]))

    def test_the_operations_of_a_history_are_work(self):
        answered = "history.write('k', 1).ok(); history.compare_and_set('k', 2, 3).fail()"
        self.assertEqual(2, self.history(answered, strict=True)["work"]["operations"]["completed"])
        report = self.history(answered + "; history.read('k').unknown(); history.write('k', 4).fail()")
        self.assertEqual(["only 2 of 4 operations completed: 2 failed"], report["warnings"])

    def test_a_history_needs_one_final_read(self):
        reads = "first, second = history.read_set(final=True), history.read_set(final=True); first.unknown(); second."
        self.assertEqual([{}], values(self.history(reads + "unknown()", code=CHECK_FAILED), "no_final_read"))
        self.assertEqual([], values(self.history(reads + "ok([])"), "no_final_read"))

    def test_the_result_of_a_transaction_repeats_its_steps(self):
        asked = "history.transaction([('w', (1, 2), 1), ('r', 'k', None)])"
        self.history(asked + ".ok([['w', [1, 2], 1], ('r', 'k', 5)])")
        for wrong in ("[('r', 'k', 5)]", "[('w', (1, 2), 2), ('r', 'k', 5)]"):
            self.assertIn("expected the steps", str(self.history(f"{asked}.ok({wrong})", code=CHECK_FAILED)["checks"]))


if __name__ == "__main__":
    unittest.main()
