"""Runs scenarios on several threads in a binary that was built with ThreadSanitizer. A race ends its run with an error.

    races.py PROGRAM

The groups are large enough that a window has work for every thread. Each run writes a trace, so observers have a thread too.
"""

import json
import os
import pathlib
import subprocess
import sys
import tempfile

THREADS = 3
CLIENT = {"group": "client", "count": 2, "stack": ["consensus_client"], "workload": {"requests": 2, "every": "20ms"}}
LOSSY = [{"link": "loss", "probability": "1%"}, {"link": "jitter", "mean": "200us"}]


def consensus(protocol: str, **keys: object) -> dict[str, object]:
    return {"agents": [{"group": "replica", "count": 100, "stack": [protocol]}, CLIENT], "checks": ["agreement"], **keys}


def peers(count: int, stack: list[str], **options: object) -> dict[str, object]:
    return {"agents": [{"group": "peer", "count": count, "stack": stack, **options}]}


GOSSIP = peers(400, ["gossipsub", "gossip_peer"], overlay={"random_regular": {"degree": 8}},
               gossip_peer={"messages": 3, "payload": "20kB", "every": "50ms"})
CASES = {
    "vote batching": consensus("pbft"),
    "signatures": consensus("tendermint", crypto={"signatures": "ed25519"}),
    "link faults": consensus("pbft", faults=LOSSY),
    "behaviours": consensus("hotstuff", faults=[{"behaviour": "equivocate", "agents": "replica[30..39]"},
                                                {"behaviour": "corrupt_bytes", "agents": "replica[10..19]", "probability": "30%"}]),
    "layers": peers(60, ["exactly_once", "causal", "traffic"], workload={"requests": 2, "every": "5ms"}) | {"faults": LOSSY},
    "gossip": GOSSIP,
    "tcp": GOSSIP | {"network": {"transport": "tcp"}, "faults": LOSSY[:1]},
    "votes over tcp": consensus("pbft", network={"transport": "tcp"}, faults=LOSSY[:1]),
}


def run(program: str, scenario: dict[str, object], folder: str) -> str:
    """The problem, or an empty string."""
    common = {"seed": 1, "platform": {"star": {"hosts": 400, "latency": "2ms"}}, "executor": "windowed", "stop_at": "2s"}
    pathlib.Path(folder, "scenario.yaml").write_text(json.dumps(common | scenario))
    finished = subprocess.run([program, "run", "scenario.yaml", "--threads", str(THREADS), "--trace", "--out", "results"],
                              cwd=folder, env=os.environ | {"TSAN_OPTIONS": "halt_on_error=1 verbosity=1"},
                              capture_output=True, text=True)
    if finished.returncode != 0:
        return finished.stdout + finished.stderr
    return "" if "ThreadSanitizer" in finished.stderr else "the binary was built without ThreadSanitizer"


def main(program: str) -> int:
    failed = 0
    for name, scenario in CASES.items():
        with tempfile.TemporaryDirectory() as folder:
            problem = run(os.path.abspath(program), scenario, folder)
        print(f"FAIL {name}\n{problem}" if problem else f"ok   {name}", flush=True)
        failed += bool(problem)
    return int(failed > 0)


if __name__ == "__main__":
    sys.exit(main(sys.argv[1]))
