"""`conclave explore` attacks the right agents within their fault model, and stops on time. `conclave shrink` bisects."""

import json
import re
import signal
import subprocess
import time
import unittest

from sizes import count, in_both_sizes, only_in_full, sample
from support import (CHECK_FAILED, INTERNAL, INTERRUPTED, OK, PROGRAM, PROJECT, SMALL, USAGE, CliTest, clean_environment, end,
                     wait_until)

SEVEN = SMALL.replace("count: 4", "count: 7").replace("hosts: 5", "hosts: 8") + "crypto: { signatures: modelled }\n"
LAYERED = SMALL.replace("[pbft]", "[exactly_once, pbft]").replace("[consensus_client]", "[exactly_once, consensus_client]")
PROGRAMS = PROJECT / "scenarios/programs/broadcast.yaml"
# The stages of a search may outlast their limit by 15 s together.
STOPS_WITHIN_S = 18


class ExploreTest(CliTest):
    def explore(self, scenario, *options, code=OK):
        file = self.write("s.yaml", scenario) if isinstance(scenario, str) else scenario
        return json.loads(self.expect(code, self.conclave("explore", file, "--json", "--jobs", 1, *options)).stdout)


class FaultModel(ExploreTest):
    def model(self, scenario, *options):
        report = self.explore(scenario, "--schedules", 1, *options)
        model = report["fault_model"]
        return model["group"], model["f"], model["faulty"], report["liars"]

    def test_group_and_f_are_those_of_the_protocol(self):
        many = ("--set", "agents.client.count=8")
        self.assertEqual(("replica", 1, 0, 1), self.model(SMALL, *many))
        self.assertEqual(("replica", 2, 0, 2), self.model(SEVEN))
        self.assertEqual(("replica", 1, 0, 1), self.model(SEVEN, "--set", "agents.replica.pbft.f=1"))
        self.assertEqual(("replica", 2, 0, 0), self.model(PROJECT / "scenarios/consensus/raft_5.yaml", *many))
        self.assertEqual("client", self.model(SMALL, "--group", "client")[0])
        self.assertIn("replica", self.expect(USAGE, self.conclave("explore", "s.yaml", "--group", "replika")).stderr)

    def test_lasting_faults_count_against_f(self):
        # A fault counts however late it begins, because the search moves the requests.
        scenario = SEVEN + "expect: { warnings: [optional fault_after_work] }\n"
        for faulty, section in (
                (1, 'faults: [{ behaviour: silent, agents: "replica[6]" }]'),
                (1, 'faults: [{ behaviour: crash, agents: "replica[leader]", at: 1s }]'),
                (1, 'faults: [{ behaviour: crash_recover, agents: "replica[1]", at: 1s, until: 2s, state: lost }]'),
                (0, 'faults: [{ behaviour: crash_recover, agents: "replica[1]", at: 1s, until: 9s }]'),
                (1, "outages: [{ host: host-2, at: 8s }]"),
                (1, "outages: [{ host: host-2, at: 0s }]"),
                (0, "outages: [{ host: host-2, at: 0s, until: 2s }]\nheal_at: 2s"),
                (1, "outages: [{ host: host-2, at: 0s, until: 3s }]\nheal_at: 2s"),
                (0, "outages: [{ host: host-2, at: 1s, until: 2s }]\nheal_at: 2s"),
                (1, "outages: [{ host: host-2, at: 1s, until: 3s }]\nheal_at: 2s"),
                (1, 'outages: [{ host: host-2, at: 8s }]\nfaults: [{ behaviour: silent, agents: "replica[2]" }]'),
                (0, "outages: [{ host: host-7, at: 8s }]"),  # the client's
                (0, 'faults: [{ link: partition, agents: "replica[1]", from: 5s, until: 6s }]')):
            with self.subTest(section):
                self.assertEqual(("replica", 2, faulty, 2 - faulty), self.model(scenario + section + "\n"))

    def test_restarts_end_by_heal_at(self):
        scenario = SMALL.replace("500us", "25ms").replace("within: 1s", "within: 5s") + "heal_at: 1s\n"
        self.explore(scenario, "--schedules", 400, "--method", "varied")

    def test_two_byzantine_replicas_of_four_break_agreement(self):
        self.write("found.yaml")  # it passes, and must not be taken for the counterexample
        for scenario, *options in ((LAYERED,), (SMALL, "--requests", 1, "--set", "agents.client.count=5")):
            report = self.explore(scenario, "--byzantine", 2, "--method", "by_view", "--schedules", 2000,
                                  "--set", "checks=[agreement]", "--set", "promised_checks=false", *options, code=CHECK_FAILED)
            self.assertEqual(("agreement", True), (report["found"]["check"], report["found"]["confirmed"]))
            self.assertIn("tolerates only f = 1", report["warnings"][0])
            self.expect(CHECK_FAILED, self.conclave("run", report["found"]["scenario"], "--no-trace"))

    def test_a_protocol_that_assumes_reliable_links_loses_no_message(self):
        bracha = PROJECT / "scenarios/consensus/bracha_7.yaml"
        self.assertEqual("reliable", self.explore(bracha, "--schedules", 50)["fault_model"]["links"])
        self.explore(bracha, "--schedules", 50, "--lossy", code=CHECK_FAILED)


class Faults(ExploreTest):
    LEASE = """seed: 1
platform: { star: { hosts: 5 } }
agents:
  - { group: replica, count: 3, stack: [raft], raft: { reads: lease, election_timeout: 150ms, lease: 1min } }
  - { group: readers, count: 1, stack: [consensus_client], consensus_client: { read_only: 100% }, workload: { requests: 8 } }
  - { group: writers, count: 1, stack: [consensus_client], workload: { requests: 8 } }
stop_at: 20s
checks: [belief]
"""

    def test_those_not_tried_are_named_with_the_reason(self):
        report = self.explore(SMALL, "--schedules", 200, "--without", "pauses", "--set", "network.transport=tcp")
        self.assertEqual(("--without", "TCP discards them", "no group has a `disk`"),
                         tuple(report["not_tried"][kind] for kind in ("pauses", "duplicates", "disk_faults")))
        self.assertEqual({"pauses", "duplicates", "disk_faults", "clock_faults", "process_kills", "connection_resets",
                          "kills_at_writes", "short_reads"},
                         {kind for kind, count in report["tried"].items() if count == 0} - {"long_outages", "lost_state"})
        printed = self.expect(OK, self.conclave("explore", "s.yaml", "--schedules", 2, "--reliable")).stdout
        self.assertRegex(printed, r"not tried: .*duplicates.* \(reliable links\)")
        self.assertIn("too few schedules", printed)
        self.assertIn("duplicates", self.expect(USAGE, self.conclave("explore", "s.yaml", "--without", "duplicate")).stderr)

    def test_options_of_checks_that_are_not_enforced_are_named(self):
        auction = PROJECT / "scenarios/auction/contract_net.yaml"
        checks = "checks=[auction_holders, { auction_progress: { within: 2s } }]"
        printed = self.expect(OK, self.conclave("explore", auction, "--schedules", 2, "--set", checks)).stdout
        self.assertIn("not enforced: `within: 2s` of `auction_progress`\n", printed)
        self.assertEqual(["`done: 100%` of `auction_progress`"], self.explore(auction, "--schedules", 2)["relaxed"])

    def test_tasks_that_fail_with_another_seed_are_no_violation(self):
        report = self.explore(PROJECT / "scenarios/hierarchy/review_loop.yaml", "--schedules", 150)
        self.assertIn("`failed_most: 0` of `completion`", report["relaxed"])

    def test_they_last_longer_if_the_timers_do(self):
        report = self.explore(SMALL, "--schedules", 200, "--set", "agents.replica.pbft.view_timeout=5min")
        self.assertGreater(report["fault_model"]["heal_at_s"], 60)
        report = self.explore(SMALL + "heal_at: 2s\n", "--schedules", 2, "--set", "agents.replica.pbft.view_timeout=5min")
        self.assertEqual(2, report["fault_model"]["heal_at_s"])
        self.assertIn("no fault outlasts a timer", "".join(report["warnings"]))

    def test_they_last_as_long_after_a_workload_that_starts_late(self):
        late = ("--set=stop_at=10s", "--set=agents.client.workload.start=5s")
        report = self.explore(PROJECT / "scenarios/consensus/raft_5.yaml", "--schedules", 1, *late)
        self.assertGreater(report["fault_model"]["heal_at_s"], 5 + 6 * 0.3)  # six election timeouts

    @in_both_sizes
    def test_a_bound_in_delays_spares_the_backlog_of_the_sustained_workload(self):
        self.explore(PROJECT / "scenarios/consensus/tendermint_partition.yaml", "--method=walk", "--schedules", count(60, 600))

    @only_in_full
    def test_a_read_after_a_failover_shows_a_lease_that_is_too_long(self):
        self.assertIn("stale read", self.explore(self.LEASE, "--schedules", 3000, code=CHECK_FAILED)["found"]["detail"])
        # Delays can also move a concurrent read behind the failover.
        report = self.explore(self.LEASE, "--schedules", 3000, "--without", "delays", code=CHECK_FAILED)
        self.assertIn("stale read", report["found"]["detail"])
        self.assertEqual("paced", report["found"]["workload"])
        self.assertIn("`agents.replica.raft.lease` is", report["warnings"][0])
        self.expect(CHECK_FAILED, self.conclave("run", "found.yaml", "--no-trace"))


class Generators(ExploreTest):
    def test_the_reference_lists_all(self):
        section = (PROJECT / "src/tools/explorer/README.md").read_text().split("## Generators")[1].split("##")[0]
        listed = re.findall(r"`(\w+)`", "".join(re.findall(r"^\| `[^|]+", section, re.M)))
        self.assertIn("segmentation", listed)
        error = self.expect(USAGE, self.conclave("explore", self.write("s.yaml"), "--without-generator=nose")).stderr
        self.assertEqual([], [name for name in listed if name not in error])

    def test_one_can_be_left_out(self):
        options = ("--schedules", 40, "--method", "random", "--without-generator=noise", "--without-generator=fault_sequence")
        tried = self.explore(SMALL, *options)["tried"]
        self.assertEqual((39, 0), (tried["delays"], tried["duplicates"]))  # races only


class Warnings(ExploreTest):
    def test_of_executions_that_were_stopped(self):
        endless = ("--set=checks=[agreement]", "--set=stop_at=10000s", "--set=agents.replica.clock={drift: 1ppm}")  # no quiet end
        report = self.explore(PROJECT / "scenarios/consensus/raft_5.yaml", "--schedules", 1, *endless)
        self.assertIn("stopped after 1048576 events", "".join(report["warnings"]))

    @in_both_sizes
    def test_of_a_search_without_a_schedule(self):
        # The first execution is the scenario as written. The next belongs to the survey, and lasts beyond --seconds.
        self.write("fragile.py", Crashes.PROTOCOL.replace("        self.senders = set()\n", """\
        self.senders = set()
        if self.id == self.peers[0]:
            while os.path.exists("begun") and not os.path.exists("late"):
                pass
            open("begun", "w").close()
"""))
        self.write("s.yaml", Crashes.SCENARIO + "python_outside_access: true\n")
        resumed = ("--state=state", "--without=duplicates")
        self.write("late", "")
        self.explore(self.folder / "s.yaml", "--schedules=3", *resumed)
        for code, schedules, *options in sample([(USAGE, 0), (CHECK_FAILED, 0, "--strict"), (USAGE, 1, *resumed)], 3):
            for name in ("begun", "late"):
                (self.folder / name).unlink()
            search = subprocess.Popen([PROGRAM, "explore", "s.yaml", "--seconds=1", *options], cwd=self.folder,
                                      env=clean_environment(), stdout=subprocess.PIPE, stderr=subprocess.PIPE, text=True)
            self.addCleanup(end, search)
            wait_until((self.folder / "begun").exists, "the first execution")
            time.sleep(1)
            self.write("late", "")
            printed = search.communicate(timeout=STOPS_WITHIN_S)[0]
            self.assertEqual(code, search.returncode)
            self.assertRegex(printed, f"(?s)^{schedules} schedules? .*ended before its first schedule.*✘ nothing was searched")

    def test_strict_passes_without_a_warning(self):
        self.explore(SMALL, "--schedules", 60, "--method", "by_view", "--strict")

    def test_of_losses_that_gossip_survives_only_by_chance(self):
        report = self.explore(PROJECT / "scenarios/coded/slices.yaml", "--schedules", 60)
        self.assertRegex(report["warnings"][-1], "`loss` .* left out, because gossip survives them only with some probability")

    def test_of_a_search_without_a_view_change(self):
        self.assertIn("never reached a view change", self.explore(SMALL, "--schedules", 2)["warnings"][0])
        self.assertEqual([], self.explore(SMALL, "--schedules", 60, "--method", "by_view")["warnings"])

    def test_rotating_leaders_and_the_first_election_are_no_view_change(self):
        for protocol in ("hotstuff", "raft"):
            with self.subTest(protocol):
                scenario = SMALL.replace("pbft", protocol)
                self.assertIn("never reached a view change", "".join(self.explore(scenario, "--schedules", 2)["warnings"]))
                self.assertEqual([], self.explore(scenario, "--schedules", 60, "--method", "by_view")["warnings"])

    def test_of_more_byzantine_agents_than_f_when_nothing_is_found(self):
        self.assertIn("tolerates only f = 1", self.explore(SMALL, "--schedules", 2, "--byzantine", 2)["warnings"][0])

    def test_none_of_messages_without_meaning_outside_consensus(self):
        report = self.explore(PROJECT / "scenarios/delivery/exactly_once.yaml", "--schedules", 2)
        self.assertNotIn("`Meaning`", "".join(report["warnings"]))

    def test_a_vacuous_check_fails_as_in_a_run(self):
        scenario = SMALL.replace("checks: [", "checks: [reliable_broadcast, ")
        self.expect(CHECK_FAILED, self.conclave("run", self.write("s.yaml", scenario), "--no-trace"))
        self.assertIn("`reliable_broadcast`", self.expect(USAGE, self.conclave("explore", "s.yaml", "--schedules", 2)).stderr)
        expected = scenario + "expect: { checks: { reliable_broadcast: untested } }\n"
        self.expect(OK, self.conclave("run", self.write("s.yaml", expected), "--no-trace"))
        self.explore(expected, "--schedules", 2)
        absent = self.write("s.yaml", SMALL.replace("checks: [", "checks: [fifo_order, "))
        self.assertIn("`fifo_order` can judge nothing", self.expect(USAGE, self.conclave("explore", absent)).stderr)

    def test_an_empty_workload_is_rejected_even_if_replicas_send_heartbeats(self):
        self.write("s.yaml", SMALL.replace("pbft", "raft").replace("requests: 3", "requests: 0"))
        self.assertIn("has no requests", self.expect(USAGE, self.conclave("explore", "s.yaml")).stderr)


class Stopping(ExploreTest):
    @only_in_full
    def test_seconds_with_external_programs_and_progress_is_saved(self):
        began = time.monotonic()
        result = self.conclave("explore", PROGRAMS, "--json", "--jobs=1", "--reliable", "--seconds=4", "--state=state",
                               "--set=agents.c.maelstrom_client.time_limit=500ms", "--set=checks=[programs]")
        self.assertLess(time.monotonic() - began, 4 + STOPS_WITHIN_S)
        report = json.loads(result.stdout)
        self.expect(OK if report["schedules"] > 1 else USAGE, result)  # a busy machine may complete no schedule with faults
        self.assertEqual(report["schedules"], json.loads((self.folder / "state").read_text())["schedules"])

    def test_seconds_while_shrinking(self):
        # Each execution sends heartbeats for minutes, and the point of no return takes more than 100 of them.
        scenario = SMALL.replace("pbft", "raft").replace("stop_at: 10s", "stop_at: 100s") + (
            'faults: [{ behaviour: crash, agents: "replica[2..3]", at: 1us }]\n')
        began = time.monotonic()
        report = self.explore(scenario, "--seconds", 2, code=CHECK_FAILED)
        self.assertLess(time.monotonic() - began, 2 + STOPS_WITHIN_S)
        self.assertEqual("progress", report["found"]["check"])

    def test_a_signal_with_external_programs(self):
        search = subprocess.Popen([PROGRAM, "explore", PROGRAMS, "--reliable", "--jobs", "1"], cwd=self.folder,
                                  env=clean_environment(), stdout=subprocess.PIPE, stderr=subprocess.PIPE)
        self.addCleanup(end, search)

        def descendants(pid, depth):
            try:
                with open(f"/proc/{pid}/task/{pid}/children") as file:
                    return depth == 0 or any(descendants(child, depth - 1) for child in file.read().split())
            except OSError:
                return False

        wait_until(lambda: search.poll() is not None or descendants(search.pid, 2), "a job to start its programs")
        search.send_signal(signal.SIGTERM)
        search.communicate(timeout=STOPS_WITHIN_S)
        self.assertEqual(INTERRUPTED, search.returncode)


class Crashes(CliTest):
    PROTOCOL = """\
import os
import conclave

@conclave.message
class Value:
    pass

@conclave.protocol("fragile")
class Fragile(conclave.Agent):
    def on_start(self):
        self.senders = set()
        self.broadcast(Value())

    def on_message(self, sender, message):
        if sender in self.senders:
            os.abort()
        self.senders.add(sender)
"""
    SCENARIO = """\
seed: 1
python: [fragile.py]
platform: { star: { hosts: 2, latency: 1ms } }
agents: [{ group: node, count: 2, stack: [fragile] }]
stop_at: 1s
checks: [no_exceptions]
"""

    def test_an_exit_is_a_crash_too(self):
        self.write("fragile.py", self.PROTOCOL.replace("os.abort()", "__import__('posix')._exit(0)"))
        result = self.expect(INTERNAL, self.conclave("explore", self.write("s.yaml", self.SCENARIO), "--schedules", 300))
        self.assertRegex(result.stderr, r"(?s)crashed after \d+ schedules: exit code 0.*run found\.yaml")

    def test_a_crash_before_the_search_says_so(self):
        self.write("fragile.py", self.PROTOCOL.replace("if sender in", "if sender not in"))
        result = self.expect(INTERNAL, self.conclave("explore", self.write("s.yaml", self.SCENARIO), "--schedules", 300))
        self.assertIn("crashed before the search", result.stderr)

    def test_the_schedule_is_written_and_does_not_depend_on_the_number_of_jobs(self):
        self.write("fragile.py", self.PROTOCOL)
        scenario, found = self.write("s.yaml", self.SCENARIO), set()
        for jobs in (1, 2):
            result = self.expect(INTERNAL, self.conclave("explore", scenario, "--schedules", 300, "--jobs", jobs))
            self.assertRegex(result.stderr, r"(?s)crashed after \d+ schedules.*run found\.yaml")
            found.add((result.stderr, (self.folder / "found.yaml").read_text()))
        self.assertEqual(1, len(found))
        self.assertIn("duplicate", found.pop()[1])
        self.assertNotIn(self.conclave("run", "found.yaml", "--no-trace").returncode, (OK, CHECK_FAILED, USAGE))


class Shrinking(CliTest):
    def test_requests_are_bisected(self):
        scenario = SMALL.replace("requests: 3, every: 100ms", "requests: 100, every: 10ms") + (
            'crypto: { signatures: modelled }\nfaults: [{ behaviour: crash, agents: "replica[2..3]", at: 600ms }]\n')
        result = self.expect(CHECK_FAILED, self.conclave("shrink", self.write("s.yaml", scenario), "--json", "--jobs", 1))
        self.assertLess(json.loads(result.stdout)["runs"], 30)
        self.assertIn("requests: 61\n", (self.folder / "small.yaml").read_text())

    @in_both_sizes
    def test_the_result_finds_its_files_from_another_folder(self):
        (self.folder / "elsewhere").mkdir()
        change = "faults=[{ link: loss, probability: 100% }]"
        for name in sample(("auction/own_tables", "programs/broadcast"), 2):
            with self.subTest(name):
                self.expect(CHECK_FAILED, self.conclave("shrink", PROJECT / f"scenarios/{name}.yaml", "--set", change,
                                                        "-o", "elsewhere/small.yaml"))
                self.expect(CHECK_FAILED, self.conclave("run", "elsewhere/small.yaml", "--no-trace"))


if __name__ == "__main__":
    unittest.main()
