"""`sweep sensitivity` finds the setting that decides a figure, and takes neither noise nor dropped work for a gain."""

import json
import math
import random
import unittest
from xml.etree import ElementTree

from sizes import count, in_both_sizes, only_in_full
from support import OK, USAGE, CliTest

SERVER = """\
import conclave


@conclave.protocol("server", traits=conclave.Traits(serves="calls"))
class Server(conclave.Agent):
    service: conclave.Duration = conclave.option("10ms", "time for each call")
    room: int = conclave.option(1000, "calls that can wait", most=1500)
    noise: float = conclave.option(0.0, "random part of the service time")
    salt: int = conclave.option(8, "random numbers that are discarded")
    stall: conclave.Duration = conclave.option("0s", "further time for each call, in a quarter of the runs")
    careless: bool = conclave.option(False, "halves the time, and breaks an assertion")
    endless: bool = conclave.option(False, "never returns", only_if="salt is 1")

    def on_start(self):
        self.waiting = []
        for _ in range(self.salt):
            self.random.random()
        if self.stall and self.random.random() < 0.25:
            self.service += self.stall
        while self.endless:
            pass

    def on_request(self, number, payload_bytes):
        self.emit(conclave.WorkUnitStarted(kind="calls", number=number, request=number))
        if len(self.waiting) >= self.room:
            return self.emit(conclave.WorkUnitEnded(kind="calls", number=number, failed=True))
        self.waiting.append(number)
        if len(self.waiting) == 1:
            self.begin()

    def begin(self):
        self.set_timer("done", self.service * (1 + self.noise * self.random.random()) / (1 + self.careless))

    def on_timer(self, key):
        number = self.waiting.pop(0)
        self.emit(conclave.WorkUnitEnded(kind="calls", number=number))
        if self.waiting:
            self.begin()
        assert not (self.careless and number == 10)
"""


def group(name, *stack, **keys):
    return {"group": name, "stack": list(stack), **keys}


def served(rate="20/s", **options):
    return {"python": ["server.py"], "stop_at": "1min",
            "agents": [group("node", "server", server=options, workload={"requests": 20, "rate": rate})]}


def planted(family, draw):
    """A scenario with one option that is far too tight, and that option's path."""
    load = {"requests": draw.randint(15, 25), "rate": f"{draw.randint(500, 900)}/s", "arrivals": "poisson", "start": "2s"}
    if family == 0:
        return "client.consensus_client.outstanding", {"agents": [
            group("replica", draw.choice(["pbft", "raft", "hotstuff"]), count=4),
            group("client", "consensus_client", consensus_client={"outstanding": 1, "closed_loop": False}, workload=load)]}
    if family == 1:
        market = {"bid_window": f"{draw.randint(2, 5)}s", "tasks": [{"operations": "100Mf"}]}
        return "seller.auctioneer.bid_window", {"faults": [{"behaviour": "crash", "agents": "bidder[0]", "at": "0s"}], "agents": [
            group("seller", "auctioneer", auctioneer=market, workload={"requests": 1}), group("bidder", "bidder", count=4)]}
    if family == 2:
        return "member.hierarchy_member.job_limit", {"agents": [
            group("member", "hierarchy_member", count=6, hierarchy_member={"job_limit": 1}),
            group("owner", "job_owner", job_owner={"job": {"tasks": 1, "layers": 1, "work": "1Mf"}}, workload=load)]}
    if family == 3:
        return "peer.exactly_once.window", {"agents": [
            group("peer", "exactly_once", "traffic", count=2, exactly_once={"window": 1}, workload=load)]}
    return "node.server.service", served(service=f"{draw.randint(30, 90)}ms", noise=0.5)


class Sensitivity(CliTest):
    def command(self, scenario, *flags, code=OK):
        self.write("server.py", SERVER)
        self.write("a.yaml", json.dumps({"platform": {"star": {"latency": "10ms"}}, **scenario}))
        return self.expect(code, self.conclave("sweep", "sensitivity", "a.yaml", "--jobs", 1, *flags))

    def ranking(self, scenario, *flags):
        return json.loads(self.command(scenario, "--json", *flags).stdout)

    def setting(self, scenario, name, *flags):
        setting, = self.ranking(scenario, "--path", name, *flags)["settings"]
        return setting

    @in_both_sizes
    def test_a_planted_bottleneck_is_first_among_the_options(self):
        for seed in count([3], range(20)):
            path, scenario = planted(seed % 5, random.Random(seed))
            stacks = [f"--path={each['group']}.{name}" for each in scenario["agents"] for name in each["stack"]]
            # `job_limit` refuses jobs instead of queueing them, so it limits the throughput and not the latency.
            figure = ["--figure=throughput"] if path.endswith("job_limit") else []
            with self.subTest(seed):
                first = self.ranking(scenario, "--seed", seed, "--seeds", 2, *stacks, *figure)["settings"][0]
                self.assertEqual((f"agents.{path}", "better", "stated"), (first["path"], first["effect"], first["origin"]))

    @in_both_sizes
    def test_other_random_numbers_are_no_effect(self):
        effects = [self.setting(served(noise=8.0), "salt", "--seed", 100 * seed)["effect"] for seed in range(count(1, 20))]
        self.assertIn("unconfirmed", effects)
        self.assertLessEqual(effects.count("better") + effects.count("worse"), count(0, 1))

    @only_in_full
    def test_other_random_numbers_are_no_rare_effect(self):
        effects = [self.setting(served(stall="30ms"), "salt", "--seed", 100 * seed)["effect"] for seed in range(20)]
        self.assertLessEqual(effects.count("better") + effects.count("worse"), 1)

    @in_both_sizes
    def test_a_timer_that_few_seeds_use_is_ranked(self):
        failover = {"platform": {"star": {"latency": "1ms"}}, "faults": [
            {"behaviour": "crash", "agents": "replica", "count": 1, "at": "100ms"}], "agents": [
            group("replica", "pbft", count=4, pbft={"view_timeout": "2s"}),
            group("client", "consensus_client", workload={"requests": 2, "every": "200ms"})]}
        for seed in count([101], [1, 101, 201, 301]):  # the seeds 101 to 103 spare the leader
            printed = self.command(failover, "--path", "view_timeout", "--seed", seed).stdout
            self.assertRegex(printed, r"can improve it\n.*view_timeout.*\n +500ms: .*%; affects \d+ of \d+ seeds")

    def test_completion_is_ranked_by_the_failed_work_and_faults_are_varied(self):
        lossy = {"faults": [{"link": "loss", "probability": "0.5%", "from": "1ms"}], "agents": [
            group("peer", "traffic", count=2, workload={"requests": 1000, "every": "1ms"})]}
        ranking = self.ranking(lossy, "--figure", "completed", "--path", "faults", "--seeds", 2)
        loss, = ranking["settings"]
        self.assertEqual(("faults[0].probability", "better"), (loss["path"], loss["effect"]))
        self.assertAlmostEqual(-0.75, loss["changes"][0]["failed_work_change"], delta=0.15)  # of about 100 losses
        self.assertIn("faults[0].from", [each["path"] for each in ranking["not_varied"]])

    def test_more_bidders_lower_the_figure_that_is_printed_as_payments(self):
        market = {"agents": [group("buyer", "auctioneer", workload={"requests": 3}), group("seller", "bidder", count=4)]}
        printed = self.command(market, "--figure", "payments", "--path", "seller.count").stdout
        self.assertRegex(printed, r"payments: .*\n.*can improve it\n  agents.seller.count = 4")

    def test_a_list_is_shown_by_its_factor(self):
        regions = {**planted(3, random.Random(1))[1], "platform": {"regions": {
            "names": ["a", "b"], "round_trips": [["1ms", "150ms"], ["150ms", "1ms"]]}}}
        printed = self.command(regions, "--figure", "throughput", "--path", "round_trips", "--seeds", 1).stdout
        self.assertRegex(printed, r"÷ 4: [\d.]+/s .* × 4: ")

    def test_the_changes_of_a_queue_follow_the_formula_for_m_d_1(self):
        def latency_ms(rate, service_ms):
            load = rate * service_ms / 1000
            return service_ms * (1 + load / (2 * (1 - load)))
        queue = {"platform": {"star": {"latency": "1us"}}, "agents": [
            group("source", "traffic", traffic={"to": "sink"}, workload={"requests": 3000, "rate": "25/s", "arrivals": "poisson"}),
            group("sink", "traffic", handling="10ms")]}
        ranking = self.ranking(queue, "--path", "rate", "--path", "handling", "--factor", 2)
        found = {change["value"]: change["figure"] / 1e6 for setting in ranking["settings"] for change in setting["changes"]}
        expected = {"5ms": (25, 5), "20ms": (25, 20), "12.5/s": (12.5, 10), "50/s": (50, 10)}
        self.assertEqual(list(expected), list(found))
        for value, queue in expected.items():  # at the load 0.5, the standard error of 45,000 arrivals is 0.6%
            self.assertAlmostEqual(1, found[value] / latency_ms(*queue), delta=0.02, msg=value)

    def test_dropped_work_and_a_failed_check_are_no_gain(self):
        ranking = self.ranking(served(rate="1000/s", room=20), "--path", "room", "--path", "careless", "--seeds", 1)
        changes = {change["value"]: change for setting in ranking["settings"] for change in setting["changes"]}
        for value, mark in (("5", "completes less"), ("true", "fails no_exceptions")):
            self.assertLess(changes[value]["figure"], ranking["figure"])
            self.assertIn(mark, changes[value]["marks"])
        self.assertEqual(["marked", "marked"], [setting["effect"] for setting in ranking["settings"]])

    def test_a_wait_that_is_no_longer_counted_is_no_gain(self):
        ranking = self.ranking(planted(0, random.Random(1))[1], "--path", "closed_loop", "--seeds", 1)
        self.assertEqual(([], "redefines the latency"), (ranking["settings"], ranking["not_varied"][0]["skipped"]))

    def test_a_cost_stands_beside_the_change_that_has_it(self):
        printed = self.command(planted(3, random.Random(1))[1], "--path", "rate", "--seeds", 1, "--factor", 100).stdout
        self.assertRegex(printed, r"\(-\d+%\) at the cost of throughput")

    @only_in_full
    def test_an_endless_change_does_not_fail_the_command(self):
        self.assertEqual(["timed out"], self.setting(served(salt=1), "endless", "--seeds", 1)["changes"][0]["marks"])

    def test_settings_follow_their_declarations(self):
        ranking = self.ranking(served(), "--path", "server", "--seeds", 1)
        settings = {each["path"].split(".")[-1]: each for each in ranking["settings"] + ranking["not_varied"]}
        self.assertNotIn("endless", settings)
        self.assertEqual(("0", "default"), (settings["noise"]["skipped"], settings["noise"]["origin"]))
        self.assertEqual(["250", "1500"], [change["value"] for change in settings["room"]["changes"]])
        distant = {**planted(3, random.Random(1))[1], "platform": {"star": {"latency": "200ms"}}}
        self.assertEqual("derived", self.setting(distant, "timeout", "--seeds", 1)["origin"])

    def test_it_is_an_ordinary_sweep_with_a_tornado_chart(self):
        scenario, flags, sweep = served(), ("--path", "service", "--seeds", 1), "results/a_sensitivity.yaml"
        self.assertIn("2 changes: 3 runs, and at most 15 more", self.command(scenario, *flags, "--plan").stdout)
        self.assertIn("no change was confirmed", self.expect(OK, self.conclave("sweep", "run", sweep)).stdout)
        export = ("sweep", "export", sweep, "--times", "--format", "jsonl")
        before = self.expect(OK, self.conclave(*export)).stdout
        printed = self.command(scenario, *flags).stdout
        self.assertIn("2.5ms: 2.500 ms (-75%) · 40ms: 40 ms (+300%)", printed)
        self.assertIn("No combinations", printed)
        after = self.expect(OK, self.conclave(*export)).stdout
        self.assertEqual((18, before), (after.count("\n"), after[:len(before)]))
        self.expect(OK, self.conclave("report", sweep, "-o", "a.svg"))
        _, lower, higher = (float(bar.get("width")) for bar in ElementTree.parse(self.folder / "a.svg").iterfind(".//{*}rect"))
        self.assertTrue(lower > 0 and math.isclose(lower, higher))

    def test_a_scenario_without_a_workload_is_ranked_by_its_own_latency(self):
        self.expect(OK, self.conclave("new", "scenario", "membership"))
        ranked = self.conclave("sweep", "sensitivity", "membership.yaml", "--path", "platform", "--seeds", 1, "--jobs", 1)
        self.assertIn("mean latency of detections: ", self.expect(OK, ranked).stdout)

    def test_bad_flags_lose_nothing(self):
        for flags, message in ((("--factor", 1), "above 1"), (("--figure", "latncy"), "latency"),
                               (("--path", "agents.node.server.servce"), "server.service"), (("-o", "server.py"), "did not write")):
            self.assertIn(message, self.command(served(), *flags, code=USAGE).stderr)
        self.assertEqual(SERVER, (self.folder / "server.py").read_text())


if __name__ == "__main__":
    unittest.main()
