"""Builds every copy that `new variant` makes, today and in earlier releases, and compares it with its original.

No copy may change the fingerprint of its original, and each must pass the scenarios of its original's searches. A current
copy must also pass these searches, and get the verdicts of its original, also with a restart. A copy of 0.10.0 must give the
figures of the current copy. The copies of earlier releases lack later corrections, so their figures are not compared.
"""

import argparse
import json
import os
import pathlib
import re
import shutil
import subprocess
import sys
import tempfile

import yaml

from released_copies import RELEASES, SOURCE, Release, build, copy, write_if_changed
from variants import QUICK_BUILD

CURRENT = "current"
SAME_FIGURES = (CURRENT, "0.10.0")
JOBS = os.environ.get("JOBS", "1")
SCHEDULES = 300  # The copies are not optimised, and there are many.
LOSS = "--set=faults=[{ link: loss, probability: 20% }]"
# For the originals without a search scenario.
OTHER_SCENARIOS = {"gossip": "scenarios/gallery/pull.yaml", "coded": "docs/templates/starters/coded.yaml",
                   "gossipsub": "scenarios/gossipsub/tendermint.yaml"}
# Release 0.8.0 accepted these paths, but gave no working copy of them. Its copy of `auction` never compiled, and later releases
# refuse the others.
UNUSABLE_IN_0_8 = re.compile(r"auction$|hierarchy(?!/schedulers)|models|maelstrom|consensus$|delivery$|.*/(atomic_broadcast|"
                             r"auctioneer|causal|hotstuff|mysticeti|options|pbft|raft|swim|tendermint|traffic)\.cpp")


def renamed(text, names):
    return re.sub(r"\w+", lambda word: names.get(word[0], word[0]), text)


def outcome(program, project, scenario):
    """The report of a run that passes, or else what the program has printed."""
    (project / "s.yaml").write_text(scenario)
    done = subprocess.run([program, "run", "s.yaml", "--json", "--no-trace", "--out=out"], cwd=project, text=True,
                          capture_output=True)
    return json.loads(done.stdout) if done.returncode == 0 else f"exit code {done.returncode}\n{done.stderr}{done.stdout}"


def fingerprint_with_loss(program, project, scenario):
    """The scenarios of the searches have no faults of their own, and so reach little of a component."""
    (project / "s.yaml").write_text(scenario)
    done = subprocess.run([program, "run", "s.yaml", LOSS, "--json", "--no-trace", "--cause-runs=0", "--out=out"], cwd=project,
                          text=True, capture_output=True)
    return json.loads(done.stdout)["fingerprint"] if done.returncode in (0, 1) else done.returncode


def judgement(report):
    return ([(check["name"], check["state"], check["judged"]) for check in report["checks"]],
            [each["kind"] for each in report["advisories"]])


def with_restart(scenario):
    """The last agent of the first group loses its state while the workload runs."""
    content = yaml.safe_load(scenario)
    group = content["agents"][0]
    restart = {"behaviour": "crash_recover", "agents": f"{group['group']}[{group.get('count', 1) - 1}]", "at": "70ms",
               "lasts": "10ms", "state": "lost"}
    return f"--set=faults={json.dumps([restart])}"


def restart_verdicts(project, scenario):
    """Not every protocol tolerates the restart. The counts are left out, because a name can change the times of a run."""
    (project / "s.yaml").write_text(scenario)
    done = subprocess.run(["build/study_conclave", "run", "s.yaml", with_restart(scenario), "--json", "--no-trace",
                           "--cause-runs=0", "--out=out"], cwd=project, text=True, capture_output=True)
    assert done.returncode in (0, 1), scenario + done.stderr
    return [(check["name"], check["state"]) for check in json.loads(done.stdout)["checks"]]


def search_differences(project, name, original, names):
    for file in sorted((project / "scenarios" / name).glob("*.yaml")):
        scenario = re.sub(r"schedules: (\d+)", lambda stated: f"schedules: {min(int(stated[1]), SCHEDULES)}", file.read_text())
        expected, found = restart_verdicts(project, renamed(scenario, names)), restart_verdicts(project, scenario)
        if found != expected:
            yield f"{original} with {with_restart(scenario)}:\n{scenario}expected {expected}\nfound {found}"
        (project / file.name).write_text(scenario)
        done = subprocess.run(["build/study_conclave", "test", file.name, "--jobs", JOBS], cwd=project,
                              text=True, capture_output=True)
        if done.returncode != 0:
            yield f"{original}:\n{done.stdout}{done.stderr}"


def scenarios_of(original, names):
    """The scenarios of today's searches for the original, with the names of the copy."""
    files = [file for file in sorted((SOURCE / "docs/templates/searches").glob("*.yaml"))
             if set(names.values()) & set(yaml.load(file.read_text(), yaml.CBaseLoader)["x-components"])]
    if original.name in OTHER_SCENARIOS:
        files.append(SOURCE / OTHER_SCENARIOS[original.name])
    to_copy = {old: new for new, old in names.items()}
    return [re.sub(r'#.*|"[^"\n]*"|\w+', lambda word: to_copy.get(word[0], word[0]), file.read_text()) for file in files]


class Comparison:
    def __init__(self, folder, prefix):
        self.folder, self.prefix = folder, prefix
        self.built = set()
        self.fingerprints = {}  # of the installed program, by scenario
        self.figures = {}  # of the first copy that has run a scenario

    def is_new(self, variant):
        """Whether no other release has made the same copy, apart from comments and the declaration of its original."""
        code = tuple((file.relative_to(variant), re.sub(r"//.*|\s", "", file.read_text()))
                     for file in sorted(variant.rglob("*.?pp")) if file.name not in ("originals.cpp", "variants.hpp"))
        is_new = code not in self.built
        self.built.add(code)
        return is_new

    def make_copies(self, release, project, paths):
        """Creates the project, and yields the name, the original and the components of each copy that must be built."""
        if release == CURRENT:
            program, protocols = self.prefix / "bin/conclave", SOURCE / "src/protocols"
            subprocess.run([program, "new", "protocol", project.name], cwd=project.parent, check=True, stdout=subprocess.DEVNULL)
        else:
            released = Release(release, self.folder, self.prefix)
            program, protocols = released.program, released.protocols
            released.create_project(project)
        for original in [protocols / path for path in paths] or registering_paths(protocols):
            if release == "0.8.0" and UNUSABLE_IN_0_8.match(str(original.relative_to(protocols))):
                continue
            name = "v_" + original.name.replace(".cpp", "_file")
            if names := copy(program, project, name, original):
                if self.is_new(project / "variants" / name):
                    yield name, original, names
                else:
                    shutil.rmtree(project / "variants" / name)

    def prepare(self, release, paths):
        """Returns the project and its copies. Files that an earlier run has left there are rewritten only if they differ."""
        project = self.folder / release
        with tempfile.TemporaryDirectory() as scratch:
            fresh = pathlib.Path(scratch, "study")
            copies = list(self.make_copies(release, fresh, paths))
            with open(fresh / "CMakeLists.txt", "a") as cmake:
                cmake.write(QUICK_BUILD)
            files = {project / file.relative_to(fresh): file.read_text() for file in fresh.rglob("*") if file.is_file()}
        for file in [*project.glob("variants/**/*.?pp"), *project.glob("scenarios/**/*.yaml")]:
            if file not in files:
                file.unlink()
        for file, text in files.items():
            write_if_changed(file, text)
        return project, copies

    def run_differences(self, release, project, scenario, names):
        if release == "0.8.0":  # Its copies do not declare their originals, so an auctioneer finds them only by this name.
            scenario = re.sub(r"\bseller\b", "bidder", scenario)
        shipped = renamed(scenario, names)
        assert scenario != shipped, names
        expected, found = (outcome("build/study_conclave", project, each) for each in (shipped, scenario))
        if release == "0.8.0" and "unknown choice `per_key`" in found:
            return  # That release renamed this choice of `conversations` along with the layer of the same name.
        if failures := [each for each in (expected, found) if isinstance(each, str)]:
            yield from failures
            return
        if shipped not in self.fingerprints:
            self.fingerprints[shipped] = fingerprint_with_loss(self.prefix / "bin/conclave", project, shipped)
        if fingerprint_with_loss("build/study_conclave", project, shipped) != self.fingerprints[shipped]:
            yield f"with {LOSS}, the original's fingerprint is not that of the installed program"
        if release in SAME_FIGURES:
            figures = found.get("performance"), found["sim_time_s"], found["metrics"]["messages_sent"]
            if judgement(found) != judgement(expected):
                yield f"expected {judgement(expected)}\nfound {judgement(found)}"
            if figures != self.figures.setdefault(scenario, figures):
                yield f"expected {self.figures[scenario]}\nfound {figures}"

    def differences(self, release, project, copies):
        try:
            build(project, self.prefix, "study_conclave", JOBS)
        except subprocess.CalledProcessError:
            yield f"{release}: the copies do not build"
            return
        for name, original, names in copies:
            if release == CURRENT:
                yield from search_differences(project, name, original, names)
            for scenario in scenarios_of(original, names):
                for difference in self.run_differences(release, project, scenario, names):
                    yield f"{release}, {original}:\n{scenario}{difference}"


def registering_paths(protocols):
    """The sources that register a component, and the folders above them."""
    sources = [file for file in protocols.rglob("*.cpp") if "Catalog::add<" in file.read_text()]
    return sorted({path for file in sources for path in (file, *file.parents) if protocols in path.parents})


def main(folder, options):
    comparison, built, failed = Comparison(folder, options.prefix.resolve()), 0, 0
    for release in options.releases:
        project, copies = comparison.prepare(release, options.paths)
        found = list(comparison.differences(release, project, copies)) if copies else []
        print(*found, f"{release}: {len(copies)} copies, {len(found)} differences", sep="\n\n", flush=True)
        built, failed = built + len(copies), failed + len(found)
    assert built, "every copy was refused"
    return failed > 0


if __name__ == "__main__":
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("prefix", type=pathlib.Path, help="an installed Conclave")
    parser.add_argument("folder", type=pathlib.Path, help="holds the projects, so that a further run builds only what has changed")
    parser.add_argument("--releases", nargs="+", choices=[CURRENT, *RELEASES], default=[CURRENT, *RELEASES],
                        help="a copy that several of them make is built only for the first")
    parser.add_argument("--paths", nargs="+", default=[], help="below src/protocols; by default all folders and source files")
    arguments = parser.parse_args()
    sys.exit(main(arguments.folder.resolve(), arguments))
