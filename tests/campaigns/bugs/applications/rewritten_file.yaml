# A file is emptied and then written again.
seed: 1
platform: { star: { hosts: 2 } }
agents:
  - group: server
    count: 1
    stack: [python_application]
    python_application: { run: shop_server.py }
  - group: client
    count: 1
    stack: [python_application]
    python_application: { run: "shop_clients:rewritten_file", expected_final_state: exited }
stop_at: 30s
