"""The keys of a fault's period, restarts, the partition of a leader, slow disks, and random durations."""

import json
import unittest

from consensus_protocols import PROTOCOLS
from sizes import in_both_sizes, sample
from support import OK, USAGE, CliTest

MS = 1_000_000
RAFT = """\
seed: 1
platform: {{ star: {{ hosts: 4, latency: 5ms }} }}
agents:
  - {{ group: replica, count: 3, stack: [raft]{disk} }}
  - {{ group: client, count: 1, stack: [consensus_client], workload: {{ requests: 30, every: 100ms }} }}
stop_at: 6s
checks: [agreement, integrity]
{more}
"""
PBFT = RAFT.replace("count: 3, stack: [raft]", "count: 4, stack: [pbft]").replace("hosts: 4", "hosts: 5")
SWIM = """\
seed: 1
platform: {{ star: {{ hosts: 5 }} }}
agents:
  - {{ group: member, count: 5, stack: [swim] }}
stop_at: 130s
checks: [failure_detection]
{more}
"""
DISK = ", disk: { sync: 1ms }"
ONE = 'agents: "replica[1]"'


class FaultModelTest(CliTest):
    def scenario(self, more, text=RAFT, disk=""):
        return self.write("mine.yaml", text.format(more=more, disk=disk))

    def simulate(self, more, *arguments, code=OK, **options):
        return self.run_json(self.scenario(more, **options), "--out", "run", *arguments, code=code)

    def fingerprint(self, more, *arguments, **options):
        return self.simulate(more, "--no-trace", *arguments, **options)["fingerprint"]

    def errors(self, more, **options):
        return self.expect(USAGE, self.conclave("validate", self.scenario(more, **options))).stderr

    def records(self, kind):
        """The emitted records of one kind in the latest run, each with its time and agent."""
        with open(self.folder / "run/trace.jsonl", encoding="utf-8") as trace:
            lines = [json.loads(line) for line in trace if f'"{kind}"' in line]
        return [{**line["record"], "t": line["t"], "agent": line["agent"]}
                for line in lines if line.get("event") == "emitted" and line["record"]["name"] == kind]


class Periods(FaultModelTest):
    @in_both_sizes
    def test_all_spellings_of_a_period_give_the_same_run(self):
        without = self.fingerprint("")
        for entry in (f"faults: [{{ behaviour: pause, {ONE}, %s }}]", f"faults: [{{ behaviour: crash_recover, {ONE}, %s }}]",
                      f"faults: [{{ behaviour: clock_freeze, {ONE}, %s }}]", f"faults: [{{ behaviour: silent, {ONE}, %s }}]",
                      f"faults: [{{ link: partition, {ONE}, %s }}]", "outages: [{ host: host-1, %s }]"):
            with self.subTest(entry):
                periods = [f"{start}: 1s, {end}" for start in ("at", "from") for end in ("until: 1500ms", "lasts: 500ms")]
                found = {self.fingerprint(entry % period) for period in sample(periods, 3)}
                self.assertEqual(1, len(found))
                self.assertNotIn(without, found)
                self.assertNotIn(self.fingerprint(entry % "at: 1s, lasts: 900ms"), found)

    def test_the_schema_has_all_four_keys_on_every_fault(self):
        schema = json.loads(self.expect(OK, self.conclave("schema")).stdout)["properties"]
        keys = {"at", "from", "until", "lasts"}
        self.assertLessEqual(keys, set(schema["outages"]["items"]["properties"]))
        lacking = {}
        for entry in schema["faults"]["items"]["oneOf"]:
            properties = entry["properties"]
            name = properties.get("behaviour", properties.get("link")).get("const")  # users' own faults have none
            if name and (missing := keys - set(properties)):
                lacking[name] = missing
        self.assertEqual({"clock_error": keys}, lacking)  # it replaces errors that are sampled for the whole run

    def test_a_crash_with_an_end_restarts(self):
        for period in ("at: 1s, until: 2s", "from: 1s, lasts: 1s, state: lost", "when: { slot: 3 }, lasts: 1s"):
            with self.subTest(period):
                crash, restart = (self.fingerprint(f"faults: [{{ behaviour: {name}, {ONE}, {period} }}]", text=PBFT)
                                  for name in ("crash", "crash_recover"))
                self.assertEqual(restart, crash)

    def test_the_context_is_ignored_only_in_its_period(self):
        text = PBFT.replace("[pbft]", "[pbft], pbft: {{ context: {{ payload_max: {{ bytes: 1B }} }} }}")
        text = text.replace("requests: 30", "requests: 2, payload: 2B").replace("every: 100ms", "every: 1s")

        def proposals(period):
            self.simulate(f'faults: [{{ behaviour: ignore_context, agents: "replica[0]", {period} }}]', text=text)
            return [one["t"] for one in self.records("proposed") if one["agent"] in (0, "replica[0]")]

        self.assertLess(proposals("until: 1s")[0], 100 * MS)
        self.assertGreater(proposals("at: 500ms")[0], 500 * MS)
        self.assertEqual([], proposals("at: 100ms, lasts: 100ms"))

    def test_two_instances_act_as_one_outside_their_period(self):
        for behaviour in ("twins", "two_faced"):
            with self.subTest(behaviour):
                self.simulate(f'faults: [{{ behaviour: {behaviour}, agents: "replica[0]", at: 5s }}]\n'
                              "expect: { warnings: [idle_behaviour] }", text=PBFT)
                self.assertEqual([], [one for one in self.records("accused") if one["t"] < 5000 * MS])
                self.assertEqual(30, len(self.records("request_completed")))
                self.assertLess(self.records("request_completed")[-1]["t"], 3100 * MS)

    def test_errors(self):
        for fault, error in ((f"behaviour: pause, {ONE}, at: 1s, from: 1s, until: 2s", "has both `from` and `at`"),
                             ("link: loss, from: 1s, until: 2s, lasts: 1s", "has both `until` and `lasts`"),
                             ("link: loss, lasts: soon", "soon"),
                             ("link: loss, when: { view: 1 }, lasts: 1s", "`lasts` needs a start time"),
                             ("link: loss, last: 1s", "did you mean `lasts`"),
                             (f"behaviour: silent, {ONE}, last: 1s", "did you mean `lasts`")):
            with self.subTest(fault):
                errors = self.errors(f"faults: [{{ {fault} }}]")
                self.assertIn(error, errors)
                self.assertEqual(1, errors.count("mine.yaml:8:"), errors)


class Restarts(FaultModelTest):
    def test_a_restart_without_state_does_not_replay_earlier_faults(self):
        restart = '{ behaviour: crash_recover, agents: "member[1]", at: %ds, lasts: 30s, state: lost }'
        churn = ('{ behaviour: churn, agents: "member[1]", up: { mean: 10s, distribution: fixed }, '
                 "down: { mean: 30s, distribution: fixed }, until: 45s }")
        for first in (restart % 10, churn):
            with self.subTest(first):
                result = self.simulate(f"faults: [{first}, {restart % 70}]", text=SWIM)
                self.assertEqual([10, 40, 70, 100], [one["t"] // (1000 * MS) for one in self.records("fault_injected")])
                self.assertEqual(2, result["outcome"]["membership"]["failures"])

    def test_a_crash_ends_when_another_restart_replaces_its_process(self):
        result = self.simulate("""faults:
  - { behaviour: crash_recover, agents: "member[1]", at: 10s, until: 50s }
  - { behaviour: churn, agents: "member[1]", up: { mean: 30s, distribution: fixed }, state: lost,
      down: { mean: 30s, distribution: fixed }, until: 65s }""", text=SWIM)
        self.assertEqual([50_000 * MS], [one["restart_ns"] for one in result["outcome"]["membership"]["detections"]])

    def test_a_restart_from_disk_is_a_power_failure(self):
        def recoveries(fault):
            self.simulate(f"faults: [{{ {fault}, {ONE}, at: 1s, lasts: 500ms }}]", disk=DISK)
            return self.records("disk_recovered")
        found = recoveries("behaviour: crash_recover, state: disk")
        self.assertEqual(recoveries("behaviour: power_failure"), found)
        self.assertGreater(found[0]["records"], 0)

    def test_churn_from_disk_keeps_all_replicas_safe(self):
        churn = "faults: [{ behaviour: churn, agents: replica, up: 600ms, down: 100ms, state: disk, until: 3s }]"
        for seed in (1, 2, 3):
            result = self.simulate(churn, "--seed", seed, "--set", "checks=[agreement, integrity, durability]",
                                   "--set", "stop_at=20s", disk=DISK)
            crashes = [one for one in self.records("fault_injected") if one["what"] == "crashed"]
            self.assertGreater(len(crashes), 5)
            self.assertEqual(len(crashes), len(self.records("disk_recovered")))
            self.assertEqual(30, result["work"]["requests"]["completed"])
        self.assertIn("needs a disk", self.errors(churn))


class LeaderPartition(FaultModelTest):
    CUT = 'faults: [{ link: partition, between: ["replica[leader]", replica], from: 1s, until: 3s }]'

    def test_the_leader_is_replaced_and_stays_honest(self):
        for seed in (1, 2, 3):
            result = self.simulate(self.CUT, "--seed", seed, "--set", "checks=[agreement, progress]")
            leaders = self.records("proposed")
            before = [one["agent"] for one in leaders if one["t"] < 1000 * MS][-1]
            during = [one["agent"] for one in leaders if 1000 * MS < one["t"] < 3000 * MS]
            self.assertTrue(set(during) - {before}, leaders)
            self.assertEqual(30, result["work"]["requests"]["completed"])

            by_number = self.simulate(self.CUT.replace("[leader]", f"[{before}]"), "--seed", seed, "--no-trace")
            self.assertEqual(by_number["fingerprint"], result["fingerprint"])
            self.assertGreater(result["metrics"]["messages_dropped"], 0)

    def test_one_direction(self):
        self.simulate("")
        leader = self.records("proposed")[0]["agent"]
        for side in "senders", "receivers":
            cut = f'faults: [{{ link: partition, {side}: "replica[%s]", at: 1s, lasts: 100ms }}]'
            self.assertEqual(self.fingerprint(cut % leader), self.fingerprint(cut % "leader"))

    def test_the_resolved_scenario_and_both_executors_give_the_same_run(self):
        exact = self.fingerprint(self.CUT, "--set", "executor=exact")
        self.assertEqual(exact, self.run_json("run/scenario.yaml", "--out", "again", "--set", "executor=windowed")["fingerprint"])

    def test_it_ends_when_the_network_heals(self):
        self.assertEqual(self.fingerprint(self.CUT), self.fingerprint(self.CUT.replace(", until: 3s", "") + "\nheal_at: 3s"))
        self.assertIn("the network delivers from 2s on", self.errors(self.CUT + "\nheal_at: 2s"))

    def test_errors(self):
        self.assertIn("did you mean `replica`?", self.errors(self.CUT.replace(", replica]", ", replicas]")))
        self.assertIn("did you mean `client`?", self.errors(f"faults: [{{ behaviour: isolate, {ONE}, peers: [clint] }}]"))


class SlowDisk(FaultModelTest):
    def test_only_the_syncs_of_that_agent_within_the_period_are_slow(self):
        self.simulate(f"faults: [{{ behaviour: disk_slow, {ONE}, factor: 3, by: 4ms, at: 1s, lasts: 1s }}]", disk=DISK)
        syncs = self.records("disk_synced")
        self.assertEqual({MS, 7 * MS}, {one["took"] for one in syncs})
        for one in syncs:
            self.assertEqual(one["agent"] == 1 and 1000 * MS <= one["t"] - one["took"] < 2000 * MS, one["took"] > MS, one)

    def test_a_quorum_waits_only_if_it_needs_a_slow_disk(self):
        def last_completion(agents):
            self.simulate(f'faults: [{{ behaviour: disk_slow, agents: "{agents}", by: 60ms }}]',
                          "--set=agents.replica.raft.first_leader=2", disk=DISK)
            return self.records("request_completed")[-1]["t"]
        self.assertLess(last_completion("replica[1]") + 50 * MS, last_completion("replica[0..1]"))

    def test_errors(self):
        self.assertIn("has no amount", self.errors(f"faults: [{{ behaviour: disk_slow, {ONE} }}]", disk=DISK))
        self.assertIn("needs a disk", self.errors(f"faults: [{{ behaviour: disk_slow, {ONE}, by: 1ms }}]"))


class SmallConcepts(FaultModelTest):
    def test_jitter_and_churn_accept_the_same_distributions(self):
        jitter = "faults: [{ link: jitter, mean: 1ms, %s }]"
        churn = f"faults: [{{ behaviour: churn, {ONE}, down: 100ms, up: {{ mean: 1s, %s }} }}]"
        laws = ("fixed", "uniform", "normal", "exponential", "pareto, shape: 1.5", "weibull, shape: 0.5", "lognormal, shape: 1")
        for entry in (jitter, churn):
            found = [self.fingerprint(entry % f"distribution: {law}") for law in laws]
            self.assertEqual(len(laws), len(set(found)))
            self.assertEqual(found[4], self.fingerprint(entry % "distribution: pareto, alpha: 1.5"))

    def test_pace_sets_the_older_option_of_each_component(self):
        cases = [(f"[{name}]", "replica", name, "retransmit: eager") for name in PROTOCOLS]
        cases += [("[raft]", "client", "consensus_client", "retransmit: eager"),
                  ("[exactly_once, raft]", "replica", "exactly_once", "congestion_control: false")]
        for stack, group, component, resolved in cases:
            with self.subTest(component):
                layers = ["--set", "agents.client.stack=[exactly_once, consensus_client]"] if "once" in stack else []
                self.simulate("", "--no-trace", "--set", f"agents.replica.stack={stack}", "--set", "stop_at=1s", *layers,
                              "--set", f"agents.{group}.{component}.pace=false", text=PBFT)
                self.assertEqual(1, (self.folder / "run/scenario.yaml").read_text(encoding="utf-8").count(resolved))


if __name__ == "__main__":
    unittest.main()
