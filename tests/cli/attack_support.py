"""Runs behaviours against consensus protocols at their default options, and reads from the trace what they did."""

import json

import yaml
from support import CHECK_FAILED, OK, CliTest

MS = 1_000_000


def consensus(protocol, *faults, count=4, clients=2, requests=5, every="200ms", **sections):
    return {"platform": {"star": {"latency": "5ms"}}, "faults": list(faults),
            "agents": [{"group": "replica", "count": count, "stack": [protocol]},
                       {"group": "client", "count": clients, "stack": ["consensus_client"],
                        "workload": {"requests": requests, "every": every}}], **sections}


def fault(behaviour, *ranks, **options):
    return {"behaviour": behaviour, "agents": [f"replica[{rank}]" for rank in ranks], **options}


def parts(value):
    """The message and every structure within it."""
    if isinstance(value, dict):
        yield value
        value = list(value.values())
    if isinstance(value, list):
        for inner in value:
            yield from parts(inner)


class Run:
    def __init__(self, result, folder, has_trace):
        self.result = result
        self.resolved = yaml.safe_load((folder / "scenario.yaml").read_text())
        lines = (folder / "trace.jsonl").read_text().splitlines()[1:] if has_trace else []
        self.events = json.loads(f"[{','.join(lines)}]")

    def sent(self, agent=None):
        return [each for each in self.events if each["event"] == "sent" and agent in (None, each["agent"])]

    def copies(self, sender):
        """The time of departure, the receiver and the body of each of the sender's messages that has arrived."""
        messages = {each["message"]: each for each in self.sent(sender)}
        return [(messages[each["message"]]["t"], each["agent"], messages[each["message"]].get("body"))
                for each in self.events if each["event"] == "delivered" and each["from"] == sender]

    def records(self, name):
        return [each for each in self.events if each["event"] == "emitted" and each["record"]["name"] == name]

    def advisories(self, kind):
        return [each for each in self.result["advisories"] if each["kind"] == kind]

    def violated(self):
        return [each["name"] for each in self.result["checks"] if each["state"] == "violated"]


class AttackTest(CliTest):
    def simulate(self, content, trace=True):
        scenario = self.write("attack.yaml", content if isinstance(content, str) else json.dumps(content))
        done = self.conclave("run", scenario, "--json", "--trace" if trace else "--no-trace", "--cause-runs=0", "--out=out")
        self.assertIn(done.returncode, (OK, CHECK_FAILED), done.stderr)
        return Run(json.loads(done.stdout), self.folder / "out", trace)

    def explained(self, name):
        return json.loads(self.expect(OK, self.conclave("explain", name, "--json")).stdout)
