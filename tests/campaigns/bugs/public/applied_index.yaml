seed: 1
platform: { star: { hosts: 2 } }
agents:
  - { group: server, count: 1, stack: [python_application], python_application: { run: "applied_index:server" } }
  - { group: client, count: 1, stack: [python_application], python_application: { run: "applied_index:client" } }
stop_at: 30s
checks: [{ main_returns: { group: client } }]
