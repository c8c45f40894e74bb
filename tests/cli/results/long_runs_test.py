"""Long runs: the notes on their cost, streamed outcomes, and totals that include what was forgotten."""

import json
import unittest

from support import OK, PROJECT, SMALL, CliTest

STEADY = PROJECT / "tests/performance/bench/scenarios"


def changes(**settings):
    return [word for key, value in settings.items() for word in ("--set", f"{key.replace('__', '.')}={value}")]


class LongRuns(CliTest):
    def test_a_steady_run_gets_no_note_also_if_it_asks_for_real_signatures(self):
        def notes(requests, *more):
            return self.run_json(STEADY / "steady_consensus.yaml", "--no-trace", "--strict", *more,
                                 *changes(agents__client__workload__requests=requests, stop_at="8s"))["notes"]
        real = changes(crypto__signatures="ed25519")
        self.assertEqual([], notes(6500, *real))
        self.assertEqual([], notes(6500))
        self.assertEqual([], notes(100, *real))

    def test_a_run_that_idles_until_stop_at_gets_notes(self):
        idle = self.write("idle.yaml", SMALL.replace("pbft", "raft").replace("stop_at: 10s", "stop_at: 4h"))
        self.assertEqual([], self.run_json(idle, "--no-trace")["advisories"])
        whole = self.run_json(idle, "--no-trace", "--set", "stop_early=false")
        self.assertCountEqual(["events_after_work", "mostly_heartbeats"], [each["kind"] for each in whole["advisories"]])

    def test_a_large_trace_gets_a_note_that_is_no_part_of_the_results(self):
        def printed(requests):
            settings = "--trace", *changes(agents__client__workload__requests=requests, stop_at="8s")
            return self.expect(OK, self.conclave("run", STEADY / "steady_consensus.yaml", "--out", "run", *settings)).stdout
        self.assertNotIn("the trace takes", printed(100))
        text = printed(7000)
        self.assertIn(f"the trace takes {(self.folder / 'run/trace.jsonl').stat().st_size / 1e6:.1f} MB; `--compress`", text)
        self.assertEqual([], json.loads((self.folder / "run/verdict.json").read_text())["notes"])

    def test_forgotten_auctions_count_in_the_totals(self):
        def outcome(*more):
            result = self.run_json(STEADY / "steady_auction.yaml", "--no-trace", "--out", "run", *more, *changes(
                agents__bidder__count=4, agents__auctioneer__workload__requests=1300, agents__auctioneer__workload__every="400ms",
                faults="[{link: loss, probability: 2%}]", over_time="{every: 100s}"))
            self.assertEqual(json.loads((self.folder / "run/outcome.json").read_text()), result["outcome"])
            self.assertEqual(["outcome", "over_time"], list(result)[-2:])
            return result["outcome"]["auction"]
        short, whole = outcome(), outcome("--tables")
        listed = {"auctions": 100, "executions": 100}
        self.assertEqual({key: {"listed": most, "total": len(whole[key])} for key, most in listed.items()}, short.pop("shortened"))
        self.assertGreaterEqual(len(whole["auctions"]), 1300)
        self.assertEqual({**whole, **{key: whole[key][:most] for key, most in listed.items()}}, short)


if __name__ == "__main__":
    unittest.main()
