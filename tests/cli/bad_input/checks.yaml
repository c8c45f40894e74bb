seed: 1
platform: { star: { hosts: 2 } }
agents:
  - { group: replica, count: 4, stack: [pbft] }
stop_at: 10s
checks:
  - agreememt                                    #! 5: unknown checker `agreememt` => did you mean `agreement`?
  - progress: { whitin: 5s }                     #! 17: unknown key `whitin` => did you mean `within`?
  - { progress: { within: 5s }, agreement: {} }  #! 5: found a map, expected a checker such as
  - [agreement]                                  #! 5: found a list, expected a checker such as
  - progress: [5s]                               #! 15: found a list, expected a map of options
  -                                              #! 3: found nothing, expected a checker such as
