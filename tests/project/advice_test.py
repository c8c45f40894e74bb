"""The guide's advice, followed literally from a family's starter, gives the result of a calculation.

Each row quotes its page, so advice cannot change without its test. The starter's faults are removed unless a row states others.
A message takes 10 ms between two hosts, and 20 ms in the starter for delivery.
"""

import json
import unittest

import sizes
from support import PROJECT, CliTest

MEAN, WORST = "performance.latency_ns.mean", "performance.latency_ns.max"
RATE, SHARE = "performance.completed_per_s", "performance.completed_share"
PAID = "outcome.auction.paid"
MS, S = 1e6, 1e9

# Overrides, separated by semicolons. In a row, @ stands for the quoted advice.
REPLICAS = "agents.replica={group: replica, %s}; "
RAFT = REPLICAS % "count: 3, stack: [raft]"
CLIENT, LOAD = "agents.client.consensus_client", "agents.client.workload"
BUYER, BIDDER = "agents.auctioneer.auctioneer", "agents.bidder.bidder"
THREE_BIDS = (f"agents.bidder.count=3; {BIDDER}="
              "{members: [{cost: 10, quality: 0.8}, {cost: 45, quality: 0.9}, {cost: 70}]}; ")
ONE_BIDDER = "agents.bidder.count=1; agents.auctioneer.workload={requests: 20, every: 50ms}; "
FAST_MARKET = f"{BUYER}.tasks=[{{}}]; agents.auctioneer.workload={{rate: 100/s, duration: 1s}}; "
MEMBER, OWNER = "agents.member.hierarchy_member", "agents.owner.job_owner"
JOB = "agents.member.count=%d; agents.owner.workload={requests: 1, start: 1s}; " + OWNER + ".job={tasks: %d, work: %s}; "
PAIR = ("agents=[{group: a, stack: [exactly_once, fifo, traffic], traffic: {to: b}, workload: {requests: 1}},"
        " {group: b, stack: [exactly_once, fifo, traffic]}]; ")
BARE_PAIR = PAIR.replace("exactly_once, fifo, ", "")
DEAD_LETTER = (PAIR + "agents.a.workload={requests: 4, every: 1s}; agents.a.exactly_once={timeout: 100ms, attempts: 2}; "
               "faults=[{link: partition, agents: b, from: 900ms, until: 1900ms}]; ")


def near(value, share=0.02):
    return value * (1 - share), value * (1 + share)


# page, advice, starter, overrides, path of the result, and its value or range
ADVICE = [
    ("consensus", "closed_loop: true", "consensus", f"{CLIENT}={{outstanding: 8, @}}; {LOAD}={{duration: 2s}}",
     RATE, near(8 / 0.05)),
    ("consensus", "outstanding", "consensus", f"{CLIENT}.@=2; {LOAD}={{requests: 10, every: 1ms}}", WORST, near((250 - 8) * MS)),
    ("consensus", "stake: [34, 22, 22, 22]", "consensus", REPLICAS % "count: 4, stack: [tendermint], @"
     + "faults=[{behaviour: crash, agents: 'replica[0]', at: 4900ms}]", SHARE, 0.5),
    ("consensus", "skip_absent_leaders: true", "consensus", REPLICAS % "count: 4, stack: [tendermint], tendermint: {@}"
     + "faults=[{behaviour: crash, agents: 'replica[1]', at: 0s}]; over_time={every: 1s, after: 5s}", WORST, (50 * MS, 100 * MS)),
    ("consensus", "election_timeout", "consensus", RAFT + "agents.replica.raft.@=2s", WORST, (2 * S, 4.1 * S)),
    ("questions", "start: 2s", "consensus", RAFT + f"{LOAD}={{rate: 2/s, duration: 5s, @}}", WORST, (40 * MS, 61 * MS)),
    ("questions", "first_leader: 0", "consensus", RAFT + "agents.replica.raft={@}", WORST, (40 * MS, 81 * MS)),
    ("workloads", "{ every: 1s, after: 5s }", "consensus", RAFT + "over_time=@", WORST, near(40 * MS)),
    ("concepts", "[{ progress: { within: 500ms } }]", "consensus", "checks=@; platform.star.latency=51ms", "verdict", "fail"),
    ("concepts", "[{ progress: { within: 500ms } }]", "consensus", "checks=@; platform.star.latency=49ms", "verdict", "pass"),
    ("faults", "heal_at", "consensus", "checks=[{progress: {within: 3s}}]; @=8s; "
     "faults=[{link: partition, between: ['replica[0..2]', 'replica[3..6]'], from: 2s, until: 8s}]", "verdict", "pass"),
    ("workloads", "rate: 100/s", "consensus", f"agents.client.count=7; {LOAD}={{@, duration: 1s}}", "work.requests.offered", 100),
    ("auctions", "criteria: { cost: 0.6, quality: 0.4 }", "auction", THREE_BIDS + f"{BUYER}={{@}}", PAID, 120 * 10),
    ("auctions", "reserve: 60", "auction", THREE_BIDS + f"{BUYER}={{mechanism: second_price, tasks: [{{@}}]}}", PAID, 120 * 45),
    ("auctions", "capacity", "auction", FAST_MARKET + f"{BIDDER}.@=10", WORST, near(60 * MS)),
    ("auctions", "confirmed_contract_net", "auction", FAST_MARKET + f"{BUYER}.mechanism=@", MEAN, (60 * MS, 90 * MS)),
    ("auctions", "busy_wait: 1h", "auction", ONE_BIDDER + f"{BUYER}={{tasks: [{{operations: 1Gf}}], @}}",
     WORST, near((20 * 1.06 - 0.95) * S)),
    ("auctions", "due: 10min", "auction", ONE_BIDDER + f"{BUYER}.tasks=[{{operations: 1Gf, @}}]",
     WORST, near((20 * 1.06 - 0.95) * S)),
    ("auctions", "{ auction_progress: { done: 100% } }", "auction", ONE_BIDDER + "checks=[@]", "verdict", "fail"),
    ("auctions", "shortest_window: 2s, answer_within: 2s, grace: 2s", "auction", THREE_BIDS
     + "agents.auctioneer.stack=[exactly_once, auctioneer]; agents.bidder.stack=[exactly_once, bidder]; "
     f"{BUYER}={{mechanism: first_price, @}}; {BIDDER}.capacity=10; {BIDDER}.margin=2s; "
     "faults=[{link: loss, probability: 5%}]", PAID, 120 * 10),
    ("auctions", "strategy", "auction", f"{BUYER}={{mechanism: first_price, tasks: [{{reserve: 50}}]}}; {BIDDER}.@=equilibrium; "
     "agents.auctioneer.workload.duration=200s", PAID, near(400 * (10 + 40 * 2 / 11), 0.03)),
    ("hierarchies", "speculate: false", "hierarchy", JOB % (6, 4, "1Gf") + f"{MEMBER}={{@, timeout: 60s}}; "
     "faults=[{behaviour: pause, agents: 'member[2..3]', at: 1500ms, lasts: 20s}]", WORST, near(21 * S)),
    ("hierarchies", "failed_most: 0", "hierarchy", "checks=[{completion: {@}}]; "
     f"{MEMBER}={{roles: [{{skill: rare, needs: 100, least: 100}}], fallback: report}}", "verdict", "fail"),
    ("hierarchies", "{ role_holder: { exclusive: true } }", "hierarchy", f"{MEMBER}.election=bully; {OWNER}.job.work=1Gf; "
     "checks=[@]; faults=[{link: partition, between: ['member[1..2]', ['member[0]', 'member[3..20]', owner]], "
     "from: 2s, until: 7s}]", "verdict", "fail"),
    ("hierarchies", "enforce_deadlines: true", "hierarchy", f"{MEMBER}={{span: 4, @}}; "
     "faults=[{behaviour: hoard, agents: 'member[17..20]'}]", SHARE, 1),
    ("hierarchies", "600Gf", "hierarchy", JOB % (3, 2, "@") + f"{MEMBER}.heartbeat=30s", WORST, near(600 * S)),
    ("hierarchies", "job_limit: 10", "hierarchy", JOB % (3, 1, "1Gf") + f"{MEMBER}={{@}}; "
     "agents.owner.workload={requests: 25, every: 10ms}", "work.jobs.refused", 15),
    ("hierarchies", "deadline: 8s", "hierarchy", JOB % (3, 1, "1Gf") + f"{OWNER}={{job: {{tasks: 4, work: 1Gf}}, @}}; "
     "agents.owner.workload={requests: 6, every: 10ms}", "work.jobs.completed", 3),
    ("hierarchies", "cancel_after", "hierarchy", JOB % (3, 1, "2Gf") + f"{OWNER}.@=1s", "work.jobs.cancelled", 1),
    ("faults", "[1Gf, 1Gf, 1Gf, 500Mf]", "hierarchy", JOB % (4, 3, "10Gf")
     + f"agents.member.host_speed=@; {MEMBER}.scheduler=least_loaded; {MEMBER}.speculate=false", WORST, near(20 * S)),
    ("questions", "electors", "hierarchy", f"{MEMBER}.@=5; faults=[{{behaviour: crash, agents: 'member[0..1]', at: 2s}}]",
     SHARE, 1),
    ("questions", 'agents: "member[3..9]"', "hierarchy", "faults=[{behaviour: crash, @, at: 2s}]", SHARE, 1),
    ("delivery", "{ timeout: 1s, factor: 2, attempts: 5 }", "delivery",
     PAIR + "agents.a.exactly_once=@; faults=[{link: partition, agents: b, until: 8s}]", WORST, near(15.02 * S, 0.001)),
    ("delivery", "after_dead_letter", "delivery", DEAD_LETTER + "agents.a.fifo.@=hold", "work.messages.completed", 1),
    ("delivery", "after_dead_letter", "delivery", DEAD_LETTER + "agents.a.fifo.@=give_up", "work.messages.failed", 3),
    ("delivery", "complete: true", "delivery", DEAD_LETTER + "checks=[{conservation: {@}}]", "verdict", "fail"),
    ("delivery", "durable: true", "delivery", "agents.peer.exactly_once={@}; agents.peer.disk.sync=5ms; "
     "agents.peer.workload.rate=5/s", WORST, near((5 + 20 + 5) * MS)),
    ("delivery", "confirm: true", "delivery", "agents.peer.exactly_once={@}", "outcome.delivery.confirmed", 500),
    ("workloads", "arrivals: poisson", "delivery", BARE_PAIR + "platform.star.bandwidth=8Mbps; "  # M/D/1 at half load
     "agents.a.workload={@, rate: 5/s, requests: 5000, payload: 100kB}", MEAN, near((20 + 100 + 50) * MS, 0.05)),
    ("workloads", "burst: 20", "delivery", BARE_PAIR + "platform.star.bandwidth=8Mbps; "
     "agents.a.workload={@, rate: 5/s, duration: 8s, payload: 100kB}", WORST, near((20 + 20 * 100) * MS)),
    ("workloads", "profile: [{ for: 1s, factor: 5 }, { for: 4s, factor: 0 }]", "delivery",
     "agents.peer.workload={rate: 10/s, duration: 7s, @}", "work.messages.offered", 2 * 50),
    ("workloads", "profile: [{ for: 1min, factor: 0, ramp_to: 10 }]", "delivery",
     "agents.peer.workload={rate: 2/s, duration: 30s, @}", "work.messages.offered", near(30 * 10 / 2)),
    ("workloads", "sizes: { distribution: lognormal, shape: 1, cap: 1MB }", "delivery",
     BARE_PAIR + "agents.a.workload={requests: 20000, payload: 10kB, @}", "metrics.bytes_sent", near(20_000 * 10_088, 0.03)),
    ("network", "{ transport: tcp }", "delivery", BARE_PAIR + "network=@; platform.star={latency: 50ms, bandwidth: 100Mbps}; "
     "agents.a.workload.payload=1MB", WORST, near(6.5 * 200 * MS)),
    ("network", "{ model: flow }", "delivery", BARE_PAIR + "network=@; platform.star.bandwidth=8Mbps; agents.a.count=2; "
     "agents.a.workload.payload=1MB", MEAN, near(2.02 * S)),
    ("faults", "queued: lost", "delivery", BARE_PAIR + "platform.star.bandwidth=8Mbps; agents.a.traffic.burst=10; "
     "agents.a.workload.payload=1MB; faults=[{behaviour: crash, agents: a, at: 3500ms, @}]", "metrics.messages_delivered", 3),
    ("faults", "churn", "delivery", BARE_PAIR + "agents.a.workload={requests: 5000, every: 1s}; stop_at=5001s; "
     "faults=[{behaviour: @, agents: b, up: 3s, down: 1s, state: lost}]", SHARE, near(3 / 4, 0.03)),
    ("reference/fault-rules", "nth_on_link: 1", "consensus", "faults=[{link: slow, by: 200ms, kinds: [request], when: {@}}]",
     MEAN, near((50 + 200 / 20) * MS)),
    ("workloads", "phase: random", "delivery", BARE_PAIR + "agents.a.count=10; agents.b.handling=1ms; "
     "agents.a.workload={requests: 5, every: 1s, @}", MEAN, near(21 * MS)),
    ("consensus", "idle_restart: false", "delivery", BARE_PAIR + "network={transport: tcp, @}; "
     "platform.star={latency: 50ms, bandwidth: 100Mbps}; agents.a.workload={requests: 9, every: 5s, payload: 1MB}",
     "performance.latency_ns.p50", near((100 + 80) * MS)),
]


class Advice(CliTest):
    def test_each_piece_of_advice_is_on_its_page(self):
        for page, advice, *_ in ADVICE:
            self.assertTrue(advice in (PROJECT / f"docs/{page}.md").read_text(), f"{page}.md lacks `{advice}`")

    @sizes.in_both_sizes
    def test_following_it_gives_the_calculated_result(self):
        for page, advice, starter, overrides, path, expected in sizes.sample(ADVICE, 6):
            with self.subTest(f"{page}: {advice}"):
                settings = [f"--set={each}" for each in ["faults=[]", *overrides.replace("@", advice).split("; ")]]
                run = self.conclave("run", PROJECT / f"docs/templates/starters/{starter}.yaml", *settings,
                                    "--json", "--no-trace", "--cause-runs", 0)
                self.assertIn(run.returncode, (0, 1), run.stdout + run.stderr)
                value = json.loads(run.stdout)
                for key in path.split("."):
                    value = value[key]
                least, most = expected if isinstance(expected, tuple) else (expected, expected)
                self.assertTrue(least <= value <= most, f"{path} is {value}, expected {expected}")


if __name__ == "__main__":
    unittest.main()
