# The network duplicates some results, which must not be counted twice.
title: a foreman and eight workers do three jobs
seed: 7
platform: { star: { latency: 500us, bandwidth: 1Gbps, speed: 1Gf } }
agents:
  - { group: member, count: 9, stack: [unison], handling: 20us }
  - group: owner
    stack: [job_owner]
    job_owner: { electors: 1, job: { tasks: 60, layers: 4, fan_in: 2, work: 20Mf, spread: 50% } }
    workload: { requests: 3, every: 100ms }
faults:
  - { link: duplicate, kinds: [unison_result], probability: 20% }
stop_at: 10s
stop_after_work: 2s
checks: [{ completion: { within: 5s, failed_most: 0 } }]
expect: { verdict: pass }
