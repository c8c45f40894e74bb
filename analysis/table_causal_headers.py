"""Compares header sizes for causal order: python3 analysis/table_causal_headers.py CONCLAVE

Runs random unicasts under `algorithm: acknowledged` and measures its headers. The other columns replay the same
submissions and deliveries with the bookkeeping of each algorithm.
"""

import collections
import json
import pathlib
import subprocess
import sys
import tempfile
from typing import Any, Iterator

Pair = tuple[int, int]  # sender and receiver
Counts = dict[Pair, int]
COLUMNS = ("matrix", "differential", "pruned", "acknowledged")


def events(program: str, agents: int) -> Iterator[dict[str, Any]]:
    scenario = {"seed": 1, "platform": {"star": {"hosts": agents, "latency": "5ms"}}, "stop_at": "10s",
                "agents": [{"group": "peer", "count": agents, "stack": ["exactly_once", "causal", "traffic"],
                            "causal": {"algorithm": "acknowledged"}, "traffic": {"pattern": "random", "answers": "50%"},
                            "workload": {"requests": 30, "every": "15ms"}}]}
    with tempfile.TemporaryDirectory() as folder:
        pathlib.Path(folder, "scenario.yaml").write_text(json.dumps(scenario), encoding="utf-8")
        subprocess.run([program, "run", f"{folder}/scenario.yaml", "--out", f"{folder}/run"], check=True, capture_output=True)
        with pathlib.Path(folder, "run/trace.jsonl").open(encoding="utf-8") as trace:
            yield from map(json.loads, trace)


def merge(into: Counts, other: Counts) -> None:
    into.update({pair: count for pair, count in other.items() if count > into.get(pair, 0)})


def mean_counts(program: str, agents: int) -> list[float]:
    sent: list[Counts] = [{} for _ in range(agents)]
    delivered: list[Counts] = [{} for _ in range(agents)]  # as far as each agent knows
    previous: dict[Pair, Counts] = {}
    in_flight: dict[Pair, tuple[Counts, Counts]] = {}  # by author and number
    totals: collections.Counter[str] = collections.Counter()
    for event in events(program, agents):
        record, agent = event.get("record", {}), event.get("agent", 0)
        if record.get("name") == "message_submitted":
            pair = (agent, record["to"]["first"])
            sent[agent][pair] = sent[agent].get(pair, 0) + 1
            header, before = dict(sent[agent]), previous.get(pair, {})
            totals.update(messages=1, matrix=len(header),
                          differential=sum(count != before.get(key) for key, count in header.items()),
                          pruned=sum(count > delivered[agent].get(key, 0) for key, count in header.items()))
            previous[pair] = header
            in_flight[agent, record["number"]] = (header, dict(delivered[agent]))
        elif record.get("name") == "message_received":
            author = record["message"]["author"]
            header, known = in_flight.pop((author, record["message"]["number"]))
            merge(sent[agent], header)
            merge(delivered[agent], known)
            merge(delivered[agent], {pair: count for pair, count in header.items() if pair[1] == agent})
        elif event.get("event") == "sent" and "unconfirmed" in (envelope := event["body"].get("body", {})):
            totals["acknowledged"] += 1 + sum(len(envelope[field]) for field in ("sent", "overdue", "unconfirmed"))
    return [totals[column] / totals["messages"] for column in COLUMNS]


def main() -> None:
    program = sys.argv[1] if len(sys.argv) > 1 else "conclave"
    print("| agents | " + " | ".join(COLUMNS) + " |\n|" + "--:|" * (len(COLUMNS) + 1))
    for agents in (10, 30, 60):
        print(f"| {agents} | " + " | ".join(f"{mean:.0f}" for mean in mean_counts(program, agents)) + " |")


if __name__ == "__main__":
    main()
