seed: 1
platform:
  regions:
    names: [east, "we*st"]                       #! 19: `we*st` is not a name for a region
    round_trips: [[1ms, 2ms]]                    #! 18: 1 rows for 2 regions
agents: [{ group: replica, count: 4, stack: [pbft] }]
stop_at: 1s
