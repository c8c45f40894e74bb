"""Finds and starts the `conclave` binary. Each command is a child process, which embeds the caller's own Python."""

import os
import pathlib
import shutil
import signal
import subprocess
import sys
from typing import Mapping, NoReturn, Sequence

from ._native import IN_SIMULATOR

_EXIT_CHECK_FAILED, _EXIT_USAGE = 1, 2
_BUNDLED = pathlib.Path(__file__).resolve().parent / "_prefix/bin/conclave"  # only the wheel has it


class ConclaveError(Exception):
    """The binary is missing, or has ended without a result."""


class ScenarioError(ConclaveError):
    """A scenario, a sweep or an argument is invalid. The message gives the position."""


def find_program() -> str:
    """The binary that `CONCLAVE` names, else the one that belongs to this package, else the one on the PATH."""
    if named := os.environ.get("CONCLAVE"):
        if found := shutil.which(named):
            return os.path.abspath(found)
        raise ConclaveError(f"the environment variable CONCLAVE is `{named}`, which is not an executable file")

    if _BUNDLED.exists():
        return str(_BUNDLED)

    folders = pathlib.Path(__file__).resolve().parents
    beside = [folders[3] / "build", folders[4] / "bin"] if len(folders) > 4 else []  # a checkout; PREFIX/lib/python3/*-packages
    if found := shutil.which("conclave", path=os.pathsep.join([*map(str, beside), os.environ.get("PATH", "")])):
        return os.path.abspath(found)
    raise ConclaveError("the `conclave` binary was not found. Install the wheel or the Debian package, which contain it, or "
                        "run `make install` in a checkout of Conclave. If it is not on the PATH, set CONCLAVE to its path.")


def main() -> NoReturn:
    """The command `conclave` of the wheel. The binary replaces this process, and embeds the same interpreter."""
    for ignored_by_python in (signal.SIGPIPE, signal.SIGXFSZ):
        signal.signal(ignored_by_python, signal.SIG_DFL)
    os.execve(_BUNDLED, ["conclave", *sys.argv[1:]], _environment())


def _environment() -> dict[str, str]:
    return {**os.environ, "CONCLAVE_PYTHON": os.environ.get("CONCLAVE_PYTHON") or sys.executable}


def call(arguments: Sequence[str], standard_input: str = "",
         variables: Mapping[str, str] | None = None) -> "subprocess.CompletedProcess[str]":
    """A failed check is a result and not an error. Warnings, and what components print, go to sys.stderr."""
    if IN_SIMULATOR:
        raise ConclaveError("a file under `python:` cannot start a simulation: put the call under `if __name__ == '__main__':`")

    command = [find_program(), *arguments]
    with subprocess.Popen(command, stdin=subprocess.PIPE, stdout=subprocess.PIPE, stderr=subprocess.PIPE,
                          env={**_environment(), **(variables or {})}, encoding="utf-8", errors="replace") as process:
        try:
            output, errors = process.communicate(standard_input)
        except KeyboardInterrupt:  # a notebook interrupts only its kernel
            _interrupt(process)
            raise

    if process.returncode == _EXIT_USAGE:
        raise ScenarioError(errors.strip())
    if process.returncode not in (0, _EXIT_CHECK_FAILED):
        raise ConclaveError(f"conclave {arguments[0]} ended with exit code {process.returncode}\n{errors}".strip())

    sys.stderr.write(errors)
    return subprocess.CompletedProcess(command, process.returncode, output, errors)


def _interrupt(process: "subprocess.Popen[str]") -> None:
    process.send_signal(signal.SIGINT)
    try:
        process.wait(timeout=5)
    except subprocess.TimeoutExpired:
        process.kill()
