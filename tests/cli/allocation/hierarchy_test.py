"""Hierarchies: what a user writes comes back as it was written."""

import json
import random
import unittest

from sizes import count, in_both_sizes
from support import CliTest

TEAM = """
seed: 3
platform: { star: { hosts: 5 } }
agents:
  - group: member
    count: 4
    stack: [hierarchy_member]
    hierarchy_member: { structure: flat, roles: [{ skill: 'cut "to size"' }] }
  - { group: owner, count: 1, stack: [job_owner], job_owner: { job: { tasks: 6 } }, workload: { requests: 1 } }
stop_at: 2s
checks: [completion]
"""


class Outcome(CliTest):
    def test_a_role_may_have_quotes_in_its_name(self):
        outcome = self.run_json(self.write("team.yaml", TEAM))["outcome"]
        self.assertIn('cut "to size"', str(outcome))

    def test_one_agent_alone_does_a_job(self):
        scenario = self.write("alone.yaml", """
seed: 3
platform: { star: { hosts: 2 } }
agents:
  - { group: member, count: 1, stack: [hierarchy_member] }
  - group: owner
    count: 1
    stack: [job_owner]
    job_owner: { job: { tasks: 8, layers: 2, work: 500Mf } }
    workload: { requests: 1 }
stop_at: 10s
checks: [tree, { completion: { failed_most: 0 } }, assignment_certificate, capacity, { prediction: { error: 1% } }]
""")
        outcome = self.run_json(scenario)["outcome"]["hierarchy"]
        self.assertAlmostEqual(4e9, outcome["jobs"][0]["measured"]["makespan_ns"], delta=4e6)
        self.assertEqual(1, outcome["load_distribution"]["workers"])

    def test_a_region_far_away_is_led_by_its_own_people(self):
        scenario = self.write("regions.yaml", """
seed: 3
platform: { regions: { names: [near, far], round_trips: [[1ms, 100ms], [100ms, 1ms]], hosts: 12 } }
agents:
  - { group: member, count: 24, stack: [hierarchy_member] }
  - group: owner
    count: 1
    hosts: [near-0]
    stack: [job_owner]
    job_owner: { job: { tasks: 200, work: 500Mf } }
    workload: { requests: 1 }
stop_at: 20s
checks: [tree, { completion: { failed_most: 0 } }, capacity]
""")
        outcome = self.run_json(scenario, "--out", "run")["outcome"]["hierarchy"]
        managers = {}
        for line in (self.folder / "run/trace.jsonl").read_text().splitlines():
            if '"member_joined"' in line:
                event = json.loads(line)
                managers[event["agent"]] = event["record"]["manager"]
        far = range(1, 24, 2)
        self.assertEqual([True], [managers[member] == 0 for member in far if managers[member] not in far])
        self.assertEqual(0, outcome["load_distribution"]["idle"])

    def test_nobody_does_again_what_is_done_and_travels(self):
        scenario = self.write("data.yaml", """
seed: 3
platform: { star: { hosts: 102, bandwidth: 10Gbps } }
agents:
  - { group: member, count: 101, stack: [hierarchy_member] }
  - group: owner
    count: 1
    stack: [job_owner]
    job_owner: { job: { tasks: 50, work: 1Gf, bytes: 100MB } }
    workload: { requests: 1 }
stop_at: 30s
checks: [{ completion: { failed_most: 0 } }, { prediction: { error: 10% } }]
""")
        self.run_json(scenario, "--trace", "--out", "run")
        started = (self.folder / "run/trace.jsonl").read_text().count('"task_started"')
        self.assertEqual(50, started)

    def test_tasks_without_a_role_are_done_though_messages_overtake_each_other(self):
        for structure in ("teams", "tree, span: 2"):
            self.run_json(self.write("reorder.yaml", f"""
seed: 1
platform: {{ star: {{ hosts: 8 }} }}
agents:
  - group: member
    count: 7
    stack: [hierarchy_member]
    hierarchy_member: {{ structure: {structure}, roles: [{{ skill: cut }}, {{ skill: sew }}] }}
  - group: owner
    count: 1
    stack: [job_owner]
    job_owner: {{ job: {{ tasks: 60, kinds: 2, work: 100Mf }} }}
    workload: {{ requests: 1 }}
outages: [{{ host: host-2, at: 300ms }}, {{ host: host-3, at: 300ms }}]
faults: [{{ link: reorder, spread: 5ms, agents: member }}]
stop_at: 30s
checks: [{{ completion: {{ failed_most: 0 }} }}]
"""))

    def test_says_what_everybody_can_do_and_has_left(self):
        scenario = self.write("room.yaml", """
seed: 3
platform: { star: { hosts: 5 } }
agents:
  - group: member
    count: 4
    stack: [hierarchy_member]
    hierarchy_member:
      structure: flat
      resources: 1
      roles: [{ skill: cut, demand: [30] }]
      profiles: [{ first: 0, count: 4, abilities: [80, 70], capacity: [100], roles: 2 }]
  - { group: owner, count: 1, stack: [job_owner], job_owner: { job: { tasks: 2, work: 1Gf } }, workload: { requests: 1 } }
stop_at: 4s
checks: [completion]
""")
        outcome = self.run_json(scenario)["outcome"]["hierarchy"]
        root, *workers = outcome["profiles"]
        self.assertEqual(([100], 1), (root["remaining"], root["roles_left"]))
        self.assertEqual([([70], 1)] * 3, [(worker["remaining"], worker["roles_left"]) for worker in workers])
        self.assertEqual(1, outcome["load_distribution"]["idle"])  # of three workers two have a task


def losses(draw, members, hosts):
    """What happens to hosts and members. Of three electors two stay, and a lease of theirs finds a majority."""
    outages, crashes = [], []
    for _ in range(draw.choice([0, 0, 1, 3]) if hosts > 3 else 0):
        at, short = draw.randint(100, 6000), draw.random() < 0.3
        back = f", until: {at + (draw.randint(5, 200) if short else draw.randint(200, 5000))}ms" if draw.random() < 0.6 else ""
        outages.append(f"{{ host: host-{draw.randrange(3, hosts)}, at: {at}ms{back} }}")
    if members > 8:
        gone = draw.sample(range(3, members), draw.choice([0, 0, 1, 3])) + draw.sample(range(3), draw.choice([0, 0, 1]))
        crashes = [f'{{ behaviour: crash, agents: "member[{i}]", at: {draw.randint(100, 6000)}ms }}' for i in gone]
    return f"outages: [{', '.join(outages)}]\nfaults: [{', '.join(crashes)}]"


def organisation(seed):
    """An honest organisation on machines of any speed, some of which it shares, and of which some may die."""
    draw = random.Random(seed)
    members = draw.choice([1, 2, draw.randint(3, 24), draw.randint(4, 24), draw.randint(4, 24)])
    hosts = draw.choice([members + 1, members + 1, members // 2 + 1])
    roles = draw.choice(["", ", roles: [{ skill: cut }]", ", roles: [{ skill: cut }, { skill: sew, needs: 80, least: 0 }]"])
    speed = 10 ** draw.randint(1, 3)
    work = speed * draw.choice([50, 300, 1000])  # kf
    bandwidth = draw.choice([10, 100, 1000])  # Mbps
    size = bandwidth * draw.choice([0, 1, 10])  # kB, of a result: up to 80 ms on a link
    limit = draw.choice(["", "", ", task_timeout: 1s"])
    return f"""
seed: {seed}
platform: {{ star: {{ hosts: {hosts + 1}, speed: {speed}Mf, bandwidth: {bandwidth}Mbps }} }}
agents:
  - group: member
    count: {members}
    hosts: [{", ".join(f"host-{i}" for i in range(hosts))}]
    stack: [hierarchy_member]
    hierarchy_member: {{ structure: {draw.choice(["flat", "tree", "deep", "teams", "hybrid", "best"])}{roles}{limit} }}
    handling: {draw.choice([0, 20, 200])}us
  - group: owner
    count: 1
    hosts: [host-{hosts}]
    stack: [job_owner]
    job_owner:
      job: {{ tasks: {draw.randint(1, 120)}, layers: {draw.randint(1, 8)}, kinds: {draw.randint(1, 3)}, work: {work}kf,
              spread: {draw.choice([0, 50, 90])}%, uncertainty: {draw.choice([0, 30])}%, bytes: {size}kB }}
    workload: {{ requests: 2, every: 1s }}
{losses(draw, members, hosts)}
stop_at: 900s
checks: [{{ tree: {{ orphaned: 10s }} }}, {{ completion: {{ within: 800s, failed_most: 0 }} }}, capacity]
"""


class Reelection(CliTest):
    def test_electors_confirm_their_places_under_a_manager_that_was_released(self):
        scenario = self.write("outage.yaml", """
seed: 719
platform: { star: { hosts: 7, latency: 30us } }
agents:
  - group: member
    count: 6
    stack: [hierarchy_member]
    hierarchy_member: { structure: deep, roles: [{ skill: build }, { skill: test }] }
  - group: owner
    count: 1
    stack: [job_owner]
    job_owner: { job: { tasks: 18, layers: 3, work: 1Gf, kinds: 2 } }
    workload: { requests: 1 }
outages: [{ host: host-0, at: 2411ms, until: 2711ms }]
stop_at: 30s
checks: [tree, role_holder]
""")
        self.assertEqual(18, self.run_json(scenario, "--no-trace")["work"]["job_tasks"]["completed"])

    def test_electors_give_up_a_root_that_only_calls_elections(self):
        """Its old heartbeats reach two restarted electors, which have already used terms far above those of its calls."""
        scenario = self.write("stale.yaml", """
agents:
  - { group: member, count: 6, stack: [hierarchy_member] }
  - { group: owner, stack: [job_owner], job_owner: { job: { tasks: 6 } }, workload: { requests: 1 } }
faults:
  - { link: slow, by: 1900ms, senders: "member[0]", until: 400ms }
  - { link: partition, kinds: [election_call], until: 2s }
  - { behaviour: crash_recover, agents: "member[1..2]", state: lost, at: 1s, lasts: 2ms }
""")
        self.assertEqual(6, self.run_json(scenario, "--no-trace")["work"]["job_tasks"]["completed"])

    def test_a_lone_root_drops_the_tasks_that_the_workers_of_its_predecessor_complete(self):
        scenario = self.write("lone.yaml", """
platform: { star: { latency: 20ms } }
agents:
  - { group: member, count: 5, stack: [hierarchy_member] }
  - { group: owner, stack: [job_owner], job_owner: { job: { tasks: 4, work: 2Gf } }, workload: { requests: 1 } }
faults: [{ behaviour: crash_recover, agents: "member[0]", at: 1050ms, lasts: 5ms, state: lost }]
""")
        self.assertEqual(4, self.run_json(scenario, "--no-trace")["work"]["job_tasks"]["completed"])

    def test_a_second_root_that_loses_its_state_may_return_to_the_first_tree(self):
        scenario = self.write("second.yaml", """
agents:
  - { group: member, count: 3, stack: [hierarchy_member], hierarchy_member: { election: bully } }
  - { group: owner, stack: [job_owner], workload: { requests: 2, every: 10s } }
faults:
  - { link: partition, agents: "member[1]", from: 300ms, until: 3s }
  - { behaviour: crash_recover, state: lost, agents: "member[1]", at: 2s, until: 5s }
""")
        tree, = [check for check in self.run_json(scenario, "--no-trace")["checks"] if check["name"] == "tree"]
        self.assertIn("3 members in one tree", tree["detail"])


class Honest(CliTest):
    @in_both_sizes
    def test_nobody_honest_is_accused_dismissed_or_given_up(self):
        for seed in range(1, count(5, 41)):
            with self.subTest(seed=seed):
                scenario = self.write(f"organisation_{seed}.yaml", organisation(seed))
                outcome = self.run_json(scenario, "--no-trace")["outcome"]["hierarchy"]
                self.assertEqual([], outcome["accusations"])
                self.assertEqual([], outcome["observed_abilities"])


if __name__ == "__main__":
    unittest.main()
