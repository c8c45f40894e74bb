seed: 1
platform: { star: { hosts: 2 } }
agents:
  - { group: server, count: 1, stack: [python_application], python_application: { run: "closed_reply:server" } }
  - { group: client, count: 1, stack: [python_application], python_application: { run: "closed_reply:client_fixed" } }
stop_at: 30s
checks: [{ main_returns: { group: client } }]
