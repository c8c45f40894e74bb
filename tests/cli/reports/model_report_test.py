"""The report of a run with language models shows cost and refusals, and explains a failed check."""

import unittest

from report_test import Pages
from support import PROJECT

FALLBACK = PROJECT / "scenarios/models/fallback.yaml"


class Models(Pages):
    def test_a_passing_run_follows_the_first_or_the_slowest_conversation(self):
        self.open(self.report(FALLBACK, "--set", "faults=[]", "--set", "agents.user.count=1"))
        self.assertRegex(self.text(".causes"), r"(?s)begins conversation 1.*admits call 1 of user\[0\].*ends conversation 1")
        self.open(self.report(FALLBACK))
        self.assertRegex(self.text(".causes"), r"(?s)begins conversation 1.*provider\[0\] crashes.*ends conversation 1")
        for wanted in ("cost per correct result", "which is an input", "waiting time", "concurrency", "backup",
                       "Latency of model requests"):
            self.assertIn(wanted, self.text("main"))

    def test_a_cost_without_some_models_says_so(self):
        backup = "agents.backup.model_provider.models=[{name: local, first_token: 1s}]"
        user = ("agents.user.model_client={caller: {timeout: 5s, fallbacks: [{provider: backup}]}, "
                "calls: {input_tokens: 9, output_tokens: 9}}")
        settings = ("--set", backup, "--set", user, "--set", "checks=[model_accounting]")  # this client has no budget
        self.open(self.report(FALLBACK, *settings))
        self.assertIn("It leaves out models without prices: local.", self.text("main"))
        notes = self.run_json(FALLBACK, "--no-trace", *settings)["notes"]
        self.assertIn("the cost leaves out models without prices: local", notes)

    def test_reviews_are_counted(self):
        self.open(self.report(PROJECT / "scenarios/models/team.yaml"))
        self.assertRegex(self.text("main"), r"accepted [1-9]\d* right and \d+ wrong answers; rejected \d+ right")

    def test_an_exceeded_limit_is_traced_to_the_restart(self):
        self.open(self.report(FALLBACK, "--set", "agents.provider.model_provider.spending_limit=0.1",
                              "--set", "faults[0].state=lost"))
        self.assertRegex(self.text(".causes"), r"(?s)state lost.*ends call")


if __name__ == "__main__":
    unittest.main()
