"""`expected.txt` names the release of each record, and a difference from the record of another release says so."""

import unittest

from support import CHECK_FAILED, OK, SMALL, CliTest

SLOWER = SMALL.replace("500us", "510us")
STALLED = SMALL + 'faults: [{ behaviour: crash, agents: "replica[2..3]", at: 150ms }]\n'


class RecordReleases(CliTest):
    def setUp(self):
        super().setUp()
        self.version = self.conclave("--version").stdout.split()[1]
        self.write("t.yaml")
        self.said(OK, SMALL, "--update", "t.yaml")
        self.original = self.recorded()

    def said(self, code, scenario, *options):
        self.write("s.yaml", scenario)
        return self.expect(code, self.conclave("test", "s.yaml", *options)).stdout

    def recorded(self):
        return (self.folder / "expected.txt").read_text()

    def relabel(self, version):
        self.write("expected.txt", self.original.replace(f"recorded by {self.version}\n", f"recorded by {version}\n"))

    def test_a_mismatch_names_only_another_release(self):
        self.assertNotIn("release", self.said(CHECK_FAILED, SLOWER))
        for version, words in (("0.9.0", "an earlier release (0.9.0)"), ("100.0.0", "a later release (100.0.0)")):
            self.relabel(version)
            self.assertIn(f"{words} recorded it, and {self.version} may run it differently", self.said(CHECK_FAILED, SLOWER))

    def test_a_record_without_a_release_is_of_an_earlier_one(self):
        self.write("expected.txt", self.original.replace(f"# s.yaml recorded by {self.version}\n", ""))
        self.assertIn("an earlier release recorded it", self.said(CHECK_FAILED, SLOWER))

    def test_an_equal_run_passes_in_silence_and_changes_no_record(self):
        self.relabel("0.9.0")
        before = self.recorded()
        self.assertNotIn("release", self.said(OK, SMALL))
        self.assertEqual(before, self.recorded())

    def test_a_tolerated_change_names_the_release(self):
        self.relabel("0.9.0")
        self.assertIn("an earlier release (0.9.0)", self.said(OK, SLOWER, "--tolerance", "10%"))

    def test_an_update_marks_only_what_it_records(self):
        self.relabel("0.9.0")
        before = self.recorded()
        self.assertRegex(self.said(CHECK_FAILED, STALLED, "--update"), r"(?s)not recorded: .*an earlier release \(0.9.0\)")
        self.assertEqual(before, self.recorded())

        self.said(OK, SMALL, "--update")
        self.assertEqual(before.replace("s.yaml recorded by 0.9.0", f"s.yaml recorded by {self.version}"), self.recorded())
        self.assertIn("# t.yaml recorded by 0.9.0\n", self.recorded())


if __name__ == "__main__":
    unittest.main()
