"""Hierarchies lose no work without need, and report what they lose."""

import json
import unittest

from support import CHECK_FAILED, OK, CliTest

ALL_DONE = {"completion": {"failed_most": 0, "within": "300s"}}
TWO_ROLES = [{"skill": "a"}, {"skill": "b"}]
FIXED_ROLES = {"roles": TWO_ROLES, "switch_roles": False}


def scenario(members, options, job, stop_at, faults=(), layers=(), **workload):
    return {"seed": 1, "platform": {"star": {"hosts": members + 1}}, "crypto": {"signatures": "modelled"},
            "agents": [{"group": "member", "count": members, "stack": [*layers, "hierarchy_member"], "hierarchy_member": options},
                       {"group": "owner", "count": 1, "stack": [*layers, "job_owner"], "job_owner": {"job": job},
                        "workload": {"requests": 1, **workload}}],
            "faults": list(faults), "stop_at": f"{stop_at}s", "checks": ["tree", ALL_DONE, "capacity", "assignment_certificate"]}


def crash(rank, at):
    return {"behaviour": "crash", "agents": f"member[{rank}]", "at": f"{at}s"}


class WasteTest(CliTest):
    def hosts(self, document, speeds, cores=None, bandwidth="1Gbps", latency="500us", sharing="SPLITDUPLEX"):
        """Puts the members on hosts of these speeds in Gflop/s."""
        hosts = list(enumerate(zip([*speeds, 1], [*(cores or [1] * len(speeds)), 1])))
        ends = ("_UP", "_DOWN") if sharing == "SPLITDUPLEX" else ("", "")
        lines = [f'<host id="h{number:02}" speed="{speed}Gf" core="{count}"/>' for number, (speed, count) in hosts]
        lines += [f'<link id="l{number}" bandwidth="{bandwidth}" latency="{latency}" sharing_policy="{sharing}"/>'
                  f'<host_link id="h{number:02}" up="l{number}{ends[0]}" down="l{number}{ends[1]}"/>' for number, _ in hosts]
        self.write("hosts.xml", '<?xml version="1.0"?>\n<!DOCTYPE platform SYSTEM "https://simgrid.org/simgrid.dtd">\n'
                   f'<platform version="4.1"><zone id="z" routing="Cluster">{"".join(lines)}</zone></platform>\n')
        return {**document, "platform": {"file": "hosts.xml"}}

    def outcome(self, document):
        return self.run_json(self.write("scenario.yaml", json.dumps(document)), "--no-trace")["outcome"]["hierarchy"]

    def assert_makespan(self, seconds, outcome, delta=0.1):
        self.assertAlmostEqual(seconds, outcome["jobs"][0]["measured"]["makespan_ns"] / 1e9, delta=delta)


class Deadlines(WasteTest):
    def test_short_tasks_behind_long_ones_accuse_nobody(self):
        job = {"graph": [{"work": "200Mf"}] * 4 + [{"work": "10Gf"}] * 4}
        outcome = self.outcome(scenario(5, {"enforce_deadlines": True}, job, 27, requests=2, every="15s"))
        self.assertEqual(([], 0), (outcome["accusations"], outcome["waste"]["repeated_executions"]))
        self.assert_makespan(10.2, outcome)

    def test_an_underestimate_accuses_nobody(self):
        job = {"graph": [{"work": "200Mf", "actual_work": "8Gf"}] * 3 + [{"work": "200Mf"}] * 24}
        for structure in ("flat", "deep", "teams"):
            with self.subTest(structure):
                outcome = self.outcome(scenario(7, {"enforce_deadlines": True, "structure": structure}, job, 25))
                self.assertEqual(([], []), (outcome["accusations"], outcome["observed_abilities"]))

    def test_deadlines_in_a_group_that_is_smaller_than_the_default_electorate(self):
        self.assert_makespan(2, self.outcome(scenario(2, {"enforce_deadlines": True}, {"tasks": 2, "work": "1Gf"}, 3)))

    def test_an_idle_worker_is_found_although_estimates_are_wrong(self):
        job = {"tasks": 40, "work": "200Mf", "variation": {"distribution": "exponential"}}
        idle = {"behaviour": "claim_and_idle", "agents": "member[4]"}
        outcome = self.outcome(scenario(5, {"enforce_deadlines": True}, job, 20, [idle], requests=3, every="4s"))
        self.assertEqual(["member[4]"], [each["agent"] for each in outcome["accusations"]])
        self.assertEqual((1, 0), (outcome["waste"]["accusations"], outcome["waste"]["false_accusations"]))


class DefaultLimits(WasteTest):
    def run_with(self, document, checks, **options):
        return self.run_json(self.write("scenario.yaml", json.dumps({**document, "checks": checks})), "--no-trace", **options)

    def test_the_limit_of_completion_follows_the_job(self):
        slow = {"heartbeat": "2s"}
        jobs = ({"tasks": 2, "work": "100Gf"},
                {"graph": [{"work": "1Gf", "actual_work": "100Gf"}]},
                {"graph": [{"work": "1Gf", "creates": [{"type": "part"}]}], "types": [{"name": "part", "work": "100Gf"}]})
        for job in jobs:
            with self.subTest(job):
                self.run_with(scenario(3, slow, job, 110), ["completion"])
        self.run_with(scenario(3, slow, jobs[0], 110), [{"completion": {"within": "60s"}}], code=CHECK_FAILED)

    def test_waiting_behind_other_jobs_extends_only_the_default(self):
        queued = scenario(3, {"heartbeat": "2s"}, {"tasks": 2, "work": "10Gf"}, 110, requests=9, every="1s")
        self.run_with(queued, ["completion"], code=OK)
        self.run_with(queued, [{"completion": {"within": "60s"}}], code=CHECK_FAILED)

    def test_losses_under_an_ordering_layer_replace_no_member(self):
        document = scenario(7, {"span": 2}, {"tasks": 4, "work": "1Gf"}, 40, [{"link": "loss", "probability": "2%"}],
                            layers=["exactly_once", "fifo"])
        document["platform"]["star"]["latency"] = "75ms"
        self.assertEqual(0, self.run_with(document, ["completion"])["outcome"]["hierarchy"]["suspicions"])


class Pipeline(WasteTest):
    def sell(self, options, stop_at):
        """Runs 12 tasks of 5 s through 2 leaders and 6 contractors."""
        document = {**scenario(3, options, {"tasks": 12, "work": "5Gf"}, stop_at), "checks": ["capacity"]}
        document["agents"][0].update(stack=["auctioned", "hierarchy_member"], auctioned={"auctioneer": {"bidders": "contractor"}})
        document["agents"].append({"group": "contractor", "count": 6, "stack": ["bidder"]})
        document["platform"]["star"]["hosts"] += 6
        return self.write("scenario.yaml", json.dumps(document))

    def test_the_bound_of_the_work_shows_idle_contractors(self):
        file = self.sell({"machine": {"cores": 1, "speed": "1Gf"}}, 40)
        waste = self.run_json(file, "--no-trace")["outcome"]["auction"]["waste"]
        self.assertGreater(waste["makespan_ns"], 30e9)
        self.assertAlmostEqual(10, waste["work_lower_bound_ns"] / 1e9, delta=0.01)
        self.assertIn("or 10 s if all tasks were called at once", self.conclave("run", file, "--no-trace", "--verbose").stdout)

    def test_a_leader_sells_one_task_for_each_declared_core(self):
        file = self.sell({"all_cores": True, "machine": {"cores": 3, "speed": "1Gf"}}, 40)
        auction = self.run_json(file, "--no-trace")["outcome"]["auction"]
        self.assertEqual(12, auction["done"])
        self.assertLess(auction["waste"]["makespan_ns"], 20e9)

    def test_an_unfinished_run_does_not_blame_the_limit_on_waiting(self):
        printed = self.conclave("run", self.sell({}, 8), "--no-trace").stdout
        self.assertIn("still open", printed)
        self.assertNotIn("busy_wait", printed)


class Recovery(WasteTest):
    def test_the_new_root_keeps_its_own_work(self):
        outcome = self.outcome(scenario(9, {}, {"tasks": 16, "layers": 2, "work": "6Gf"}, 20, [crash(0, 10)]))
        self.assertEqual(0, outcome["waste"]["repeated_executions"])
        self.assert_makespan(12, outcome)

    def test_no_task_is_repeated_at_any_depth_or_time(self):
        job = {"tasks": 36, "layers": 3, "work": "500Mf", "spread": "80%"}
        for structure in ("deep", "teams"):
            for at in (0.3, 1.1, 2.6):
                with self.subTest(structure=structure, at=at):
                    outcome = self.outcome(scenario(10, {"structure": structure, "speculate": False}, job, 9, [crash(0, at)]))
                    self.assertEqual((1, 0), (outcome["leaders_elected"], outcome["waste"]["repeated_executions"]))

    def test_a_lost_result_is_sent_again_instead_of_computed_again(self):
        loss = {"link": "loss", "probability": "20%", "kinds": ["hierarchy_result"]}
        outcome = self.outcome(scenario(7, {"structure": "deep", "speculate": False}, {"tasks": 40, "work": "200Mf"}, 12, [loss]))
        self.assertEqual(0, outcome["waste"]["repeated_executions"])

    def test_a_lossy_network_replaces_no_root(self):
        loss = {"link": "loss", "probability": "10%"}
        for seed in (1, 2):
            document = scenario(10, {}, {"tasks": 9, "work": "1Gf"}, 40, [loss], ["exactly_once", "fifo"])
            self.assertEqual(0, self.outcome({**document, "seed": seed})["leaders_elected"])


class Roles(WasteTest):
    def test_fast_hosts_work_even_if_they_lead_better(self):
        profiles = [{"first": 0, "count": 4, "abilities": [50, 90]}, {"first": 4, "count": 2, "abilities": [100, 90]}]
        document = scenario(6, {"structure": "teams", "profiles": profiles}, {"tasks": 68, "work": "1Gf"}, 25)
        self.assert_makespan(4, self.outcome(self.hosts(document, [1, 1, 1, 1, 8, 8])), delta=0.3)

    def test_hosts_with_many_cores_work(self):
        document = scenario(6, {"structure": "teams", "all_cores": True}, {"tasks": 68, "work": "1Gf"}, 25)
        outcome = self.outcome(self.hosts(document, [1] * 6, cores=[1, 1, 1, 1, 8, 8]))
        workers = {role["agent"] for role in outcome["assignments"] if role["role"] == "work"}
        self.assertLessEqual({"member[4]", "member[5]"}, workers)

    def test_roles_follow_a_job_that_joins_an_open_one(self):
        def job(a, b):
            return {"graph": [{"work": "1Gf", "skill": "a"}] * a + [{"work": "1Gf", "skill": "b"}] * b}
        options = {**FIXED_ROLES, "profiles": [{"first": 0, "count": 9, "abilities": [90, 100, 100]}]}
        document = scenario(9, options, job(14, 1), 70)
        document["agents"].append({"group": "later", "count": 1, "stack": ["job_owner"], "job_owner": {"job": job(1, 60)},
                                   "workload": {"requests": 1, "start": "500ms"}})
        document["platform"]["star"]["hosts"] += 1
        document["checks"] += ["reorganisations", "prediction"]
        outcome = self.outcome(document)
        self.assertLess(max(each["latency_ns"] for each in outcome["jobs"]), 15e9)  # 76 s of work for 8 workers
        self.assertEqual(0, outcome["waste"]["repeated_executions"])

    def test_roles_share_the_computing_power(self):
        document = scenario(10, FIXED_ROLES, {"tasks": 64, "kinds": 2, "work": "1Gf"}, 10)
        self.assert_makespan(4, self.outcome(self.hosts(document, [1] * 9 + [8])))

    def test_the_places_of_a_role_that_nobody_can_take_go_to_other_roles(self):
        options = {"roles": [{"skill": "a"}, {"skill": "b", "least": 60}], "switch_roles": False,
                   "profiles": [{"first": 0, "count": 11, "abilities": [90, 90, 50]}]}
        outcome = self.outcome(scenario(11, options, {"tasks": 40, "kinds": 2, "work": "1Gf"}, 10))
        self.assertEqual((0, 20), (outcome["waste"]["unplaced_members"], outcome["waste"]["fallbacks"]))
        self.assert_makespan(4, outcome)

    def test_the_root_works_if_it_is_the_only_specialist(self):
        profiles = [{"first": 0, "abilities": [50, 100, 0]}, {"first": 1, "count": 3, "abilities": [100, 0, 100]}]
        job = {"graph": [{"work": "1Gf", "skill": "a"}] * 3 + [{"work": "1Gf", "skill": "b", "after": [2]}]}
        for fallback in ("generalist", "report"):
            outcome = self.outcome(scenario(4, {"roles": TWO_ROLES, "profiles": profiles, "fallback": fallback}, job, 5))
            self.assertEqual([("a", "root")], [(role["role"], role["fallback"]) for role in outcome["unassigned_roles"]])
            self.assert_makespan(outcome["jobs"][0]["predicted"]["makespan"] / 1e9, outcome, delta=0.01)
            self.assertLess(outcome["jobs"][0]["measured"]["makespan_ns"], 4.1e9)

    def test_a_large_result_of_the_root_reaches_the_workers(self):
        profiles = [{"first": 0, "abilities": [50, 100, 0]}, {"first": 1, "count": 3, "abilities": [100, 0, 100]}]
        job = {"graph": [{"work": "1Gf", "skill": "a", "bytes": "1MB"},
                         {"work": "1Gf", "skill": "b", "after": [0], "bytes": "1MB"},
                         {"work": "1Gf", "skill": "a", "after": [1]}]}
        for data in ("root", "direct"):
            self.assert_makespan(3, self.outcome(scenario(4, {"roles": TWO_ROLES, "profiles": profiles, "data": data}, job, 5)))


class DirectData(WasteTest):
    def test_a_result_leaves_when_its_task_ends(self):
        job = {"graph": [{"work": "1Gf", "bytes": "100MB", "skill": "a"}, {"work": "10Gf", "skill": "b"},
                         {"work": "1Gf", "skill": "b", "after": [0, 1]}]}
        for scheduler in ("heft", "adaptive"):
            document = scenario(3, {"scheduler": scheduler, "data": "direct", **FIXED_ROLES}, job, 20)
            outcome = self.outcome(self.hosts(document, [1, 1, 1], bandwidth="100Mbps"))
            self.assert_makespan(11, outcome)
            self.assertAlmostEqual(11, outcome["jobs"][0]["predicted"]["makespan"] / 1e9, delta=0.1)

    def test_the_example_of_the_heft_paper_takes_80(self):
        """Figures 3 and 4 of Topcuoglu, Hariri and Wu (2002). A megabyte takes a second, and no link is shared."""
        times = [(14, 16, 9), (13, 19, 18), (11, 13, 19), (13, 8, 17), (12, 13, 10),
                 (13, 16, 9), (7, 15, 11), (5, 11, 14), (18, 12, 20), (21, 7, 16)]
        inputs = [{}, {0: 18}, {0: 12}, {0: 9}, {0: 11}, {0: 14}, {2: 23}, {1: 19, 3: 27, 5: 15}, {1: 16, 3: 23, 4: 13},
                  {6: 17, 7: 11, 8: 13}]
        graph = [{"name": f"n{task + 1}", "times": [f"{time}s" for time in times[task]], "after": list(edges),
                  "takes": [f"{size}MB" for size in edges.values()], "bytes": "27MB" if task < 9 else "1B"}
                 for task, edges in enumerate(inputs)]
        job = {"workers": ["member[1]", "member[2]", "member[3]"], "graph": graph}
        document = scenario(4, {"structure": "heft", "data": "direct"}, job, 90)
        outcome = self.outcome(self.hosts(document, [1] * 4, bandwidth="8Mbps", latency="10us", sharing="FATPIPE"))
        self.assert_makespan(80, outcome)
        tasks = outcome["jobs"][0]["tasks"]
        self.assertEqual([3, 1, 3, 2, 3, 2, 3, 1, 2, 2], [int(task["worker"][7]) for task in tasks])
        self.assertEqual([0, 27, 9, 18, 28, 26, 38, 57, 56, 73], [round(task["started_ns"] / 1e9) for task in tasks])


class Reports(WasteTest):
    def test_the_summary_gives_the_losses_and_the_lower_bound(self):
        options = {"roles": [{"skill": "a"}, {"skill": "b", "least": 60}], "speculate": False,
                   "profiles": [{"first": 0, "count": 4, "abilities": [90, 90, 50]}, {"first": 4, "abilities": [90, 0, 0]}]}
        document = scenario(5, options, {"tasks": 8, "kinds": 2, "work": "1Gf"}, 10, [crash(3, 0.5)])
        text = " ".join(self.conclave("run", self.write("scenario.yaml", json.dumps(document)), "--no-trace").stdout.split())
        self.assertRegex(text, r"the job took 2\.\d\d times its minimum of 1\.6 s")
        self.assertRegex(text, r"waste: 1 repeated execution \(\d+ ms\), 1 member outside the tree, [45] fallback executions")

    def test_a_false_accusation_is_counted(self):
        """The members declare a hundred times their real speed."""
        options = {"enforce_deadlines": True, "machine": {"speed": "100Gf"}, "probation": "1s"}
        document = {**scenario(3, options, {"tasks": 4, "work": "3Gf"}, 3), "checks": ["capacity"], "promised_checks": False}
        waste = self.outcome(document)["waste"]
        self.assertGreater(waste["false_accusations"], 0)
        self.assertEqual(waste["accusations"], waste["false_accusations"])

    def test_the_upper_bound_includes_abilities_and_data(self):
        weak = {"roles": [{"skill": "a"}], "profiles": [{"first": 0, "count": 4, "abilities": [90, 20]}]}
        for options, job in ((weak, {"tasks": 3, "work": "1Gf"}), ({}, {"tasks": 6, "layers": 2, "bytes": "100MB"})):
            result = self.outcome(scenario(4, options, job, 10))["jobs"][0]
            self.assertGreater(result["measured"]["makespan_ns"], 2e9)
            self.assertLess(result["measured"]["makespan_ns"], result["predicted"]["upper"])

    def test_an_upper_bound_that_does_not_apply_is_replaced_by_the_reason(self):
        job = {"tasks": 6, "work": "500Mf"}
        for reason, document in (("another job", scenario(4, {}, job, 5, requests=2, every="500ms")),
                                 ("a fault", scenario(4, {}, job, 5, [crash(3, 0.3)])),
                                 ("not bounded", scenario(4, {}, {**job, "variation": {"distribution": "exponential"}}, 9))):
            for result in self.outcome(document)["jobs"]:
                self.assertNotIn("upper", result["predicted"])
                self.assertIn(reason, result["predicted"]["no_upper"])


if __name__ == "__main__":
    unittest.main()
