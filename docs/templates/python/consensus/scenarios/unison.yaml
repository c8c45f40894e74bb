title: four replicas agree on fifty requests
seed: 7
python: [../unison.py]
platform: { star: { latency: 500us, bandwidth: 1Gbps } }
crypto: { sign: 20us, verify: 50us }
agents:
  - { group: replica, count: 4, stack: [unison], handling: 2us }
  - { group: client, stack: [consensus_client], workload: { requests: 50, every: 100ms, payload: 100B } }
stop_at: 10s
checks: [agreement, validity, integrity, total_order, certificates, { progress: { within: 1s } }]
expect: { verdict: pass }
