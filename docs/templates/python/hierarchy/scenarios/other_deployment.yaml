# Differs from the other scenarios in all that a protocol could take for granted. The owners come first, so the foreman is not
# agent 0. There is only one worker, the network is slow, and the tasks are long and depend on many others.
python: [../unison.py]
platform: { star: { latency: 150ms, bandwidth: 10Mbps, speed: 10Gf } }
agents:
  - group: customer
    count: 3
    stack: [job_owner]
    job_owner: { members: crew, electors: 1, job: { tasks: 12, layers: 3, fan_in: 4, work: 20Gf, spread: 90% } }
    workload: { requests: 2, every: 1min }
  - { group: crew, count: 2, stack: [unison] }
checks: [{ completion: { failed_most: 0 } }]
expect: { verdict: pass }
