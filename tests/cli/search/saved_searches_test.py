"""A search counts only the schedules of its own release, and runs the corpus of another one again."""

import json
import unittest

from support import CHECK_FAILED, OK, SMALL, USAGE, CliTest
from tried_faults_test import NUMBERS, ProtocolTest


def relabel(file, version):
    """Makes the state look like that of another release, whose resolved scenario had another hash. Returns the state."""
    state = json.loads(file.read_text())
    state["search"] = f"{version} 1 liars, seed 1, {32 * '0'}"
    file.write_text(json.dumps(state))
    return state


class SavedSearches(CliTest):
    def setUp(self):
        super().setUp()
        self.write("s.yaml", SMALL)
        self.state = self.folder / "state"
        self.search(1000)

    def search(self, schedules, *options, code=OK):
        command = ("explore", "s.yaml", "--requests=1", "--state=state", f"--schedules={schedules}", "--method=single")
        return self.expect(code, self.conclave(*command, *options))

    def report(self, schedules):
        return json.loads(self.search(schedules, "--json").stdout)

    def test_a_state_of_this_release_is_counted(self):
        saved = json.loads(self.state.read_text())
        result = self.search(1, "--json")
        report = json.loads(result.stdout)
        self.assertEqual((saved["schedules"], {}, ""), (report["schedules"], report["earlier_schedules"], result.stderr))
        self.assertEqual(saved, json.loads(self.state.read_text()))

    def test_nothing_of_another_release_is_counted(self):
        saved = relabel(self.state, "0.14.0")
        resumed = self.report(1)
        self.state.unlink()
        earlier = {"earlier_schedules": {"0.14.0": saved["schedules"]}, "earlier_corpus_left": len(saved["entries"]) - 1}
        self.assertEqual(self.report(1) | earlier | {"search_s": 0}, resumed | {"search_s": 0})

    def test_every_call_names_the_earlier_schedules_and_only_the_first_warns(self):
        saved = relabel(self.state, "0.14.0")
        calls = [self.search(schedules) for schedules in (2, 2, 1000)]
        for call in calls:
            self.assertIn(f"\n{saved['schedules']} earlier schedules of 0.14.0 are not counted\n", call.stdout)
        self.assertEqual([True, False, False], ["version 0.14.0 wrote state" in call.stderr for call in calls])
        self.assertEqual([True, True, False], ["still to run again" in call.stdout for call in calls])

    def test_a_limit_within_the_corpus_does_not_change_the_search(self):
        saved = relabel(self.state, "0.14.0")
        self.search(1000)
        at_once = self.state.read_text()
        self.write("state", json.dumps(saved))
        for schedules in (1, 5, 1000):
            self.search(schedules)
        self.assertEqual(at_once, self.state.read_text())

    def test_a_second_upgrade_loses_no_count_corpus_or_copy(self):
        first = relabel(self.state, "0.13.0")
        self.search(1)
        second = relabel(self.state, "0.14.0")
        report = self.report(1)
        self.assertEqual({"0.13.0": first["schedules"], "0.14.0": 1}, report["earlier_schedules"])
        self.assertEqual(len(first["entries"]) - 1, report["earlier_corpus_left"])
        self.assertEqual([first, second], [json.loads(copy.read_text()) for copy in sorted(self.folder.glob("state.before-*"))])

    def test_an_upgraded_state_belongs_to_its_scenario(self):
        relabel(self.state, "0.14.0")
        self.search(1)
        self.assertIn("another search", self.search(1, "--set=platform.star.latency=1ms", code=USAGE).stderr)

    def test_an_earlier_state_of_more_agents_is_rejected(self):
        relabel(self.state, "0.14.0")
        self.assertIn("another search", self.search(1, "--set=agents.replica.count=1", code=USAGE).stderr)
        self.assertEqual(["s.yaml", "state"], self.files())

    def test_a_later_format_is_rejected(self):
        self.write("state", json.dumps(json.loads(self.state.read_text()) | {"conclave_search": 1000}))
        self.assertIn("it has format 1000", self.search(1, code=USAGE).stderr)


class EarlierCorpus(ProtocolTest):
    def setUp(self):
        super().setUp()
        self.define_protocol("numbers", NUMBERS)
        self.explore("mine.yaml", 1000, "--method=single", "--state=state")
        self.saved = relabel(self.folder / "state", "0.14.0")

    def test_it_meets_the_checks_of_today(self):
        report = self.explore("mine.yaml", 1000, "--method=single", "--state=state", "--set=agents.node.numbers.overtaken=1",
                              code=CHECK_FAILED)
        self.assertEqual(("earlier_corpus", 0), (report["found"]["generator"], report["single"]))

    def test_it_keeps_to_the_fault_model_and_the_workloads_of_today(self):
        paced = 1
        for entry in self.saved["entries"]:
            entry[4] = paced
        self.write("state", json.dumps(self.saved))
        report = self.explore("mine.yaml", len(self.saved["entries"]), "--method=single", "--state=state", "--without=delays")
        self.assertGreater(self.saved["tried"][list(report["tried"]).index("delays")], 0)
        self.assertEqual((0, 0, 0), (report["earlier_corpus_left"], report["tried"]["delays"], report["tried"]["late_requests"]))


if __name__ == "__main__":
    unittest.main()
