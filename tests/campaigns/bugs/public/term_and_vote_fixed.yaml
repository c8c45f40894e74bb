seed: 1
platform: { star: { hosts: 4 } }
agents:
  - { group: server, count: 1, stack: [python_application], python_application: { run: "term_and_vote:voter_fixed" } }
  - { group: register, count: 1, stack: [python_application], python_application: { run: "term_and_vote:register" } }
  - { group: client, count: 1, stack: [python_application], python_application: { run: "term_and_vote:client" } }
  - { group: rival, count: 1, stack: [python_application], python_application: { run: "term_and_vote:rival" } }
stop_at: 30s
checks: [{ main_returns: { group: client } }]
