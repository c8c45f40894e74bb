# Two of three voters lose power between the requests of two candidates. They have synced their votes, so they refuse the second.
# With `agents.voter.voter.durability=none` they forget them, and `one_winner` fails.
title: voters in Python that store their votes
seed: 1
python: [stored_votes.py]
platform: { star: { hosts: 5, latency: 500us } }
agents:
  - { group: voter, count: 3, stack: [voter], disk: { sync: 2ms } }
  - { group: candidate, count: 2, stack: [candidate] }
faults:
  - { behaviour: power_failure, agents: "voter[0..1]", at: 500ms, lasts: 100ms, keeps: 0 }
stop_at: 5s
checks: [one_winner]
