seed: 1
platform: { star: { hosts: 2 } }
agents:
  - { group: replica, count: 4, stack: [pbft] }
faults:
  - { behaviour: silent, agents: "replica[2..3]" }
  - { behaviour: silent, agents: ["replica[0]", "replica[3]"] }   #! 34: replica[3] is `silent` already from 0ns => line 6 says so
stop_at: 1s
