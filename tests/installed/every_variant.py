"""Builds every copy that `new variant` makes, and compares it with its original.

No copy may change the fingerprint of its original. Each must pass its original's searches and their scenarios, and get the
verdicts of its original, also with a restart.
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

from variants import QUICK_BUILD

SOURCE = pathlib.Path(__file__).resolve().parents[2]
REFUSED = 2
JOBS = os.environ.get("JOBS", "1")
SCHEDULES = 300  # The copies are not optimised, and there are many.
LOSS = "--set=faults=[{ link: loss, probability: 20% }]"
# For the originals without a search scenario.
OTHER_SCENARIOS = {"gossip": "scenarios/gallery/pull.yaml", "coded": "docs/templates/starters/coded.yaml",
                   "gossipsub": "scenarios/gossipsub/tendermint.yaml"}


def write_if_changed(file, text):
    """An unchanged file keeps its time, so that a second build in the same folder does not compile it again."""
    if not file.exists() or file.read_text() != text:
        file.parent.mkdir(parents=True, exist_ok=True)
        file.write_text(text)


def configure(project, prefix):
    linker = ["-DCMAKE_EXE_LINKER_FLAGS=-fuse-ld=mold"] if shutil.which("mold") else []
    return subprocess.run(["cmake", "-B", "build", "-G", "Ninja", f"-DCMAKE_PREFIX_PATH={prefix}", *linker], cwd=project,
                          text=True, stdout=subprocess.PIPE, stderr=subprocess.STDOUT)


def build(project, prefix, target, jobs=1):
    configured = configure(project, prefix)
    assert configured.returncode == 0, configured.stdout
    subprocess.run(["ninja", "-C", "build", "-k0", "-j", str(jobs), target], cwd=project, check=True)
    return project / "build" / target


def copy(program, project, name, original):
    """The original's name of each copied component; empty if the copy is refused."""
    done = subprocess.run([program, "new", "variant", name, "--of", original], cwd=project, text=True, capture_output=True)
    assert done.returncode == (0 if (project / "variants" / name).exists() else REFUSED), done.stderr
    return dict(re.findall(r"`(\w+)`, a copy of `(\w+)`", done.stdout))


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


def make_copies(program, project, paths):
    """Creates the project, and yields the name, the original and the components of each copy."""
    protocols = SOURCE / "src/protocols"
    subprocess.run([program, "new", "protocol", project.name], cwd=project.parent, check=True, stdout=subprocess.DEVNULL)
    for original in [protocols / path for path in paths] or registering_paths(protocols):
        name = "v_" + original.name.replace(".cpp", "_file")
        if names := copy(program, project, name, original):
            yield name, original, names


def prepare(program, project, paths):
    """Returns the copies. Files that an earlier run has left in the project are rewritten only if they differ."""
    with tempfile.TemporaryDirectory() as scratch:
        fresh = pathlib.Path(scratch, "study")
        copies = list(make_copies(program, fresh, paths))
        with open(fresh / "CMakeLists.txt", "a") as cmake:
            cmake.write(QUICK_BUILD)
        files = {project / file.relative_to(fresh): file.read_text() for file in fresh.rglob("*") if file.is_file()}

    for file in [*project.glob("variants/**/*.?pp"), *project.glob("scenarios/**/*.yaml")]:
        if file not in files:
            file.unlink()
    for file, text in files.items():
        write_if_changed(file, text)
    return copies


class Comparison:
    def __init__(self, program, project):
        self.program, self.project = program, project
        self.fingerprints = {}  # of the installed program, by scenario

    def run_differences(self, scenario, names):
        shipped = renamed(scenario, names)
        assert scenario != shipped, names
        expected, found = (outcome("build/study_conclave", self.project, each) for each in (shipped, scenario))
        if failures := [each for each in (expected, found) if isinstance(each, str)]:
            yield from failures
            return

        if shipped not in self.fingerprints:
            self.fingerprints[shipped] = fingerprint_with_loss(self.program, self.project, shipped)
        if fingerprint_with_loss("build/study_conclave", self.project, shipped) != self.fingerprints[shipped]:
            yield f"with {LOSS}, the original's fingerprint is not that of the installed program"
        if judgement(found) != judgement(expected):
            yield f"expected {judgement(expected)}\nfound {judgement(found)}"

    def differences(self, copies):
        for name, original, names in copies:
            yield from search_differences(self.project, name, original, names)
            for scenario in scenarios_of(original, names):
                for difference in self.run_differences(scenario, names):
                    yield f"{original}:\n{scenario}{difference}"


def registering_paths(protocols):
    """The sources that register a component, and the folders above them."""
    sources = [file for file in protocols.rglob("*.cpp") if "Catalog::add<" in file.read_text()]
    return sorted({path for file in sources for path in (file, *file.parents) if protocols in path.parents})


def main(project, prefix, paths):
    program = prefix / "bin/conclave"
    copies = prepare(program, project, paths)
    assert copies, "every copy was refused"
    build(project, prefix, "study_conclave", JOBS)

    found = list(Comparison(program, project).differences(copies))
    print(*found, f"{len(copies)} copies, {len(found)} differences", sep="\n\n")
    return bool(found)


if __name__ == "__main__":
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("prefix", type=pathlib.Path, help="an installed Conclave")
    parser.add_argument("folder", type=pathlib.Path, help="holds the project, so that a further run builds only what has changed")
    parser.add_argument("--paths", nargs="+", default=[], help="below src/protocols; by default all folders and source files")
    arguments = parser.parse_args()
    sys.exit(main(arguments.folder.resolve(), arguments.prefix.resolve(), arguments.paths))
