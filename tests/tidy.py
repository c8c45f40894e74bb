"""Runs clang-tidy on C++ files. The files of a folder form one unit, because nearly all of the work is in their headers.

    tidy.py BUILD JOBS FILE...

BUILD has the compile_commands.json of files that are compiled one by one. Findings count in all headers of src/, and in
the headers of tests/ that are among the files.
"""

import collections
import concurrent.futures
import json
import pathlib
import re
import subprocess
import sys

TESTS = pathlib.Path(__file__).resolve().parent
# What a translation unit of several files needs: each registers its components by a variable of this name.
INCLUDE = '#define registered registered_{number}\n#include "{file}"  // NOLINT(bugprone-suspicious-include)\n#undef registered\n'
# Its command serves for the files that this build does not compile, such as the fuzzers.
ANY_TEST = TESTS / "lab/notebook.cpp"


class Tidy:
    def __init__(self, build, files):
        self.folder = build / "together"
        self.commands = {pathlib.Path(entry["file"]): entry for entry in json.loads((build / "compile_commands.json").read_text())}
        self.header_filter = "|".join(["src/.*", *(re.escape(str(file)) for file in files if TESTS in file.parents)])

    def run(self, files):
        known = files[0] if files[0] in self.commands else ANY_TEST
        folder = self.folder / str(files[0].relative_to(TESTS.parent)).replace("/", "_")
        folder.mkdir(parents=True, exist_ok=True)
        unit = folder / "unit.cpp"
        unit.write_text("".join(INCLUDE.format(number=number, file=file) for number, file in enumerate(files)))
        entry = self.commands[known]
        command = {**entry, "file": str(unit), "command": entry["command"].replace(str(known), str(unit))}
        (folder / "compile_commands.json").write_text(json.dumps([command]))
        config = [f"--config-file={TESTS / '.clang-tidy'}"] if TESTS in files[0].parents else []
        return subprocess.run(["clang-tidy", "--quiet", f"--header-filter={self.header_filter}", *config, "-p", folder, unit],
                              capture_output=True, text=True)

    def findings(self, files):
        """A unit that does not compile may only hold a name twice, so the files with errors get another unit."""
        result = self.run(files)
        if result.returncode == 0:
            return ""
        if len(files) == 1 or "[clang-diagnostic-error]" not in result.stdout:
            return result.stdout + result.stderr
        broken = [file for file in files if re.search(rf"{re.escape(str(file))}:.*\[clang-diagnostic-error\]", result.stdout)]
        if len(broken) in (0, len(files)):
            broken = files[len(files) // 2:]
        return self.findings([file for file in files if file not in broken]) + self.findings(broken)


def main(build, jobs, names):
    files = sorted(pathlib.Path(name).resolve() for name in names)
    folders = collections.defaultdict(list)
    for file in files:
        if file.suffix == ".cpp":
            folders[file.parent].append(file)
    with concurrent.futures.ThreadPoolExecutor(jobs) as pool:
        found = "".join(pool.map(Tidy(build, files).findings, sorted(folders.values(), key=len, reverse=True)))
    print(found, end="")
    return bool(found)


if __name__ == "__main__":
    sys.exit(main(pathlib.Path(sys.argv[1]).resolve(), int(sys.argv[2]), sys.argv[3:]))
