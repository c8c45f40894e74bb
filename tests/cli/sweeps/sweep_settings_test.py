"""A sweep stores the settings of its points, says which derived ones differ, and can hold them."""

import contextlib
import csv
import io
import json
import re
import shlex
import sqlite3
import unittest

from sizes import in_both_sizes, sample
from support import OK, USAGE
from sweep_support import Sweeps

DIFFER = "derived settings differ between the points"
FLEET = """\
scenario:
  strict: true
  platform: { star: { latency: 5ms, bandwidth: 500kbps } }
  agents:
    - { group: buyer, stack: [auctioneer], workload: { requests: 3, every: 5s } }
    - { group: bidder, count: 4, stack: [bidder] }
designs:
  alive: {}
  dead: { faults: [{ behaviour: crash, agents: "bidder[0]", at: 0s }] }
parameters: [{ grid: { agents.bidder.count: [4, 30] } }]
repetitions: 2
metrics: { latency: performance.latency_ns.mean }
"""
HELD_FLEET = FLEET + "hold: count = 30\n"
WINDOW = "agents.buyer.auctioneer.shortest_window"
RAFT = """\
scenario:
  platform: { star: { latency: 50ms } }
  agents:
    - { group: replica, count: 4, stack: [raft] }
    - { group: client, stack: [consensus_client], workload: { rate: 5/s, start: 2s, duration: 1s } }
"""


class Studies(Sweeps):
    def study(self, text: str) -> str:
        self.write("sweep.yaml", text)
        return self.run_sweep().stdout

    def setting(self, path: str) -> list[tuple[str, str]]:
        return [(row["value"], row["origin"]) for row in self.rows("--settings") if row["setting"] == path]

    def fingerprints(self, where: str) -> list[str]:
        return [row["fingerprint"] for row in self.rows("--wide", "--where", where)]


class Differences(Studies):
    def test_the_table_and_the_figure_name_them_and_a_strict_sweep_passes(self) -> None:
        line = rf"{DIFFER}: .*shortest_window \d+ms to \d+ms.*; `hold: count = 30` keeps them equal"
        self.assertRegex(self.study(FLEET), line)
        self.assertEqual(0, self.status()["checks_failed"])
        self.assertRegex(self.status()["setting_notes"][0], line)
        self.assertRegex(self.expect(OK, self.conclave("report", "sweep.yaml", "-o", "f.svg")).stderr, line)
        self.assertNotIn(DIFFER, self.run_sweep("--where", "count = 4").stdout)

    def test_the_advised_hold_removes_them_without_a_warning(self) -> None:
        for varied in ("agents.replica.count: [3, 15]", "agents.replica.stack: [[raft], [pbft]]"):
            sweep = RAFT + f"parameters: [{{ grid: {{ platform.star.latency: [80ms, 50ms], {varied} }} }}]\n"
            advice = re.search(r"`(hold: latency = 80ms.*)` keeps them equal", self.study(sweep))[1]
            self.assertNotRegex(self.study(sweep + advice), f"{DIFFER}|warning")

    def test_a_limit_on_batches_is_named_only_if_the_load_can_reach_it(self) -> None:
        sweep = """\
scenario:
  agents:
    - { group: replica, count: 4, stack: [pbft] }
    - { group: client, stack: [consensus_client], workload: { requests: 30, every: 100ms, payload: %s } }
parameters: [{ grid: { agents.replica.count: [4, 13] } }]
"""
        self.assertNotIn(DIFFER, self.study(sweep % "100B"))
        self.assertRegex(self.study(sweep % "100kB"), f"{DIFFER}: .*batch_bytes")

    def test_different_protocols_are_not_compared(self) -> None:
        near = RAFT.replace("50ms", "5ms")
        self.assertNotIn(DIFFER, self.study(near + "designs: { Raft: {}, PBFT: { agents.replica.stack: [pbft] } }"))
        self.assertEqual(2, len(set(self.setting("agents.client.consensus_client.retry"))))

    def test_a_recorded_scenario_derives_nothing_and_its_larger_group_shares_hosts(self) -> None:
        fast = self.write("fast.yaml", FLEET.replace("500kbps", "2Mbps"))
        self.expect(OK, self.conclave("run", fast, "--out", "recorded"))
        table = self.study("scenario: recorded/scenario.yaml\nparameters: [{ grid: { agents.bidder.count: [4, 29] } }]")
        self.assertIn("agents share hosts at 1 of 2 points, up to 6 on one host", table)
        self.assertEqual([("100ms", "stated")] * 2, self.setting("agents.buyer.auctioneer.bid_window"))
        self.assertNotIn(DIFFER, table)


class Stored(Studies):
    def test_the_table_of_parameters_has_a_column_for_each_point(self) -> None:
        self.study(FLEET)
        rows = {name: rest for name, *rest in csv.reader(io.StringIO(self.export("sweep.yaml", "--settings", "--wide")))}
        self.assertEqual(["origin", "varies", "design=alive count=4"], rows["setting"][:3])
        self.assertEqual(["stated", "true", "4", "30", "4", "30"], rows["agents.bidder.count"])
        self.assertEqual(["stated", "true", "", "", "crash", "crash"], rows["faults[0].behaviour"])
        self.assertEqual(["derived", "true"], rows[WINDOW][:2])
        self.assertEqual(["default", "false"], rows["agents.buyer.auctioneer.reawards"][:2])

    def test_shards_and_resumed_sweeps_keep_them(self) -> None:
        self.write("sweep.yaml", HELD_FLEET)
        self.run_sweep("--where", "count = 4")
        self.assertIn("omits 2 points", self.conclave("sweep", "export", "sweep.yaml", "--settings").stderr)
        self.run_sweep()
        for shard in ("1/3", "2/3", "3/3"):
            self.run_sweep("--shard", shard, "--journals", "shards")
        self.expect(OK, self.conclave("sweep", "merge", "merged.sqlite", "shards"))
        self.assertEqual(["held", "derived"] * 2, [origin for _, origin in self.setting(WINDOW)])
        self.assertEqual(self.export("sweep.yaml", "--settings"), self.export("merged.sqlite", "--settings"))

    def test_a_reused_run_has_the_origins_of_its_new_point(self) -> None:
        self.study(RAFT)
        self.assertEqual([("0ns", "default")], self.setting("agents.replica.handling"))
        self.assertIn("1 reused", self.study(RAFT + "parameters: [{ grid: { agents.replica.handling: [0s, 1ms] } }]"))
        self.assertEqual([("0ns", "stated"), ("1ms", "stated")], self.setting("agents.replica.handling"))

    def test_every_stated_key_is_listed_even_for_a_reused_run(self) -> None:
        sweep = RAFT + "  heal_at: 2s\n  over_time: { every: 1s, after: 1s }\n"
        self.study(sweep)
        self.assertIn("1 reused", self.study(sweep + "set: { executor: automatic }"))
        for path, value in (("heal_at", "2s"), ("over_time.after", "1s"), ("executor", "automatic")):
            self.assertEqual([(value, "stated")], self.setting(path))

    def test_gossip_defaults_are_those_of_the_run_and_are_not_held(self) -> None:
        for layer, option, stated in (("forward_once", "fanout", ""), ("push", "rounds", ""), ("rumour", "k", ""),
                                      ("rumour", "rounds", "faults: [{ behaviour: crash, agents: 'peer[1..29]', at: 0s }],")):
            with self.subTest(layer=layer, option=option):
                sweep = (f"scenario: {{ stop_at: 1min, {stated} agents: [{{ group: peer, "
                         f"stack: [{layer}, gossip_peer], gossip_peer: {{ messages: 1 }} }}] }}\n"
                         "parameters: [{ grid: { agents.peer.count: [30, 100] } }]\n")
                self.assertRegex(self.study(sweep + "hold: count = 100"), rf"{option} \d+ to \d+.*`hold` leaves them")
                path, before = f"agents.peer.{layer}.{option}", self.fingerprints("count = 30")
                self.study(sweep + f"set: {{ {path}: {self.setting(path)[0][0]} }}")
                self.assertEqual(before, self.fingerprints("count = 30"))

    def test_a_database_without_settings_says_so(self) -> None:
        self.study(FLEET)
        with contextlib.closing(sqlite3.connect(self.folder / "results/sweep.sqlite")) as database:
            database.execute("DROP TABLE run_settings")
        self.assertEqual([], self.status()["setting_notes"])
        refused = self.expect(USAGE, self.conclave("sweep", "export", "sweep.yaml", "--settings"))
        self.assertIn("no selected point has stored settings", refused.stderr)


class Hold(Studies):
    def costs(self) -> list[float]:
        return [each["difference"] for each in self.status()["estimates"] if each["pairs"]]

    def test_it_reverses_the_cost_of_a_dead_bidder_and_leaves_the_reference_alone(self) -> None:
        self.study(FLEET)
        self.assertLess(*self.costs())
        before = self.fingerprints("count = 30")
        self.assertNotIn(DIFFER, self.study(HELD_FLEET))
        self.assertGreater(*self.costs())
        self.run_sweep("--force")
        self.assertEqual(before, self.fingerprints("count = 30"))

    @in_both_sizes
    def test_it_switches_no_mode(self) -> None:
        for family in sample(["auction", "delivery", "hierarchy", "consensus", "gossip", "coded", "membership", "models"], 3):
            with self.subTest(family):
                self.expect(OK, self.conclave("new", "scenario", family))
                self.study(f"scenario: {family}.yaml\ndesigns: {{ a: {{}}, b: {{ title: b }} }}\nhold: design = a\n"
                           "metrics: [verdict]")
                derives_options = family not in ("gossip", "models")
                self.assertEqual(derives_options, "held" in {row["origin"] for row in self.rows("--settings")})
                first, second = ((row["fingerprint"], row["warnings"]) for row in self.rows("--wide"))
                self.assertEqual(first, second)

    def test_a_restated_timer_gives_the_same_run(self) -> None:
        self.study(RAFT)
        ((timeout, _),) = self.setting("agents.replica.raft.election_timeout")
        designs = RAFT + f"designs: {{ derived: {{}}, stated: {{ agents.replica.raft.election_timeout: {timeout} }} }}\n"
        self.assertRegex(self.study(designs), f"{DIFFER}: .*election_spread")
        self.assertRegex(self.study(designs + "hold: design = derived"), "from `election_timeout: .*`election_spread` is")
        self.assertEqual(self.fingerprints("design = derived"), self.fingerprints("design = stated"))

    def test_it_warns_of_what_follows_from_the_compared_option_or_stack(self) -> None:
        attempts = FLEET.replace("alive: {}", "alive: {}\n  once: { agents.buyer.auctioneer.reawards: 0 }")
        self.assertNotIn("`hold", self.study(attempts.replace("[4, 30]", "[4]")))
        self.study(attempts + "hold: design = alive and count = 30")
        (warning,) = self.status()["warnings"]
        self.assertRegex(warning, "follow from `reawards: 0` at design=once.*`recalls` is 16 instead of")
        self.assertNotIn("bid_window", warning)
        self.assertIn(warning, self.conclave("report", "sweep.yaml", "-o", "f.svg").stderr)

        protocols = RAFT.replace("50ms", "5ms") + "designs: { Raft: {}, PBFT: { agents.replica.stack: [pbft] } }\n"
        self.assertRegex(self.study(protocols + "hold: design = PBFT"), r"warning: .*`stack: \[ ?raft ?\]`.*`retry` is 1s")

    def test_an_option_without_effect_in_the_reference_is_not_held(self) -> None:
        self.study(FLEET.split("designs")[0] + "parameters: [{ grid: { agents.buyer.auctioneer.mechanism: [vcg, bertsekas] } }]\n"
                   "hold: mechanism = vcg")
        self.assertEqual(["derived"], [origin for _, origin in self.setting("agents.buyer.auctioneer.round")])

    def test_stated_values_win_and_f_follows_the_size(self) -> None:
        table = self.study(RAFT + """\
designs:
  large: { agents.replica.count: 7, agents.replica.raft: { f: 3, history: 77 } }
  small: { agents.replica.raft: { heartbeat: 33ms, pace: false } }
hold: design = large
""")
        self.assertEqual(("33ms", "stated"), self.setting("agents.replica.raft.heartbeat")[1])
        self.assertEqual(("eager", "stated"), self.setting("agents.replica.raft.retransmit")[1])
        self.assertEqual([("3", "stated")], self.setting("agents.replica.raft.f"))
        self.assertEqual([("77", "stated"), ("77", "held")], self.setting("agents.replica.raft.history"))
        self.assertRegex(table, "warning: .*the default of `history`.*`history` is 77 instead of")

    def test_each_point_has_the_reference_with_its_other_parameters(self) -> None:
        table = self.study(RAFT + """\
parameters: [{ grid: { platform.star.latency: [50ms, 80ms], agents.replica.count: [3, 15] } }]
derive: { platform.star.hosts: count + 1 }
hold: count = 15
""")
        values = [value for value, _ in self.setting("agents.replica.raft.election_spread")]
        self.assertTrue(values[0] == values[1] != values[2] == values[3], values)
        self.assertIn("only among points with the same reference", table)

    def test_a_baseline_may_lack_a_parameter(self) -> None:
        self.study(RAFT + """\
parameters: [{ variants: [{ agents.replica.count: 5 }, { agents.replica.count: 3, agents.replica.handling: [1ms, 2ms] }] }]
hold: count = 5
""")
        self.assertEqual(["derived", "held", "held"], [each[1] for each in self.setting("agents.replica.raft.election_timeout")])

    def test_the_command_of_a_merged_run_reproduces_it(self) -> None:
        self.write("sweep.yaml", RAFT + "parameters: [{ grid: { platform.star.latency: [1ms, 45ms] } }]\nhold: latency = 1ms")
        self.run_sweep("--shard", "1/1", "--journals", "shards")
        self.expect(OK, self.conclave("sweep", "merge", "results/sweep.sqlite", "shards"))
        status = self.expect(OK, self.conclave("sweep", "status", "results/sweep.sqlite")).stdout
        command = shlex.split(re.findall(r"reproduce: \S+ (.*)", status)[0])
        self.assertEqual(self.fingerprints("latency = 45ms"), [json.loads(self.conclave(*command, "--json").stdout)["fingerprint"]])

    def test_a_condition_must_select_one_point(self) -> None:
        for condition, error in (("count = 5", r"no point meets `count = 5`(?s:.*)one of `count = 4`, `count = 30`"),
                                 ("count > 1", r"2 points meet `count > 1` for `alive`(?s:.*)`count = 4`, `count = 30`"),
                                 ("desgin = alive", r".*`design`"), ("verdict = pass", "`verdict` selects runs"),
                                 ("true", "`true` is no condition")):
            self.write("sweep.yaml", f"{FLEET}hold: {condition}\n")
            self.assertRegex(self.run_sweep(code=USAGE).stderr, "sweep.yaml:13:7: error: `hold`: " + error)

    def test_an_invalid_reference_is_an_error(self) -> None:
        self.write("sweep.yaml", RAFT + "parameters: [{ grid: { agents.replica.count: [3, 0] } }]\nhold: count = 0")
        self.assertIn("the reference point agents.replica.count=0 cannot run", self.run_sweep(code=USAGE).stderr)


if __name__ == "__main__":
    unittest.main()
