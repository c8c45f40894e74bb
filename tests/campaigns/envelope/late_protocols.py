"""Generates small Python protocols that act after their offered work has ended, and runs them with and without `stop_early`.

    late_protocols.py PROGRAM [--against PROGRAM] [--first SEED] [--count N] [--jobs N] [--keep FOLDER]

Five of six act after their work has ended: by timers, counted ticks, a chain of messages, long sleeps or a rare random event. The
sixth only sends heartbeats, and declares `idle_when_silent`. Half of the runs have a fault. Both runs must give equal
verdicts, warnings, work and latencies.
"""

import argparse
import concurrent.futures
import json
import os
import pathlib
import random
import sys
import tempfile
import textwrap

from program import parse_with_program

SOURCE = """\
import asyncio

import conclave

IDLE = conclave.Traits(idle_when_silent=True)


@conclave.message
class Order:
    number: int


@conclave.message
class Receipt:
    number: int


@conclave.message
class Token:
    hops: int


@conclave.event
class Balance:
    amount: int


@conclave.checker("solvent", traits=conclave.Traits(checks="safety", idle_when_silent=True))
class Solvent(conclave.Checker):
    @conclave.on(Balance)
    def balance(self, agent, event):
        self.require(event.amount >= 0, "overdrawn")


class Shop(conclave.Agent):
    def on_start(self):
        self.orders = 1000
        self.emit(Balance(1))
        self.on_restart()

    def on_restart(self):
        if {heartbeat}:
            self.set_timer("heartbeat", {heartbeat})
        self.begin()

    def begin(self):
        pass

    def on_request(self, number, payload_bytes):
        self.emit(conclave.WorkUnitStarted(kind="orders", number=number, request=number))
        self.send(0, Order(number))

    def on_timer(self, key):
        if key == "heartbeat":
            self.set_timer(key, {heartbeat})
            self.send(0, Order(0))
        else:
            self.expired()

    @conclave.on(Order)
    def order(self, sender, order):
        if order.number:
            self.send(sender, Receipt(order.number))

    @conclave.on(Receipt)
    def receipt(self, sender, receipt):
        self.emit(conclave.WorkUnitEnded(kind="orders", number=receipt.number))

    def order_more(self):
        self.orders += 1
        self.emit(conclave.WorkUnitStarted(kind="orders", number=self.orders))
        self.send(0, Order(self.orders))


@conclave.protocol("shop", traits={traits})
class Generated(Shop):
{body}
"""
# The body of the protocol. It executes `action` at about `late` seconds.
PATTERNS = {
    "late timer": """
        def begin(self):
            self.waits = {waits}
            self.expired()

        def expired(self):
            if self.waits:
                return self.set_timer("late", self.waits.pop())
            {action}""",
    "counted ticks": """
        def begin(self):
            self.ticks = 0
            self.expired()

        def expired(self):
            self.set_timer("tick", {tick})
            self.ticks += 1
            if self.ticks == int({late} / {tick}):
                {action}""",
    "chain of messages": """
        def begin(self):
            if self.id == 0:
                self.send(1, Token(0))

        @conclave.on(Token)
        def token(self, sender, token):
            if token.hops < {late} / {hop}:
                return self.send((self.id + 1) % len(self.peers), Token(token.hops + 1))
            {action}""",
    "long sleeps": """
        async def main(self):
            for wait in {waits}:
                await asyncio.sleep(wait)
            {action}""",
    "rare event": """
        async def main(self):
            while True:
                await asyncio.sleep({tick})
                if self.random.random() < {tick} / {late} / len(self.peers):
                    {action}""",
    "idle": """
        pass""",
}
ACTIONS = ('raise RuntimeError("late")', "self.emit(Balance(-1))", "self.order_more()")


def draw_fault(draw):
    start = draw.randint(1000, 3000)
    period = {"from": f"{start}ms", "until": f"{start + draw.randint(100, 2000)}ms"}
    return draw.choice([{"behaviour": "crash", "agents": "peer[2]", "at": period["from"]},
                        {"behaviour": "crash_recover", "agents": "peer[1]", "state": draw.choice(["kept", "lost"]), **period},
                        {"behaviour": "pause", "agents": "peer[0]", **period},
                        {"link": "loss", "probability": "2%", **period},
                        {"link": "slow", "by": "300ms", **period},
                        {"link": "partition", "between": ["peer[0]", "peer[2]"], **period}])


def generate(seed):
    """The name of the pattern, the Python source and the scenario. Only the pattern `idle` declares the trait."""
    draw = random.Random(seed)
    pattern = list(PATTERNS)[seed % len(PATTERNS)]
    late, latency_ms, parts = draw.uniform(4, 70), draw.choice([10, 25, 60]), draw.randint(1, 6)
    body = PATTERNS[pattern].format(late=late, tick=draw.choice([0.1, 0.5, 1]), hop=2 * latency_ms / 1000,
                                    waits=[late / parts * draw.uniform(0.5, 1.2) for _ in range(parts)],
                                    action=draw.choice(ACTIONS))
    source = SOURCE.format(heartbeat=draw.choice([0.2, 1] if pattern == "idle" else [0, 0.2, 1]),
                           traits="IDLE" if pattern == "idle" else None, body=textwrap.indent(textwrap.dedent(body), "    "))
    group = {"group": "peer", "count": draw.randint(3, 5), "stack": [*draw.choice([[], [], ["exactly_once"]]), "shop"],
             "workload": {"requests": draw.randint(1, 5), "every": "100ms"}}
    return pattern, source, {"seed": seed, "python": ["shop.py"], "platform": {"star": {"hosts": 5, "latency": f"{latency_ms}ms"}},
                             "network": {"transport": draw.choice(["none", "none", "tcp"])}, "agents": [group],
                             "faults": [draw_fault(draw)] if draw.random() < 0.5 else [], "stop_at": "90s", "checks": ["solvent"]}


def run(program, folder, stop_early):
    done = program.run(["shop.yaml", "--no-trace", "--cause-runs=0", f"--set=stop_early={stop_early}"],
                       cwd=folder, env={"CONCLAVE_PYTHON": sys.executable, **os.environ})
    if done.returncode not in (0, 1):
        raise RuntimeError(f"{folder.name}: {done.stderr}")
    return json.loads(done.stdout)


def compare(program, root, seed):
    """The differences, whether the run fails, and whether it ends early."""
    pattern, source, scenario = generate(seed)
    folder = root / str(seed)
    folder.mkdir(parents=True, exist_ok=True)
    (folder / "shop.py").write_text(source)
    (folder / "shop.yaml").write_text(json.dumps(scenario))
    first, second = run(program, folder, "false"), run(program, folder, "true")
    different = [key for key in ("verdict", "checks", "warnings", "work", "work_timing") if first[key] != second[key]]
    if different:
        print(f"seed {seed} ({pattern}): `stop_early` changes {', '.join(different)}")
    return bool(different), first["verdict"] == "fail", "settled_at_ns" in second


def main():
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("--first", type=int, default=1)
    parser.add_argument("--count", type=int, default=500)
    parser.add_argument("--jobs", type=int, default=1)
    parser.add_argument("--keep", help="write the generated files to this folder")
    options = parse_with_program(parser)
    with tempfile.TemporaryDirectory() as temporary, concurrent.futures.ThreadPoolExecutor(options.jobs) as pool:
        root = pathlib.Path(options.keep or temporary)
        results = pool.map(lambda seed: compare(options.program, root, seed), range(options.first, options.first + options.count))
        different, failed, early = map(sum, zip(*results))
    print(f"{options.count - different} of {options.count} protocols have equal results; {failed} fail a check, {early} end early")
    # A sample without failures, passes or early ends would show nothing.
    varied = options.count < 4 * len(PATTERNS) or (0 < failed < options.count and early > 0)
    return 0 if varied and not different else 1


if __name__ == "__main__":
    sys.exit(main())
