"""The recipe for containers in docs/installing.md, carried out step by step where no containers run: each FROM is a
Debian that debootstrap makes, each RUN a command in it. Then the image tests the shipped scenarios.

container_test.py SOURCE_FOLDER FOLDER_FOR_DEBIANS. Needs root. Debians that are there already are taken as they are.
"""

import json
import pathlib
import re
import shutil
import subprocess
import sys

SOURCE, FOLDER = (pathlib.Path(each).resolve() for each in sys.argv[1:3])
HERE = pathlib.Path(__file__).resolve().parent


def debian(function, *arguments):
    """Calls a function of debian.sh."""
    subprocess.run(["bash", "-euc", f'. "$0"; {function} "$@"', HERE / "debian.sh", *arguments], check=True)


class Stage:
    """An image while it is made."""

    def __init__(self, suite, name):
        self.root = FOLDER / name
        self.workdir = "/"
        self.entrypoint = []
        debian("debian", suite, self.root)

    def place(self, path):
        return self.root / path.lstrip("/")

    def run(self, command):
        debian("inside", self.root, f"mkdir -p {self.workdir} && cd {self.workdir}\n{command}")

    def copy_source(self, target):
        shutil.rmtree(self.place(target), ignore_errors=True)
        self.place(target).mkdir(parents=True)
        files = subprocess.run(["git", "ls-files", "-z"], cwd=SOURCE, capture_output=True, check=True).stdout
        packed = subprocess.run(["tar", "--create", "--null", "--files-from=-"], cwd=SOURCE, input=files, capture_output=True,
                                check=True).stdout
        subprocess.run(["tar", "--extract"], cwd=self.place(target), input=packed, check=True)


def carry_out(recipe):
    """The last stage of the recipe, which is the image."""
    stages = {}
    for line in recipe.replace("\\\n", "").splitlines():
        if not line:
            continue
        print(f"== {line}", flush=True)
        word, rest = line.split(" ", 1)
        if word == "FROM":
            suite, name = re.fullmatch(r"debian:(\w+)(?: AS (\w+))?", rest).groups()
            stage = stages[name] = Stage(suite, name or "image")
        elif word == "RUN":
            stage.run(rest)
        elif word == "COPY" and rest.startswith(". "):
            stage.copy_source(rest.split()[1])
        elif word == "COPY":
            other, pattern, target = re.fullmatch(r"--from=(\w+) (\S+) (\S+)", rest).groups()
            for file in stages[other].root.glob(pattern.lstrip("/")):
                shutil.copy(file, stage.place(target))
        elif word == "WORKDIR":
            stage.workdir = rest
        elif word == "ENTRYPOINT":
            stage.entrypoint = json.loads(rest)
        else:
            sys.exit(f"{line}: what is this to do?")
    return stage


page = (SOURCE / "docs/installing.md").read_text(encoding="utf-8")
image = carry_out(re.search(r"```dockerfile\n(.+?)```", page, re.DOTALL)[1])
image.run(" ".join([*image.entrypoint, "test"]))
