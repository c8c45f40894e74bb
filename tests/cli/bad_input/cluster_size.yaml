seed: 1
platform:
  cluster:
    { racks: 2000, hosts: 1000, uplink_bandwidth: 0Gbps }  #! 5: 2000 times 1000 hosts are too many => expected at most 1000000 #! 51: `0Gbps` is out of range
agents: [{ group: replica, count: 4, stack: [pbft] }]
stop_at: 1s
