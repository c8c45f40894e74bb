"""The lines of a summary mean what they seem to say, and a fault on leaders does what it says."""

import json
import unittest

from support import CHECK_FAILED, OK, CliTest


def cluster(protocol, *faults, count=4, options=None, requests=3, within="5s"):
    return {"seed": 1, "platform": {"star": {"hosts": 11}}, "faults": faults, "stop_at": "10s",
            "agents": [{"group": "replica", "count": count, "stack": [protocol], protocol: options or {}},
                       {"group": "client", "count": 1, "stack": ["consensus_client"], "workload": {"requests": requests}}],
            "checks": ["agreement", {"progress": {"within": within}}]}


class Console(CliTest):
    def summary(self, document, *arguments, code=OK):
        return self.expect(code, self.conclave("run", self.write("s.yaml", json.dumps(document)), *arguments)).stdout


class Lines(Console):
    def test_a_stall_is_no_failure_of_agreement(self):
        stall = cluster("pbft", {"behaviour": "crash", "agents": "replica[2..3]", "at": "0s"})
        stall["promised_checks"] = False  # only a check that the user has added is reported as untested
        for arguments in (["--seeds", 2], []):
            text = self.summary(stall, *arguments, code=CHECK_FAILED)
            self.assertRegex(text, r"✘ progress .*issued at 0 s, never completed, due by 5 s.*\n  \? agreement +untested: no ")
        self.assertIn("tested: `progress` passes without the faults\n", text)
        swept = self.conclave("sweep", "run", self.write("sweep.yaml", "scenario: s.yaml\nrepetitions: 1")).stdout
        self.assertRegex(swept, r"(?s)progress, for example.*agreement was untested")
        self.assertIn("`agreement` passes without the faults",
                      self.summary({**stall, "checks": ["agreement"]}, code=CHECK_FAILED))

    def test_close_times_keep_the_decimals_that_distinguish_them(self):
        document = cluster("pbft", within="100us")
        document["agents"][1]["workload"]["start"] = "2s"
        self.assertIn("issued at 2 s, had not completed by 2.0001 s", self.summary(document, code=CHECK_FAILED))

    def test_a_passing_run_names_the_faults_that_triggered(self):
        document = cluster("pbft", {"link": "loss", "kinds": ["new_view"]}, {"behaviour": "silent", "agents": "replica[3]"})
        document["expect"] = {"warnings": ["idle_link_fault"]}
        self.assertRegex(self.summary(document), r"\n    faults +silent: replica\[3\], 21 messages\n")
        self.assertIn("warning in 2 runs, first with seed 1: `link: loss`", self.summary(document, "--seeds", 2))

    def test_spare_slots_do_not_read_as_undecided(self):
        self.assertRegex(self.summary(cluster("hotstuff")), r"consensus +\d+ slots decided · reached view \d+ \(views advance")

    def test_a_late_first_election_is_the_cause(self):
        crash = {"behaviour": "crash", "agents": "replica[leader]", "at": "2s"}
        text = self.summary(cluster("raft", crash, options={"election_timeout": "2s"}, within="1s"), code=CHECK_FAILED)
        self.assertRegex(text, r"cause: the \d+ late requests .* waited for `agents.replica.raft.election_timeout`")
        self.assertIn("there was no leader at 2 s", text)
        self.assertNotIn("no leader", self.summary(cluster("raft", {**crash, "agents": "replica"}, requests=30), code=CHECK_FAILED))

    def test_the_rate_of_one_request_does_not_depend_on_every(self):
        for every in ("1ms", "5s"):
            report = self.summary(cluster("pbft", requests=1), "--json", f"--set=agents.client.workload.every={every}")
            timing = json.loads(report)["work_timing"]["requests"]
            self.assertAlmostEqual(1e9 / timing["latency_ns"]["max"], timing["completed_per_s"], places=3)


class Leaders(Console):
    def test_all_leaders_of_a_round_are_selected(self):
        """Without stake, the ranks r and r + 1 lead round r."""
        cases = (({"link": "loss", "senders": "replica[leader]"}, "dropped", "from", {2, 3}),
                 ({"link": "loss", "senders": ["replica[leader]", "replica[7]"]}, "dropped", "from", {2, 3, 7}),
                 ({"link": "partition", "between": ["replica[leader]", "replica[7]"]}, "dropped", "from", {2, 3, 7}),
                 ({"behaviour": "crash", "agents": "replica[leader]"}, "fault_injected", "agent", {2, 3}))
        for fault, event, key, expected in cases:
            with self.subTest(fault):
                self.summary(cluster("mysticeti", {**fault, "when": {"view": 2}}, count=10), "--trace", "--out", "run")
                lines = (self.folder / "run/trace.jsonl").read_text().splitlines()[1:]
                self.assertEqual(expected, {json.loads(line)[key] for line in lines if f'"{event}"' in line})

    def test_a_fault_at_a_time_says_that_it_selects_one(self):
        crash = {"behaviour": "crash", "agents": "replica[leader]", "at": "50ms"}
        self.assertIn("the first of the round's 2 leaders", self.summary(cluster("mysticeti", crash), "--strict"))

    def test_a_fault_has_triggered_if_it_applied_to_any_leader(self):
        for fault in ({"link": "slow", "by": "1ms", "senders": "replica[leader]"},
                      {"behaviour": "delay", "by": "1ms", "agents": "replica[leader]"}):
            with self.subTest(fault):
                self.summary(cluster("pbft", {**fault, "when": {"view": "0..2"}}, count=10), "--strict", "--out", "run")
                self.expect(OK, self.conclave("run", "run/scenario.yaml"))
                unreached = cluster("pbft", {**fault, "when": {"view": "1..3"}}, count=10)
                self.assertEqual(1, self.summary(unreached, code=CHECK_FAILED).count("never triggered"))


if __name__ == "__main__":
    unittest.main()
