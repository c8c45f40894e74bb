# A manager gives each task to a writer with the small model. A reviewer with the large model reads the answer, and can
# return it twice. The host's cores are each member's concurrent conversations.
include: study_base.inc
title: a manager with a reviewer
platform: { star: { cores: 256 } }
crypto: { signatures: modelled }
agents:
  - group: provider
    model_provider:
      models:
        - { name: small, first_token: 300ms, per_token: 5ms, prices: { input: 0.5, output: 2 }, accuracy: 70% }
        - { name: large, first_token: 600ms, per_token: 15ms, prices: { input: 3, output: 15 }, accuracy: 90%,
            false_acceptance: 15%, false_rejection: 5% }
  - group: user
    stack: [job_owner]
    job_owner:
      electors: 1
      job:
        graph:
          - skill: write
            calls: { input_tokens: { mean: 2000 }, output_tokens: 600 }
            review: { skill: review, calls: { input_tokens: 300, output_tokens: 20 } }
  - group: member
    count: 3
    stack: [hierarchy_member]
    hierarchy_member:
      structure: flat
      electors: 1
      heartbeat: 0s
      all_cores: true
      caller: { model: small, retries: 6 }
      roles: [{ skill: write }, { skill: review }]
      profiles:
        - { first: 0, abilities: [100, 0, 0] }
        - { first: 1, abilities: [0, 100, 0] }
        - { first: 2, abilities: [0, 0, 100], model: large }
expect: { warnings: [incomplete_work] }
