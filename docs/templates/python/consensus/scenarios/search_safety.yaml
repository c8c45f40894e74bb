# Searches for a violation of safety under any fault, also with a Byzantine leader. Once your protocol replaces its leader and
# retransmits, delete `promised_checks`, so that progress is checked too.
python: [../unison.py]
platform: { star: { latency: 5ms } }
agents:
  - { group: replica, count: 4, stack: [unison] }
  - { group: client, count: 2, stack: [consensus_client], workload: { requests: 6, every: 100ms } }
promised_checks: false
checks: [agreement, validity, integrity, total_order, certificates, belief]
explore: { schedules: 2000 }
expect: { verdict: pass }
