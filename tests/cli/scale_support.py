"""Builds the scenarios of the tests of large groups."""

import json

from support import OK, CliTest

LOSS = {"link": "loss", "probability": "1%"}
REORDER = {"link": "reorder", "probability": "10%", "spread": "50ms"}
ROUND_TRIPS = [["4ms", "64ms", "112ms", "148ms"], ["64ms", "4ms", "172ms", "108ms"], ["112ms", "172ms", "4ms", "246ms"],
               ["148ms", "108ms", "246ms", "4ms"]]


def regions(hosts):
    return {"regions": {"names": ["a", "b", "c", "d"], "round_trips": ROUND_TRIPS, "hosts": hosts}}


def star(hosts, latency="500us", **more):
    return {"star": {"hosts": hosts, "latency": latency, **more}}


def advisories(report, kind):
    return [each for each in report["advisories"] if each["kind"] == kind]


class ScaleTest(CliTest):
    def save(self, scenario):
        return self.write("scenario.yaml", json.dumps({"seed": 1, **scenario}))

    def simulate(self, scenario, *flags, code=OK, **sections):
        """The report of a run, whose folder is `run`."""
        return self.run_json(self.save(scenario | sections), "--no-trace", "--threads", "1", "--cause-runs", "0", "--out", "run",
                             *flags, code=code)
