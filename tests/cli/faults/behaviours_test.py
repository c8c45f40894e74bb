"""Every behaviour strikes around the protocols that it is for; those for any agent around every consensus protocol.

Each is written as its own example in `conclave explain` has it, so the examples are tested too. The program names each
fault that never struck among the warnings of a run.
"""

import json
import os
import re
import unittest
from concurrent.futures import ThreadPoolExecutor

from consensus_protocols import PROTOCOLS, with_option
from sizes import FULL, count, in_both_sizes, sample
from support import CHECK_FAILED, OK, CliTest

# The first leader crashes, so that views change.
STAGE = """\
seed: 7
platform: {{ star: {{ hosts: 9, latency: 500us }} }}
stop_at: 6s
agents:
  - {{ group: replica, count: 7, stack: [{protocol}]{workload}{disk}{context} }}
{clients}faults:
  - {{ behaviour: crash, agents: "{crashed}", at: {crash_at} }}
  - {example}
"""
WORKLOAD = "workload: { requests: 60, every: 50ms }"
CLIENTS = f"  - {{ group: client, count: 2, stack: [consensus_client], {WORKLOAD} }}\n"

# Where a behaviour finds nothing to do, and why.
NO_VIEWS = "Bracha's broadcast has neither views nor timers"
NO_OCCASION = {
    ("equivocate", "raft"): "only the leader sends values, and it is another replica here",
    ("forge_signature", "raft"): "Raft signs nothing",
    ("forge_view_change", "raft"): "only a candidate asks for a new term, and it is another replica here",
    ("forge_view_change", "tendermint"): "Tendermint has no message that asks for the next round",
    ("forge_view_change", "mysticeti"): "Mysticeti has no view change",
    ("forge_view_change", "simplex"): "its example corrupts digests, and a vote to nullify has none",
    ("forge_view_change", "bracha"): NO_VIEWS,
    ("ignore_context", "raft"): "Raft has no context",
    ("ignore_context", "bracha"): "Bracha's broadcast has no context",
    ("impatient", "bracha"): NO_VIEWS,
    ("isolate", "bracha"): "its example selects the leader, and Bracha's broadcast has none",
    ("late_votes", "bracha"): NO_VIEWS,
    ("second_self", "bracha"): NO_VIEWS,
    **{("second_self", protocol): "its example names view 0, and this protocol begins with 1"
       for protocol in ("hotstuff", "simplex", "mysticeti", "raft")},
    ("silent_views", "bracha"): NO_VIEWS,
}
# The first betrays what other protocols have agreed on (scenarios/pipeline), and the second needs the streams of Python.
ELSEWHERE = {"renege", "small_segments"}
# These need a protocol that stores its state, which Bracha's broadcast does not.
OF_DISKS = {"disk_slow", "disk_stall", "power_failure", "process_kill"}

# The other families: where each behaviour strikes. Around the family's other protocols it finds nothing to do.
LAYERS = """\
seed: 7
platform: {{ star: {{ hosts: 6, latency: 500us }} }}
stop_at: 10s
agents:
  - {{ group: replica, count: 6, stack: [{protocol}, traffic], workload: {{ requests: 600, every: 5ms }} }}
faults:
  - {{ link: loss, probability: 5% }}
  - {{ behaviour: crash_recover, agents: "replica[3]", at: 500ms, until: 600ms, state: lost }}
  - {example}
"""
AUCTION = """\
seed: 7
platform: {{ star: {{ hosts: 8, latency: 500us }} }}
stop_at: 15s
agents:
  - group: auctioneer
    count: 1
    stack: [auctioneer]
    auctioneer: {{ mechanism: {protocol}, bidders: replica, tasks: [{{ name: leg, operations: 50Mf, reserve: 60 }}] }}
    workload: {{ requests: 40, every: 250ms }}
  - {{ group: replica, count: 7, stack: [bidder] }}
faults:
  - {example}
"""
SHARED_OUT = """\
seed: 7
platform: {{ star: {{ hosts: 8, latency: 500us }} }}
stop_at: 15s
agents:
  - {{ group: replica, count: 8, stack: [{protocol}], cbba: {{ tasks: 16, capacity: 3, operations: 50Mf }} }}
faults:
  - {example}
"""
HIERARCHY = """\
seed: 7
platform: {{ star: {{ hosts: 22, latency: 500us }} }}
stop_at: 10s
agents:
  - {{ group: replica, count: 21, stack: [hierarchy_member], hierarchy_member: {{ structure: {protocol} }} }}
  - group: owner
    count: 1
    stack: [job_owner]
    job_owner: {{ members: replica, job: {{ tasks: 120, layers: 6, fan_in: 2, work: 20Mf, spread: 50%, bytes: 10kB }} }}
    workload: {{ requests: 2, every: 1s }}
faults:
  - {example}
"""
VOTERS = """\
seed: 7
platform: {{ star: {{ hosts: 7, latency: 500us }} }}
stop_at: 10s
agents:
  - {{ group: provider, count: 1, stack: [model_provider], model_provider: {{ models: [{{ name: m, first_token: 1s }}] }} }}
  - {{ group: user, count: 1, stack: [vote_requester], vote_requester: {{ voters: replica }}, workload: {{ requests: 1 }} }}
  - {{ group: replica, count: 5, stack: [{protocol}], model_voter: {{ calls: {{ input_tokens: 10, output_tokens: 10 }} }} }}
faults:
  - {example}
"""
NUMBERED, ORDERED, CAUSAL = "exactly_once, fifo", "fifo", "exactly_once, causal"
STAGES = {
    "delivery": {NUMBERED: LAYERS, ORDERED: LAYERS, CAUSAL: LAYERS},
    "auction": {"first_price": AUCTION, "second_price": AUCTION, "cbba": SHARED_OUT},
    "hierarchy": {"deep": HIERARCHY, "flat": HIERARCHY},
    "models": {"model_voter": VOTERS},
}
STRIKES = {
    **dict.fromkeys(("early_ack", "false_ack", "replay_late", "starve_window", "withhold_acks"), {NUMBERED, CAUSAL}),
    **dict.fromkeys(("epoch_rollback", "sequence_jump", "slot_equivocation"), {NUMBERED, ORDERED, CAUSAL}),
    **dict.fromkeys(("clock_inflation", "forged_dependency"), {CAUSAL}),
    "nak_storm": {ORDERED},
    **dict.fromkeys(("below_specification", "false_name", "no_show", "overclaim", "ring", "selective_deadline", "shade_bids",
                     "shill", "slow_roll", "snipe", "two_bids", "whitewash", "withdraw_bids"), {"first_price", "second_price"}),
    "fake_second_price": {"second_price"},
    **dict.fromkeys(("phantom_winner", "stale_stamp"), {"cbba"}),
    **dict.fromkeys(("impersonate", "misreport", "over_claim", "report_twice", "stall"), {"deep", "flat"}),
    **dict.fromkeys(("delegate_in_cycles", "favour", "flip_flop", "hoard"), {"deep"}),  # its agent is a manager there
    "claim_and_idle": {"flat"},  # and does tasks itself here
    **dict.fromkeys(("server_errors", "stalled_replies", "wrong_answer"), {"model_voter"}),
}
OF_AUCTIONEERS = {"fake_second_price", "selective_deadline"}


class Behaviours(CliTest):
    def example(self, behaviour):
        """The example of a behaviour, for any kind of message."""
        text = self.conclave("explain", behaviour).stdout
        line = re.search(r"^  - (\{ behaviour: .*\})$", text, re.M).group(1)
        return re.sub(r"(member|bidder|peer)\[", "replica[", re.sub(r", kinds: \[[^]]*\]", "", line))

    def strikes(self, behaviour, stage, protocol):
        example = self.example(behaviour).replace("after: 5000", "after: 500")
        if behaviour in OF_AUCTIONEERS and stage != AUCTION:
            example = example.replace("auctioneer", '"replica[3]"', 1)
        return not self.missed(behaviour, protocol, stage.format(protocol=protocol, example=example))

    @in_both_sizes
    def test_other_families(self):
        listed = json.loads(self.conclave("list", "behaviour", "--json").stdout)
        plays = [(entry["name"], stage, protocol) for entry in listed
                 for protocol, stage in STAGES.get(entry["family"], {}).items()
                 if FULL or protocol == min(STRIKES.get(entry["name"], [protocol]))]
        with ThreadPoolExecutor(os.cpu_count()) as pool:
            struck = list(pool.map(lambda play: self.strikes(*play), plays))
        found = {}
        for (behaviour, _, protocol), strikes in zip(plays, struck):
            found.setdefault(behaviour, set()).update([protocol] if strikes else [])
        self.assertEqual({name: count({min(where)}, where) for name, where in STRIKES.items()}, found)

    def missed(self, behaviour, protocol, scenario):
        """What the program says of a fault that never struck."""
        run = self.conclave("run", self.write(f"{behaviour}-{protocol}.yaml", scenario), "--json", "--no-trace", "--cause-runs=0")
        self.assertIn(run.returncode, (OK, CHECK_FAILED), run.stderr)
        return [warning for warning in json.loads(run.stdout)["warnings"] if f"`behaviour: {behaviour}`" in warning]

    def missed_in_consensus(self, behaviour, protocol):
        alone = protocol == "bracha"  # its replicas broadcast what they are asked for themselves
        example = self.example(behaviour).replace("client[", "replica[" if alone else "client[")
        has_context = behaviour == "ignore_context" and protocol in with_option("context")
        context = f", {protocol}: {{ context: {{ payload_max: {{ bytes: 10B }} }} }}" if has_context else ""
        clients = CLIENTS.replace("every: 50ms", "every: 50ms, payload: 100B") if has_context else CLIENTS
        scenario = STAGE.format(protocol=protocol, example=example, clients="" if alone else clients, context=context,
                                crashed="replica[1]" if '"replica[0]"' in example else "replica[0]",
                                crash_at="5s" if '"replica[leader]"' in example else "300ms",  # or it would select the dead leader
                                workload=f", {WORKLOAD}" if alone else "",
                                disk=", disk: { sync: 1ms }" if behaviour in OF_DISKS else "")
        return self.missed(behaviour, protocol, scenario)

    @in_both_sizes
    def test_each_strikes(self):
        behaviours = [entry["name"] for entry in json.loads(self.conclave("list", "behaviour", "--json").stdout)
                      if entry["family"] in ("consensus", "any") and entry["name"] not in ELSEWHERE]
        self.assertGreaterEqual(len(behaviours), 20)
        pairs = [(behaviour, protocol) for position, behaviour in enumerate(behaviours)
                 for protocol in sample((*PROTOCOLS, *["bracha"] * (behaviour not in OF_DISKS)), len(PROTOCOLS), position)]
        with ThreadPoolExecutor(os.cpu_count()) as pool:
            warnings = dict(zip(pairs, pool.map(lambda pair: self.missed_in_consensus(*pair), pairs)))
        missed = {pair: text for pair, text in warnings.items() if text}
        self.assertEqual(set(NO_OCCASION) & set(pairs), set(missed), missed)


if __name__ == "__main__":
    unittest.main()
