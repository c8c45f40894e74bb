"""The benchmark of `conclave explore`: the schedules that it needs for each known bug, beside the seeds that `swarm` needs.

    python3 analysis/search_times.py --build build --write docs/validation/bug-tables.md

Each part is printed as a table in Markdown, and `--write` also stores those for which the page has a place. Times are CPU times
and include shrinking and the confirming run. The exit code is 1 if a repaired protocol raises an alarm, the unmutated
program fails a mutant's counterexample, or a quorum contradicts the theory.

Without arguments, the benchmark takes hours. It searches each bug with three seeds and gives the median, unless the first seed
misses it. It also searches the planted bugs with timers that are 100 times as long, and gives the median number of seeds from one
failure of `swarm` to the next. `swarm` draws the same kinds of faults, with times that suit the protocol, and its seeds that fail
only as vacuous do not count. For shallow bugs it can need fewer runs, because the search begins with 24 single deviations and
gives only part of its budget to random schedules.

The public bugs are also searched with `--share-seeds` seeds each, whether or not the first one finds them. Those searches end at
the first violation, without shrinking. The other columns of that table describe the first seed that finds the bug.

It prints four further tables, which the page does not keep. `--parts` selects them:

- `mutants`: Each mutant of a consensus protocol that violates safety is searched in its own scenario, without the faults. The
  unmutated program must pass the counterexample.
- `robustness`: The counterexamples of the quick bugs are run again with another seed, with 1% more latency, and with an unrelated
  message.
- `finders`: Each of 23 bugs in C++, and each bug of the services, is searched again without the generator that found it, in about
  3 CPU minutes.
- `generators`: Each generator is left out in turn, on the quick C++ bugs that need one and on four mutants.

A mutated protocol is compiled without optimisation, which about halves the schedules per second. One that skips a validation can
crash on a forged message, which also counts as found. The planted Paxos and Raft draw random timeouts, so their counterexamples
often need their seed. For a generator, the ratio is the schedules without it over those with it, where a miss counts as the limit.
Chance alone moves the geometric mean of these ratios by about 20%.
"""

import argparse
import dataclasses
import itertools
import json
import os
import pathlib
import re
import resource
import signal
import statistics
import subprocess
import sys
import tempfile
from collections.abc import Callable, Iterator
from concurrent.futures import ProcessPoolExecutor
from typing import Any, TypeVar

PROJECT = pathlib.Path(__file__).resolve().parent.parent
BUGS = PROJECT / "tests/campaigns/bugs"
PARTS = ("published", "compiled", "python", "services", "applications", "public", "quorums", "mutants", "repaired", "robustness",
         "finders", "generators")
SAFETY_CHECKS = ("agreement", "belief", "certificates", "durability", "integrity", "total_order", "validity")
SLOW_FACTOR = 100
QUORUM_SCHEDULES = 600
SEARCH_TITLES = ("schedules", "budget", "found by", "faults", "longest time")
# The bugs that a few thousand schedules find, for the parts `robustness` and `generators`.
NOT_QUICK = "FaB|hBFT|stale_acknowledgement|stale_accepted|promise_not_raised|Raft, Python"
# Those that the part `generators` adds, for the attacks that need walks or twins.
QUICK_MUTANTS = "client_believes_f|hotstuff_counts_heads|tendermint_votes_before_sync|votes_not_bound_to_digest"
ALARM = "the unmutated program fails too"
Measured = TypeVar("Measured")

PUBLISHED = {
    "chained_hotstuff": "chained HotStuff commits across a gap between views",
    "dbft": "dBFT 2.0 stalls when some replicas have committed and others change view",
    "fab": "parameterised FaB Paxos can never prove a value safe",
    "fast_hotstuff": "Fast-HotStuff commits across a gap between views",
    "hbft": "hBFT executes a request that the others drop",
    "zyzzyva": "Zyzzyva lets an old certificate override a completed request",
}
# By protocol: its name in the table, its timeout in milliseconds, and its bugs. A bug that needs five nodes ends in `@5`.
PLANTED = {
    "planted_paxos": ("Paxos, C++", 100, "own_value stale_promise mixed_ballots accept_not_synced restart_forgets_promise"),
    "synod": ("Paxos, Python", 100, "first_value stale_accepted promise_not_raised counts_copies@5 promise_not_synced"),
    "planted_commit": ("2PC, C++", 1000, "late_vote votes_after_abort timeout_commits restart_aborts vote_not_stored"),
    "commit": ("2PC, Python", 100, "prepared_aborts counts_copies commit_not_synced stale_vote inquiry_presumes_abort"),
    "planted_raft": ("Raft, C++", 150, "figure_8 longest_log stale_acknowledgement@5 counts_copies@5 restart_clears_vote"),
    "replicated_log": ("Raft, Python", 150, "figure_8 vote_not_stored stale_grant always_truncates commits_unmatched"),
}
# The protocols of tests/campaigns/bugs/services, with their bugs and their options of `explore`.
SERVICES = {
    "work_queue": "no_timeout --crashes=worker=1",
    "register": "waits_for_all local_reads",
    "retention": "expires",
    "mail_drop": "stores_again",
    "ballots": "old_report vote_is_no_promise",
    "election": "old_vote heartbeat_clears_vote",
    "outbox": "dual_write",
    "status_feed": "sequence_reset --lost-state=node",
    "vote": "majority --byzantine=1",
    "qbft": "counts_twice overlapping_votes --reliable",
    "go_back_n": "no_second_ack",
}


@dataclasses.dataclass(frozen=True)
class Case:
    title: str
    program: pathlib.Path
    file: pathlib.Path
    settings: tuple[str, ...] = ()
    swarm: tuple[str, ...] = ()  # further settings for `swarm`
    slow: tuple[str, ...] = ()  # further settings that multiply its timers
    control: pathlib.Path | None = None  # a program without the bug, which must pass the counterexample
    options: tuple[str, ...] = ()

    def command(self, name: str, *more: str) -> list[str]:
        changes = [f"--set={each}" for each in self.settings + more]
        return [str(self.program), name, str(self.file), "--json", "--jobs", "1", *changes, *self.options]


@dataclasses.dataclass(frozen=True)
class Result:
    found: bool
    executions: int
    cpu_s: float
    crashed: bool = False
    alarm: bool = False  # the control fails too
    generator: str | None = None
    faults: int = 0
    budget: int = 0  # a value of `--schedules` that finds it


def cpu_s() -> float:
    usage = resource.getrusage(resource.RUSAGE_CHILDREN)
    return usage.ru_utime + usage.ru_stime


def call(command: list[str]) -> Any:
    result = subprocess.run(command, capture_output=True, text=True)
    if result.returncode not in (0, 1):
        raise RuntimeError(f"{' '.join(command)}\n{result.stderr}")
    return json.loads(result.stdout)


def explore(case: Case, seed: int, bounds: list[str], more: tuple[str, ...] = ()) -> Result:
    started = cpu_s()
    with tempfile.TemporaryDirectory() as folder:
        found = pathlib.Path(folder, "found.yaml")
        try:
            report = call([*case.command("explore", *more), f"--seed={seed}", *bounds, f"--out={found}"])
            result = Result("found" in report, report["schedules"], cpu_s() - started,
                            generator=report.get("found", {}).get("generator"),
                            faults=len(report.get("found", {}).get("faults", [])),
                            budget=report.get("found", {}).get("budget", 0))
        except RuntimeError as error:  # a mutant that skips a validation may not survive a malformed message
            crash = re.search(r"an execution crashed after (\d+) schedules", str(error))
            if not (crash and case.control and found.exists()):
                raise
            result = Result(True, int(crash[1]), cpu_s() - started, crashed=True)
        if not (result.found and case.control):
            return result
        checks = call([str(case.control), "run", str(found), "--json", "--no-trace", "--cause-runs=0", f"--out={folder}/run"])
        return dataclasses.replace(result, alarm=any(is_violation(check) for check in checks["checks"]))


def first_violation(case: Case, seed: int, bounds: list[str]) -> Result:
    """Ends the search when it prints its violation, because shrinking would take most of the time."""
    started = cpu_s()
    with tempfile.TemporaryDirectory() as folder, tempfile.TemporaryFile("w+") as output:
        command = [*case.command("explore"), f"--seed={seed}", *bounds, f"--out={folder}/found.yaml"]
        errors, violation = "", None
        with subprocess.Popen(command, stdout=output, stderr=subprocess.PIPE, text=True, start_new_session=True,
                              env=os.environ | {"TMPDIR": folder}) as search:
            try:
                for line in search.stderr or ():
                    errors += line
                    if violation := re.match(r"`\w+` is violated after (\d+) schedule", line):
                        break
                else:
                    search.wait()
            finally:
                if search.returncode is None:
                    os.killpg(search.pid, signal.SIGKILL)

        if violation:
            return Result(True, int(violation[1]), cpu_s() - started)
        if search.returncode != 0:
            raise RuntimeError(f"{' '.join(command)}\n{errors}")
        output.seek(0)
        return Result(False, json.load(output)["schedules"], cpu_s() - started)


def is_violation(check: dict[str, Any]) -> bool:
    return bool(check["verdict"] == "fail" and "nothing was judged" not in check["detail"])


def robustness(case: Case, bounds: list[str]) -> list[str]:
    """The number of faults in a counterexample, and whether it still fails after each of three changes."""
    with tempfile.TemporaryDirectory() as folder:
        file = f"{folder}/found.yaml"
        found = call([*case.command("explore"), *bounds, f"--out={file}"]).get("found")
        if not found:
            return [case.title, "not found", "–", "–", "–"]
        text = case.file.read_text()
        latency, unit = re.findall(r"latency: (\d+)(\w+)", text)[0]
        layers = [f"--set=agents.{group}.stack=[unrelated_message, {stack}]"
                  for group, stack in re.findall(r"group: (\w+).*?stack: \[(.*?)\]", text, re.S)]

        def outcome(*changes: str) -> str:
            run = call([str(case.program), "run", file, "--json", "--no-trace", "--cause-runs=0", f"--out={folder}/run", *changes])
            return "fails" if any(check["name"] == found["check"] and is_violation(check) for check in run["checks"]) else "passes"

        return [case.title, str(len(found["faults"])), outcome("--seed=11"),
                outcome(f"--set=platform.star.latency={int(latency) * 101 / 100}{unit}"), outcome(*layers)]


def swarm(case: Case, seeds: int, samples: int) -> str:
    """The seeds from one failure to the next are independent samples of the seeds needed, like searches with other seeds."""
    done, batch, failing = 0, 10, [0]
    while done < seeds and len(failing) <= samples:
        batch = min(batch, seeds - done)
        findings = call([*case.command("swarm", *case.swarm), f"--first={done + 1}", f"--seeds={batch}"])["findings"]
        # A run in which nothing is decided fails as vacuous, which shows no bug.
        failing += sorted({each["seed"] for each in findings if "nothing was judged" not in json.dumps(each)})
        done, batch = done + batch, min(2 * batch, 200)
    gaps = [Result(True, later - earlier, 0) for earlier, later in zip(failing, failing[1:samples + 1])]
    return summary(gaps + [Result(False, seeds, 0)] * (samples - len(gaps)))


def random_faults(group: str, timeout_ms: int, *, byzantine: bool, disks: bool, agents: int = 3) -> tuple[str, ...]:
    """The kinds of faults that the search has, with times that suit the protocol's timeout."""
    def times(least: float, most: float) -> str:
        return f"{max(1, round(least * timeout_ms))}ms..{round(most * timeout_ms)}ms"

    heal = f"{20 * timeout_ms}ms"
    draw = [f"{{link: loss, probability: 10%..60%, until: {heal}}}",
            f"{{link: reorder, probability: 10%..60%, spread: {times(1, 6)}, until: {heal}}}",
            f"{{link: duplicate, probability: 30%..80%, copies: 2, within: {times(0, 2)}, until: {heal}}}",
            *(f"{{link: partition, agents: '{group}[{rank}]', from: {times(0, 10)}, lasts: {times(1, 10)}}}"
              for rank in range(agents))]
    if byzantine:
        draw += ["{behaviour: twins, split: drawn}", "{behaviour: equivocate, share: 10%..90%}"]
    else:
        draw.append(f"{{behaviour: crash_recover, at: {times(0, 5)}, lasts: {times(0, 2)}}}")
    if disks:
        draw.append(f"{{behaviour: power_failure, at: {times(0, 5)}, lasts: {times(0, 2)}}}")
    victims = 1 if byzantine else agents
    return (f"heal_at={heal}", f"swarm={{of: {group}, victims: 1..{victims}, faults: 2..5, draw: [{', '.join(draw)}]}}")


def published(build: pathlib.Path, rule: str) -> Iterator[Case]:
    for name, title in PUBLISHED.items():
        file = BUGS / f"{name}.yaml"
        checks = re.findall(r"^checks: (.*)", file.read_text(), re.M)[0].replace("100ms", "4s")
        faults = (*random_faults("replica", 40, byzantine=True, disks=False), "stop_at=5s", f"checks={checks}",
                  "crypto={signatures: modelled}")
        yield Case(title if rule == "original" else f"`{name}`", build / "tests/campaigns/bugs/conclave_bugs", file,
                   (f"agents.replica.{name}.rule={rule}",), faults)


def planted(build: pathlib.Path, repaired: bool) -> Iterator[Case]:
    for name, (title, timeout_ms, bugs) in PLANTED.items():
        file = BUGS / f"planted/{name}.yaml"
        faults = (*random_faults("node", timeout_ms, byzantine=False, disks="disk:" in file.read_text()),
                  f"stop_at={30 * timeout_ms}ms")
        for entry in ["none"] if repaired else bugs.split():
            bug, _, nodes = entry.partition("@")
            yield Case(title if repaired else f"{title}: `{bug}`", build / "tests/campaigns/bugs/conclave_bugs", file,
                       (f"agents.node.{name}.bug={bug}", f"agents.node.count={nodes or 3}"), faults,
                       (f"agents.node.{name}.timeout={SLOW_FACTOR * timeout_ms}ms",))


def services(build: pathlib.Path, repaired: bool) -> Iterator[Case]:
    for name, words in SERVICES.items():
        options = tuple(word for word in words.split() if word.startswith("--"))
        for bug in ["none"] if repaired else [word for word in words.split() if word not in options]:
            yield Case(f"`{name}`" if repaired else f"`{name}`: `{bug}`", build / "tests/campaigns/bugs/conclave_bugs",
                       BUGS / f"services/{name}.yaml", (f"agents.node.{name}.bug={bug}",), options=options)


def programs(build: pathlib.Path, folder: str, repaired: bool) -> Iterator[Case]:
    """Each NAME.yaml of the folder has a bug, which NAME_fixed.yaml corrects."""
    for fixed in sorted((BUGS / folder).glob("*_fixed.yaml")):
        name = fixed.stem.removesuffix("_fixed")
        yield Case(f"`{name}`", build / "conclave", fixed if repaired else fixed.with_stem(name))


def vote(build: pathlib.Path, remote: bool, n: int, f: int, quorum: int) -> Case:
    form = ("agents.node.vote.remote=true", "agents.voter.stack=[remote_voter]") if remote else ()
    return Case(f"n={n} q={quorum}", build / "conclave", BUGS / "services/vote.yaml",
                (f"agents.voter.count={n}", f"agents.node.vote.quorum={quorum}", *form), options=(f"--byzantine={f}",))


def search_vote(case: Case) -> Result:
    return explore(case, 1, [f"--schedules={QUORUM_SCHEDULES}"])


def mutants(build: pathlib.Path) -> Iterator[Case]:
    """The mutants of consensus that violate safety, each in the scenario of its card without the faults."""
    for card in sorted((PROJECT / "tests/mutants/consensus").glob("*.cmake")):
        values = dict(re.findall(r"^set\((\w+) (.*)\)", card.read_text(), re.M))
        file, checker = values.get("explored", f"{values['scenario']} {values['checker']}").split()
        if checker not in SAFETY_CHECKS:
            continue
        scenario = (PROJECT / file).read_text()
        faults = random_faults("replica", 500, byzantine="raft" not in values["source"], disks="disk:" in scenario,
                               agents=1 if "group: replica, count: 1," in scenario else 3)
        yield Case(f"`{card.stem}`", build / f"tests/mutants/conclave_mutant_{card.stem}", PROJECT / file,
                   ("faults=[]", "outages=[]", "heal_at=0s", f"checks=[{checker}]"), (*faults, "stop_at=15s"),
                   control=build / "tests/mutants/conclave_unmutated")


def source_commit() -> str:
    """Names the newest commit of `src/`, because a version number also stands for the changes up to the next release."""
    if not (PROJECT / ".git").exists():
        return ""
    commit = subprocess.check_output(["git", "log", "-1", "--abbrev=8", "--format=%h", "--", "src"], cwd=PROJECT, text=True)
    return f"+{commit.strip()}"


def generator_names() -> list[str]:
    """From the explorer's README, which a test compares with the program."""
    section = (PROJECT / "src/tools/explorer/README.md").read_text().split("## Generators")[1].split("##")[0]
    names = re.findall(r"^\| `(\w+)` \|", section, re.M)
    assert names, "the table of generators has moved"
    return names


def summary(results: list[Result]) -> str:
    found = [result.executions for result in results if result.found]
    if not found:
        return f"none in {min(result.executions for result in results):,}"
    return f"{round(statistics.median(found)):,}" + ("" if len(found) == len(results) else f" ({len(found)} of {len(results)})")


def table(titles: list[str], rows: Iterator[list[str]]) -> Iterator[str]:
    yield f"| {' | '.join(titles)} |"
    yield "|---" * len(titles) + "|"
    yield from (f"| {' | '.join(row)} |" for row in rows)


class Benchmark:
    def __init__(self, options: argparse.Namespace) -> None:
        self.options, self.alarms = options, 0
        self.bounds = [f"--seconds={options.seconds}", f"--schedules={options.schedules}", f"--method={options.method}"]
        self.bounds += [f"--without-generator={name}" for name in options.without_generator]

    def chosen(self, cases: Iterator[Case]) -> list[Case]:
        return [case for case in cases if re.search(self.options.only, case.title)]

    def each(self, function: Callable[[Case], Measured], cases: list[Case]) -> Iterator[Measured]:
        with ProcessPoolExecutor(self.options.jobs) as pool:
            yield from pool.map(function, cases)

    def searches(self, case: Case) -> list[Result]:
        return [explore(case, seed, self.bounds) for seed in range(1, self.options.seeds + 1)]

    def searches_if_found(self, case: Case) -> list[Result]:
        """A miss takes the whole limit, so a bug that the first seed misses gets no other."""
        first = explore(case, 1, self.bounds)
        return [first, *(explore(case, seed, self.bounds) for seed in range(2, self.options.seeds + 1) if first.found)]

    def row(self, case: Case) -> list[str]:
        return self.row_of(case, self.searches_if_found(case))

    def row_of(self, case: Case, results: list[Result]) -> list[str]:
        slow = []
        if self.options.slow and case.slow:
            slow = [summary([explore(case, 1, self.bounds, case.slow)]) if results[0].found else "–"]
        title = case.title + (" (crashes)" if any(result.crashed for result in results) else "")
        title += f" ({ALARM})" if any(result.alarm for result in results) else ""
        finders = ", ".join(dict.fromkeys(f"`{result.generator}`" for result in results if result.generator)) or "–"
        faults = str(max(result.faults for result in results) or "–")
        longest = f"{max(result.cpu_s for result in results):.1f} s"
        budget = max(result.budget for result in results)
        return [title, summary(results), f"{budget:,}" if budget else "–", finders, faults, longest, *slow]

    def beside_swarm(self, titles: list[str], cases: list[Case]) -> Iterator[str]:
        if not self.options.swarm:
            return table(titles, self.each(self.row, cases))
        return table([*titles, "`swarm` seeds"], self.each(self.row_with_swarm, cases))

    def row_with_swarm(self, case: Case) -> list[str]:
        return [*self.row(case), swarm(case, self.options.swarm, self.options.seeds) if case.swarm else "–"]

    def published(self) -> Iterator[str]:
        cases = self.chosen(published(self.options.build, "original"))
        return self.beside_swarm(["bug", *SEARCH_TITLES], cases)

    def compiled(self) -> Iterator[str]:
        return self.planted("C++")

    def python(self) -> Iterator[str]:
        return self.planted("Python")

    def planted(self, language: str) -> Iterator[str]:
        cases = [case for case in self.chosen(planted(self.options.build, repaired=False)) if language in case.title]
        slow = [f"timers × {SLOW_FACTOR}"] if self.options.slow else []
        return self.beside_swarm(["bug", *SEARCH_TITLES, *slow], cases)

    def services(self) -> Iterator[str]:
        return self.without_swarm(services(self.options.build, repaired=False))

    def applications(self) -> Iterator[str]:
        return self.without_swarm(programs(self.options.build, "applications", repaired=False))

    def public_row(self, case: Case) -> list[str]:
        results = {seed: first_violation(case, seed, self.bounds) for seed in range(1, self.options.share_seeds + 1)}
        finding = [seed for seed, result in results.items() if result.found]
        described = explore(case, finding[0], self.bounds) if finding else results[1]

        title, _, *columns = self.row_of(case, [described])
        schedules = summary([results[seed] for seed in finding or results])
        return [title, f"{len(finding)} of {len(results)}", schedules, *columns]

    def public(self) -> Iterator[str]:
        cases = self.chosen(programs(self.options.build, "public", repaired=False))
        return table(["bug", "seeds that find it", *SEARCH_TITLES], self.each(self.public_row, cases))

    def quorum_row(self, remote: bool, f: int) -> list[str]:
        unsafe = {vote(self.options.build, remote, n, f, q): 2 * q - n <= f for n in range(4, 11) for q in range(1, n + 1)
                  if not self.options.at_bound or q - (n + f) // 2 in (0, 1)}
        cases = self.chosen(iter(unsafe))
        results = dict(zip(cases, self.each(search_vote, cases)))
        found = [result for result in results.values() if result.found]
        wrong = [case.title for case in cases if results[case].found != unsafe[case]]
        self.alarms += len(wrong)
        return ["remote objects" if remote else "messages", str(f), str(len(cases)), str(len(found)),
                str(max((result.executions for result in found), default=0)),
                str(max((result.budget for result in found), default=0)), "; ".join(wrong) or "none"]

    def quorums(self) -> Iterator[str]:
        rows = itertools.starmap(self.quorum_row, itertools.product((False, True), (1, 2)))
        return table(["form", "f", "votes", "failed", "most schedules", "largest budget", "against the theory"], rows)

    def without_swarm(self, cases: Iterator[Case]) -> Iterator[str]:
        return table(["bug", *SEARCH_TITLES], self.each(self.row, self.chosen(cases)))

    def mutants(self) -> Iterator[str]:
        for line in self.beside_swarm(["mutant", *SEARCH_TITLES], self.chosen(mutants(self.options.build))):
            self.alarms += ALARM in line
            yield line

    def repaired_row(self, case: Case) -> list[str]:
        results = self.searches(case)
        return [case.title, f"{sum(result.executions for result in results):,}", str(sum(result.found for result in results))]

    def repaired(self) -> Iterator[str]:
        build = self.options.build
        cases = self.chosen(published(build, "repaired")) + self.chosen(planted(build, repaired=True))
        cases += self.chosen(services(build, repaired=True))
        for folder in ("applications", "public"):
            cases += self.chosen(programs(build, folder, repaired=True))
        rows = list(self.each(self.repaired_row, cases))
        self.alarms += sum(int(row[-1]) for row in rows)

        alarmed = [row for row in rows if row[-1] != "0"]
        yield f"The search reports a violation in {len(alarmed)} of the {len(rows)} repaired protocols."
        if alarmed:
            yield ""
            yield from table(["repaired protocol", "schedules", "alarms"], iter(alarmed))

    def quick(self) -> list[Case]:
        build = self.options.build
        cases = self.chosen(published(build, "original")) + self.chosen(planted(build, repaired=False))
        return [case for case in cases if not re.search(NOT_QUICK, case.title)]

    def robustness_row(self, case: Case) -> list[str]:
        return robustness(case, self.bounds)

    def robustness(self) -> Iterator[str]:
        titles = ["bug", "faults", "another seed", "1% more latency", "an unrelated message"]
        yield from table(titles, self.each(self.robustness_row, self.quick()))

    def finder_row(self, case: Case) -> list[str]:
        """The second search lacks the generator that found the bug, and gets 4 times the schedules of the first."""
        most = 5000 if case.control else 1500 if case.file.parent.name == "services" else 15_000
        first = explore(case, 1, [f"--schedules={most}"])
        if not first.generator:
            return [case.title, summary([first]), "–", "–"]
        limit = min(most, max(2000, 4 * first.executions))
        second = explore(case, 1, [f"--schedules={limit}", f"--without-generator={first.generator}"])
        return [case.title, summary([first]), f"`{first.generator}`", summary([second])]

    def finders(self) -> Iterator[str]:
        build = self.options.build
        cases = self.chosen(published(build, "original")) + self.chosen(planted(build, repaired=False))
        cases = [case for case in cases if not re.search("FaB|stale_acknowledgement|Python", case.title)]
        cases += self.chosen(services(build, repaired=False))
        cases += [case for case in self.chosen(mutants(build)) if re.search(QUICK_MUTANTS, case.title)]
        return table(["bug", "schedules", "found by", "schedules without it"], self.each(self.finder_row, cases))

    def without_each_generator(self, case: Case) -> dict[str | None, Result]:
        """The search with all generators has the key None. It is the only one if no generator found the bug."""
        first = explore(case, 1, self.bounds)
        names = generator_names() if first.generator else []
        return {None: first, **{name: explore(case, 1, [*self.bounds, f"--without-generator={name}"]) for name in names}}

    def generators(self) -> Iterator[str]:
        cases = [case for case in self.quick() if "Python" not in case.title]
        cases += [case for case in self.chosen(mutants(self.options.build)) if re.search(QUICK_MUTANTS, case.title)]
        searched = zip(cases, self.each(self.without_each_generator, cases))
        bugs = {case.title: results for case, results in searched if results[None].generator}

        def row(name: str) -> list[str]:
            ratios = {title: results[name].executions / results[None].executions for title, results in bugs.items()}
            worst = max(ratios, key=ratios.__getitem__)
            drawn = sum(results[None].generator == name for results in bugs.values())
            missed = "; ".join(title for title, results in bugs.items() if not results[name].found)
            return [f"`{name}`", str(drawn), f"{statistics.geometric_mean(ratios.values()):.2f}",
                    f"{ratios[worst]:.1f} ({worst})" if ratios[worst] > 1 else "–", missed or "–"]

        titles = ["generator", f"finds, of {len(bugs)}", "mean ratio", "largest ratio", "missed without it"]
        yield from table(titles, map(row, generator_names() if bugs else []))

    def measure(self, part: str) -> str:
        options = self.options
        only = f" Only the names that match `{options.only}`." if options.only else ""
        version = subprocess.check_output([options.build / "conclave", "--version"], text=True).split()[1]
        seeds = options.share_seeds if part == "public" else options.seeds
        limit = f"{options.schedules:,} schedules or {options.seconds} s"
        lines = [f"Version: {version}{source_commit()}. Seeds: {seeds}. Limit: {limit}.{only}", ""]
        for line in getattr(self, part)():
            print(line, flush=True)
            lines.append(line)
        return "\n".join(lines)


def write_part(page: pathlib.Path, part: str, text: str) -> None:
    begin, end = f"<!-- bugs: {part} -->\n", "\n<!-- bugs: end -->"
    before, marker, rest = page.read_text().partition(begin)
    if not marker:
        print(f"{page} has no line {begin.strip()}, so this table is only printed", file=sys.stderr)
        return
    if end not in rest:
        sys.exit(f"{page}: expected the line {end.strip()} after {begin.strip()}")
    page.write_text(before + begin + text + rest[rest.index(end):])


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__.split("\n", maxsplit=1)[0] if __doc__ else None)
    parser.add_argument("--build", type=pathlib.Path, default=PROJECT / "build", help="the build folder")
    parser.add_argument("--parts", nargs="+", choices=PARTS, default=PARTS)
    parser.add_argument("--only", default="", metavar="REGEX", help="only the rows whose titles match")
    parser.add_argument("--seeds", type=int, default=3, help="searches for each bug")
    parser.add_argument("--share-seeds", type=int, default=10, help="searches for each public bug")
    parser.add_argument("--seconds", type=int, default=120, help="time limit of each search")
    parser.add_argument("--schedules", type=int, default=1_000_000, help="limit of each search")
    parser.add_argument("--jobs", type=int, default=1, help="rows that are measured at once, each on one core")
    parser.add_argument("--method", default="all", help="as for `conclave explore`")
    parser.add_argument("--without-generator", nargs="+", default=[], metavar="NAME", help="as for `conclave explore`")
    parser.add_argument("--at-bound", action="store_true", help="only the largest unsafe and the smallest safe quorum")
    parser.add_argument("--swarm", type=int, default=5000, metavar="SEEDS", help="limit of `swarm`; 0 leaves it out")
    parser.add_argument("--no-slow", dest="slow", action="store_false", help="leave out the searches with longer timers")
    parser.add_argument("--write", type=pathlib.Path, metavar="PAGE", help="replace the marked tables of this page")
    options = parser.parse_args()
    os.environ.setdefault("CONCLAVE_PYTHON", sys.executable)
    benchmark = Benchmark(options)
    for part in options.parts:
        text = benchmark.measure(part)
        if options.write:
            write_part(options.write, part, text)
    return 1 if benchmark.alarms else 0


if __name__ == "__main__":
    sys.exit(main())
