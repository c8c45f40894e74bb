#!/usr/bin/env python3
"""Prints the JSON file of closed_forms.py as a Markdown table, for docs/validation/delivery.md.

usage: table_closed_forms.py CLOSED_FORMS.json
"""

import json
import pathlib
import sys


def main(file: str) -> None:
    print("| quantity | formula | predicted | simulated | confidence interval |\n|---|---|---:|---:|---|")
    for row in json.loads(pathlib.Path(file).read_text(encoding="utf-8"))["rows"]:
        low, high = row["interval"]
        print(f"| {row['form']} | `{row['formula']}` | {row['predicted']:.5g} | {row['simulated']:.5g} | {low:.5g} to {high:.5g} |")


if __name__ == "__main__":
    if len(sys.argv) != 2:
        sys.exit(__doc__)
    main(sys.argv[1])
