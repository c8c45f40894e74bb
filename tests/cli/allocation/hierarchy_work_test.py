"""Hierarchies: refilled roles, recalled copies, work counts, schedulers, direct data and several cores."""

import json
import unittest

from support import CHECK_FAILED, OK, USAGE, CliTest, work_counts

ALL_DONE = {"completion": {"failed_most": 0}}
TWO_ROLES = [{"skill": "a"}, {"skill": "b"}]


def owner(job, name="owner", **workload):
    return {"group": name, "count": 1, "stack": ["job_owner"], "job_owner": {"job": job}, "workload": {"requests": 1, **workload}}


def scenario(members, options, *owners, faults=(), checks=("tree", ALL_DONE, "capacity", "role_holder"), **rest):
    group = {"group": "member", "count": members, "stack": ["hierarchy_member"], "hierarchy_member": options}
    return {"seed": 1, "platform": {"star": {"hosts": members + len(owners)}}, "crypto": {"signatures": "modelled"},
            "agents": [group, *owners], "faults": list(faults), "stop_at": "20s", "checks": list(checks), **rest}


def crash(rank, at):
    return {"behaviour": "crash", "agents": f"member[{rank}]", "at": at}


def chains(count, size):
    return {"graph": [task for chain in range(count) for task in ({"work": "1Gf", "bytes": size},
                                                                  {"work": "1Gf", "after": [2 * chain]})]}


class HierarchyTest(CliTest):
    def report(self, document, code=OK):
        return self.run_json(self.write("scenario.yaml", json.dumps(document)), "--no-trace", code=code)

    def outcome(self, document):
        return self.report(document)["outcome"]["hierarchy"]

    def makespans(self, document):
        return [job["measured"]["makespan_ns"] / 1e9 for job in self.outcome(document)["jobs"]]

    def error(self, document):
        return self.expect(USAGE, self.conclave("validate", self.write("scenario.yaml", json.dumps(document)))).stderr


class Roles(HierarchyTest):
    def specialist(self, others):
        options = {"roles": [{"skill": "a"}, {"skill": "b", "most": 1}], "fallback": "report",
                   "profiles": [{"first": 0, "count": 9, "abilities": [80, 80, others]}, {"first": 7, "abilities": [10, 80, 100]}]}
        return scenario(9, options, owner({"tasks": 40, "kinds": 2, "work": "200Mf"}), faults=[crash(7, "1s")])

    def test_an_able_member_replaces_the_only_holder(self):
        self.assertEqual(0, self.outcome(self.specialist(40))["fallbacks_executed"])

    def test_failed_tasks_are_counted_and_explained_if_no_member_is_able(self):
        report = self.report({**self.specialist(0), "checks": ["completion"]})
        self.assertEqual(work_counts(offered=1, failed=1), report["work"]["jobs"])
        self.assertEqual(work_counts(offered=40, completed=24, failed=16), report["work"]["job_tasks"])
        self.assertIn("16 tasks failed because no member could take the role `b`", " ".join(report["causes"]))
        self.assertLess(report["outcome"]["hierarchy"]["assignment_efficiency"], 1)

    def two_jobs(self, **options):
        first, second = ({"graph": [{"work": "1Gf", "skill": skill}] * 16} for skill in "ab")
        return scenario(9, {"roles": TWO_ROLES, "fallback": "report", **options}, owner(first), owner(second, "late", start="3s"))

    def test_a_later_job_gets_roles_for_its_skill(self):
        self.assertAlmostEqual(2, self.makespans(self.two_jobs())[1], delta=0.05)

    def test_a_role_that_a_later_job_lacks_lowers_the_efficiency(self):
        document = self.two_jobs(profiles=[{"first": 0, "count": 9, "abilities": [80, 80, 0]}])
        document["agents"][2]["workload"]["start"] = "1s"  # during the first job, so that the root keeps its design
        self.assertLess(self.outcome({**document, "checks": ["tree"]})["assignment_efficiency"], 1)

    def test_the_only_able_member_does_not_become_a_manager(self):
        profiles = [{"first": 0, "count": 7, "abilities": [30, 80, 0]}, {"first": 3, "abilities": [100, 80, 80]}]
        options = {"span": 2, "roles": TWO_ROLES, "fallback": "report", "profiles": profiles}
        self.report(scenario(7, options, owner({"tasks": 8, "kinds": 2})))


class Recovery(HierarchyTest):
    PARTITION = {"link": "partition", "between": ["member[0..4]", "member[5..8]"]}

    def test_copies_do_not_delay_the_next_job(self):
        jobs = owner({"tasks": 8, "work": "10Gf"}, requests=2, every="12s")
        for options in ({}, {"span": 3}, {"speculate": False}):
            with self.subTest(options):
                document = scenario(9, options, jobs, stop_at="60s")
                fault_free = self.makespans(document)[1]
                faulty = self.makespans({**document, "faults": [{**self.PARTITION, "from": "2s", "until": "3s"}]})[1]
                self.assertLess(faulty, fault_free * 1.2)

    def test_tree_fails_if_live_members_stay_outside(self):
        document = scenario(9, {"heartbeat": "0s"}, owner({"tasks": 60, "work": "1Gf"}), stop_at="30s",
                            faults=[{**self.PARTITION, "until": "200ms"}])
        self.assertIn("member[5] is live and has had no place", self.report(document, CHECK_FAILED)["checks"][0]["detail"])

    def test_tree_excuses_members_that_are_cut_off_or_have_no_role(self):
        self.report(scenario(9, {}, owner({"tasks": 8}), faults=[{**self.PARTITION, "from": "1s"}]))
        late = {"behaviour": "crash_recover", "agents": "member[8]", "at": "0s", "until": "1s", "state": "lost"}
        self.report(scenario(9, {"roles": [{"skill": "a", "most": 3}]}, owner({"tasks": 60, "work": "500Mf"}), faults=[late]))

    def test_a_root_without_its_state_never_reuses_a_term(self):
        for election in ("bully", "ring", "lease"):
            with self.subTest(election):
                fault = {"behaviour": "crash_recover", "agents": "member[0]", "at": "90ms", "until": "95ms", "state": "lost"}
                self.report(scenario(6, {"election": election}, owner({"tasks": 60, "work": "20Mf"}), faults=[fault]))

    def test_a_paused_root_does_not_act_after_its_lease(self):
        pause = {"behaviour": "pause", "agents": "member[0]", "from": "1s", "until": "4s"}
        outcome = self.outcome(scenario(6, {"lease": "1s"}, owner({"tasks": 60, "work": "500Mf"}), faults=[pause],
                                        checks=[ALL_DONE, {"role_holder": {"exclusive": True}}]))
        self.assertEqual((6, []), (outcome["assigned"], outcome["unassigned_agents"]))

    def test_a_fault_can_name_the_current_root(self):
        faults = [{"behaviour": "crash_recover", "agents": "member[0]", "at": "1s", "until": "3s"}, crash("leader", "5s")]
        outcome = self.outcome(scenario(6, {}, owner({"tasks": 60, "work": "500Mf"}), faults=faults))
        self.assertEqual((2, 5), (outcome["leaders_elected"], outcome["assigned"]))


class Verdicts(HierarchyTest):
    CHECKS = ["tree", ALL_DONE, "assignment_certificate", "capacity", "prediction", "role_holder", "reorganisations", "supervision"]

    def test_all_checks_hold_with_and_without_a_late_crash(self):
        for faults in ([], [crash(0, "5s")], [{"behaviour": "crash", "agents": "owner", "at": "5s"}]):
            self.report(scenario(9, {}, owner({"tasks": 16}), faults=faults, checks=self.CHECKS))

    def test_checks_and_message_counts_see_through_a_delivery_layer(self):
        document = scenario(9, {}, owner({"tasks": 16}), checks=self.CHECKS)
        for group in document["agents"]:
            group["stack"].insert(0, "exactly_once")
        job = self.outcome(document)["jobs"][0]
        self.assertEqual(job["predicted"]["messages"], job["measured"]["messages"])

    def test_predictions_count_queued_jobs(self):
        jobs = owner({"tasks": 16, "work": "500Mf"}, requests=15, every="100ms")
        self.report(scenario(9, {}, jobs, checks=[{"prediction": {"error": "15%"}}]))

    def test_latency_includes_the_pause_of_the_owner(self):
        pause = {"behaviour": "pause", "agents": "owner", "from": "1s", "until": "4s"}
        job = self.outcome(scenario(4, {}, owner({"tasks": 3}, start="2s"), faults=[pause]))["jobs"][0]
        self.assertEqual(2e9, job["latency_ns"] - job["turnaround_ns"])

    def test_hoarded_tasks_are_explained(self):
        hoard = {"behaviour": "hoard", "agents": "member[0]"}
        report = self.report(scenario(4, {}, owner({"tasks": 6}), faults=[hoard], checks=[]), CHECK_FAILED)
        self.assertEqual(6, report["work"]["job_tasks"]["open"])
        self.assertIn("6 tasks were overdue, 0 of them started", " ".join(report["causes"]))

    def test_conflicting_options_are_rejected(self):
        for options, text in (({"structure": "heft", "scheduler": "least_loaded"}, "cannot use the scheduler"),
                              ({"enforce_deadlines": True, "heartbeat": "0s"}, "checked at heartbeats"),
                              ({"scheduler": "hetf"}, "`heft`"), ({"scheduler": {"heft": {"insert": True}}}, "insertion")):
            self.assertIn(text, self.error(scenario(4, options, owner({}))))

    def test_options_without_effect_give_warnings(self):
        options = {"structure": "flat", "span": 2, "heartbeat": "0s", "task_timeout": "1s"}
        warnings = " ".join(self.report(scenario(6, options, owner({})))["warnings"])
        for option in ("span", "task_timeout"):
            self.assertIn(f"hierarchy_member.{option}`", warnings)
        options = {"enforce_deadlines": True, "task_timeout": "0s"}
        self.assertIn("disables the deadlines", " ".join(self.report(scenario(4, options, owner({})))["warnings"]))


class Scheduling(HierarchyTest):
    def test_structure_heft_is_the_scheduler_heft_in_a_flat_organisation(self):
        job = owner({"tasks": 60, "layers": 4, "spread": "80%", "uncertainty": "30%", "work": "200Mf"})
        named, chosen, online = (self.makespans(scenario(6, options, job)) for options in (
            {"structure": "heft"}, {"structure": "flat", "scheduler": "heft"},
            {"structure": "flat", "scheduler": "earliest_finish"}))
        self.assertEqual(named, chosen)
        self.assertNotEqual(named, online)

    def test_least_loaded_ignores_the_speed_of_workers(self):
        options = {"speculate": False, "profiles": [{"first": 2, "abilities": [80, 5]}]}
        for scheduler, seconds in (("least_loaded", 10), ("earliest_finish", 2)):
            makespan = self.makespans(scenario(3, {**options, "scheduler": scheduler}, owner({"tasks": 2, "work": "1Gf"})))[0]
            self.assertAlmostEqual(seconds, makespan, delta=0.05)

    def test_direct_data_stay_with_their_worker(self):
        document = scenario(9, {"structure": "heft", "data": "direct"}, owner(chains(8, "250MB")))
        self.assertAlmostEqual(2, self.makespans(document)[0], delta=0.05)

    def test_direct_data_cross_the_network_once_and_not_at_all_on_one_host(self):
        job = owner({"graph": [{"work": "1Gf", "bytes": "250MB", "skill": "a"}, {"work": "1Gf", "after": [0], "skill": "b"}]})
        document = scenario(3, {"roles": TWO_ROLES, "switch_roles": False, "data": "direct"}, job,
                            checks=[{"prediction": {"error": "5%"}}])
        self.assertAlmostEqual(1 + 2 + 1, self.makespans(document)[0], delta=0.1)
        document["platform"]["star"]["cores"] = 2
        document["agents"][0]["hosts"] = ["host-1"]
        self.assertAlmostEqual(1 + 1, self.makespans(document)[0], delta=0.05)

    def test_results_that_are_lost_with_their_worker_are_computed_again(self):
        job = owner({"graph": [{"work": "3Gf"}, *[{"work": "200Mf", "bytes": "1MB"}] * 12, {"after": list(range(13))}]})
        for options in ({}, {"span": 2}, {"structure": "teams"}):
            with self.subTest(options):
                outcome = self.outcome(scenario(7, {"data": "direct", **options}, job, faults=[crash(6, "1300ms")]))
                self.assertGreater(outcome["results_lost"], 0)

    def test_workers_ask_a_new_root_for_their_inputs(self):
        job = owner({"tasks": 9, "layers": 3, "work": "300Mf", "bytes": "50kB"})
        for options in ({"structure": "teams"}, {"span": 2}, {"structure": "flat"}):
            with self.subTest(options):
                self.outcome(scenario(7, {"data": "direct", **options}, job, faults=[crash(0, "200ms")]))

    def test_a_worker_can_use_all_cores(self):
        for options, workers in (({}, 6), ({"structure": "heft"}, 6), ({"span": 2}, 4), ({"structure": "teams"}, 4)):
            with self.subTest(options):
                document = scenario(7, {"all_cores": True, **options}, owner({"tasks": workers * 16, "work": "1Gf"}),
                                    checks=[ALL_DONE, {"prediction": {"error": "5%"}}])
                document["platform"]["star"]["cores"] = 8
                self.assertAlmostEqual(2, self.makespans(document)[0], delta=0.05)

    def test_small_transfers_to_distant_workers_overlap(self):
        document = scenario(21, {"structure": "flat"}, owner({"tasks": 120, "layers": 2, "work": "1Gf", "bytes": "20kB"}))
        document["platform"]["star"]["latency"] = "60ms"
        self.assertLess(self.makespans(document)[0], 8)


if __name__ == "__main__":
    unittest.main()
