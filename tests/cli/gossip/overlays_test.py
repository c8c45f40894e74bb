"""Overlay graphs in scenarios: seeds, groups, files, errors and results."""

import csv
import json
import unittest

from support import CHECK_FAILED, OK, PROJECT, USAGE, CliTest

PEERS = """\
seed: 1
platform: {{ star: {{ hosts: 4 }} }}
agents:
  - group: peer
    count: {count}
    stack: [flood, gossip_peer]
    gossip_peer: {{ messages: 1 }}
    overlay: {overlay}
{more}stop_at: 5s
"""
RELAYS = "  - {{ group: relay, count: 3, stack: [flood, gossip_peer], overlay: {{ join: {} }} }}\n"


class Overlays(CliTest):
    def scenario(self, overlay, count=60, more=""):
        return self.write("s.yaml", PEERS.format(overlay=overlay, count=count, more=more)).name

    def graph(self, *arguments):
        return self.run_json("--no-trace", *arguments)["outcome"]["overlay"]["peer"]

    def rejection(self, *arguments, **options):
        return self.expect(USAGE, self.conclave("validate", self.scenario(*arguments, **options))).stderr

    def test_each_kind_has_its_number_of_edges_and_a_protocol_sends_along_them(self):
        for overlay, edges in (("{ random_regular: { degree: 5 } }", 150), ("{ small_world: { degree: 6 } }", 180),
                               ("{ scale_free: { links: 3 } }", 174), ("{ k_out: { k: 59 } }", 1770)):
            with self.subTest(overlay):
                result = self.run_json(self.scenario(overlay), "--no-trace")
                self.assertEqual(edges, result["outcome"]["overlay"]["peer"]["edges"])
                self.assertEqual(2 * edges - 59, result["metrics"]["messages_sent"])

    def test_the_results_describe_the_graph(self):
        self.assertEqual({"members": 9, "edges": 9, "degree": {"min": 2, "mean": 2, "max": 2}, "components": 1,
                          "largest_component": 9, "distance": {"mean": 2.5, "max": 4, "sampled": False}},
                         self.graph(self.scenario("{ small_world: { degree: 2, rewire: 0% } }", count=9)))

    def test_the_graph_follows_the_seed_unless_it_has_its_own(self):
        name = self.scenario("{ k_out: { k: 3 } }")
        second = self.graph(name, "--seed", 2)
        self.assertNotEqual(self.graph(name), second)
        self.assertEqual(second, self.graph(name, "--seed", 7, "--set", "agents.peer.overlay.seed=2"))

    def test_the_recorded_scenario_reproduces_the_run_from_another_folder(self):
        self.write("edges.csv", "".join(f"{member},{member + 1}\n" for member in range(62)))
        for overlay in ("{ small_world: { degree: 4, rewire: 1/3 } }", "{ file: edges.csv }"):
            first = self.run_json(self.scenario(overlay, more=RELAYS.format("peer")), "--seed", 5, "--out", "first")
            again = self.run_json("first/scenario.yaml", "--out", "again")
            self.assertEqual((first["fingerprint"], first["outcome"]), (again["fingerprint"], again["outcome"]))

    def sweep(self):
        self.write("sweep.yaml", "scenario: s.yaml\nrepetitions: 3\nparameters: [{ grid: { platform.star.hosts: [4] } }]\n"
                                 "metrics: { distance: outcome.overlay.peer.distance.mean }\n")
        self.expect(OK, self.conclave("sweep", "run", "sweep.yaml"))
        self.expect(OK, self.conclave("sweep", "export", "sweep.yaml", "--wide", "-o", "table.csv"))
        return list(csv.DictReader((self.folder / "table.csv").read_text().splitlines()))

    def test_each_repetition_of_a_sweep_has_the_graph_of_its_seed(self):
        name = self.scenario("{ k_out: { k: 3 } }")
        rows = self.sweep()
        self.assertEqual(3, len({row["distance [1]"] for row in rows}))
        for row in rows:
            self.assertAlmostEqual(self.graph(name, "--seed", row["seed"])["distance"]["mean"], float(row["distance [1]"]))

    def test_a_sweep_notices_a_changed_edge_list(self):
        self.scenario("{ file: edges.csv }", count=3)
        self.write("edges.csv", "0,1\n1,2\n2,0\n")
        self.assertEqual({1}, {float(row["distance [1]"]) for row in self.sweep()})
        self.write("edges.csv", "0,1\n1,2\n")
        self.assertEqual({4 / 3}, {float(row["distance [1]"]) for row in self.sweep()})

    def test_a_counterexample_of_the_explorer_reproduces_its_graph(self):
        """Flooding does not repeat what a fault has dropped, so some peer never catches up."""
        self.write("edges.csv", "0,1\n1,2\n2,3\n3,4\n4,5\n")
        for overlay in ("{ scale_free: { links: 1 } }", "{ file: edges.csv }"):
            name = self.scenario(overlay, count=6, more="checks: [{ coverage: { catch_up: true } }]\n")
            self.expect(CHECK_FAILED, self.conclave("explore", name, "--schedules", 300, "--jobs", 1))
            self.run_json("found.yaml", "--no-trace", code=CHECK_FAILED)
            (self.folder / "found.yaml").unlink()

    def test_a_group_joins_the_overlay_of_another(self):
        result = self.run_json(self.scenario("{ random_regular: { degree: 4 } }", more=RELAYS.format("peer")))
        self.assertEqual(["peer"], list(result["outcome"]["overlay"]))
        self.assertEqual(63 * 4 - 62, result["metrics"]["messages_sent"])

    def test_a_disconnected_overlay_is_a_warning(self):
        self.write("edges.csv", "0,4\n1,2\n2,3\n")
        self.assertIn("the overlay of `peer` is disconnected: it has 3 components, and the largest holds 3 of 6 members; "
                      "for example, there is no path from peer[1] to peer[0]",
                      self.run_json(self.scenario("{ file: edges.csv }", count=6), code=CHECK_FAILED)["warnings"])

    def test_errors_have_their_position(self):
        self.write("edges.csv", "from,to\n0,1\n1,peer[61]\n")
        for overlay, error in (
                ("{ random_regular: { degree: 61 } }", "8:42: error: `degree: 61` is impossible in an overlay of 61 members"),
                ("{ random_regular: { degree: 3 } }", "8:42: error: `degree: 3` is impossible in an overlay of 61 members"),
                ("{ small_world: { degree: 3 } }", "8:39: error: `degree: 3` is odd"),
                ("{ k_out: { k: 61 } }", "8:28: error: `k: 61` is impossible"),
                ("{ scale_free: { links: 0 } }", "8:37: error: "),
                ("{ k_out: { k: 2 }, file: edges.csv }", "8:33: error: `file` beside `k_out`"),
                ("{ file: edges.csv, seed: 3 }", "8:39: error: `seed` beside `file`"),
                ("{ file: edges.csv }", "8:22: error: edges.csv: line 3, column 2: unknown agent `peer[61]`"),
                ("{ file: absent.csv }", "8:22: error: cannot find `absent.csv`"),
                ("{ join: peer }", "8:22: error: the group `peer` declares no overlay graph"),
                ("{ random: { degree: 4 } }", "8:16: error: unknown key `random`"),
                ("{}", "8:14: error: no overlay is given"),
                ("ring", "8:14: error: ")):
            with self.subTest(overlay):
                errors = self.rejection(overlay, count=61)
                self.assertIn("s.yaml:" + error, errors)
                self.assertEqual(1, errors.count("error:"), errors)
        self.assertIn("did you mean `peer`?", self.rejection("{ k_out: { k: 2 } }", more=RELAYS.format("peers")))
        self.assertIn("expected at most 32000000 edges", self.rejection("{ k_out: { k: 9000 } }", count=10_000))

    def test_external_programs_get_the_overlay_as_their_topology(self):
        self.write("edges.csv", "0,3\n3,1\n1,4\n4,2\n")
        scenario = PROJECT / "scenarios/programs/broadcast.yaml"
        settings = ["--set", "agents.c.maelstrom_client.topology=overlay", "--set", "agents.c.maelstrom_client.rate=2"]
        self.assertIn("the group `n` has no overlay", self.expect(USAGE, self.conclave("run", scenario, *settings)).stderr)
        self.run_json(scenario, *settings, "--set", f"agents.n.overlay={{file: {self.folder}/edges.csv}}", "--out", "run")
        topology = {"n0": ["n3"], "n1": ["n3", "n4"], "n2": ["n4"], "n3": ["n0", "n1"], "n4": ["n1", "n2"]}
        trace = (self.folder / "run/trace.jsonl").read_text().replace("\\", "")
        self.assertIn(json.dumps(topology, separators=(",", ":")), trace)


if __name__ == "__main__":
    unittest.main()
