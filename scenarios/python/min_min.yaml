title: a scheduler in Python plans a layered job of uneven tasks
seed: 7
python: [min_min.py]
platform: { star: { hosts: 10, latency: 500us, speed: 1Gf } }
agents:
  - group: member
    count: 9
    stack: [hierarchy_member]
    hierarchy_member: { structure: flat, scheduler: min_min, data: direct }
  - group: owner
    count: 1
    stack: [job_owner]
    job_owner: { job: { tasks: 60, layers: 5, fan_in: 2, work: 200Mf, spread: 90% } }
    workload: { requests: 1, start: 1s }
stop_at: 30s
checks: [{ completion: { within: 20s, failed_most: 0 } }]
expect: { verdict: pass }
