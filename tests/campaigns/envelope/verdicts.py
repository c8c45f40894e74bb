"""Generates scenarios that violate a liveness check, adds something irrelevant, and requires that they still fail.

    verdicts.py PROGRAM [--against PROGRAM] [--first SEED] [--count N] [--jobs N] [--keep FOLDER]

An excuse that is too generous gives a pass, which no sound scenario can reveal. The seeds therefore take the liveness checks of
the four families in turn, and generate a scenario that fails each. Closed loops and batches are among the workloads, because they
have no later request that could fail in place of an excused one.

  earlier    With a brief fault of the victim long before the failure, the check still fails, and every warning stays.
  between    With a brief fault of the victim after the failure and before its deadline, the check still fails.
  later      With a fault of the victim after all deadlines, the check still fails. For `tree`, `prediction` and a derived
             bound of `catch_up`, that fault ends.
  neighbour  With one more healthy agent that offers work, the run still fails under `strict`.
"""

import argparse
import concurrent.futures
import dataclasses
import json
import math
import pathlib
import random
import sys
import tempfile

from program import parse_with_program

REPLICAS = ("pbft", "raft", "hotstuff", "tendermint")


@dataclasses.dataclass
class Failure:
    """A scenario that is sound until its faults begin. The last group offers the work."""
    victim: str
    agents: list
    faults: list
    options: dict = dataclasses.field(default_factory=dict)
    # The check demands nothing of an agent that is gone when the run ends, or its deadline may lie long after that end.
    judges_end: bool = False


def group(name, count, *stack, **keys):
    return {"group": name, "count": count, "stack": list(stack), **keys}


def load(every):
    return {"every": every, "duration": "30s"}


def cut_off(agents, start):
    return [{"link": "partition", "agents": agents, "from": start}]


def batch(requests, failure_at, lead_ms):
    """All requests are offered so shortly before the failure that some are still open."""
    return {"requests": requests, "start": f"{int(failure_at.removesuffix('ms')) - lead_ms}ms"}


def consensus(draw, **client):
    return [group("replica", 4, draw.choice(REPLICAS)), group("client", 1, "consensus_client", **client)]


def any_client(draw, start):
    loop = {"closed_loop": True, "outstanding": 2}
    return draw.choice([{"workload": load("500ms")}, {"workload": {"duration": "30s"}, "consensus_client": loop},
                        {"workload": batch(50, start, 10), "consensus_client": {"outstanding": 1}}])


def hierarchy(workload=None, **owner):
    return [group("member", 5, "hierarchy_member"),
            group("owner", 1, "job_owner", workload=workload or load("4s"), job_owner=owner)]


def stream(layer, workload=None):
    return [group("consumer", 1, layer, "traffic"),
            group("producer", 1, layer, "traffic", traffic={"to": "consumer"}, workload=workload or load("200ms"))]


def progress(draw, start):
    return Failure("client[0]", consensus(draw, **any_client(draw, start)), cut_off("client[0]", start))


def deadlock(draw, start):
    return Failure("client[0]", consensus(draw, **any_client(draw, start)),
                   [{"behaviour": "crash", "agents": "replica", "at": start}])


def catch_up(draw, start):
    victim = f"replica[{draw.randrange(4)}]"
    options = draw.choice([{}, {"within": "10s"}])
    return Failure(victim, consensus(draw, workload=load("500ms")), cut_off(victim, start), options, judges_end=not options)


def reliable_broadcast(draw, start):
    victim = f"peer[{draw.randrange(4)}]"
    return Failure(victim, [group("peer", 4, "bracha", workload=load("2s"))], cut_off(victim, start))


def auction_progress(draw, start):
    agents = [group("bidder", draw.randint(2, 5), "bidder"), group("auctioneer", 1, "auctioneer", workload=load("1s"))]
    return Failure("auctioneer[0]", agents, cut_off("auctioneer[0]", start), draw.choice([{}, {"within": "10s"}]))


def completion(draw, start):
    agents = draw.choice([hierarchy(), hierarchy(batch(3, start, 1500), job={"tasks": 4, "work": "1Gf"})])
    return Failure("owner[0]", agents, cut_off("owner[0]", start))


def prediction(_, start):
    return Failure("owner[0]", hierarchy(), [{"behaviour": "crash", "agents": "member", "at": start}], judges_end=True)


def tree(draw, start):
    """A loss is no cut, so it does not excuse the member."""
    victim = f"member[{draw.randint(3, 4)}]"
    return Failure(victim, hierarchy(), [{"link": "loss", "agents": victim, "from": start}], judges_end=True)


def job_stop(_, start):
    """The members never hear that a job is cancelled."""
    agents = hierarchy(job={"tasks": 2, "work": "8Gf"}, cancel_after="200ms")
    return Failure("owner[0]", agents, [{"link": "loss", "senders": "owner[0]", "kinds": ["hierarchy_cancel"], "from": start}],
                   {"within": "3s"})


def conservation(draw, start):
    loss = {"link": "loss", "senders": "producer[0]", "from": start}
    agents = stream("exactly_once", draw.choice([None, batch(20, start, 0)]))
    return Failure(draw.choice(["producer[0]", "consumer[0]"]), agents, [loss], {"within": "5s"})


def delivery_recovery(draw, start):
    return Failure(draw.choice(["producer[0]", "consumer[0]"]), stream("at_most_once"), cut_off("producer[0]", start))


# Each function has the name of the check that its scenario fails.
FAILURES = (progress, deadlock, catch_up, reliable_broadcast, auction_progress, completion, prediction, tree, job_stop,
            conservation, delivery_recovery)


def brief_faults(victim, start_ms, length_ms):
    """The first is a silence, which is the only one that makes its agent an attacker."""
    start, end = f"{start_ms}ms", f"{start_ms + length_ms}ms"
    period = {"agents": victim, "from": start, "until": end}
    return [{"behaviour": "silent", **period}, {"behaviour": "withhold", **period}, {"behaviour": "pause", **period},
            {"behaviour": "omit", "sends": "100%", **period}, {"link": "partition", **period},
            {"behaviour": "crash_recover", "agents": victim, "at": start, "until": end}]


def lasting_faults(victim, start_ms):
    start = f"{start_ms}ms"
    return [{"behaviour": "crash", "agents": victim, "at": start},
            *({"behaviour": name, "agents": victim, "from": start} for name in ("silent", "replay"))]


def failed_checks(report):
    """The state of each tells a missed deadline from a lack of evidence."""
    return {check["name"]: check["state"] for check in report["checks"] if check["verdict"] == "fail"}


def warning_kinds(report):
    return {each["kind"] for each in report["advisories"] if each["level"] == "warning"}


class Trial:
    """The failing scenario of one seed. Each law yields a sentence for each way in which it is broken."""

    def __init__(self, program, folder, seed):
        self.program, self.folder, self.seed = program, folder, seed
        self.draw = random.Random(seed)
        make = FAILURES[seed % len(FAILURES)]
        self.check = make.__name__
        self.start_ms = self.draw.randrange(12_000, 16_000)
        self.failure = make(self.draw, f"{self.start_ms}ms")
        self.plain = self.run("plain")

    def run(self, name, *faults, **sections):
        file = self.folder / f"{self.seed}_{name}.yaml"
        file.write_text(json.dumps({"seed": self.seed, "agents": self.failure.agents,
                                    "faults": [*self.failure.faults, *faults],
                                    "checks": [{self.check: self.failure.options}], **sections}))

        done = self.program.run([file, "--no-trace", "--threads=1", "--cause-runs=0", "--out", file.with_suffix(""),
                                 "--set=expect.warnings=[]"])
        if done.returncode not in (0, 1):
            raise RuntimeError(f"{file.name}: {done.stderr.strip()}")
        return json.loads(done.stdout)

    def fails_alike(self, report):
        return failed_checks(report).get(self.check) in ("violated", failed_checks(self.plain)[self.check])

    def earlier(self):
        silence, *others = brief_faults(self.failure.victim, self.draw.randrange(1000, 3000), self.draw.randrange(100, 800))
        for number, fault in enumerate([silence, self.draw.choice(others)]):
            report = self.run(f"earlier_{number}", fault)
            if not self.fails_alike(report):
                yield f"the failure is gone with {fault}"
            for kind in sorted(warning_kinds(self.plain) - warning_kinds(report)):
                yield f"the warning `{kind}` is gone with {fault}"

    def between(self):
        start_ms = self.start_ms + self.draw.randrange(100, 2000)
        silence, *others = brief_faults(self.failure.victim, start_ms, self.draw.randrange(100, 800))
        for number, fault in enumerate([silence, self.draw.choice(others)]):
            if not self.fails_alike(self.run(f"between_{number}", fault)):
                yield f"the failure is gone with {fault}"

    def later(self):
        # A temporary fault lengthens derived bounds, so the deadlines can lie a little after the end of the plain run.
        start_ms = 1000 * (math.ceil(self.plain["sim_time_s"]) + 30)
        silence, *others = brief_faults(self.failure.victim, start_ms, self.draw.randrange(100, 800))
        if not self.failure.judges_end:
            others += lasting_faults(self.failure.victim, start_ms)

        for number, fault in enumerate([silence, self.draw.choice(others)]):
            if not self.fails_alike(self.run(f"later_{number}", fault)):
                yield f"the failure is gone with {fault}"

    def neighbour(self):
        *servers, owners = self.failure.agents
        if self.run("neighbour", agents=[*servers, {**owners, "count": owners["count"] + 1}], strict=True)["verdict"] != "fail":
            yield f"the run passes with one more agent in `{owners['group']}`"

    def broken_laws(self):
        if self.check not in failed_checks(self.plain):
            return [f"`{self.check}` does not fail in the plain scenario"]
        return [f"`{self.check}`, law `{law.__name__}`: {text}"
                for law in (self.earlier, self.between, self.later, self.neighbour) for text in law()]


def holds(program, folder, seed):
    try:
        problems = Trial(program, folder, seed).broken_laws()
    except RuntimeError as error:
        problems = [str(error)]

    for problem in problems:
        print(f"seed {seed}: {problem}", flush=True)
    return not problems


def main():
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("--first", type=int, default=1)
    parser.add_argument("--count", type=int, default=330)
    parser.add_argument("--jobs", type=int, default=1)
    parser.add_argument("--keep", help="write the generated files to this folder")
    options = parse_with_program(parser)

    with tempfile.TemporaryDirectory() as temporary, concurrent.futures.ThreadPoolExecutor(options.jobs) as pool:
        folder = pathlib.Path(options.keep or temporary)
        folder.mkdir(parents=True, exist_ok=True)
        held = sum(pool.map(lambda seed: holds(options.program, folder, seed), range(options.first, options.first + options.count)))

    print(f"the laws hold on {held} of {options.count} seeds")
    return int(held < options.count)


if __name__ == "__main__":
    sys.exit(main())
