seed: 1
platform:
  regions:
    names: [east, west, east]                    #! 25: there are two regions `east`
    round_trips:
      - [1ms, 2ms, 3ms]
      - [2ms, 1ms]                               #! 9: 2 round trips in a row for 3 regions
      - [3ms, 4ms, 1ms]
agents: [{ group: replica, count: 4, stack: [pbft] }]
stop_at: 1s
