# Who hears of no leader starts a term at once, whatever the others would say to that.
set(source src/protocols/consensus/raft/elections.cpp)
replace([[options_.pre_vote ? Role::pre_candidate : Role::candidate]]
        [[Role::candidate]])
set(scenario scenarios/schedules/raft_deaf_replica.yaml)
set(checker progress)
