title: a backup has smaller batches than the primary
platform: { star: { hosts: 5, latency: 5ms } }
agents:
  - { group: replica, count: 4, stack: [pbft], pbft: { batch: 10, batch_delay: 20ms }, per_agent: [{ agents: "replica[1]", pbft: { batch: 2 } }] }
  - { group: client, stack: [consensus_client], workload: { requests: 10, burst: 10 } }
expect:
  values: { outcome.consensus.rounds_decided: 1 }
