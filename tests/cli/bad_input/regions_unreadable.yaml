seed: 1
platform:
  regions:
    names: [east, west]
    round_trips: [[1ms, 2ms], [2, 1ms]]          #! 32: `2` lacks its unit
agents: [{ group: replica, count: 4, stack: [pbft] }]
stop_at: 1s
