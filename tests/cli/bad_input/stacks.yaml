seed: 1
platform: { star: { hosts: 2 } }
agents:
  - { group: a, count: 4, stack: [pbtf] }        #! 35: unknown protocol `pbtf` => did you mean `pbft`?
  - { group: b, count: 4, stack: [] }            #! 34: the stack is empty
  - { group: c, count: 4, stack: pbft }          #! 34: found `pbft`, expected list of: text
  - { group: d, count: 4, stack: [pbft, pbft] }  #! 35: the protocol `pbft` is not the last of the stack #! 41: `pbft` is in the stack twice
  - { group: e, count: 4, stack: [silent, pbft] }   #! 35: `silent` is a behaviour => behaviours are named in `faults`
  - { group: f, count: 4, stack: [nonsense, pbft] }   #! 35: unknown layer `nonsense`
  - { group: g, count: 4, stack: [[pbft]] }      #! 35: found a list, expected a text
  - { group: h, count: 4 }                       #! 5: missing key `stack` (list of: text)
  - { group: i, count: 4, stakc: [pbft], pbft: { f: 1 } }   #! 27: unknown key `stakc` => did you mean `stack`? #! 5: missing key `stack`
stop_at: 1s
