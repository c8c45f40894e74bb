# The provider of the workers' model pauses for much longer than the deadline of a task. Managers cannot tell how long a call will
# wait, so they accuse nobody for the time in which a subordinate has a task with calls.
title: waiting for a language model is no offence
seed: 7
agents:
  - { group: provider, stack: [model_provider], model_provider: { models: [{ name: model, first_token: 100ms }] } }
  - { group: member, count: 4, stack: [hierarchy_member], hierarchy_member: { enforce_deadlines: true, caller: { model: model } } }
  - group: owner
    stack: [job_owner]
    job_owner: { job: { tasks: 12, calls: { input_tokens: 100, output_tokens: 10 } } }
    workload: { requests: 1 }
faults: [{ behaviour: pause, agents: provider, at: 400ms, until: 6s }]
expect:
  values:
    outcome.hierarchy.job_ends.completed: 1
    outcome.hierarchy.waste.repeated_executions: 2
    outcome.hierarchy.waste.accusations: 0
