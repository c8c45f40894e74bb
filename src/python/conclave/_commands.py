"""run(), sweep() and explore(), for scripts, notebooks and tests."""

import contextlib
import hashlib
import json
import os
import pathlib
import pickle
import re
import shlex
import shutil
import sys
import tempfile
import weakref
from typing import Any, Iterator, Mapping

from ._native import STATE_FILE_VARIABLE
from ._own_files import first_available_name, is_free_or_sealed, seal
from ._program import ScenarioError, call
from ._results import Exploration, Run, Sweep

Path = str | os.PathLike[str]
Settings = Mapping[str, Any]

_NAME_LENGTH_MAX = 100
# The search that has written each default file of a counterexample.
_found_by: dict[pathlib.Path, str] = {}


def run(scenario: Path | Settings, *, seed: int | None = None, set: Settings | None = None, trace: bool = True,
        out: Path | None = None, strict: bool = False, swarm: bool = False, twice: bool = False, tables: bool = False,
        state: bool = False) -> Run:
    """Runs a scenario, which is a file or a dict. Paths in a dict are relative to the current folder.

    set: values to override, such as `{"agents.replica.count": 7}`.
    trace: record the events, for Run.events().
    out: the run folder; by default a temporary one, which is removed with the result.
    twice: check determinism by running it again in a new process.
    tables: make Run.work() available without a trace, and keep long lists whole for Run.table().
    state: keep the final attributes of the agents in Python, for Run.state().
    """
    given = "-" if isinstance(scenario, Mapping) else os.fspath(scenario)
    arguments = ["run", *_options(seed=seed, strict=strict, swarm=swarm, twice=twice), *_overrides(set), "--", given]
    temporary = None if out else tempfile.mkdtemp(prefix="conclave-")
    folder = pathlib.Path(out or os.path.join(temporary or "", "run")).absolute()

    try:
        options = _options(json=True, out=folder, trace=trace, no_trace=not trace, tables=tables)
        with _final_states(state) as (variables, states):
            done = call([arguments[0], *options, *arguments[1:]], _yaml(scenario) if given == "-" else "", variables)
        result = Run(json.loads(done.stdout), folder, shlex.join(["conclave", *arguments]), done.returncode == 0, done.stderr)
        result._states = states if state else None
    except BaseException:
        if temporary:
            shutil.rmtree(temporary, ignore_errors=True)
        raise

    sys.stderr.writelines(f"warning: {text}\n" for text in result.warnings)
    if temporary:
        weakref.finalize(result, shutil.rmtree, temporary, ignore_errors=True)
    return result


@contextlib.contextmanager
def _final_states(wanted: bool) -> Iterator[tuple[dict[str, str], dict[str, Any]]]:
    """Yields the run's environment variables, and a dict that has the states once the block has ended."""
    states: dict[str, Any] = {}
    if not wanted:
        yield {}, states
        return

    with tempfile.TemporaryDirectory(prefix="conclave-") as folder:
        file = pathlib.Path(folder, "states")
        yield {STATE_FILE_VARIABLE: str(file)}, states
        states.update(pickle.loads(file.read_bytes()) if file.exists() and file.stat().st_size else {})


def sweep(design: Path | Settings, *, db: Path | None = None, jobs: int | None = None, where: str | None = None,
          confirm: int | None = None) -> Sweep:
    """Executes the missing runs of a sweep, which is a file or a dict with the same keys.

    A scenario in that dict may be a dict too. It is saved as `scenario_HASH.yaml` in the current folder, because the database
    refers to that file.

    db: the database; by default `results/NAME.sqlite`, where NAME is that of the sweep file or, for a dict, of the scenario.
    confirm: the number of runs, which is required for more than 10,000.
    """
    with tempfile.TemporaryDirectory(prefix="conclave-") as folder:
        file = _write_design(design, pathlib.Path(folder)) if isinstance(design, Mapping) else pathlib.Path(design)
        database = pathlib.Path(db or f"results/{file.stem}.sqlite").absolute()
        done = call(["sweep", "run", *_options(db=database, jobs=jobs, where=where, confirm=confirm), "--", str(file)])

    rows = call(["sweep", "export", *_options(format="jsonl", where=where), "--", str(database)]).stdout
    error = (done.stderr or done.stdout).strip() if done.returncode else ""
    return Sweep(database, [json.loads(line) for line in rows.split("\n") if line], error)


def explore(scenario: Path | Settings, *, set: Settings | None = None, out: Path | None = None, **options: Any) -> Exploration:
    """Searches fault schedules for a violation of the scenario's checks.

    The options override the scenario's section `explore`. Without that section or a limit, it executes 10,000 schedules.

    scenario: a file or a dict, as for run().
    out: the file for a counterexample; by default `results/NAME_found.yaml`, under pytest with the name of the test.
    options: any of `conclave explore --help`, as in `schedules=500, strict=True, without=["pauses"], crashes={"worker": 1}`.
    A list repeats an option, and a dict gives `KEY=VALUE`.

    Under pytest, each test has its own default file, and so does each case of a parametrised test.
    """
    options["default_schedules"] = 10_000
    out = out or options.pop("output", None)
    arguments = [*_options(**{**options, "json": True}), *_overrides(set)]
    source = _name_of(scenario) if isinstance(scenario, Mapping) else os.fspath(scenario)
    search = shlex.join([source, *arguments])
    origin = os.path.relpath(source)
    found = usual = pathlib.Path(out or _counterexample_file(pathlib.Path(source).stem, search))
    if not out:
        found = first_available_name(usual, lambda name: all(is_free_or_sealed(each, origin) for each in (name, _good_file(name))))

    with _as_file(scenario) as file:
        done = call(["explore", *arguments, *_options(out=found), "--", file])
    result = Exploration(json.loads(done.stdout), done.returncode == 0)

    sys.stderr.writelines(f"warning: {text}\n" for text in result.warnings)
    sys.stderr.writelines(f"warning in {each['executions']} of {result.schedules} executions: {each['text']}\n"
                          for each in result.advisories if each["level"] == "warning")
    if result.counterexample:
        _found_by[usual.absolute()] = search
    if result.counterexample and not out:
        seal(found, origin)
        seal(_good_file(found), origin)
    return result


def assert_tests_pass(path: Path, **options: Any) -> None:
    """Runs `conclave test` on a file or a folder, and raises AssertionError with its output if a test fails.

    That command also searches each scenario that has the section `explore`.

    options: any of `conclave test --help`, as in `strict=True, seeds=3`.
    """
    __tracebackhide__ = True
    done = call(["test", *_options(**options), "--", os.fspath(path)])
    if done.returncode != 0:
        raise AssertionError(done.stdout)
    sys.stdout.write(done.stdout)


def _counterexample_file(name: str, search: str) -> pathlib.Path:
    """Chooses a default file that no other test uses, and no different search of this process."""
    if test := os.environ.get("PYTEST_CURRENT_TEST"):
        words = re.findall(r"[A-Za-z0-9]+", test.partition("::")[2].rpartition(" ")[0])
        name = f"{'_'.join([name, *words])[:_NAME_LENGTH_MAX]}_{_short_hash(test)}"

    file = pathlib.Path("results", f"{name}_found.yaml")
    file.parent.mkdir(exist_ok=True)
    is_free = _found_by.get(file.absolute(), search) == search
    return file if is_free else file.with_name(f"{name}_{_short_hash(search)}_found.yaml")


def _good_file(found: pathlib.Path) -> pathlib.Path:
    """The program writes the closest passing scenario there, if it has one."""
    return found.with_stem(f"{found.stem}_good")


def _short_hash(text: str) -> str:
    return hashlib.sha256(os.fsencode(text)).hexdigest()[:8]


def _name_of(scenario: Settings) -> str:
    return f"scenario_{hashlib.sha256(_yaml(scenario).encode()).hexdigest()[:12]}"


@contextlib.contextmanager
def _as_file(scenario: Path | Settings) -> Iterator[str]:
    """A dict is written to the current folder, because its paths are relative to the folder of its file."""
    if not isinstance(scenario, Mapping):
        yield os.fspath(scenario)
        return

    file = pathlib.Path(f".{_name_of(scenario)}.{os.urandom(4).hex()}.yaml")
    try:
        try:
            file.write_text(_yaml(scenario), encoding="utf-8")
        except OSError as error:
            raise ScenarioError(f"cannot write the scenario to the current folder, {os.getcwd()}: {error.strerror}") from None
        yield str(file)
    finally:
        if file.exists():
            file.unlink()


def _saved(scenario: Settings) -> str:
    text = _yaml(scenario).encode()
    name = first_available_name(pathlib.Path(f"{_name_of(scenario)}.yaml"),
                                lambda each: each.read_bytes() == text if each.is_file() else not os.path.lexists(each))
    with _as_file(scenario) as file:
        os.replace(file, name)
    return str(name)


def _options(**given: object) -> list[str]:
    flags = {f"--{name.replace('_', '-')}": value for name, value in given.items() if value is not None and value is not False}
    return [flag if each is True else f"{flag}={each}" for flag, value in flags.items() for each in _repeated(value)]


def _repeated(value: object) -> list[object]:
    """The values of an option that is given once for each element."""
    if isinstance(value, Mapping):
        return [f"{key}={each}" for key, each in value.items()]
    if isinstance(value, (set, frozenset)):
        return sorted(value)
    return list(value) if isinstance(value, (list, tuple)) else [value]


def _overrides(settings: Settings | None) -> list[str]:
    return [f"--set={path}={_yaml(value)}" for path, value in (settings or {}).items()]


def _yaml(value: object) -> str:
    """JSON is YAML in flow style."""
    return json.dumps(value, ensure_ascii=False, default=_plain)


def _plain(value: Any) -> object:
    if isinstance(value, os.PathLike):
        return os.fspath(value)
    if isinstance(value, (range, Mapping)):
        return list(value) if isinstance(value, range) else dict(value)
    if hasattr(value, "tolist"):  # a NumPy array or scalar
        return value.tolist()
    raise TypeError(f"a scenario cannot hold a {type(value).__name__}")


def _write_design(design: Settings, folder: pathlib.Path) -> pathlib.Path:
    """Paths in the dict are relative to the current folder, so they become absolute."""
    given: Any = design.get("scenario")
    is_list = isinstance(given, (list, tuple))
    names = [_saved(each) if isinstance(each, Mapping) else each for each in (given if is_list else [given])]
    if not names or not all(isinstance(name, (str, os.PathLike)) for name in names):
        raise ScenarioError("a sweep needs the key `scenario`, with the path of a file, a dict, or a list of these")

    # A path that does not exist may name a shipped scenario.
    scenarios = [path.absolute() if path.exists() else path for path in map(pathlib.Path, names)]
    scenario = scenarios[0]
    absolute: dict[str, object] = {"scenario": scenarios if is_list else scenario}
    if "inputs" in design:
        absolute["inputs"] = [os.path.abspath(each) for each in design["inputs"]]

    file = folder / f"{scenario.stem}.yaml"
    file.write_text(_yaml({**design, **absolute}), encoding="utf-8")
    return file
