"""`stop_after_work` ends a run a stated time after its last unit of work, and notes say when most events served no work."""

import csv
import unittest

from scale_support import LOSS, ScaleTest, advisories, star
from support import CHECK_FAILED

SECOND = 10**9
JITTER = {"link": "jitter", "mean": "100us"}


def hierarchy(members, work="50Mf", **workload):
    return {"platform": star(members + 1),
            "agents": [{"group": "member", "count": members, "stack": ["hierarchy_member"]},
                       {"group": "owner", "count": 1, "stack": ["job_owner"], "job_owner": {"job": {"tasks": 8, "work": work}},
                        "workload": {"requests": 1, **workload}}],
            "faults": [JITTER], "stop_at": "1h", "checks": ["tree", {"completion": {"within": "500s", "failed_most": 0}}]}


def raft(**workload):
    return {"platform": star(6, "5ms"),
            "agents": [{"group": "replica", "count": 5, "stack": ["raft"]},
                       {"group": "client", "count": 1, "stack": ["consensus_client"], "workload": workload}],
            "faults": [LOSS], "stop_at": "1h", "stop_after_work": "2s", "checks": ["agreement", "progress"]}


class StatedEnd(ScaleTest):
    def last_work_ns(self, kind):
        with open(self.folder / "run/work_units.csv", encoding="utf-8") as table:
            return max(int(row["offered_ns"]) + int(row["latency_ns"]) for row in csv.DictReader(table) if row["kind"] == kind)

    def test_the_run_ends_that_long_after_its_work_although_a_fault_lasts(self):
        report = self.simulate(hierarchy(20), "--tables", "--strict", stop_after_work="2s")
        self.assertAlmostEqual(self.last_work_ns("jobs") + 2 * SECOND, report["stopped_at_ns"], delta=1_000_000)
        self.assertNotIn("settled_at_ns", report)

    def test_it_is_the_run_that_has_this_time_as_stop_at(self):
        for executor in ("exact", "windowed"):
            with self.subTest(executor):
                scenario = raft(requests=20, every="100ms") | {"executor": executor}
                stated = self.simulate(scenario)
                del scenario["stop_after_work"]
                fixed = self.simulate(scenario, stop_at=f"{stated['stopped_at_ns'] - 1}ns")
                for key in ("fingerprint", "work", "work_timing", "checks"):
                    self.assertEqual(fixed[key], stated[key], key)

    def test_it_waits_for_later_offers_and_for_long_work(self):
        report = self.simulate(raft(requests=3, every="10s"))
        self.assertEqual(3, report["work"]["requests"]["completed"])
        report = self.simulate(hierarchy(9, work="20Gf"), "--strict", stop_after_work="1s")
        self.assertGreater(report["stopped_at_ns"], 21 * SECOND)

    def test_it_waits_for_an_owner_that_restarts_with_its_work(self):
        scenario = raft(requests=1, start="1s")
        scenario["faults"].append({"behaviour": "crash_recover", "agents": "client", "at": "1001ms", "until": "20s"})
        self.assertEqual(1, self.simulate(scenario)["work"]["requests"]["completed"])

    def test_work_that_never_ends_still_fails(self):
        scenario = raft(requests=3, every="2s")
        scenario["faults"].append({"behaviour": "crash", "agents": "replica[0..2]", "at": "3s"})
        self.assertNotIn("stopped_at_ns", self.simulate(scenario, stop_at="60s", code=CHECK_FAILED))

    def test_a_fault_after_the_end_fails_the_run(self):
        scenario = raft(requests=3)
        scenario["faults"].append({"behaviour": "crash", "agents": "replica[0]", "at": "50s"})
        warnings = self.simulate(scenario, code=CHECK_FAILED)["warnings"]
        self.assertTrue(any("`behaviour: crash`" in text and "never" in text for text in warnings))

    def test_a_setting_without_an_effect_is_reported(self):
        idle = raft() | {"checks": [], "stop_at": "5s"}
        del idle["agents"][1]
        for scenario, option in ((idle, "stop_after_work"), (raft(requests=1) | {"stop_early": False}, "stop_early")):
            self.assertEqual([option], [note["values"]["option"] for note in advisories(self.simulate(scenario), "no_effect")])

    def test_a_workload_without_marked_ends_is_named(self):
        source = 'import conclave\n@conclave.protocol("plain")\nclass Plain(conclave.Agent):\n    def on_request(self, *_): pass\n'
        scenario = raft(requests=1) | {"python": [str(self.write("plain.py", source))], "stop_at": "20s"}
        scenario["agents"].append({"group": "user", "count": 1, "stack": ["plain"], "workload": {"requests": 1}})
        scenario["platform"] = {"star": {"hosts": sum(group["count"] for group in scenario["agents"])}}
        (note,) = advisories(self.simulate(scenario), "no_effect")
        self.assertIn("the protocol of `user` does not mark", note["text"])


class Notes(ScaleTest):
    def test_a_long_tail_names_the_key_and_the_lasting_fault(self):
        (note,) = advisories(self.simulate(hierarchy(100), "--strict", stop_at="200s"), "events_after_work")
        self.assertEqual("faults[0]", note["values"]["fault"])
        self.assertIn("`stop_after_work", note["text"])

    def test_a_run_that_ends_early_has_no_such_note(self):
        self.assertEqual([], advisories(self.simulate(hierarchy(100), faults=[]), "events_after_work"))


if __name__ == "__main__":
    unittest.main()
