"""Known answers of queueing theory, through `workload`."""

import math
import unittest

from sizes import in_both_sizes, sample
from workload_support import WorkloadTest, senders

SERVICE_NS = 1_000_000


def family(kind, per_request, every_ms, source, *others):
    return kind, per_request, every_ms, [source, *others]


# The kind of work, its units per request, the mean interval, and the groups, of which the first gets the workload.
FAMILIES = {
    "consensus": family("requests", 1, 20, {"group": "client", "count": 3, "stack": ["consensus_client"]},
                        {"group": "replica", "count": 4, "stack": ["pbft"], "handling": "300us"}),
    "broadcast": family("broadcasts", 1, 20, {"group": "replica", "count": 4, "stack": ["bracha"], "handling": "300us"}),
    "delivery": family("messages", 1, 10, {"group": "peer", "count": 3, "stack": ["exactly_once", "traffic"], "handling": "2ms"}),
    "auction": family("auctioned_tasks", 1, 200, {"group": "auctioneer", "count": 1, "stack": ["auctioneer"]},
                      {"group": "bidder", "count": 4, "stack": ["bidder"], "bidder": {"capacity": 50}}),
    "hierarchy": family("jobs", 1, 200, {"group": "owner", "count": 1, "stack": ["job_owner"],
                                         "job_owner": {"job": {"tasks": 3, "work": "100Mf"}}},
                        {"group": "member", "count": 6, "stack": ["hierarchy_member"]}),
    "gossip": family("gossip_receipts", 5, 50, {"group": "peer", "count": 6, "stack": ["flood", "gossip_peer"], "handling": "1ms"}),
}


class Queueing(WorkloadTest):
    def mean_latency(self, workload, count):
        scenario = senders(workload, count)
        scenario["agents"][1]["handling"] = f"{SERVICE_NS}ns"
        return self.report(scenario, "--no-trace")["work_timing"]["messages"]["latency_ns"]["mean"]

    @in_both_sizes
    def test_md1_waits_follow_pollaczek_and_khinchine(self):
        alone = self.mean_latency({"requests": 1}, 1)
        for load in sample((0.5, 0.6, 0.7, 0.8, 0.9), 5, 1):
            with self.subTest(load):
                # Successive waits are correlated. With this many, the mean has a standard error of about 3%.
                seconds = math.ceil(3000 / (1 - load) ** 2 / load * SERVICE_NS / 1e9)
                workload = {"arrivals": "poisson", "every": f"{round(4 * SERVICE_NS / load)}ns", "duration": f"{seconds}s"}
                expected = load / (2 * (1 - load)) * SERVICE_NS
                self.assertAlmostEqual(1, (self.mean_latency(workload, 4) - alone) / expected, delta=0.1)

    def test_littles_law_holds_in_every_family(self):
        for name, (kind, per_request, every_ms, (source, *others)) in FAMILIES.items():
            with self.subTest(name):
                seconds = 100 * every_ms / 1000
                workload = {"arrivals": "poisson", "every": f"{every_ms}ms", "start": "1s", "duration": f"{seconds:g}s"}
                report = self.report({"seed": 1, "platform": {"star": {"hosts": 7, "latency": "5ms"}},
                                      "crypto": {"signatures": "modelled"}, "agents": [{**source, "workload": workload}, *others],
                                      "over_time": {"every": "1s"}, "stop_at": f"{seconds + 10:g}s"}, "--no-trace")
                requests, series = report["metrics"]["requests"], report["over_time"][kind]
                self.assertAlmostEqual(100 * source["count"], requests, delta=4 * math.sqrt(100 * source["count"]))
                self.assertEqual(requests * per_request, series["latency_ns"]["count"])
                # Both sides are multiplied by the length of the run. The count is the engine's, not that of the ledger.
                open_ns = sum(step["open"] * step["length_s"] for step in series["steps"]) * 1e9
                self.assertAlmostEqual(1, requests * per_request * series["latency_ns"]["mean"] / open_ns, delta=0.001)


if __name__ == "__main__":
    unittest.main()
