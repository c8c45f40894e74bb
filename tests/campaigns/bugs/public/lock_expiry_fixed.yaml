seed: 1
platform: { star: { hosts: 2 } }
agents:
  - { group: server, count: 1, stack: [python_application], python_application: { run: "lock_expiry:server" } }
  - { group: client, count: 1, stack: [python_application], python_application: { run: "lock_expiry:client_fixed" } }
stop_at: 30s
checks: [{ main_returns: { group: client } }]
