"""The plain scenarios of a generated project find mistakes that show only in another shape of deployment."""

import unittest

from support import CHECK_FAILED, OK, CliTest

QUORUM = "byzantine_quorum(len(self.peers), self.f)"
# For each family: the scenario, the check that fails, the right code and the wrong code.
MISTAKES = {
    "consensus": [
        ("other_deployment", "progress", "self.leader = self.peers[0]", "self.leader = 0"),
        ("other_deployment", "progress", QUORUM, "len(self.peers) - 1"),
        ("other_deployment", "certificates", QUORUM, "(len(self.peers) + 3) // 2"),
        ("other_deployment", "progress", "self.service.batch(self.batch)", "self.service.batch(64)"),
        ("outsiders", "certificates", QUORUM, f"{QUORUM} if self.f is None else 2 * self.f + 1"),
        ("outsiders", "progress", QUORUM, "byzantine_quorum(len(self.peers), None)"),
        ("outsiders", "certificates", "sender not in self.peers or ", ""),
        ("outsiders", "certificates", "sender not in self.peers", "sender > self.peers[-1]"),
        ("outsiders", "certificates", "sender not in self.peers", "sender < self.peers[0]")],
    "delivery": [
        ("other_deployment", "delivery_recovery", "self.forward(Envelope", "self.send(receivers[0], Envelope")],
    "auction": [
        ("other_deployment", "auction_payments", "(winner, tasks[0].reserve)", "(winner, int(tasks[0].reserve))"),
        ("other_deployment", "auction_payments", "(winner, tasks[0].reserve)", "(winner, min(100, tasks[0].reserve))")],
    "hierarchy": [
        ("other_deployment", "completion", "self.foreman = self.peers[0]", "self.foreman = 0"),
        ("outsiders", "no_exceptions", "tuple[int, int]] = {}", "tuple[int, int]] = {} if self.id == self.foreman else None")]}


class OtherDeployments(CliTest):
    def check_family(self, family):
        self.expect(OK, self.conclave("new", "protocol", "mine", "--python", "--family", family))
        code = self.folder / "mine/mine.py"
        source = code.read_text()
        scenarios = sorted({f"mine/scenarios/{name}.yaml" for name, *_ in MISTAKES[family]})
        self.expect(OK, self.conclave("test", *scenarios, "--strict", "--jobs=1"))
        for name, check, right, wrong in MISTAKES[family]:
            with self.subTest(right=right, wrong=wrong):
                self.assertEqual(1, source.count(right))
                code.write_text(source.replace(right, wrong))
                report = self.run_json(f"mine/scenarios/{name}.yaml", "--no-trace", "--cause-runs=0", code=CHECK_FAILED)
                self.assertIn(check, [each["name"] for each in report["checks"] if each["verdict"] == "fail"])

    def test_consensus(self):
        self.check_family("consensus")

    def test_delivery(self):
        self.check_family("delivery")

    def test_auction(self):
        self.check_family("auction")

    def test_hierarchy(self):
        self.check_family("hierarchy")

    def test_a_worker_that_obeys_strangers_repeats_tasks(self):
        self.expect(OK, self.conclave("new", "protocol", "mine", "--python", "--family", "hierarchy"))
        code = self.folder / "mine/mine.py"
        code.write_text(code.read_text().replace("if sender != self.foreman", "if False"))
        finished = self.expect(CHECK_FAILED, self.conclave("test", "mine/scenarios/outsiders.yaml"))
        self.assertIn("repeated_executions: expected 0", finished.stdout)


if __name__ == "__main__":
    unittest.main()
