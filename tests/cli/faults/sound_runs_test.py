"""Derived bounds pass a sound run that recovers slowly, and still fail a dead run of the same shape."""

import unittest

from support import CHECK_FAILED, CliTest, OK

JOBS = """\
network: { transport: tcp }
agents:
  - { group: member, count: 7, stack: [hierarchy_member] }
  - { group: owner, stack: [job_owner], workload: { rate: 1/s, duration: 8s } }
faults: [{ link: partition, agents: owner, at: 3s, lasts: 2min }]
"""
SPLIT = """\
platform: { star: { latency: 5ms } }
agents:
  - { group: replica, count: 4, stack: [pbft] }
  - { group: client, stack: [consensus_client], workload: { rate: 2/s, duration: 10s } }
checks: [deadlock]
faults:
  - { link: partition, between: ["replica[0..1]", "replica[2..3]"], at: 3s, lasts: 30s }
"""
TCP_OUTAGE = """\
seed: 34
platform: { star: { latency: 5ms } }
network: { transport: tcp }
agents:
  - { group: replica, count: 3, stack: [raft] }
  - { group: client, stack: [consensus_client], workload: { rate: 2/s, duration: 10s } }
faults:
  - { behaviour: crash, agents: "replica[0]", at: 1s }
  - { link: partition, agents: "replica[1]", at: 3s, lasts: 30s }
  - { link: loss, probability: 5% }
"""
FULL_LOG = """\
platform: { star: { latency: 5ms, bandwidth: 1Mbps } }
agents:
  - { group: replica, count: 13, stack: [pbft] }
  - { group: client, stack: [consensus_client], workload: { rate: 5/s, requests: 125 } }
faults:
  - { behaviour: crash, agents: "replica[0]", at: 24s }
"""
STARVED_OWNER = """\
stop_at: 150s
agents:
  - { group: member, count: 4, stack: [hierarchy_member] }
  - group: owner
    count: 2
    stack: [job_owner]
    job_owner: { job: { tasks: 4, layers: 2, work: 400Mf } }
    workload: { every: 10s, duration: 140s }
faults:
  - { link: partition, between: ["owner[1]", member], at: 3s }
"""
STARVED_CLIENT = """\
stop_at: 100s
platform: { star: { latency: 20ms } }
network: { transport: tcp }
agents:
  - { group: replica, count: 4, stack: [pbft] }
  - { group: client, count: 2, stack: [consensus_client], workload: { rate: 1/s } }
faults:
  - { link: loss, probability: 10% }
  - { link: partition, between: ["client[1]", replica], at: 3s }
"""
NO_QUORUM = "  - { behaviour: crash, agents: \"replica[1..2]\", at: 5s }\n"


class SoundRuns(CliTest):
    def result(self, scenario, code):
        return self.run_json(self.write("s.yaml", scenario), "--no-trace", "--cause-runs", "0", "--out", "out", code=code)

    def passes(self, scenario):
        self.assertEqual(1, self.result(scenario, OK)["performance"]["completed_share"])

    def fails(self, check, scenario):
        self.assertIn(check, [each["name"] for each in self.result(scenario, CHECK_FAILED)["checks"] if each["verdict"] == "fail"])

    def test_a_stated_end_gives_the_verdict_of_the_derived_one(self):
        for end in ("", "stop_at: 5min\n", "stop_at: 1h\n"):
            with self.subTest(end):
                self.passes(JOBS + end)
        dead = JOBS.replace(", lasts: 2min", "") + "stop_at: 2min\n"
        self.fails("completion", dead)
        self.fails("completion", dead.replace(", duration: 8s", ""))

    def test_an_outage_that_heals_is_no_deadlock(self):
        for protocol in ("pbft", "hotstuff", "simplex", "mysticeti"):
            with self.subTest(protocol):
                self.passes(SPLIT.replace("pbft", protocol))
        self.fails("deadlock", SPLIT + NO_QUORUM)
        self.fails("deadlock", SPLIT.replace(", lasts: 30s", ""))
        self.fails("deadlock", SPLIT.replace("[deadlock]", "[{ deadlock: { quiet: 10s } }]"))

    def test_tcp_backs_off_further_if_it_loses_retransmissions_after_an_outage(self):
        self.passes(TCP_OUTAGE)
        self.fails("progress", TCP_OUTAGE + NO_QUORUM)

    def test_starved_work_is_due_before_a_stated_end(self):
        for check, scenario in ("completion", STARVED_OWNER), ("progress", STARVED_CLIENT):
            with self.subTest(check):
                self.fails(check, scenario)
                self.result(scenario.replace("at: 3s", "at: 3s, lasts: 1s"), OK)

    def test_loss_on_another_link_excuses_no_starved_client(self):
        self.fails("progress", STARVED_CLIENT.replace("10%", '30%, between: ["replica[2]", "replica[3]"]'))

    def test_a_view_change_with_a_full_log(self):
        self.passes(FULL_LOG)
        self.fails("progress", FULL_LOG.replace("replica[0]", "replica[0..4]"))


if __name__ == "__main__":
    unittest.main()
