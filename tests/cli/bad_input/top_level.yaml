tilte: nothing fits                              #! 1: unknown key `tilte` => did you mean `title`?
seed: -3                                         #! 7: found `-3`, expected an integer
platform: { star: { hosts: 2 } }
network: [message]                               #! 10: found a list, expected a map of options
crypto: { signatures: rsa }                      #! 23: unknown choice `rsa` => expected one of: ed25519, modelled
executor: exakt                                  #! 11: unknown choice `exakt` => did you mean `exact`?
agents: { replica: 4 }                           #! 9: found a map, expected a list
faults: silent                                   #! 9: found `silent`, expected a list
outages:                                         #! 1: found nothing, expected list of: section
heal_at: 1                                       #! 10: `1` lacks its unit => expected a duration
stop_at: 0s                                      #! 10: `0s` is out of range => expected 1ns or more
checks: ~                                        #! 1: found nothing, expected a list
