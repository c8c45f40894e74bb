# PBFT orders the votes, and each replica counts them. Nobody is Byzantine and every property of consensus holds, but some of
# the agreed answers are wrong. Any other consensus protocol can replace `pbft`.
title: replicas agree on wrong answers
seed: 1
platform: { star: { hosts: 11, latency: 10ms } }
crypto: { signatures: modelled }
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
    vote_requester: { voters: voter, consensus_client: { replicas: board } }
    workload: { requests: 40, every: 1s }
  - group: voter
    count: 5
    stack: [model_voter]
    model_voter: { calls: { input_tokens: 2000, output_tokens: 300 }, consensus_client: { replicas: board } }
  - { group: board, count: 4, stack: [vote_tally, pbft] }
stop_at: 60s
checks: [agreement, validity, total_order, result_support]
