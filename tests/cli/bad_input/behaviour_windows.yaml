seed: 1
platform: { star: { hosts: 2 } }
agents:
  - { group: replica, count: 4, stack: [pbft] }
  - { group: client, count: 1, stack: [consensus_client], workload: { requests: 1 } }
faults:
  - { behaviour: silent, agents: "replica[0]", from: 2s, until: 1s }   #! 65: over at 1s, before it begins at 2s
  - { behaviour: silent, agents: "replica[0]", from: 2s, until: 2s }   #! 65: over at 2s, before it begins at 2s
  - { behaviour: silent, agents: "replica[0]", from: 10s }   #! 54: begins at 10s, when the run is over at 10s
  - { behaviour: crash, agents: "replica[0]", at: 11s }      #! 51: begins at 11s, when the run is over at 10s
  - { behaviour: crash_recover, agents: "replica[0]", at: 3s, until: 2s }   #! 70: over at 2s, before it begins at 3s
  - { behaviour: crash, agents: "replica[0]" }               #! 5: `crash` needs exactly one of `at`, `when` and `after`
  - { behaviour: omit, agents: "replica[0]" }                #! 5: `omit` leaves nothing out => give `sends`
  - { behaviour: delay, agents: "replica[0]", by: 2h }       #! 51: `2h` is out of range => expected at most 1h
  - { behaviour: slow, agents: "replica[0]", by: 2h }        #! 50: `2h` is out of range => expected at most 1h
  - { behaviour: replay, agents: "replica[0]", memory: 0 }   #! 56: `0` is out of range => expected 1 to 65536
  - { behaviour: corrupt_bytes, agents: "replica[0]", bits: 2000 }   #! 61: `2000` is out of range => expected 1 to 1024
  - { behaviour: delay, agents: "replica[0]", by: 1ms, kinds: [prepair] }   #! 64: unknown kind of message `prepair` => did you mean `prepare`?
  - { behaviour: delay, agents: "replica[0]", by: 1ms, kinds: prepare }     #! 63: found `prepare`, expected a list of kinds of messages
  - { behaviour: delay, agents: "replica[0]", by: 1ms, kinds: [] }          #! 63: found a list, expected a list of kinds
  # An agent cannot have one behaviour twice at a time.
  - { behaviour: slow, agents: "replica[1]", by: 1ms, until: 5s }
  - { behaviour: slow, agents: "replica[1]", by: 2ms, from: 5s, until: 8s }
  - { behaviour: slow, agents: replica, by: 1ms, from: 7s }   #! 32: replica[1] is `slow` already from 5s until 8s => line 23 says so
stop_at: 10s
