"""A hierarchy adapts to its work and its failures, at a cost in proportion to the change."""

import itertools
import json
import resource
import unittest

import sizes
from support import CliTest

SKILLS = ("a", "b", "c")
ROLES = [{"skill": skill} for skill in SKILLS]
SWITCHING = {"roles": ROLES}
FIXED = {"roles": ROLES, "switch_roles": False}
REGIONS = {"names": ["east", "west"], "round_trips": [["2ms", "80ms"], ["80ms", "2ms"]]}
EDF = """
from conclave.hierarchy import Schedule, Scheduler, scheduler

@scheduler("edf")
class EarliestDeadline(Scheduler):
    def plan(self, problem):
        assert 3 < self.now < 3.2 and problem.deadline in (None, 9.1, 33)
        return Schedule(priorities=[1e6 - (problem.deadline or 1e6)] * len(problem.tasks))
"""


def owner(job, options=None, **workload):
    return {"count": 1, "stack": ["job_owner"], "job_owner": {"job": job, **(options or {})},
            "workload": workload or {"requests": 1}}


def scenario(members, options, *owners, cores=1, **sections):
    return {"seed": 1, "platform": {"star": {"hosts": members + len(owners), "cores": cores}},
            "agents": [{"group": "member", "count": members, "stack": ["hierarchy_member"], "hierarchy_member": options},
                       *({"group": f"owner{number}", **each} for number, each in enumerate(owners))],
            "stop_at": "300s", "stop_after_work": "1s",
            "checks": ["tree", "capacity", "role_holder", {"completion": {"failed_most": 0, "within": "200s"}}], **sections}


def stages(*widths, work="1Gf"):
    """Each stage needs the next skill, and all results of the stage before it."""
    graph, before = [], []
    for skill, width in zip(itertools.cycle(SKILLS), widths):
        graph += [{"work": work, "skill": skill, "after": before}] * width
        before = list(range(len(graph) - width, len(graph)))
    return {"graph": graph}


def batch(**counts):
    return {"graph": [{"work": "1Gf", "skill": skill} for skill, count in counts.items() for _ in range(count)]}


def crash(ranks, at):
    return [{"behaviour": "crash", "agents": f"member[{ranks}]", "at": at}]


def makespans(outcome):
    return [job["measured"]["makespan_ns"] / 1e9 for job in outcome["jobs"] if "measured" in job]


MIXED = {"tasks": 90, "kinds": 3, "work": "500Mf"}
WORKLOADS = {
    "stages": scenario(4, {}, owner(stages(3, 3, 3))),
    "uneven stages in a tree": scenario(13, {"span": 3}, owner(stages(27, 4, 18, 9))),
    "stages on four cores": scenario(5, {"all_cores": True}, owner(stages(32, 16, 48)), cores=4),
    "crash of a worker": scenario(7, {}, owner(MIXED), faults=crash(5, "1500ms")),
    "crash of the root": scenario(8, {}, owner(stages(14, 12, 18)), faults=crash(0, "2500ms")),
    "crashes in teams": scenario(13, {"structure": "teams"}, owner({**MIXED, "layers": 5}), faults=crash("7..8", "2s")),
    "stream of stages": scenario(7, {}, owner(stages(4, 2, 1, work="200Mf"), arrivals="poisson", rate="3/s", duration="10s")),
    "stream in a tree": scenario(13, {"span": 3}, owner({**MIXED, "tasks": 12, "spread": "50%"}, every="800ms", requests=12)),
    "changing stream": scenario(7, {}, owner(batch(a=5), every="1s", requests=5),
                                owner(batch(b=1, c=4), every="1s", requests=5, start="4s")),
    "wrong estimates": scenario(7, {}, owner({"graph": [{"work": "200Mf", "actual_work": "1Gf", "skill": "a"}] * 30
                                              + batch(b=12, c=12)["graph"]})),
}


class AdaptationTest(CliTest):
    def results(self, document, **options):
        members, *owners = document["agents"]
        members = {**members, "hierarchy_member": {**members["hierarchy_member"], **options}}
        file = self.write("scenario.yaml", json.dumps({**document, "agents": [members, *owners]}))
        return self.run_json(file, "--no-trace", "--tables", "--cause-runs", 0)

    def outcome(self, document, **options):
        return self.results(document, **options)["outcome"]["hierarchy"]


class RemainingWork(AdaptationTest):
    def test_finished_tasks_get_no_workers(self):
        document = scenario(5, FIXED, owner(batch(a=60)), owner(batch(b=16), requests=1, start="14s"))
        self.assertLess(makespans(self.outcome(document))[1], 5.5)
        self.assertLess(makespans(self.outcome(document, switch_roles=True))[1], 5.2)

    def test_the_workers_of_a_cancelled_job_take_other_roles(self):
        document = scenario(7, FIXED, owner(batch(a=100), {"cancel_after": "2s"}), owner(batch(b=20)))
        self.assertLess(makespans(self.outcome(document))[0], 2 + 18 / 6 + 1.2)

    def test_a_crash_divides_the_roles_again(self):
        document = scenario(9, FIXED, owner(stages(24, 24)), faults=crash(8, "6500ms"))
        self.assertLess(makespans(self.outcome(document))[0], 7 + 21 / 7 + 1.2)

    def test_five_workers_share_three_roles_after_a_crash(self):
        document = scenario(7, FIXED, owner(batch(a=60, b=60, c=60)), faults=crash(5, "1500ms"))
        self.assertLess(makespans(self.outcome(document))[0], 1.1 * (1 + 174 / 5))


class SwitchingRoles(AdaptationTest):
    def test_workers_follow_the_stages_without_a_reorganisation(self):
        outcome = self.outcome(WORKLOADS["stages"], **SWITCHING)
        self.assertAlmostEqual(3, makespans(outcome)[0], delta=0.05)
        self.assertEqual((2 + 3 + 3, 0), (outcome["role_changes"], outcome["reorganisations"]))

    def test_roles_do_not_oscillate(self):
        """If managers ignored the roles, two of three tasks would need a change."""
        job = {"tasks": 600, "kinds": 3, "work": "50Mf", "spread": "50%"}
        for members, options in ((6, {}), (13, {"span": 3}), (13, {"structure": "teams"})):
            with self.subTest(options):
                self.assertLess(self.outcome(scenario(members, options, owner(job)), **SWITCHING)["role_changes"], 60)

    def test_the_limits_of_a_role_hold(self):
        unable = {"profiles": [{"first": 1, "count": 2, "abilities": [90, 10, 90, 90]}]}
        for options in (unable, {"roles": [{"skill": "a", "most": 2}, *ROLES[1:]]},
                        {"roles": [ROLES[0], {"skill": "b", "fewest": 2}]}):
            with self.subTest(options):
                outcome = self.outcome(scenario(5, SWITCHING, owner(stages(8, 4))), **options)
                self.assertAlmostEqual(8 / 2 + 4 / 4, makespans(outcome)[0], delta=0.1)

    @sizes.in_both_sizes
    def test_the_makespan_is_near_that_of_the_best_setting_of_the_roles(self):
        for name, document in WORKLOADS.items():
            members = document["agents"][0]["count"]
            switching = self.outcome(document, **SWITCHING)
            workers = members - switching["structure"]["managers"]
            splits = [split for split in itertools.product(range(1, workers), repeat=3) if sum(split) == workers]
            settings = [{**FIXED, "profiles": [{"first": 0, "count": members, "roles": held}]} for held in (3, 2, 1)]
            settings += [{**FIXED, "roles": [{**role, "fewest": count, "most": count} for role, count in zip(ROLES, split)]}
                         for split in splits]
            best = min(sum(makespans(self.outcome(document, **each))) for each in settings[:sizes.count(1, None)])
            with self.subTest(name):
                self.assertLess(sum(makespans(switching)) / best, 1.25)


class Revisions(AdaptationTest):
    def test_a_removal_costs_few_bytes_and_the_next_root_knows_of_it(self):
        document = scenario(140, {"span": 139}, owner({"tasks": 10, "work": "1Gf"}), faults=crash("100..119", "200ms"))
        outcome = self.outcome(document)
        self.assertLess(outcome["hand_over"]["bytes"], 2 * 140 * 44)  # one whole copy for each of the two other electors
        lost = {"link": "loss", "kinds": ["hierarchy_constitution"], "until": "200ms"}
        outcome = self.outcome({**document, "faults": [lost, *document["faults"], *crash(0, "800ms")]})
        self.assertEqual((1, 119), (outcome["designs"], outcome["assigned"]))

    @sizes.in_both_sizes
    def test_jobs_go_on_under_churn_over_lossy_tcp(self):
        members = sizes.count(200, 1000)
        loss = {"link": "loss", "probability": "1%"}
        jobs = owner({"tasks": 30, "layers": 3, "work": "200Mf"}, every="1s", requests=4, start="500ms")
        document = scenario(members, {}, jobs, faults=[loss], network={"transport": "tcp"}, stop_at="10s",
                            platform={"regions": REGIONS}, checks=["role_holder"])

        # Only workers come and go, because the loss of a manager moves its whole team.
        managers = [each["agent"] for each in self.outcome(document)["assignments"] if "manager" in each["role"]]
        workers = [f"member[{rank}]" for rank in range(3, members) if f"member[{rank}]" not in managers]
        churn = {"behaviour": "churn", "agents": workers, "up": sizes.count("15s", "60s"), "down": "4s"}
        outcome = self.outcome({**document, "faults": [loss, churn]})
        self.assertEqual((4, 0), (outcome["job_ends"]["completed"], outcome["elections"]))
        self.assertLess(outcome["hand_over"]["bytes"] / outcome["reorganisations"], members * 44 / 2)

    def test_a_manager_that_follows_a_schedule_is_not_accused(self):
        """Losses make tasks queue at their planned workers, while most others have none."""
        jobs = owner({"tasks": 30, "layers": 3, "work": "200Mf"}, every="1s", requests=4, start="500ms")
        document = scenario(200, {"scheduler": "heft"}, jobs, faults=[{"link": "loss", "probability": "1%"}],
                            network={"transport": "tcp"}, stop_at="10s", platform={"regions": REGIONS}, checks=["role_holder"])
        self.assertEqual([], self.outcome(document)["accusations"])


class HungMembers(AdaptationTest):
    TEAMS = {"structure": "teams", "enforce_deadlines": True}

    def test_a_hung_leader_is_dismissed_although_its_jobs_expire(self):
        document = scenario(13, self.TEAMS, owner({"tasks": 3, "work": "250Mf"}, {"deadline": "600ms"}, every="250ms", requests=60))
        leader = next(each["agent"] for each in self.outcome(document)["assignments"] if each["role"] == "manager 1")
        outcome = self.outcome({**document, "faults": [{"behaviour": "stall", "agents": leader}]})
        self.assertEqual([leader], [each["agent"] for each in outcome["accusations"]])
        self.assertTrue(all(job["accepted"] for job in outcome["jobs"][30:]))

    def test_tasks_that_outlast_their_deadline_accuse_nobody(self):
        job = {"graph": [{"work": "100Mf", "actual_work": "5Gf"}] * 8}
        document = scenario(13, self.TEAMS, owner(job, {"deadline": "600ms"}, every="250ms", requests=40), checks=["tree"],
                            expect={"checks": {"completion": "untested"}})  # although every job expires
        self.assertEqual([], self.outcome(document)["accusations"])

    def test_only_the_hung_member_of_a_chain_is_accused(self):
        for hung in (f"member[{rank}]" for rank in range(1, 5)):
            with self.subTest(hung):
                outcome = self.outcome(scenario(5, {"structure": "hybrid", "enforce_deadlines": True},
                                                owner({"tasks": 4, "work": "200Mf"}, every="2s", requests=25),
                                                faults=[{"behaviour": "stall", "agents": hung}]))
                self.assertEqual([hung], [each["agent"] for each in outcome["accusations"]])


class Scheduling(AdaptationTest):
    def test_a_slow_worker_does_not_multiply_the_cost_of_planning(self):
        def run(ability):
            profiles = [{"first": 0, "count": 30, "abilities": [100, 100]}, {"first": 30, "abilities": [100, ability]}]
            before = resource.getrusage(resource.RUSAGE_CHILDREN).ru_utime
            outcome = self.outcome(scenario(31, {"roles": [{"skill": "a", "needs": 100, "least": 1}], "profiles": profiles},
                                            owner({"tasks": 4000, "work": "100Mf"})))
            return resource.getrusage(resource.RUSAGE_CHILDREN).ru_utime - before, outcome
        (equal_s, _), (slow_s, outcome) = run(100), run(2)
        self.assertLess(slow_s, 5 * equal_s)  # unbounded planning takes 50 times as long
        self.assertEqual(10e9, outcome["profiles"][30]["busy_ns"])

    def test_earliest_deadline_first_in_python(self):
        self.write("edf.py", EDF)
        job = {"tasks": 8, "work": "500Mf"}
        document = scenario(2, {"scheduler": "edf"}, owner(job, requests=1, start="3s"),
                            owner(job, {"deadline": "30s"}, requests=1, start="3s"),
                            owner(job, {"deadline": "6s"}, requests=1, start="3100ms"), python=["edf.py"])
        self.assertEqual([12, 8, 5], [round(each) for each in makespans(self.outcome(document))])

    def test_a_task_with_several_cores_takes_the_time_of_its_share_of_them(self):
        """Each of two workers runs one task of 3 s at a time. On one host, two tasks share six cores and take 4 s."""
        wide = {"tasks": 6, "work": "12Gf", "cores": 4}
        plain = scenario(3, {"all_cores": True, "speculate": False}, owner(wide), cores=6)
        pause = {"behaviour": "pause", "agents": "member[2]", "from": "1500ms", "until": "1600ms"}
        cases = {"plain": ({}, 3 * 3), "pause": ({"faults": [pause]}, 3 * 3 + 0.1),
                 "crash": ({"faults": crash(2, "1500ms")}, 6 * 3),
                 "one host": ({"platform": {"star": {"hosts": 1, "cores": 6}}}, 3 * 4)}
        for name, (changes, seconds) in cases.items():
            with self.subTest(name):
                outcome = self.outcome({**plain, **changes})
                lost = sum(each["ended_ns"] - each["started_ns"] for each in outcome["executions"] if each["end"] != "finished")
                self.assertAlmostEqual(seconds, makespans(outcome)[0], delta=0.003)  # an order and a result take 1 ms each
                self.assertAlmostEqual(6 * 12e9 + 4 * lost, outcome["busy_ns"], delta=1e5)


if __name__ == "__main__":
    unittest.main()
