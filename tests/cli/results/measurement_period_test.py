"""One period is the denominator of every share, and of the energy: from the first offer to the end of the last work."""

import json
import re
import unittest

import shipped
import yaml
from allocation_support import AllocationTest, auction, group, hierarchy, scenario
from sizes import count, in_both_sizes
from support import PROJECT

SHARE = re.compile(r"share|utili[sz]ation|efficiency|^(sending|receiving|handling|computing)$")
WATTAGES = '<prop id="wattage_per_state" value="90:100:200"/><prop id="wattage_off" value="5"/>'
SLOWED = '<trace id="shared" periodicity="-1">0 0.3</trace><trace_connect kind="SPEED" trace="shared" element="b"/>'


def shares(value, path=""):
    if isinstance(value, list):
        value = dict(enumerate(value))
    for key, inner in value.items() if isinstance(value, dict) else ():
        if isinstance(inner, float) and SHARE.search(str(key)):
            yield f"{path}{key}", round(inner, 3)
        else:
            yield from shares(inner, f"{path}{key}.")


def figures(report):
    return {**{check["name"]: check["verdict"] for check in report["checks"]}, **report["work"], **dict(shares(report))}


def busiest(report, resource):
    return max(host[resource] for host in report["metrics"]["hosts"])


class PeriodTest(AllocationTest):
    def on_three_hosts(self, document, inside_b="", profile="", cores=1):
        routes = "".join(f'<route src="{a}" dst="{b}"><link_ctn id="wire"/></route>' for a, b in ("ab", "ac", "bc"))
        self.write("three.xml", '<?xml version="1.0"?><!DOCTYPE platform SYSTEM "https://simgrid.org/simgrid.dtd">'
                   '<platform version="4.1"><zone id="site" routing="Full"><host id="a" speed="1Gf"/>'
                   f'<host id="b" speed="1Gf" core="{cores}">{inside_b}</host><host id="c" speed="1Gf"/>'
                   f'<link id="wire" bandwidth="1Gbps" latency="1ms"/>{routes}{profile}</zone></platform>')
        return {**document, "platform": {"file": "three.xml"}}

    @in_both_sizes
    def test_ten_times_the_length_changes_no_figure_of_a_shipped_scenario(self):
        files = [file for file in shipped.EXPECTED if not {"thousands", "published", "programs"} & set(file.parts)]
        compared = 0
        for file in count([PROJECT / "scenarios/hierarchy/tree.yaml", *files[::40]], files[::3]):
            report = shipped.report(file)
            if not report["work"] or any(kind["open"] for kind in report["work"].values()) or report["sim_time_s"] > 600:
                continue
            document = yaml.load(shipped.resolved(file).read_text(), yaml.CSafeLoader)
            seconds = int(report["sim_time_s"]) + 100
            with self.subTest(file.name):
                short = self.run_stored(file, document, seconds)
                if short["sim_time_s"] < seconds - 50:
                    compared += 1
                    self.assertEqual(figures(short), figures(self.run_stored(file, document, 10 * seconds)))
        self.assertGreater(compared, 2)

    def run_stored(self, file, document, seconds):
        """Beside the copies of its inputs."""
        for entry in shipped.resolved(file).parent.iterdir():
            if entry.is_dir() or entry.suffix == ".py":
                (self.folder / entry.name).unlink(missing_ok=True)
                (self.folder / entry.name).symlink_to(entry)
        stored = {key: value for key, value in document.items() if key != "expect"}
        path = self.write("stored.yaml", json.dumps({**stored, "stop_early": True, "stop_at": f"{seconds}s"}))
        return json.loads(self.conclave("run", path, "--json", "--no-trace", "--cause-runs=0", "--threads=1").printed)

    def test_heartbeats_before_and_after_the_work_change_no_share(self):
        document = hierarchy(3, {"tasks": 20, "work": "1Gf"}, workload={"requests": 1, "start": "30s"}, stop_early=False)
        document["agents"][0]["handling"] = "2ms"
        short, long = (self.run_document({**document, "stop_at": length}) for length in ("60s", "600s"))
        self.assertEqual(figures(short), figures(long))
        self.assertEqual(30e9, long["metrics"]["period"]["from_ns"])
        self.assertGreater(long["outcome"]["hierarchy"]["load_distribution"]["busy_share"], 0.98)
        self.assertGreater(busiest(long, "computing"), 0.98)
        # The root handles a timer and two heartbeats 10 times per second, and 20 results in all.
        self.assertAlmostEqual(0.065, busiest(long, "handling"), delta=0.01)

    def test_both_executors_report_the_same_shares(self):
        agents = [group("replica", 7, "tendermint", handling="100us"),
                  group("client", 1, "consensus_client", workload={"requests": 20, "every": "30ms", "start": "1s"})]
        exact, windowed = (self.run_document(scenario(agents, [], executor=executor, stop_at="5s"))["metrics"]
                           for executor in ("exact", "windowed"))
        self.assertEqual(exact["hosts"], windowed["hosts"])

    def test_a_saturated_resource_reads_about_1(self):
        sales = {"close_early": True, "busy_wait": "1h", "tasks": [{"operations": "1Gf"}]}
        report = self.run_document(auction(sales, [{}, {}], {"requests": 80, "every": "400ms"}))
        self.assertAlmostEqual(0.98, busiest(report, "computing"), delta=0.02)
        agents = [group("replica", 1, "raft", handling="20ms"),
                  group("client", 1, "consensus_client", {"outstanding": 50},
                        workload={"requests": 300, "every": "10ms", "start": "20s"})]
        self.assertAlmostEqual(1, busiest(self.run_document(scenario(agents, [])), "handling"), delta=0.03)

    def test_a_host_that_its_profile_slows_is_the_bottleneck(self):
        document = hierarchy(2, {"tasks": 1, "work": "1Gf"}, workload={"requests": 60, "every": "2s"})
        report = self.run_document(self.on_three_hosts(document, profile=SLOWED))
        self.assertEqual("member[1]'s CPU", report["work_timing"]["jobs"]["bottleneck"])

    def test_energy_follows_the_wattages(self):
        """A host of 4 cores takes 90 W when idle, and 100 W plus 25 W for each busy core."""
        workload = {"requests": 3, "every": "10s", "start": "5s"}
        document = hierarchy(2, {"tasks": 2, "work": "3Gf"}, {"all_cores": True}, workload=workload)
        for outages, off_s in (([], 0), ([{"host": "b", "at": "10s", "until": "10.2s"}], 0.2)):
            report = self.run_document({**self.on_three_hosts(document, WATTAGES, cores=4), "outages": outages})
            period, energy = report["metrics"]["period"], report["metrics"]["energy"]
            idle_s = (period["until_ns"] - period["from_ns"]) / 1e9 - 9 - off_s
            self.assertEqual(["b"], [host["host"] for host in energy["hosts"]])
            self.assertAlmostEqual(9 * 150 + idle_s * 90 + off_s * 5, energy["joules"], 2)
            self.assertAlmostEqual(energy["joules"] / 3, report["performance"]["joules_per_unit"])
            self.assertIn("unmetered_hosts", [each["kind"] for each in report["advisories"]])

    def test_an_idle_host_takes_the_watts_of_its_initial_power_state(self):
        wattages = '<prop id="wattage_per_state" value="10:10:10,100:100:200"/>'
        document = self.on_three_hosts(scenario([group("replica", 3, "raft")], []), wattages)
        platform = self.folder / "three.xml"
        platform.write_text(platform.read_text().replace('"b" speed="1Gf"', '"b" speed="1Mf,1Gf" pstate="1"'))
        metrics = self.run_document({**document, "stop_at": "2s"})["metrics"]
        seconds = (metrics["period"]["until_ns"] - metrics["period"]["from_ns"]) / 1e9
        self.assertAlmostEqual(100, metrics["energy"]["joules"] / seconds, 2)

    def test_what_a_run_ignores_is_named_without_a_warning(self):
        declared = '<prop id="wattage_per_state" value="many"/><disk id="slow" read_bw="1MBps" write_bw="10kBps"/>'
        report = self.run_document(self.on_three_hosts(hierarchy(2, {}), declared), "--strict")
        notes = {each["kind"]: each["text"] for each in report["advisories"]}
        self.assertIn("the disk `slow` of b; the property `wattage_per_state` of b", notes["ignored_by_run"])
        self.assertIn("invalid_wattages", notes)
        self.assertNotIn("energy", report["metrics"])

    def test_a_cluster_with_an_ignored_sharing_policy_is_named(self):
        for policy, is_noted in (("FATPIPE", True), ("SPLITDUPLEX", False)):
            self.write("c.xml", '<?xml version="1.0"?><!DOCTYPE platform SYSTEM "https://simgrid.org/simgrid.dtd">'
                       '<platform version="4.1"><cluster id="rack" prefix="h" suffix="" radical="0-4" speed="1Gf" bw="1MBps" '
                       f'lat="10us" sharing_policy="{policy}" loopback_bw="1GBps" loopback_lat="0"/></platform>')
            report = self.run_document({**hierarchy(2, {}), "platform": {"file": "c.xml"}}, "--strict")
            self.assertEqual(is_noted, any("connections share the links of rack" in note for note in report["notes"]))


if __name__ == "__main__":
    unittest.main()
