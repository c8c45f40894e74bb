seed: 010                                        #! 7: found `010`, expected an integer without leading zeros
platform:
  star:
    hosts: 4.5                                   #! 12: found `4.5`, expected an integer
    latency: 5                                   #! 14: `5` lacks its unit => expected a duration
    bandwidth: 1GB                               #! 16: `1GB` has the unknown unit `GB` => expected a bandwidth
    speed: NaN                                   #! 12: `NaN` is not a quantity => expected a speed
    cores: 18446744073709551616                  #! 12: `18446744073709551616` is too large => expected at most 4294967295
network:
  header: 1e30B                                  #! 11: `1e30B` is too large => expected a size
  loopback: -5us                                 #! 13: `-5us` is negative => expected a duration
crypto:
  sign: 0.5ns                                    #! 9: `0.5ns` is finer than one ns
  verify: 99999999h                              #! 11: `99999999h` is too large
agents:
  - group: replica
    count: "4"                                   #! 12: found `4` in quotes, expected an integer
    stack: [pbft]
    handling: .inf                               #! 15: `.inf` is not a quantity
    workload: { requests: 1, every: 1 day }      #! 37: `1 day` has the unknown unit `day`
heal_at: [1s]                                    #! 10: found a list, expected duration
stop_at: 60 seconds                              #! 10: `60 seconds` has the unknown unit `seconds`
