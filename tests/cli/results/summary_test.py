"""The short and the full console summary."""

import json
import re
import unittest

from sizes import only_in_full
from support import CHECK_FAILED, OK, PROJECT, SMALL, CliTest

JOB = """\
seed: 1
platform: { star: { hosts: 4 } }
agents:
  - { group: member, count: 3, stack: [hierarchy_member] }
  - { group: owner, count: 1, stack: [job_owner], job_owner: { job: { tasks: 2, work: 1Gf } }, workload: { requests: 1 } }
stop_at: 5s
checks: [role_holder, assignment_certificate, { completion: { within: 500ms } }]
"""
SERVICE = """\
platform: { star: { latency: 1ms } }
agents:
  - { group: replica, count: 4, stack: [pbft] }
  - { group: client, stack: [consensus_client], workload: { rate: 10/s, duration: 4s } }
"""
CRASH = 'faults: [{ behaviour: crash, agents: "replica[leader]", at: 1s }]\n'
LONG_JOB = """\
agents:
  - { group: member, count: 4, stack: [hierarchy_member], hierarchy_member: { heartbeat: 10s } }
  - { group: owner, stack: [job_owner], job_owner: { job: { tasks: 3, work: 12590Gf } }, workload: { requests: 1 } }
"""


class Summary(CliTest):
    def printed(self, text, *arguments, code=OK):
        self.write("a.yaml", text)
        result = self.expect(code, self.conclave("run", "a.yaml", "--no-trace", *arguments))
        return re.sub(r"simulated in .*", "", result.printed)

    def test_the_summary_is_short_unless_verbose(self):
        short, full = (self.printed(SMALL, *flags) for flags in ((), ("--verbose",)))
        self.assertEqual((1, 9), (short.count("✔"), full.count("✔")))
        self.assertRegex(short, r"✔ 9 checks pass\n")
        self.assertRegex(short, r"completed +throughput +mean latency.*\n    requests +3 of 3 +[\d.]+/s +[\d.]+ ms")
        for line in (r"fingerprint +(\w{32})\n", r"\n +results +(.*)\n", r"\n(PASS .*)\n$"):
            self.assertEqual(re.search(line, full)[1], re.search(line, short)[1])

    def test_lost_messages_are_called_lost(self):
        lossy = ("agents: [{ group: peer, count: 2, stack: [traffic], workload: { requests: 50, every: 1ms } }]\n"
                 "faults: [{ link: loss, probability: 50% }]\n")
        said = self.conclave("run", self.write("a.yaml", lossy), "--no-trace").stdout
        dropped = re.search(r"(\d+) dropped", said)[1]
        self.assertRegex(said, rf"(?s)\n +{dropped} lost\n.*messages completed: {dropped} lost\n")
        self.assertRegex(said, r"waits +mean [\d.]+ ms: 100% travel\n")
        self.assertIn("so 1ms between hosts", said)

        retried = lossy.replace("[traffic]", "[exactly_once, traffic]") + "stop_at: 60ms"
        self.assertRegex(self.conclave("run", self.write("a.yaml", retried), "--no-trace").stdout, r"\n +\d+ open\n")

    def test_a_run_without_clients_gives_the_time_of_its_election(self):
        self.write("a.yaml", "agents: [{ group: server, count: 5, stack: [raft] }]\nstop_at: 2s")
        said = self.expect(OK, self.conclave("run", "a.yaml", "--trace", "--out", "out")).stdout
        events = map(json.loads, (self.folder / "out/trace.jsonl").read_text().splitlines())
        won = next(event for event in events if event.get("record", {}).get("phase") == "election"
                   and event["record"]["name"] == "certified")
        self.assertAlmostEqual(won["t"] / 1e6, float(re.search(r"first leader elected at ([\d.]+) ms", said)[1]), delta=0.1)

    def test_a_workload_that_nothing_measures_names_the_events(self):
        self.write("own.py", "import conclave\n@conclave.protocol('own')\nclass Own(conclave.Agent):\n"
                             "    def on_request(self, number, size):\n        pass\n")
        scenario = "python: [own.py]\nstop_at: 1s\nagents: [{ group: node, stack: [own], %s }]"
        for workload, is_named in (("workload: { requests: 2 }", True), ("", False)):
            said = self.conclave("run", self.write("a.yaml", scenario % workload)).stdout
            self.assertIn("fingerprint", said)
            self.assertEqual(is_named, "not measured, because `own` emitted no `WorkUnitStarted`" in said)

    def test_a_fault_that_met_nothing_points_to_its_warning(self):
        unmet = SERVICE + "faults: [{ link: loss, kinds: [view_change] }]"
        self.assertRegex(self.printed(unmet, code=CHECK_FAILED),
                         r"\? no_mistakes +the run has tested too little; see the warning `\w+` below\n")

    def test_a_failure_says_what_was_required_and_what_happened(self):
        self.assertRegex(" ".join(self.printed(JOB, code=CHECK_FAILED).split()),
                         r"✘ completion job 1 of owner\[0\], offered at 0 s, took [\d.]+ s and ended [\d.]+ m?s "
                         r"after its deadline of 500 ms required: every task .* \(`within: 500ms`\)")

    def test_other_commands_show_the_same_failure(self):
        self.write("a.yaml", JOB)
        self.write("s.yaml", "scenario: a.yaml\n")
        for command in ("run a.yaml --seeds 2", "shrink a.yaml", "explore a.yaml", "sweep run s.yaml", "sweep status s.yaml"):
            with self.subTest(command):
                self.assertRegex(self.conclave(*command.split()).stdout, r"completion.* job 1 of .* after its deadline")
        self.expect(OK, self.conclave("sweep", "run", "s.yaml", "--shard", "1/1", "--journals", "parts"))
        self.expect(OK, self.conclave("sweep", "merge", "merged.sqlite", "parts"))
        self.assertRegex(self.conclave("sweep", "export", "merged.sqlite", "--format", "jsonl").stdout,
                         r'"detail":"job 1 of [^"]*after its deadline[^"]*","state":"violated"}')

    def test_a_sample_of_losing_bidders_is_marked(self):
        for bidders, sampled in ((5, False), (70, True)):
            printed = self.printed(
                "seed: 1\nplatform: { star: { hosts: 71 } }\nstop_at: 1min\nchecks: [auction_deletion]\n"
                "agents:\n  - { group: buyer, count: 1, stack: [auctioneer], workload: { requests: 1 } }\n"
                f"  - {{ group: bidder, count: {bidders}, stack: [bidder] }}\n", "--verbose")
            self.assertEqual(sampled, f"a sample of the {bidders - 1} losing bidders" in " ".join(printed.split()), printed)

    def test_the_results_and_the_console_have_the_same_singulars(self):
        printed = self.printed(JOB.replace("500ms", "5s"), "--verbose")
        details = " ".join(check["detail"] for check in self.run_json("a.yaml")["checks"])
        for words in ("1 root,", "1 job,"):
            self.assertIn(words, printed)
            self.assertIn(words, details)

    def test_a_file_name_that_looks_like_a_count_stays(self):
        self.write("week 1 tasks.csv", "name,operations,prority\nweld,200Mf,1\n")
        printed = " ".join(self.printed("""\
agents:
  - { group: auctioneer, stack: [auctioneer], auctioneer: { tasks: week 1 tasks.csv }, workload: { requests: 1 } }
  - { group: bidder, count: 3, stack: [bidder] }
""").split())
        self.assertIn("week 1 tasks.csv", printed)
        self.assertNotIn("week 1 task.csv", printed)

    def test_a_plain_run_says_nothing_that_is_usual(self):
        printed = self.conclave("run", self.write("a.yaml", SERVICE)).stdout
        self.assertNotRegex(printed, r"assumed|ended|gap in service|note:|no trace")
        self.assertIn("gap in service", self.printed(SERVICE, "--verbose"))

    def test_checks_come_before_figures_and_advice(self):
        for flags in ((), ("--verbose",)):
            self.assertRegex(self.printed(SERVICE.replace("pbft", "hotstuff").replace("4s", "10s") + CRASH, *flags),
                             r"(?s)✔.*gap in service.*\(at [\d.]+ s\).*    results .*note: .*PASS")

    def test_a_derived_timer_is_named_only_if_the_run_waited_for_it(self):
        short = LONG_JOB.replace("12590Gf", "2Gf")
        self.assertNotIn("hierarchy_member.", self.printed(short))
        self.assertIn("hierarchy_member.lease` is 40 s", self.printed(short, "--verbose"))
        self.assertRegex(self.printed(short + CRASH.replace("replica", "member")),
                         r"(?s)note: after a fault, .* `\S+\.timeout` \(35 s\)")

    def test_an_ordinary_latency_is_not_blamed_on_a_timer(self):
        """A request takes five steps of 1.8 s, with or without the backup."""
        far = SERVICE.replace("1ms", "900ms").replace("10/s, duration: 4s", "1/s, duration: 10s")
        self.assertNotIn("view_timeout", self.printed(far + CRASH.replace("leader", "3")))

    def test_one_long_failover_in_a_long_run_is_named(self):
        slow = SERVICE.replace("1ms", "250ms").replace("10/s, duration: 4s", "1/s, duration: 100s")
        self.assertNotIn("view_timeout", self.printed(slow))
        self.assertRegex(self.printed(slow + CRASH.replace("1s", "10s")),
                         r"more for `pbft.view_timeout`")

    def test_a_timer_is_not_charged_with_the_time_before_it_was_set(self):
        chain = SERVICE.replace("[pbft]", "[tendermint], tendermint: { timeout_propose: 3s, timeout_commit: 500ms }")
        report = self.run_json(self.write("a.yaml", chain.replace("4s", "30s") + CRASH.replace("leader", "3")))
        timer = report["work_timing"]["requests"]["waits"]["timers"][0]
        self.assertEqual("tendermint.timeout_propose", timer["name"])
        self.assertAlmostEqual(3, timer["slowest_ns"] / 1e9, delta=0.01)

    def test_long_times_are_hours(self):
        bounded = LONG_JOB + "checks: [{ completion: { within: 4h } }]\n"
        printed = self.printed(bounded, "--verbose")
        self.assertRegex(printed, r"jobs +1 of 1 +0\.2859/h +3\.5 h")
        self.assertNotRegex(printed, r"\de[+-]\d")
        for says, code in (("within 4 h", OK), ("within 5 h", CHECK_FAILED)):
            self.write("a.yaml", SERVICE + "checks: [{ progress: { within: 4h } }]\n"
                       f'expect: {{ checks: {{ progress: {{ verdict: pass, says: "{says}" }} }} }}\n')
            self.expect(code, self.conclave("test", "--update", "a.yaml"))

    def test_a_failure_shows_three_causes(self):
        crashes = [{"behaviour": "crash", "agents": f"replica[{rank}]", "at": f"{rank + 1}ms"} for rank in range(3)]
        lost = SMALL + f"faults: {crashes}"
        short, full = (self.printed(lost, "--cause-runs=0", *flags, code=CHECK_FAILED) for flags in ((), ("--verbose",)))
        self.assertEqual(3, short.count("cause: "))
        self.assertRegex(short, rf"(?s)cause: 3 of 4 .* {full.count('cause: ') - 3} more with --verbose")

    def test_the_reasons_for_missing_messages_begin_with_the_most_frequent(self):
        causes = self.run_json(PROJECT / "scenarios/delivery/atomic_broadcast.yaml")["causes"]
        counts = [int(cause.split()[0]) for cause in causes if re.match(r"\d+ messages ", cause)]
        self.assertGreater(len(counts), 1)
        self.assertEqual(sorted(counts, reverse=True), counts)

    def test_only_a_stated_end_is_blamed(self):
        late = LONG_JOB + "checks: [{ completion: { within: 1s } }]\n"
        for end in ("", "stop_at: 100s\n"):
            causes = self.run_json(self.write("a.yaml", late + end), code=CHECK_FAILED)["causes"]
            self.assertEqual(bool(end), "`stop_at`" in " ".join(causes), causes)

    def test_a_run_says_that_it_kept_no_trace(self):
        self.write("a.yaml", SERVICE.replace("count: 4", "count: 19"))
        self.assertIn("no trace; --trace keeps it", self.conclave("run", "a.yaml", "--out", "out").stdout)
        self.assertNotIn("out/trace.jsonl", self.files())

    @only_in_full
    def test_the_run_of_make_run_fits_one_screen(self):
        printed = self.expect(OK, self.conclave("run", "docs/examples/four_families.yaml", "--out", self.folder / "out",
                                                cwd=PROJECT)).printed
        self.assertLessEqual(len(printed.splitlines()), 24, printed)
        self.assertIn("two_faced: board[0]", printed)
        before_rates = re.findall(r"^(.*  )(?:throughput|[\d.]+/s)  ", printed, re.MULTILINE)
        self.assertEqual([len(before_rates[0])] * 6, list(map(len, before_rates)))

    def test_a_misspelt_key_of_a_fault_is_the_only_error(self):
        fault = 'faults: [{ behavior: crash, agents: "replica[leader]", at: 1s }]'
        errors = self.conclave("run", self.write("a.yaml", SMALL + fault)).stderr
        self.assertEqual((1, True), (errors.count("error:"), "replace `behavior`" in errors))

    def test_a_warm_up_applies_to_the_short_figures(self):
        report = self.run_json(self.write("a.yaml", SMALL + "over_time: { every: 50ms, after: 50ms }\n"))
        rate = report["over_time"]["requests"]["done_per_s"]
        self.assertNotAlmostEqual(rate, report["work_timing"]["requests"]["completed_per_s"], places=1)
        self.assertRegex(self.conclave("run", "a.yaml").stdout, rf" {rate:.4g}/s .*\n +measured from 50 ms")


if __name__ == "__main__":
    unittest.main()
