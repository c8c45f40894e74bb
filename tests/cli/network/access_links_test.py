"""Generated platforms with different upload and download bandwidth, access links by group, and regions of unequal size."""

import csv
import json
import re
import unittest

from support import PROJECT, USAGE, CliTest

MS = 1_000_000
# Two hosts are 10 ms apart on each platform. 1 MB takes 1 s at 8 Mbit/s.
PLATFORMS = {
    "star": "star: {{ hosts: 24, latency: 5ms, {} }}",
    "regions": "regions: {{ names: [a, b], round_trips: [[20ms, 20ms], [20ms, 20ms]], sizes: [2, 22], {} }}",
    "cluster": "cluster: {{ racks: 1, hosts: 24, latency: 5ms, {} }}",
}
UPLOADS = """\
seed: 1
platform: {{ {platform} }}
network: {{ header: 0B }}
agents:
  - {{ group: producer, count: {producers}, stack: [traffic], traffic: {{ to: consumer }},
      workload: {{ requests: 1, payload: 1MB }} }}
  - {{ group: consumer, count: 1, stack: [traffic], traffic: {{ to: producer }} }}
stop_at: 60s
checks: [conservation]
"""


class AccessLinks(CliTest):
    def assert_last_arrival(self, links, producers, transmissions_s):
        """`transmissions_s` is the time per megabyte. The message's own fields add a few bytes to its payload."""
        for name, platform in PLATFORMS.items():
            self.write("s.yaml", UPLOADS.format(platform=platform.format(links), producers=producers))
            fingerprints = {}
            for setting in ("executor=exact", "executor=windowed", "network.model=flow"):
                with self.subTest(platform=name, setting=setting):
                    result = self.run_json("s.yaml", "--set", setting, "--no-trace")
                    self.assertEqual(producers, result["metrics"]["messages_delivered"])
                    megabytes = result["metrics"]["bytes_sent"] / producers / 1e6
                    self.assertAlmostEqual(0.010 + transmissions_s * megabytes, result["sim_time_s"], places=7)
                    fingerprints[setting] = result["fingerprint"]
            self.assertEqual(fingerprints["executor=exact"], fingerprints["executor=windowed"])

    def test_one_message_travels_at_the_slower_of_upload_and_download(self):
        self.assert_last_arrival("upload: 8Mbps, download: 32Mbps", 1, 1)
        self.assert_last_arrival("upload: 32Mbps, download: 4Mbps", 1, 2)

    def test_a_flow_gets_its_full_rate_when_a_limit_from_its_start_ends(self):
        """The limit ends within the flow's latency, before any byte has left."""
        self.write("s.yaml", UPLOADS.format(platform=PLATFORMS["star"].format("bandwidth: 8Mbps"), producers=1))
        limit = "faults=[{link: bandwidth, agents: producer, limit: 1Mbps, until: 1ms}]"
        for fluid in ("CM02", "LV08"):
            with self.subTest(fluid):
                flow = ("s.yaml", "--no-trace", "--set", "network.model=flow", "--set", f"network.fluid={fluid}")
                free, limited = (self.run_json(*flow, *more)["metrics"]["latency_ns"]["max"] for more in ((), ("--set", limit)))
                self.assertEqual(free, limited)

    def test_lv08_completes_transfers_that_share_their_links_with_messages(self):
        """LV08 multiplies latencies by 13, so the job cannot take longer than 13 times as long as under CM02."""
        deep = (PROJECT / "scenarios/hierarchy/deep.yaml", "--no-trace", "--set", "checks=[completion]",
                "--set", "network.model=flow")
        plain, lv08 = (self.run_json(*deep, "--set", f"network.fluid={fluid}")["work_timing"]["jobs"]["latency_ns"]["max"]
                       for fluid in ("CM02", "LV08"))
        self.assertTrue(plain < lv08 < 13 * plain, (plain, lv08))

    def test_a_backlog_of_flows_names_the_core_link(self):
        platform = "regions: { names: [a, b], round_trips: [[2ms, 20ms], [20ms, 2ms]], sizes: [1, 1], core_bandwidth: 1Mbps }"
        self.write("s.yaml", UPLOADS.format(platform=platform, producers=1))
        load = "agents.producer.workload={requests: 200, every: 50ms, payload: 10kB}"
        result = self.run_json("s.yaml", "--no-trace", "--set", "network.model=flow", "--set", load, "--set", "checks=[]")
        (note,) = [each for each in result["advisories"] if each["kind"] == "saturated"]
        self.assertIn("The bottleneck is the link a~b_UP, busy for 100%", note["text"])

    def test_a_fast_download_receives_from_several_slow_uploads_at_once(self):
        self.assert_last_arrival("upload: 8Mbps, download: 32Mbps", 4, 1)

    def test_more_senders_share_the_download(self):
        self.assert_last_arrival("upload: 8Mbps, download: 32Mbps", 12, 3)

    def test_bandwidth_applies_to_the_direction_that_is_not_given(self):
        self.assert_last_arrival("bandwidth: 16Mbps, upload: 8Mbps", 4, 2)
        self.assert_last_arrival("bandwidth: 8Mbps, download: 1Gbps", 4, 1)

    def test_derived_timers_follow_both_directions(self):
        def timers(links):
            self.write("s.yaml", f"seed: 1\nplatform: {{ star: {{ hosts: 17, {links} }} }}\nagents:\n"
                                 "  - { group: replica, count: 16, stack: [pbft] }\n"
                                 "  - { group: client, count: 1, stack: [consensus_client],\n"
                                 "      workload: { requests: 1, payload: 100kB } }\nstop_at: 1ms\npromised_checks: false\n")
            self.run_json("s.yaml", "--out", "run", "--no-trace")
            recorded = (self.folder / "run/scenario.yaml").read_text()
            units = {"ns": 1, "us": 1e3, "ms": 1e6, "s": 1e9, "min": 60e9}
            return sum(int(number) * units[unit] for number, unit in re.findall(r": (\d+)(ns|us|ms|s|min)\b", recorded))

        fast, slow = timers("bandwidth: 100Mbps"), timers("bandwidth: 1Mbps")
        self.assertLess(fast, timers("upload: 1Mbps, download: 100Mbps"))
        self.assertLess(timers("upload: 1Mbps, download: 100Mbps"), slow)
        self.assertLess(fast, timers("upload: 100Mbps, download: 1Mbps"))


MIXED = """\
seed: 1
platform: {{ {platform} }}
network: {{ header: 0B }}
agents:
  - group: home
    count: 2
    stack: [traffic]
    traffic: {{ to: centre, pattern: pair }}
    access_link: {{ {home} }}
    workload: {{ requests: 1, payload: 1MB }}
  - group: centre
    count: 2
    stack: [traffic]
    traffic: {{ to: home, pattern: pair }}
    workload: {{ requests: 1, payload: 1MB, start: 5s }}
stop_at: 60s
checks: [conservation]
"""
HOME = "upload: 8Mbps, download: 32Mbps, latency: 30ms"


class GroupLinks(CliTest):
    def scenario(self, platform="star: { hosts: 4, latency: 5ms }", home=HOME):
        return self.write("s.yaml", MIXED.format(platform=platform, home=home))

    def latencies_ms(self, *arguments):
        result = self.run_json(*arguments, "--out", "run", "--tables")
        with open(self.folder / "run/work_units.csv", encoding="utf-8") as table:
            return [round(int(row["latency_ns"]) / MS) for row in csv.DictReader(table)], result

    def test_each_group_has_its_own_link(self):
        """A message crosses the home link of 30 ms and a link of 5 ms. In the graph, that is its edge."""
        self.write("edges.csv", "from,to,latency_ms\n" + "".join(f"{a},{b},5\n" for a in "ab" for b in "cd"))
        platforms = [text.format("bandwidth: 1Gbps") for text in PLATFORMS.values()] + ["graph: { file: edges.csv }"]
        for platform in platforms:
            fingerprints = {}
            for setting in ("executor=exact", "executor=windowed", "network.model=flow"):
                with self.subTest(platform=platform, setting=setting):
                    latencies, result = self.latencies_ms(self.scenario(platform), "--set", setting)
                    self.assertEqual([1035, 1035, 285, 285], sorted(latencies, reverse=True))
                    fingerprints[setting] = result["fingerprint"]
            self.assertEqual(fingerprints["executor=exact"], fingerprints["executor=windowed"])

    def test_the_platform_supplies_what_is_not_given(self):
        file = self.scenario("star: { hosts: 4, latency: 5ms, bandwidth: 80Mbps }", "upload: 16Mbps")
        latencies, result = self.latencies_ms(file)
        self.assertEqual([110, 110, 510, 510], sorted(latencies))
        self.assertEqual(result["fingerprint"], self.run_json("run/scenario.yaml")["fingerprint"])

    def test_tcp_uses_the_link_of_the_group(self):
        latencies, _ = self.latencies_ms(self.scenario(home="bandwidth: 8Mbps"), "--set", "network.transport=tcp")
        self.assertTrue(all(1036 < latency < 1100 for latency in latencies), latencies)  # with the headers of the segments

    def test_a_fast_group_can_fill_the_link_between_regions(self):
        platform = ("regions: { names: [a, b], round_trips: [[2ms, 80ms], [80ms, 2ms]], hosts: 2, bandwidth: 1Mbps, "
                    "core_bandwidth: 10Mbps }")
        result = self.run_json(self.scenario(platform, "bandwidth: 10Mbps"), "--set", "placement=packed", "--out", "run")
        links = {link["link"]: link for link in result["metrics"]["links"]}
        self.assertAlmostEqual(1, links["a~b_UP"]["peak"], delta=0.02)
        self.assertGreater(links["a~b_UP"]["waited_ns"], 1000 * MS)  # Each of two messages of 0.8 s waits for the other.
        self.assertLess(links["a~b_DOWN"]["peak"], 0.25)  # The answers leave at 2 × 1 Mbit/s.

    def test_a_setting_that_group_links_replace_gets_a_note(self):
        def noted(home, *settings):
            file = self.scenario("star: { hosts: 4, bandwidth: 10Mbps }", home)
            notes = self.run_json(file, "--no-trace", *(f"--set={each}" for each in settings))["notes"]
            return [note.split("`")[1] for note in notes if "no effect" in note]

        self.assertEqual([], noted(HOME))
        self.assertEqual(["agents.home.access_link.bandwidth"], noted(HOME + ", bandwidth: 1Gbps"))
        self.assertEqual(["platform.star.bandwidth"], noted(HOME, "agents.centre.access_link={bandwidth: 1Gbps}"))
        cut = "faults=[{link: bandwidth, limit: 20Mbps}]"
        self.assertEqual([], noted(HOME, cut))
        self.assertEqual(["faults.bandwidth.limit"], noted("upload: 8Mbps", cut))

    def test_groups_share_a_host_only_if_their_links_are_equal(self):
        file = self.scenario("star: { hosts: 3 }", "bandwidth: 8Mbps")
        self.assertIn("the groups `home` and `centre` differ in `access_link`, but share the host `host-0`",
                      self.expect(USAGE, self.conclave("run", file)).stderr)
        self.run_json(file, "--set", "agents.centre.access_link={upload: 8Mbps, download: 8Mbps}")

    def test_errors(self):
        for platform, home, message in (("file: cluster_two_level.xml", HOME, "`access_link` on a platform file"),
                                        ("star: { hosts: 4 }", "uplod: 1Mbps", "unknown key `uplod`(?s:.*)`upload`"),
                                        ("star: { hosts: 4 }", "upload: 0bps", ".*0bps")):
            result = self.expect(USAGE, self.conclave("validate", self.scenario(platform, home)))
            self.assertRegex(result.stderr, rf"s\.yaml:9:\d+: error: {message}")


class RegionSizes(CliTest):
    def scenario(self, sizes, more=""):
        platform = f"regions: {{ names: [a, b], round_trips: [[2ms, 80ms], [80ms, 2ms]]{sizes} }}"
        return self.write("s.yaml", UPLOADS.format(platform=platform, producers=5).replace("1MB", "1B") + more)

    def test_each_region_has_its_own_number_of_hosts(self):
        first = self.run_json(self.scenario(", sizes: [2, 4]"), "--out", "run")
        events = [json.loads(line) for line in (self.folder / "run/trace.jsonl").read_text().splitlines()]
        self.assertEqual(6, events[0]["hosts"])
        # The consumer is in `b` with three of the producers.
        self.assertEqual([1, 1, 1, 40, 40], [event["t"] // MS for event in events if event.get("event") == "delivered"])
        self.assertEqual(first["fingerprint"], self.run_json("run/scenario.yaml")["fingerprint"])

    def test_the_resolved_scenario_has_no_sizes_unless_they_are_given(self):
        self.run_json(self.scenario(", hosts: 3"), "--out", "run")
        self.assertNotIn("sizes", (self.folder / "run/scenario.yaml").read_text())

    def test_errors(self):
        for sizes, message in (("[2]", "1 sizes for 2 regions"), ("[2, 0]", "the region `b` has no hosts"),
                               ("[999999, 2]", "1000001 hosts are too many")):
            result = self.expect(USAGE, self.conclave("validate", self.scenario(f", sizes: {sizes}")))
            self.assertRegex(result.stderr, rf"s\.yaml:2:\d+: error: {message}")


if __name__ == "__main__":
    unittest.main()
