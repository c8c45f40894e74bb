"""Order, shares, core links and platform files, in cases whose times follow from arithmetic. 1 MB takes 1 s at 8 Mbit/s."""

import json
import unittest

from slow_links_test import FAR_RECEIVER, NEAR, RECEIVER, REGIONS, SLOW_STAR, SlowLinks, limit, sender
from support import CHECK_FAILED, USAGE, unwrapped

FILE = "{ file: p.xml }"
FLOWS = "{ model: flow }"
SLOW_RECEIVER = "{ group: b, stack: [traffic], access_link: { download: 8Mbps } }"
THREE_RECEIVERS = "{ group: b, count: 3, stack: [traffic] }"
MIXED_SIZES = ("{ group: a, stack: [traffic], traffic: { to: b, pattern: all },"
               " workload: { requests: 20, every: 10ms, payload: 100kB, sizes: { distribution: lognormal, shape: 2, cap: 2MB } } }")
WIFI = """<zone id="cell" routing="Wifi"><prop id="access_point" value="base"/>{hosts}
  <link id="air" sharing_policy="WIFI" bandwidth="54Mbps,6Mbps" latency="0ms"/><router id="base"/></zone>"""


def hosts(count):
    return "".join(f'<host id="host-{number}" speed="1Gf"/>' for number in range(count))


def link(name, bandwidth="8Mbps", latency="1ms", more=""):
    return f'<link id="{name}" bandwidth="{bandwidth}" latency="{latency}" {more}/>'


def route(first, second, *links):
    hops = "".join(f'<link_ctn id="{name}"/>' for name in links)
    return f'<route src="host-{first}" dst="host-{second}">{hops}</route>'


def pairs(count):
    return [(first, second) for second in range(count) for first in range(second)]


class LinkRules(SlowLinks):
    def write_platform(self, body, config=""):
        self.write("p.xml", '<?xml version="1.0"?><!DOCTYPE platform SYSTEM "https://simgrid.org/simgrid.dtd">\n'
                            f'<platform version="4.1">{config}{body}</platform>')

    def write_zone(self, count, *parts, config=""):
        self.write_platform(f'<zone id="world" routing="Full">{hosts(count)}{"".join(parts)}</zone>', config)

    def deliveries(self):
        """Repeats the latest scenario with a trace."""
        self.conclave("run", "s.yaml", "--trace", "--out", "out", "--cause-runs", 0)
        events = map(json.loads, (self.folder / "out/trace.jsonl").read_text().splitlines()[1:])
        return [event for event in events if event.get("event") == "delivered"]

    def is_in_order(self):
        numbers = [event["message"] for event in self.deliveries()]
        self.assertGreater(len(numbers), 1)
        return numbers == sorted(numbers)

    def assert_shortest(self, expected_s, result):
        self.assert_near(expected_s, result["metrics"]["latency_ns"]["min"] / 1e9)


class Order(LinkRules):
    def test_raft_keeps_up_with_followers_whose_links_are_64_percent_busy(self):
        result = self.simulate("{ group: replica, count: 3, stack: [raft], raft: { first_leader: 0 } }",
                               "{ group: client, stack: [consensus_client],"
                               " workload: { rate: 80/s, start: 2s, duration: 10s, payload: 20kB } }",
                               platform="{ star: { latency: 10ms } }", faults=limit("20Mbps, agents: 'replica[1..2]'"))
        self.assertAlmostEqual(88e6, result["work_timing"]["requests"]["latency_ns"]["mean"], delta=3e6)

    def test_a_slow_link_and_a_limit_keep_the_order_and_count_the_wait_at_the_receiver(self):
        nominal = self.simulate(MIXED_SIZES, SLOW_RECEIVER)["metrics"]["waited_ns"]
        self.assertTrue(self.is_in_order())
        limited = self.simulate(MIXED_SIZES, RECEIVER, faults=limit("8Mbps, agents: b"))["metrics"]["waited_ns"]
        self.assertTrue(self.is_in_order())

        self.assertLess(nominal["to_leave"], 0.01 * nominal["to_come_in"])
        self.assert_near(nominal["to_come_in"], limited["to_come_in"])

    def test_a_fault_still_reorders(self):
        self.simulate(MIXED_SIZES, SLOW_RECEIVER, faults="[{ link: reorder, spread: 5s, probability: 50% }]")
        self.assertFalse(self.is_in_order())

    def test_a_falling_latency_keeps_the_order(self):
        self.write("latency.txt", "0.1 0.001\n")
        self.write_zone(2, link("cable", "1Gbps", "500ms", 'latency_file="latency.txt"'), route(0, 1, "cable"))
        self.simulate(MIXED_SIZES, RECEIVER, platform=FILE)
        self.assertTrue(self.is_in_order())

    def test_messages_after_a_crash_stay_behind_those_that_had_left(self):
        crash = "[{ behaviour: crash, agents: a, at: 95ms, until: 96ms, queued: lost }]"
        self.simulate(MIXED_SIZES, SLOW_RECEIVER.replace("8Mbps", "800kbps"), faults=crash, stop_at="100s", checks="[]")
        self.assertTrue(self.is_in_order())


class Flows(LinkRules):
    def test_flows_that_leave_together_meet_their_receivers_links(self):
        for network in (FLOWS, "{ model: flow, fluid: CM02 }"):
            self.assert_shortest(1, self.simulate(sender(), SLOW_RECEIVER.replace("b,", "b, count: 20,"), network=network))

    def test_a_far_flow_gets_an_equal_share_unless_cm02_is_stated(self):
        groups = sender("near", "20MB", more=NEAR), sender("far", more="hosts: [far]"), f"{{ group: b, {NEAR}, stack: [traffic] }}"
        platform = "{ regions: { names: [near, far], round_trips: [[2ms, 20ms], [20ms, 2ms]], bandwidth: 8Mbps } }"
        self.assert_shortest(2.01, self.simulate(*groups, platform=platform, network=FLOWS))
        self.assert_shortest(11.01, self.simulate(*groups, platform=platform, network="{ model: flow, fluid: CM02 }"))

    def test_shares_stay_equal_when_a_profile_changes_a_latency(self):
        # The profile meets the far flow first in its latency, and then while it sends.
        self.write("latency.txt", "0.05 0.0001\n1 0.2\n")
        self.write_zone(3, link("near", "1Gbps"), link("far", "1Gbps", "100ms", 'latency_file="latency.txt"'), link("shared"),
                        route(0, 1, "near", "far"), route(0, 2, "near", "shared"), route(1, 2, "far", "shared"))
        result = self.simulate(sender("near", "3MB"), sender("far"), RECEIVER, platform=FILE, network=FLOWS)
        self.assert_shortest(2.101, result)
        self.assert_longest(4.002, result)

    def test_a_rising_profile_does_not_abort_lv08(self):
        self.write("rate.txt", "0 125000\n1 12500000\n")
        self.write_zone(2, link("cable", "100Mbps", more='sharing_policy="SPLITDUPLEX" bandwidth_file="rate.txt"'),
                        '<route src="host-0" dst="host-1"><link_ctn id="cable" direction="UP"/></route>')
        result = self.simulate(sender(payload="5MB", start="500ms"), RECEIVER, platform=FILE,
                               network="{ model: flow, fluid: LV08 }")
        self.assertAlmostEqual(0.92, result["metrics"]["latency_ns"]["max"] / 1e9, delta=0.02)

    def test_the_fluid_model_that_earlier_releases_recorded_needs_no_note(self):
        for fluid, is_noted in (("CM02", False), ("LV08", True)):
            result = self.simulate(sender(), RECEIVER, network=f"{{ fluid: {fluid} }}")
            self.assertEqual(is_noted, bool(self.advisories(result, "no_effect")))


class CoreLinks(LinkRules):
    def test_a_message_speeds_up_when_a_dip_ends(self):
        self.write("rate.txt", "0 10000\n1 1000000\n")
        self.write_zone(2, link("first", "1Gbps"), link("core", more='bandwidth_file="rate.txt"'), link("last", "1Gbps"),
                        route(0, 1, "first", "core", "last"))
        self.assert_longest(1.99, self.simulate(sender(), RECEIVER, platform=FILE, strict="true"))

    def test_an_outage_loses_only_the_copies_that_cross_meanwhile(self):
        result = self.simulate(sender(burst=10, more=NEAR), FAR_RECEIVER, platform=REGIONS, checks="[]",
                               outages="[{ link: near~far, at: 2500ms, until: 3500ms }]")
        self.assertEqual(8, result["metrics"]["messages_delivered"])

    def test_an_outage_of_the_sender_loses_its_queue(self):
        for outage in ("host: near-0", "link: near-0.link"):
            result = self.simulate(sender(burst=10, more=NEAR), FAR_RECEIVER, platform=REGIONS, checks="[]",
                                   outages=f"[{{ {outage}, at: 2500ms }}]")
            self.assertEqual(2, result["metrics"]["messages_delivered"])

    def test_the_queues_for_all_regions_share_a_limit(self):
        trips = [["1ms" if row == column else "10ms" for column in range(4)] for row in range(4)]
        platform = f"{{ regions: {{ names: [near, b, c, d], round_trips: {trips}, core_bandwidth: 8Mbps }} }}"
        groups = sender(payload="100kB", burst=30, more=NEAR), "{ group: b, count: 3, hosts: [b, c, d], stack: [traffic] }"

        # After one second, 6 MB remain.
        for rate, took_s in (("4Mbps", 13), ("16Mbps", 4), ("100Mbps", 3)):
            result = self.simulate(*groups, platform=platform, faults=limit(f"{rate}, agents: a, from: 1s"), stop_at="60s")
            self.assertAlmostEqual(took_s, result["metrics"]["latency_ns"]["max"] / 1e9, delta=0.06)


class OutagesOfQueues(LinkRules):
    """Ten messages of 100 kB queue at a link that needs 0.1 s for each, or 0.104 s under TCP."""

    def places(self):
        self.write_zone(2, link("pipe", more='sharing_policy="FATPIPE"'), route(0, 1, "pipe"))
        ten = sender(payload="100kB", burst=10)
        return (("link: near~far", (sender(payload="100kB", burst=10, more=NEAR), FAR_RECEIVER), {"platform": REGIONS}),
                ("link: host-1.link", (ten, SLOW_RECEIVER), {}),
                ("link: pipe", (ten, RECEIVER), {"platform": FILE}))

    def metrics(self, groups, **sections):
        exact, windowed = (self.simulate(*groups, executor=name, checks="[]", **sections) for name in ("exact", "windowed"))
        self.assertEqual(exact["fingerprint"], windowed["fingerprint"])
        return exact["metrics"]

    def test_only_the_messages_before_a_lasting_outage_arrive(self):
        host = "host: host-1", (sender(payload="100kB", burst=10), SLOW_RECEIVER), {"code": CHECK_FAILED}
        for where, groups, sections in (*self.places(), host):
            for network in ("{}", "{ transport: tcp, user_timeout: 2s }"):
                with self.subTest(where=where, network=network):
                    metrics = self.metrics(groups, network=network, outages=f"[{{ {where}, at: 600ms }}]", **sections)
                    self.assertEqual(5, metrics["messages_delivered"])
                    self.assertEqual(5, metrics["messages_dropped"])

    def test_broadcasts_lose_only_the_copies_that_cross_a_link_during_its_outage(self):
        groups = sender(payload="100kB", more="count: 10"), "{ group: b, count: 20, stack: [traffic] }"
        for sections in ({"platform": "{ star: { upload: 10Gbps, download: 8Mbps } }"}, {"faults": limit("8Mbps, agents: b")}):
            metrics = self.metrics(groups, outages="[{ link: host-10.link, at: 350ms, until: 550ms }]", **sections)

            # All ten copies for that host share its link throughout the outage.
            self.assertEqual(200 - 10, metrics["messages_delivered"])

    def test_tcp_repeats_what_an_outage_has_lost_and_keeps_the_order(self):
        for where, groups, sections in self.places():
            for queue in ("fifo", "fair"):
                with self.subTest(where=where, queue=queue):
                    metrics = self.metrics(groups, network=f"{{ transport: tcp, queue: {queue} }}",
                                           outages=f"[{{ {where}, at: 300ms, until: 400ms }}]", **sections)
                    self.assertEqual(10, metrics["messages_delivered"])
                    self.assertTrue(self.is_in_order())

                    # The link loses the outage, and at most a burst of 66 ms at each of its ends.
                    self.assertTrue(1.036 + 0.1 < metrics["latency_ns"]["max"] / 1e9 < 1.036 + 0.1 + 2 * 0.066 + 0.05)


class FatPipes(LinkRules):
    def over_tcp(self, payload, more=""):
        self.write_zone(2, link("first", "1Gbps"), link("pipe", more=f'sharing_policy="FATPIPE" {more}'), link("last", "1Gbps"),
                        route(0, 1, "first", "pipe", "last"))
        return self.simulate(sender(payload=payload), RECEIVER, platform=FILE, network="{ transport: tcp }")

    def test_tcp_follows_a_profile_at_once(self):
        # With its headers the message has 1.036 MB, of which 0.5 MB cross before the change.
        for bytes_per_second in (250_000, 4_000_000):
            self.write("rate.txt", f"0.5 {bytes_per_second}\n")
            took_s = self.over_tcp("1MB", 'bandwidth_file="rate.txt"')["metrics"]["latency_ns"]["max"] / 1e9
            self.assertAlmostEqual(0.5 + 536_000 / bytes_per_second, took_s, delta=0.02)

    def test_a_long_queue_of_tcp_gets_a_note(self):
        (note,) = self.advisories(self.over_tcp("5MB"), "long_queue")
        self.assertIn("the route from a[0] to b[0]", note["text"])
        self.assertNotIn("fair", note["text"])
        self.assertFalse(self.advisories(self.over_tcp("900kB"), "long_queue"))

    def test_the_priorities_of_a_pair_share_one_rate(self):
        self.write_zone(2, link("first", "1Gbps"), link("pipe", more='sharing_policy="FATPIPE"'), route(0, 1, "first", "pipe"))
        rules = "[{ when: { fields: { number: 2 } }, priority: 1 }]"
        self.assert_longest(2, self.simulate(sender(burst=2), RECEIVER, platform=FILE, messages=rules))

    def test_cm02_weighs_flows_there_too(self):
        self.write_zone(3, link("pipe", more='sharing_policy="FATPIPE"'), link("long", "1Gbps", "9ms"),
                        route(0, 1, "pipe"), route(0, 2, "pipe", "long"))
        groups = sender(), "{ group: b, count: 2, stack: [traffic] }"
        self.assert_longest(1.01, self.simulate(*groups, platform=FILE, network=FLOWS))

        # The far flow has a tenth of the rate until the near one ends.
        self.assert_longest(1.9, self.simulate(*groups, platform=FILE, network="{ model: flow, fluid: CM02 }"))


class PlatformFiles(LinkRules):
    def assert_copies_travel_together(self):
        for network, took_s in (("{}", 1), (FLOWS, 1), ("{ transport: tcp }", 1500 / 1448)):
            self.assert_longest(took_s, self.simulate(sender(), THREE_RECEIVERS, platform=FILE, network=network, strict="true"))

    def refusal_of_flows(self, faults):
        self.write("s.yaml", f"agents: [{sender()}, {THREE_RECEIVERS}]\nplatform: {FILE}\nnetwork: {FLOWS}\nfaults: {faults}")
        return unwrapped(self.expect(USAGE, self.conclave("run", "s.yaml")).stderr)

    def test_each_copy_takes_its_own_cable(self):
        self.write_zone(4, *(link(f"c{a}{b}") for a, b in pairs(4)), *(route(a, b, f"c{a}{b}") for a, b in pairs(4)))
        self.assert_copies_travel_together()
        self.assert_longest(1, self.simulate(sender(more="count: 3"), RECEIVER, platform=FILE, strict="true"))
        self.assert_longest(3, self.simulate(sender(), THREE_RECEIVERS, platform=FILE, faults=limit("8Mbps, agents: a")))

    def test_so_it_does_if_routes_are_looked_up_on_demand(self):
        self.write_zone(4, *(link(f"c{b}") for b in (1, 2, 3)), *(route(0, b, f"c{b}") for b in (1, 2, 3)))
        self.assert_copies_travel_together()

    def test_a_fat_pipe_gives_each_copy_its_whole_rate(self):
        self.write_zone(4, link("pipe", more='sharing_policy="FATPIPE"'), *(route(a, b, "pipe") for a, b in pairs(4)))
        self.assert_copies_travel_together()
        self.assertIn("cannot limit one host's flows on `pipe`", self.refusal_of_flows(limit("4Mbps, agents: a")))

        self.write_zone(4, *(link(f"p{a}", more='sharing_policy="FATPIPE"') for a in range(4)),
                        *(route(a, b, f"p{a}", f"p{b}") for a, b in pairs(4)))
        self.assert_copies_travel_together()

    def test_too_many_fat_pipes_get_a_note(self):
        self.write_platform(f'<zone id="world" routing="Floyd">{hosts(257)}<router id="hub"/>' + "".join(
            link(f"p{a}", more='sharing_policy="FATPIPE"') for a in range(257)) + "".join(
            f'<route src="host-{a}" dst="hub"><link_ctn id="p{a}"/></route>' for a in range(257)) + "</zone>")
        result = self.simulate(sender(payload="1kB"), "{ group: b, count: 256, stack: [traffic] }", platform=FILE)
        self.assertIn("`FATPIPE` at the access link of host-0", self.advisories(result, "ignored_by_run")[0]["text"])

    def test_copies_that_share_one_of_several_cables_take_turns(self):
        self.write_zone(4, *(link(name) for name in ("left", "right", "far")), route(0, 1, "left"), route(0, 2, "right"),
                        route(0, 3, "right", "far"))
        self.assert_longest(2, self.simulate(sender(), THREE_RECEIVERS, platform=FILE))

    def test_wifi_has_its_declared_rate_and_refuses_a_limit_on_flows(self):
        self.write_platform(WIFI.format(hosts=hosts(4)))
        groups = ("{ group: replica, count: 3, stack: [raft] }",
                  "{ group: client, stack: [consensus_client], workload: { requests: 20, payload: 1kB } }")
        result = self.simulate(*groups, platform=FILE, network=FLOWS, strict="true")
        self.assertLess(result["work_timing"]["requests"]["latency_ns"]["max"], 1e9)

        # Between two stations, a flow crosses the air twice.
        result = self.simulate(sender(payload="27MB"), RECEIVER, platform=FILE, network=FLOWS, strict="true")
        self.assert_longest(8, result)
        self.assert_near(1, result["metrics"]["links"][0]["mean"])

        self.assert_longest(8, self.simulate(sender(payload="27MB"), RECEIVER, platform=FILE, strict="true"))
        self.assertIn("`air`", self.refusal_of_flows(limit("1Mbps, agents: a")))

    def test_a_note_names_the_settings_that_a_run_ignores(self):
        self.write_zone(2, link("cable"), route(0, 1, "cable"), config="""<config>
            <prop id="network/bandwidth-factor" value="0.5"/><prop id="network/TCP-gamma" value="1000"/></config>""")
        for network in "{}", FLOWS:
            result = self.simulate(sender(), RECEIVER, platform=FILE, network=network, strict="true")
            self.assert_longest(2, result)
            self.assertTrue(self.advisories(result, "ignored_by_run")[0]["text"].endswith(": the setting `network/TCP-gamma`"))

        result = self.simulate(sender(), RECEIVER, platform=FILE, network="{ model: flow, fluid: LV08 }")
        self.assertFalse(self.advisories(result, "ignored_by_run"))

    def test_a_repeating_profile_asks_for_stop_at(self):
        self.write("rate.txt", "0 1000000\n1 500000\nLOOPAFTER 1\n")
        self.write_zone(2, link("cable", more='bandwidth_file="rate.txt"'), route(0, 1, "cable"))
        self.write("s.yaml", f"platform: {FILE}\nagents: [{sender()}, {RECEIVER}]")
        self.assertIn("give the scenario a `stop_at`", " ".join(self.expect(USAGE, self.conclave("run", "s.yaml")).stderr.split()))
        self.assert_longest(1, self.simulate(sender(), RECEIVER, platform=FILE, stop_at="10s"))


class Queues(LinkRules):
    def test_a_note_names_the_link_that_held_more_than_a_second_of_data(self):
        for groups, sections, place in (
                ((sender(burst=4), RECEIVER), {"platform": SLOW_STAR}, "the uplink of a[0]"),
                ((sender(), "{ group: b, count: 4, stack: [traffic] }"), {"platform": SLOW_STAR}, "the uplink of a[0]"),
                ((sender(more="count: 4"), RECEIVER), {"platform": SLOW_STAR}, "the downlink of b[0]"),
                ((sender(more="count: 4"), RECEIVER), {"faults": limit("8Mbps, agents: b")}, "the downlink of b[0]"),
                ((sender(burst=4, more=NEAR), FAR_RECEIVER), {"platform": REGIONS}, "link `near~far_UP`")):
            for executor in ("exact", "windowed"):
                (note,) = self.advisories(self.simulate(*groups, executor=executor, strict="true", **sections), "long_queue")
                self.assertIn(place, note["text"])
                self.assert_near(3e9, note["values"]["wait_ns"])

    def test_one_long_message_is_no_queue(self):
        for groups in ((sender(payload="5MB"), RECEIVER), (sender(payload="900kB", burst=2), RECEIVER)):
            self.assertFalse(self.advisories(self.simulate(*groups, platform=SLOW_STAR), "long_queue"))

    def test_the_advised_options_of_tcp_let_votes_pass_a_long_queue(self):
        votes = f"{{ group: votes, {NEAR}, stack: [traffic], traffic: {{ to: b }}, workload: {{ rate: 2/s, duration: 10s }} }}"
        groups = sender(payload="4MB", more=f"count: 3, {NEAR}"), votes, FAR_RECEIVER
        plain = self.simulate(*groups, platform=REGIONS, network="{ transport: tcp }", stop_at="30s")
        self.assertRegex(self.advisories(plain, "long_queue")[0]["text"], "link `near~far_UP` held .*queue: fair.*hystart")
        self.assertGreater(plain["metrics"]["latency_ns"]["p50"], 1e9)

        for option in ("queue: fair", "hystart: true"):
            advised = self.simulate(*groups, platform=REGIONS, network=f"{{ transport: tcp, {option} }}", stop_at="30s")
            self.assertLess(advised["metrics"]["latency_ns"]["p50"], 0.5e9)
            self.assertNotIn(option, str(self.advisories(advised, "long_queue")))

    def test_no_wait_of_tcp_counts_beyond_stop_at(self):
        for groups, key in (((sender(payload="10kB"), "{ group: b, count: 400, stack: [traffic] }"), "to_leave"),
                            ((sender(payload="10kB", more="count: 400"), RECEIVER), "to_come_in")):
            result = self.simulate(*groups, platform=SLOW_STAR, network="{ transport: tcp }", stop_at="1s", checks="[]")
            self.assertTrue(0.5e9 < result["metrics"]["waited_ns"][key] < 1e9)

    def test_a_stall_is_attributed_to_the_downlink_that_a_broadcast_has_filled(self):
        for limited, named in (("b", r"b\[0\]"), ("'b[2]'", r"b\[2\]")):
            result = self.simulate(sender(payload="5MB"), THREE_RECEIVERS, faults=limit(f"8Mbps, agents: {limited}"), stop_at="60s")
            self.assertRegex(self.advisories(result, "stall_on_full_link")[0]["text"], f"the downlink of {named}")


if __name__ == "__main__":
    unittest.main()
