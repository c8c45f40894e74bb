"""A profile, loopback or factor that a platform file declares holds, or the file is refused. 1 MB takes 1 s at 1 MBps."""

import unittest

from link_rules_test import FILE, FLOWS, LinkRules, link, route
from slow_links_test import RECEIVER, sender
from support import OK, USAGE

CLUSTER = '<cluster id="c" prefix="host-" suffix="" radical="0-1" speed="1Gf" bw="1Gbps" lat="50us" %s/>'
LOOPBACK = 'loopback_bw="1MBps" loopback_lat="100ms"'
FAT_PIPE = 'sharing_policy="FATPIPE"'


def config(**settings):
    properties = (f'<prop id="network/{key.replace("_", "-")}" value="{value}"/>' for key, value in settings.items())
    return f"<config>{''.join(properties)}</config>"


def on_one_host(*groups):
    return [group.replace("{", "{ hosts: [host-0],", 1) for group in groups]


class Declarations(LinkRules):
    def refusal(self, *groups):
        self.write("s.yaml", f"platform: {FILE}\nagents: [{', '.join(groups or (sender(), RECEIVER))}]")
        return " ".join(self.expect(USAGE, self.conclave("run", "s.yaml")).stderr.split())


class Profiles(Declarations):
    def test_a_missing_profile_is_refused(self):
        for part in link("unused", more='bandwidth_file="slow.txt"'), '<trace id="t" file="slow.txt" periodicity="1"/>':
            self.write_zone(2, link("cable"), "\n", part, route(0, 1, "cable"))
            self.assertRegex(self.refusal(), "line 3: the profile `slow.txt` does not exist")

    def test_a_profile_without_numbers_is_refused(self):
        self.write("slow.txt", "time bandwidth\n")
        self.write_zone(2, link("cable", more='bandwidth_file="slow.txt"'), route(0, 1, "cable"))
        self.assertRegex(self.refusal(), "cannot read a number in .* or in `slow.txt`")

    def test_a_trace_for_a_link_is_refused(self):
        self.write_zone(2, link("cable"), route(0, 1, "cable"), '<trace id="t" periodicity="-1">0 1000</trace>',
                        '<trace_connect kind="BANDWIDTH" trace="t" element="cable"/>')
        self.assertIn("`cable`; expected a `bandwidth_file`", self.refusal())


class BadFiles(Declarations):
    def validated(self, content, code=USAGE):
        self.write("bad.xml", '<?xml version="1.0"?><!DOCTYPE platform SYSTEM "https://simgrid.org/simgrid.dtd">\n'
                              f'<platform version="4.1">{content}</platform>')
        self.write("s.yaml", f"platform: {{ file: bad.xml }}\nagents: [{sender()}, {RECEIVER}]")
        return " ".join(self.expect(code, self.conclave("validate", "s.yaml")).stderr.split())

    def test_what_simgrid_cannot_load_gets_its_cause(self):
        nested = "".join(f'<zone id="z{level}" routing="Full">' for level in range(500)) + CLUSTER % "" + "</zone>" * 500
        unrouted = '<zone id="z" routing="Dijkstra"><host id="host-0" speed="1Gf"/><host id="host-1" speed="1Gf"/></zone>'
        for content, cause in ((nested, "line 2: elements are nested more than 100 deep"), (unrouted, "a host without a route"),
                               (CLUSTER.replace("0-1", "0-2000000000") % "", "line 2: `radical` names 2000000001 hosts")):
            self.assertIn(cause, self.validated(content))

    def test_many_settings_take_linear_time(self):
        settings = "".join(f'<prop id="other/{number:0100}" value="1"/>' for number in range(100_000))
        self.validated(f"<config>{settings}</config>{CLUSTER % ''}", OK)


class Loopbacks(Declarations):
    def test_every_way_to_declare_a_loopback_holds(self):
        platforms = {"cluster": lambda: self.write_platform(CLUSTER % LOOPBACK),
                     "config": lambda: self.write_platform(CLUSTER % "", config(loopback_bw=1e6, loopback_lat=0.1)),
                     "route": lambda: self.write_zone(1, link("self", "1MBps", "100ms", FAT_PIPE), route(0, 0, "self"))}
        for name, write in platforms.items():
            for network in "{}", FLOWS:
                with self.subTest(name, network=network):
                    write()
                    self.assert_longest(1.1, self.simulate(*on_one_host(sender(), RECEIVER), platform=FILE, network=network))

    def test_a_connection_has_the_rate_of_its_loopback(self):
        self.write_platform(CLUSTER % 'loopback_bw="1MBps" loopback_lat="10us"')
        result = self.simulate(*on_one_host(sender(), RECEIVER), platform=FILE, network="{ transport: tcp }")
        self.assertTrue(1e9 < result["metrics"]["latency_ns"]["max"] < 1.1e9)

    def test_each_pair_has_the_whole_rate_and_its_messages_queue(self):
        self.write_platform(CLUSTER % LOOPBACK)
        groups = on_one_host(sender(burst=2), "{ group: b, count: 3, stack: [traffic] }")
        for executor in "exact", "windowed":
            result = self.simulate(*groups, platform=FILE, executor=executor)
            self.assert_shortest(1.1, result)
            self.assert_longest(2.1, result)

    def test_an_undeclared_loopback_carries_ten_gigabytes_a_second(self):
        self.write_platform(CLUSTER % "")
        result = self.simulate(*on_one_host(sender(payload="100MB"), RECEIVER), platform=FILE)
        self.assertAlmostEqual(10.01e6, result["metrics"]["latency_ns"]["max"], delta=1e3)

    def test_a_shared_loopback_is_refused_if_agents_need_it(self):
        self.write_zone(2, link("self"), link("cable"), route(0, 0, "self"), route(0, 1, "cable"))
        self.assertIn("FATPIPE", self.refusal(*on_one_host(sender(), RECEIVER)))
        self.assert_longest(1, self.simulate(sender(), RECEIVER, platform=FILE))


class Factors(Declarations):
    def test_messages_and_flows_obey_both_factors(self):
        self.write_zone(2, link("cable", latency="100ms"), route(0, 1, "cable"),
                        config=config(bandwidth_factor=0.5, latency_factor=3))
        for network in "{}", FLOWS:
            self.assert_longest(2.3, self.simulate(sender(), RECEIVER, platform=FILE, network=network))

    def test_a_factor_applies_to_a_profile(self):
        self.write("rate.txt", "1 500000\n")
        self.write_zone(2, link("cable", more='bandwidth_file="rate.txt"'), route(0, 1, "cable"),
                        config=config(bandwidth_factor=0.5))
        self.assert_longest(3, self.simulate(sender(), RECEIVER, platform=FILE))

    def test_a_factor_applies_to_a_loopback(self):
        self.write_platform(CLUSTER % LOOPBACK, config(bandwidth_factor=0.5, latency_factor=3))
        for network in "{}", FLOWS:
            self.assert_longest(2.3, self.simulate(*on_one_host(sender(), RECEIVER), platform=FILE, network=network))

    def test_a_factor_of_zero_is_refused(self):
        self.write_zone(2, link("cable"), route(0, 1, "cable"), config=config(bandwidth_factor=0))
        self.assertIn("`network/bandwidth-factor` is 0", self.refusal())


if __name__ == "__main__":
    unittest.main()
