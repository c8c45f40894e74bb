"""The short and the full console summary."""

import re
import unittest

from support import CHECK_FAILED, OK, SMALL, CliTest

JOB = """\
seed: 1
platform: { star: { hosts: 4 } }
agents:
  - { group: member, count: 3, stack: [hierarchy_member] }
  - { group: owner, count: 1, stack: [job_owner], job_owner: { job: { tasks: 2, work: 1Gf } }, workload: { requests: 1 } }
stop_at: 5s
checks: [role_holder, assignment_certificate, { completion: { within: 500ms } }]
"""


class Summary(CliTest):
    def printed(self, text, *arguments, code=OK):
        self.write("a.yaml", text)
        result = self.expect(code, self.conclave("run", "a.yaml", "--no-trace", *arguments))
        return re.sub(r"simulated in .*", "", result.printed)

    def test_edition_2_is_short_unless_verbose(self):
        short, full = (self.printed(SMALL + "edition: 2\n", *flags) for flags in ((), ("--verbose",)))
        self.assertEqual((1, 4, 4), (short.count("✔"), full.count("✔"), self.printed(SMALL).count("✔")))
        self.assertRegex(short, r"✔ 4 checks pass: agreement, .*progress\n")
        self.assertRegex(short, r"\n    requests +3 of 3 completed · [\d.]+ per second · .*\s+latency [\d.]+ ms")
        for line in (r"fingerprint +(\w{32})\n", r"results +(.*)\n", r"\n(PASS .*)\n$"):
            self.assertEqual(re.search(line, full)[1], re.search(line, short)[1])

    def test_a_failure_says_what_was_required_and_what_happened(self):
        for edition in ("", "edition: 2\n"):
            with self.subTest(edition):
                self.assertRegex(" ".join(self.printed(JOB + edition, code=CHECK_FAILED).split()),
                                 r"✘ completion job 1 of owner\[0\], offered at 0 s, took [\d.]+ s and ended [\d.]+ m?s "
                                 r"after its deadline of 500 ms required: every task .* \(`within: 500ms`\)")

    def test_other_commands_show_the_reworded_failure(self):
        self.write("a.yaml", JOB + "edition: 2\n")
        self.write("s.yaml", "scenario: a.yaml\n")
        for command in ("run a.yaml --seeds 2", "shrink a.yaml", "explore a.yaml", "sweep run s.yaml", "sweep status s.yaml"):
            with self.subTest(command):
                self.assertRegex(self.conclave(*command.split()).stdout, r"completion.* job 1 of .* after its deadline")
        self.expect(OK, self.conclave("sweep", "run", "s.yaml", "--shard", "1/1", "--journals", "parts"))
        self.expect(OK, self.conclave("sweep", "merge", "merged.sqlite", "parts"))
        self.assertRegex(self.conclave("sweep", "export", "merged.sqlite", "--format", "jsonl").stdout,
                         r'"detail":"[^"]*hears of the end[^"]*","state":"violated","reworded":"[^"]*after its deadline')

    def test_a_sample_of_losing_bidders_is_marked(self):
        for bidders, sampled in ((5, False), (70, True)):
            printed = self.printed(
                "seed: 1\nplatform: { star: { hosts: 71 } }\nstop_at: 1min\nchecks: [auction_deletion]\n"
                "agents:\n  - { group: buyer, count: 1, stack: [auctioneer], workload: { requests: 1 } }\n"
                f"  - {{ group: bidder, count: {bidders}, stack: [bidder] }}\n")
            self.assertEqual(sampled, f"a sample of the {bidders - 1} losing bidders" in " ".join(printed.split()), printed)

    def test_the_results_keep_their_texts_and_expect_matches_both(self):
        lenient = JOB.replace("500ms", "5s")
        printed = self.printed(lenient)
        details = " ".join(check["detail"] for check in self.run_json("a.yaml")["checks"])
        for shown, kept in (("1 root,", "1 roots,"), ("1 job,", "1 jobs,"), ("proven optimal", "within 0‰ of the optimum")):
            self.assertIn(shown, printed)
            self.assertIn(kept, details)
        for says in ("1 job,", "1 jobs,"):
            self.write("a.yaml", lenient + f'expect: {{ checks: {{ completion: {{ verdict: pass, says: "{says}" }} }} }}\n')
            self.expect(OK, self.conclave("test", "--update", "a.yaml"))

    def test_a_long_timer_names_the_option_behind_it(self):
        slow = JOB.replace("[hierarchy_member]", "[hierarchy_member], hierarchy_member: { span: 2, heartbeat: 10s }")
        self.assertIn("because of `heartbeat`;", self.conclave("run", self.write("a.yaml", slow)).stdout)

    def test_a_misspelt_key_of_a_fault_is_the_only_error(self):
        fault = 'faults: [{ behavior: crash, agents: "replica[leader]", at: 1s }]'
        errors = self.conclave("run", self.write("a.yaml", SMALL + fault)).stderr
        self.assertEqual((1, True), (errors.count("error:"), "replace `behavior`" in errors))

    def test_a_warm_up_applies_to_the_short_figures(self):
        report = self.run_json(self.write("a.yaml", SMALL + "edition: 2\nover_time: { every: 50ms, after: 50ms }\n"))
        rate = report["over_time"]["requests"]["done_per_s"]
        self.assertNotAlmostEqual(rate, report["work_timing"]["requests"]["completed_per_s"], places=1)
        self.assertIn(f"from 50 ms: {rate:.4g} per second", self.conclave("run", "a.yaml").stdout)


if __name__ == "__main__":
    unittest.main()
