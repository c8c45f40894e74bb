"""The scenarios of each release, unedited, get the verdict that they got in that release."""

import io
import subprocess
import sys
import tarfile
import unittest

import shipped
import yaml
from sizes import count, in_both_sizes, sample
from support import PROJECT, CliTest

RELEASES = ("fdddf99", "860f04e", "c9df2c54", "c6498d4c", "0fb810b1", "3be71d5d", "27aaab5e", "7ec179f4", "b9649a94", "eb8a0b53",
            "8fe675c0", "4d5b46ee", "d728c291", "85ef53e0")
SKIPPED = 77


def git(*arguments):
    return subprocess.run(["git", "-C", PROJECT, *arguments], capture_output=True, check=True).stdout


def content(file):
    """The scenario without its comments, its title, its edition and the expectations that `run` ignores."""
    document = yaml.load(file.read_text(), yaml.CBaseLoader)
    checks = document.get("expect", {}).get("checks")
    return repr(([entry for entry in document.items() if entry[0] not in ("title", "edition", "expect")], checks))


class ReleasedScenarios(CliTest):
    def verdicts(self, release):
        """Unpacks a release's scenarios, and yields each file with its recorded verdict."""
        root = self.folder / release
        with tarfile.open(fileobj=io.BytesIO(git("archive", release))) as archive:
            archive.extractall(root)
        for expected in sorted((root / "scenarios").rglob("expected.txt")):
            for line in expected.read_text().splitlines():
                if line and not line.startswith("#"):
                    name, verdict = line.split()[:2]
                    yield expected.parent / name, verdict

    @in_both_sizes
    def test_verdicts_are_those_of_the_release(self):
        # editions_test.py runs the files that are still shipped with the same verdict, in both editions.
        seen = {(content(file), expected.verdict) for file, expected in shipped.EXPECTED.items()}
        released = 0
        for release in sample(RELEASES, len(RELEASES)):
            for file, verdict in self.verdicts(release):
                released += 1
                if (content(file), verdict) in seen:
                    continue
                seen.add((content(file), verdict))
                with self.subTest(file=str(file.relative_to(self.folder))):
                    self.expect({"pass": 0, "fail": 1}[verdict], self.conclave("run", file, "--no-trace", "--cause-runs=0",
                                                                               "--out", "out"))
        self.assertGreater(released, count(50, 500))


if __name__ == "__main__":
    try:
        git("cat-file", "-e", f"{RELEASES[0]}^{{commit}}")
    except (OSError, subprocess.CalledProcessError):
        print("the released scenarios are read from the git history, which this copy does not have")
        sys.exit(SKIPPED)
    unittest.main()
