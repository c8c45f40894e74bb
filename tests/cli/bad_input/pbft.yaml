seed: 1
platform: { star: { hosts: 8 } }
agents:
  - { group: narrow, count: 4, stack: [pbft], pbft: { checkpoint: 100, window: 50 } }   #! 80: a window of 50 slots never reaches the next checkpoint, every 100
  - { group: slow, count: 4, stack: [pbft], pbft: { batch_delay: 3s, view_timeout: 2s } }   #! 66: a primary would be given up while it waits for its batch to fill
stop_at: 1s
