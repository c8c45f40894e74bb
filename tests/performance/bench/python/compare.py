"""compare.py CONCLAVE CPP_TEMPLATE [REPETITIONS]: agents in Python beside SimPy and beside C++.

CPP_TEMPLATE is a binary with the C++ consensus template. Times are the CPU time of whole processes, start-up included; each is
the median of the repetitions.
"""

import json
import os
import pathlib
import statistics
import subprocess
import sys
import tempfile

HERE = pathlib.Path(__file__).resolve().parent
TEMPLATE = HERE.parents[3] / "docs/templates/python/consensus/unison.py"
PROGRAM, CPP_PROGRAM = sys.argv[1:3]
REPETITIONS = int(sys.argv[3]) if len(sys.argv) > 3 else 3


def measure(label, command, count_messages):
    """Prints a row, and returns messages per CPU second."""
    seconds = []
    for _ in range(REPETITIONS):
        with subprocess.Popen(command, stdout=subprocess.PIPE, env={**os.environ, "CONCLAVE_PYTHON": sys.executable}) as process:
            output = process.stdout.read()
            _, status, usage = os.wait4(process.pid, 0)
        if status:
            sys.exit(f"{label}: failed")
        seconds.append(usage.ru_utime + usage.ru_stime)
    messages = count_messages(json.loads(output))
    rate = messages / statistics.median(seconds)
    print(f"{label:44} {messages:9} messages {rate / 1e6:7.3f} M/s {usage.ru_maxrss * 1024 / 1e6:6.0f} MB", flush=True)
    return rate


def simulate(label, agents, program=PROGRAM, **more):
    scenario = {"seed": 1, "stop_at": "100s", "agents": agents, "crypto": {"signatures": "modelled"},
                "platform": {"star": {"hosts": min(sum(group["count"] for group in agents), 2000)}}, **more}
    with tempfile.TemporaryDirectory() as folder:
        file = pathlib.Path(folder, "scenario.yaml")
        file.write_text(json.dumps(scenario))
        command = [program, "run", file, "--json", "--no-trace", "--any-memory", "--out", f"{folder}/run"]
        return measure(label, command, lambda printed: printed["metrics"]["messages_delivered"])


def workload(label, protocol, n, rounds):
    return simulate(label, [{"group": "agent", "count": n, "stack": [protocol], protocol: {"rounds": rounds}}],
                    python=[str(HERE / "workloads.py")])


def queues():
    for style, protocol in (("callbacks", "queue"), ("coroutines", "async_queue")):
        ours = workload(f"queues, n = 500, {style}", protocol, 500, 400)
        theirs = measure(f"queues, n = 500, SimPy {style}", [sys.executable, HERE / "simpy_queues.py", protocol, "500", "400"], int)
        print(f"  {ours / theirs:.2f} times the speed of SimPy")


def main():
    for name, protocol, rounds in (("broadcast", "rounds", 1), ("unicast", "relay", 2000)):
        ours = workload(f"{name}, n = 1,000, callbacks", protocol, 1000, rounds)
        with_simpy = [sys.executable, HERE / "simpy_workloads.py", protocol, "1000", str(rounds)]
        theirs = measure(f"{name}, n = 1,000, SimPy", with_simpy, int)
        print(f"  {ours / theirs:.1f} times the speed of SimPy")
    workload("unicast, n = 1,000, asyncio", "async_relay", 1000, 200)
    queues()
    agents = [{"group": "replica", "count": 1000, "stack": ["unison"]},
              {"group": "client", "count": 1, "stack": ["consensus_client"], "workload": {"requests": 2}}]
    ours = simulate("consensus template, n = 1,000, Python", agents, python=[str(TEMPLATE)], checks=["agreement"])
    compiled = simulate("consensus template, n = 1,000, C++", agents, CPP_PROGRAM, checks=["agreement"])
    print(f"  C++ is {compiled / ours:.1f} times as fast")
    workload("unicast, n = 100,000, callbacks", "relay", 100_000, 5)


if __name__ == "__main__":
    main()
