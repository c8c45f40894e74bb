#!/usr/bin/env python3
"""Prints a Markdown table with one row per run of `conclave run`.

    table_runs.py replicas 'messages=metrics.messages_sent' 'kB=metrics.bytes_sent/1e3:.1f' \\
        --row 4 'scenarios/consensus/pbft_4.yaml' \\
        --row 7 'scenarios/consensus/pbft_4.yaml --set agents.replica.count=7'

A column is TITLE=PATH[/DIVISOR][:FORMAT]. PATH leads into the output of `conclave run --json`, and FORMAT is a Python format
specification. A run whose checks fail still gives its row; the path `verdict` shows that.
"""

import argparse
import json
import os
import re
import shlex
import subprocess
import sys
from typing import Any

COLUMN = re.compile(r"(?P<title>.+)=(?P<path>[\w.\[\]]+)(?:/(?P<divisor>[\d.e+-]+))?(?::(?P<format>.+))?")


def column(text: str) -> re.Match[str]:
    parsed = COLUMN.fullmatch(text)
    if not parsed:
        raise argparse.ArgumentTypeError(f"found `{text}`, expected TITLE=PATH[/DIVISOR][:FORMAT]")
    return parsed


def run(program: str, arguments: str) -> Any:
    result = subprocess.run([program, "run", *shlex.split(arguments), "--no-trace", "--json"], capture_output=True,
                            encoding="utf-8", check=False)
    if result.returncode not in (0, 1):
        sys.exit(result.stderr)
    return json.loads(result.stdout)


def cell(results: Any, wanted: re.Match[str]) -> str:
    value = results
    for key in re.findall(r"\w+", wanted["path"]):
        try:
            value = value[int(key) if isinstance(value, list) else key]
        except (LookupError, TypeError, ValueError):
            sys.exit(f"the results of {results['scenario']} have no `{key}` in `{wanted['path']}`")
    if wanted["divisor"]:
        value /= float(wanted["divisor"])
    return format(value, wanted["format"] or ("," if isinstance(value, int) else ""))


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("heading", help="title of the first column, which holds the labels")
    parser.add_argument("columns", type=column, nargs="+")
    parser.add_argument("--row", nargs=2, action="append", required=True, metavar=("LABEL", "RUN_ARGUMENTS"))
    parser.add_argument("--program", default=os.environ.get("CONCLAVE", "conclave"))
    arguments = parser.parse_args()
    print("| " + " | ".join([arguments.heading, *(each["title"] for each in arguments.columns)]) + " |")
    print("|---|" + "---:|" * len(arguments.columns))
    for label, run_arguments in arguments.row:
        results = run(arguments.program, run_arguments)
        print("| " + " | ".join([label, *(cell(results, each) for each in arguments.columns)]) + " |")


if __name__ == "__main__":
    main()
