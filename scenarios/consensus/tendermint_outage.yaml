# Ten replicas in a generated cluster of racks. One host is off for two seconds and one access link for half a second. Who was away
# asks for the decisions that it missed when it hears of a later height.
title: Tendermint recovers from outages of a host and a link
seed: 3
platform: { cluster: { racks: 5, hosts: 3 } }
crypto: { sign: 20us, verify: 50us }
agents:
  - { group: replica, count: 10, stack: [tendermint], tendermint: { timeout: 50ms }, handling: 2us }
  - group: client
    count: 1
    stack: [consensus_client]
    consensus_client: { ask: all }
    workload: { requests: 40, every: 100ms }
outages:
  - { host: rack-3-host-0, at: 1s, until: 3s }
  - { link: rack-2-host-2.link, at: 1500ms, until: 2s }
heal_at: 3s
stop_at: 20s
checks: [agreement, validity, integrity, { progress: { within: 1s } }]
