"""every_variant.py PREFIX [PATH...]: builds every copy that `new variant` accepts, and compares it with its original.

Each copy must pass its searches, and get the verdicts of its original in their scenarios, also with a restart.
PREFIX is an installed Conclave. The paths are below src/protocols; by default all folders and source files are tried.
"""

import json
import os
import pathlib
import re
import subprocess
import sys
import tempfile

import yaml

from variants import QUICK_BUILD

SOURCE = pathlib.Path(__file__).resolve().parents[2]
PROTOCOLS = SOURCE / "src/protocols"
REFUSED = 2
SCHEDULES = 300  # The copies are not optimised, and there are many.
# For the originals without a search scenario.
OTHER_SCENARIOS = {"gossip": "scenarios/gallery/pull.yaml", "coded": "docs/templates/starters/coded.yaml",
                   "gossipsub": "scenarios/gossipsub/tendermint.yaml"}


def copy(program, project, name, original):
    """The original's name of each copied component; empty if the copy is refused."""
    done = subprocess.run([program, "new", "variant", name, "--of", original], cwd=project, text=True, capture_output=True)
    assert done.returncode == (0 if (project / "variants" / name).exists() else REFUSED), done.stderr
    return dict(re.findall(r"`(\w+)`, a copy of `(\w+)`", done.stdout))


def renamed(text, names):
    return re.sub(r"\w+", lambda word: names.get(word[0], word[0]), text)


def judgement(project, scenario):
    (project / "s.yaml").write_text(scenario)
    done = subprocess.run(["build/study_conclave", "run", "s.yaml", "--json", "--no-trace", "--out=out"], cwd=project, text=True,
                          capture_output=True)
    if done.returncode != 0:
        return done.stderr + done.stdout
    report = json.loads(done.stdout)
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
        done = subprocess.run(["build/study_conclave", "test", file.name, "--jobs", os.environ.get("JOBS", "1")], cwd=project,
                              text=True, capture_output=True)
        if done.returncode != 0:
            yield f"{original}:\n{done.stdout}{done.stderr}"


def differences(project, name, original, names):
    yield from search_differences(project, name, original, names)
    scenarios = [file.read_text() for file in sorted((project / "scenarios" / name).glob("*.yaml"))]
    if original.name in OTHER_SCENARIOS:
        scenarios.append(renamed((SOURCE / OTHER_SCENARIOS[original.name]).read_text(), {old: new for new, old in names.items()}))
    for scenario in scenarios:
        assert scenario != renamed(scenario, names), original
        expected, found = judgement(project, renamed(scenario, names)), judgement(project, scenario)
        if found != expected or isinstance(found, str):
            yield f"{original}:\n{scenario}expected {expected}\nfound {found}"


def main(folder, prefix, paths):
    program, project = prefix / "bin/conclave", folder / "study"
    subprocess.run([program, "new", "protocol", "study"], cwd=folder, check=True, stdout=subprocess.DEVNULL)
    originals = paths or sorted(path for path in PROTOCOLS.rglob("*") if path.is_dir() or path.suffix == ".cpp")
    copies = [(f"v{number}", original, names) for number, original in enumerate(originals)
              if (names := copy(program, project, f"v{number}", original))]
    assert copies, "every copy was refused"
    with open(project / "CMakeLists.txt", "a") as cmake:
        cmake.write(QUICK_BUILD)
    subprocess.run(["cmake", "-B", "build", "-G", "Ninja", f"-DCMAKE_PREFIX_PATH={prefix}"], cwd=project, check=True)
    subprocess.run(["ninja", "-C", "build", "-k0", "-j", os.environ.get("JOBS", "1"), "study_conclave"], cwd=project, check=True)
    found = [difference for each in copies for difference in differences(project, *each)]
    print(*found, f"{len(copies)} copies were built, and {len(found)} scenarios were judged differently", sep="\n\n")
    return bool(found)


if __name__ == "__main__":
    with tempfile.TemporaryDirectory() as scratch:
        sys.exit(main(pathlib.Path(scratch), pathlib.Path(sys.argv[1]).resolve(), [PROTOCOLS / path for path in sys.argv[2:]]))
