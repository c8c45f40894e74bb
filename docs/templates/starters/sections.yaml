# Complete inputs for `conclave explain`, which shows the shortest one that has the section or key.
# An error shows the section that shares the most names with the mistake, and prefers the user's own family.
# The tables beside this file hold invented numbers.
---
agents:
  - { group: replica, count: 4, stack: [pbft] }
  - { group: client, stack: [consensus_client], workload: { rate: 10/s, duration: 5s } }
---
agents:
  - { group: replica, count: 4, stack: [pbft] }
  - { group: client, stack: [consensus_client], workload: { rate: 10/s, duration: 5s } }
platform: { star: { latency: 5ms } }
---
agents:
  - { group: replica, count: 4, stack: [pbft] }
  - { group: client, stack: [consensus_client], workload: { rate: 10/s, duration: 5s } }
platform:
  regions: { names: [east, west], round_trips: [[2ms, 70ms], [70ms, 2ms]] }
---
platform: { file: platforms/wan_21_regions.xml }   # shipped, with the regions of AWS
agents:
  - { group: replica, count: 4, stack: [pbft], hosts: [us-east-1, eu-west-1] }
  - group: client
    stack: [consensus_client]
    hosts: ["us-east-1-*"]   # the hosts of the region us-east-1
    workload: { rate: 10/s, duration: 5s }
---
agents:
  - { group: replica, count: 4, stack: [pbft] }
  - { group: client, stack: [consensus_client], workload: { rate: 10/s, duration: 5s } }
platform: { cluster: { racks: 2, uplink_bandwidth: 10Gbps } }
---
agents:
  - { group: replica, count: 4, stack: [pbft] }
  - { group: client, stack: [consensus_client], workload: { rate: 10/s, duration: 5s } }
platform:
  graph: { file: docs/templates/starters/links.csv, columns: { from: source, to: target } }
---
agents:
  - { group: replica, count: 4, stack: [pbft] }
  - { group: client, stack: [consensus_client], workload: { rate: 10/s, duration: 5s } }
network: { transport: tcp }
---
agents:
  - { group: replica, count: 4, stack: [pbft] }
  - { group: client, stack: [consensus_client], workload: { rate: 10/s, duration: 5s } }
crypto: { sign: 20us, verify: 50us }
---
agents:
  - { group: replica, count: 4, stack: [pbft] }
  - group: client
    stack: [consensus_client]
    consensus_client: { bundle: { bytes: 50kB, wait: 20ms } }
    workload: { rate: 1000/s, duration: 1s }
---
agents:
  - { group: replica, count: 4, stack: [pbft], pbft: { context: { facts: { rows: "> 0" } } } }
  - group: client
    stack: [consensus_client]
    consensus_client:
      proposals: [{ name: full, facts: { rows: 9 } }, { name: empty, facts: { rows: 0 } }]
    workload: { requests: 2 }
---
agents:
  - { group: replica, count: 10, stack: [pbft] }
  - { group: client, stack: [consensus_client], workload: { rate: 10/s, duration: 5s } }
faults:
  - { behaviour: crash, agents: "replica[leader]", at: 1s }
  - { behaviour: pause, agents: "replica[1..8]", count: 1, from: 2s, until: 3s }
  - { behaviour: equivocate, agents: "replica[9]" }   # Byzantine
  - { link: slow, by: 50ms, agents: "replica[leader]", from: 4.5s }
---
agents:
  - { group: replica, count: 4, stack: [pbft] }
  - { group: client, stack: [consensus_client], workload: { rate: 10/s, duration: 5s } }
faults:
  - { behaviour: crash, agents: "replica[leader]", at: 1s }
  - { link: loss, probability: 1% }
---
agents:
  - { group: replica, count: 4, stack: [pbft] }
  - { group: client, stack: [consensus_client], workload: { rate: 10/s, duration: 5s } }
faults:
  - { link: loss, probability: 20%, when: { phase: commit, slot: 2 } }
  - { behaviour: crash, agents: "replica[3]", after: { kinds: [prepare] } }
---
agents:
  - { group: replica, count: 4, stack: [pbft] }
  - { group: client, stack: [consensus_client], workload: { rate: 10/s, duration: 5s } }
faults:
  - { behaviour: churn, agents: "replica[3]", up: { mean: 1s }, down: { mean: 200ms }, until: 4s }
---
agents:
  - { group: replica, count: 4, stack: [pbft] }
  - { group: client, stack: [consensus_client], workload: { rate: 10/s, duration: 5s } }
faults:
  - behaviour: second_self
    agents: "replica[0]"
    misses: [{ agents: ["replica[1]"] }]
    tells: [{ agents: ["replica[3]"] }]
    withholds: [{ agents: ["replica[2]"], kinds: [commit] }]
    repeats: [{ kinds: [commit] }]
    alters: [{ agents: ["replica[3]"], field: sequence, says: next }]
---
agents:
  - { group: replica, count: 4, stack: [pbft] }
  - { group: client, stack: [consensus_client], workload: { rate: 10/s, duration: 5s } }
faults:
  - { behaviour: withhold, agents: "replica[3]", when: { role: vote }, shown: { role: new_view } }
---
agents:
  - { group: replica, count: 4, stack: [exactly_once, fifo, pbft] }
  - { group: client, stack: [exactly_once, fifo, consensus_client], workload: { rate: 10/s, duration: 5s } }
messages:
  - { kinds: [reply], delivery: best_effort }
  - { when: { role: vote }, order: none }
---
agents:
  - { group: replica, count: 4, stack: [pbft] }
  - { group: client, stack: [consensus_client], workload: { rate: 10/s, duration: 5s } }
swarm:
  of: replica
  draw: [{ behaviour: crash, at: 1s..4s }, { link: loss, probability: 1%..5% }]
---
agents:
  - { group: replica, count: 4, stack: [pbft] }
  - { group: client, stack: [consensus_client], workload: { rate: 10/s, duration: 5s } }
outages: [{ host: host-3, at: 1s, until: 2s }]
---
agents:
  - { group: replica, count: 4, stack: [pbft] }
  - { group: client, stack: [consensus_client], workload: { rate: 10/s, duration: 5s } }
results: { trace: always }
over_time: { every: 1s, after: 1s }
---
agents:
  - { group: replica, count: 4, stack: [pbft] }
  - { group: client, stack: [consensus_client], workload: { rate: 10/s, duration: 5s } }
stop_at: 10s
checks: [agreement, { progress: { within: 1s } }]
---
agents:
  - { group: replica, count: 4, stack: [pbft] }
  - { group: client, stack: [consensus_client], workload: { rate: 10/s, duration: 5s } }
expect: { values: { performance.latency_ns.p99: "< 50ms" } }
---
agents:
  - group: replica
    count: 4
    stack: [pbft]
    clock: { drift: 500ppm }
    access_link: { upload: 10Mbps }
  - { group: client, stack: [consensus_client], workload: { rate: 10/s, duration: 5s } }
---
agents:
  - group: replica
    count: 4
    stack: [raft]
    disk: { sync: 1ms, jitter: { mean: 500us } }
  - { group: client, stack: [consensus_client], workload: { rate: 10/s, duration: 5s } }
---
agents:
  - group: replica
    count: 4
    stack: [hotstuff]
    stake: { distribution: exponential }
  - { group: client, stack: [consensus_client], workload: { rate: 10/s, duration: 5s } }
---
agents:
  - group: replica
    count: 4
    stack: [hotstuff]
    stake: { file: docs/templates/starters/stake.csv, columns: { stake: weight } }
  - { group: client, stack: [consensus_client], workload: { rate: 10/s, duration: 5s } }
---
agents:
  - group: replica
    count: 4
    stack: [raft]
    members: "replica[0..2]"
    changes: [{ at: 2s, add: "replica[3]" }]
  - { group: client, stack: [consensus_client], workload: { rate: 10/s, duration: 5s } }
---
agents:
  - { group: replica, count: 4, stack: [pbft] }
  - group: client
    stack: [consensus_client]
    workload:
      rate: 10/s
      duration: 10s
      profile: [{ for: 1s, factor: 5 }, { for: 4s, factor: 0 }]
      payload: 1kB
      sizes: { distribution: exponential }
---
agents:
  - { group: replica, count: 4, stack: [pbft] }
  - group: client
    stack: [consensus_client]
    workload:
      replay: { file: docs/templates/starters/log.csv, columns: { time: submitted, payload: bytes } }
---
agents:
  - { group: member, count: 21, stack: [hierarchy_member] }
  - { group: owner, stack: [job_owner], workload: { requests: 3 } }
---
agents:
  - { group: auctioneer, stack: [auctioneer], workload: { requests: 3 } }
  - { group: bidder, count: 4, stack: [bidder] }
---
agents:
  - { group: member, count: 7, stack: [hierarchy_member] }
  - group: owner
    stack: [job_owner]
    workload:
      replay: { file: docs/templates/starters/log.csv, time: submitted, jobs: { run_time: runtime } }
---
agents:
  - group: peer
    count: 5
    stack: [exactly_once, causal, traffic]   # reliable delivery, an order, and a protocol
    workload: { rate: 10/s, duration: 5s }
---
agents:
  - group: peer
    count: 100
    stack: [flood, gossip_peer]
    gossip_peer: { messages: 3 }
    overlay: { random_regular: { degree: 4 } }
---
agents:
  - group: peer
    count: 20
    stack: [flood, gossip_peer]
    gossip_peer: { messages: 3 }
    overlay: { k_out: { k: 3 } }
---
agents:
  - group: peer
    count: 20
    stack: [flood, gossip_peer]
    gossip_peer: { messages: 3 }
    overlay: { small_world: { degree: 4, rewire: 10% } }
---
agents:
  - group: peer
    count: 20
    stack: [flood, gossip_peer]
    gossip_peer: { messages: 3 }
    overlay: { scale_free: { links: 2 } }
---
agents:
  - group: peer
    count: 20
    stack: [flood, gossip_peer]
    gossip_peer: { messages: 3 }
    places: { area: [300, 300] }
network: { range: { within: 150 } }
---
agents:
  - group: peer
    count: 2
    stack: [flood, gossip_peer]
    gossip_peer: { messages: 3 }
    places:
      file: docs/templates/starters/tracks.csv
      columns: { agent: robot, time: t, x: east, y: north }
network: { range: { within: 150 } }
---
agents:
  - group: auctioneer
    stack: [auctioneer]
    auctioneer:
      tasks: [{ name: render, operations: 20Mf, reserve: 80 }]
      criteria:
        - { of: cost, unit: EUR, better: lower, most: 100, weight: 0.7 }
        - { of: quality, unit: share, better: higher, most: 1, weight: 0.3 }
    workload: { requests: 3 }
  - group: bidder
    count: 2
    stack: [bidder]
    bidder:
      members: [{ cost: 10, quality: 0.6 }, { cost: 20, quality: 0.9 }]
---
agents:
  - group: robot
    count: 2
    stack: [cbba]
    cbba:
      tasks: [{ x: 0.2, y: 0.1 }, { x: 0.9, y: 0.8 }]
      travel: shuttle
      members: [{ x: 0, y: 0 }, { x: 1, y: 1 }]
---
agents:
  - { group: member, count: 7, stack: [hierarchy_member] }
  - group: owner
    stack: [job_owner]
    job_owner:
      job: { tasks: 24, layers: 3, work: 20Mf }
    workload: { requests: 3 }
---
agents:
  - group: member
    count: 7
    stack: [hierarchy_member]
    hierarchy_member:
      roles: [{ skill: build, needs: 80, least: 40 }]
      profiles: [{ first: 0, count: 7, abilities: [90, 85] }]
  - { group: owner, stack: [job_owner], workload: { requests: 3 } }
---
agents:
  - group: member
    count: 7
    stack: [hierarchy_member]
    hierarchy_member:
      chart:
        - { manager: 0, reports: [1, 2] }
        - { manager: 1, reports: 3..4 }
        - { manager: 2, reports: 5..6 }
  - { group: owner, stack: [job_owner], workload: { requests: 3 } }
---
agents:
  - group: member
    count: 7
    stack: [hierarchy_member]
    hierarchy_member:
      elastic: { least: 1, start_up: 5s, keep_alive: 20s }
  - { group: owner, stack: [job_owner], workload: { requests: 3 } }
---
agents:
  - { group: replica, count: 4, stack: [pbft], execution: { per_block: 40ms, per_request: 5ms } }
  - { group: client, stack: [consensus_client], workload: { rate: 10/s, duration: 5s } }
---
agents:
  - group: replica
    count: 5
    stack: [raft]
    per_agent: [{ agents: "replica[3]", raft: { election_timeout: 250ms } }]
  - { group: client, stack: [consensus_client], workload: { rate: 10/s, duration: 5s } }
---
agents:
  - group: auctioneer
    stack: [auctioneer]
    auctioneer: { scales: { cost: 100 } }
    workload: { requests: 3 }
  - { group: bidder, count: 4, stack: [bidder] }
---
agents:
  - group: member
    count: 7
    stack: [hierarchy_member]
    hierarchy_member:
      machine: { cores: 1, speed: 1Gf }
  - { group: owner, stack: [job_owner], workload: { requests: 3 } }
---
agents:
  - { group: member, count: 7, stack: [hierarchy_member] }
  - group: owner
    stack: [job_owner]
    job_owner:
      job:
        graph:
          - { work: 20Mf, creates: [{ type: detail, count: 3 }] }
          - { work: 50Mf, after: [0], review: { work: 5Mf, accept: 90% } }
        types: [{ name: detail, work: 10Mf, variation: { distribution: exponential } }]
    workload: { requests: 3 }
---
agents:
  - group: provider
    stack: [model_provider]
    model_provider:
      models:
        - { name: small, first_token: 300ms, per_token: 5ms, accuracy: 80% }
        - { name: large, first_token: 1s, per_token: 20ms, accuracy: 95% }
  - group: user
    stack: [model_client]
    model_client:
      calls:
        turns: { mean: 3 }
        input_tokens: { mean: 2000 }
        output_tokens: { mean: 300 }
        growth: { mean: 100 }
        tool_time: { mean: 1s }
    workload: { requests: 3 }
---
agents:
  - group: provider
    stack: [model_provider]
    model_provider:
      models:
        - { name: small, first_token: 300ms, per_token: 5ms, accuracy: 80% }
        - { name: large, first_token: 1s, per_token: 20ms, accuracy: 95% }
  - group: user
    stack: [model_client]
    model_client:
      calls: { input_tokens: 2000, output_tokens: 300 }
      caller: { model: small, fallbacks: [{ model: large }], pace: { requests: 60 } }
    workload: { requests: 3 }
---
agents:
  - group: provider
    stack: [model_provider]
    model_provider:
      models:
        - { name: small, first_token: 300ms, per_token: 5ms, accuracy: 80% }
        - { name: large, first_token: 1s, per_token: 20ms, accuracy: 95% }
  - group: user
    stack: [model_client]
    model_client:
      calls: { input_tokens: 2000, output_tokens: 300 }
      review: { model: large, calls: { input_tokens: 500, output_tokens: 20 } }
      escalate_to: [{ model: large }]
    workload: { requests: 3 }
---
agents:
  - group: provider
    stack: [model_provider]
    model_provider:
      limits: { requests: 60 }
      models:
        - name: large
          first_token: { mean: 1s }
          per_token: { mean: 20ms }
          cache: { lifetime: 5min }
          prices: { input: 3, output: 15, long_context: { above: 200000, input: 6, output: 22 } }
  - group: user
    stack: [model_client]
    model_client:
      calls: { input_tokens: 2000, output_tokens: 300 }
    workload: { requests: 3 }
---
agents:
  - group: provider
    stack: [model_provider]
    model_provider:
      models:
        - name: small
          recording:
            file: docs/templates/starters/calls.csv
            columns: { input_tokens: read, output_tokens: written }
      replies:
        file: docs/templates/starters/calls.csv
        columns: { input_tokens: read, output_tokens: written }
  - group: user
    stack: [model_client]
    model_client:
      calls:
        recording:
          file: docs/templates/starters/calls.csv
          columns: { input_tokens: read, output_tokens: written }
    workload: { requests: 3 }
---
scenario: scenarios/gallery/pbft.yaml
parameters:
  - grid: { agents.replica.count: [4, 7], platform.star.latency: [1ms, 5ms] }
repetitions: 5
---
scenario: scenarios/gallery/pbft.yaml
designs:
  PBFT: {}
  HotStuff: { agents.replica.stack: [hotstuff] }
metrics: { p99: performance.latency_ns.p99 }
---
scenario: scenarios/gallery/pbft.yaml
set: { crypto.verify: 100us }
parameters:
  - grid: { agents.replica.count: [4, 7], platform.star.latency: [1ms, 5ms] }
derive: { platform.star.hosts: count + 1 }
exclude: [{ agents.replica.count: 7, platform.star.latency: 5ms }]
---
scenario: scenarios/gallery/pbft.yaml
parameters:
  - grid: { agents.replica.count: [4, 7], platform.star.latency: [1ms, 5ms] }
metrics: { p99: performance.latency_ns.p99 }
until: { metric: p99, rel_ci: 0.05, max: 50 }
---
scenario: scenarios/gallery/pbft.yaml
parameters:
  - grid: { platform.star.latency: { range: 1ms..9ms, step: 1ms } }
metrics: { p99: performance.latency_ns.p99 }
limit: { highest: latency, target: { p99: "< 50ms" } }
---
scenario: scenarios/gallery/pbft.yaml
parameters:
  - grid: { agents.replica.count: [4, 7], platform.star.latency: [1ms, 5ms] }
metrics: { p99: performance.latency_ns.p99 }
labels: { count: replicas }
references: { p99: { five hops: 10 * latency } }
figures: [{ x: count, y: p99, series: latency }]
---
scenario: scenarios/gallery/pbft.yaml
parameters:
  - list:   # the first seeds select the settings, and the later ones confirm their effects
      - { seed: 1 }
      - { seed: 1, platform.star.latency: 125us }
      - { seed: 6 }
      - { seed: 6, platform.star.latency: 125us }
repetitions: 5
metrics: { p99: performance.latency_ns.p99 }
sensitivity:
  metric: p99
  settings: [{ path: platform.star.latency, value: 500us, origin: stated }]
---
agents:
  - { group: replica, count: 3, stack: [raft] }
  - { group: client, count: 2, stack: [consensus_client], workload: { requests: 6 } }
explore: { schedules: 500 }
---
agents:
  - { group: auctioneer, stack: [auctioneer], workload: { requests: 3 } }
  - group: bidder
    count: 8
    stack: [bidder]
    host_speed: { distribution: lognormal, mean: 1Gf, shape: 0.5 }
