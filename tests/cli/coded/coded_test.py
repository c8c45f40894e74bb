"""The layer `coded`: sizes and times that can be computed by hand, repair, Byzantine members, and the protocols inside it."""

import json
import math
import unittest

from coded_known_answers import ROWS
from consensus_protocols import BYZANTINE, ROTATING_PROPOSER
from support import CHECK_FAILED, OK, PROGRAM, USAGE, CliTest

RELAYING = ["coded_relay", "coded_repair"]
SAFETY = ["agreement", "validity", "integrity", "total_order"]
ITEM_BYTES = 8  # that `gossip_peer` adds to its payload


def world(groups, faults=(), bandwidth="1Gbps", **more):
    """A message takes 2 ms on an idle network."""
    hosts = sum(group["count"] for group in groups)
    return {"seed": 1, "platform": {"star": {"hosts": hosts, "latency": "1ms", "bandwidth": bandwidth}},
            "crypto": {"signatures": "modelled"}, "agents": groups, "faults": list(faults), "stop_at": "60s", **more}


def peers(count=10, faults=(), payload=100_000, messages=1, every="1s", keys=None, **options):
    plan = {"messages": messages, "publishers": 1, "every": every, "payload": f"{payload - ITEM_BYTES}B"}
    group = {"group": "peer", "count": count, "stack": ["coded", "gossip_peer"], "coded": options, "gossip_peer": plan}
    return world([{**group, **(keys or {})}], faults, network={"header": "0B"})


def replicas(stack, faults=(), payload="200kB", count=7, requests=4, **more):
    """The client has the same delivery layers."""
    outer = stack[:stack.index("coded")] if "coded" in stack else []
    groups = [{"group": "replica", "count": count, "stack": stack},
              {"group": "client", "count": 1, "stack": [*outer, "consensus_client"],
               "workload": {"requests": requests, "every": "1s", "payload": payload}}]
    return world(groups, faults, **{"checks": SAFETY, **more})


def silent(agents):
    return {"behaviour": "withhold", "agents": agents, "kinds": RELAYING}


def message_bytes(payload, needed, positions, slices=1, fragments=1):
    return 136 + fragments * (8 + math.ceil(payload / (slices * needed)) + 32 * math.ceil(math.log2(positions)))


class CodedTest(CliTest):
    def simulate(self, content, *arguments, code=OK):
        return self.run_json(self.write("s.yaml", json.dumps(content)), "--no-trace", "--cause-runs=0", *arguments, code=code)

    def coded(self, content):
        """The outcome of a run in which the checker must hold, if it has anything to judge."""
        result = self.conclave("run", self.write("s.yaml", json.dumps({**content, "checks": ["coded_consistency"]})),
                               "--no-trace", "--cause-runs=0", "--json")
        self.assertIn(result.returncode, (OK, CHECK_FAILED), result.stderr)
        self.report = json.loads(result.stdout)
        check = self.report["checks"][0]
        self.assertTrue(check["verdict"] == "pass" or check["judged"] == 0, check)
        return self.report["outcome"]["coded"]


class KnownAnswers(CodedTest):
    def test_sizes_on_the_wire(self):
        each = message_bytes(100_000, needed=4, positions=10)
        outcome = self.coded(peers())
        self.assertEqual({"messages": 9, "fragments": 9, "bytes": 9 * each}, outcome["dispersal"])
        self.assertEqual({"messages": 72, "fragments": 72, "bytes": 72 * each}, outcome["relay"])
        self.assertEqual([9 * each] + 9 * [8 * each], [member["upload_bytes"] for member in outcome["by_member"]])
        self.assertEqual({"surplus": 9 * (9 - 4), "invalid": 0, "stale": 0}, outcome["useless_fragments"])
        self.assertEqual((1, 9, 0), (outcome["complete"], outcome["deliveries"], outcome["repair"]["requests"]))
        self.assertEqual(81 * each, self.report["metrics"]["bytes_sent"])

    def test_slices_reach_every_member_once(self):
        apart, merged = (self.coded(peers(relays="by_stake", merge=merge)) for merge in (False, True))
        received = apart["dispersal"]["fragments"] + apart["relay"]["fragments"]
        self.assertEqual(9 * 4 * 64, received)
        each = message_bytes(100_000, 32, 256, slices=4)
        self.assertEqual(received * each, apart["dispersal"]["bytes"] + apart["relay"]["bytes"])
        self.assertEqual(9 * 4 * 32, merged["useless_fragments"]["surplus"])
        self.assertEqual(apart["relay"]["fragments"], merged["relay"]["fragments"])
        self.assertEqual(9 * 9, merged["relay"]["messages"])

    def test_upload_time_of_the_origin(self):
        """1 MB to 50 peers at 1 Gbit/s takes 400 ms in whole copies, and 16 ms in fragments of which half suffice."""
        for needed, without_headers_ns in ((1, 400e6), (25, 16e6)):
            content = peers(51, [silent("peer[1..50]")], 1_000_000, needed=needed, repair=False)
            file = self.write("s.yaml", json.dumps(content))
            self.run_json(file, "--out", f"run{needed}", code=CHECK_FAILED)  # `coverage` has no honest peer to judge
            events = map(json.loads, (self.folder / f"run{needed}/trace.jsonl").read_text().splitlines())
            last = max(event["t"] for event in events if event.get("event") == "delivered")
            self.assertEqual(2_000_000 + without_headers_ns + 50 * 8 * (144 + 6 * 32), last)

    def test_two_hops_and_the_costs_of_coding(self):
        def latency(**options):
            return self.coded(peers(4, payload=2_000_000, **options))["time_to_100_members_ns"]["max"]

        # The origin sends 3 fragments, and each relay forwards its own twice. Copies share their links, so a
        # member has its second fragment one packet before the end of 3 + 2 transmissions.
        fragment_bytes = message_bytes(2_000_000, 2, 4)
        self.assertEqual(4_000_000 + 8 * (5 * fragment_bytes - 1500), latency())
        self.assertEqual(latency() + 6_000_000, latency(decode_per_mb="3ms"))
        self.assertEqual(latency() + 2_000_000, latency(encode_per_mb="1ms"))  # the origin's part precedes the dispersal
        self.assertEqual(2_000_000, self.coded(peers(4, payload=2_000_000, encode_per_mb="1ms"))["by_broadcast"][0]["dispersed_ns"])

    def test_failure_rates_of_slices(self):
        published = [0.689414, 0.002132, 0.000048]
        self.assertEqual(published, [round(row.slice_failure(), 6) for row in ROWS[:3]])
        for row in ROWS[:2] + ROWS[3:]:
            with self.subTest(row):
                _, least, most = row.interval(row.broadcasts)
                self.assertIn(row.failures(PROGRAM, row.broadcasts), range(least, most + 1))


class Stake(CodedTest):
    def test_relays_upload_in_proportion_to_their_stake(self):
        outcome = self.coded(peers(4, payload=3_000_000, keys={"stake": [0, 60, 30, 10]}, relays="by_stake"))
        uploads = [member["upload_bytes"] for member in outcome["by_member"][1:]]
        for share, upload in zip((0.6, 0.3, 0.1), uploads):
            self.assertAlmostEqual(share, upload / sum(uploads), delta=0.025)  # 4 standard errors of 5,888 samples

    def test_shares_of_members_and_of_stake_differ(self):
        crash = {"behaviour": "crash", "agents": "peer[2..3]", "at": "0s"}
        outcome = self.coded(peers(4, [crash], keys={"stake": [400, 267, 167, 166]}))
        reached = [outcome[f"time_to_{mark}_ns"]["count"] for mark in ("67_members", "67_stake", "90_stake")]
        self.assertEqual([0, 1, 0], reached)
        self.assertEqual(0, outcome["repair"]["requests"], "the default `needed` allows for two faulty members here")

    def test_redundancy_that_skewed_stake_adds_gets_a_note(self):
        skewed = {"stake": [50, 30, 13] + [1] * 7}
        notes = self.simulate(peers(keys=skewed))["notes"]
        self.assertRegex(" ".join(notes), "is 1 instead of 4.* 10.0 times a broadcast instead of 2.5 times.*`relays: by_stake`")
        for content in (peers(keys=skewed, relays="by_stake"), peers(keys=skewed, needed=1), peers(keys={"stake": [5] * 10})):
            self.assertNotIn("instead of", " ".join(self.simulate(content)["notes"]))


class Repair(CodedTest):
    def test_n_minus_1_minus_k_silent_relays_need_no_repair(self):
        outcome = self.coded(peers(10, [silent("peer[1..5]")]))
        self.assertEqual((1, 0), (outcome["complete"], outcome["repair"]["requests"]))

    def test_one_more_needs_one_fragment_for_each_other_member(self):
        outcome = self.coded(peers(10, [silent("peer[1..6]")]))
        self.assertEqual(1, outcome["complete"])
        self.assertEqual([3, 3, 3], [outcome["repair"][key] for key in ("requests", "fragments", "deliveries")])
        outcome = self.coded(peers(10, [silent("peer[1..6]")], repair=False))
        self.assertEqual((0, 6, 0), (outcome["complete"], outcome["deliveries"], outcome["repair"]["requests"]))

    def test_other_members_answer_if_the_origin_does_not(self):
        faults = [{"behaviour": "withhold", "agents": "peer[0..8]", "kinds": RELAYING, "to": ["peer[9]"], "until": "10ms"},
                  silent("peer[0]") | {"from": "10ms"}]
        outcome = self.coded(peers(10, faults))
        self.assertEqual((9, 1), (outcome["deliveries"], outcome["repair"]["deliveries"]))

    def test_requests_end(self):
        outcome = self.coded(peers(10, [silent("peer")], repair_attempts=3))
        self.assertEqual((27, {"repair_attempts": 9}), (outcome["repair"]["requests"], outcome["limits_reached"]))

    def test_repair_resumes_after_a_restart(self):
        restart = {"behaviour": "crash_recover", "agents": "peer[9]", "at": "8ms", "until": "1s", "state": "kept"}
        self.assertEqual(1, self.coded(peers(10, [silent("peer[1..6]"), restart]))["complete"])

    def test_a_busy_network_causes_no_requests(self):
        for options in ({}, {"relays": "by_stake"}):
            for network in ({}, {"transport": "tcp"}):
                content = peers(13, payload=1_000_000, messages=26, every="1ms", **options)
                content["agents"][0]["gossip_peer"]["publishers"] = 13
                outcome = self.coded({**content, "network": network})
                self.assertEqual((26, 0), (outcome["complete"], outcome["repair"]["requests"]), (options, network))

    def test_a_broadcast_that_has_left_the_buffer_is_not_delivered_again(self):
        duplicate = {"link": "duplicate", "probability": "100%", "within": "3s"}
        outcome = self.coded(peers(4, [duplicate], messages=20, every="100ms", buffer=2))
        self.assertEqual(60, outcome["deliveries"])
        self.assertGreater(outcome["useless_fragments"]["stale"], 0)

    def test_merged_losses_get_a_note(self):
        for merge in (True, False):
            report = self.simulate(peers(faults=[{"link": "loss", "probability": "10%"}], relays="by_stake", merge=merge))
            self.assertEqual(merge, any("`merge: false`" in note for note in report["notes"]))


class Byzantine(CodedTest):
    def test_corrupted_fragments_do_not_count(self):
        outcome = self.coded(peers(10, [{"behaviour": "corrupt_bytes", "agents": "peer[1..6]", "kinds": RELAYING}], repair=False))
        self.assertEqual(6, outcome["deliveries"])
        self.assertGreater(outcome["useless_fragments"]["invalid"], 0)

    def test_an_origin_must_serve_k_relays(self):
        for served, deliveries in ((4, 9), (3, 0)):
            fault = {"behaviour": "withhold", "agents": "peer[0]", "to": [f"peer[{rank}]" for rank in range(served + 1, 10)]}
            self.assertEqual(deliveries, self.coded(peers(10, [fault], repair=False))["deliveries"])

    def test_each_of_two_roots_needs_k_relays(self):
        for share, needed, deliveries in (("50%", 4, 18), ("30%", 4, 9), ("50%", 6, 0)):
            fault = {"behaviour": "two_roots", "agents": "peer[0]", "share": share}
            outcome = self.coded(peers(10, [fault], needed=needed, repair=False))
            self.assertEqual((deliveries, 0), (outcome["deliveries"], outcome["rejections"]))

    def test_all_reject_an_invalid_codeword(self):
        for relays in ("each_member", "by_stake"):
            outcome = self.coded(peers(10, [{"behaviour": "invalid_codeword", "agents": "peer[0]"}], relays=relays))
            self.assertEqual((0, 9), (outcome["deliveries"], outcome["rejections"]))

    def test_equivocation_reaches_the_protocol(self):
        fault = {"behaviour": "equivocate", "agents": "replica[0]", "kinds": ["pre_prepare"]}
        direct, coded = (self.simulate(replicas([*layer, "pbft"], [fault]))["outcome"] for layer in ([], ["coded"]))
        self.assertEqual(0, coded["coded"]["useless_fragments"]["invalid"])
        self.assertEqual(*([one["view"] for one in each["consensus"]["rounds"]] for each in (direct, coded)))

    def test_too_many_two_faced_replicas_still_break_agreement(self):
        content = replicas(["coded", "pbft"], [{"behaviour": "two_faced", "agents": "replica[0..1]"}], count=4)
        report = self.simulate(content, "--set", "platform.star.hosts=6", "--set", "agents.client.count=2", code=CHECK_FAILED)
        self.assertEqual("fail", report["checks"][0]["verdict"])

    def test_faults_select_fragments_by_their_payload(self):
        for selection in ({"kinds": ["pre_prepare"]}, {"when": {"role": "proposal"}}):
            fault = {"link": "loss", "probability": "100%", "until": "500ms", **selection}
            outcome = self.simulate(replicas(["coded", "pbft"], [fault]))["outcome"]
            self.assertEqual(1, outcome["coded"]["by_broadcast"][0]["reached"])
            self.assertEqual(4, outcome["consensus"]["requests_completed"])


class Protocols(CodedTest):
    def test_each_completes_its_requests_despite_faults(self):
        faults = [{"behaviour": "crash_recover", "agents": "replica[2]", "at": "1005ms", "until": "2s", "state": "lost"},
                  {"behaviour": "invalid_codeword", "agents": "replica[0]"}, {"link": "loss", "probability": "1%"}]
        for protocol in BYZANTINE:
            for outer, network in (([], {}), ([], {"transport": "tcp"}), (["exactly_once"], {})):
                with self.subTest(protocol=protocol, outer=outer, network=network):
                    content = replicas([*outer, "coded", protocol], faults, "50kB", network=network)
                    content["checks"] = [*SAFETY, "coded_consistency"]
                    self.assertEqual(4, self.simulate(content)["outcome"]["consensus"]["requests_completed"])

    def test_small_messages_are_unchanged(self):
        for protocol in BYZANTINE:
            direct, coded = (self.simulate(replicas([*layer, protocol], payload="1kB")) for layer in ([], ["coded"]))
            self.assertEqual(direct["fingerprint"], coded["fingerprint"])
        self.assertIn("no broadcast was coded", self.conclave("run", "s.yaml", "--no-trace").stdout)

    def test_large_proposals_are_faster_and_no_timer_fires_early(self):
        def result(*layer):
            content = replicas([*layer, "pbft"], payload="2MB", count=31, requests=1, bandwidth="10Mbps", stop_at="10min")
            return self.simulate(content, "--strict")["outcome"]["consensus"]["rounds"][0]

        direct, coded = result(), result("coded")
        self.assertEqual(0, coded["view"])
        self.assertLess(coded["latency_ns"], direct["latency_ns"] / 2)

    def test_simplex_and_mysticeti_accuse_an_origin_of_two_roots(self):
        for protocol in ("simplex", "mysticeti"):
            with self.subTest(protocol):
                faults = [{"behaviour": "two_roots", "agents": "replica[1]"}]
                checks = [*SAFETY, "certificates", "coded_consistency", {"accountability": {"least": 1}}]
                outcome = self.simulate(replicas(["coded", protocol], faults, "50kB", requests=8, checks=checks))["outcome"]
                self.assertEqual(8, outcome["consensus"]["requests_completed"])
                self.assertGreater(outcome["coded"]["byzantine_broadcasts"], 0)
                self.assertEqual(outcome["coded"]["broadcasts"], outcome["coded"]["complete"])

    def saturated(self, protocol, payload, bandwidth, requests, **options):
        """The outcome and the resolved scenario of 19 replicas. Each of 8 clients has all its requests open at once."""
        content = replicas(["coded", protocol], payload=payload, count=19, requests=requests, bandwidth=bandwidth)
        content["agents"][0][protocol] = options
        content["agents"][1]["workload"]["every"] = "1us"
        content["agents"][1].update(count=8, consensus_client={"outstanding": requests})
        content["platform"]["star"]["hosts"] = 19 + 8
        report = self.simulate(content, "--strict", "--out", "saturated")
        self.assertEqual(8 * requests, report["outcome"]["consensus"]["requests_completed"])
        resolved = (self.folder / "saturated/scenario.yaml").read_text()
        return report["outcome"], resolved

    def test_derived_batches_are_as_large_as_two_hops_allow(self):
        """In a quarter of 4 s, a link of 100 Mbit/s carries 12.5 MB: 18 copies of 690 kB, or 3 + 3 of 2 MB."""
        for protocol in ROTATING_PROPOSER:
            with self.subTest(protocol):
                options = {"timeout": "4s", **({"gossip": "2s"} if protocol == "tendermint" else {})}
                self.assertRegex(self.saturated(protocol, "20kB", "100Mbps", 1, **options)[1], r"batch_bytes: (2MB|2000kB)")

    def test_small_requests_on_slow_links_fill_batches_that_are_coded(self):
        outcome, _ = self.saturated("tendermint", "300B", "4Mbps", 20)
        self.assertGreater(outcome["coded"]["complete"], 0)
        self.assertEqual({0}, {each["view"] for each in outcome["consensus"]["rounds"]})

    def test_both_executors_agree(self):
        content = peers(40, [{"link": "loss", "probability": "25%"}], messages=3, relays="by_stake", repair_attempts=64)
        self.assertEqual(*(self.simulate(content, "--set", f"executor={name}")["fingerprint"] for name in ("exact", "windowed")))


class BadInput(CodedTest):
    def test_errors_name_the_cause(self):
        stacked = replicas(["coded", "flood", "pbft"])
        for content, text in ((peers(needed=10), "expected at most 9"),
                              (peers(relays="by_stake", needed=65), "expected at most `fragments`"),
                              (peers(threshold="1kB"), "`threshold` does not apply"),
                              (peers(keys={"overlay": {"k_out": {"k": 3}}}), "has an overlay"),
                              (peers(5001), "at most 5000 agents"),
                              (stacked, "both disseminate broadcasts")):
            self.assertIn(text, self.expect(USAGE, self.conclave("validate", self.write("s.yaml", json.dumps(content)))).stderr)


if __name__ == "__main__":
    unittest.main()
