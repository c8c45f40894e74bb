title: 50 members under churn and 2% loss
seed: 1
platform: { star: { hosts: 50, latency: 2ms } }
agents:
  - { group: member, count: 50, stack: [swim] }
faults:
  - { behaviour: churn, agents: member, up: 5min, down: 30s, state: lost, until: 90s }
  - { link: loss, probability: 2% }
stop_at: 240s
checks: [failure_detection, membership_accuracy]
