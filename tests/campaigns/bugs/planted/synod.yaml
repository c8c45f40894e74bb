title: Paxos in Python, no fault
seed: 1
python: [synod.py]
platform: { star: { hosts: 5, latency: 500us } }
agents:
  - { group: node, count: 3, stack: [synod], disk: { sync: 1ms } }
stop_at: 5s
checks: [agreement]
