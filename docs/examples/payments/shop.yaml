agents:
  - group: service
    stack: [python_application]
    python_application: { run: uvicorn, arguments: ["service:app", --port, "8000"] }
  - group: client
    stack: [python_application]
    python_application: { run: client.py, arguments: ["http://service-0:8000"] }
stop_at: 10s
strict: true  # every warning fails the run
