# Of five voters, one is Byzantine and one crashes. Polls end as soon as three voters agree, and otherwise at the deadline.
title: five voters, of which one is Byzantine and one crashes
seed: 1
platform: { star: { hosts: 7, latency: 10ms } }
agents:
  - group: provider
    count: 1
    stack: [model_provider]
    model_provider:
      models:
        - { name: small, first_token: { mean: 400ms }, per_token: 10ms, prices: { input: 1, output: 4 }, accuracy: 80% }
  - group: user
    count: 1
    stack: [vote_requester]
    vote_requester: { voters: voter, early: true, deadline: 30s }
    workload: { requests: 100, every: 1s }
  - { group: voter, count: 5, stack: [model_voter], model_voter: { calls: { input_tokens: 2000, output_tokens: 300 } } }
faults:
  - { behaviour: wrong_answer, agents: "voter[0]", answer: common }
  - { behaviour: crash, agents: "voter[4]", at: 50s }
stop_at: 5min
checks: [result_support]
expect: { warnings: [incomplete_work] }
