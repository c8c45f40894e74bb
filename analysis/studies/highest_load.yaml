# How much load does each consensus protocol carry while 99% of the requests take less than a second? Narrow links and large
# requests keep that cheap to simulate. The search tries about 13 of the 99 rates for each protocol.
title: the highest load of consensus under a target for the 99th percentile
scenario:
  platform: { star: { latency: 10ms, bandwidth: 10Mbps } }
  agents:
    - { group: replica, count: 4, stack: [pbft] }
    - group: client
      count: 4
      stack: [consensus_client]
      workload: { arrivals: poisson, rate: 10/s, start: 3s, duration: 10s, payload: 8kB }
  stop_at: 20s
designs:
  PBFT: { agents.replica.stack: [pbft] }
  HotStuff: { agents.replica.stack: [hotstuff] }
  Tendermint: { agents.replica.stack: [tendermint] }
  Simplex: { agents.replica.stack: [simplex] }
  Mysticeti: { agents.replica.stack: [mysticeti] }
  Raft: { agents.replica.stack: [raft] }
parameters:
  - grid: { agents.client.workload.rate: { range: 4/s..200/s, step: 2/s } }
limit: { highest: rate, target: { p99: "< 1s" }, share: 50% }
repetitions: 10
metrics:
  p99: { path: performance.latency_ns.p99, summary: median }
labels: { rate: offered load, p99: 99th percentile }
figures:
  - x: { of: rate, unit: requests/s, log: false }
    y: { of: p99, unit: s, log: true, target: 1 }
    panels: design
