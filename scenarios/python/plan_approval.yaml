# Two coordinators compete for the attestations of seven agents, of which two lie. All are plain classes, served as remote objects.
# `conclave explore` with `--set 'faults=[]'` finds a failure for each of these changes:
#   --set agents.planner.planner.has_timeout=false           a coordinator waits for ever
#   --set agents.planner.planner.quorum=4 --byzantine 2      two plans are accepted for one slot
title: plain Python classes collect signed attestations from seven hosts
seed: 1
python: [plan_approval_hosts.py]
platform: { star: { hosts: 9, latency: 5ms } }
agents:
  - { group: planner, count: 2, stack: [planner] }
  - { group: attester, count: 7, stack: [attester] }
faults:
  - { behaviour: equivocate, agents: "attester[2]", share: 100% }
  - { behaviour: next_slot, agents: "attester[5]" }
stop_at: 10s
checks: [sound_approval, main_returns]
expect:
  verdict: pass
  values:
    outcome.approval.accepted: 2
