title: Paxos in C++, no fault
seed: 1
platform: { star: { hosts: 5, latency: 500us } }
agents:
  - { group: node, count: 3, stack: [planted_paxos], disk: { sync: 1ms } }
stop_at: 5s
checks: [agreement]
