"""Timers of the consensus protocols that are not set follow the deployment; those that are set stay."""

import json
import re
import unittest

from consensus_protocols import PROTOCOLS, for_each
from consensus_support import COSTS, NANOSECONDS, ConsensusTest, scenario
from sizes import in_both_sizes, sample
from support import PROJECT, USAGE

DEFAULTS = for_each(PROTOCOLS,
                    pbft={"view_timeout": 2, "resend": 0.5},
                    hotstuff={"timeout": 1, "timeout_max": 60},
                    tendermint={"timeout": 1, "timeout_step": 0.5, "timeout_max": 60, "gossip": 0.5},
                    simplex={"timeout": 1, "timeout_max": 60},
                    mysticeti={"timeout": 1, "resend": 0.25},
                    raft={"election_timeout": 0.15, "election_spread": 0.15, "heartbeat": 0.05})
RETRANSMISSIONS = {"status", "view_change", "hotstuff_new_view", "hotstuff_fetch", "hotstuff_status", "tendermint_status",
                   "simplex_status", "simplex_nullify", "simplex_fetch", "mysticeti_fetch", "mysticeti_status"}
FEW = {"requests": 3, "every": "100ms"}


def option_warnings(result):
    """Leaves out the warnings about incomplete work and a short run."""
    starts = ("only ", "none of ", "derived timers ", "`client`: requests after `stop_at` are not offered")
    return [warning for warning in result["warnings"] if not warning.startswith(starts)]


class Derived(ConsensusTest):
    def test_defaults_stay_on_a_lan(self):
        for protocol, defaults in DEFAULTS.items():
            with self.subTest(protocol):
                result = self.complete(scenario(protocol, 16, FEW, crypto=COSTS, stop_at="5s"))
                self.assertEqual(defaults, {option: self.recorded(option) for option in defaults})
                self.assertEqual(0.038 if protocol == "raft" else 1, self.recorded("retry"))  # a quarter of 150 ms
                self.assertEqual([], result["warnings"])

    @in_both_sizes
    def test_no_timer_expires_without_a_fault(self):
        deployments = {"far": ({"latency": "1s"}, "100B", COSTS),
                       "narrow": ({"bandwidth": "1Mbps"}, "50kB", COSTS),
                       "slow signatures": ({}, "100B", {**COSTS, "verify": "100ms"})}
        for number, protocol in enumerate(DEFAULTS):
            for name, (star, payload, crypto) in sample(deployments.items(), 3, number):
                with self.subTest(protocol, deployment=name):
                    workload = {"requests": 3, "every": "30s", "payload": payload, "start": "100s"}
                    result = self.complete(scenario(protocol, 10, workload, star=star, crypto=crypto, stop_at="300s"))
                    self.assertEqual(set(), RETRANSMISSIONS & set(result["sent"]))
                    self.assertEqual([], result["warnings"])
                    # Raft's first request goes to rank 0, which forwards it. Its answer precedes the next request.
                    self.assertLessEqual(result["sent"]["request"], {"pbft": 3, "raft": 4}.get(protocol, 30))

    def test_the_recorded_scenario_reproduces_the_run(self):
        for protocol in DEFAULTS:
            with self.subTest(protocol):
                crash = {"behaviour": "crash", "agents": "replica[0]", "at": "1s"}
                first = self.complete(scenario(protocol, 7, FEW, star={"latency": "300ms"}, faults=[crash]))
                self.assertEqual(first["fingerprint"], self.run_json(self.out / "scenario.yaml", "--no-trace")["fingerprint"])

    def test_a_thousand_raft_replicas_across_regions_elect_a_leader_in_a_few_terms(self):
        world = {"file": str(PROJECT / "platforms/wan_21_regions.xml")}
        result = self.complete(scenario("raft", 1000, {"requests": 2}, platform=world, stop_at="10s"))
        self.assertLessEqual(result["consensus"]["highest_view"], 5)

    def test_the_election_spread_grows_with_a_derived_election_timeout(self):
        """With one session, the first election has the same timers as later ones."""
        workload = {"requests": 2, "every": "40s", "payload": "500kB"}
        for seed in range(1, 6):
            with self.subTest(seed=seed):
                result = self.complete(scenario("raft", 4, workload, star={"latency": "50ms", "bandwidth": "2Mbps"}, seed=seed,
                                                client={"outstanding": 1}, stop_at="200s"))
                self.assertEqual(1, result["consensus"]["highest_view"])
                self.assertGreaterEqual(self.recorded("election_spread"), self.recorded("election_timeout"))


class Given(ConsensusTest):
    def test_the_default_limit_does_not_shorten_a_timeout(self):
        for protocol, leader in (("hotstuff", 0), ("tendermint", 1)):
            with self.subTest(protocol):
                content = scenario(protocol, 4, {"requests": 1}, options={"timeout": "100s"}, stop_at="400s",
                                   faults=[{"behaviour": "silent", "agents": f"replica[{leader}]"}])
                self.complete(content)
                early = self.stall({**content, "stop_at": "99s" if protocol == "hotstuff" else "199s", "checks": []})
                self.assertEqual(0, early["consensus"]["requests_completed"])

    def test_an_unset_timer_fits_the_one_that_is_set(self):
        for protocol, options in (("raft", {"heartbeat": "1s"}), ("raft", {"election_timeout": "30ms"}),
                                  ("pbft", {"batch_delay": "3s"})):
            with self.subTest(options=options):
                self.assertLessEqual(self.complete(scenario(protocol, 4, FEW, options=options))["consensus"]["highest_view"], 1)

    def test_two_set_timers_that_conflict_are_rejected(self):
        content = scenario("raft", 3, FEW, options={"heartbeat": "1s", "election_timeout": "1s"})
        self.expect(USAGE, self.conclave("run", self.write("s.yaml", json.dumps(content))))

    def test_a_timer_that_cannot_work_is_kept_and_named(self):
        for protocol, option, others in (("pbft", "view_timeout", {}), ("hotstuff", "timeout", {}),
                                         ("tendermint", "timeout", {"timeout_step": "0s"}), ("raft", "election_spread", {}),
                                         ("raft", "election_timeout", {"election_spread": "2s"})):
            with self.subTest(protocol, option=option):
                content = scenario(protocol, 4, FEW, options={option: "60ms", **others}, star={"latency": "300ms"}, stop_at="1s",
                                   checks=[])
                warnings = option_warnings(self.stall(content))
                self.assertEqual(0.06, self.recorded(option))
                self.assertEqual(1, len(warnings), warnings)
                self.assertIn(f"{protocol}.{option}", warnings[0])

    @in_both_sizes
    def test_the_value_that_a_warning_names_completes_the_work(self):
        timers = (("pbft", "view_timeout", {}), ("hotstuff", "timeout", {}), ("hotstuff", "timeout_max", {}),
                  ("tendermint", "timeout", {"timeout_step": "0s"}), ("tendermint", "timeout_max", {}),
                  ("raft", "election_timeout", {}), ("raft", "election_spread", {}), ("raft", "heartbeat", {}))
        deployments = ((7, 1, "1kB", {"latency": "150ms", "bandwidth": "2Mbps"}), (4, 1, "100B", {"latency": "500ms"}),
                       (10, 8, "10kB", {"latency": "20ms", "bandwidth": "5Mbps"}))
        for protocol, option, others in timers:
            for n, clients, payload, star in sample(deployments, 3):
                if option == "heartbeat" and "bandwidth" not in star:
                    continue  # heartbeats cost too little here

                def content(value, **sections):
                    return scenario(protocol, n, {"requests": 5, "every": "3s", "payload": payload}, clients=clients, star=star,
                                    options={option: value, **others}, **sections)

                with self.subTest(protocol, option=option, n=n):
                    warnings = option_warnings(self.stall(content("100us", stop_at="1ms", checks=[])))
                    # This limit is too short both for a proposal and for the derived `timeout_precommit`.
                    self.assertEqual(2 if (protocol, option) == ("tendermint", "timeout_max") else 1, len(warnings), warnings)
                    named = [re.search(r"needs at least ([0-9.]+)([a-z]+)", warning).groups() for warning in warnings]
                    needed = "".join(max(named, key=lambda value: float(value[0]) * NANOSECONDS[value[1]]))
                    self.assertEqual([], self.complete(content(needed))["warnings"])

    def test_an_election_timeout_below_the_round_trip_is_named_whatever_the_spread(self):
        content = scenario("raft", 7, FEW, options={"election_timeout": "150ms"}, star={"latency": "150ms"}, stop_at="1s",
                           checks=[])
        warning, = option_warnings(self.stall(content))
        self.assertIn("raft.election_timeout` is 150ms, but it needs at least 610ms", warning)


if __name__ == "__main__":
    unittest.main()
