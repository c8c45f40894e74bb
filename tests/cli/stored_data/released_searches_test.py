"""The searches that earlier releases saved resume. They are in `released_COMMIT/` and are never regenerated:

    conclave explore tiny.yaml --requests 1 --schedules 1000 --state search.state
    conclave explore one_check.yaml --byzantine 2 --schedules 1000 --state one_check.state       (only 0.14.0)
"""

import json
import pathlib
import shutil
import unittest

from support import CHECK_FAILED, OK, USAGE, CliTest

RELEASES = pathlib.Path(__file__).parent


class ReleasedSearches(CliTest):
    def releases(self):
        """Yields a copy of each folder that has a state."""
        states = sorted(RELEASES.glob("released_*/search.state"))
        self.assertGreaterEqual(len(states), 15)
        return (shutil.copytree(state.parent, self.folder / state.parent.name) for state in states)

    def search(self, code, folder, *options):
        result = self.conclave("explore", "tiny.yaml", "--requests=1", "--state=search.state", *options, cwd=folder)
        return self.expect(code, result)

    def test_the_corpus_is_run_again_and_the_old_schedules_are_not_counted(self):
        for folder in self.releases():
            with self.subTest(folder.name):
                original = (folder / "search.state").read_text()
                saved = json.loads(original)
                version, corpus = saved["search"].split()[0], len(saved["entries"])

                result = self.search(OK, folder, "--json", f"--schedules={corpus}")
                report = json.loads(result.stdout)
                self.assertEqual((corpus, 0, 0), (report["schedules"], report["single"], report["earlier_corpus_left"]))
                self.assertEqual({version: saved["schedules"]}, report["earlier_schedules"])
                self.assertGreater(report["kinds"], corpus / 2)
                self.assertIn(f"version {version}", result.stderr)

                more = self.search(OK, folder, "--schedules=20").stdout
                self.assertRegex(more, rf"^{corpus + 20} schedules .*\n{saved['schedules']} earlier schedules of {version} are not")
                self.assertEqual([original], [path.read_text() for path in folder.glob("search.state.before-*")])

    def test_a_state_of_another_seed_is_rejected(self):
        for folder in self.releases():
            with self.subTest(folder.name):
                self.assertIn("another search", self.search(USAGE, folder, "--seed=2").stderr)

    def test_old_schedules_do_not_pass_a_check_that_they_never_had(self):
        """In 0.14.0, the one listed check switched the promised ones off, of which two Byzantine replicas can violate several."""
        shutil.copytree(RELEASES / "released_dea95180", self.folder, dirs_exist_ok=True)
        schedules = json.loads((self.folder / "one_check.state").read_text())["schedules"]
        result = self.conclave("explore", "one_check.yaml", "--byzantine=2", f"--schedules={schedules}", "--state=one_check.state")
        self.assertRegex(self.expect(CHECK_FAILED, result).stderr, "`(agreement|progress)` is violated")
        self.assertIn(f"{schedules} earlier schedules of 0.14.0 are not counted", result.stdout)


if __name__ == "__main__":
    unittest.main()
