seeds: 20   #! 1: unknown key `seeds` => a scenario has one `seed`; for several, give `--seeds 20`
platform: { regions: [us-east-1, eu-west-1] }   #! 22: found a list, expected a map of options
agents:
  - { group: node, count: 4, stack: [raft] }
faults:
  - { behaviour: lie, agents: "node[0]" }   #! 18: unknown behaviour `lie` => expected one of
  - { behaviour: crash, agents: "node[follower]", at: 2s }   #! 33: `node[follower]` does not name agents => expected such as `node`
  - { link: loss, agents: "node[leader]" }   #! 27: the leader is not known before the run => select only `[leader]` and give a time
  - { link: loss, agents: "node[leader]", from: 0s }   #! 49: no agent is known to lead before the run begins
  - { link: delay, agents: "node[leader]" }   #! 13: unknown link rule `delay` => `jitter`: adds a random delay
