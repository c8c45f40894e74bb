"""`over_time` of a scenario: what was begun, done and open in each step, for every family."""

import unittest

from support import CHECK_FAILED, OK, PROJECT, SMALL, USAGE, CliTest

STEADY = SMALL.replace("requests: 3", "requests: 60") + "over_time: { every: 1s, after: 2s }\n"

# What each family calls work, and a scenario that does some.
FAMILIES = {
    "requests": "consensus/raft_5.yaml",
    "broadcasts": "consensus/bracha_7.yaml",
    "messages": "delivery/at_least_once.yaml",
    "auctioned_tasks": "auction/first_price.yaml",
    "bundles": "auction/cbba.yaml",
    "jobs": "hierarchy/tree.yaml",
    "tasks": "hierarchy/tree.yaml",
}


class OverTime(CliTest):
    def course(self, *arguments):
        return self.run_json(*arguments, "--no-trace", "--out", "run")["over_time"]

    def test_of_a_steady_load(self):
        """Ten requests a second, each of which takes 5 ms: Little's law says how many are open."""
        requests = self.course(self.write("steady.yaml", STEADY))["requests"]
        self.assertEqual((40, 40, 0), (requests["begun"], requests["done"], requests["failed"]))
        self.assertEqual([2, 3, 4, 5], [step["at_s"] for step in requests["steps"]])
        for step in (requests, *requests["steps"]):
            self.assertEqual(10, step["done_per_s"])
        latency = requests["latency_ns"]["mean"]
        self.assertAlmostEqual(5e6, latency, delta=1e5)
        self.assertAlmostEqual(10 * latency / 1e9, requests["open"], places=6)
        text = self.expect(OK, self.conclave("run", "steady.yaml", "--no-trace", "--verbose")).stdout
        self.assertRegex(" ".join(text.split()), r"requests: 10 completed per second, 0\.0\d+ open on average, "
                         r"\d\.\d+ ms mean latency, measured from 2 s")

    def test_the_rate_does_not_depend_on_the_step(self):
        for every in ("300ms", "1s", "3s", "1min"):
            requests = self.course(self.write("steady.yaml", STEADY), "--set", f"over_time.every={every}")["requests"]
            self.assertEqual((10, 2e9, 6e9), (requests["done_per_s"], requests["from_ns"], requests["until_ns"]))

    def test_the_last_step_is_short_only_if_the_run_cuts_work_off(self):
        """The last request completes 5 ms after the border at 5.9 s."""
        self.write("steady.yaml", STEADY.replace("after: 2s", "after: 900ms"))
        for stop_at, length_s, finished_by_s in (("10s", 1, 6.9), ("6001ms", 1, 6.9),
                                                 ("5902ms", 0.002, None), ("4950ms", 0.05, None)):
            with self.subTest(stop_at):
                requests = self.course("steady.yaml", "--set", f"stop_at={stop_at}", "--set", "checks=[agreement]")["requests"]
                self.assertEqual((length_s, finished_by_s), (requests["steps"][-1]["length_s"], requests["finished_by_s"]))

    def test_a_workload_until_stop_at_keeps_its_rate_in_the_last_step(self):
        self.write("endless.yaml", "stop_at: 2.5s\nover_time: { every: 1s }\nagents:\n"
                   "  - { group: replica, count: 4, stack: [pbft] }\n"
                   "  - { group: client, stack: [consensus_client], workload: { rate: 10/s } }\n")
        requests = self.course("endless.yaml")["requests"]
        self.assertEqual([(1, 10), (1, 10), (0.5, 10)], [(step["length_s"], step["done_per_s"]) for step in requests["steps"]])
        self.assertIsNone(requests["finished_by_s"])

    def test_tells_what_is_never_done(self):
        self.write("steady.yaml", STEADY + "faults: [ { behaviour: crash, agents: 'replica[2..3]', at: 4s } ]\n")
        steps = self.run_json("steady.yaml", "--no-trace", "--out", "run", code=CHECK_FAILED)["over_time"]["requests"]["steps"]
        self.assertEqual([10, 10, 0, 0], [step["done_per_s"] for step in steps[:4]])
        self.assertEqual(8, len(steps))  # to the end of the run, for work is open
        self.assertEqual(20, steps[-1]["open"])  # one is sent, and the others wait in the client
        self.assertIsNone(steps[-1]["latency_ns"])

    def test_of_every_family(self):
        for work, scenario in FAMILIES.items():
            with self.subTest(work):
                course = self.course(PROJECT / "scenarios" / scenario, "--set", "over_time.every=100ms")
                self.assertGreater(course[work]["done"], 0)
                open_ns = sum(step["open"] for step in course[work]["steps"])
                self.assertGreater(open_ns, 0)

    def test_that_cannot_be(self):
        for over_time, message in (("{ every: 1s, after: 10s }", "when the run is over at 10s"),
                                   ("{ every: 1us }", "more than 10000 steps"), ("{ after: 1s }", "missing key `every`")):
            self.write("bad.yaml", SMALL + f"over_time: {over_time}\n")
            self.assertIn(message, self.expect(USAGE, self.conclave("validate", "bad.yaml")).stderr)


if __name__ == "__main__":
    unittest.main()
