"""A stated option wins over a default that would cap it, or the run names that default."""

import json
import unittest

import yaml
from consensus_protocols import PROTOCOLS
from option_scenarios import TWO_KINDS, TWO_ROLES, auction, consensus, hierarchy
from support import CliTest

LARGE_REQUESTS = ["platform.star.bandwidth=10Mbps", "agents.client.workload.payload=100kB"]


class CappedOptions(CliTest):
    def arguments(self, scenario, settings):
        return [self.write("s.yaml", json.dumps(scenario)), *(f"--set={each}" for each in settings)]

    def notes(self, scenario, *settings):
        ran = self.conclave("run", *self.arguments(scenario, [*settings, "stop_at=50ms"]), "--json")
        return "\n".join(json.loads(ran.stdout)["notes"])

    def test_the_default_of_batch_bytes_is_named(self):
        for protocol in PROTOCOLS:
            with self.subTest(protocol):
                scenario = consensus(protocol, options={"entries_per_append" if protocol == "raft" else "batch": 50})
                note, stated = "the default of `batch_bytes`", f"agents.replica.{protocol}.batch_bytes=200kB"
                self.assertIn(note, self.notes(scenario, *LARGE_REQUESTS))
                self.assertNotIn(note, self.notes(scenario) + self.notes(scenario, *LARGE_REQUESTS, stated))

    def test_the_default_of_a_window_is_named(self):
        self.assertIn("the default of `window`", self.notes(consensus(options={"pipeline": 5000})))

    def test_the_default_that_ends_a_large_timeout_step_is_named(self):
        for options, is_named in (({"timeout_step": "20s"}, True), ({"timeout_step": "1s"}, False),
                                  ({"timeout_step": "20s", "timeout_max": "1min"}, False)):
            self.assertEqual(is_named, "1min, the default of `timeout_max`" in self.notes(consensus("tendermint", options=options)))

    def test_the_default_that_ends_a_stated_backoff_is_named(self):
        for protocol in ("hotstuff", "simplex", "tendermint"):
            self.assertIn("1min, the default of `timeout_max`", self.notes(consensus(protocol, options={"backoff": 10})))
            self.assertNotIn("timeout_max", self.notes(consensus(protocol, options={"backoff": 10, "timeout_max": "1min"})))
        model = {"name": "small", "first_token": "1ms", "per_token": "1ms"}
        for caller, is_named in (({"retries": 3}, True), ({"retries": 2}, False), ({"retries": 3, "backoff_cap": "8s"}, False)):
            client = {"calls": {"input_tokens": 1, "output_tokens": 1}, "caller": {"backoff": "4s", **caller}}
            groups = [{"group": "provider", "stack": ["model_provider"], "model_provider": {"models": [model]}},
                      {"group": "user", "stack": ["model_client"], "model_client": client, "workload": {"requests": 1}}]
            self.assertEqual(is_named, "`backoff_cap` allows only 8s" in self.notes({"agents": groups}))

    def test_the_derived_appends_hold_the_stated_entries_in_flight(self):
        scenario = consensus("raft", options={"entries_per_append": 2, "entries_in_flight": 5000})
        self.conclave("run", *self.arguments(scenario, []), "--out", "run")
        self.assertIn("appends_in_flight: 2500", (self.folder / "run/scenario.yaml").read_text())

    def test_switching_roles_is_named_beside_hysteresis(self):
        scenario = hierarchy(member={**TWO_ROLES, "hysteresis": "90%"}, job=TWO_KINDS)
        self.assertIn("`switch_roles`", self.notes(scenario))
        self.assertNotIn("`switch_roles`", self.notes(scenario, "agents.member.hierarchy_member.switch_roles=false"))

    def test_a_shortest_window_raises_the_default_bid_window(self):
        self.conclave("run", *self.arguments(auction(auctioneer={"shortest_window": "2s"}), []), "--out", "run")
        groups = yaml.safe_load((self.folder / "run/scenario.yaml").read_text())["agents"]
        self.assertEqual(["2s"], [each["auctioneer"]["bid_window"] for each in groups if "auctioneer" in each])


if __name__ == "__main__":
    unittest.main()
