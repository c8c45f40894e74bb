"""Builds small scenarios for the tests of the delivery family."""

import json

from support import CHECK_FAILED, CliTest, OK


def peers(count, layers, requests, every, latency="500us", bandwidth="1Gbps", payload="100B", **options):
    """One group of agents that send `traffic` to each other."""
    return {"seed": 1, "platform": {"star": {"hosts": count, "latency": latency, "bandwidth": bandwidth}},
            "agents": [{"group": "peer", "count": count, "stack": [*layers, "traffic"],
                        "workload": {"requests": requests, "every": every, "payload": payload}, **options}]}


def pair(layers, requests, every, bandwidth="1Gbps", payload="100B", **options):
    """A producer on host-0 that sends to a consumer on host-1."""
    scenario = peers(2, layers, requests, every, bandwidth=bandwidth, payload=payload, **options)
    producer = scenario["agents"][0]
    producer.update(group="producer", count=1, traffic={**options.get("traffic", {}), "to": "consumer"})
    scenario["agents"].append({"group": "consumer", "count": 1, "stack": producer["stack"]})
    return scenario


def wipe(rank, at, until):
    return {"behaviour": "crash_recover", "agents": f"peer[{rank}]", "at": at, "until": until, "state": "lost"}


class DeliveryTest(CliTest):
    def simulate(self, scenario, code=OK, **sections):
        """The report of a run."""
        path = self.write("scenario.yaml", json.dumps({"stop_at": "60s", **scenario, **sections}))
        return self.run_json(path, "--no-trace", "--threads", "1", code=code)

    def stall(self, scenario, **sections):
        """The report of a run that violates no check, and fails because nothing is delivered any more."""
        report = self.simulate(scenario, CHECK_FAILED, **sections)
        self.assertEqual(["vacuous"], [check["state"] for check in report["checks"] if check["verdict"] == "fail"])
        return report

    def assert_some(self, part, texts):
        self.assertTrue(any(part in text for text in texts), f"`{part}` is not in {texts}")
