"""Random asyncio programs keep their order of events.

With CONCLAVE_REFERENCE=PROGRAM, it also compares CONCLAVE_SEEDS (20) runs with those of another build.
"""

import json
import os
import pathlib
import subprocess
import unittest

from python_support import PythonTest
from support import PROGRAM, TIME_LIMIT_S

# By seed. They are the same for Python 3.10 to 3.14.
RECORDED = {1: "11d5babb7672076d0920f9fba09e8ad3", 2: "0105688b82bee74eac46db95816c0a36"}


def scenario(seed, **options):
    load = {"requests": 12, "every": "40ms"}
    return {"seed": seed, "stop_at": "5s", "python": [str(pathlib.Path(__file__).resolve().with_name("random_asyncio.py"))],
            "expect": {"warnings": ["optional deadlocked_tasks"]},  # Random programs can ask each other while they hold locks.
            "platform": {"star": {"hosts": 8, "latency": "1ms"}},
            "agents": [{"group": name, "count": count, "stack": [name], name: options, "workload": load}
                       for name, count in (("awaiting", 5), ("blocking", 3))],
            "faults": [{"link": "loss", "probability": "3%"}, {"link": "duplicate", "probability": "5%"},
                       *({"behaviour": "crash_recover", "agents": f"{group}[{rank}]", "at": "125ms", "until": "150ms",
                          "state": state}
                         for group in ("awaiting", "blocking") for rank, state in enumerate(("kept", "lost")))]}


class EventOrder(PythonTest):
    def result(self, seed, program=PROGRAM, **options):
        self.write("random.yaml", json.dumps(scenario(seed, **options)))
        done = subprocess.run([program, "run", "random.yaml", "--json", "--no-trace", "--out", "run"], cwd=self.folder,
                              capture_output=True, text=True, timeout=TIME_LIMIT_S)
        self.assertTrue(done.stdout, done.stderr)
        return json.loads(done.stdout)

    def test_the_fingerprints_are_the_recorded_ones(self):
        results = {seed: self.result(seed, portable=True) for seed in RECORDED}
        self.assertEqual(RECORDED, {seed: result["fingerprint"] for seed, result in results.items()})
        self.assertEqual([], [check for result in results.values() for check in result["checks"] if check["verdict"] != "pass"])

    def test_gather_equals_that_of_asyncio(self):
        self.assertEqual(*(self.result(3, standard_gather=standard)["fingerprint"] for standard in (True, False)))

    if "CONCLAVE_REFERENCE" in os.environ:
        def test_another_build_agrees(self):
            for seed in range(100, 100 + int(os.environ.get("CONCLAVE_SEEDS", 20))):
                with self.subTest(seed=seed):
                    theirs, ours = (self.result(seed, program, standard_gather=seed % 2 == 0)
                                    for program in (os.environ["CONCLAVE_REFERENCE"], PROGRAM))
                    # The two implementations of gather() report unclaimed exceptions differently.
                    for key in ("fingerprint", *(("checks", "warnings", "notes") if seed % 2 == 0 else ())):
                        self.assertEqual(theirs.get(key), ours.get(key))


if __name__ == "__main__":
    unittest.main()
