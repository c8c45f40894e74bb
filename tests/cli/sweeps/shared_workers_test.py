"""Runs that share a worker process give the same results as runs in separate processes."""

import json
import sqlite3
import unittest

from support import OK, PROJECT, SMALL, CliTest

SEPARATE = {"CONCLAVE_PROCESS_PER_RUN": "1"}
BASE = SMALL + "faults: [{ link: jitter, mean: 1ms }]\n"
STAR = "star: { hosts: 5, latency: 500us }"
SWARM = "swarm: { of: replica, draw: [{ link: duplicate, probability: 1%..50% }] }\n"

# Each follows a run that leaves its worker usable.
VARIANTS = {
    "regions": BASE.replace(STAR, "regions: { file: rtt.csv, hosts: 3 }"),
    "cluster": BASE.replace(STAR, "cluster: { racks: 2, hosts: 3 }"),
    "tcp": BASE + "network: { transport: tcp }\n",
    "windowed": BASE + "executor: windowed\n",
    "flows": SMALL + "network: { model: flow }\n",
    "other_flows": SMALL + "network: { model: flow, fluid: LV08 }\n",
    "outage": BASE + "outages: [{ host: host-3, at: 150ms, until: 180ms }]\n",
    "platform_file": BASE.replace(STAR, "file: platform.xml"),
}
PLATFORM = """\
<?xml version='1.0'?>
<!DOCTYPE platform SYSTEM "https://simgrid.org/simgrid.dtd">
<platform version="4.1">
  <cluster id="c" prefix="node-" suffix="" radical="0-4" speed="1Gf" bw="125MBps" lat="50us"/>
</platform>
"""
SHIPPED = ["auction/first_price", "delivery/exactly_once", "gossip/flood", "membership/crash", "models/vote_of_five",
           "coded/slices", "hierarchy/flat", "python/stored_votes"]


class SharedWorkers(CliTest):
    def stored(self, database, environment=None):
        """The whole results of each run, and the export."""
        self.expect(OK, self.conclave("sweep", "run", "sweep.yaml", "--jobs", 1, "--db", database, environment=environment))
        with sqlite3.connect(self.folder / database) as connection:
            results = dict(connection.execute("SELECT key, packed FROM run_results"))
        return results, self.expect(OK, self.conclave("sweep", "export", database, "--format", "jsonl")).stdout.splitlines()

    def test_in_a_sweep_over_platforms_networks_and_families(self):
        self.write("rtt.csv", ",a,b\na,1,20\nb,20,1\n")
        self.write("platform.xml", PLATFORM)
        files = [self.write(f"{name}.yaml", text) for name, text in VARIANTS.items()]
        files += [PROJECT / f"scenarios/{name}.yaml" for name in SHIPPED]
        order = [str(file) for number, other in enumerate(files) for file in (self.write(f"{number}.yaml", BASE), other)]
        self.write("sweep.yaml", json.dumps({"scenario": order, "repetitions": 2, "set": {"crypto.signatures": "modelled"}}))
        shared, separate = self.stored("shared.sqlite"), self.stored("separate.sqlite", SEPARATE)
        self.assertEqual(2 * len(order), len(shared[0]))
        self.assertEqual(separate[1], shared[1])
        self.assertTrue(separate[0] == shared[0])

    def test_with_seeds_and_in_a_swarm(self):
        # Every run fails, so the swarm prints its latencies and its faults.
        self.write("a.yaml", BASE.replace("within: 1s", "within: 1ms") + SWARM)
        for command in ("run", "swarm"):
            shared, separate = (self.conclave(command, "a.yaml", "--seeds", 6, "--jobs", 1, "--json", environment=environment)
                                for environment in (None, SEPARATE))
            self.assertEqual(6, shared.stdout.count("--seed "), shared.stderr)
            self.assertEqual(separate.stdout, shared.stdout)


if __name__ == "__main__":
    unittest.main()
