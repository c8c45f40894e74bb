# One replica has a short election timeout, so it replaces the crashed leader after 250 ms, where the others would wait for a second.
# Each seed of `conclave swarm` adds faults of another replica and of the links.
title: Raft with one replica that times out first
seed: 7
platform: { star: { hosts: 6, latency: 5ms } }
agents:
  - group: replica
    count: 5
    stack: [raft]
    raft: { first_leader: 0, heartbeat: 50ms, election_timeout: 1s }
    per_agent:
      - { agents: "replica[3]", raft: { election_timeout: 250ms } }
      - { agents: "replica[3..4]", raft: { heartbeat: 25ms } }
  - { group: client, stack: [consensus_client], workload: { requests: 40, rate: 20/s } }
faults:
  - { behaviour: crash, agents: "replica[0]", at: 1s }
swarm:
  of: "replica[1..4]"
  victims: 1..1
  faults: 1..3
  draw:
    - { behaviour: crash, at: 0s..2s }
    - { behaviour: crash_recover, at: 0s..1s, until: 1s..2s, state: kept }
    - { behaviour: pause, from: 0s..1s, until: 1s..2s }
    - { link: loss, probability: 1%..30%, until: 2s }
    - { link: partition, between: ["replica[0..2]", "replica[3..4]"], from: 0s..1s, until: 1s..2s }
heal_at: 2s
