# One replica of three holds 34% of the stake. Each of its two instances forms a quorum of 67 with one of the others.
# With `--set 'agents.replica.stake=[32, 34, 34]'` neither does, and agreement holds.
title: twins with just over a third of the stake fork Tendermint
seed: 7
platform: { star: { hosts: 5, latency: 500us } }
crypto: { signatures: modelled }
agents:
  - { group: replica, count: 3, stack: [tendermint], stake: [34, 33, 33] }
  - { group: client, count: 2, stack: [consensus_client], workload: { requests: 3 } }
faults:
  - { behaviour: twins, agents: "replica[0]" }
  - { link: partition, between: [["replica[2]", "client[0]"], ["replica[1]", "client[1]"]], until: 5s }
stop_at: 20s
checks: [agreement, certificates, forensics]
expect:
  verdict: fail
  because: more than a third of the stake is Byzantine
  checks: { agreement: fail, total_order: fail, durability: fail }
