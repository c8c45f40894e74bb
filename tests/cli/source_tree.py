"""The C++ files of `src/`, for the tests that read them."""

import re

from support import PROJECT

SOURCES = PROJECT / "src"
PUBLIC_HEADERS = SOURCES / "include/conclave"
# The folders above a module, such as `simulator/` above `engine`.
PARENT = re.compile(r"^(include/conclave/|(faults|observers|simulator|tools)/|core/(?=host/)|protocols/(?=programs/))")


def module_path(file):
    """The path from the file's module on, such as `engine/run.cpp`. A public header is in the module of its sources."""
    return re.sub("^observe/", "ledgers/", PARENT.sub("", file.relative_to(SOURCES).as_posix()))


def files_in(*folders):
    """The sources and headers below these module paths. A folder without files is an error, so that no test scans nothing."""
    paths = {module_path(file): file for file in SOURCES.rglob("*.[ch]pp")}
    files = []
    for folder in folders:
        found = [file for path, file in sorted(paths.items()) if path.startswith(f"{folder}/")]
        assert found, f"src/ has no files in `{folder}`"
        files += found
    return files
