"""What a scenario can leave out: assumed values, the end of the run, the checks, and the keys that choose a model."""

import json
import os
import sys
import unittest

from support import CHECK_FAILED, OK, USAGE, CliTest

os.environ["CONCLAVE_PYTHON"] = sys.executable

REGIONS = {"names": ["east", "west"], "round_trips": [["1ms", "20ms"], ["20ms", "1ms"]]}

ORDERS = """\
import conclave

@conclave.event
class Sold:
    number: int

@conclave.checker("in_stock", traits=conclave.Traits(checks="safety"))
class InStock(conclave.Checker):
    @conclave.on(Sold)
    def sold(self, agent, event):
        self.require(event.number <= 2, "sold out")

@conclave.protocol("shop", traits=conclave.Traits(%s))
class Shop(conclave.Agent):
    counts: bool = conclave.option(True, "whether it promises to have stock")
    endless: bool = conclave.option(False, "whether each order causes another")
    wait: conclave.Duration = conclave.option(1.0, "the time of an order")

    def on_request(self, number, payload_bytes):
        self.emit(Sold(number))
        self.begin(number, number)

    def begin(self, number, request):
        self.emit(conclave.WorkUnitStarted(kind="orders", number=number, request=request))
        self.set_timer(number, self.wait)

    def on_timer(self, key):
        self.emit(conclave.WorkUnitEnded(kind="orders", number=key))
        if self.endless:
            self.begin(key + 100, 0)
"""
DECLARED = 'serves="orders", promises=["in_stock if counts is true"], timers=["wait"]'


def group(name, stack, **keys):
    return {"group": name, "stack": stack.split(), **keys}


def consensus(protocol="raft", workload=None, **keys):
    client = group("client", "consensus_client", workload=workload or {"requests": 4, "every": "500ms"})
    return {"agents": [group("node", protocol, count=4), client], **keys}


def hierarchy(work="100Mf", **options):
    owner = group("owner", "job_owner", workload={"requests": 1}, job_owner={"job": {"tasks": 2, "work": work}})
    return {"agents": [group("staff", "hierarchy_member", count=4, hierarchy_member=options), owner]}


def auction(**options):
    buyer = group("buyer", "auctioneer", workload={"requests": 2}, auctioneer=options)
    return {"agents": [group("seller", "bidder", count=3), buyer]}


def shop(requests=2, **options):
    return {"python": ["shop.py"], "agents": [group("shop", "shop", workload={"requests": requests}, shop=options)]}


def crash(agents, at):
    return {"behaviour": "crash", "agents": agents, "at": at}


def states(report):
    return {check["name"]: (check["verdict"], check["state"]) for check in report["checks"]}


def advice(report):
    return {each["kind"]: each["values"] for each in report["advisories"]}


class ShortScenario(CliTest):
    def file(self, scenario):
        return self.write("s.yaml", json.dumps(scenario))

    def simulate(self, scenario, *arguments, code=OK):
        return self.run_json(self.file(scenario), "--no-trace", "--cause-runs=0", "--out", "out", *arguments, code=code)

    def error(self, scenario):
        return self.expect(USAGE, self.conclave("validate", self.file(scenario))).stderr

    def stored(self):
        return (self.folder / "out/scenario.yaml").read_text()

    def seconds(self, scenario, *arguments, code=OK):
        return self.simulate(scenario, *arguments, code=code)["stopped_at_ns"] / 1e9


class AssumedValues(ShortScenario):
    def test_they_equal_the_written_ones(self):
        short = consensus(stop_at="3s", checks=["progress"])
        assumed = advice(self.simulate(short))["assumed_values"]["options"]
        self.assertCountEqual(
            ["seed", "agents.client.count", "platform.star.hosts", "agents.client.consensus_client.replicas"], assumed)
        stored = self.stored()
        short["agents"][1] |= {"count": 1, "consensus_client": {"replicas": "node"}}
        self.assertEqual({}, advice(self.simulate({**short, "seed": 1, "platform": {"star": {"hosts": 5}}})))
        self.assertEqual(stored, self.stored())

    def test_the_summary_names_them(self):
        printed = self.expect(OK, self.conclave("run", self.file(consensus(platform={"cluster": {"racks": 2}})))).stdout
        self.assertIn("\nassumed: `replicas: node`\n", printed)
        self.assertIn("assumed: `replicas: node`; seed 1; 1 agent in `client`; 3 hosts per rack",
                      self.simulate(consensus(platform={"cluster": {"racks": 2}}))["notes"])

    def test_each_family_finds_its_servers(self):
        model, calls = {"name": "m", "first_token": "1s", "per_token": "1ms"}, {"input_tokens": 9, "output_tokens": 9}
        models = {"agents": [group("llm", "model_provider", model_provider={"models": [model]}),
                             group("user", "model_client", workload={"requests": 2}, model_client={"calls": calls})]}
        for scenario, option in ((hierarchy(), "owner.job_owner.members"), (auction(), "buyer.auctioneer.bidders"),
                                 (models, "user.model_client.caller.provider")):
            self.assertIn(f"agents.{option}", advice(self.simulate(scenario, "--strict"))["assumed_values"]["options"])

    def test_no_group_is_chosen_among_two(self):
        scenario = consensus()
        scenario["agents"].append(group("other", "pbft", count=4))
        self.assertIn("there is no group `replica`", self.error(scenario))

    def test_an_endless_workload_lasts_until_stop_at(self):
        endless = consensus(workload={"rate": "10/s"})
        self.assertIn("`stop_at`", self.error(endless))
        self.assertEqual(20, self.simulate({**endless, "stop_at": "2s"})["work"]["requests"]["offered"])


class DerivedEnd(ShortScenario):
    def test_a_run_ends_soon_after_its_work_although_a_fault_lasts(self):
        self.assertLess(self.seconds(consensus(faults=[{"link": "loss", "probability": "1%"}])), 6)
        self.assertAlmostEqual(9, self.seconds(consensus(stop_after_work="7s")), delta=0.01)

    def test_it_gives_the_figures_of_a_longer_run(self):
        derived, fixed = self.simulate(consensus()), self.simulate(consensus(stop_at="30s"))
        for key in ("work", "work_timing", "decisions_fingerprint"):
            self.assertEqual(fixed[key], derived[key])

    def test_the_stored_scenario_and_both_executors_repeat_it(self):
        first = self.simulate(consensus("hotstuff", faults=[crash("node[0]", "1s")]))
        for executor in ("exact", "windowed"):
            again = self.run_json("out/scenario.yaml", "--no-trace", "--out", "again", f"--set=executor={executor}")
            self.assertEqual([], again["advisories"])
            for key in ("fingerprint", "stopped_at_ns", "checks"):
                self.assertEqual(first[key], again[key])

    def test_it_waits_for_a_planned_fault_and_its_detection(self):
        late = consensus(faults=[crash("node[1]", "20s")], expect={"warnings": ["fault_after_work"]})
        self.assertGreater(self.seconds(late, "--strict"), 20)
        swim = {"agents": [group("member", "swim", count=5)]}
        self.assertIn("missing key `stop_at`", self.error(swim))
        report = self.simulate({**swim, "faults": [crash("member[1]", "500s")]}, "--strict")
        self.assertEqual(("pass", "holds"), states(report)["failure_detection"])
        report = self.simulate({**swim, "faults": [{"link": "loss", "from": "5s"}]}, code=CHECK_FAILED)
        self.assertEqual(("fail", "violated"), states(report)["membership_accuracy"])

    def test_it_waits_until_open_work_is_overdue(self):
        halted = consensus(faults=[{"link": "partition", "between": ["node[0..1]", "node[2..3]"], "from": "1200ms"}])
        for scenario, bound in ((halted, 10), ({**halted, "checks": [{"progress": {"within": "40s"}}]}, 40)):
            report = self.simulate(scenario, code=CHECK_FAILED)
            self.assertEqual(("fail", "violated"), states(report)["progress"])
            self.assertAlmostEqual(2 + bound, report["stopped_at_ns"] / 1e9, delta=0.01)

    def test_it_waits_for_long_tasks_whatever_the_checks(self):
        for checks in ({}, {"checks": ["tree"]}):
            self.assertEqual(1, self.simulate({**hierarchy("100Gf"), **checks}, "--strict")["work"]["jobs"]["completed"])

    def test_it_waits_for_the_own_deadline_of_a_checker(self):
        report = self.simulate({**hierarchy("100Gf"), "faults": [crash("staff", "5s")]}, code=CHECK_FAILED)
        self.assertEqual(("fail", "violated"), states(report)["completion"])
        absent = {"behaviour": "no_show", "agents": "seller[0..1]"}
        report = self.simulate({**auction(tasks=[{"within": "1h"}]), "faults": [absent]})
        self.assertEqual(2, report["work"]["auctioned_tasks"]["completed"])

    def test_users_code_must_declare_its_work(self):
        self.write("shop.py", ORDERS % "")
        self.assertIn("missing key `stop_at`: `shop` has a workload, but not the trait `serves`", self.error(shop()))
        self.simulate({**shop(), "stop_at": "5s"})

    def test_it_follows_declared_timers_and_ends_despite_endless_work(self):
        self.write("shop.py", ORDERS % DECLARED)
        self.assertEqual(2, self.simulate(shop(wait="100s"), "--strict")["work"]["orders"]["completed"])
        self.assertLess(self.seconds(shop(endless=True)), 30)


class PromisedChecks(ShortScenario):
    def test_every_built_in_promise_names_a_checker(self):
        components = json.loads(self.conclave("explain", "--all", "--json").stdout)
        checkers = {each["name"] for each in components if each["kind"] == "checker"}
        promised = {name for each in components for clause in each["traits"].get("promises", "").split("; ")
                    for name in clause.split(" if ")[0].split("`")[1::2]}
        self.assertLess({"agreement", "coverage"}, promised)
        self.assertLess(promised, checkers)

    def test_one_without_a_case_is_listed_and_fails_only_if_the_user_adds_it(self):
        self.assertEqual(("pass", "vacuous"), states(self.simulate(hierarchy(), "--strict"))["job_stop"])
        self.assertNotIn("job_stop", self.conclave("run", "s.yaml").stdout)
        self.assertRegex(self.conclave("run", "s.yaml", "--verbose").stdout, "- untested: .*job_stop")
        listed = self.simulate({**hierarchy(), "checks": ["job_stop"], "promised_checks": ["tree"]}, code=CHECK_FAILED)
        self.assertEqual([("fail", "vacuous"), ("pass", "holds")], [states(listed)[name] for name in ("job_stop", "tree")])

    def test_a_run_without_evidence_or_service_does_not_pass(self):
        self.simulate({"agents": [group("node", "pbft", count=4)], "stop_at": "1s"}, code=CHECK_FAILED)
        for at in ("0s", "5s"):
            self.simulate({**auction(), "faults": [crash("seller", at)]}, "--set=agents.buyer.workload.every=10s",
                          code=CHECK_FAILED)
        self.simulate(consensus(faults=[crash("node", "700ms")], stop_at="6s"), code=CHECK_FAILED)

    def test_service_that_a_fault_ends_is_untested_although_failures_are_reported(self):
        for fault in ({"link": "loss", "from": "2500ms"}, crash("buyer", "2500ms")):
            report = self.simulate({**auction(), "faults": [fault]}, "--set=agents.buyer.workload={requests: 8, every: 1s}",
                                   code=CHECK_FAILED)
            self.assertEqual(("fail", "vacuous"), states(report)["auction_progress"])
        self.simulate(consensus(workload={"requests": 20}, faults=[crash("client", "1s")]))
        peers = group("peer", "exactly_once traffic", count=2, workload={"requests": 20})
        silent = {"behaviour": "silent", "agents": "peer", "from": "1s"}
        self.simulate({"agents": [peers], "faults": [silent]}, code=CHECK_FAILED)

    def test_bounds_follow_timers_and_temporary_faults(self):
        self.simulate(consensus("pbft"), "--set=agents.node.pbft.view_timeout=7s")
        self.assertIn("within: 35s", self.stored())
        cut = {"link": "partition", "between": ["node", "client"], "from": "1s", "until": "31s"}
        self.simulate(consensus("pbft", faults=[cut]))
        self.assertIn("within: 110s", self.stored())
        self.simulate({**hierarchy(), "faults": [{"link": "partition", "between": ["staff", "owner"], "until": "70s"}]})

    def test_each_group_is_held_to_its_own_layers(self):
        groups = [group(name, f"{layer} traffic", count=2, workload={"requests": 5})
                  for name, layer in (("once", "exactly_once"), ("often", "at_least_once"))]
        scenario = {"agents": groups, "faults": [{"link": "duplicate"}]}
        self.assertEqual(("pass", "holds"), states(self.simulate(scenario))["no_duplication"])
        self.simulate({**scenario, "checks": ["no_duplication"], "promised_checks": False}, code=CHECK_FAILED)

    def test_python_components_promise_checks(self):
        self.write("shop.py", ORDERS % DECLARED)
        self.assertEqual(("fail", "violated"), states(self.simulate(shop(3), code=CHECK_FAILED))["in_stock"])
        self.assertNotIn("in_stock", states(self.simulate(shop(3, counts=False))))
        self.write("shop.py", ORDERS % DECLARED.replace("in_stock", "in_stok"))
        self.assertRegex(self.error(shop()), "(?s)`shop` promises the unknown checker `in_stok`.*`in_stock`")

    def test_a_search_and_shrinking_take_a_short_scenario(self):
        self.expect(OK, self.conclave("explore", self.file(consensus("pbft")), "--schedules", 10, "--jobs", 1))
        failing = self.file(consensus("pbft", faults=[crash("node[0..1]", "1s"), {"link": "duplicate"}]))
        self.conclave("shrink", failing, "--out", "small.yaml", "--jobs", 1)
        self.assertNotIn("duplicate", (self.folder / "small.yaml").read_text())
        self.run_json("small.yaml", "--cause-runs=0", code=CHECK_FAILED)


class StatedDefaults(ShortScenario):
    def check_equal(self, scenario, *keys, code=OK):
        short = self.simulate(scenario, code=code)
        stored = self.stored()
        stated = self.simulate(scenario, *(f"--set={each}" for each in ("promised_checks=true", *keys)), code=code)
        self.assertEqual(stored, self.stored())
        for key in ("fingerprint", "checks", "work", "outcome", "warnings"):
            self.assertEqual(short[key], stated[key])

    def test_consensus_is_spread_over_regions_and_has_an_open_loop(self):
        self.check_equal(consensus(platform={"regions": REGIONS}), "placement=spread", "platform.regions.hosts=3",
                         "agents.client.workload.arrivals=periodic")

    def test_a_hierarchy_switches_roles(self):
        self.check_equal(hierarchy(), "agents.staff.hierarchy_member.switch_roles=true")

    def test_an_application_must_end_and_leave_real_files_alone(self):
        self.write("idle.py", "import time\ntime.sleep(100)\n")
        scenario = {"agents": [group("app", "python_application", python_application={"run": "idle.py"})]}
        self.assertIn("missing key `stop_at`", self.error(scenario))
        options = "{run: idle.py, expected_final_state: exited_or_listening, outside_changes: refuse}"
        self.check_equal({**scenario, "stop_at": "1s"}, f"agents.app.python_application={options}", code=CHECK_FAILED)


if __name__ == "__main__":
    unittest.main()
