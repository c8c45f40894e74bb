"""For every workload, a correct node passes and a subtly wrong one fails, with each of several seeds.

tests/programs/workloads.cpp describes the defects.
"""

import json
import pathlib
import unittest

from sizes import count, in_both_sizes
from support import CHECK_FAILED, OK, PROGRAM, CliTest

NODE = pathlib.Path(PROGRAM).parent / "tests/programs/conclave_workloads"
SEEDS = count(2, 20)
PARTITIONS = ("--nemesis", "partition", "--nemesis-interval", 0.3)


class Seeds(CliTest):
    def compare(self, workload, checker, *options):
        limit = () if "--time-limit" in options else ("--time-limit", 1)
        command = ("maelstrom", "test", "-w", workload, "--bin", NODE, "--node-count", 2, *limit, *options, "--no-trace", "--json")
        passed = self.expect(OK, self.conclave(*command, "--test-count", SEEDS, "--", workload))
        reports = [json.loads(line) for line in passed.stdout.splitlines()]
        self.assertEqual([report["seed"] for report in reports], list(range(1, SEEDS + 1)))
        self.assertGreater(min(report["work"]["operations"]["completed"] for report in reports), 10)
        for seed in range(1, SEEDS + 1):
            with self.subTest(seed=seed):
                result = self.conclave(*command, "--seed", seed, "--", workload, "wrong")
                report = json.loads(self.expect(CHECK_FAILED, result).stdout)
                failed = [check for check in report["checks"] if check["verdict"] == "fail"]
                self.assertEqual([check["name"] for check in failed], [checker])
                self.assertNotIn("unknown", failed[0]["detail"])

    @in_both_sizes
    def test_echo(self):
        self.compare("echo", "echoes", "--rate", 30)

    @in_both_sizes
    def test_unique_ids(self):
        self.compare("unique-ids", "unique_ids", "--rate", 2000, "--time-limit", 0.02, "--availability", "total")

    @in_both_sizes
    def test_broadcast(self):
        self.compare("broadcast", "set_full", "--rate", 60, *PARTITIONS)

    @in_both_sizes
    def test_set(self):
        self.compare("g-set", "set_full", "--rate", 60, *PARTITIONS)

    @in_both_sizes
    def test_grow_only_counter(self):
        self.compare("g-counter", "counter", "--rate", 100, "--time-limit", 0.4, "--latency", 10, "--concurrency", 4)

    @in_both_sizes
    def test_counter(self):
        self.compare("pn-counter", "counter", "--rate", 60, *PARTITIONS)

    @in_both_sizes
    def test_key_value_store(self):
        self.compare("lin-kv", "linearizable", "--rate", 100, "--latency", 20, "--time-limit", 2)

    @in_both_sizes
    def test_lists(self):
        self.compare("txn-list-append", "transactions", "--rate", 400, "--time-limit", 0.4, "--concurrency", 8)

    @in_both_sizes
    def test_registers(self):
        self.compare("txn-rw-register", "transactions", "--rate", 300, "--time-limit", 0.2, "--concurrency", 8,
                     "--key-count", 1, "--max-txn-length", 6, "--consistency-models", "snapshot-isolation")

    @in_both_sizes
    def test_logs(self):
        self.compare("kafka", "logs", "--rate", 60)


if __name__ == "__main__":
    unittest.main()
