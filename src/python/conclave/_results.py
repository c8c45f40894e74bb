"""The results of run(), sweep() and explore(). Only the methods that return DataFrames need pandas."""

import dataclasses
import importlib
import importlib.util
import io
import json
import os
import pathlib
import shlex
import sys
from typing import TYPE_CHECKING, Any, Iterator

from ._program import ConclaveError, call

if TYPE_CHECKING:
    import pandas


def _import_pandas() -> Any:
    try:
        return importlib.import_module("pandas")
    except ImportError:
        raise ImportError("DataFrames need pandas: `pip install pandas`, or Debian's python3-pandas") from None


def analysis_module() -> Any:
    """`conclave_results`, which is installed beside this package and lies in analysis/ of a checkout."""
    _import_pandas()
    name = "conclave_results"
    if name not in sys.modules and not importlib.util.find_spec(name):
        checkout = pathlib.Path(__file__).resolve().parents[3]
        spec: Any = importlib.util.spec_from_file_location(name, checkout / f"analysis/{name}.py")
        module = importlib.util.module_from_spec(spec)
        spec.loader.exec_module(module)
        sys.modules[name] = module
    return importlib.import_module(name)


class _TrueIfPassed:
    """So that `assert conclave.run(...)` can fail."""

    def __bool__(self) -> bool:
        return bool(getattr(self, "passed"))


@dataclasses.dataclass(frozen=True)
class Check(_TrueIfPassed):
    name: str
    passed: bool
    detail: str
    kind: str = dataclasses.field(default="", compare=False)
    values: dict[str, Any] = dataclasses.field(default_factory=dict, compare=False)
    state: str = dataclasses.field(default="", compare=False)  # "holds", "violated" or "vacuous"


@dataclasses.dataclass(frozen=True)
class Expectation:
    """One statement of a scenario's `expect`, such as `verdict`, `checks.NAME` or `values.PATH`. It is true if it is met."""
    name: str
    met: bool
    detail: str  # what was expected and found; empty if it is met

    def __bool__(self) -> bool:
        return self.met


class Run(_TrueIfPassed):
    """One finished run. `json` is all that `conclave run --json` prints.

    Its main parts are also the attributes `checks`, `expectations`, `performance`, `fingerprint`, `metrics`, `outcome`, `warnings`,
    `notes` and `advisories`. frame(), work() and table() return pandas DataFrames.

    With `tables=True`, these tables are complete for a run of any size.
    """

    def __init__(self, printed: dict[str, Any], folder: pathlib.Path, command: str, passed: bool, messages: str) -> None:
        self.json, self.folder, self.command, self.passed = printed, folder, command, passed
        self.fingerprint: str = printed["fingerprint"]
        self.checks = [Check(check["name"], check["verdict"] == "pass", check["detail"], check["kind"], check["values"],
                             check["state"]) for check in printed["checks"]]
        self.expectations = [Expectation(each["name"], each["met"], each["detail"]) for each in printed.get("expectations", [])]
        self.performance: dict[str, Any] | None = printed.get("performance")  # None unless one kind of work is measured
        self.notes: list[str] = printed["notes"]
        self.warnings: list[str] = printed["warnings"]
        self.advisories: list[dict[str, Any]] = printed["advisories"]
        self.metrics: dict[str, Any] = printed["metrics"]
        self.outcome: dict[str, Any] = printed["outcome"]
        self.instances: dict[str, Any] = printed.get("instances", {})  # empty unless a family has several
        self._messages = messages
        self._states: dict[str, Any] | None = None

    def __repr__(self) -> str:
        return f"<Run {self.json['title']!r}, seed {self.json['seed']}: {'pass' if self.passed else 'fail'}>"

    def check(self, name: str) -> Check:
        for check in self.checks:
            if check.name == name:
                return check
        raise KeyError(f"no check `{name}`; the run has {', '.join(check.name for check in self.checks)}")

    def state(self, agent: str) -> Any:
        """The final attributes of an agent such as `node[0]`, if the run had `state=True`.

        Containers keep their values, your objects and messages become namespaces, and anything else becomes a text such as
        `<Lock>`.

        For example, assert on `run.state("node[0]").log`.
        """
        if self._states is None:
            raise ConclaveError("this run has kept no state: run it with state=True")
        if agent not in self._states:
            raise KeyError(f"no agent `{agent}` in Python; the run has {', '.join(list(self._states)[:8]) or 'none'}")
        return self._states[agent]

    def assert_passed(self) -> None:
        """Requires the verdict `pass`. Raises AssertionError with the failed checks and the command that reproduces the run."""
        __tracebackhide__ = True  # for pytest
        if not self.passed:
            failed = sorted((check for check in self.checks if not check.passed), key=lambda check: check.state == "vacuous")
            failures = [f"{check.name}: {check.detail}" for check in failed] or [self._messages.strip()]
            raise AssertionError("\n".join([*failures, f"reproduce: {self.command}"]))

    def assert_expected(self) -> None:
        """Raises AssertionError unless the run meets every statement of the scenario's `expect`, and that has one."""
        __tracebackhide__ = True
        if not self.expectations:
            raise AssertionError("the scenario's `expect` states nothing")
        if missed := [each.detail for each in self.expectations if not each.met]:
            raise AssertionError("\n".join([*missed, f"reproduce: {self.command}"]))

    def trace(self) -> Iterator[dict[str, Any]]:
        """Every line of the trace after its header."""
        return self._trace_lines_with(b"")

    def _trace_lines_with(self, text: bytes) -> Iterator[dict[str, Any]]:
        """Parsing takes nearly all the time, so a line without the text is skipped before that."""
        file = self.folder / "trace.jsonl"
        if not file.exists():
            raise ConclaveError("this run has no trace: run it with trace=True")
        with file.open("rb", buffering=1 << 20) as lines:
            next(lines)
            yield from (json.loads(line.decode()) for line in lines if text in line)

    def events(self, kind: str | type | None = None) -> list[dict[str, Any]]:
        """The emitted events of one kind, or of all. Each has its fields, `name`, `time_s` and `emitter`."""
        if isinstance(kind, type):
            kind = getattr(kind, "_kind")
        # JSON may escape the characters of any other name.
        is_plain = isinstance(kind, str) and kind.isascii() and kind.isidentifier()
        lines = self._trace_lines_with(f'"{kind}"'.encode() if is_plain else b'"emitted"')
        return [{"time_s": line["t"] / 1e9, "emitter": line["agent"], **line["record"]} for line in lines
                if line.get("event") == "emitted" and kind in (None, line["record"]["name"])]

    def frame(self, kind: str | None = None) -> "pandas.DataFrame":
        """events() as a DataFrame."""
        return _import_pandas().DataFrame(self.events(kind))

    def work(self, kind: str | None = None) -> "pandas.DataFrame":
        """A row per unit of work, such as a request, task or message, of one kind or of all. Times are in nanoseconds."""
        file = self.folder / "work_units.csv"
        if not file.exists():
            raise ConclaveError("this run has no work_units.csv: run it with tables=True")
        return analysis_module().read_work(file, kind)

    def table(self, path: str) -> "pandas.DataFrame":
        """A row per entry of a list in the results, such as `outcome.auction.auctions[].bids`. A long list needs tables=True."""
        text = call(["table", "--", str(self.folder), path]).stdout
        library = _import_pandas()
        return library.read_csv(io.StringIO(text), keep_default_na=False, na_values=[""]) if text else library.DataFrame()


@dataclasses.dataclass(frozen=True)
class Sweep(_TrueIfPassed):
    """A finished sweep. `runs` has a dict per run, as `conclave sweep export --format jsonl` prints it."""
    database: pathlib.Path
    runs: list[dict[str, Any]] = dataclasses.field(repr=False)
    error: str = dataclasses.field(default="", repr=False)  # the messages of a command that failed

    @property
    def passed(self) -> bool:
        return not self._failed() and not self.error

    def assert_passed(self) -> None:
        __tracebackhide__ = True
        if failed := self._failed():
            first = failed[0]
            problems = [f"{check['name']}: {check['detail']}" for check in first["failed_checks"]] or [first.get("reason", "")]
            raise AssertionError(f"{len(failed)} of {len(self.runs)} runs have failed; the first has seed {first['seed']} and "
                                 + "\n".join([str(first["parameters"]), *problems]))
        if self.error:
            raise AssertionError(self.error)

    def frame(self) -> "pandas.DataFrame":
        """A row per run, with its parameters, verdict and metrics. conclave.mean_ci() aggregates it."""
        return analysis_module().load_sweep(self.database)

    def summary(self) -> "pandas.DataFrame":
        """A row per point and metric: the estimate, its interval, and the paired difference and change against the first design."""
        text = call(["sweep", "export", "--summary", "--", str(self.database)]).stdout
        library = _import_pandas()
        return library.read_csv(io.StringIO(text), keep_default_na=False, na_values=[""]) if text else library.DataFrame()

    def limits(self) -> list[dict[str, Any]]:
        """The result of the key `limit` for each design, as `conclave sweep status --json` prints it."""
        return self._answers("limits")

    def correlations(self) -> list[dict[str, Any]]:
        """The rank correlation of each named metric with each sampled parameter, in the same form as limits()."""
        return self._answers("correlations")

    def _answers(self, key: str) -> list[dict[str, Any]]:
        return list(json.loads(call(["sweep", "status", "--json", "--", str(self.database)]).stdout).get(key, []))

    def _failed(self) -> list[dict[str, Any]]:
        return [run for run in self.runs if run.get("verdict") != "pass"]


@dataclasses.dataclass(frozen=True)
class Counterexample:
    check: str
    detail: str
    faults: list[str]
    scenario: pathlib.Path  # run() reproduces the failure with it
    explanation: list[list[str]] = dataclasses.field(default_factory=list, repr=False)  # the sentences about each fault

    def keep(self, file: str | os.PathLike[str]) -> pathlib.Path:
        """Saves it as a regression test, which fails until the bug is fixed. `conclave test` also varies its faults.

        Run the file with `conclave test`, or with `conclave.run(file).assert_passed()`, which does not vary the faults.
        """
        kept = pathlib.Path(file)
        kept.parent.mkdir(parents=True, exist_ok=True)
        done = call(["shrink", "--regression", f"--check={self.check}", f"--out={kept}", "--", str(self.scenario)])
        if done.returncode == 0:
            raise ConclaveError(done.stdout.strip())
        return kept


class Exploration(_TrueIfPassed):
    """A finished search. `json` is all that `conclave explore --json` prints.

    Its main parts are also the attributes `schedules`, `warnings`, `advisories`, `reached` and `counterexample`.
    """

    def __init__(self, printed: dict[str, Any], passed: bool = True) -> None:
        self.json = printed
        self.schedules: int = printed["schedules"]
        self.warnings: list[str] = printed["warnings"]
        self.advisories: list[dict[str, Any]] = printed["advisories"]  # of the executions, by kind
        # By handler, invariant and counter, the number of executions that have reached it.
        self.reached: dict[str, int] = {name: each["executions"] for name, each in printed["reached"].items()}
        found = printed.get("found")
        self.counterexample: Counterexample | None = found and Counterexample(
            found["check"], found["detail"], found["faults"], pathlib.Path(found["scenario"]).absolute(),
            found.get("explanation", []))
        self.passed = passed and self.counterexample is None

    def __repr__(self) -> str:
        return f"<Exploration of {self.schedules} schedules: {self.counterexample or 'nothing found'}>"

    def assert_passed(self) -> None:
        """Raises AssertionError with the explained counterexample, or with the warnings that fail the search."""
        __tracebackhide__ = True
        lines = []
        if found := self.counterexample:
            lines.append(f"{found.check}: {found.detail}")
            for fault, sentences in zip(found.faults, found.explanation or [[] for _ in found.faults]):
                lines += [fault, *(f"  {each}" for each in sentences)]
            file = shlex.quote(str(found.scenario))
            lines += [f"keep it as a test: conclave shrink {file} --regression --out FILE", f"reproduce: conclave run {file}"]

        if not self.passed:
            raise AssertionError("\n".join([*lines, *(f"warning: {text}" for text in self.warnings)]))
