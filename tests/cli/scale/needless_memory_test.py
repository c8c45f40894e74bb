"""Large runs keep nothing for pairs of agents that never meet, and their results list no more than the manual says."""

import json
import os
import subprocess
import unittest

from sizes import only_in_full
from support import CHECK_FAILED, OK, PROGRAM, CliTest, clean_environment

HEAD = "platform: { star: { latency: 5ms } }\nagents:\n"
UNSOLD = HEAD + """\
  - { group: bidder, count: 80, stack: [bidder] }
  - { group: buyer, stack: [auctioneer], workload: { requests: 1 } }
faults:
  - { link: loss, kinds: [award], until: 5s }
"""
ATOMIC = HEAD + """\
  - { group: peer, count: 1500, stack: [exactly_once, atomic_broadcast, traffic], traffic: { pattern: all },
      workload: { rate: 2/s, duration: 1s } }
"""
CAUSAL = HEAD + "  - { group: peer, count: 4000, stack: [exactly_once, causal, traffic], workload: { requests: 3, every: 1s } }\n"
TENDERMINT = HEAD + """\
  - { group: replica, count: 300, stack: [tendermint] }
  - { group: client, stack: [consensus_client], workload: { rate: 2/s, duration: 30s } }
faults:
  - { link: loss, probability: 1% }
  - { link: reorder, probability: 5%, spread: 20ms }
  - { behaviour: crash, agents: replica, count: 5%, at: 2s }
  - { behaviour: equivocate, agents: replica, count: 5% }
"""
OVERTAKING = HEAD + """\
  - { group: peer, count: 300, stack: [traffic], traffic: { pattern: random }, workload: { rate: 1000/s, duration: 3s } }
faults:
  - { link: reorder, probability: 20%, spread: 2s }
checks: [causal_order]
"""


def causal_cases(trace, agents):
    """With full clocks, counts the receipts that depend on one that came in order, and those that were overtaken."""
    clocks = [[0] * agents for _ in range(agents)]
    in_order = [[] for _ in range(agents)]
    stamps = {}
    held = violated = 0
    for event in map(json.loads, trace.read_text().splitlines()[1:]):
        agent, record = event.get("agent"), event.get("record", {})
        if record.get("name") == "message_submitted":
            clocks[agent][agent] = record["number"]
            stamps[agent, record["number"]] = list(clocks[agent])
        elif record.get("name") == "message_received":
            author, number = record["message"]["author"], record["message"]["number"]
            stamp = stamps[author, number]
            if clocks[agent][author] >= number:
                violated += 1
            else:
                held += any(stamp[other] >= earlier for other, earlier in in_order[agent])
                in_order[agent].append((author, number))
            clocks[agent] = list(map(max, clocks[agent], stamp))
    return held, violated


class SparseClocks(CliTest):
    def test_find_the_violations_that_full_clocks_find(self):
        file = self.write("overtaking.yaml", OVERTAKING)
        checks = self.run_json(file, "--cause-runs=0", "--trace", "--out", "run", code=CHECK_FAILED)["checks"]
        (cases,) = (check["cases"] for check in checks if check["name"] == "causal_order")
        self.assertEqual(causal_cases(self.folder / "run/trace.jsonl", 300), (cases["held"], cases["violated"]))


class ListedBids(CliTest):
    def first_auction(self, *flags):
        return self.run_json(self.write("unsold.yaml", UNSOLD), *flags)["outcome"]["auction"]["auctions"][0]

    def test_an_auction_whose_task_is_put_off_lists_50_and_the_winners(self):
        auction = self.first_auction()
        (task,) = auction["tasks"]
        self.assertEqual("put off", task["status"])
        self.assertIn(len(auction["bids"]), range(50, 51 + task["awards"]))
        self.assertIn(task["winner"], [bid["bidder"] for bid in auction["bids"] if "assessment" in bid])
        self.assertEqual(80, auction["shortened"]["bids"]["total"])
        self.assertEqual(80, len(self.first_auction("--tables")["bids"]))


if "CONCLAVE_SANITIZED" not in os.environ:  # a sanitizer has memory of its own

    class PeakMemory(CliTest):
        def peak_mib(self, scenario):
            child = subprocess.Popen([PROGRAM, "run", self.write("large.yaml", scenario), "--no-trace"], cwd=self.folder,
                                     env=clean_environment(), stdout=subprocess.DEVNULL)
            _, status, usage = os.wait4(child.pid, 0)
            child.returncode = os.waitstatus_to_exitcode(status)
            self.assertEqual(OK, child.returncode)
            return usage.ru_maxrss / 1024

        @only_in_full
        def test_of_atomic_broadcast(self):
            self.assertLess(self.peak_mib(ATOMIC), 200)

        @only_in_full
        def test_of_causal_order(self):
            self.assertLess(self.peak_mib(CAUSAL), 250)

        @only_in_full
        def test_of_combined_proofs(self):
            self.assertLess(self.peak_mib(TENDERMINT), 110)


if __name__ == "__main__":
    unittest.main()
