# Voters answer each task with a simulated language model, and the majority decides. No real service is called.
agents:
  - group: provider
    stack: [model_provider]
    model_provider:
      models: [{ name: small, first_token: 300ms, per_token: 5ms, accuracy: 80% }]
  - group: voter
    count: 5
    stack: [model_voter]
    model_voter: { calls: { input_tokens: 2000, output_tokens: 300 } }
  - group: user
    stack: [vote_requester]
    vote_requester: { voters: voter }
    workload: { rate: 20/min, duration: 4min }
faults:
  - { behaviour: server_errors, agents: provider, probability: 10% }
