seed: 1
platform: {}                                     #! 11: no platform is given => expected one of: file, star, regions, cluster, graph
agents: [{ group: replica, count: 4, stack: [pbft] }]
stop_at: 1s
