# The small model answers each task five times, and the majority wins.
include: study_base.inc
title: a vote of five
agents:
  - group: user
    stack: [vote_requester]
    vote_requester:
      samples: 5
      caller: { model: small, retries: 6 }
      calls: { input_tokens: { mean: 2000 }, output_tokens: 600 }
