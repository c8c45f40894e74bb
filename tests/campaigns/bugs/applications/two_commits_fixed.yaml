# An order and its invoice are one transaction.
seed: 1
platform: { star: { hosts: 2 } }
agents:
  - group: server
    count: 1
    stack: [python_application]
    python_application: { run: shop_server.py, arguments: [fixed] }
  - group: client
    count: 1
    stack: [python_application]
    python_application: { run: "shop_clients:two_commits", arguments: [fixed], expected_final_state: exited }
stop_at: 30s
