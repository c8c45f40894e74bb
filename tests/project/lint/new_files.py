"""Prints the files that were added since a commit and match the patterns.

    new_files.py [--changed-since LATER_COMMIT] COMMIT PATTERN...

A file that was moved or copied is not new. Moves are followed commit by commit, because a moved file may have changed too much
since COMMIT for git to recognise it.
"""

import argparse
import subprocess


def git(*arguments: str) -> list[str]:
    return subprocess.run(["git", *arguments], check=True, capture_output=True, text=True).stdout.splitlines()


def new_files(commit: str, patterns: list[str]) -> list[str]:
    old = set(git("ls-tree", "-r", "--name-only", commit))
    moves = git("log", "--reverse", "--first-parent", "--format=", "--name-status", "-M", "-l0", "--diff-filter=R",
                f"{commit}..HEAD")
    for _, source, target in (line.split("\t") for line in moves if line):
        if source in old:
            old.add(target)
    added = git("diff", "--name-only", "--find-copies-harder", "-C50%", "--diff-filter=A", commit, "--", *patterns)
    return [name for name in added if name not in old]


if __name__ == "__main__":
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--changed-since", help="leave out the files that are the same as in this commit")
    parser.add_argument("commit")
    parser.add_argument("patterns", nargs="*")
    arguments = parser.parse_args()
    changed = set(git("diff", "--name-only", arguments.changed_since or arguments.commit))
    print(*(name for name in new_files(arguments.commit, arguments.patterns) if name in changed), sep="\n")
