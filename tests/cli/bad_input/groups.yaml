seed: 1
platform: { star: { hosts: 2 } }
agents:
  - replica                                      #! 5: found `replica`, expected a group
  - { group: replica, cuont: 4, count: 4, stack: [pbft] }   #! 23: unknown key `cuont` => did you mean `count`?
  - { group: replica, count: 4, stack: [pbft] }  #! 14: there are two groups `replica`
  - { group: "1st", count: 4, stack: [pbft] }    #! 14: `1st` is not a name for a group
  - { group: "a[0]", count: 4, stack: [pbft] }   #! 14: `a[0]` is not a name for a group
  - { group: none, count: 0, stack: [pbft] }     #! 27: `0` is out of range => expected 1 to 4000000
  - { group: many, count: 4000001, stack: [pbft] }   #! 27: `4000001` is out of range
  - { group: hosts, count: 1, stack: [pbft], hosts: ["host-*", ""] }   #! 53: the name of a host is empty
  - { count: 1, stack: [pbft] }                  #! 5: missing key `group` (text)
  - { group: work, count: 1, stack: [pbft], workload: { request: 3 } }   #! 57: unknown key `request` => did you mean `requests`? #! 55: the workload has no end
stop_at: 1s
