# A replica has a vote for every candidate.
set(source src/protocols/consensus/raft/elections.cpp)
replace([[ && term_.may_vote_for(from);]]
        [[;]])
set(scenario tests/mutants/consensus/raft_two_candidates.yaml)
set(checker agreement)
