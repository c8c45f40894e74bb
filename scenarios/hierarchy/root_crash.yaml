# The host of the root dies in the middle of a job. The electors miss it, one of them gets a lease from a majority, stands at the root with
# a higher term, and has everybody take a place again. What is done is said again, what is under way goes on.
title: an elector replaces a root whose host fails
seed: 7
platform: { star: { hosts: 22, latency: 500us, bandwidth: 1Gbps, speed: 1Gf } }
agents:
  - group: member
    count: 21
    stack: [hierarchy_member]
    hierarchy_member: { structure: tree, span: 4, latency: 1ms, message_cost: 200us, electors: 3, election: lease }
    handling: 20us
  - group: owner
    count: 1
    stack: [job_owner]
    job_owner: { job: { tasks: 120, layers: 6, fan_in: 2, work: 200Mf, spread: 50%, bytes: 10kB } }
    workload: { requests: 2, every: 4s }
outages:
  - { host: host-0, at: 800ms }
stop_at: 20s
checks: [{ tree: { orphaned: 2s } }, { completion: { within: 6s, failed_most: 0 } }, assignment_certificate, capacity, prediction]
