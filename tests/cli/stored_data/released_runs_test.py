"""Files that earlier releases wrote still open. They are in `released_COMMIT/` and are never regenerated:

    conclave run tiny.yaml --compress --out run
    conclave test --update tiny.yaml
    conclave explore tiny.yaml --requests 1 --schedules 1000 --state search.state
"""

import json
import pathlib
import shutil
import unittest

from support import CHECK_FAILED, OK, CliTest


class ReleasedRuns(CliTest):
    commit, version = "860f04e", "0.1.0"

    def setUp(self):
        super().setUp()
        shutil.copytree(pathlib.Path(__file__).parent / f"released_{self.commit}", self.folder, dirs_exist_ok=True)

    def test_a_run_folder_opens_with_its_stored_figures(self):
        self.run_json("tiny.yaml", "--set", "agents.client.workload.requests=3", "--no-trace", "--out", "other")
        (self.folder / "other/scenario.yaml").unlink()  # so that the stored results are compared
        found = json.loads(self.expect(CHECK_FAILED, self.conclave("diff", "run", "other", "--json")).stdout)
        stored = {figure["path"]: figure["a"] for figure in found["figures"]}
        self.assertEqual((self.version, 58), (found["versions"]["a"], stored["metrics.messages_sent"]))

        self.expect(OK, self.conclave("report", "run"))
        self.expect(OK, self.conclave("trace", "export", "run", "--format", "perfetto"))
        self.expect(OK, self.conclave("run", "tiny.yaml", "--out", "run"))


class RunsOfC9df2c54(ReleasedRuns):
    commit, version = "c9df2c54", "0.2.0"


class RunsOfC6498d4c(ReleasedRuns):
    commit, version = "c6498d4c", "0.3.0"


class RunsOf0fb810b1(ReleasedRuns):
    commit, version = "0fb810b1", "0.4.0"


class RunsOf3be71d5d(ReleasedRuns):
    commit, version = "3be71d5d", "0.5.0"


class RunsOf27aaab5e(ReleasedRuns):
    commit, version = "27aaab5e", "0.6.0"


class RunsOf7ec179f4(ReleasedRuns):
    commit, version = "7ec179f4", "0.7.0"

    def test_recorded_figures_are_compared(self):
        original = (self.folder / "tiny.yaml").read_text()
        for latency, code in ("510us", OK), ("700us", CHECK_FAILED):
            self.write("tiny.yaml", original.replace("500us", latency))
            self.expect(code, self.conclave("test", "tiny.yaml", "--tolerance", "10%"))


class RunsOfB9649a94(RunsOf7ec179f4):
    """Also written by `conclave test --update noisy.yaml --seeds 5`."""
    commit, version = "b9649a94", "0.8.0"

    def test_recorded_spreads_are_the_noise(self):
        original = (self.folder / "noisy.yaml").read_text()
        for edited, code in (original + "seed: 100\n", OK), (original.replace("1ms", "3ms"), CHECK_FAILED):
            self.write("noisy.yaml", edited)
            self.expect(code, self.conclave("test", "noisy.yaml", "--tolerance", "1%", "--seeds", 5))


class RunsOfEb8a0b53(RunsOfB9649a94):
    """Its record also has the value of each seed."""
    commit, version = "eb8a0b53", "0.9.0"

    def test_the_values_of_the_seeds_are_read_and_kept(self):
        def values():
            return [line for line in (self.folder / "expected.txt").read_text().splitlines() if "values of 5 seeds" in line]

        recorded, = values()
        self.expect(OK, self.conclave("test", "noisy.yaml", "--tolerance", "1%", "--seeds", 5))
        self.expect(OK, self.conclave("test", "--update", "tiny.yaml"))
        self.assertEqual([recorded], values())


class RunsOf8fe675c0(RunsOfEb8a0b53):
    commit, version = "8fe675c0", "0.10.0"


class RunsOf4d5b46ee(RunsOfEb8a0b53):
    commit, version = "4d5b46ee", "0.11.0"


class RunsOfD728c291(RunsOfEb8a0b53):
    commit, version = "d728c291", "0.12.0"


class RunsOf85ef53e0(RunsOfEb8a0b53):
    commit, version = "85ef53e0", "0.13.0"


class RunsOf99daace3(RunsOfEb8a0b53):
    """Also written by `conclave run NAME.yaml --no-trace --out NAME`, for `stalled` and `families`."""
    commit, version = "99daace3", "0.15.0"

    def test_folders_without_a_trace_open(self):
        for folder, kinds in ("stalled", 1), ("families", 4):
            self.assertEqual(kinds, self.expect(OK, self.conclave("waits", folder)).stdout.count("with a path"))
        self.expect(OK, self.conclave("report", "stalled", "-o", "stalled.html"))
        self.assertTrue((self.folder / "stalled.html").exists())


if __name__ == "__main__":
    unittest.main()
