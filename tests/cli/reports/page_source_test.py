"""The report page in the binary is the one that src/tools/report/web builds. Needs Node and `make page-tools`."""

import shutil
import subprocess
import sys

from support import PROJECT

SKIPPED = 77  # tests/cli/CMakeLists.txt
SOURCE = PROJECT / "src/tools/report/web"

if not shutil.which("node") or not (SOURCE / "node_modules").is_dir():
    print("skipped: run `make page-tools` first")
    sys.exit(SKIPPED)
sys.exit(subprocess.run(["node", "build.mjs", "--check"], cwd=SOURCE).returncode)
