# How long a small job takes against the span of control: how many report to one manager. Span 0 is what the root chooses itself.
title: turnaround against the span of control
scenario: hierarchy.scenario.yaml
designs: { given span: {}, the root's choice: {} }
parameters:
  - zip:                                       # a message crosses two links
      platform.star.latency: [500us, 5ms]
      agents.member.hierarchy_member.latency: [1ms, 10ms]
  - grid:
      agents.member.hierarchy_member.span: [0, 2, 3, 4, 5, 6, 7, 8, 10, 12, 16, 24, 32, 48, 64, 100, 200, 500, 999]
exclude:
  - { design: given span, agents.member.hierarchy_member.span: 0 }
  - { design: the root's choice, agents.member.hierarchy_member.span: 2..999 }
repetitions: 1
metrics:
  turnaround: median(outcome.hierarchy.jobs[].turnaround_ns)
  chosen: outcome.hierarchy.structure.span
labels: { turnaround: job turnaround, chosen: subordinates per manager, hierarchy_member.latency: latency }
figures:
  - x: { of: chosen, log: true }
    y: { of: turnaround, log: true }
    along: span
    panels: hierarchy_member.latency
