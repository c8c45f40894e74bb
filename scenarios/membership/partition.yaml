# Each side declares the other dead and stops talking to it. With `reconnect_interval: 0s`, as in memberlist alone,
# the group stays split.
title: SWIM recovers from a partition of three minutes
seed: 1
platform: { star: { hosts: 16, latency: 500us } }
agents:
  - { group: member, count: 16, stack: [swim] }
faults:
  - { link: partition, between: ["member[0..5]", "member[6..15]"], from: 10s, until: 190s }
heal_at: 190s
stop_at: 600s
checks: [membership_accuracy]
