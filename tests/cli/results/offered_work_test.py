"""Work counts from the workload's schedule, whatever the agent is doing, and causes name the faults."""

import json
import unittest

from support import CHECK_FAILED, OK, CliTest, work_counts

SLOW_START = {"behaviour": "slow", "by": "5s", "until": "1ms"}


def scenario(agents, check, requests, **rest):
    """The first group has the workload, and its first agent is on host-0."""
    first = {**agents[0], "workload": {"requests": requests, "every": "100ms"}}
    return {"seed": 1, "platform": {"star": {"hosts": 6, "latency": "1ms"}}, "agents": [first, *agents[1:]],
            "stop_at": "8s", "checks": [check], **rest}


def group(name, count, *stack, **options):
    return {"group": name, "count": count, "stack": list(stack), **options}


FAMILIES = {
    "messages": ([group("source", 1, "exactly_once", "traffic", traffic={"to": "sink"}),
                  group("sink", 1, "exactly_once", "traffic")], "conservation"),
    "requests": ([group("source", 1, "consensus_client"), group("replica", 4, "pbft")], "progress"),
    "auctioned_tasks": ([group("source", 1, "auctioneer", auctioneer={"tasks": [{"name": "t", "operations": "1Mf"}]}),
                         group("bidder", 4, "bidder")], "auction_progress"),
    "jobs": ([group("source", 1, "job_owner", job_owner={"job": {"tasks": 4, "work": "1Mf"}}),
              group("member", 4, "hierarchy_member")], "completion"),
}


def family(kind, requests, **rest):
    agents, check = FAMILIES[kind]
    return scenario(agents, {check: {"within": "1s"}}, requests, **rest)


class OfferedWork(CliTest):
    def simulate(self, content, code=OK):
        return self.run_json(self.write("s.yaml", json.dumps(content)), code=code)

    def test_within_includes_the_wait_for_a_slow_agent(self):
        for kind in FAMILIES:
            with self.subTest(kind):
                self.simulate(family(kind, 1))
                report = self.simulate(family(kind, 1, faults=[{**SLOW_START, "agents": "source"}]), CHECK_FAILED)
                self.assertEqual(1, report["work"][kind]["completed"])
                self.assertIn("while source[0] was slow", report["causes"][0])

    def test_work_that_is_never_taken_up_is_open_and_late(self):
        stuck = {"behaviour": "slow", "agents": "source", "by": "1min", "from": "950ms"}
        for kind in FAMILIES:
            with self.subTest(kind):
                report = self.simulate(family(kind, 20, faults=[stuck]), CHECK_FAILED)
                self.assertEqual(20, report["work"][kind]["offered"])

    def test_work_is_offered_while_the_host_is_off(self):
        for kind in FAMILIES:
            with self.subTest(kind):
                code = CHECK_FAILED if kind == "auctioned_tasks" else OK  # the auctioneer is also the market's only server
                report = self.simulate(family(kind, 20, outages=[{"host": "host-0", "at": "950ms"}]), code)
                self.assertEqual(20, report["work"][kind]["offered"])
                self.assertIn("source[0] was down in a host outage from 950 ms until the end", report["causes"])

    def test_a_crashed_sender_loses_its_messages(self):
        report = self.simulate(family("messages", 20, faults=[{"behaviour": "crash", "agents": "source", "at": "50ms"}]))
        self.assertEqual(work_counts(offered=20, completed=1, failed=19), report["work"]["messages"])

    def test_an_outage_from_the_start_is_downtime(self):
        for at in ("0s", "1ns"):
            content = scenario([group("n", 4, "bracha")], "reliable_broadcast", 10, outages=[{"host": "host-3", "at": at}])
            self.assertEqual(work_counts(offered=40, completed=30, failed=10),
                             self.simulate(content)["work"]["broadcasts"])

    def test_a_closed_loop_fails_only_if_it_stalls(self):
        agents = [group("source", 1, "consensus_client", consensus_client={"closed_loop": True}), group("replica", 4, "pbft")]
        content = scenario(agents, "agreement", 1000, stop_at="500ms")
        content["agents"][0]["workload"]["every"] = "1ms"
        warnings = [each["kind"] for each in self.simulate(content)["advisories"] if each["level"] == "warning"]
        self.assertEqual(["shortened_workload"], warnings)  # it reaches few of its 1000 requests, and leaves none undone
        report = self.simulate({**content, "faults": [{"behaviour": "crash", "agents": "replica", "at": "200ms"}]}, CHECK_FAILED)
        self.assertEqual(1, report["work"]["requests"]["open"])

    def console(self, content):
        return self.expect(OK, self.conclave("run", self.write("console.yaml", json.dumps(content)), "--no-trace")).stdout

    def test_the_wait_in_committed_is_part_of_the_latency(self):
        """Ten awards come 1 ms apart, and each takes its session for 50 ms."""
        for sessions, wait_ms in ((1, 9 * 49), (3, 3 * 47), (10, 0)):
            layer = {"messages": ["award"], "consensus_client": {"outstanding": sessions}}
            content = scenario([group("source", 1, "committed", "auctioneer", committed=layer),
                                group("bidder", 2, "committed", "bidder", committed=layer, bidder={"capacity": 10}),
                                group("replica", 4, "pbft")], "commitment", 10, platform={"star": {"hosts": 7, "latency": "5ms"}})
            content["agents"][0]["workload"]["every"] = "1ms"
            with self.subTest(sessions=sessions):
                timing = self.simulate(content)["work_timing"]["requests"]
                self.assertAlmostEqual(wait_ms, timing["wait_ns"]["max"] / 1e6, delta=2)
                self.assertGreaterEqual(timing["latency_ns"]["max"] / 1e6, wait_ms + 50)

    def test_the_console_has_the_wait_before_a_publication(self):
        content = scenario([group("source", 4, "flood", "gossip_peer", gossip_peer={"messages": 0})], "coverage", 1, stop_at="30s")
        content["agents"][0]["workload"]["start"] = "1s"
        self.assertNotIn("before the publication", self.console(content))
        pause = {"behaviour": "pause", "agents": "source", "from": "900ms", "until": "1500ms"}
        paused = {**content, "faults": [pause]}
        self.assertRegex(self.console(paused), r"median time to 50%: 5\d\d.*\n.*include up to 500 ms before the publication")
        report = self.simulate(paused)
        self.assertEqual(report["work_timing"]["gossip_messages"]["latency_ns"]["max"],
                         report["outcome"]["gossip"]["time_to_100_ns"]["worst"])

    def test_a_job_is_named_after_its_owner(self):
        crash = {"behaviour": "crash", "agents": "member", "at": "0s"}
        report = self.simulate(family("jobs", 5, faults=[crash]), CHECK_FAILED)
        self.assertIn("job 1 of source[0]", report["checks"][0]["detail"])
        self.assertNotIn("shared the workers", " ".join(report["causes"]))


if __name__ == "__main__":
    unittest.main()
