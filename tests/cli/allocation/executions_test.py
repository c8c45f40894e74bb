"""Each execution of a task has one record, and the members' busy time is the hosts' computing time."""

import json
import random
import unittest

from support import CliTest


def seconds(value):
    return round(value / 1e9, 1)


class ExecutionsTest(CliTest):
    def hierarchy(self, members, job, options, cores=1, requests=1, **sections):
        report = self.run_json(self.write("a.yaml", json.dumps({
            "seed": 1, "platform": {"star": {"hosts": members + 1, "cores": cores}}, "stop_at": "50s",
            "agents": [{"group": "member", "count": members, "stack": ["hierarchy_member"], "hierarchy_member": options},
                       {"group": "owner", "count": 1, "stack": ["job_owner"], "job_owner": {"job": job},
                        "workload": {"requests": requests, "every": "5s"}}], **sections})), "--tables", "--no-trace")
        outcome = report["outcome"]["hierarchy"]
        hosts = {each["host"]: each["computing_ns"] / 1e9 for each in report["metrics"]["hosts"]}
        for number, profile in enumerate(outcome["profiles"]):
            self.assertAlmostEqual(hosts[f"host-{number}"], profile["busy_ns"] / 1e9, 3)
        self.assertEqual(*(sum(each["busy_ns"] for each in outcome[key]) for key in ("profiles", "executions")))
        return outcome

    def test_a_speculative_copy_is_waste(self):
        outcome = self.hierarchy(5, {"graph": [{"work": "1Gf", "actual_work": "40Gf"}] + 3 * [{"work": "1Gf"}]}, {})
        copy, = (each for each in outcome["executions"] if each["end"] != "finished")
        profile, = (each for each in outcome["profiles"] if each["agent"] == copy["member"])
        self.assertEqual(("dropped", 38.7, 1), (copy["end"], seconds(profile["busy_ns"]), round(profile["idle_ns"] / 1e9)))
        self.assertEqual([37.7, 37.7, 0], [seconds(outcome["waste"][key]) for key in ("repeated_ns", "dropped_ns", "crashed_ns")])

    def test_a_crash_wastes_the_time_before_it(self):
        outcome = self.hierarchy(3, {"tasks": 1, "work": "20Gf"}, {"speculate": False, "electors": 1},
                                 faults=[{"behaviour": "crash", "agents": "member[1]", "at": "15s"}])
        lost = 15 * 10**9 - outcome["executions"][0]["started_ns"]
        self.assertEqual([("crashed", lost), ("finished", 20e9)],
                         [(each["end"], each["busy_ns"]) for each in outcome["executions"]])
        self.assertEqual([lost, lost], [outcome["waste"][key] for key in ("repeated_ns", "crashed_ns")])

    def test_a_task_that_is_withdrawn_without_a_result_is_recalled(self):
        options = {"structure": "flat", "task_timeout": "1s", "machine": {"speed": "50Gf"}}
        outcome = self.hierarchy(3, {"tasks": 2, "work": "6Gf"}, options)
        recalled = [each["busy_ns"] for each in outcome["executions"] if each["end"] == "recalled"]
        self.assertLess(max(recalled), 2.5e9)  # it stops at the recall, and not after its 6 s
        self.assertEqual(sum(recalled), outcome["waste"]["recalled_ns"])

    def test_a_member_that_only_claims_to_work_is_not_busy(self):
        outcome = self.hierarchy(3, {"tasks": 2, "work": "6Gf"}, {},
                                 faults=[{"behaviour": "claim_and_idle", "agents": "member[1]"}])
        self.assertEqual({0}, {each["busy_ns"] for each in outcome["executions"] if each["member"] == "member[1]"})

    def test_load_counts_cores(self):
        for job in ({"tasks": 2, "work": "4Gf", "cores": 4}, {"tasks": 8, "work": "1Gf"}):
            outcome = self.hierarchy(2, job, {"all_cores": True}, cores=4, stop_at="4s")
            self.assertAlmostEqual(3995, outcome["jobs"][0]["measured"]["load_mean"], delta=5)

    def test_streams_with_faults_account_for_all_computing(self):
        ends = set()
        running_at_the_end = {"warnings": ["optional incomplete_work"]}
        for seed in range(10):
            draw = random.Random(seed)
            cores = draw.choice([1, 4])
            job = {"tasks": 6, "work": f"{3 * cores}Gf", "cores": draw.choice([1, cores]),
                   "variation": {"distribution": "exponential"}}
            faults = [{"agents": f"member[{member}]", "at": f"{draw.randint(2, 40)}s", "lasts": "6s", **kind}
                      for member, kind in zip(draw.sample(range(5), 3), (
                          {"behaviour": "pause"}, {"behaviour": "crash_recover"},
                          {"behaviour": "crash_recover", "state": "lost"}))]
            options = {"all_cores": True, "heartbeat": "1s", "enforce_deadlines": seed % 2 == 0}
            outcome = self.hierarchy(5, job, options, cores, 10, seed=seed, faults=faults, expect=running_at_the_end,
                                     outages=[{"host": "host-3", "at": "20500ms", "until": "23s"}])
            ends |= {each["end"] for each in outcome["executions"]}
        self.assertLessEqual({"running", "finished", "dropped", "crashed"}, ends)


if __name__ == "__main__":
    unittest.main()
