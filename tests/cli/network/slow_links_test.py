"""Times and figures where bandwidth is the limit. 1 MB takes 1 s at 8 Mbit/s, and two hosts are 1 ms apart."""

import sys
import unittest

import sizes
from support import CHECK_FAILED, OK, PROGRAM, PROJECT, CliTest

sys.path.insert(0, str(PROJECT / "analysis"))
import slow_links  # noqa: E402

RECEIVER = "{ group: b, stack: [traffic] }"
SLOW_STAR = "{ star: { bandwidth: 8Mbps } }"
REGIONS = "{ regions: { names: [near, far], round_trips: [[2ms, 10ms], [10ms, 2ms]], core_bandwidth: 8Mbps } }"
NEAR = "hosts: [near]"
FAR_RECEIVER = "{ group: b, hosts: [far], stack: [traffic] }"
OWNER = "{ group: owner, stack: [job_owner], job_owner: { job: { tasks: 8, work: 50Mf, bytes: 2MB } }, workload: { requests: 1 } }"
PLATFORM_FILE = """\
<?xml version="1.0"?>
<!DOCTYPE platform SYSTEM "https://simgrid.org/simgrid.dtd">
<platform version="4.1"><zone id="world" routing="Full">
  <host id="host-0" speed="1Gf"/><host id="host-1" speed="1Gf" {host}/>
  <link id="slow" bandwidth="8Mbps" latency="500us"/><link id="fast" bandwidth="1Gbps" latency="500us"/>
  {routes}
</zone></platform>
"""
HALF_DUPLEX = '<route src="host-0" dst="host-1"><link_ctn id="slow"/><link_ctn id="fast"/></route>'


def sender(name="a", payload="1MB", burst=1, start="0s", to="b", more="count: 1"):
    return (f"{{ group: {name}, {more}, stack: [traffic], traffic: {{ to: {to}, burst: {burst}, pattern: all }},"
            f" workload: {{ requests: 1, payload: {payload}, start: {start} }} }}")


def limit(options):
    return f"[{{ link: bandwidth, limit: {options} }}]"


class SlowLinks(CliTest):
    def simulate(self, *groups, code=OK, **sections):
        lines = [f"agents: [{', '.join(groups)}]", *(f"{key}: {value}" for key, value in sections.items())]
        return self.run_json(self.write("s.yaml", "\n".join(lines)), "--no-trace", "--cause-runs", 0, code=code)

    def assert_near(self, expected, actual):
        self.assertAlmostEqual(expected, actual, delta=0.01 * expected)

    def assert_longest(self, expected_s, result):
        self.assert_near(expected_s, result["metrics"]["latency_ns"]["max"] / 1e9)

    def host(self, result, name):
        return next(host for host in result["metrics"]["hosts"] if host["host"] == name)

    def advisories(self, result, kind):
        return [each for each in result["advisories"] if each["kind"] == kind]


class Times(SlowLinks):
    def test_slow_uploads_do_not_wait_at_a_server_that_can_take_them_all(self):
        self.assert_longest(0.8, self.simulate(sender(more="count: 100, access_link: { upload: 10Mbps }"), RECEIVER))

    def test_a_limit_at_both_ends_counts_once(self):
        self.assert_longest(1, self.simulate(sender(), RECEIVER, faults=limit("8Mbps")))

    def test_a_vote_interrupts_a_block_at_a_limited_receiver(self):
        result = self.simulate(sender(), sender("vote", "100B", start="100ms"), RECEIVER, faults=limit("8Mbps, agents: b"))
        self.assertLess(result["metrics"]["latency_ns"]["min"], 1.2e6)
        self.assert_longest(1, result)

    def test_a_limit_begins_while_messages_are_queued(self):
        self.assert_longest(6.5, self.simulate(sender(burst=4), RECEIVER, platform=SLOW_STAR, faults=limit("4Mbps, from: 1500ms")))

    def test_a_limit_slows_only_the_rest_of_a_message(self):
        self.assert_longest(1.71, self.simulate(sender(), sender("vote", "100B", start="950ms"), RECEIVER, platform=SLOW_STAR,
                                                faults=limit("1Mbps, agents: b, from: 900ms")))

    def test_the_rest_of_slow_uploads_shares_a_limit_that_begins(self):
        self.assert_longest(5.5, self.simulate(sender(more="count: 10, access_link: { upload: 8Mbps }"), RECEIVER,
                                               faults=limit("8Mbps, agents: b, from: 500ms")))

    def test_a_slow_link_carries_the_rest_of_a_message_after_its_senders_limit_ends(self):
        faults = limit("1Mbps, agents: a, until: 1s")
        self.assert_longest(1.875, self.simulate(sender(), RECEIVER, platform="{ star: { download: 8Mbps } }", faults=faults))
        self.assert_longest(1.88, self.simulate(sender(more=NEAR), FAR_RECEIVER, platform=REGIONS, faults=faults))

    def test_a_senders_limit_slows_the_messages_that_wait_for_a_core_link(self):
        faults = limit("800kbps, agents: a, at: 500ms, until: 5500ms")
        self.assert_longest(7.5, self.simulate(sender(burst=3, more=NEAR), FAR_RECEIVER, platform=REGIONS, faults=faults))

    def test_the_profile_of_an_uplink_leaves_the_downlink_alone(self):
        self.write("rate.txt", "0.001 1000\n")
        self.write("p.xml", PLATFORM_FILE.format(host="", routes="""
            <link id="up" bandwidth="8Mbps" latency="500us" bandwidth_file="rate.txt"/>
            <route src="host-0" dst="host-1" symmetrical="NO"><link_ctn id="fast"/><link_ctn id="slow"/></route>
            <route src="host-1" dst="host-0" symmetrical="NO"><link_ctn id="up"/><link_ctn id="fast"/></route>"""))
        self.assert_longest(1, self.simulate(sender(), RECEIVER, platform="{ file: p.xml }"))


class SampledLinks(unittest.TestCase):
    @sizes.in_both_sizes
    def test_bursts_on_unequal_and_limited_links_end_as_arithmetic_and_flows_say(self):
        """A message stands for a fluid only up to its own length, and flows yield to a slow receiver instead of queueing."""
        for seed in sorted({*range(sizes.count(30, 200)), 43, 78}):  # In these two, the receiver's limit begins within a message.
            case = slow_links.sample_case(seed)
            times = slow_links.measure(PROGRAM, case)
            with self.subTest(seed=seed, times=times):
                tolerance = 0.005 if len(case.senders) == 1 else 0.05
                self.assertAlmostEqual(1, times.messages_s / times.arithmetic_s, delta=tolerance)
                self.assertLess(times.messages_s / times.flows_s, 1 + tolerance)
                if len(case.senders) == 1 and case.receiver.is_constant() and case.senders[0].link.is_constant():
                    self.assertAlmostEqual(1, times.messages_s / times.flows_s, delta=tolerance)


class Capacity(SlowLinks):
    def test_transfers_share_the_link_between_regions_and_the_prediction_allows_for_it(self):
        members = "{ group: member, count: 5, hosts: [near, far, far, far, far], stack: [hierarchy_member] }"
        result = self.simulate(members, OWNER, platform=REGIONS, checks="[{ completion: { within: 5s } }]", stop_at="60s",
                               code=CHECK_FAILED)
        link, job = result["metrics"]["links"][0], result["outcome"]["hierarchy"]["jobs"][0]
        self.assertGreater(job["latency_ns"], 16e9)
        self.assertGreater(link["mean"], 0.98)
        self.assertAlmostEqual(1, link["peak"], delta=0.07)
        self.assertAlmostEqual(1, job["predicted"]["makespan"] / job["measured"]["makespan_ns"], delta=0.01)

    def test_bursts_that_overlap_on_a_half_duplex_link_share_it(self):
        self.write("p.xml", PLATFORM_FILE.format(host="", routes=HALF_DUPLEX))
        groups = sender("a", "100kB", 10, "20s"), sender("b", "100kB", 10, "20s", to="a")
        for network in ("{}", "{ model: flow }"):
            self.assert_longest(2, self.simulate(*groups, platform="{ file: p.xml }", network=network, strict="true"))

    def test_messages_that_were_lost_with_their_sender_free_the_core_link(self):
        groups = sender("small", "50kB", burst=100, more=NEAR), sender("large", more=NEAR), FAR_RECEIVER
        for stop in ({"faults": "[{ behaviour: crash, agents: small, at: 500ms, queued: lost }]"},
                     {"outages": "[{ host: near-0, at: 500ms }]"}):
            self.assert_longest(1.255, self.simulate(*groups, platform=REGIONS, **stop))

    def test_the_links_of_a_host_are_independent_if_some_route_is_missing(self):
        self.write("p.xml", PLATFORM_FILE.format(host="/><host id='host-2' speed='1Gf'", routes="""
            <link id="other" bandwidth="8Mbps" latency="500us"/>
            <route src="host-0" dst="host-1"><link_ctn id="slow"/></route>
            <route src="host-0" dst="host-2"><link_ctn id="other"/></route>"""))
        in_turn = sender(burst=2).replace("pattern: all", "pattern: turn")
        self.assert_longest(1, self.simulate(in_turn, "{ group: b, count: 2, stack: [traffic] }", platform="{ file: p.xml }"))

    def test_the_only_link_of_a_receiver_queues_and_follows_its_profile_if_its_routes_differ(self):
        self.write("rate.txt", "0.5 500000\n")
        for profile, took_s in (("", 2), ('bandwidth_file="rate.txt"', 3.5)):
            self.write("p.xml", PLATFORM_FILE.format(host="/><host id='host-2' speed='1Gf'", routes=f"""
                <link id="other" bandwidth="1Gbps" latency="2ms"/><link id="switch" bandwidth="1Gbps" latency="3ms"/>
                <link id="only" bandwidth="8Mbps" latency="500us" sharing_policy="SPLITDUPLEX" {profile}/>
                <route src="host-0" dst="host-1"><link_ctn id="fast"/><link_ctn id="other"/></route>
                <route src="host-0" dst="host-2"><link_ctn id="fast"/><link_ctn id="only" direction="DOWN"/></route>
                <route src="host-1" dst="host-2">
                  <link_ctn id="other"/><link_ctn id="switch"/><link_ctn id="only" direction="DOWN"/></route>"""))
            result = self.simulate(sender(more="count: 2"), RECEIVER, platform="{ file: p.xml }")
            self.assert_longest(took_s, result)

    def test_what_remains_when_a_limit_ends_shares_the_core_link(self):
        senders = sender(more=f"count: 4, {NEAR}")
        result = self.simulate(senders, FAR_RECEIVER, platform=REGIONS, faults=limit("80kbps, until: 10s, agents: a"))
        self.assert_longest(13.6, result)

    def test_a_profile_lowers_the_capacity_of_a_core_link(self):
        self.write("rate.txt", "1 100000\n")
        self.write("p.xml", PLATFORM_FILE.format(host="", routes="""
            <link id="core" bandwidth="8Mbps" latency="1ms" bandwidth_file="rate.txt"/>
            <route src="host-0" dst="host-1"><link_ctn id="slow"/><link_ctn id="core"/><link_ctn id="fast"/></route>"""))
        for count, transport, took_s in ((1, "none", 5), (2, "tcp", 10 * 1500 / 1448)):
            result = self.simulate(sender("a", "100kB", 5, "2s", more=f"count: {count}, hosts: [host-0]"), RECEIVER,
                                   platform="{ file: p.xml }", network=f"{{ transport: {transport} }}")
            self.assert_longest(took_s, result)
            self.assert_near(1, result["metrics"]["links"][0]["mean"])

    def test_shared_processors_report_the_speed_profile_that_they_ignore(self):
        self.write("speed.txt", "0 0.5\n")
        self.write("p.xml", PLATFORM_FILE.format(host='speed_file="speed.txt"', routes=HALF_DUPLEX))
        for processors in ("shared", "own"):
            result = self.simulate(sender(), RECEIVER, platform="{ file: p.xml }", processors=processors)
            self.assertEqual(processors == "shared", "speed profile of host-1" in str(self.advisories(result, "ignored_by_run")))


class Figures(SlowLinks):
    def test_transfers_fill_a_link_however_it_is_limited_and_whenever_the_run_ends(self):
        for sections in ({"faults": limit("8Mbps")}, {"platform": SLOW_STAR},
                         {"platform": SLOW_STAR, "stop_at": "6s", "code": CHECK_FAILED}):
            with self.subTest(sections):
                result = self.simulate("{ group: member, count: 5, stack: [hierarchy_member] }", OWNER, **sections)
                self.assertAlmostEqual(0.99, self.host(result, "host-0")["receiving"], delta=0.015)

    def test_a_message_that_the_end_cuts_off_has_used_its_receivers_link(self):
        ticks = "{ group: ticks, stack: [traffic], traffic: { to: b }, workload: { rate: 10/s, duration: 5s } }"
        for sections in ({"faults": limit("8Mbps, agents: b")}, {"platform": SLOW_STAR}):
            result = self.simulate(RECEIVER, sender(payload="10MB"), ticks, stop_at="5s", checks="[]", **sections)
            self.assert_near(1, self.host(result, "host-0")["receiving"])

    def test_a_queue_that_an_outage_discards_was_never_sent(self):
        result = self.simulate(sender(burst=10), sender("late", start="19s"), RECEIVER, platform=SLOW_STAR,
                               outages="[{ host: host-0, at: 2500ms, until: 3s }]")
        self.assert_near(2.5 / 20, self.host(result, "host-0")["sending"])
        self.assert_near((1 + 2 + 7 * 2.5) * 1e9, self.host(result, "host-0")["waited_ns"])

    def test_no_wait_counts_beyond_stop_at(self):
        # Messages that share a link end together, so none arrives and the checks have nothing to judge.
        for groups, waited_s, code in (((sender(burst=10), RECEIVER), 1 + 8 * 2.5, 0),
                                       ((RECEIVER, sender(more="count: 10")), 10 * (2.5 - 1), CHECK_FAILED),
                                       ((sender(), "{ group: b, count: 10, stack: [traffic] }"), 10 * 2.5, CHECK_FAILED)):
            result = self.simulate(*groups, platform=SLOW_STAR, stop_at="2500ms", code=code)
            self.assert_near(waited_s * 1e9, self.host(result, "host-0")["waited_ns"])

    def test_copies_wait_at_a_receiver_only_until_its_outage(self):
        result = self.simulate(RECEIVER, sender(more="count: 10"), platform=SLOW_STAR, outages="[{ host: host-0, at: 3500ms }]",
                               code=CHECK_FAILED)
        self.assert_near(10 * (3.5 - 1) * 1e9, self.host(result, "host-0")["waited_ns"])

    def test_segments_after_the_last_delivery_take_nothing_from_the_share_of_a_fast_link(self):
        result = self.simulate(sender(burst=10, more=NEAR), FAR_RECEIVER, platform=REGIONS, network="{ transport: tcp }",
                               stop_at="4500ms")
        self.assertAlmostEqual(0.008, self.host(result, "far-0")["receiving"], delta=0.0002)

    def test_a_queue_that_a_stop_discards_never_reaches_the_core(self):
        near = "hosts: [near], access_link: { upload: 8Mbps }"
        for stop in ({"outages": "[{ host: near-0, at: 2500ms }]"}, {"outages": "[{ link: near~far, at: 2500ms, until: 15s }]"},
                     {"faults": "[{ behaviour: crash, agents: a, at: 2500ms, queued: lost }]"}):
            result = self.simulate(sender(burst=10, more=near), sender("late", start="19s", more=near), FAR_RECEIVER,
                                   platform=REGIONS, **stop)
            self.assert_near(3.5 / 20, result["metrics"]["links"][0]["mean"])

    def test_a_pause_beyond_the_end_takes_nothing_from_the_handling(self):
        result = self.simulate("{ group: a, stack: [traffic], traffic: { to: b }, workload: { rate: 100/s, duration: 10s } }",
                               "{ group: b, stack: [traffic], handling: 5ms }", stop_at="10s", code=CHECK_FAILED,
                               faults="[{ behaviour: pause, agents: b, from: 8s, until: 15s }]")
        self.assert_near(0.4, self.host(result, "host-1")["handling"])

    def test_the_queue_of_one_sender_at_a_core_link_is_measured(self):
        metrics = self.simulate(sender(burst=4, more=NEAR), FAR_RECEIVER, platform=REGIONS, strict="true")["metrics"]
        self.assert_near(1.5e9, metrics["waited_ns"]["to_leave"])
        self.assert_near(1, metrics["links"][0]["mean"])

    def test_a_hosts_wait_counts_every_copy_of_a_broadcast(self):
        result = self.simulate(sender(), "{ group: b, count: 4, stack: [traffic] }", platform=SLOW_STAR)
        self.assert_near(4 * 3 * 1e9, self.host(result, "host-0")["waited_ns"])

    def test_a_stall_is_attributed_to_the_link_that_a_limit_has_filled(self):
        for transport in "none", "tcp":
            unicasts = sender(burst=3).replace("pattern: all", "pattern: random")
            result = self.simulate(unicasts, RECEIVER, platform=SLOW_STAR, network=f"{{ transport: {transport} }}",
                                   faults=limit("800kbps, agents: b, at: 500ms, until: 5500ms"))
            (note,) = self.advisories(result, "stall_on_full_link")
            self.assertRegex(note["text"], r"the downlink of b\[0\] for about (9\d|100)%")

    def test_a_stall_is_attributed_to_a_slow_link_beside_a_limited_one(self):
        """The limit on a[1] enters the estimate of its group, but says nothing about the link of a[0]."""
        senders = ("{ group: a, count: 2, stack: [traffic], traffic: { to: b, pattern: pair }, access_link: { upload: 8Mbps }, "
                   "workload: { requests: 1, payload: 5MB } }")
        faults = "[{ link: bandwidth, limit: 7Mbps, agents: 'a[1]' }, { behaviour: crash, agents: 'a[1]', at: 0s }]"
        result = self.simulate(senders, "{ group: b, count: 2, stack: [traffic] }", faults=faults,
                               expect="{ warnings: [idle_link_fault] }")
        (note,) = self.advisories(result, "stall_on_full_link")
        self.assertRegex(note["text"], r"the uplink of a\[0\] for about 100%")

    def test_the_summary_names_a_link_that_flows_fill(self):
        self.simulate(sender(more="count: 3"), RECEIVER, platform=SLOW_STAR, network="{ model: flow }")
        self.assertIn("bottleneck: b[0] downlink, 100% utilised", self.conclave("run", "s.yaml").stdout)

    def test_a_core_that_agents_share_is_the_bottleneck(self):
        result = self.simulate("{ group: a, stack: [traffic], traffic: { to: b }, workload: { rate: 300/s, duration: 5s } }",
                               "{ group: b, count: 4, hosts: [host-1], stack: [traffic], handling: 5ms }", processors="shared")
        self.assertEqual("the message handling of `b` on host-1", result["work_timing"]["messages"]["bottleneck"])


if __name__ == "__main__":
    unittest.main()
