seed: 1
platform:
  star:
    hosts: 0                                     #! 12: `0` is out of range => expected 1 to 1000000
    bandwidth: 0bps                              #! 16: `0bps` is out of range => expected 1bps or more
    speed: 0f                                    #! 12: `0f` is out of range => expected 1f or more
    cores: 0                                     #! 12: `0` is out of range => expected 1 to 4096
agents: [{ group: replica, count: 4, stack: [pbft] }]
stop_at: 1s
