"""Scenarios of one group of replicas and one group of clients, for the tests of consensus on the real engine."""

import json
import re

from support import CHECK_FAILED, CliTest, OK

COSTS = {"signatures": "modelled", "sign": "20us", "verify": "50us"}
NANOSECONDS = {"ns": 1, "us": 10**3, "ms": 10**6, "s": 10**9, "min": 60 * 10**9, "h": 3600 * 10**9}


def scenario(protocol, n, workload, *, options=None, clients=1, client=None, star=None, **sections):
    return {"seed": 7, "platform": {"star": {"hosts": n + clients, "latency": "500us", **(star or {})}},
            "crypto": {"signatures": "modelled"},
            "agents": [{"group": "replica", "count": n, "stack": [protocol], protocol: options or {}},
                       {"group": "client", "count": clients, "stack": ["consensus_client"], "consensus_client": client or {},
                        "workload": workload}],
            "stop_at": "60s", "checks": ["agreement", "validity", "total_order", "certificates", "accountability", "belief"],
            **sections}


def failed_checks(result):
    return [check["name"] for check in result["checks"] if check["verdict"] == "fail"]


class ConsensusTest(CliTest):
    def simulate(self, content, code=OK):
        """Runs a scenario into the folder `out`. Adds `consensus`, `sent` (by kind) and `bytes` to the printed result."""
        self.runs = getattr(self, "runs", 0) + 1
        self.out = self.folder / f"out{self.runs}"
        result = self.run_json(self.write("s.yaml", json.dumps(content)), "--no-trace", "--threads", "1", "--out", self.out,
                               code=code)
        return {**result, "consensus": result["outcome"]["consensus"], "sent": result["metrics"]["messages_by_kind"],
                "bytes": result["metrics"]["bytes_sent"]}

    def complete(self, content):
        """Runs a scenario and requires that every request of the workload completes."""
        result = self.simulate(content)
        clients = content["agents"][1]
        self.assertEqual(clients["count"] * clients["workload"]["requests"], result["consensus"]["requests_completed"])
        return result

    def stall(self, content):
        """Runs a scenario that ends while requests wait, and requires that only `progress` fails."""
        result = self.simulate(content, CHECK_FAILED)
        self.assertEqual(["progress"], failed_checks(result))
        return result

    def recorded(self, option):
        """A duration in the scenario.yaml of the last run, in seconds."""
        number, unit = re.search(rf"\b{option}: ([0-9.]+)([a-z]+)", (self.out / "scenario.yaml").read_text()).groups()
        return float(number) * NANOSECONDS[unit] / 1e9
