"""The generator covers every component, sets no timer, and its judge can fail.

CONCLAVE=build/conclave python3 tests/campaigns/envelope/generator_test.py
"""

import dataclasses
import itertools
import json
import os
import pathlib
import re
import subprocess
import tempfile
import unittest

import families
import judge
import totals
from draft import Case, microseconds
from networks import NETWORKS
from program import Program

PROGRAM = Program(pathlib.Path(os.environ["CONCLAVE"]).resolve())
CASES = [families.generate(family, seed) for family in families.FAMILIES for seed in range(1, 201)]
FEATURES = frozenset().union(*(case.features for case in CASES))


def fault_free_pbft() -> Case:
    return next(case for case in CASES if case.name.startswith("consensus:") and {"pbft", "lan"} <= case.features
                and not case.scenario["faults"] and not case.scenario["outages"])


class GeneratorTest(unittest.TestCase):
    def test_every_protocol_layer_and_mechanism_is_generated_or_excluded(self) -> None:
        listing = json.loads(subprocess.run([PROGRAM.path, "list", "--json"], capture_output=True, check=True).stdout)
        names = {entry["name"] for entry in listing if entry["kind"] in ("protocol", "layer", "mechanism")}
        self.assertEqual(names - FEATURES, set(families.EXCLUDED), "add it to a file in tests/campaigns/envelope/families/")

    def test_every_consensus_protocol_is_put_under_load(self) -> None:
        listing = json.loads(subprocess.check_output([PROGRAM.path, "explain", "consensus", "--json"]))
        protocols = {entry["name"] for entry in listing if entry["kind"] == "protocol" and "quorum" in entry["traits"]}
        self.assertEqual(protocols, set(families.load.INPUTS))

    def test_every_network_and_kind_of_fault_is_generated(self) -> None:
        wanted = {"loss", "burst_loss", "jitter", "reorder", "duplicate", "partition", "outage", "pause", "crash",
                  "process_kill", "power_failure", "disk_stall", "clock",
                  "crash_recover", "lost state", "byzantine", "long fault", *(network.name for network in NETWORKS)}
        self.assertEqual(wanted - FEATURES, set())
        self.assertTrue(any(len(case.scenario["faults"]) >= 4 for case in CASES))

    def test_every_kind_of_load_is_generated(self) -> None:
        wanted = {"poisson", "random phase", "bursts", "on and off", "random sizes", "80% load", "fan-in",
                  "busy link", "busy processor", "busy disk", "busy receiver", "busy workers"}
        self.assertEqual(wanted - FEATURES, set())
        self.assertTrue(any({"gossip_peer", "80% load"} <= case.features for case in CASES))

    def test_every_kind_of_auctioned_task_is_generated(self) -> None:
        for family, more in (("auction", {"due", "busy_wait", "shared hosts"}), ("pipeline", {"shared hosts"}),
                             ("bundles", {"bundle stream", "reallocation", "bundle overlay", "crash"})):
            features = frozenset().union(*(case.features for case in CASES if case.name.startswith(f"{family}:")))
            self.assertEqual({"long tasks", "heavy-tailed tasks", "uneven hosts", *more} - features, set(), family)

    def test_the_bottleneck_reaches_its_load(self) -> None:
        """On a LAN, because over longer distances requests share the votes of a batch."""
        for protocol, bottleneck, use in (("raft", "busy link", "sending"), ("pbft", "busy processor", "handling"),
                                          ("traffic", "busy receiver", "handling"), ("traffic", "busy link", "receiving")):
            cases = (families.generate("load", seed) for seed in itertools.count(1))
            case = next(case for case in cases if {protocol, bottleneck, "80% load", "random phase", "lan"} <= case.features
                        and not case.scenario["faults"])
            report = judge.run(PROGRAM, case).report
            period = report["metrics"]["period"]
            busy = max(host[use] for host in report["metrics"]["hosts"]) * (period["until_ns"] - period["from_ns"]) / 1e9
            length = next(microseconds(group["workload"]["duration"]) for group in case.scenario["agents"] if "workload" in group)
            self.assertAlmostEqual(0.8, busy / length * 1e6, delta=0.1, msg=case.name)

    def test_no_scenario_sets_a_timer(self) -> None:
        for case in CASES:
            for group in case.scenario["agents"]:
                # The durations of `gossip_peer` are its workload, and those of `model_provider` describe a service.
                options = json.dumps([group.get(component) for component in group["stack"]
                                      if component not in ("gossip_peer", "model_provider")])
                options = re.sub(r'"tick": "\w+"', "", options)  # it selects etcd's timers, whose lengths are still derived
                options = re.sub(r'"caller": \{"timeout": "\w+"', "", options)  # a setting of the client library, never derived
                options = re.sub(r'"(due|deadline|earliest|busy_wait)": "\w+"', "", options)  # requirements of the work
                self.assertIsNone(re.search(r'"[0-9.]+ ?(ns|us|ms|s|min|h)"', options), case.name)

    def test_a_name_reproduces_its_scenario(self) -> None:
        first, again, other = (families.generate("pipeline", seed).scenario for seed in (5, 5, 6))
        self.assertEqual(first, again)
        self.assertNotEqual(first["agents"], other["agents"])

    def test_missing_work_fails_although_all_checks_pass(self) -> None:
        case = fault_free_pbft()
        self.assertEqual(judge.run(PROGRAM, case).problems, [])
        result = judge.run(PROGRAM, dataclasses.replace(case, scenario={**case.scenario, "stop_at": "100ms"}))
        self.assertRegex(" ".join(result.problems), r"^\d+ of \d+ requests completed$")

    def test_excess_traffic_fails(self) -> None:
        case = fault_free_pbft()
        result = judge.run(PROGRAM, dataclasses.replace(case, bytes_limit=case.bytes_limit / 50))
        self.assertRegex(" ".join(result.problems), "^traffic: ")

    def test_every_kind_of_job_is_generated(self) -> None:
        features = frozenset().union(*(case.features for case in CASES if case.name.startswith("jobs:")))
        wanted = {"two speeds", "many speeds", "several cores", "heavy tail", "wrong estimates", "stream", "priorities",
                  "specialists", "able root", "enforce_deadlines", "created tasks", "root crash", "auctioned"}
        self.assertEqual(wanted - features, set())

    def test_a_job_on_hosts_that_are_slower_than_the_bound_assumes_fails(self) -> None:
        cases = (families.generate("jobs", seed) for seed in itertools.count(1))
        case = next(case for case in cases if {"lan", "even hosts", "bag"} <= case.features
                    and not {"stream", "heavy tail", "wrong estimates", "jitter", "crash"} & case.features)
        self.assertEqual([], judge.run(PROGRAM, case).problems)
        slower = {name: text.replace('speed="1000Mf"', 'speed="250Mf"') for name, text in case.files.items()}
        longer = {**case.scenario, "stop_at": "200s", "checks": ["tree"]}
        result = judge.run(PROGRAM, dataclasses.replace(case, files=slower, scenario=longer))
        self.assertRegex(result.problems[0], "^a job took .* limit")

    def test_another_program_must_give_the_same_results(self) -> None:
        case = fault_free_pbft()
        self.assertEqual([], judge.run(Program(PROGRAM.path, against=PROGRAM.path), case).problems)
        with tempfile.TemporaryDirectory() as folder:
            other = pathlib.Path(folder, "conclave")
            for filter_, difference in (('.fingerprint = "0"', '`fingerprint` is "\\w+" instead of "0"'),
                                        (".checks[0].judged = -1", r"`checks\[0\].judged` is .* instead of -1")):
                other.write_text(f"#!/bin/sh\n'{PROGRAM.path}' \"$@\" | jq '{filter_}'\n")
                other.chmod(0o755)
                self.assertRegex(judge.run(Program(PROGRAM.path, against=other), case).problems[0], difference)

    def test_a_growth_of_25_percent_fails(self) -> None:
        def differences(measured: int) -> list[str]:
            return list(totals.differences({"gossip": {"bytes, sum": 100}}, {"gossip": {"bytes, sum": measured}}))
        self.assertEqual([], differences(124))
        self.assertRegex(differences(125)[0], "gossip: bytes, sum is 125, which is 1.25 times")
        self.assertRegex(differences(79)[0], "0.79 times")

    def test_every_membership_case_bounds_false_deaths(self) -> None:
        for case in CASES:
            if case.name.startswith("membership:"):
                n = case.scenario["agents"][0]["count"]
                result = {"series": [{"down": 1, "listed_dead": 1}], "live_listed_dead_at_end": 0, "false_deaths": 7 * n + 20}
                self.assertRegex(" ".join(case.oracle({"membership": result})), "false deaths, limit", case.name)

    def test_gossip_during_a_partition_must_reach_a_share(self) -> None:
        case = next(case for case in CASES if case.name.startswith("gossip:") and "heal_at" in case.scenario
                    and "k_out" in case.features and "3000000us" not in json.dumps(case.scenario["agents"][0]))
        result = judge.run(PROGRAM, case)
        self.assertEqual([], result.problems)
        for message in result.report["outcome"]["gossip"]["by_message"][:-1]:
            message["reached"] //= 4
        self.assertRegex(" ".join(case.oracle(result.report["outcome"])), "receipts on the origin's side")


if __name__ == "__main__":
    unittest.main()
