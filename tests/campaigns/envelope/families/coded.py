"""The scenarios of the family `consensus` with the layer `coded`, a quarter of them over TCP."""

import dataclasses
from typing import Iterator, Sequence

from draft import Case, Draft, Json
from families import consensus, tcp

BYZANTINE: tuple[Json, ...] = (
    {"behaviour": "two_roots"},
    {"behaviour": "invalid_codeword"},
    {"behaviour": "withhold", "kinds": ["coded_relay", "coded_repair"]},
    {"behaviour": "corrupt_bytes", "kinds": ["coded_relay", "coded_repair"]},
    {"behaviour": "omit", "kinds": ["coded_dispersal"], "sends": "50%"},
)
# A request crosses the network n times from its client. Its proposal then does so up to 3 n times instead of n times.
TRAFFIC_FACTOR = 2


def with_layer(draft: Draft) -> Case:
    any_payload = draft.payload

    def large_payload(sizes: Sequence[int], copies: int) -> int:
        return max(any_payload(sizes, copies) for _ in range(3))

    setattr(draft, "payload", large_payload)
    case = consensus.generate(draft)
    replicas = draft.groups[0]
    replicas["stack"].insert(-1, "coded")
    replicas["coded"] = draft.random.choice([{}, {"threshold": "2kB"}, {"threshold": "2kB", "relays": "by_stake"}])
    for fault in draft.faults:
        if fault.get("behaviour") in ("silent", "omit", "replay", "withhold_votes") and draft.random.random() < 0.7:
            agents = fault["agents"]
            fault.clear()
            fault.update(draft.random.choice(BYZANTINE), agents=agents)
    # The checker needs a large message to the whole group. Raft and a leader that equivocates may send none.
    splits = "raft" in replicas["stack"] or any(fault.get("behaviour") in ("two_faced", "equivocate") for fault in draft.faults)
    payload = int(draft.groups[1]["workload"]["payload"].removesuffix("B"))
    if payload > (2000 if replicas["coded"] else 16384) and not splits:
        case.scenario["checks"].append("coded_consistency")
    case.scenario["title"] = f"coded {replicas['coded'].get('relays', 'each_member')}, {case.scenario['title']}"

    def oracle(outcome: Json) -> Iterator[str]:
        yield from case.oracle(outcome)
        requests = outcome["coded"]["repair"]["requests"]
        if requests > 0 and not draft.faults and not draft.outages:
            yield f"{requests} repair requests without a fault"

    return dataclasses.replace(case, features=case.features | {"coded"}, oracle=oracle,
                               bytes_limit=TRAFFIC_FACTOR * case.bytes_limit)


def generate(draft: Draft) -> Case:
    if draft.seed % 4 != 3:
        return with_layer(draft)
    return dataclasses.replace(tcp.generate(draft, [with_layer]), name=draft.name)
