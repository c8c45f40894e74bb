# Everybody reports to the root, who takes a millisecond and a half for each message: hearing sixty heartbeats leaves it no time. It
# comes to its own beats too late, again and again, and makes a tree of half the span, and once more if that is not enough.
title: an overloaded root reduces its span
seed: 7
platform: { star: { hosts: 62, latency: 500us, bandwidth: 1Gbps, speed: 1Gf } }
agents:
  - group: member
    count: 60
    stack: [hierarchy_member]
    hierarchy_member: { structure: flat, latency: 1ms, message_cost: 100us, overload: 50ms, calm: 2s, timeout: 2s, lease: 3s, join_within: 3s }
    handling: 1500us
  - group: owner
    count: 1
    stack: [job_owner]
    job_owner: { retry: 20s, job: { tasks: 400, layers: 4, fan_in: 1, work: 1Gf, bytes: 1kB } }
    workload: { requests: 1, every: 1s }
stop_at: 40s
checks: [{ tree: { orphaned: 4s } }, { completion: { within: 35s, failed_most: 0 } }, { reorganisations: { calm: 2s, most: 4, per: 10s } }]
