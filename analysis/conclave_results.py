"""Runs and sweeps of Conclave as pandas DataFrames.

    import conclave   # or conclave_results, which has only these functions
    sweep = conclave.load_sweep("results/consensus_latency.sqlite")   # a row for each run
    means = conclave.mean_ci(sweep, ["stack", "count"], "latency")    # mean and 95 % confidence interval
    run = conclave.load_run("results/pbft_4-7")                       # run.events, run.work(), run.metrics, run.verdict

Needs Debian's python3-pandas (and python3-matplotlib to draw), which belong to /usr/bin/python3.
"""

import contextlib
import itertools
import json
import math
import pathlib
import re
import shlex
import sqlite3
import subprocess
import sys
from warnings import warn

try:
    import numpy
    import pandas
except ImportError:
    sys.exit("conclave_results: error: pandas is missing: apt-get install python3-pandas python3-matplotlib, and run "
             "this with /usr/bin/python3")

SCHEMA = 1

# An entry of a map of counts, which lists only the names that occurred. The group is the object that has the map.
NAMED_COUNT = re.compile(r"(metrics|(?:instances\.[^.]+\.)?outcome\.\w+)\."
                         r"(?:\w+_by_kind|contract_ends|violations|asked|buffer_high_water|limits_reached)\.")
# The other counts that versions up to 0.13.0 left out if they were 0.
OMITTED_COUNT = re.compile(r"work\.\w+\.(not_counted|excused|cancelled|expired|refused)|messages_to_|_by_reason\.range|"
                           r"\.left_out\.|\.requests_refused|hierarchy\.changes\.|\.jobs_stopped_by_failure|metrics\.faults\[")

# The main figures of the measured work by their paths, as in src/core/main_figures.cpp.
MAIN_FIGURES = {f"performance.{path}": name for name, path in [
    ("latency", "latency_ns.mean"), ("median_latency", "latency_ns.p50"), ("p99_latency", "latency_ns.p99"),
    ("throughput", "completed_per_s"), ("completed", "completed_share"), ("failed_work", "failed"),
    ("longest_gap", "longest_gap_ns")]}

# Factors to the unit in which results hold such a quantity: ns, bytes, bits per second, flops, a share of 1.
UNITS = {"ns": 1, "us": 1e3, "ms": 1e6, "s": 1e9, "min": 6e10, "h": 3.6e12, "B": 1, "kB": 1e3, "KiB": 2**10, "MB": 1e6,
         "MiB": 2**20, "GB": 1e9, "GiB": 2**30, "bps": 1, "kbps": 1e3, "Mbps": 1e6, "Gbps": 1e9, "Tbps": 1e12, "f": 1,
         "kf": 1e3, "Mf": 1e6, "Gf": 1e9, "Tf": 1e12, "%": 0.01, "/s": 1, "/min": 1 / 60, "/h": 1 / 3600}

# Two-sided 95 % quantiles of Student's t for 1 to 30 degrees of freedom (any textbook); beyond, by Cornish and Fisher.
T95 = [12.706, 4.303, 3.182, 2.776, 2.571, 2.447, 2.365, 2.306, 2.262, 2.228, 2.201, 2.179, 2.160, 2.145, 2.131, 2.120,
       2.110, 2.101, 2.093, 2.086, 2.080, 2.074, 2.069, 2.064, 2.060, 2.056, 2.052, 2.048, 2.045, 2.042]

# The constants of src/tools/sweep/statistics/pooled_percentile.cpp.
RESAMPLES = 500
UNITS_BEYOND_LEAST = 5
# A path that takes a percentile of latencies within a run.
LATENCY_PERCENTILE = re.compile(r"(?=.*(_ns|latency)).*(\.(p50|p9[059]|median|latency_median_ns)(?![\w.])|\b(p\d\d?|median)\()")


def _without_quotes(text):
    """A sweep stores a text such as `replica[0]` in YAML's double quotes."""
    with contextlib.suppress(ValueError):
        return json.loads(text) if text.startswith('"') else text
    return text


def number(text):
    """A parameter's value as a number in the units of results, or else as a text."""
    # Earlier versions stored the quotes.
    match = re.fullmatch(r'"?([0-9]+(?:\.[0-9]+)?(?:[eE][-+]?[0-9]+)?) ?(/?[A-Za-z%]*)"?', text)
    if not match or (match[2] and match[2] not in UNITS):
        return _without_quotes(text)
    value = float(match[1])
    if match[2]:
        return value * UNITS[match[2]]
    return int(value) if value.is_integer() else value


def short_names(paths, taken=()):
    """The last part of each path, as far as these are different and not taken: `agents.replica.count` is `count`."""
    last = [path.split(".")[-1] for path in paths]
    return {path: name if last.count(name) == 1 and name not in taken else path for path, name in zip(paths, last)}


def _texts_by_run(connection, table, column):
    """The entries of a table that databases of version 0.1 do not have, as a list for each run."""
    texts = {}
    if connection.execute("SELECT 1 FROM sqlite_master WHERE name = ?", [table]).fetchone():
        for run, text in connection.execute(f"SELECT run, {column} FROM {table} ORDER BY rowid"):
            texts.setdefault(run, []).append(text)
    return texts


def _warnings_of_revision_1(meta, values, seed):
    """How a run of version 0.1 differs from what its parameters say."""
    settings = [setting.split("=", 1) for setting in json.loads(meta.get("set", "[]"))]
    settings += [(path, values[path]) for path in json.loads(meta["paths"]) if path in values]
    warnings = []
    if (wanted := dict(settings).get("seed", meta["first_seed"])) != meta["first_seed"]:
        warnings.append(f"an earlier version ignored `seed={wanted}` and ran seed {seed}")
    paths = [path for path, _ in settings]
    if any(early.startswith((late + ".", late + "[")) for i, late in enumerate(paths) for early in paths[:i]):
        warnings.append("an earlier version let a general parameter overwrite a more specific one")
    return warnings


def _with_padded_indices(name):
    """A key that orders the entries of a series by their index, and other names as texts."""
    return re.sub(r"(?<=\[)\d+", lambda index: index[0].zfill(20), name)


def _settings_frame(connection: sqlite3.Connection, paths: list[str], chosen: str) -> pandas.DataFrame:
    """A row for each setting of each point. `chosen` selects the runs of the current plan."""
    stored = []
    if connection.execute("SELECT 1 FROM sqlite_master WHERE name = 'run_settings'").fetchone():
        stored = connection.execute(
            f"SELECT ordinal, parameters, settings, max(run) FROM run_settings JOIN (SELECT r.id, ordinal, parameters {chosen}) "
            "ON run = id GROUP BY ordinal ORDER BY ordinal").fetchall()
    if not stored:
        raise ValueError("no point has stored settings: `sweep run` stores them with a point's first repetition, "
                         "which versions up to 0.11 did not")
    columns = ["setting", "value", "text", "origin"]
    names = short_names(paths, {"point", *columns}) | ({"seed": "first_seed"} if "seed" in paths else {})
    rows = []
    for point, parameters, settings, _ in stored:
        values = json.loads(parameters)
        shared = [point, *(number(values[path]) if path in values else None for path in paths)]
        rows += [[*shared, path, number(text), text, origin] for path, text, origin in json.loads(settings)["settings"] if text]
    frame = pandas.DataFrame(rows, columns=["point", *names.values(), *columns])
    frame.attrs["paths"] = {name: path for path, name in names.items()}
    return frame


def _with_unlisted_zeros(values):
    """Takes all numbers of each run, and fills in the counts of names that only other runs have."""
    filled = values.copy()
    for name in values.columns:
        if count := NAMED_COUNT.match(name):
            is_zero = values[name].isna() & values.filter(regex=f"^{re.escape(count[1])}\\.").notna().any(axis=1)
            if (enclosed := name.replace("messages_by_kind", "enclosed_by_kind")) in values:
                is_zero &= values[enclosed].isna()
            filled.loc[is_zero, name] = 0
    return filled


def _warn_of_missing_zeros(database, frame, paths):
    """Takes the runs of a version up to 0.13.0, and the path of each metric by its name."""
    finished = frame[frame["status"] == "ok"]
    lacking = [name for name, path in paths.items() if (NAMED_COUNT.search(path) or OMITTED_COUNT.search(path))
               and name in frame and finished[name].isna().any()]
    if lacking:
        warn(f"{database}: an earlier version stored no counts of 0, so they are NaN in {', '.join(lacking)}; "
             "run the sweep again to correct that", stacklevel=3)


def _percentile_samples(frame: pandas.DataFrame, stored: list[str]) -> dict[str, dict]:
    """For each percentile, the value, percent, size of the unit and histogram of each run, by its point and seed."""
    samples: dict[str, dict] = {}
    for row, (point, seed, text) in enumerate(zip(frame["point"], frame["seed"], stored)):
        run = json.loads(text) if text else {"percentiles": {}}
        for name, (percent, unit_ns, position) in run["percentiles"].items():
            column = name if name in frame.attrs["units"] else f"metrics.{name}"
            samples.setdefault(column, {})[point, seed] = (frame[column].iat[row], percent, unit_ns, run["histograms"][position])
    return samples


def _put_main_figures_first(frame: pandas.DataFrame, position: int) -> None:
    """Copies them to this column under their short names. A figure whose name a parameter has is moved there instead."""
    for path, name in reversed(MAIN_FIGURES.items()):
        if path not in frame:
            continue
        if name in frame:
            frame.insert(position, path, frame.pop(path))
            continue

        frame.insert(position, name, frame[path])
        for by_name in (frame.attrs["units"], frame.attrs["percentiles"]):
            if path in by_name:
                by_name[name] = by_name[path]
        if path in frame.attrs["shares"]:
            frame.attrs["shares"].append(name)


def load_sweep(database, *, settings=False):
    """A row for each run of the sweep's plan: its parameters under short names, seed, status, verdict and metrics.

    Where a metric is called like a parameter, that has its whole path; one that is called `seed` is `metrics.seed` here.
    A parameter `seed` is the column `first_seed`. `failed_checks` has names joined by ", ", `warnings` and `notes` texts
    joined by " | ". If the sweep names no metrics, the main figures come first, as `latency`, `throughput` and so on.

    `frame.attrs` holds `units` (of metrics), `shares` (the metrics that are shares), `percentiles` (the histograms that
    mean_ci() pools), `paths` (of parameters) and `provenance`.
    A sweep file stands for its default database, results/NAME.sqlite.

    With `settings=True`, there is instead a row for each setting of each point: the parameters, the path `setting`, its
    `value` in the units of results, its `text` as a scenario has it, and its `origin`: stated, derived, held or default.
    """
    database = pathlib.Path(database)
    if database.suffix in (".yaml", ".yml"):
        database = pathlib.Path("results", f"{database.stem}.sqlite")
    if not database.exists():
        raise FileNotFoundError(f"{database}: there is no such database")
    with contextlib.closing(sqlite3.connect(f"{database.absolute().as_uri()}?mode=ro", uri=True)) as connection:
        schema = connection.execute("PRAGMA user_version").fetchone()[0]
        if schema != SCHEMA:
            raise ValueError(f"{database}: its schema is {schema}, and this module reads {SCHEMA}")
        meta = dict(connection.execute("SELECT name, value FROM meta"))
        chosen = ("FROM runs r JOIN points p ON r.point = p.id WHERE ordinal IS NOT NULL AND campaign = "
                  "(SELECT value FROM meta WHERE name = 'campaign')")
        if settings:
            return _settings_frame(connection, json.loads(meta["paths"]), chosen)
        if connection.execute("SELECT 1 FROM sqlite_master WHERE name = 'notes'").fetchone():  # not in older files
            chosen += " AND r.id NOT IN (SELECT run FROM notes WHERE surplus = 1)"
        runs = pandas.read_sql_query(
            "SELECT r.id AS run, ordinal AS point, parameters, seed, status, reason, verdict, fingerprint, "
            f"decisions_fingerprint, wall_time_s {chosen} ORDER BY ordinal, length(seed), seed", connection)
        metrics = pandas.read_sql_query(
            "SELECT m.run, n.name, n.unit, m.value FROM metrics m JOIN metric_names n ON m.name = n.id "
            f"WHERE m.run IN (SELECT r.id {chosen})", connection)
        failed_checks = _texts_by_run(connection, "failed_checks", "name")
        warnings = _texts_by_run(connection, "warnings", "text")
        notes = _texts_by_run(connection, "run_notes", "text")
        histograms = _texts_by_run(connection, "run_histograms", "histograms")
    revision, _, campaign = meta.get("revision", "").partition(" ")
    own_seeds = campaign == meta["campaign"] and revision != "1"  # revision 1 ignored a parameter `seed`
    points = [json.loads(text) for text in runs["parameters"]]
    if not own_seeds:
        warnings = {run: _warnings_of_revision_1(meta, values, seed)
                    for run, values, seed in zip(runs["run"], points, runs["seed"])}
    if not own_seeds or revision == "2":
        fixed = [setting.partition("=")[0] for setting in json.loads(meta.get("set", "[]"))]
        for run, values in zip(runs["run"], points):
            if any(path.partition("[")[0] == "include" for path in [*fixed, *values]):
                warnings.setdefault(run, []).append("an earlier version ignored the override of `include`")
    runs["failed_checks"] = [", ".join(failed_checks.get(run, [])) for run in runs["run"]]
    runs["warnings"] = [" | ".join(warnings.get(run, [])) for run in runs["run"]]
    runs["notes"] = [" | ".join(notes.get(run, [])) for run in runs["run"]]
    repetitions = int(meta.get("repetitions", 0))  # 0: an older file
    firsts = [int(values["seed"] if own_seeds and "seed" in values else meta["first_seed"]) for values in points]
    wanted = [(seed - first) % 2**64 < repetitions if repetitions else seed >= first
              for seed, first in zip(map(int, runs["seed"]), firsts)]
    runs = runs.loc[wanted].reset_index(drop=True)
    paths = json.loads(meta["paths"])
    columns = {*runs.columns, *(["first_seed"] if "seed" in paths else [])}
    metrics["name"] = [f"metrics.{name}" if name in columns else name for name in metrics["name"]]
    names = short_names(paths, {*metrics["name"], *columns})
    if "seed" in paths:
        names["seed"] = "first_seed"
    parameters = runs.pop("parameters").map(json.loads)
    for path in paths:
        runs[names[path]] = [number(values[path]) if path in values else None for values in parameters]
    values = metrics.pivot(index="run", columns="name", values="value")
    values = values[sorted(values.columns, key=_with_padded_indices)]
    presented = meta.get("presented_campaign") == meta["campaign"] and meta.get("presentation")
    declared = json.loads(presented)["metrics"] if presented else []
    has_zeros = campaign == meta["campaign"] and int(revision) > 3
    if has_zeros and not declared:
        values = _with_unlisted_zeros(values)
    frame = runs.merge(values, left_on="run", right_index=True, how="left").drop(columns="run")
    if not has_zeros:
        _warn_of_missing_zeros(database, frame, {**{name: name for name in values.columns},
                                                 **{each["name"]: each.get("path", "") for each in declared}})
    frame.attrs["units"] = dict(zip(metrics["name"], metrics["unit"]))
    shares = {each["name"] for each in declared if each["share"]}
    frame.attrs["binary"] = [each["name"] for each in declared
                             if each.get("shape") == "verdict" or re.fullmatch(r"[^ +*/(]*\.saturated", each.get("path", ""))]
    frame.attrs["shares"] = [name for name, unit in frame.attrs["units"].items()
                             if name in shares or unit == "%" or (unit == "1" and name.endswith("_share"))]
    metric_paths = {name: name for name in values.columns} | {each["name"]: each.get("path", "") for each in declared}
    frame.attrs["percentiles"] = {name: {} for name, path in metric_paths.items()
                                  if LATENCY_PERCENTILE.match(path) and name not in frame.attrs["binary"]}
    frame.attrs["percentiles"] |= _percentile_samples(frame, [histograms.get(run, [""])[0] for run in runs["run"]])
    frame.attrs["paths"] = {name: path for path, name in names.items()}
    frame.attrs["provenance"] = {key: meta[key] for key in ("sweep", "title", "version", "program", "scenario")}
    if not declared:
        _put_main_figures_first(frame, len(frame.columns) - len(values.columns))
    return frame


def series(frame, metric):
    """A metric that is a series, a row for each of its entries: `position` counts them from 0 in each run."""
    entry = re.compile(re.escape(metric) + r"\[\d+\]")
    positions = {name: int(name[len(metric) + 1:-1]) for name in frame.columns if entry.fullmatch(name)}
    if not positions:
        raise KeyError(f"{metric}: the sweep keeps no series of that name")
    others = [name for name in frame.columns if not name.endswith("]")]
    out = frame.melt(id_vars=others, value_vars=list(positions), var_name="position", value_name=metric).dropna(subset=[metric])
    return out.assign(position=out["position"].map(positions)).sort_values(["point", "seed", "position"], ignore_index=True)


def t95(degrees):
    """Two-sided 95 % quantile of Student's t."""
    if degrees <= len(T95):
        return T95[degrees - 1]
    z = 1.959964
    return z + (z**3 + z) / (4 * degrees) + (5 * z**5 + 16 * z**3 + 3 * z) / (96 * degrees**2)


def _share_interval(values, ci, whole, binary):
    """Wilson's interval for a metric that can only be 0 or `whole`; otherwise the mean's, cut off at these."""
    mean, runs = values.mean(), len(values)
    if runs < 2 or not values.between(0, whole).all():
        return mean - ci, mean + ci
    if binary:
        share, added = mean / whole, 1.959964**2 / runs
        mean = whole * (share + added / 2) / (1 + added)
        ci = whole * math.sqrt(added * share * (1 - share) + added**2 / 4) / (1 + added)
    return max(mean - ci, 0), min(mean + ci, whole)


def _resampling_weights(seeds: int) -> list[numpy.ndarray]:
    """How often each seed is in each resample. The draws are those of SplitMix64."""
    words = numpy.arange(1, RESAMPLES * seeds + 1, dtype=numpy.uint64) * numpy.uint64(0x9e3779b97f4a7c15)
    for shift, factor in ((30, 0xbf58476d1ce4e5b9), (27, 0x94d049bb133111eb), (31, 1)):
        words = (words ^ (words >> numpy.uint64(shift))) * numpy.uint64(factor)
    draws = (words % numpy.uint64(seeds)).astype(int).reshape(RESAMPLES, seeds)
    return [numpy.bincount(each, minlength=seeds) for each in draws]


def _pooled_percentile(seeds: list[int], samples: list[tuple]) -> tuple[float, float, int]:
    """The percentile of all units of some runs, half its interval, and the number of units. Runs of one seed are one draw."""
    own_values, percents, units_ns, histograms = zip(*samples)
    positions = {seed: position for position, seed in enumerate(sorted(set(seeds)))}
    entries = []
    for seed, histogram in zip(seeds, histograms):
        distances, _, counts = zip(*(entry.partition("*") for entry in histogram.split()))
        entries += zip(itertools.accumulate(map(int, distances)), (int(count or 1) for count in counts),
                       itertools.repeat(positions[seed]))
    values_ns, counts, owners = numpy.array(sorted(entries)).T

    percent, units = percents[0], int(counts.sum())
    beyond = units * min(percent, 100 - percent) // 100
    if beyond < UNITS_BEYOND_LEAST and percent != 50:
        return math.nan, math.nan, units
    if len(set(own_values)) == 1:
        return own_values[0], 0 if len(positions) > 1 else math.nan, units

    def percentile(weights: numpy.ndarray) -> float:
        seen = numpy.cumsum(weights[owners] * counts)
        rank = (seen[-1] * percent + 99) // 100 - 1
        lower, upper = values_ns[numpy.searchsorted(seen, [rank, seen[-1] // 2 if percent == 50 else rank], side="right")]
        return (lower + upper) // 2 / units_ns[0]

    drawn = len(positions)
    estimate = percentile(numpy.ones(drawn, dtype=int))
    if drawn == 1:
        return estimate, math.nan, units
    deviation = numpy.std([percentile(weights) for weights in _resampling_weights(drawn)], ddof=1)
    return estimate, t95(min(drawn - 1, beyond)) * math.sqrt(drawn / (drawn - 1)) * deviation, units


def _samples_of_rows(rows: pandas.DataFrame, metric: str, samples: dict) -> list[tuple] | None:
    """The sample of each row, in the unit that the column has now. None if a row has none, or was changed in another way."""
    if "point" not in rows or "seed" not in rows:
        return None
    found = [samples.get(key) for key in zip(rows["point"], rows["seed"])]
    if not all(found):
        return None

    stored, shown = numpy.array([sample[0] for sample in found]), rows[metric].to_numpy(dtype=float)
    scale = shown.sum() / stored.sum() if stored.any() else 1
    if scale <= 0 or not numpy.allclose(shown, scale * stored, rtol=1e-9, atol=0):
        return None
    return [(value, percent, unit_ns / scale, histogram) for value, (_, percent, unit_ns, histogram) in zip(shown, found)]


def _pool_percentiles(out: pandas.DataFrame, groups: list[pandas.DataFrame], metric: str, samples: dict) -> None:
    """Replaces the mean of each group in `out` by the percentile of all its units, and warns where that is impossible."""
    out["units"] = math.nan
    for position, rows in enumerate(groups):
        if found := _samples_of_rows(rows, metric, samples):
            out.loc[position, ["mean", "ci", "units"]] = _pooled_percentile([int(seed) for seed in rows["seed"]], found)

    if out["units"].isna().any():
        warn(f"{metric} is the mean of each run's percentile, which is biased if the runs are short: "
             "some rows have no histogram that fits their value", stacklevel=3)
    if out["mean"].isna().any():
        warn(f"{metric} is NaN in groups with too few units: a percentile needs {UNITS_BEYOND_LEAST} beyond it", stacklevel=3)


def mean_ci(frame, by, metric):
    """For each group: mean, half the 95 % confidence interval (`ci`), and number (`runs`) of the runs with the metric.

    Points that leave a parameter of `by` unset form groups with NaN there. `ci` is NaN for a single run.
    The interval of a share is not symmetric, so use its further columns `low` and `high`. A list of metrics gives a row
    for each group and `metric`.

    For a latency percentile, `mean` is the percentile of all `units` of the group's runs, as in the sweep's table.
    """
    if not isinstance(metric, str):
        return pandas.concat([mean_ci(frame, by, each).assign(metric=each) for each in metric], ignore_index=True)
    measured = frame.dropna(subset=[metric])
    groups = measured.groupby(by, sort=True, dropna=False)[metric]
    out = groups.agg(mean="mean", std="std", runs="count").reset_index()
    out["ci"] = [t95(runs - 1) * std / math.sqrt(runs) if runs > 1 else math.nan for std, runs in zip(out["std"], out["runs"])]
    if metric in frame.attrs.get("shares", ()):
        whole = 100 if frame.attrs["units"][metric] == "%" else 1
        binary = metric in frame.attrs.get("binary", ())
        ends = [_share_interval(groups.obj[groups.ngroup() == group], ci, whole, binary) for group, ci in enumerate(out["ci"])]
        out["low"], out["high"] = [low for low, _ in ends], [high for _, high in ends]
    if metric in frame.attrs.get("percentiles", ()):
        numbers = groups.ngroup().to_numpy()
        _pool_percentiles(out, [measured[numbers == group] for group in out.index], metric, frame.attrs["percentiles"][metric])
    return out.drop(columns="std")


def read_work(file, kind=None):
    """The rows of a work_units.csv, of one kind of work or of all."""
    times = {f"{name}_ns": "Int64" for name in ("offered", "started", "ended", "latency")}
    texts = dict.fromkeys(("kind", "owner", "peer"), "str")
    units = pandas.read_csv(file, dtype={**times, **texts}, keep_default_na=False, na_values=[""])

    kinds = list(units["kind"].unique())
    if kind is not None and kind not in kinds:
        raise KeyError(f"no work of the kind `{kind}`; the run has {', '.join(kinds) or 'none'}")
    return units if kind is None else units[units["kind"] == kind].reset_index(drop=True)


class Run:
    """What `conclave run` left in a folder."""

    def __init__(self, folder):
        self.folder = pathlib.Path(folder)
        if not (self.folder / "verdict.json").exists():
            raise FileNotFoundError(f"{self.folder}: this is not the folder of a run: it has no verdict.json")
        read = lambda name: json.loads((self.folder / name).read_text(encoding="utf-8"))
        self.verdict, self.metrics, self.outcome = read("verdict.json"), read("metrics.json"), read("outcome.json")

    @property
    def events(self):
        """The trace: a row for each event, bodies and records as dictionaries."""
        lines = self._lines()
        self.header = json.loads(next(lines))
        return pandas.DataFrame([json.loads(line) for line in lines])

    @property
    def rounds(self):
        """The rounds of the consensus family. Warns if the results hold only the first ones."""
        consensus = self.outcome.get("consensus", {})
        if cut := consensus.get("shortened", {}).get("rounds"):
            warn(f"{self.folder} lists only {cut['listed']} of {cut['total']} rounds: run the scenario with --tables",
                 stacklevel=2)
        return pandas.DataFrame(consensus.get("rounds", []))

    def work(self, kind=None):
        """A row for each unit of work, such as a request, task or message, of one kind or of all. Times are in nanoseconds."""
        file = self.folder / "work_units.csv"
        if not file.exists():
            raise FileNotFoundError(f"{self.folder} has no work_units.csv; {self._advice('--tables')}")
        return read_work(file, kind)

    def _lines(self):
        plain, packed = self.folder / "trace.jsonl", self.folder / "trace.jsonl.zst"
        if plain.exists():
            with plain.open(encoding="utf-8") as lines:
                yield from lines
        elif packed.exists():
            with subprocess.Popen(["zstd", "-dcq", str(packed)], stdout=subprocess.PIPE, text=True) as process:
                yield from process.stdout
        else:
            raise FileNotFoundError(f"{self.folder} has no trace; {self._advice('--trace')}")

    def _advice(self, flag):
        """The command must not replace this folder, which another release may be unable to make again."""
        folder = self.folder.resolve()
        names = (f"{folder}-again" + (f"-{number}" if number > 1 else "") for number in itertools.count(1))
        unused = next(name for name in names if not pathlib.Path(name).exists())
        command = shlex.join(["conclave", "run", str(folder / "scenario.yaml"), flag, "--out", unused])
        return f"Conclave {self.verdict['version']} wrote it\n      = for a new run with its settings: {command}"


def load_run(folder):
    return Run(folder)
