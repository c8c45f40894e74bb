"""Finds and starts the `conclave` binary. Each command is a child process, which embeds the caller's own Python."""

import os
import pathlib
import shutil
import signal
import subprocess
import sys
from typing import Sequence

from ._native import IN_SIMULATOR

_EXIT_CHECK_FAILED, _EXIT_USAGE = 1, 2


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
    folders = pathlib.Path(__file__).resolve().parents
    beside = [folders[3] / "build", folders[4] / "bin"] if len(folders) > 4 else []  # a checkout; PREFIX/lib/python3/*-packages
    if found := shutil.which("conclave", path=os.pathsep.join([*map(str, beside), os.environ.get("PATH", "")])):
        return os.path.abspath(found)
    raise ConclaveError("the `conclave` binary was not found. This package does not contain it: install the Debian package, or run "
                        "`make install` in a checkout of Conclave. If it is not on the PATH, set CONCLAVE to its path.")


def call(arguments: Sequence[str], standard_input: str = "") -> "subprocess.CompletedProcess[str]":
    """A failed check is a result and not an error. Warnings, and what components print, go to sys.stderr."""
    if IN_SIMULATOR:
        raise ConclaveError("a file under `python:` cannot start a simulation: put the call under `if __name__ == '__main__':`")
    command = [find_program(), *arguments]
    environment = {"CONCLAVE_PYTHON": sys.executable, **os.environ}
    with subprocess.Popen(command, stdin=subprocess.PIPE, stdout=subprocess.PIPE, stderr=subprocess.PIPE, env=environment,
                          encoding="utf-8", errors="replace") as process:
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
