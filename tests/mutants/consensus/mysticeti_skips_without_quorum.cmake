# Less than a third of the validators suffice for a skip, although the others can still certify the leader.
set(source src/protocols/consensus/mysticeti/committer.cpp)
replace([[slot.abstainers.weight() >= stake.quorum()]]
        [[slot.abstainers.weight() >= stake.most_faulty()]])
set(scenario tests/mutants/consensus/mysticeti_missed_leader.yaml)
set(checker agreement)
set(explored tests/mutants/consensus/mysticeti_explored.yaml agreement)
