"""python_template_test.py PROGRAM: the consensus template has the same fingerprint in Python as in C++, under any fault.

PROGRAM is a binary with the C++ template. The Python template has the same names, so it runs with the plain binary, $CONCLAVE.
"""

import json
import os
import pathlib
import subprocess
import sys
import tempfile
import unittest

PROGRAM = sys.argv.pop(1)
TEMPLATES = pathlib.Path(__file__).resolve().parents[2] / "docs/templates"


def fault(name, replica=3, **options):
    return {"behaviour": name, "agents": f"replica[{replica}]", **options}


FAULTS = [
    fault("equivocate", kinds=["unison_vote"]), fault("equivocate", 0, fields=["slot"]), fault("twins", 0), fault("two_faced", 0),
    fault("crash_recover", at="200ms", until="500ms", state="lost"), fault("crash_recover", at="200ms", until="500ms"),
    fault("crash", at="300ms"), fault("corrupt_bytes", 0, bits=3, probability="30%"), fault("forge_signature"),
    fault("replay", probability="50%"), fault("omit", sends="30%"), fault("delay", by="50ms"), fault("slow", by="5ms"),
    fault("pause", **{"from": "100ms", "until": "300ms"}), fault("silent"), fault("withhold_votes"),
    fault("second_self", 0, misses=[{"agents": ["client[0]"]}], tells=[{"agents": ["replica[3]"]}]),
    {"link": "loss", "probability": "20%", "when": {"role": "vote", "view": 0}}, {"link": "duplicate", "probability": "20%"},
    {"link": "jitter", "mean": "1ms"}]
RELIABLE = {"agents.replica.stack": ["exactly_once", "unison"], "agents.client.stack": ["exactly_once", "consensus_client"]}
LOSS = [{"link": "loss", "probability": "10%"}]
ORDERED = {"agents.replica.stack": ["exactly_once", "fifo", "unison"],
           "agents.client.stack": ["exactly_once", "fifo", "consensus_client"]}
RULES = [[], [{"kinds": ["unison_vote"], "delivery": "best_effort"}], [{"when": {"role": "vote"}, "conversation": "slot"}]]


def run(program, folder, settings):
    with tempfile.TemporaryDirectory() as scratch:
        command = [program, "run", TEMPLATES / folder / "scenarios/two_leaders.yaml", "--json", "--no-trace"]
        command += ["--set=agents.client.workload.requests=8"]
        command += [f"--set={path}={json.dumps(value)}" for path, value in settings.items()]
        done = subprocess.run(command, cwd=scratch, capture_output=True, text=True,
                              env={**os.environ, "CONCLAVE_PYTHON": sys.executable})
    if done.returncode not in (0, 1):
        raise AssertionError(done.stdout + done.stderr)
    return json.loads(done.stdout)


class SameFingerprint(unittest.TestCase):
    def test_under_faults(self):
        cases = [{"faults": []}, *({"faults": [each]} for each in FAULTS),
                 {**RELIABLE, "faults": LOSS}, *({**ORDERED, "faults": LOSS, "messages": rules} for rules in RULES),
                 {"agents.replica.count": 70, "crypto.signatures": "modelled", "faults": FAULTS[:1]}]
        fingerprints = set()
        for settings in cases:
            with self.subTest(settings):
                compiled, python = run(PROGRAM, "consensus", settings), run(os.environ["CONCLAVE"], "python/consensus", settings)
                self.assertEqual(compiled["fingerprint"], python["fingerprint"])
                self.assertEqual(compiled["checks"], python["checks"][:-1])
                fingerprints.add(python["fingerprint"])
        self.assertEqual(len(cases), len(fingerprints))  # every fault and rule has had an effect


if __name__ == "__main__":
    unittest.main()
