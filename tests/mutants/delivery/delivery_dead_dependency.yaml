# The first message is given up, and some of the others depend on it.
seed: 1
platform: { star: { hosts: 2 } }
agents:
  - group: peer
    count: 2
    stack: [exactly_once, dag, traffic]
    exactly_once: { attempts: 3 }
    dag: { after_dead_letter: hold }
    traffic: { requires: 50% }
    workload: { requests: 10, every: 100ms }
faults:
  - { link: loss, kinds: [traffic_item], when: { fields: { number: 1 } } }
stop_at: 60s
checks: [dependency_order]
