#!/usr/bin/python3
"""Prints the table of the kinds of faults in docs/reference/search-rules.md, from the comments of the enumeration SearchedFault."""

import pathlib
import re
import sys

HEADER = pathlib.Path(__file__).resolve().parents[3] / "src/tools/explorer/fault_kind.hpp"


def main() -> str | None:
    enumerators = HEADER.read_text(encoding="utf-8").split("enum class SearchedFault")[1].split("};")[0]
    print("| kind | fault | needs |\n|---|---|---|")
    for comment, name in re.findall(r"((?:^ +///.*\n)*) +(\w+),", enumerators, re.MULTILINE):
        if not comment:
            return f"{HEADER.name}: `{name}` has no comment"
        fault, _, needs = " ".join(comment.replace("///", "").split()).partition(" Needs ")
        print(f"| `{name}` | {fault} | {needs.removesuffix('.')} |")
    return None


if __name__ == "__main__":
    sys.exit(main())
