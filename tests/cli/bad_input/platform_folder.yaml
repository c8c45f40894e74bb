seed: 1
platform: { file: ../../unit }                      #! 19: `../../unit` is not a file
agents: [{ group: replica, count: 4, stack: [pbft] }]
stop_at: 1s
