"""Makes projects and copies as the releases of Conclave made them, from the git history.

No release is built. Only its code of `new variant` is compiled, against the installed library.
"""

import hashlib
import io
import pathlib
import re
import shutil
import subprocess
import tarfile

SOURCE = pathlib.Path(__file__).resolve().parents[2]
# The releases that have `conclave new variant`, newest first.
RELEASES = {"0.13.0": "85ef53e0", "0.12.0": "d728c291", "0.11.0": "4d5b46ee", "0.10.0": "8fe675c0", "0.9.0": "eb8a0b53",
            "0.8.0": "b9649a94"}
REFUSED = 2
# The names of these files are those of the releases. Before 0.11.0 there is no `variant_files`.
COPIER_FILES = ("variant_names.hpp", "variant_names.cpp", "variant_files.hpp", "variant_files.cpp", "new_variant.cpp")
# Stands in for the private headers that they include.
COPIER_START = """#include <fmt/format.h>
#include <filesystem>
#include <fstream>
#include <optional>
#include <sstream>
namespace conclave {
namespace {
struct ReadFile {
  std::optional<std::string> text;
};
ReadFile read_input(const std::filesystem::path& file) {
  return {(std::ostringstream() << std::ifstream(file).rdbuf()).str()};
}
struct Output : std::ofstream {
  explicit Output(const std::filesystem::path& file) : std::ofstream(file) {}
  void write(const std::string& text) { *this << text; }
};
}  // namespace
}  // namespace conclave
"""
# Takes the arguments of `conclave new variant NAME --of PATH`.
COPIER_END = """
int main(int, char** arguments) try {
  conclave::create_variant(arguments[3], arguments[5]);
} catch (const conclave::UserError& error) {
  fmt::print(stderr, "{}\\n", error.what());
  return 2;
}
"""
COPIER_PROJECT = """cmake_minimum_required(VERSION 3.22)
project(copier CXX)
find_package(Conclave REQUIRED)
add_executable(copier copier.cpp)
conclave_link_library(copier)
"""


def has_history():
    asked = ["git", "-C", SOURCE, "cat-file", "-e", f"{RELEASES['0.8.0']}^{{commit}}"]
    return shutil.which("git") is not None and subprocess.run(asked, capture_output=True).returncode == 0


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


class Release:
    """The sources of a release, and a program that makes its copies. Releases in one folder share equal programs."""

    def __init__(self, version, folder, prefix):
        self.root = folder / f"conclave-{version}"
        self.protocols = self.root / "src" / "protocols"
        archive = subprocess.check_output(["git", "-C", SOURCE, "archive", RELEASES[version], "src", "docs/templates"])
        with tarfile.open(fileobj=io.BytesIO(archive)) as files:
            files.extractall(self.root)
        code = "".join(file.read_text() for name in COPIER_FILES for file in (self.root / "src" / "cli").rglob(name))
        code = COPIER_START + re.sub(r'#pragma once|#include "(?!core/).*', "", code) + COPIER_END
        project = folder / f"copier-{hashlib.sha256(code.encode()).hexdigest()[:8]}"
        write_if_changed(project / "copier.cpp", code)
        write_if_changed(project / "CMakeLists.txt", COPIER_PROJECT)
        self.program = build(project, prefix, "copier")

    def create_project(self, project):
        """Writes the files that the build of `conclave new protocol study` reads."""
        for template in (self.root / "docs/templates" / name for name in ("common", "consensus")):
            for file in template.rglob("*"):
                if file.is_file() and ".github" not in file.parts:
                    text = file.read_text().replace("unison", "study").replace("Unison", "Study")
                    write_if_changed(project / str(file.relative_to(template)).replace("unison", "study"), text)
