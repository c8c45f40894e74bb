#!/usr/bin/python3
"""Prints the manual's speed figures from tests/bench/record.json, and puts new measurements into that record.

    tests/docs/speed.py print peers              one block of a page
    tests/docs/speed.py record build             take the rows that are in build/bench.json, and rewrite the pages
"""

import argparse
import json
import pathlib
import sys

import pages
from speed_record import RECORD, RecordError, Rows, save, take_benchmark
from speed_tables import BLOCKS

PAGES = ("README.md", "docs/performance.md", "docs/reference/benchmarks.md")


def record(rows: Rows, build: pathlib.Path) -> None:
    program = build / "conclave"
    measured = json.loads((build / "bench.json").read_text(encoding="utf-8")).get("rows")
    if not measured:
        raise RecordError(f"{build / 'bench.json'} has no rows; run `make bench` without --beside")
    take_benchmark(rows, measured)
    save(rows)
    for row in measured:
        print(f"recorded: {row['work']}")
    for page in (pages.PROJECT / name for name in PAGES):
        page.write_text(pages.current_text(page, program), encoding="utf-8")


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    actions = parser.add_subparsers(dest="action", required=True)
    actions.add_parser("print").add_argument("block", choices=BLOCKS)
    recording = actions.add_parser("record")
    recording.add_argument("build", type=pathlib.Path, help="the folder with `conclave` and bench.json")
    arguments = parser.parse_args()
    rows = json.loads(RECORD.read_text(encoding="utf-8"))
    try:
        if arguments.action == "print":
            print(BLOCKS[arguments.block](rows))
        else:
            record(rows, arguments.build.resolve())
    except (RecordError, pages.PageError, OSError) as error:
        sys.exit(str(error))


if __name__ == "__main__":
    main()
