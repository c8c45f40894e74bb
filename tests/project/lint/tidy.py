"""Runs clang-tidy on C++ files. Many files form one unit, because nearly all of the work is in their headers.

    tidy.py BUILD JOBS FILE...

BUILD has the compile_commands.json of files that are compiled one by one. Findings count in all headers of src/, and in
the headers of tests/ that are among the files. A header that none of the given sources includes is checked like a source.
"""

import concurrent.futures
import functools
import json
import os
import pathlib
import re
import shlex
import subprocess
import sys

HERE = pathlib.Path(__file__).resolve().parent
TESTS = HERE.parents[1]
# What a translation unit of several files needs: each registers its components by a variable of this name.
INCLUDE = '#define registered registered_{number}\n#include "{file}"  // NOLINT(bugprone-suspicious-include)\n#undef registered\n'
# Its flags serve for the files that this build does not compile, such as the fuzzers.
ANY_TEST = TESTS / "unit/lab/notebook.cpp"
PLUGINS = [HERE / "tidy_scope.cpp", HERE / "tidy_statements.cpp"]
FILES_MAX = 120
PLANTED = """#include <string>
namespace planted {
bool is_empty(const std::string& text) { return text.size() == 0; }
void first();
void second();
void joined() { first(), second(); }
void chosen(bool is_first) { is_first ? first() : second(); }
void counted(int& count) { return void(count++); }
void assigned(bool is_first, int& one, int& other) { (is_first ? one : other) = 1; }
}
"""
PLANTED_FINDINGS = {"readability-container-size-empty": 1, "conclave-plain-statements": 4}
INCLUDED = re.compile(r'^#include "(.*)"', re.MULTILINE)
HUGE_PAGES = {"GLIBC_TUNABLES": "glibc.malloc.hugetlb=1:glibc.malloc.top_pad=67108864"}
DEFINITION = re.compile(r"^(?:(?:struct|class|enum class|enum|using) |(?!namespace|template)\w[^(={\n]*[ &*])"
                        r"(\w+)(?=[ ({\[])(?! *::)", re.MULTILINE)
ALIAS = re.compile(r"^using (\w+) = (.*);", re.MULTILINE)
COMPILER_ERROR = re.compile(r"^(\S+?):\d+:\d+: error: .*\[clang-diagnostic-error\]$", re.MULTILINE)


@functools.cache
def defined_in(file):
    """The names that a file appears to define, each with a value that is equal for definitions that do not clash."""
    text = file.read_text()
    names = set(DEFINITION.findall(text)) - {"registered", "namespace", "final"}
    overloaded = {name for name in names if file.suffix == ".hpp" and name.islower()}
    return dict.fromkeys(names, file) | dict.fromkeys(overloaded, "function") | dict(ALIAS.findall(text))


def units_of(files):
    """Groups files so that no name appears to have two meanings in a group. A clash costs further runs."""
    units = []
    for file in files:
        names = {name: value for each in [file, *sorted(included_by([file]))] for name, value in defined_in(each).items()}
        for members, known in units:
            if len(members) < FILES_MAX and all(known.get(name, value) == value for name, value in names.items()):
                members.append(file)
                known.update(names)
                break
        else:
            units.append(([file], names))
    return [members for members, _ in units]


@functools.cache
def includes_of(file):
    folders = (file.parent, TESTS.parent / "src/include/conclave", TESTS.parent / "src", TESTS)
    paths = (folder / name for name in INCLUDED.findall(file.read_text()) for folder in folders)
    return {path for path in paths if path.is_file()}


def included_by(sources):
    """The project's headers that the sources include, directly or not."""
    found, pending = set(), list(sources)
    while pending:
        new = includes_of(pending.pop()) - found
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
        self.llvm_headers = "-isystem" + subprocess.check_output(["llvm-config", "--includedir"], text=True).strip()

        self.plugin = self.folder / "tidy_plugins.so"
        subprocess.run(["clang++", "-std=c++17", "-shared", "-fPIC", self.llvm_headers, *PLUGINS, "-o", self.plugin], check=True)

        # The rule on plain statements applies to the given files of src/.
        self.planted = self.folder / "src/planted.cpp"
        self.checked_files = self.folder / "checked_files.txt"
        checked = [self.planted, *(file for file in files if TESTS not in file.parents)]
        self.checked_files.write_text("".join(f"{file}\n" for file in checked))

    def finds_planted_faults(self):
        """Guards against a plugin that hides the project's code too, or whose check finds nothing."""
        self.planted.parent.mkdir(exist_ok=True)
        self.planted.write_text(PLANTED)
        found = self.findings([self.planted])
        return all(found.count(f"[{check}") == count for check, count in PLANTED_FINDINGS.items())

    def flags(self, files):
        """The include folders and definitions of all the files."""
        commands = (self.commands.get(file, self.commands[ANY_TEST]).replace("-isystem ", "-isystem") for file in files)
        words = [word for command in commands for word in shlex.split(command) if word.startswith(("-I", "-isystem", "-D"))]
        return ["-std=c++20", "-ferror-limit=0", "-Wreserved-identifier", self.llvm_headers, *dict.fromkeys(words)]

    def run(self, files):
        unit = self.folder / str(files[0].relative_to(TESTS.parent)).replace("/", "_").replace(".hpp", "_hpp.cpp")
        unit.write_text("".join(INCLUDE.format(number=number, file=file) for number, file in enumerate(files)))
        config = TESTS / ".clang-tidy" if TESTS in files[0].parents else TESTS.parent / ".clang-tidy"
        environment = os.environ | HUGE_PAGES | {"CONCLAVE_CHECKED_FILES": str(self.checked_files)}
        return subprocess.run(["clang-tidy", "--quiet", f"--header-filter={self.header_filter}", f"--config-file={config}", unit,
                               f"--load={self.plugin}", "--", *self.flags(files)],
                              capture_output=True, text=True, env=environment)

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
    # LLVM's headers must come before any using-directive.
    tests = sorted((file for file in sources if TESTS in file.parents), key=lambda file: file not in PLUGINS)
    units = units_of(file for file in sources if file not in tests) + units_of(tests)
    tidy = Tidy(build, files)
    if not tidy.finds_planted_faults():
        return "clang-tidy misses a planted fault"
    with concurrent.futures.ThreadPoolExecutor(jobs) as pool:
        found = "".join(pool.map(tidy.findings, sorted(units, key=len, reverse=True)))
    print(found, end="")
    return bool(found)


if __name__ == "__main__":
    sys.exit(main(pathlib.Path(sys.argv[1]).resolve(), int(sys.argv[2]), sys.argv[3:]))
