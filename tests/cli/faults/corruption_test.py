"""Whichever agent corrupts its messages, a run ends with a verdict. That may be a failure, beyond a protocol's fault model."""

import json
import unittest
from collections.abc import Iterator

from byzantine_roles import CBBA, COMMITTED, HIERARCHY, Json, group, load, market, peers
from consensus_protocols import PROTOCOLS
from sizes import count, in_both_sizes
from support import CHECK_FAILED, OK, CliTest

# A role has a name, the groups of its scenario, and the agent that corrupts its messages.
Roles = Iterator[tuple[str, list[Json], str]]
CLIENTS = group("client", 2, "consensus_client", workload=load(8, "200ms"))


def consensus_roles() -> Roles:
    for protocol in PROTOCOLS:
        for agent in "replica[0]", "replica[3]", "client[0]":
            options = {"raft": {"first_leader": 0, "history": 2}} if protocol == "raft" else {}
            yield protocol, [group("replica", 4, protocol, **options), CLIENTS], agent


def auction_roles() -> Roles:
    markets = {name: market(name) for name in ("contract_net", "confirmed_contract_net", "second_price", "vcg", "bertsekas")}
    for name, groups in {**markets, "committed": COMMITTED}.items():
        for agent in "auctioneer[0]", "bidder[0]":
            yield name, groups, agent
    yield "cbba", CBBA, "robot[1]"


def hierarchy_roles() -> Roles:
    for name, rank in {"root": 0, "elector": 1, "manager": 4, "worker": 5}.items():
        yield name, HIERARCHY, f"member[{rank}]"
    yield "owner", HIERARCHY, "owner[0]"
    teams = [group("member", 13, "hierarchy_member", hierarchy_member={"structure": "teams"}), HIERARCHY[1]]
    yield "root of teams", teams, "member[0]"
    yield "leaders of teams", teams, "member[1..4]"


def delivery_roles() -> Roles:
    for order in "fifo", "per_key", "causal", "dag", "sequencer", "atomic_broadcast":
        yield order, peers(order), "peer[0]"
    for order in "sequencer", "atomic_broadcast":
        yield order, peers(order), "peer[3]"
    for layer in "at_most_once", "at_least_once", "fifo":
        yield f"{layer} alone", [{**peers("fifo")[0], "stack": [layer, "traffic"]}], "peer[0]"


class Corruption(CliTest):
    def run_to_verdict(self, content: Json, *arguments: str) -> Json:
        result = self.conclave("run", self.write("a.yaml", json.dumps(content)), "--json", *arguments, timeout=count(120, 1200))
        report: Json = json.loads(result.stdout or "{}")
        aborted = [each for each in report.get("failed", []) if each["status"] == "crashed"]
        self.assertEqual([], aborted, json.dumps(content))
        self.assertIn(result.returncode, (OK, CHECK_FAILED), result.stderr)
        return report

    def check_roles(self, roles: Roles) -> None:
        for name, groups, agent in roles:
            with self.subTest(name, agent=agent):
                # With half of its messages intact, the agent reaches the later steps of its protocol.
                content = {"agents": groups, "stop_at": "4s", "platform": {"star": {"latency": "10ms"}},
                           "faults": [{"behaviour": "corrupt_bytes", "agents": agent, "probability": "50%"}]}
                report = self.run_to_verdict(content, f"--seeds={count(2, 200)}", "--jobs=1")
                self.assertEqual(0, report["without_result"])
                idle_runs = sum(each["runs"] for each in report["warnings"] if each["kind"] == "idle_behaviour")
                self.assertLess(idle_runs, report["runs"])

    @in_both_sizes
    def test_consensus(self) -> None:
        self.check_roles(consensus_roles())

    @in_both_sizes
    def test_auctions(self) -> None:
        self.check_roles(auction_roles())

    @in_both_sizes
    def test_hierarchies(self) -> None:
        self.check_roles(hierarchy_roles())

    @in_both_sizes
    def test_delivery(self) -> None:
        self.check_roles(delivery_roles())

    def test_a_charter_names_only_members_as_peers(self) -> None:
        groups = [group("member", 20, "hierarchy_member", hierarchy_member={"structure": "hybrid"}),
                  group("owner", 1, "job_owner", job_owner={"job": {"tasks": 6, "layers": 3}}, workload={"requests": 6})]
        fault = {"behaviour": "corrupt_bytes", "agents": "member[3..19]", "kinds": ["hierarchy_charter"]}
        self.run_to_verdict({"agents": groups, "stop_at": "1s", "faults": [fault]}, "--seeds=10", "--jobs=1")

    def test_the_root_is_not_blamed_for_a_corrupted_job_number(self) -> None:
        groups = [group("member", 4, "hierarchy_member"),
                  group("owner", 2, "job_owner", job_owner={"job": {"tasks": 1, "work": "1Mf"}}, workload={"requests": 100})]
        fault = {"behaviour": "corrupt_bytes", "agents": "owner[1]", "probability": "50%"}
        report = self.run_to_verdict({"agents": groups, "stop_at": "12s", "faults": [fault]}, "--cause-runs=0")
        self.assertNotIn("nobody has submitted", str(report["checks"]))
        self.assertRegex(str(report["notes"]), r"the root ended \d+ jobs? whose number names the wrong owner")

    def test_a_later_leader_of_raft_does_not_answer_a_corrupted_client(self) -> None:
        groups = [group("replica", 5, "raft", raft={"first_leader": 0}),
                  group("client", 1, "consensus_client", workload={"rate": "10/s", "duration": "20s"})]
        self.run_to_verdict({"seed": 34, "platform": {"star": {"latency": "30ms"}}, "agents": groups,
                             "faults": [{"behaviour": "corrupt_bytes", "agents": "replica[0]", "from": "3s"}]}, "--cause-runs=0")


if __name__ == "__main__":
    unittest.main()
