"""The program that a generator runs, and optionally a second one that must give the same results."""

import argparse
import dataclasses
import json
import os
import pathlib
import subprocess
from typing import Any, Iterator, Optional, Sequence

# These keys of `conclave run --json` describe the program or the machine, and not the simulation.
INCOMPARABLE_KEYS = ("version", "wall_time_s")
# A drawn fault need not meet anything.
IDLE_FAULTS = ("fault_after_work", "idle_behaviour", "idle_link_fault")
# The exit code that stands for different results. The generators accept only 0 and 1, which are the verdicts of a run.
DIFFERENT = 70


def differences(found: Any, expected: Any, path: str = "") -> Iterator[str]:
    """Describes each value in which two JSON documents differ."""
    if isinstance(found, dict) and isinstance(expected, dict):
        for key in {**found, **expected}:
            yield from differences(found.get(key, "absent"), expected.get(key, "absent"), f"{path}.{key}" if path else key)
    elif isinstance(found, list) and isinstance(expected, list) and len(found) == len(expected):
        for index, pair in enumerate(zip(found, expected)):
            yield from differences(*pair, f"{path}[{index}]")
    elif found != expected:
        yield f"`{path}` is {json.dumps(found)} instead of {json.dumps(expected)}"


def comparable(done: subprocess.CompletedProcess[str]) -> dict[str, Any]:
    report = json.loads(done.stdout) if done.returncode in (0, 1) else {}
    for file in report.get("inputs", []):
        file["original"] = os.path.basename(file["original"])  # Each program has the shipped platforms in a folder of its own.
    return {"exit code": done.returncode, **{key: value for key, value in report.items() if key not in INCOMPARABLE_KEYS}}


@dataclasses.dataclass(frozen=True)
class Program:
    path: pathlib.Path
    against: Optional[pathlib.Path] = None
    # The warnings that fail no run. Most laws overload or halt a system, and judge themselves how much of its load is done.
    accepted: tuple[str, ...] = (*IDLE_FAULTS, "incomplete_work")

    def run(self, arguments: Sequence[Any], launcher: Sequence[str] = (), **options: Any) -> subprocess.CompletedProcess[str]:
        """Calls `conclave run ARGUMENTS --json`. A result that differs from the other program's counts as a failed call.

        The other program runs first, so the run folder is left as this one writes it. `options` go to subprocess.run()."""
        expectation = f"--set=expect.warnings=[{', '.join(f'optional {kind}' for kind in self.accepted)}]"
        *other, done = (subprocess.run([*launcher, path, "run", expectation, *arguments, "--json"], capture_output=True,
                                       text=True, **options)
                        for path in (self.against, self.path) if path)
        if other and done.returncode in (0, 1):
            for difference in differences(comparable(done), comparable(other[0])):
                return subprocess.CompletedProcess(done.args, DIFFERENT, "", f"differs from {self.against}: {difference}")
        return done


def executable(text: str) -> pathlib.Path:
    if not (os.path.isfile(text) and os.access(text, os.X_OK)):
        raise argparse.ArgumentTypeError(f"`{text}` is not an executable file")
    return pathlib.Path(text).resolve()


def parse_with_program(parser: argparse.ArgumentParser) -> argparse.Namespace:
    """Adds the arguments that name the programs, and parses the command line. The result's `program` is a Program."""
    parser.add_argument("program", type=executable, help="the conclave binary")
    parser.add_argument("--against", type=executable, metavar="PROGRAM",
                        help="run each scenario with this binary too, and require equal results")
    arguments = parser.parse_args()
    arguments.program = Program(arguments.program, arguments.against)
    return arguments
