seed: 1
platform: { star: { hosts: 2 } }
agents:
  - { group: replica, count: 4, stack: [pbft] }
faults:
  - silent                                       #! 5: found `silent`, expected a fault
  - { behaviour: slient, agents: replica }       #! 18: unknown behaviour `slient` => did you mean `silent`?
  - { behaviour: silent }                        #! 5: missing key `agents` (agents)
  - { agents: replica }                          #! 5: missing key `behaviour` (text)
  - { behaviour: silent, agents: { group: replica } }   #! 34: found a map, expected agents such as
  - { behaviour: silent, agents: replcia }       #! 34: unknown group `replcia` => did you mean `replica`?
  - { behaviour: silent, agents: "replica[4]" }  #! 34: there is no replica[4] => agents count from 0: the last one is replica[3]
  - { behaviour: silent, agents: "replica[2..4]" }   #! 34: there is no replica[4]
  - { behaviour: silent, agents: "replica[2..1]" }   #! 34: `replica[2..1]` does not name agents
  - { behaviour: silent, agents: "replica[-1]" }   #! 34: `replica[-1]` does not name agents
  - { behaviour: silent, agents: "replica[99999999999]" }   #! 34: `replica[99999999999]` does not name agents
  - { behaviour: silent, agents: ["replica[1]", clinet] }   #! 49: unknown group `clinet`
  - { behaviour: silent, agents: [] }            #! 34: no agents are named
  - { behaviour: silent, agents: "replica[0]", loud: true }   #! 48: unknown key `loud`
stop_at: 1s
