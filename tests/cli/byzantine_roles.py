#!/usr/bin/python3
"""What each Byzantine behaviour achieves in each role. faults/byzantine_roles_test.py runs every pair.

As a program, this file prints the table of docs/reference/fault-rules.md.
"""

import dataclasses
import pathlib
from typing import Any

Json = dict[str, Any]
TOLERATED, DETECTED, BEYOND = "tolerated", "detected", "beyond the fault model"
NODE = str(pathlib.Path(__file__).resolve().parents[1] / "programs/node.py")

# Every other behaviour of the catalogue is Byzantine, and needs a role.
BENIGN = """churn clock_drift clock_error clock_freeze clock_step crash crash_recover disk_slow disk_stall isolate pause
    power_failure process_kill server_errors slow small_segments stalled_replies""".split()


@dataclasses.dataclass(frozen=True)
class Role:
    """The lists are names separated by spaces. A behaviour of the family `any` is tolerated unless a list has it."""

    name: str
    groups: list[Json]
    agent: str
    victim: str  # an honest agent that it talks to
    tolerated: str = ""
    detected: str = ""
    beyond: str = ""
    inapplicable: str = ""  # generic behaviours that find nothing to change

    def declared(self) -> dict[str, str]:
        lists = {TOLERATED: self.tolerated, DETECTED: self.detected, BEYOND: self.beyond}
        return {behaviour: result for result, names in lists.items() for behaviour in names.split()}

    def fault(self, behaviour: str) -> Json:
        options: dict[str, Json] = {
            "delay": {"by": "20ms"}, "omit": {"sends": "30%"}, "replay": {"probability": "50%"},
            "equivocate": {"share": "50%" if self.agent.startswith("replica") else "80%"},
            "second_self": {"misses": [{"agents": [self.victim]}], "tells": [{"agents": [self.victim]}]},
            "hidden_lock": {"confidant": self.victim, "roles": ["vote", "proposal"]},
            "starve": {"victims": [self.victim]}, "impatient": {"factor": 1000},
            "selective_deadline": {"victims": [self.victim]}, "phantom_winner": {"winner": self.victim},
            "ring": {"agents": "bidder[0..1]"},
            "shade_bids": {"factor": 0.5}, "renege": {"kinds": ["award"], "fields": ["payment"], "until": "1s"},
            "replay_late": {"after": 3}, "epoch_rollback": {"by": "10s", "probability": "50%", "from": "700ms"},
            "nak_storm": {"naks": 1, "until": "150ms"}, "sequence_jump": {"probability": "30%"},
            "forged_dependency": {"probability": "20%"},
            "twins": {"split": "drawn" if self.agent in ("member[1]", "robot[1]", "voter[0]") else "alternate"},
            "leave_out": {"fields": ["element"]}, "wrong_answer": {"answer": "own"}}
        return {"behaviour": behaviour, "agents": self.agent, **options.get(behaviour, {})}

    def scenario(self, behaviour: str) -> Json:
        """The scenario without the behaviour, but with the situation that it needs."""
        content: Json = {"agents": self.groups, "faults": []}
        first, *others = self.groups
        if behaviour in ("forge_view_change", "collude"):  # colluders choose a plan for each view
            content["faults"] = [{"link": "loss", "probability": "100%", "kinds": ["pre_prepare"], "from": "1s", "until": "5s"}]
        if behaviour == "epoch_rollback":
            content["faults"] = [{"behaviour": "crash_recover", "agents": self.agent, "at": "510ms", "until": "520ms",
                                  "state": "lost"}]
        if behaviour == "ignore_context":
            large = group("large", 1, "consensus_client", workload={"requests": 1, "payload": "2kB"})
            content["agents"] = [{**first, "pbft": {"context": CONTEXT}}, *others, large]
            content["faults"] = [{"behaviour": "replay", "agents": "large"}]  # its invalid request need not complete
        if behaviour == "nak_storm":  # a reliable layer replaces the NAKs
            content["agents"] = [{**first, "stack": first["stack"][1:]}]
        if behaviour == "forged_dependency":  # only retransmissions give the receivers different versions
            content["faults"] = [{"link": "loss", "probability": "10%"}]
            content["agents"] = [{**first, "count": 10, "workload": load(30, "20ms")}]
        if behaviour == "clock_inflation":
            content["agents"] = [{**first, "traffic": {"pattern": "random"}}]
        if behaviour == "withdraw_bids":  # an auction that closes early leaves no time for it
            content["agents"] = [{**first, "auctioneer": {**first["auctioneer"], "bid_window": "100ms"}}, *others]
        if first.get("stack") == ["swim"]:
            content |= {"faults": [{"behaviour": "crash", "agents": "member[7]", "at": "5s"}]}
        if "program" in first:
            content |= {"stop_at": "5s", "checks": ["programs", "operations", "set_full"]}
        return content


def group(name: str, count: int, *stack: str, **options: object) -> Json:
    return {"group": name, "count": count, "stack": list(stack), **options}


def load(requests: int, every: str) -> Json:
    return {"requests": requests, "every": every}


def market(mechanism: str, *layers: str, **options: object) -> list[Json]:
    return [group("auctioneer", 1, *layers, "auctioneer", workload=load(8, "300ms"), **options,
                  auctioneer={"mechanism": mechanism, "tasks": [{"operations": "1Gf"}]}),
            group("bidder", 4, *layers, "bidder", **options)]


def peers(order: str) -> list[Json]:
    return [group("peer", 4, "exactly_once", order, "traffic", traffic={"pattern": "all"}, workload=load(12, "100ms"))]


CONTEXT = {"payload_max": {"bytes": "1kB"}}
CONSENSUS = [group("replica", 4, "pbft"), group("client", 2, "consensus_client", workload=load(8, "200ms"))]
COMMITTED = [*market("second_price", "committed", committed={"messages": ["award"]}), group("replica", 4, "pbft")]
CBBA = [group("robot", 5, "cbba", cbba={"tasks": 5, "neighbours": "ring"})]
HIERARCHY = [group("member", 13, "hierarchy_member", hierarchy_member={"span": 3, "enforce_deadlines": True}),
             group("owner", 1, "job_owner", job_owner={"job": {"tasks": 30, "work": "100Mf"}}, workload=load(4, "1s"))]
GOSSIP = [group("peer", 12, "gossipsub", "gossip_peer", overlay={"random_regular": {"degree": 10}},
                gossip_peer={"messages": 3, "publishers": 1})]
CODED = [group("replica", 4, "coded", "pbft"),
         group("client", 1, "consensus_client", workload={**load(4, "2s"), "payload": "200kB"})]
VOTERS = [group("provider", 1, "model_provider", model_provider={"models": [{"name": "m", "first_token": "100ms"}]}),
          group("user", 1, "vote_requester", vote_requester={"voters": "voter"}, workload=load(6, "1s")),
          group("voter", 5, "model_voter", model_voter={"calls": {"input_tokens": 100, "output_tokens": 10}})]
PROGRAMS = [{"group": "n", "count": 2, "program": [NODE, "broadcast"], "speaks": "maelstrom"},
            group("c", 2, "maelstrom_client",
                  maelstrom_client={"workload": "broadcast", "rate": 10, "time_limit": "1s", "calm": "1s"})]

VOTING = "collude forge_view_change hidden_lock impatient late_votes silent_views starve withhold_votes"
FALSIFYING = "corrupt_bytes forge_signature"
WORKER = {"tolerated": "impersonate over_claim report_twice stall", "detected": f"{FALSIFYING} claim_and_idle misreport"}
DELIVERING = "early_ack epoch_rollback false_ack replay_late sequence_jump starve_window withhold_acks"
ROLES = [
    Role("PBFT primary", CONSENSUS, "replica[0]", "replica[1]", tolerated=VOTING,
         detected=f"{FALSIFYING} equivocate ignore_context replay twins two_faced", inapplicable="second_self"),
    Role("PBFT backup", CONSENSUS, "replica[3]", "replica[1]", tolerated=f"{VOTING} ignore_context two_faced",
         detected=f"{FALSIFYING} replay"),
    Role("consensus client", CONSENSUS, "client[1]", "replica[0]", detected=FALSIFYING, inapplicable="second_self twins"),
    Role("bidder", market("contract_net"), "bidder[0]", "auctioneer[0]", detected="two_bids", inapplicable="twins",
         tolerated="below_specification false_name no_show overclaim ring shade_bids shill slow_roll snipe whitewash "
                   "withdraw_bids"),
    Role("auctioneer", market("second_price"), "auctioneer[0]", "bidder[0]", inapplicable="forge_signature",
         detected="corrupt_bytes fake_second_price second_self selective_deadline twins", beyond="equivocate silent withhold"),
    Role("auctioneer under `committed`", COMMITTED, "auctioneer[0]", "bidder[0]", detected="renege replay second_self twins",
         beyond=f"{FALSIFYING} equivocate silent withhold"),
    Role("CBBA agent", CBBA, "robot[1]", "robot[0]", tolerated="phantom_winner", beyond=f"{FALSIFYING} stale_stamp"),
    Role("worker", HIERARCHY, "member[5]", "member[4]", inapplicable="twins", **WORKER),
    Role("elector", HIERARCHY, "member[1]", "member[0]", **WORKER),
    Role("manager", HIERARCHY, "member[4]", "member[5]", inapplicable="forge_signature",
         tolerated="delegate_in_cycles hoard impersonate over_claim report_twice stall",
         detected="corrupt_bytes favour flip_flop misreport"),
    Role("root", HIERARCHY, "member[0]", "member[4]", tolerated="favour flip_flop over_claim", detected="corrupt_bytes",
         beyond="forge_signature hoard second_self stall twins"),
    Role("peer under `fifo`", peers("fifo"), "peer[3]", "peer[0]", tolerated=f"{DELIVERING} nak_storm",
         detected="corrupt_bytes replay slot_equivocation", inapplicable="forge_signature"),
    Role("peer under `causal`", peers("causal"), "peer[3]", "peer[0]", tolerated=DELIVERING,
         detected="corrupt_bytes forged_dependency replay slot_equivocation", beyond="clock_inflation"),
    Role("gossip relay", GOSSIP, "peer[5]", "peer[1]", tolerated="advertise_only no_forward", inapplicable="forge_signature"),
    Role("primary under `coded`", CODED, "replica[0]", "replica[1]",
         detected=f"{FALSIFYING} equivocate invalid_codeword replay twins two_roots"),
    Role("SWIM member", [group("member", 8, "swim")], "member[3]", "member[0]", tolerated="false_suspicion"),
    Role("model voter", VOTERS, "voter[0]", "provider[0]", tolerated="wrong_answer", inapplicable="forge_signature"),
    Role("Maelstrom node", PROGRAMS, "n[0]", "n[1]", beyond="equivocate leave_out replay twins",
         inapplicable="forge_signature second_self"),
]


def main() -> None:
    print(f"| role | {TOLERATED} | {DETECTED} | {BEYOND} |\n|---|---|---|---|")
    for role in ROLES:
        lists = (role.tolerated, role.detected, role.beyond)
        print(f"| {role.name} |" + "".join(f" {', '.join(f'`{name}`' for name in sorted(each.split()))} |" for each in lists))


if __name__ == "__main__":
    main()
