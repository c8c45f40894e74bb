"""Settings that cannot have an effect are reported, and so are checks that had nothing to examine."""

import functools
import json
import re
import unittest

from option_scenarios import auction, bundles, consensus, delivery, gossip, group, hierarchy, membership, programs, scenario
from support import CHECK_FAILED, CliTest, OK, PROJECT, USAGE

BRACHA = scenario([group("member", 4, "bracha", 2)])
REGIONS = {"names": ["a"], "round_trips": [["1ms"]]}
OVERLAY = "{random_regular: {degree: 2}}"

# A scenario, its overrides, and the key that the one note names.
NOTED = [
    (auction(), ["agents.auctioneer.workload.payload=10MB"], "agents.auctioneer.workload.payload"),
    (auction(), ["agents.auctioneer.auctioneer.epsilon=5"], "auctioneer.epsilon"),
    (auction(), ["agents.auctioneer.auctioneer.mechanism=second_price"], "auctioneer.criteria.weight"),
    ({**BRACHA, "crypto": {}}, ["crypto={sign: 10ms}"], "crypto"),
    (gossip("flood"), ["agents.peer.flood.sign=false", "crypto={verify: 1ms}"], "crypto"),
    (consensus("raft"), ["agents.replica.clock.offset=1s"], "agents.replica.clock.offset"),
    (consensus("raft"), ["agents.replica.raft.reads=read_index"], "raft.reads"),
    (consensus("raft"), ["faults=[{behaviour: clock_step, agents: replica, at: 1ms, by: 1s}]"], "faults.clock_step"),
    (consensus(), ["faults=[{behaviour: ignore_context, agents: 'replica[0]'}]"], "faults.ignore_context"),
    (consensus(), ["faults=[{link: bandwidth, limit: 2Gbps}]"], "faults.bandwidth.limit"),
    (consensus(), ["agents.replica.pbft.mac=1ms"], "agents.replica.pbft.mac"),
    (consensus(), ["agents.replica.pbft={batch: 1, batch_delay: 1ms}"], "pbft.batch_delay"),
    (consensus(), ["platform.star.speed=1Mf"], "platform.star.speed"),
    (consensus(), ["platform.star={hosts: 6, bandwidth: 1Mbps, upload: 2Mbps, download: 2Mbps}"], "platform.star.bandwidth"),
    (consensus(), ["platform={cluster: {hosts: 6, uplink_latency: 1s}}"], "platform.cluster.uplink_latency"),
    (consensus(platform={"regions": {**REGIONS, "sizes": [6]}}), ["platform.regions.hosts=9"], "platform.regions.hosts"),
    (consensus(platform={"regions": REGIONS}), ["platform.regions.core_bandwidth=1Mbps"], "regions.core_bandwidth"),
    (consensus(), ["network.fluid=LV08"], "network.fluid"),
    (consensus(), ["checks=[{progress: {within: 1ns, delta: 100ms, deltas: 10}}]"], "checks.progress.within"),
    (delivery("exactly_once", traffic={}), ["agents.peer.traffic.poisson=1ms"], "traffic.poisson"),
    (delivery("exactly_once"), ["agents.peer.exactly_once={timeout: 50ms, least: 5ms}"], "exactly_once.least"),
    (delivery("exactly_once"), ["agents.peer.exactly_once={congestion_control: false, window_bytes: 1kB}"], "window_bytes"),
    (delivery("exactly_once causal"), ["agents.peer.causal.patience=1ms"], "causal.patience"),
    (delivery("fifo"), ["agents.peer.fifo={naks: 0, retry: 1ms}"], "fifo.retry"),
    (hierarchy(), ["agents.member.hierarchy_member={heartbeat: 0s, detector: phi}"], "hierarchy_member.detector"),
    (hierarchy(), ["agents.member.hierarchy_member.profiles=[{first: 50, abilities: [80, 80]}]"], "hierarchy_member.profiles"),
    (hierarchy(job={"graph": [{}]}), ["agents.owner.job_owner.job.work=1Gf"], "job_owner.job.work"),
    (gossip("gossipsub"), ["agents.peer.gossipsub={mcache_gossip: 0, d_lazy: 2}"], "gossipsub.d_lazy"),
    (hierarchy(), ["agents.member.hierarchy_member.speed=5Gf"], "hierarchy_member.speed"),
    (consensus("raft"), ["agents.replica.raft.f=0"], "raft.f"),
    (delivery("exactly_once"), ["checks=[{sender_belief: {within: 1s}}]"], "checks.sender_belief.within"),
    (membership(), ["agents.member.swim={profile: paper, gossip_interval: 1s}"], "swim.gossip_interval"),
]

# The same settings in the modes in which they apply.
QUIET = [
    (consensus(), ["agents.replica.pbft={commits: macs, mac: 1ms}", "crypto.sign=1ms"]),
    (consensus(), ["processors=shared", "platform.star.speed=1Mf", "network={model: flow, fluid: LV08}"]),
    (consensus("raft", client={"read_only": "10%"}), ["agents.replica.raft.reads=read_index"]),
    (consensus(options={"context": {"payload_max": {"bytes": "1B"}}}),
     ["faults=[{behaviour: ignore_context, agents: 'replica[0]'}]"]),
    (auction(), ["agents.bidder.clock.offset=1ms", "platform.star.cores=2"]),
    (delivery("exactly_once causal", count=33, requests=1, crypto={}), ["agents.peer.causal.patience=1ms"]),
    (gossip("flood"), ["crypto.verify=1ms"]),
    (gossip("gossipsub"), ["agents.peer.gossipsub={idontwant: false, idontwant_threshold: 1B}"]),
    (consensus("raft"), ["agents.replica.raft.f=1"]),
    (delivery("exactly_once fifo", crypto={}), ["checks=[{sender_belief: {within: 1s}}]"]),
    (delivery("exactly_once", crypto={}),
     ["agents.peer.disk={sync: 1ms}", "agents.peer.exactly_once.durable=true", "checks=[{sender_belief: {within: 1s}}]"]),
]

OWN_PROTOCOL = """\
from typing import Literal
import conclave

@conclave.protocol("own")
class Own(conclave.Agent):
    mode: Literal["fast", "safe"] = conclave.option("fast", "a mode")
    depth: int = conclave.option(1, "a depth", only_if="%s")
"""


class UnusedSettingsTest(CliTest):
    def arguments(self, content, overrides):
        return [self.write("scenario.yaml", json.dumps(content)), *(f"--set={each}" for each in overrides)]

    def simulate(self, content, *overrides, code=OK):
        return self.run_json(*self.arguments(content, overrides), "--no-trace", "--out", "run", code=code)

    def notes(self, content, overrides):
        ran = self.conclave("run", *self.arguments(content, overrides), "--json", "--no-trace", "--cause-runs=0", "--out", "run")
        self.assertIn(ran.returncode, (OK, CHECK_FAILED), ran.stderr)
        return [note for note in json.loads(ran.stdout)["notes"] if "no effect" in note or "applies only" in note]

    def test_a_setting_of_another_mode_gets_one_note(self):
        plain_notes = functools.cache(lambda text: self.notes(json.loads(text), []))
        for content, overrides, key in NOTED:
            with self.subTest(overrides):
                plain = plain_notes(json.dumps(content))
                added = [note for note in self.notes(content, overrides) if note not in plain or key in note]
                self.assertEqual([True], [f"{key}`" in note for note in added], added)

    def test_a_setting_that_applies_gets_none(self):
        for content, overrides in QUIET:
            with self.subTest(overrides):
                self.assertEqual([], [note for note in self.notes(content, overrides) if "workload.payload" not in note])

    def test_a_note_is_printed_and_stored_and_passes_strict(self):
        note = "`agents.replica.pbft.mac` has no effect: it applies only if `commits` is `macs`"
        file = self.write("scenario.yaml", json.dumps(consensus(options={"mac": "1ms"})))
        self.assertIn(f"note: {note}", self.expect(OK, self.conclave("validate", file)).stderr)
        self.assertIn(f"note: {note}", self.expect(OK, self.conclave("run", file, "--strict", "--out", "run")).stdout)
        verdict = json.loads((self.folder / "run/verdict.json").read_text())
        self.assertEqual(([], [note]), (verdict["warnings"], verdict["notes"]))

    def test_a_swarm_summarises_its_notes(self):
        swarm = {"of": "replica", "draw": [{"behaviour": "crash", "at": "1ms..5ms", "lasts": "1ms..5ms"}]}
        command = ("swarm", *self.arguments(consensus(options={"mac": "1ms"}, swarm=swarm), []), "--seeds", 2)
        self.assertIn("note in 2 runs of", self.expect(OK, self.conclave(*command)).stdout)
        result = json.loads(self.conclave(*command, "--json").stdout)
        self.assertEqual([(2, True)], [(each["runs"], "pbft.mac" in each["note"]) for each in result["notes"]])

    def test_a_misspelt_condition_is_refused(self):
        content = scenario([group("peer", 1, "own")], python=["own.py"])
        for condition, hints in (("mode is safe and handling is not 0s", []), ("modee is safe", ["`mode`?"]),
                                 ("depth exceeds 1 or mode is not fast|saffe", ["`safe`?"])):
            with self.subTest(condition):
                self.write("own.py", OWN_PROTOCOL % condition)
                said = self.expect(USAGE if hints else OK, self.conclave("run", *self.arguments(content, [])))
                self.assertEqual(hints, [line.split()[-1] for line in said.stderr.splitlines() if "`own.depth`" in line])

    def test_a_recorded_scenario_gets_no_note_for_its_defaults(self):
        self.assertEqual([], self.simulate(consensus("raft"))["notes"])
        self.assertEqual([], self.run_json("run/scenario.yaml", "--no-trace", "--out", "again")["notes"])

    def test_an_unread_workload_or_overlay_is_a_warning(self):
        for content, name in (consensus("raft"), "replica"), (consensus("pbft"), "replica"):
            for key, value in ("workload", "{requests: 5}"), ("overlay", OVERLAY):
                with self.subTest(name, key=key):
                    override = f"agents.{name}.{key}={value}"
                    stack = content["agents"][0]["stack"][0]
                    self.assertEqual([f"`agents.{name}.{key}` has no effect, because nothing in the stack [{stack}] reads it"],
                                     [each.partition(";")[0] for each in self.simulate(content, override)["warnings"]])
                    self.simulate(content, override, "strict=true", code=CHECK_FAILED)
        relayed = self.simulate(consensus(), "agents.replica.stack=[flood, pbft]", "agents.replica.overlay={k_out: {k: 2}}")
        self.assertEqual([], relayed["warnings"])

    def test_an_outage_of_a_host_without_agents_gets_a_note(self):
        for host, expected in ("host-0", 0), ("host-8", 1):
            notes = self.notes(consensus(), ["platform.star.hosts=9", f"outages=[{{host: {host}, at: 1s}}]"])
            self.assertEqual(expected, sum(host in note for note in notes), notes)

    def test_a_checker_of_an_absent_family_says_that_it_judged_nothing(self):
        checks = ["accountability"]  # It also judges other families, so the loader cannot refuse it.
        warnings = self.simulate({**bundles(), "checks": checks}, code=CHECK_FAILED)["warnings"]
        self.assertEqual([f"`{name}` judged nothing" for name in checks], [warning.split(":")[0] for warning in warnings])

    def test_a_checker_of_another_workload_is_vacuous(self):
        result = self.simulate({**programs("echo"), "checks": ["unique_ids", "echoes"]}, code=CHECK_FAILED)
        self.assertEqual(["unique_ids"], [check["name"] for check in result["checks"] if check["verdict"] != "pass"])
        self.assertIn("nothing was judged", result["checks"][0]["detail"])
        self.assertEqual(["`checks.unique_ids` applies only if `maelstrom_client.workload` is `unique-ids`, "
                          "or if `python` is given"],
                         [note for note in result["notes"] if "checks." in note])

    def test_linearizable_without_a_history_names_the_checker_for_consensus(self):
        ran = self.conclave("validate", *self.arguments(consensus("raft", checks=["linearizable"]), []))
        self.assertIn("use `belief`", self.expect(USAGE, ran).stderr)


class ExplainTest(CliTest):
    def text(self, *arguments):
        return self.expect(OK, self.conclave(*arguments)).stdout

    def test_conditions_and_traits_are_shown(self):
        for text in "only if `commits` is `macs`", "reads: `crypto`", "leader timeout: `view_timeout`":
            self.assertIn(text, self.text("explain", "pbft"))
        self.assertIn("Only if `commits` is `macs`", self.text("explain", "--reference", "consensus"))

    def test_a_link_rule_shows_the_keys_of_its_fault(self):
        for rule in "partition", "loss", "jitter":
            self.assertRegex(self.text("explain", rule), r"(?s)\n  between .*\n  probability ")

    def test_every_family_is_described(self):
        components = json.loads(self.text("list", "--json"))
        for family in {each["family"] for each in components}:
            with self.subTest(family):
                own = [each for each in components if each["family"] == family]
                self.assertEqual(own, json.loads(self.text("list", family, "--json")))
                for command in "list", "explain":
                    text = self.text(command, family)
                    self.assertEqual([], [each["name"] for each in own if each["name"] not in text])
                    pages = re.findall(r"docs/\S+\.md", text)
                    self.assertTrue(pages and all((PROJECT / page).exists() for page in pages), pages)
        self.assertEqual(self.text("list", "auction"), self.text("list", "auctions"))
        self.assertIn("did you mean `hierarchy`", self.expect(USAGE, self.conclave("list", "hierachy")).stderr)


if __name__ == "__main__":
    unittest.main()
