"""What `make` and CMake do on a machine that lacks something. The package tools are stand-ins."""

import os
import shutil
import subprocess
import unittest

from support import PROJECT, CliTest


class Make(CliTest):
    def make_build(self, **scripts):
        for name, text in {"cmake": 'echo "cmake $*"', "dpkg-query": "exit 1", "id": "echo 1000", **scripts}.items():
            self.write(f"bin/{name}", f"#!/bin/sh\n{text}\n").chmod(0o755)
        for name in ("make", "env", "flock", "grep", "mkdir", "nproc"):
            (self.folder / "bin" / name).symlink_to(shutil.which(name))
        shutil.copy(PROJECT / "Makefile", self.folder)
        return self.expect(0, subprocess.run(["make", "build"], cwd=self.folder, env={"PATH": str(self.folder / "bin")},
                                             input="typed\n", capture_output=True, text=True))

    def test_without_apt_it_lists_the_packages_and_builds(self):
        self.assertRegex(self.make_build().stdout, r"(?s)libsimgrid-dev.*first build.*minutes.*cmake --build")

    def test_without_root_it_builds_although_an_optional_package_is_missing(self):
        result = self.make_build(**{"apt-get": "exit 100", "dpkg-query": '[ "$3" = ccache ] || echo "install ok installed"'})
        self.assertIn("could not install: ccache.", result.stderr)
        self.assertIn("cmake --build", result.stdout)

    def test_apt_cannot_ask_although_sudo_clears_the_environment(self):
        scripts = {"sudo": 'exec env -i PATH="$PATH" "$@"', "apt-get": 'read answer; echo "$1 $DEBIAN_FRONTEND [$answer]" >&2'}
        self.assertIn("update noninteractive []\ninstall noninteractive []", self.make_build(**scripts).stderr)


class CMake(CliTest):
    def test_one_message_names_all_that_is_missing_or_too_old(self):
        self.write("old/simgrid.pc", "Name: SimGrid\nDescription: an old version\nVersion: 3.30\n")
        command = ["cmake", "-S", str(PROJECT), "-B", "build", "-DCMAKE_DISABLE_FIND_PACKAGE_fmt=ON"]
        result = subprocess.run(command, cwd=self.folder,
                                env={**os.environ, "PKG_CONFIG_PATH": str(self.folder / "old")}, capture_output=True, text=True)
        self.assertIn("simgrid: found version 3.30, expected 3.32 or later", self.expect(1, result).stderr)
        self.assertIn("fmt: not found (on Debian: libfmt-dev)", result.stderr)


if __name__ == "__main__":
    unittest.main()
