# One call to the small model answers each task.
include: study_base.inc
title: a single agent
agents:
  - group: user
    stack: [model_client]
    model_client:
      caller: { model: small, retries: 6 }
      calls: { input_tokens: { mean: 2000 }, output_tokens: 600 }
