seed: 1
platform: { star: { hosts: 2 } }
agents:
  - { group: replica, count: 4, stack: [pbft] }
faults:
  - { link: lost }                               #! 13: unknown link rule `lost` => did you mean `loss`?
  - { link: silent }                             #! 13: unknown link rule `silent` => `silent` is a behaviour: write `behaviour: silent`
  - { behaviour: jitter, agents: replica }       #! 18: unknown behaviour `jitter` => `jitter` is about links: write `link: jitter`
  - { link: slow }                               #! 5: missing key `by` (duration)
  - { link: loss, probability: 2 }               #! 32: `2` lacks its unit
  - { link: loss, agents: replcia }              #! 27: unknown group `replcia` => did you mean `replica`?
  - { link: loss, agents: "host:" }              #! 27: the name of the host is empty
  - { link: loss, agents: "replica[4]" }         #! 27: there is no replica[4]
  - { link: loss, between: [replica] }           #! 28: `between` names 1 sides
  - { link: loss, agents: replica, senders: replica }   #! 5: this fault selects its links in more than one way
  - { link: loss, kinds: [prepair] }             #! 27: unknown kind of message `prepair` => did you mean `prepare`?
  - { link: loss, from: 2s, until: 1s }          #! 36: over at 1s, before it begins at 2s
  - { link: loss, until: 9s }                    #! 26: loses messages until 9s, but the network delivers from 8s on
  - { link: loss, from: 8s }                     #! 25: begins at 8s, when the network delivers from 8s on
  - { link: slow, by: 1ms, from: 10s }           #! 34: begins at 10s, when the run is over at 10s
  - { link: jitter, mean: 1ms, alpha: 2, between: ["replica[0]", "replica[1]"] }        #! 39: `alpha` has no effect here => it belongs to `distribution: pareto`
  - { link: jitter, mean: 1ms, distribution: pareto, alpha: 1, agents: "replica[3]" }   #! 61: a tail of index 1 has no mean
  - { link: bandwidth, limit: 1Mbps, kinds: [prepare] }   #! 45: `kinds` has no effect on the bandwidth of access links
  - { link: duplicate, copies: 9 }               #! 32: `9` is out of range
heal_at: 8s
stop_at: 10s
