seed: 1
platform: { star: { hosts: 2 } }
network:
  model: flow
  fluid: cm02                                    #! 10: unknown choice `cm02` => expected one of: equal, CM02, LV08
  flow_above: 1MiB                               #! 3: the key `flow_above` has been removed => remove it
  header: 2MiB                                   #! 11: `2MiB` is out of range => expected at most 1MiB
agents: [{ group: replica, count: 4, stack: [pbft] }]
stop_at: 1s
