# Of 13 witnesses, one forges signatures, two sign something else, and one crashes after it has answered some rounds.
title: a coordinator in asyncio reports invalid, inconsistent and missing attestations
seed: 7
python: [attestations.py]
platform: { star: { hosts: 14, latency: 5ms } }
agents:
  - { group: coordinator, count: 1, stack: [coordinator], coordinator: { rounds: 10, timeout: 200ms } }
  - { group: witness, count: 13, stack: [witness] }
faults:
  - { behaviour: forge_signature, agents: "witness[0]" }
  - { behaviour: equivocate, agents: "witness[1]", share: 100% }
  - { behaviour: wrong_round, agents: "witness[2]" }
  - { behaviour: crash, agents: "witness[3]", at: 250ms }
stop_at: 10s
checks: [no_false_reports]
expect:
  verdict: pass
  values:
    outcome.attestations.certified: 10
    outcome.attestations.invalid: 10
    outcome.attestations.inconsistent: 20
    outcome.attestations.missing: 1..9
