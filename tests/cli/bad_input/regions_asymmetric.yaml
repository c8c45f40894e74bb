seed: 1
platform:
  regions:
    names: [east, west]
    round_trips:
      - [1ms, 20ms]
      - [21ms, 1ms]                              #! 10: 21ms from west to east, but 20ms back => the matrix must be symmetric
agents: [{ group: replica, count: 4, stack: [pbft] }]
stop_at: 1s
