#!/usr/bin/python3
"""declarations.py FILE NAME...: prints these types of a file below src/ with their comments, as a block of a page."""

import pathlib
import re
import sys

SOURCES = pathlib.Path(__file__).resolve().parents[3] / "src"
DECLARATIONS = {
    # A struct or an enumeration with the comment above it.
    ".hpp": ("cpp", r"^(?:///[^\n]*\n)*(?:struct|enum class) {name} .*?^}};\n"),
    # The fields of a class, up to its first method.
    ".py": ("python", r"^class {name}\(.*?\n(?=\n    def )"),
}


def main(file: str, *names: str) -> str | None:
    source = SOURCES / file
    text = source.read_text(encoding="utf-8")
    language, pattern = DECLARATIONS[source.suffix]

    found = []
    for name in names:
        match = re.search(pattern.format(name=name), text, re.MULTILINE | re.DOTALL)
        if match is None:
            return f"{file} does not declare {name}"
        found.append(match[0])

    print(f"```{language}\n" + "\n".join(found) + "```")
    return None


if __name__ == "__main__":
    sys.exit(main(*sys.argv[1:]) if len(sys.argv) > 2 else __doc__)
