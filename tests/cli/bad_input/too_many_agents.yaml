seed: 1
platform: { star: { hosts: 2 } }
agents:
  - { group: a, count: 3999997, stack: [pbft] }
  - { group: b, count: 4, stack: [pbft] }        #! 24: 4000001 agents with those of the groups before are too many => expected at most 4000000 in all
stop_at: 1s
