#!/usr/bin/python3
"""Runs doctest cases and prints their MESSAGE lines as a fenced block, for docs/validation/.

usage: test_messages.py TEST_BINARY FILTER
"""

import re
import subprocess
import sys


def main(binary: str, cases: str) -> None:
    output = subprocess.run([binary, f"--test-case={cases}"], stdout=subprocess.PIPE, encoding="utf-8", check=True).stdout
    messages = dict.fromkeys(re.findall(r"MESSAGE: (.+)", output))  # forked children print buffered lines again
    if not messages:
        sys.exit(f"no test case that matches `{cases}` printed a message")
    print("```text", *messages, "```", sep="\n")


if __name__ == "__main__":
    if len(sys.argv) != 3:
        sys.exit(__doc__)
    main(*sys.argv[1:])
