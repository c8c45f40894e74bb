"""The headline figures equal those that figure_audit recomputes from the trace, and have the known values in small cases."""

import json
import re
import unittest
from unittest import mock

import shipped
from figure_audit import Audit, laws
from figure_audit.scenarios import generated, group, scenario
from sizes import count, in_both_sizes
from support import CHECK_FAILED, OK, PROJECT, CliTest

SHIPPED = ("auction/contract_net", "auction/cbba", "byzantine/two_faced_primary", "delivery/asking", "hierarchy/fallback_report",
           "gallery/invalid_proposal")
ALSO_IN_FULL = ("auction/|hierarchy/(f|p|r|s|w)|delivery/(amnesia|at_|dead|fifo|false|per_key)|byzantine/.*(two_faced|twins)|"
                "consensus/(pbft_reads|raft_5|simplex_4|bracha_7)|gossip/flood|gallery/specialists|"
                "coded/slices|membership/crash|models/(vote_of_five|timeouts)|programs/broadcast|pipeline/bare")


class AuditTest(CliTest):
    def run_of(self, source):
        """Takes a file or a scenario, and returns the arguments of an Audit."""
        file = self.write("s.yaml", json.dumps(source)) if isinstance(source, dict) else source
        finished = self.conclave("run", file, "--trace", "--tables", "--cause-runs=0", "--out", "out")
        self.assertIn(finished.returncode, (OK, CHECK_FAILED), finished.stderr)
        parts = {each.stem: json.loads(each.read_text()) for each in (self.folder / "out").glob("*.json")}
        return self.folder / "out", {**parts["verdict"], **parts}, finished.stdout

    def audit(self, source):
        folder, self.results, self.summary = self.run_of(source)
        audit = Audit(folder, self.results, self.summary)
        self.assertEqual([], audit.disagreements[:5], "path, recomputed, reported")
        self.assertEqual([], list(laws.violations(self.results)))
        return audit

    def outcome(self, family, *arguments, **options):
        self.audit(scenario(*arguments, **options))
        return self.results["outcome"][family]


class Recount(AuditTest):
    @in_both_sizes
    def test_generated_scenarios(self):
        for number in range(count(20, 60)):
            with self.subTest(number):
                self.audit(generated(number))

    @in_both_sizes
    def test_shipped_scenarios_cover_the_tables_of_the_guides(self):
        one_unsold = scenario(market({}, 2, "1s", tasks=[{}, {"reserve": 5}]))
        compared = self.audit(generated(11)).compared | self.audit(one_unsold).compared
        for file in shipped.SCENARIOS:
            name = f"{file.parent.name}/{file.stem}"
            if name in SHIPPED or count(False, re.match(ALSO_IN_FULL, name)):
                with self.subTest(name):
                    compared |= self.audit(file).compared
        for guide in ("consensus", "auctions", "hierarchies", "delivery"):
            section = (PROJECT / f"docs/{guide}.md").read_text().split("\n## Results\n")[1].split("\n## ")[0]
            prefix, *keys = re.findall(r"`([a-z_.\[\]]+)`", section)
            self.assertGreater(len(keys), 5)
            self.assertEqual(set(), {f"{prefix}.{key}" for key in keys} - compared)

    def test_a_wrong_figure_and_a_new_one_are_found(self):
        folder, results, summary = self.run_of(generated(0))
        results["outcome"]["auction"]["kept"] += 1
        audit = Audit(folder, results, summary.replace("  paid ", "  7 bribes · paid 1", 1))
        self.assertEqual({"outcome.auction.kept", "console.auction.paid", "console.auction"},
                         {each[0] for each in audit.disagreements})


def market(task, requests, every, **options):
    return [group("buyer", 1, "auctioneer", auctioneer={"tasks": [task], **options},
                  workload={"requests": requests, "every": every}),
            group("bidder", 4, "bidder", bidder={"members": [{"cost": cost} for cost in (10, 40, 60, 80)]})]


class Welfare(AuditTest):
    def test_an_optimum_that_was_raised_to_the_welfare_is_found(self):
        run = self.run_of(scenario(market({}, 1, "1s", mechanism="first_price")))
        self.assertEqual([], Audit(*run).disagreements)
        with mock.patch("figure_audit.auction.best_assignment", return_value=45_000_000):  # half of the welfare
            self.assertIn("outcome.auction.optimum", [each[0] for each in Audit(*run).disagreements])

    def test_an_optimum_of_0_has_no_share(self):
        self.audit(PROJECT / "scenarios/auction/cancelled_sales.yaml")
        self.assertIn("welfare 0, and its upper bound is 0", self.summary)

    def test_rejected_work_costs_welfare_even_without_operations(self):
        cheat = {"behaviour": "below_specification", "agents": "bidder[0]"}
        outcome = self.outcome("auction", market({}, 1, "1s", mechanism="first_price"), [cheat])
        self.assertEqual((100 - 10 - 40, 1, 1), (outcome["welfare"], outcome["phantoms"], outcome["waste"]["unpaid_executions"]))
        self.assertIn("55.56% of the optimum", self.summary)

    def test_the_bound_does_not_depend_on_the_course_of_the_run(self):
        for faults in ([], [{"link": "loss", "probability": "50%"}], [{"behaviour": "crash", "agents": "buyer", "at": "450ms"}]):
            outcome = self.outcome("auction", market({"operations": "2Gf", "due": "5s"}, 20, "100ms"), faults)
            self.assertEqual((20 * 90, True), (outcome["optimum"], outcome["optimum_is_bound"]))
            # Each bidder can finish at most three tasks of 2 s until the last one is due, at 6.9 s.
            self.assertLessEqual(outcome["welfare"], 3 * (90 + 60 + 40 + 20))
            self.assertAlmostEqual(1 - outcome["welfare"] / (20 * 90), outcome["gap"], places=5)
            self.assertNotIn("optimum", self.summary)

    def test_tasks_that_reach_a_crashed_auctioneer_are_missed(self):
        outcome = self.outcome("auction", market({}, 5, "1s"), [{"behaviour": "crash", "agents": "buyer", "at": "1500ms"}])
        self.assertEqual((2, 3), (outcome["done"], outcome["missed"]))

    def test_the_bound_has_bidders_that_never_start(self):
        for agents, welfare in (("bidder[0]", 2 * 60), ("bidder", 0)):
            crash = {"behaviour": "crash", "agents": agents, "at": "0s"}
            outcome = self.run_of(scenario(market({}, 2, "1s", mechanism="first_price"), [crash]))[1]["outcome"]["auction"]
            self.assertEqual((welfare, 2 * 90), (outcome["welfare"], outcome["optimum"]))

    def test_the_bound_has_all_tasks_of_lots_that_outnumber_the_bidders(self):
        for faults in ([], [{"link": "loss", "probability": "10%"}]):
            self.assertEqual(18 * 90, self.outcome("auction", market({}, 3, "1s", mechanism="vcg", lot=6), faults)["optimum"])


def team(workload, tasks=1, member=None, **owner):
    return [group("member", 5, "hierarchy_member", hierarchy_member={"heartbeat": "500ms", **(member or {})}),
            group("owner", 1, "job_owner", job_owner={"job": {"tasks": tasks, "work": "1Gf"}, **owner}, workload=workload)]


class Hierarchy(AuditTest):
    def test_goodput_is_the_throughput_if_all_deadlines_are_met(self):
        outcome = self.outcome("hierarchy", team({"requests": 20, "every": "1ms"}, deadline="10s"))
        self.assertAlmostEqual(self.results["performance"]["completed_per_s"], outcome["deadlines"]["met_per_s"])
        self.assertEqual(("adaptive", "4"), (outcome["coordination"]["scheduler"], outcome["coordination"]["span"]))

    def test_goodput_leaves_out_the_warm_up(self):
        agents = team({"requests": 60, "every": "125ms"}, deadline="2s", expire=False)
        deadlines = self.outcome("hierarchy", agents, over_time={"every": "1s", "after": "5s"})["deadlines"]
        self.assertGreater(deadlines["met"], 0)
        self.assertEqual(0, deadlines["met_per_s"])

    def test_a_batch_within_the_warm_up_has_no_goodput(self):
        agents = team({"requests": 8, "every": "1ms"}, deadline="10s")
        self.assertNotIn("met_per_s", self.outcome("hierarchy", agents, over_time={"every": "1s", "after": "2s"})["deadlines"])

    def test_a_paused_worker_is_as_busy_as_a_crashed_one(self):
        shares = [self.outcome("hierarchy", team({"requests": 1}, 40), [{"agents": "member[4]", "at": "2500ms", **fault}])
                  ["load_distribution"]["busy_share"] for fault in ({"behaviour": "crash"}, {"behaviour": "pause", "lasts": "20s"})]
        self.assertAlmostEqual(*shares, delta=0.002)

    def test_idle_cores_lower_the_busy_share(self):
        outcome = self.outcome("hierarchy", team({"requests": 1}, 4, {"all_cores": True}), cores=8)
        self.assertAlmostEqual(4 / 32, outcome["load_distribution"]["busy_share"], delta=0.005)

    def test_each_worker_counts_with_the_cores_of_its_own_host(self):
        hosts = "".join(f'<host id="h{at}" speed="1Gf" core="{cores}"/>' for at, cores in enumerate((1, 1, 1, 2, 4, 1)))
        routes = "".join(f'<route src="h{a}" dst="h{b}"><link_ctn id="l"/></route>' for a in range(6) for b in range(a))
        self.write("p.xml", '<?xml version="1.0"?><!DOCTYPE platform SYSTEM "https://simgrid.org/simgrid.dtd">'
                   f'<platform version="4.1"><zone id="z" routing="Full">{hosts}'
                   f'<link id="l" bandwidth="1GBps" latency="100us"/>{routes}</zone></platform>')
        results = self.run_of(scenario(team({"requests": 1}, 4, {"all_cores": True}), platform={"file": "p.xml"}))[1]
        self.assertAlmostEqual(4 / 8, results["outcome"]["hierarchy"]["load_distribution"]["busy_share"], delta=0.005)


class Delivery(AuditTest):
    def test_each_held_message_has_its_own_wait(self):
        for order in ("fifo", "causal"):
            agents = [group("source", 1, order, "traffic", traffic={"to": "sink"}, workload={"requests": 4, "every": "1ms"}),
                      group("sink", 1, order, "traffic")]
            delay = {"link": "slow", "by": "4ms", "senders": "source", "when": {"nth_on_link": 1}}
            waits = self.outcome("delivery", agents, [delay])["held_wait_ns"]  # of 3, 2 and 1 ms
            self.assertEqual((3, 2, 1), (waits["count"], round(waits["mean"] / 1e6, 2), round(waits["variance"] / 1e12, 2)))


if __name__ == "__main__":
    unittest.main()
