# The setting that all scenarios of this folder share. None of them sets a timer.
seed: 1
strict: true
platform:
  regions:
    names: [a, b, c, d]
    round_trips: [[4ms, 64ms, 112ms, 148ms], [64ms, 4ms, 172ms, 108ms], [112ms, 172ms, 4ms, 246ms], [148ms, 108ms, 246ms, 4ms]]
    hosts: 253
