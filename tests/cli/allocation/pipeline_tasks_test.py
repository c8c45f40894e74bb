"""The data, cores, memory and priority of a job's tasks reach the contractors."""

import json
import unittest

from auction_faults_test import AuctionTest
from support import CHECK_FAILED, OK

CHECKS = ["auction_holders", "auction_progress", "auction_payments"]
LONG_TRANSFERS = [{"completion": {"within": "500s"}}]  # the derived bound does not know the links of the contractors


def owner(job, name="owner", start="0s"):
    return {"group": name, "count": 1, "stack": ["job_owner"], "job_owner": {"job": job},
            "workload": {"requests": 1, "start": start}}


class PipelineTest(AuctionTest):
    def pipeline(self, owners, contractor_cores=(1,), megabits=1000, bidder=None, leader_cores=1, checks=CHECKS, code=OK,
                 **auctioneer):
        """One leader below a root. The contractors' hosts have these cores, and links of `megabits`."""
        hosts = [(1, 10000)] * (2 + len(owners)) + [(cores, megabits) for cores in contractor_cores]
        self.write("hosts.xml", '<?xml version="1.0"?><!DOCTYPE platform SYSTEM "https://simgrid.org/simgrid.dtd">'
                   '<platform version="4.1"><zone id="z" routing="Cluster">' + "".join(
                       f'<host id="h{at}" speed="1Gf" core="{cores}"/>'
                       f'<link id="l{at}" bandwidth="{rate}Mbps" latency="100us" sharing_policy="SPLITDUPLEX"/>'
                       f'<host_link id="h{at}" up="l{at}_UP" down="l{at}_DOWN"/>' for at, (cores, rate) in enumerate(hosts))
                   + "</zone></platform>")
        member = {"heartbeat": "1s", "all_cores": True, "machine": {"cores": leader_cores, "speed": "1Gf"}}
        return self.simulate(json.dumps({
            "seed": 1, "platform": {"file": "hosts.xml"}, "stop_at": "10min", "checks": checks,
            "agents": [{"group": "member", "count": 2, "stack": ["auctioned", "hierarchy_member"], "hierarchy_member": member,
                        "auctioned": {"auctioneer": {"bidders": "contractor", **auctioneer}}}, *owners,
                       {"group": "contractor", "count": len(contractor_cores), "stack": ["bidder"], "bidder": bidder or {}}]}),
            code)

    def makespan(self, report):
        result = report["outcome"]["auction"]
        self.assertEqual((0, 0), (result["failed"], result["waste"]["unpaid_executions"]))
        return report["outcome"]["hierarchy"]["jobs"][0]["measured"]["makespan_ns"] / 1e9


class Data(PipelineTest):
    CHAIN = {"graph": [{"work": "1Gf", "bytes": "100MB"}, {"work": "1Gf", "bytes": "30MB", "after": [0], "takes": ["70MB"]}]}

    def test_inputs_and_results_cross_the_link_of_the_contractor(self):
        for mechanism in "contract_net", "confirmed_contract_net":
            with self.subTest(mechanism):
                report = self.pipeline([owner(self.CHAIN)], megabits=8, checks=LONG_TRANSFERS, mechanism=mechanism)
                self.assertAlmostEqual(100 + 70 + 30 + 2, self.makespan(report), delta=0.3)

    def test_transfers_that_share_a_link_do_not_time_out(self):
        job = {"tasks": 4, "work": "1Gf", "bytes": "100MB"}
        report = self.pipeline([owner(job)], (4,), 8, {"capacity": 4}, leader_cores=4, checks=LONG_TRANSFERS)
        result = report["outcome"]["auction"]
        self.assertEqual((4, 4), (result["done"], result["contract_ends"]["fulfilled"]))
        # The work takes 1 s, and 400 MB take 400 s. The only bid closes the call after a few milliseconds.
        self.assertTrue(401 < result["waste"]["makespan_ns"] / 1e9 < 401.01)

    def test_sizes_of_the_auctioneer_replace_those_of_the_job(self):
        report = self.pipeline([owner(self.CHAIN)], megabits=8, tasks=[{"input": "1MB", "result": "2MB"}])
        self.assertAlmostEqual(6 + 2, self.makespan(report), delta=0.3)

    def test_small_data_travel_in_the_messages_of_the_contract(self):
        for acknowledge in True, False:
            def makespan(size):
                job = {"graph": [{"work": "1Gf", "bytes": size}, {"work": "1Gf", "bytes": size, "after": [0]}]}
                return self.makespan(self.pipeline([owner(job)], megabits=8, acknowledge=acknowledge))
            self.assertAlmostEqual(3 * 0.003, makespan("4000B") - makespan("1000B"), delta=1e-4)


class Resources(PipelineTest):
    def test_a_task_runs_on_its_cores_at_a_contractor_that_has_them(self):
        for mechanism in "contract_net", "confirmed_contract_net":
            with self.subTest(mechanism):
                job = {"tasks": 3, "work": "40Gf", "cores": 4}
                bidder = {"capacity": 3, "members": [{"cost": 1}, {"cost": 50}]}
                report = self.pipeline([owner(job)], (2, 6), bidder=bidder, leader_cores=12, mechanism=mechanism)
                self.assertAlmostEqual(30, self.makespan(report), delta=0.3)
                self.assertEqual(0, report["outcome"]["auction"]["gap"])

    def test_a_task_fails_if_no_contractor_has_its_cores(self):
        report = self.pipeline([owner({"tasks": 1, "cores": 4})], (2,), leader_cores=4, code=CHECK_FAILED)
        self.assert_work(report, 1, 0, 1, kind="job_tasks")
        self.assert_cause(report, "no bidder that is able to do the work")

    def test_memory_limits_the_tasks_of_a_contractor(self):
        for memory, seconds in ("8GB", 40), ("12GB", 20), ("24GB", 10):
            with self.subTest(memory):
                job = {"tasks": 4, "work": "10Gf", "memory": "6GB"}
                report = self.pipeline([owner(job)], (4,), bidder={"capacity": 4, "memory": memory}, leader_cores=4)
                self.assertAlmostEqual(seconds + 0.4, self.makespan(report), delta=0.4)
                self.assertNotIn("`memory`", str(report["notes"]))


class Priorities(PipelineTest):
    def test_an_urgent_task_waits_only_for_the_running_one(self):
        for capacity in 1, 5:  # it queues at the leader, or at the contractor
            for priority, seconds in (0, 40), (1, 10):
                with self.subTest(capacity=capacity, priority=priority):
                    owners = [owner({"tasks": 4, "work": "10Gf"}),
                              owner({"tasks": 1, "work": "1Gf", "priority": priority}, "urgent", "1s")]
                    report = self.pipeline(owners, bidder={"capacity": capacity}, leader_cores=5, tasks=[{"within": "5min"}])
                    self.assertAlmostEqual(seconds + 0.5, report["outcome"]["hierarchy"]["jobs"][1]["latency_ns"] / 1e9, delta=0.5)


if __name__ == "__main__":
    unittest.main()
