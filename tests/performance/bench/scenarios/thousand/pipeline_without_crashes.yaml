# Causal order cannot outlive a sender that crashes for good while one of its messages is lost, so all faulty agents stay up.
include: pipeline.yaml
title: 100 members sell a job of 25 tasks every 5 s for 20 s to 900 contractors; 100 agents are Byzantine
faults:
  - { link: loss, probability: 1% }
  - { link: reorder, probability: 10%, spread: 50ms }
  - { behaviour: no_show, agents: contractor, count: 89 }
  - { behaviour: report_twice, agents: member, count: 10 }
  - { behaviour: two_faced, agents: "board[3]" }
