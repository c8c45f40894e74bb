"""The CSV file of each figure of a family, and of two runs, has the values that the trace or the results give."""

import collections
import csv
import itertools
import json
import unittest

from page_copies import CONSENSUS, Rows, RunFigures, column
from support import OK, PROJECT

SCENARIOS = PROJECT / "scenarios"
# Every kind of work has these figures, and figure_values_test.py computes them.
WORK_FIGURES = ("Latency of ", "Throughput", "Distribution of the latency", "Parts of the latency", "Space-time diagram",
                "Request latency", "Operation latency", "End-to-end latency", "Delivery latency", "Decisions")


class Families(RunFigures):
    def open_shipped(self, name: str, *changes: str) -> None:
        self.open_run(SCENARIOS / f"{name}.yaml", *(word for change in changes for word in ("--set", change)))
        self.outcome = json.loads((self.folder / "out/outcome.json").read_text())

    def check_own_figures(self, calculations: dict) -> None:
        self.check_figures(calculations, elsewhere=WORK_FIGURES)

    def equal_to(self, title: str, values: list[float]):
        return lambda rows: self.assert_close(values, column(rows, title))

    def fields(self, record: str, field: str) -> list:
        return [event["record"][field] for event in self.records(record)]

    def bars(self, begun: str, ended: str):
        def check(rows: Rows) -> None:
            self.assert_close([event["t"] for event in self.records(begun)], column(rows, "from [ns]"))
            self.assert_close([event["t"] for event in self.records(ended)], sorted(column(rows, "until [ns]")))
        return check

    def test_an_auction(self) -> None:
        self.open_shipped("auction/overclaiming")

        def check_estimates(rows: Rows) -> None:
            for bidder in set(self.fields("capability_assessed", "bidder")):
                own = {event["t"]: event["record"]["reliability"] / 1e6 for event in self.records("capability_assessed")
                       if event["record"]["bidder"] == bidder}
                self.assert_close(list(own.values()), column(rows, f"bidder[{bidder - 1}]"))

        paid = [total / 1e6 for total in itertools.accumulate(self.fields("bidder_paid", "amount"))]
        self.check_own_figures({"Task assignment over time": self.bars("task_held", "task_left"),
                                "Cumulative payments": self.equal_to("total paid", paid),
                                "Assessed reliability": check_estimates})

    def test_routes(self) -> None:
        self.open_shipped("gallery/routes")
        bundles = {f"robot[{event['agent']}]": event["record"]["tasks"] for event in self.records("bundle_agreed")}
        moved = json.loads((self.folder / "out/movement.json").read_text())
        holders = {str(task): agent for agent, tasks in bundles.items() for task in tasks}
        self.check_own_figures({
            "Routes": lambda rows: self.assertEqual(holders, {row["task"]: row["assigned to"] for row in rows}),
            "Task assignment over time": self.bars("task_held", "task_left"),
            "Map": self.equal_to("x", [point[1] for agent in moved["agents"] for point in agent["track"]] +
                                 [task["x"] for task in moved["tasks"]])})

    def test_a_hierarchy(self) -> None:
        self.open_shipped("hierarchy/tree")
        names = collections.defaultdict(lambda: "none", {rank: f"member[{rank}]" for rank in range(21)})
        managers = {names[event["agent"]]: names[event["record"]["manager"]] for event in self.records("member_joined")}

        def check_load(rows: Rows) -> None:
            """Each agent has one core, so the area is the sum of the execution times."""
            area_s = sum(column(rows, "agents")) * 2 * column(rows, "time [s]")[0]
            starts, ends = (sum(event["t"] for event in self.records(name)) for name in ("task_started", "task_finished"))
            self.assert_close([(ends - starts) / 1e9], [area_s])

        self.check_own_figures({
            "Reporting structure": lambda rows: self.assertEqual(managers, {row["member"]: row["reports to"] for row in rows}),
            "Task execution": self.bars("task_started", "task_finished"),
            "Busy agents": check_load})

    def test_a_dag(self) -> None:
        self.open_shipped("consensus/mysticeti_4", "agents.client.workload.requests=1")
        blocks = sorted((event["record"]["round"], f"replica[{event['agent']}]") for event in self.records("dag_block_made"))
        self.check_own_figures({
            "DAG of blocks": lambda rows: self.assertEqual(
                blocks, sorted((int(row["round"]), row["author"]) for row in rows if row["blocks"])),
            "Highest view": self.equal_to("view", sorted(set(self.fields("view_entered", "view"))))})

    def test_delivery(self) -> None:
        self.open_shipped("delivery/fifo", "agents.peer.workload.requests=20")
        self.check_own_figures({"Message rates": self.rates("retransmitted", "retransmitted"),
                                "Peak buffer occupancy": self.equal_to("messages", self.fields("buffer_level", "level"))})

    def test_coded_broadcasts_and_their_gossip(self) -> None:
        self.open_shipped("coded/slices")
        gossip, members = self.outcome["gossip"], self.outcome["coded"]["by_member"]
        self.check_own_figures({
            "Upload by member": self.equal_to("upload", [member["upload_bytes"] / 1e6 for member in members]),
            "Coverage over time": self.equal_to("coverage", [100 * step["coverage"] for step in gossip["coverage_over_time"]]),
            "Receipts by hop count": self.equal_to("receipts", gossip["hops"]["receipts"])})

    def test_membership(self) -> None:
        self.open_shipped("membership/false_suspicion")
        steps = self.outcome["membership"]["series"]
        self.check_own_figures({title: self.equal_to(line, [step[key] for step in steps]) for title, line, key in (
            ("Members down and listed as dead", "listed as dead, mean over live members", "listed_dead"),
            ("False accusations", "false suspicions", "false_suspicions"),
            ("Membership messages", "messages", "messages_per_s"),
            ("Membership traffic", "bytes", "bytes_per_s"))})


class TwoRuns(RunFigures):
    def test_each_figure(self) -> None:
        units = {}
        for name, latency in (("A", "5ms"), ("B", "7ms")):
            self.expect(OK, self.conclave("run", self.write("a.yaml", CONSENSUS), "--set", f"platform.star.latency={latency}",
                                          "--out", name, "--trace", "--tables"))
            units[name] = list(csv.DictReader((self.folder / name / "work_units.csv").read_text().splitlines()))
        latencies = {name: [ns / 1e6 for ns in column(rows, "latency_ns")] for name, rows in units.items()}
        self.open(self.report("A", "B"))

        def check_latencies(rows: Rows) -> None:
            for name, own in latencies.items():
                self.assert_close(own, column(rows, name))

        def check_throughput(rows: Rows) -> None:
            for name, own in units.items():
                self.check_rates([row for row in rows if row[name]], name, column(own, "ended_ns"))

        def check_parts(rows: Rows) -> None:
            means = [row for row in rows if next(iter(row.values())).endswith(", mean")]
            self.assert_close([sum(own) / len(own) for own in latencies.values()],
                              [sum(float(row[part]) for part in row if part.endswith("[ms]")) for row in means])

        def check_distribution(rows: Rows) -> None:
            for name, own in latencies.items():
                reached = {float(row["latency [ms]"]): float(row[name]) for row in rows if row[name]}
                counts = [count for _, count in sorted(collections.Counter(own).items())]
                self.assert_close(sorted(set(own)), list(reached))
                self.assert_close([100 * count / len(own) for count in itertools.accumulate(counts)], list(reached.values()))

        self.check_figures({"Latency of requests": check_latencies, "Throughput of requests": check_throughput,
                            "Parts of the latency of requests": check_parts,
                            "Distribution of the latency of requests": check_distribution})


if __name__ == "__main__":
    unittest.main()
