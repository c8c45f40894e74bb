"""What the tests of workloads share: a sender whose trace shows the time and size of each request."""

import json

from support import USAGE, CliTest

SECOND = 10**9


def senders(workload, count=1, stop_at="1h", **keys):
    return {"seed": 1, "platform": {"star": {"hosts": count + 1, "latency": "1ms"}}, "stop_at": stop_at,
            "agents": [{"group": "sender", "count": count, "stack": ["traffic"], "traffic": {"to": "sink"}, "workload": workload},
                       {"group": "sink", "count": 1, "stack": ["traffic"]}], **keys}


class WorkloadTest(CliTest):
    def report(self, scenario, *arguments, **options):
        return self.run_json(self.write("s.yaml", json.dumps(scenario)), "--out", "out", *arguments, **options)

    def events(self, scenario):
        self.report(scenario)
        return [json.loads(line) for line in (self.folder / "out/trace.jsonl").read_text().splitlines()[1:]]

    def times(self, workload, count=1, **keys):
        """For each sender, the nanoseconds of its requests."""
        times = [[] for _ in range(count)]
        for event in self.events(senders(workload, count, **keys)):
            if event["event"] == "requested":
                times[event["agent"]].append(event["t"])
        return times

    def sizes(self, workload):
        """The payloads of one sender."""
        return [event["body"]["payload"] for event in self.events(senders(workload)) if event["event"] == "sent"]

    def refused(self, workload, count=1):
        return self.expect(USAGE, self.conclave("validate", self.write("s.yaml", json.dumps(senders(workload, count))))).stderr
