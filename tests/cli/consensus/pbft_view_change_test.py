"""PBFT replaces a crashed primary in one view change, with many replicas and a long log."""

import itertools
import unittest

from consensus_support import COSTS, ConsensusTest, scenario
from sizes import count, in_both_sizes, only_in_full

PAPER = {"certificates": "list", "new_view": "full"}
BEHAVIOURS = {"silent": {"behaviour": "silent"}, "no_proposals": {"behaviour": "withhold", "when": {"role": "proposal"}}}


def primary_crash(n, slots, faults=(), **arguments):
    """The primary crashes after it has ordered so many requests; 5 more follow."""
    crash = {"behaviour": "crash", "agents": "replica[0]", "at": f"{slots * 100 - 50}ms"}
    return scenario("pbft", n, {"requests": slots + 5, "every": "100ms"}, faults=[crash, *faults], **arguments)


class ViewChange(ConsensusTest):
    def replace_primary(self, content):
        result = self.complete(content)
        self.assertEqual(1, result["consensus"]["highest_view"])
        self.assertEqual(0, result["consensus"]["accusations"])
        return result

    def test_each_of_64_replicas_gets_one_new_view(self):
        for options, kind in ({}, "short_new_view"), (PAPER, "new_view"):
            result = self.replace_primary(primary_crash(64, 50, options=options, stop_at="20s"))
            self.assertEqual(63 * 63, result["sent"]["view_change"])
            self.assertIn(kind, result["sent"])
        self.assertEqual(63, result["sent"]["new_view"])

    def test_a_large_group_needs_no_options(self):
        result = self.replace_primary(primary_crash(100, 20, crypto=COSTS))
        self.assertLess(result["performance"]["latency_ns"]["max"], 5e9)

    @only_in_full
    def test_100_replicas_with_a_full_log_and_the_cost_of_signatures(self):
        result = self.replace_primary(primary_crash(100, 127, options=PAPER, crypto=COSTS, stop_at="300s"))
        self.assertEqual(99, result["sent"]["new_view"])

    def test_each_option_shortens_the_messages(self):
        plain, combined, digests, both = (
            self.replace_primary(primary_crash(31, 50, options=options, crypto=COSTS))["bytes"]
            for options in (PAPER, {"new_view": "full"}, {"certificates": "list"}, {}))
        self.assertLess(combined, plain / 3)
        self.assertLess(digests, plain * 0.75)
        self.assertLess(both, min(combined, digests))

    @in_both_sizes
    def test_lost_view_changes_and_new_views_are_fetched(self):
        loss = {"link": "loss", "probability": "10%", "kinds": ["view_change", "new_view", "short_new_view"]}
        for options, seed in itertools.product((PAPER, {"certificates": "list"}, {}), range(count(1, 3))):
            with self.subTest(options=options, seed=seed):
                content = primary_crash(25, 30, [loss], options=options, star={"bandwidth": "100Mbps"}, seed=seed)
                result = self.replace_primary(content)
                self.assertEqual(1, result["consensus"]["rounds"][-1]["confidence"])
                self.assertEqual("new_view" not in options, "view_changes" in result["sent"])

    def test_large_view_changes_that_a_partition_lost_are_announced_and_sent_once(self):
        cut = {"link": "partition", "between": ["replica[0..12]", "replica[13..24]"], "from": "3s", "until": "20s"}
        result = self.replace_primary(primary_crash(25, 30, [cut], options=PAPER, star={"bandwidth": "100Mbps"}))
        self.assertLess(result["sent"]["view_change"], 2 * 24 * 24)
        self.assertIn("view_change_notice", result["sent"])

    def test_a_fixed_timeout_that_is_too_short_for_a_full_log_is_named(self):
        def warnings(**options):
            content = primary_crash(100, 127, options={"view_timeout": "2s", **options}, stop_at="50ms")
            return self.simulate({**content, "faults": []})["warnings"]
        self.assertIn("extend_view_timeout", "".join(warnings(**PAPER)))
        self.assertNotIn("view_timeout", "".join(warnings(extend_view_timeout=True, **PAPER) + warnings()))


class RepeatedViewChanges(ConsensusTest):
    def faulty_primaries(self, behaviour: str, *faults: dict, bandwidth: str = "1Gbps", **options: object) -> dict:
        """The first 8 of 31 replicas are faulty, and they lead in a row."""
        return self.complete({
            "platform": {"star": {"latency": "10ms", "bandwidth": bandwidth}},
            "agents": [{"group": "replica", "count": 31, "stack": ["pbft"], "pbft": options},
                       {"group": "client", "count": 1, "stack": ["consensus_client"],
                        "workload": {"requests": 5, "every": "500ms"}}],
            "faults": [{"agents": "replica[0..7]", **BEHAVIOURS[behaviour]}, *faults]})

    def test_a_replica_with_a_quorum_of_view_changes_asks_few_peers(self) -> None:
        result = self.faulty_primaries("silent")
        self.assertEqual(8, result["consensus"]["highest_view"])
        self.assertLess(result["sent"]["status"], 8 * 4 * 23 * 30)

    def test_lost_new_views_are_fetched_from_those_peers(self) -> None:
        loss = {"link": "loss", "kinds": ["short_new_view"], "senders": "replica[8]", "receivers": "replica[12..30]"}
        result = self.faulty_primaries("silent", loss)
        self.assertEqual(8, result["consensus"]["highest_view"])

    def test_the_attempts_in_a_view_do_not_grow_with_its_timeout(self) -> None:
        result = self.faulty_primaries("no_proposals")
        self.assertEqual(8, result["consensus"]["highest_view"])
        self.assertLess(result["sent"]["status"], 8 * 25 * 31 * 30)

    def test_heavy_loss_gets_more_attempts_in_a_longer_view(self) -> None:
        for seed in range(1, 5):
            self.complete({"seed": seed,
                           "agents": [{"group": "replica", "count": 10, "stack": ["pbft"]},
                                      {"group": "client", "count": 1, "stack": ["consensus_client"], "workload": {"requests": 3}}],
                           "faults": [{"behaviour": "crash", "agents": "replica[0..2]", "at": "0s"},
                                      {"link": "loss", "probability": "55%"}]})

    def test_a_backoff_of_1_keeps_the_extended_timeout_constant(self) -> None:
        result = self.faulty_primaries("silent", bandwidth="2Mbps", backoff=1)
        self.assertEqual(8, result["consensus"]["highest_view"])
        self.assertLess(result["performance"]["latency_ns"]["max"] / 1e9, 10 * self.recorded("view_timeout"))


class LoneViewChange(ConsensusTest):
    def test_a_replica_that_has_left_the_view_alone_still_answers_clients(self):
        """The client needs 2f + 1 replies. The f Byzantine replicas give none, and the last f start a view change."""
        for f, commits, checkpoint in itertools.product((1, 2), ("signatures", "macs"), (8, 128)):
            with self.subTest(f=f, commits=commits, checkpoint=checkpoint):
                behind = f"replica[{2 * f + 1}..{3 * f}]"
                faults = [{"behaviour": "withhold", "agents": f"replica[0..{f - 1}]", "when": {"role": "reply"}},
                          {"link": "partition", "between": [f"replica[0..{2 * f}]", behind], "until": "12s"}]
                options = {"view_timeout": "2s", "resend": "200ms", "commits": commits, "checkpoint": checkpoint}
                result = self.complete(scenario("pbft", 3 * f + 1, {"requests": 60, "every": "100ms"}, options=options,
                                                client={"read_only": "10%", "outstanding": 40}, faults=faults))
                self.assertLessEqual(result["sent"]["decisions"], result["sent"]["status"])


if __name__ == "__main__":
    unittest.main()
