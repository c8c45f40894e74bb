seed: 1
platform: { star: { hosts: 2 } }
agents:
  - { group: job, count: 1, stack: [python_application], python_application: { run: sleeper.py, expected_final_state: exited } }
stop_at: 5s
