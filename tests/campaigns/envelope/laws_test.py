"""Each law accepts a sound run, and rejects the fault that it is for."""

import dataclasses
import math
import random
import unittest

import laws
from sustained_systems import Conditions, System

SYSTEM = System("a queue", [], "orders", [], "progress", duration=60, service=0.5, unqueued=0.5, timeout=1, victims=[])
GIVEN = Conditions(random.Random(1), 0.001, 1e8, tcp=False, load=0.5, fault="restart")
RESTART = laws.Outage(10, 4, "owner")


def run_with(latency=lambda offered: 0.5, **changes):
    units = [laws.Unit(offered, "owner", "completed", latency(offered)) for offered in range(60)]
    return dataclasses.replace(laws.Run({}, units, 1, 1000), **changes)


def without(offered, state):
    unfinished = laws.Unit(offered, "owner", state, math.inf)
    return run_with(units=[unfinished if unit.offered == offered else unit for unit in CALM.units])


CALM = run_with()


class LawsTest(unittest.TestCase):
    def test_done(self) -> None:
        self.assertIsNone(laws.done(CALM))
        self.assertIsNone(laws.done(without(12, "failed"), RESTART))
        for run in (without(12, "open"), without(15, "failed"), run_with(failed_checks={"agreement": "two values"})):
            self.assertIsNotNone(laws.done(run, RESTART))

    def test_returns(self) -> None:
        self.assertIsNone(laws.returns(30, 0.1, 0, run_with(lambda offered: max(0.5, 30 - offered)), CALM))
        self.assertIn("percentile 50", laws.returns(30, 0.1, 0, run_with(lambda offered: 0.8), CALM))
        self.assertIn("percentile 80", laws.returns(30, 0.1, 0, run_with(lambda offered: max(0.5, 40 - offered)), CALM))
        self.assertIn("97% of the work", laws.returns(30, 0.1, 0, without(40, "failed"), CALM))
        stopped = run_with(lambda offered: math.inf)
        self.assertIn("without the disturbance", laws.returns(30, 0.1, 0, stopped, stopped))

    def test_timers(self) -> None:
        self.assertIsNone(laws.timers(SYSTEM, run_with(timers={"timeout": 3}), CALM))
        self.assertIn("timeout is 11 s", laws.timers(SYSTEM, run_with(timers={"resend": 1, "timeout": 11}), CALM))

    def test_degrades(self) -> None:
        self.assertIsNone(laws.degrades(SYSTEM, GIVEN, 2, run_with(lambda offered: 0.5 + offered % 4), CALM))
        self.assertIn("worst", laws.degrades(SYSTEM, GIVEN, 2, run_with(lambda offered: 8), CALM))
        self.assertIn("grows", laws.degrades(SYSTEM, GIVEN, 2, run_with(lambda offered: offered / 9), CALM))
        self.assertIn("are sent", laws.degrades(SYSTEM, GIVEN, 2, run_with(bytes_sent=1600), CALM))

    def test_stable(self) -> None:
        self.assertIsNone(laws.stable(SYSTEM, CALM))
        self.assertIn("grows", laws.stable(SYSTEM, run_with(lambda offered: offered / 10)))
        self.assertIn("theory gives", laws.stable(SYSTEM, run_with(lambda offered: 1.6)))

    def test_recovers(self) -> None:
        def recovers(run):
            return laws.recovers(SYSTEM, GIVEN, RESTART, run, CALM)
        # 4 s at half the load take 8 s to drain. The bound adds 4 usual latencies and 3 timeouts.
        self.assertIsNone(recovers(run_with(lambda offered: 13 if offered == 10 else 0.5)))
        self.assertIn("worst latency", recovers(run_with(lambda offered: 13.1 if offered == 10 else 0.5)))
        self.assertIn("median latency", recovers(run_with(lambda offered: 2.1 if offered >= 10 else 0.5)))
        self.assertIn("are sent", recovers(run_with(bytes_sent=1501)))

    def test_survives(self) -> None:
        stops = [(10, 20), (40, 45)]
        self.assertIsNone(laws.survives(SYSTEM, GIVEN, stops, run_with(lambda offered: 23 if offered == 10 else 0.5), CALM))
        self.assertIn("worst", laws.survives(SYSTEM, GIVEN, stops, run_with(lambda offered: 24 if offered == 10 else 0.5), CALM))
        self.assertIn("are sent", laws.survives(SYSTEM, GIVEN, stops, run_with(bytes_sent=3e6), CALM))

    def test_settles(self) -> None:
        since = laws.drained_at(SYSTEM, GIVEN, [(10, 20)], CALM)
        self.assertIsNone(laws.settles(SYSTEM, since, 2, run_with(lambda offered: 9 if offered < 35 else 0.5), CALM))
        self.assertIn("from 35 s on", laws.settles(SYSTEM, since, 2, run_with(lambda offered: 2.1), CALM))

    def test_failover(self) -> None:
        self.assertIsNone(laws.failover(SYSTEM, 10, run_with(lambda offered: 0.5 + 5 * (offered > 10)), CALM))
        self.assertIn("for 7 s", laws.failover(SYSTEM, 10, run_with(lambda offered: 0.5 + 6 * (offered > 10)), CALM))

    def test_quiet(self) -> None:
        costly_recovery, twice = run_with(bytes_sent=9000), run_with(bytes_sent=2000)
        self.assertIsNone(laws.quiet(costly_recovery, run_with(bytes_sent=10500), CALM, twice))
        self.assertIn("1.6 times", laws.quiet(costly_recovery, run_with(bytes_sent=10600), CALM, twice))

    def test_rate(self) -> None:
        self.assertEqual([True, False, True], [laws.rate(SYSTEM, run_with(rate=rate)) is not None for rate in (0.99, 1, 1.01)])

    def test_honest(self) -> None:
        self.assertIsNone(laws.honest(SYSTEM, run_with(failed_checks={"progress": "late"}), CALM))
        self.assertIsNotNone(laws.honest(SYSTEM, run_with(failed_checks={"agreement": "two values"}), CALM))

    def test_inert(self) -> None:
        self.assertIsNone(laws.inert(CALM, CALM))
        self.assertIn("1 of 60", laws.inert(run_with(lambda offered: 0.5 + (offered == 7) * 1e-9), CALM))

    def test_accounted(self):
        self.assertIsNone(laws.accounted(run_with(busy=41, computing=41)))
        self.assertIn("busy for 1.000 s", laws.accounted(run_with(busy=1, computing=41)))


if __name__ == "__main__":
    unittest.main()
