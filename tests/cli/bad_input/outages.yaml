seed: 1
platform: { star: { hosts: 2 } }
agents:
  - { group: replica, count: 4, stack: [pbft] }
outages:
  - host-0                                       #! 5: found `host-0`, expected a map of options
  - { at: 1s }                                   #! 5: this outage names neither a host nor a link
  - { host: a, link: b, at: 1s }                 #! 22: an outage is of a host or of a link, not of both
  - { host: a }                                  #! 5: missing key `at` (duration)
  - { host: "", at: 1s }                         #! 5: the name of what is off is empty
  - { host: a, at: 2s, until: 2s }               #! 31: over at 2s, before it begins at 2s
  - { link: a, at: 10s, until: 11s }             #! 20: begins at 10s, when the run is over at 10s
  - { link: a, form: 1s, at: 1s }                #! 16: unknown key `form`
heal_at: 11s                                     #! 10: heals at 11s, when the run is over at 10s
stop_at: 10s
