"""The parts of the complete mode run every test of the build folder BUILD. The real Makefile and ctest select the tests."""

import os
import re
import shutil
import subprocess
import unittest

from support import PROJECT, CliTest


class Parts(CliTest):
    def listed(self, *command):
        environment = {"PATH": f"{self.folder}/bin:{os.environ['PATH']}"}
        printed = self.expect(0, subprocess.run(command, cwd=self.folder, env=environment, capture_output=True, text=True)).stdout
        return set(re.findall(r"^ +Test +#\d+: (.*)$", printed, re.MULTILINE))

    def test_together_they_contain_every_name(self):
        for name in (".ci/run", "Makefile"):
            self.write(name, (PROJECT / name).read_text()).chmod(0o755)
        self.write("build/CTestTestfile.cmake", f'subdirs("{os.environ["BUILD"]}")\n')
        # Only the targets that call ctest run, without their prerequisites, and ctest only lists its selection.
        make = f'case $1 in test*) exec {shutil.which("make")} -o build -o base-packages -o test-packages "$@";; esac'
        for name, script in {"make": make, "ctest": f'exec {shutil.which("ctest")} -N "$@"', "unshare": ""}.items():
            self.write(f"bin/{name}", f"#!/bin/sh\n{script}\n").chmod(0o755)
        everything = self.listed("ctest", "--test-dir", "build")
        self.assertLessEqual({"cli: run", "cli: slurm", "bugs: explore", "scenarios: large", "routing: mutants"}, everything)
        self.assertEqual(everything, self.listed(".ci/run", "--complete"))
        self.assertLessEqual({"cli: run", "cli: slurm", "cli: report", "routing: mutants"}, self.listed(".ci/run"))


if __name__ == "__main__":
    unittest.main()
