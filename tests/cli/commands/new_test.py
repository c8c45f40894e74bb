"""conclave new: what it writes, and what it refuses. That the result builds is for tests/installed."""

import unittest

from support import OK, SMALL, USAGE, CliTest


class New(CliTest):
    def refused(self, *arguments):
        return self.expect(USAGE, self.conclave("new", "protocol", *arguments)).stderr

    def test_gives_everything_its_name(self):
        self.expect(OK, self.conclave("new", "protocol", "two_rounds"))
        folder = self.folder / "two_rounds"
        names = {str(path.relative_to(folder)) for path in folder.rglob("*") if path.is_file()}
        self.assertLessEqual({"CMakeLists.txt", "two_rounds.cpp", "scenarios/two_rounds.yaml"}, names)
        for name in names:
            self.assertNotIn("unison", (name + (folder / name).read_text()).lower())
        self.assertIn("class TwoRounds final : public Protocol", (folder / "two_rounds.cpp").read_text())
        self.assertIn("find_package(Conclave REQUIRED)", (folder / "CMakeLists.txt").read_text())

    def test_says_where_conclave_comes_from(self):
        url = "https://git.example.org/conclave.git"
        self.expect(OK, self.conclave("new", "protocol", "fetched", "--from", url))
        self.assertIn(f'GIT_REPOSITORY "{url}"', (self.folder / "fetched/CMakeLists.txt").read_text())
        self.assertIn(f"CONCLAVE_REPOSITORY: {url}\n", (self.folder / "fetched/.github/workflows/test.yml").read_text())
        self.assertIn("is no URL that git can clone", self.refused("other", "--from", 'x" EVIL "'))

    def test_refuses_names_that_cannot_be(self):
        for name in ("Pbft", "3pc", "my-protocol", "../up", ""):
            with self.subTest(name):
                self.assertIn("is no name for a protocol", self.refused(name))
        self.assertIn("`pbft` is taken", self.refused("pbft"))
        (self.folder / "mine").mkdir()
        self.assertIn("mine exists already", self.refused("mine"))
        self.assertIn("expected one of: auction, consensus, delivery, hierarchy", self.refused("other", "--family", "consensu"))


class Expected(CliTest):
    def test_a_new_folder_is_judged_by_what_its_scenarios_expect(self):
        self.write("new/a.yaml", SMALL + "expect: { verdict: pass }\n")
        self.expect(OK, self.conclave("test", "new"))


if __name__ == "__main__":
    unittest.main()
