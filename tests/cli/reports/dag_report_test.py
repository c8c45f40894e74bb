"""The report of a DAG protocol draws its blocks, leaders and equivocations."""

import json
import unittest

from report_test import Pages
from support import PROJECT

TWINS = PROJECT / "scenarios/byzantine/mysticeti_twins.yaml"


class Dag(Pages):
    def cells(self, kind):
        """The first lines of the descriptions of the drawn cells of this kind."""
        return self.browser.run(f"""[...document.querySelectorAll('[data-dag~="{kind}"] title')]
            .map(title => title.textContent.split("\\n")[0])""")

    def test_a_small_dag_is_drawn_whole(self):
        self.open(self.report(PROJECT / "scenarios/consensus/mysticeti_4.yaml", "--set", "agents.client.count=1",
                              "--set", "agents.client.workload.requests=1"))
        self.assertEqual(4 * 4, len(self.cells("block")))
        self.assertEqual(["replica[1], round 1", "replica[2], round 1", "replica[2], round 2", "replica[3], round 2"],
                         self.cells("committed"))
        self.assertEqual([], self.cells("skipped") + self.cells("equivocated"))
        self.assertNotIn("first round", self.text("main"))

    def test_faults_are_marked_and_a_long_dag_has_a_window(self):
        self.open(self.report(TWINS, "--set", "agents.client.workload.requests=15"))
        self.assertEqual({"replica[2]"}, {cell.split(",")[0] for cell in self.cells("equivocated")})
        self.assertIn("replica[5]", {cell.split(",")[0] for cell in self.cells("skipped")})
        self.assertRegex(self.text("main"), r"rounds 1 to 24 of \d+")
        self.browser.run(f"""{{ const slider = [...document.querySelectorAll("label")]
            .find(label => label.textContent.startsWith({json.dumps("first round")})).control;
            slider.value = 9; slider.dispatchEvent(new Event("input")); }}""")
        self.assertRegex(self.text("main"), r"rounds 9 to 32 of \d+")
        self.assertIn("replica[0], round 32", self.cells("block"))


if __name__ == "__main__":
    unittest.main()
