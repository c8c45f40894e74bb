"""Runs clang-tidy on C++ files. Many files form one unit, because nearly all of the work is in their headers.

    tidy.py BUILD JOBS FILE...

BUILD has the compile_commands.json of files that are compiled one by one. Findings count in all headers of src/, and in
the headers of tests/ that are among the files. A header that none of the given sources includes is checked like a source.
"""

import concurrent.futures
import json
import os
import pathlib
import re
import shlex
import subprocess
import sys

TESTS = pathlib.Path(__file__).resolve().parent
# What a translation unit of several files needs: each registers its components by a variable of this name.
INCLUDE = '#define registered registered_{number}\n#include "{file}"  // NOLINT(bugprone-suspicious-include)\n#undef registered\n'
# Its flags serve for the files that this build does not compile, such as the fuzzers.
ANY_TEST = TESTS / "lab/notebook.cpp"
FILES_MAX = 40
INCLUDED = re.compile(r'^#include "(.*)"', re.MULTILINE)
HUGE_PAGES = {"GLIBC_TUNABLES": "glibc.malloc.hugetlb=1:glibc.malloc.top_pad=67108864"}
DEFINITION = re.compile(r"^(?:(?:struct|class|enum class|enum|using) |(?!namespace|template)\w[^(={\n]*[ &*])"
                        r"(\w+)(?=[ ({\[])(?! *::)", re.MULTILINE)
COMPILER_ERROR = re.compile(r"^(\S+?):\d+:\d+: error: .*\[clang-diagnostic-error\]$", re.MULTILINE)


def units_of(files):
    """Groups files so that no two of a group appear to define the same name."""
    units = []
    for file in files:
        names = set(DEFINITION.findall(file.read_text())) - {"registered", "namespace", "final"}
        unit = next((unit for unit in units if len(unit[0]) < FILES_MAX and not unit[1] & names), None)
        if unit is None:
            units.append(unit := ([], set()))
        unit[0].append(file)
        unit[1].update(names)
    return [unit[0] for unit in units]


def included_by(sources):
    """The project's headers that the sources include, directly or not."""
    found, pending = set(), list(sources)
    while pending:
        file = pending.pop()
        folders = (file.parent, TESTS.parent / "src", TESTS)
        paths = (folder / name for name in INCLUDED.findall(file.read_text()) for folder in folders)
        new = {path for path in paths if path.is_file()} - found
        found |= new
        pending += new
    return found


class Tidy:
    def __init__(self, build, files):
        self.folder = build / "together"
        self.folder.mkdir(exist_ok=True)
        self.commands = {pathlib.Path(entry["file"]): entry["command"]
                         for entry in json.loads((build / "compile_commands.json").read_text())}
        self.header_filter = "|".join(["src/.*", *(re.escape(str(file)) for file in files if TESTS in file.parents)])

    def flags(self, files):
        """The include folders and definitions of all the files."""
        commands = (self.commands.get(file, self.commands[ANY_TEST]).replace("-isystem ", "-isystem") for file in files)
        words = [word for command in commands for word in shlex.split(command) if word.startswith(("-I", "-isystem", "-D"))]
        return ["-std=c++20", "-ferror-limit=0", "-Wreserved-identifier", *dict.fromkeys(words)]

    def run(self, files):
        unit = self.folder / str(files[0].relative_to(TESTS.parent)).replace("/", "_").replace(".hpp", "_hpp.cpp")
        unit.write_text("".join(INCLUDE.format(number=number, file=file) for number, file in enumerate(files)))
        config = TESTS / ".clang-tidy" if TESTS in files[0].parents else TESTS.parent / ".clang-tidy"
        return subprocess.run(["clang-tidy", "--quiet", f"--header-filter={self.header_filter}", f"--config-file={config}", unit,
                               "--", *self.flags(files)], capture_output=True, text=True, env=os.environ | HUGE_PAGES)

    def findings(self, files):
        """Compiler errors may only mean that two files clash, so the files with errors get units of their own."""
        result = self.run(files)
        if result.returncode == 0:
            return ""
        errors = [pathlib.Path(name) for name in COMPILER_ERROR.findall(result.stdout)]
        if len(files) == 1 or not errors:
            return result.stdout + result.stderr
        broken = [file for file in files if file in errors]
        if not set(errors) < set(files):
            broken = files[len(files) // 2:]
        elif len(errors) == result.stdout.count(": error: "):
            return self.findings(broken)  # the checks have passed the other files
        return self.findings([file for file in files if file not in broken]) + self.findings(broken)


def main(build, jobs, names):
    files = sorted(pathlib.Path(name).resolve() for name in names)
    sources = [file for file in files if file.suffix == ".cpp"]
    included = included_by(sources)
    sources += [file for file in files if file.suffix == ".hpp" and file not in included]
    tests = [file for file in sources if TESTS in file.parents]
    units = units_of(file for file in sources if file not in tests) + units_of(tests)
    with concurrent.futures.ThreadPoolExecutor(jobs) as pool:
        found = "".join(pool.map(Tidy(build, files).findings, sorted(units, key=len, reverse=True)))
    print(found, end="")
    return bool(found)


if __name__ == "__main__":
    sys.exit(main(pathlib.Path(sys.argv[1]).resolve(), int(sys.argv[2]), sys.argv[3:]))
