"""Runs that share a worker process give the same results as runs in separate processes."""

import functools
import json
import resource
import sqlite3
import unittest

from sizes import in_both_sizes, sample
from support import CHECK_FAILED, OK, PROJECT, SMALL, CliTest

SEPARATE = {"CONCLAVE_PROCESS_PER_RUN": "1"}
BASE = SMALL + "faults: [{ link: jitter, mean: 1ms }]\n"
STAR = "star: { hosts: 5, latency: 500us }"
GRAPH = "graph: { file: edges.csv }"
EDGES = "from,to,latency_ms\na,b,1\nb,c,2\nc,d,1\nd,e,3\n"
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
    "graph": BASE.replace(STAR, GRAPH),
}
PLATFORM = """\
<?xml version='1.0'?>
<!DOCTYPE platform SYSTEM "https://simgrid.org/simgrid.dtd">
<platform version="4.1">
  <cluster id="c" prefix="node-" suffix="" radical="0-4" speed="1Gf" bw="125MBps" lat="50us"/>
</platform>
"""
# A process that has loaded PLATFORM must not hide what SimGrid says about these, or change their names of links.
OTHER_PLATFORMS = {
    "warning": PLATFORM.replace('lat="50us"', 'lat="0.00005"'),
    "broken": PLATFORM.replace('bw="125MBps"', 'bw="fast"'),
    "no_cores": PLATFORM.replace('speed="1Gf"', 'speed="1Gf" core="0"'),  # SimGrid aborts
    "settings": PLATFORM.replace("<cluster", '<config><prop id="network/latency-factor" value="3"/></config><cluster'),
    "fat_tree": PLATFORM.replace('radical="0-4"', 'radical="0-3" topology="FAT_TREE" topo_parameters="2;2,2;1,2;1,1"'),
}
SHIPPED = ["auction/first_price", "delivery/exactly_once", "gossip/flood", "membership/crash", "models/vote_of_five",
           "coded/slices", "hierarchy/flat", "python/stored_votes"]
# It ends while members compute and transfer.
JOBS = """\
seed: 1
expect: { warnings: [optional incomplete_work] }
platform: { star: { hosts: 5, latency: 500us } }
agents:
  - { group: member, count: 4, stack: [hierarchy_member] }
  - group: owner
    count: 1
    stack: [job_owner]
    job_owner: { job: { tasks: 6, layers: 2, work: 100Mf, spread: 50%, bytes: 5MB } }
    workload: { requests: 5, every: 200ms }
stop_at: 1s
"""
HOSTS = """\
<?xml version='1.0'?>
<!DOCTYPE platform SYSTEM "https://simgrid.org/simgrid.dtd">
<platform version="4.1">
  <zone id="z" routing="Full">
    <host id="a" speed="1Gf" {0}>{1}</host>
    <host id="b" speed="1Gf">{1}</host>
    <link id="l" bandwidth="125MBps" latency="50us"/>
    <route src="a" dst="b"><link_ctn id="l"/></route>
  </zone>
</platform>
"""
COMPUTING = {
    "regions": JOBS.replace(STAR, "regions: { names: [a, b], round_trips: [[1ms, 9ms], [9ms, 1ms]], hosts: 3 }"),
    "cluster": JOBS.replace(STAR, "cluster: { racks: 2, hosts: 3 }"),
    "outage": JOBS + "outages: [{ host: host-3, at: 350ms }]\n",
    "limit": JOBS + "faults: [{ link: bandwidth, limit: 100Mbps, from: 200ms }]\n",
    "flows": JOBS + "network: { model: flow }\n",
    "other_flows": JOBS + "network: { fluid: LV08 }\n",
    "profile": JOBS.replace(STAR, "file: profile.xml"),
    "energy": JOBS.replace(STAR, "file: energy.xml"),
}


class SharedWorkers(CliTest):
    def stored(self, database, environment=None, code=OK):
        """The whole results of each run, and the export."""
        self.expect(code, self.conclave("sweep", "run", "sweep.yaml", "--jobs", 1, "--db", database, environment=environment))
        with sqlite3.connect(self.folder / database) as connection:
            results = dict(connection.execute("SELECT key, packed FROM run_results"))
        return results, self.expect(OK, self.conclave("sweep", "export", database, "--format", "jsonl")).stdout.splitlines()

    @in_both_sizes
    def test_in_a_sweep_over_platforms_networks_and_families(self):
        self.write("rtt.csv", ",a,b\na,1,20\nb,20,1\n")
        self.write("platform.xml", PLATFORM)
        self.write("edges.csv", EDGES)
        files = [self.write(f"{name}.yaml", text) for name, text in VARIANTS.items()]
        files += [PROJECT / f"scenarios/{name}.yaml" for name in sample(SHIPPED, 4)]
        self.compare_after(BASE, files)

    @in_both_sizes
    def test_after_runs_that_move_simgrids_clock(self):
        self.write("speed.txt", "0 1\n0.3 0.5\n2 1\n")
        self.write("profile.xml", HOSTS.format('speed_file="speed.txt"', ""))
        self.write("energy.xml", HOSTS.format("", '<prop id="wattage_per_state" value="10:20:30"/>'))
        files = [self.write(f"{name}.yaml", text) for name, text in COMPUTING.items()]
        self.compare_after(JOBS, sample([*files, PROJECT / "scenarios/python/stored_votes.yaml"], 2))

    def test_after_runs_on_a_platform_file(self):
        self.write("platform.xml", PLATFORM)
        platforms = [self.write(f"{name}.xml", text) for name, text in OTHER_PLATFORMS.items()]
        platforms += [PROJECT / f"platforms/{name}.xml" for name in ("lan_star", "cluster_two_level", "wan_5_regions")]
        files = [self.write(f"on_{each.stem}.yaml", JOBS.replace(STAR, f"file: {each}")) for each in platforms]
        first = JOBS.replace(STAR, "file: platform.xml")
        rows = self.compare_after(first, files, without_results=4)
        self.assertEqual(2, sum("SimGrid says" in row for row in rows))
        self.assertEqual(2, sum("SimGrid cannot load it" in row for row in rows))

    def test_runs_that_compute_share_a_process(self):
        can_share = self.run_json(self.write("jobs.yaml", JOBS))["simgrid"] == "3.32.0"  # no other version's clock is reset
        self.assertEqual(can_share, self.shares_processes("jobs.yaml"))

    def test_runs_on_a_platform_file_or_a_graph_share_a_process(self):
        self.write("edges.csv", EDGES)
        for platform in ("file: platforms/wan_5_regions.xml", GRAPH):
            self.assertTrue(self.shares_processes(self.write("a.yaml", BASE.replace(STAR, platform))), platform)

    def shares_processes(self, scenario):
        faults = []
        for environment in (None, SEPARATE):  # page faults show new processes, and do not depend on the machine's load
            before = resource.getrusage(resource.RUSAGE_CHILDREN).ru_minflt
            self.expect(OK, self.conclave("run", scenario, "--seeds", 30, "--jobs", 1, environment=environment))
            faults.append(resource.getrusage(resource.RUSAGE_CHILDREN).ru_minflt - before)
        return faults[0] < faults[1] / 2

    @in_both_sizes
    def test_unread_lists_change_no_number(self):
        for name in sample(["consensus/pbft_4", *SHIPPED[:-1]], 4):
            file = PROJECT / f"scenarios/{name}.yaml"
            runs = [self.run_json(file, "--seed", seed, "--no-trace") for seed in (1, 2)]
            numbers = self.run_json(file, "--seed", 1, "--seeds", 2, "--jobs", 1)["numbers"]
            paths = [path for path in numbers if path.startswith("outcome.")]
            self.assertTrue(paths)
            for path in paths:
                alone = sorted(functools.reduce(dict.get, path.split("."), run) for run in runs)
                self.assertEqual([float(each) for each in alone], [numbers[path]["least"], numbers[path]["most"]], path)

    def compare_after(self, first, files, without_results=0):
        """Runs the scenario `first` before each file, and returns the export."""
        order = [str(file) for number, other in enumerate(files) for file in (self.write(f"{number}.yaml", first), other)]
        self.write("sweep.yaml", json.dumps({"scenario": order, "repetitions": 2, "set": {"crypto.signatures": "modelled"}}))
        code = CHECK_FAILED if without_results else OK
        shared, separate = self.stored("shared.sqlite", code=code), self.stored("separate.sqlite", SEPARATE, code)
        self.assertEqual(2 * len(order) - without_results, len(shared[0]))
        self.assertEqual(separate[1], shared[1])
        self.assertTrue(separate[0] == shared[0])
        return shared[1]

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
