"""Generates busy systems with stops, says each in two ways, and requires the same result.

    stops.py PROGRAM [--against PROGRAM] [--law NAME] [--first SEED] [--count N] [--jobs N] [--keep FOLDER]

The systems are servers in Python and four consensus protocols, with disks, shared cores and TCP.

  order      Reversing two to four overlapping stops, sometimes beside an outage or a slow agent, keeps the fingerprint.
  executors  Both executors give the same fingerprint for such stops.
  outage     A restart that loses its queued messages completes the same work at the same times as an outage of the host. For
             consensus over TCP the times may differ, because only the crashed host acknowledges segments.
"""

import argparse
import concurrent.futures
import csv
import json
import os
import pathlib
import random
import sys
import tempfile

from program import parse_with_program

SERVICE = """\
import conclave


@conclave.message
class Call:
    number: int


@conclave.protocol("server", persists=True)
class Server(conclave.Agent):
    takes: conclave.Duration = conclave.option(0.0, "processing time of a call")

    def on_message(self, sender, call):
        self.spend(self.takes)
        self.disk.write(call)
        self.disk.barrier()
        self.send(sender, call)


@conclave.protocol("user")
class User(conclave.Agent):
    def on_request(self, number, payload_bytes):
        self.emit(conclave.WorkUnitStarted(kind="calls", number=number, request=number))
        servers = self.group("replica")
        self.send(servers[number % len(servers)], Call(number))

    def on_message(self, sender, call):
        self.emit(conclave.WorkUnitEnded(kind="calls", number=call.number))
"""
SYSTEMS = ("service", "raft", "service", "pbft", "tendermint", "hotstuff")


def draw_system(seed, draw, may_share_hosts):
    """The group `replica` is on the first hosts."""
    system = SYSTEMS[seed % len(SYSTEMS)]
    scenario = {"seed": seed, "platform": {"star": {"hosts": 5}}, "stop_at": "12s",
                "network": {"transport": draw.choice(["none", "none", "tcp"])},
                "processors": draw.choice(["own", "own", "shared"])}
    workload = {"requests": 40, "every": "200ms", "start": "50ms"}
    if system == "service":
        cost = f"{draw.choice([0, 130, 470, 1700])}ms"
        scenario["python"] = ["service.py"]
        server = {"count": 2, "stack": ["server"], **draw.choice([{"handling": cost}, {"server": {"takes": cost}}])}
    else:
        server = {"count": 4, "stack": [system], "handling": f"{draw.choice([0, 300, 3100])}us"}
    if draw.random() < 0.4:
        server["disk"] = {"sync": f"{draw.choice([1, 30])}ms"}
    shares_host = may_share_hosts and scenario["processors"] == "shared"
    server["hosts"] = [f"host-{host}" for host in range(1 if shares_host else server["count"])]
    user = {"count": 1, "stack": ["user" if system == "service" else "consensus_client"], "hosts": ["host-4"], "workload": workload}
    return {**scenario, "agents": [{"group": "replica", **server}, {"group": "user", **user}]}


def draw_stop(draw, has_disk):
    """Whole seconds make stops begin and end together. Some stops are tied to a message."""
    unit_ms = draw.choice([1, 1000])
    start_ms, lasts_ms = draw.randrange(0, 6000, unit_ms), draw.randrange(unit_ms, 4000, unit_ms)
    begins = draw.choice([{"at": f"{start_ms}ms"}] * 4 + [
        {"when": {"nth": draw.randint(1, 9)}}, {"after": {"when": {"nth": draw.randint(1, 9)}, "wait": f"{start_ms // 4}ms"}}])
    state = draw.choice(["kept", "lost", "disk" if has_disk else "kept"])
    restart = {**begins, "lasts": f"{lasts_ms}ms"}
    stops = [{"behaviour": "crash_recover", "state": state, **restart}] * 3 + [
        {"behaviour": "pause", "from": f"{start_ms}ms", "lasts": f"{lasts_ms}ms"}] * 2 + [
        {"behaviour": "crash", **begins}, {"behaviour": "process_kill", **restart},
        {"behaviour": "churn", "up": "2s", "down": "300ms", "state": state, "from": f"{start_ms}ms"}]
    if has_disk:
        stops.append({"behaviour": "power_failure", **restart})
    return {**draw.choice(stops), "agents": draw.choice(["replica[0]", "replica[0]", "replica[0..1]"])}


def draw_stops(draw, scenario):
    faults = [draw_stop(draw, "disk" in scenario["agents"][0]) for _ in range(draw.randint(2, 4))]
    if draw.random() < 0.3:
        slow = {"behaviour": "slow", "agents": "replica[0]", "by": "20ms", "probability": "20%"}
        faults.insert(draw.randrange(len(faults)), slow)
    outages = [{"host": "host-0", "at": f"{draw.randint(0, 5)}s", "lasts": "1s"}] if draw.random() < 0.25 else []
    return {**scenario, "faults": faults, "outages": outages}


def order_pair(seed, draw):
    scenario = draw_stops(draw, draw_system(seed, draw, True))
    return scenario, {**scenario, "faults": scenario["faults"][::-1]}


def executors_pair(seed, draw):
    scenario = {**draw_stops(draw, draw_system(seed, draw, False)), "processors": "own"}
    return {**scenario, "executor": "exact"}, {**scenario, "executor": "windowed"}


def outage_pair(seed, draw):
    """No message is passing a link at these times, as an outage would lose that too."""
    scenario = draw_system(seed, draw, False)
    start_ns = draw.randrange(500, 6000) * 10**6 + 333_333
    period = {"at": f"{start_ns}ns", "lasts": f"{draw.randrange(100, 4000)}ms"}
    state = "disk" if "disk" in scenario["agents"][0] else "kept"
    restart = {"behaviour": "crash_recover", "agents": "replica[0]", "state": state, "queued": "lost", **period}
    return {**scenario, "faults": [restart]}, {**scenario, "outages": [{"host": "host-0", **period}]}


def fingerprint(result, *_):
    return result["fingerprint"]


def completions(_, folder, scenario):
    """Under TCP the host of a crashed replica still acknowledges segments, which shifts the other messages of its peers."""
    is_timed = scenario["network"]["transport"] != "tcp" or "python" in scenario
    with open(folder / "work_units.csv", newline="") as file:
        rows = [row for row in csv.DictReader(file) if row["state"] == "completed"]
    return sorted((row["number"], row["ended_ns"] if is_timed else "") for row in rows)


LAWS = {"order": (order_pair, fingerprint), "outage": (outage_pair, completions), "executors": (executors_pair, fingerprint)}


def observe(program, file, scenario, measure):
    file.write_text(json.dumps(scenario))
    out = file.with_suffix("")
    done = program.run([file, "--no-trace", "--tables", "--threads=1", "--cause-runs=0", "--out", out],
                       env={"CONCLAVE_PYTHON": sys.executable, **os.environ})
    if done.returncode not in (0, 1):
        raise RuntimeError(done.stderr.strip().partition("\n")[0])
    return measure(json.loads(done.stdout), out, scenario)


def holds(program, root, law, seed):
    draw_pair, measure = LAWS[law]
    try:
        first, second = (observe(program, root / f"{law}_{seed}_{side}.yaml", scenario, measure)
                         for side, scenario in enumerate(draw_pair(seed, random.Random(seed))))
    except RuntimeError as error:
        print(f"{law}, seed {seed}: {error}", flush=True)
        return False
    if first != second:
        print(f"{law}, seed {seed}: the results differ", flush=True)
    return first == second


def main():
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("--law", choices=LAWS, action="append")
    parser.add_argument("--first", type=int, default=1)
    parser.add_argument("--count", type=int, default=500)
    parser.add_argument("--jobs", type=int, default=1)
    parser.add_argument("--keep", help="write the generated files to this folder")
    options = parse_with_program(parser)
    seeds, broken = range(options.first, options.first + options.count), 0
    with tempfile.TemporaryDirectory() as temporary, concurrent.futures.ThreadPoolExecutor(options.jobs) as pool:
        root = pathlib.Path(options.keep or temporary)
        root.mkdir(parents=True, exist_ok=True)
        (root / "service.py").write_text(SERVICE)
        for law in options.law or LAWS:
            held = sum(pool.map(lambda seed: holds(options.program, root, law, seed), seeds))
            print(f"{law} holds on {held} of {options.count} seeds")
            broken += options.count - held
    return int(broken > 0)


if __name__ == "__main__":
    sys.exit(main())
