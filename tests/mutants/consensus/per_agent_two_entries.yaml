title: two entries give the primary an option each
platform: { star: { hosts: 5, latency: 5ms } }
agents:
  - group: replica
    count: 4
    stack: [pbft]
    pbft: { batch: 10, batch_delay: 20ms }
    per_agent:
      - { agents: "replica[0]", pbft: { batch: 2 } }
      - { agents: "replica[0..1]", pbft: { resend: 2s } }
  - { group: client, stack: [consensus_client], workload: { requests: 10, burst: 10 } }
expect:
  values: { outcome.consensus.rounds_decided: 5 }
