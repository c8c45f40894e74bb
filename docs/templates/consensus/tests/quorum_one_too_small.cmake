# Two quorums of this size need not share an honest replica, so both of the leader's proposals are decided.
set(source unison.cpp)
replace([[quorum_(byzantine_quorum(n_, options.f.value_or(most_faulty(n_))))]]
        [[quorum_(byzantine_quorum(n_, options.f.value_or(most_faulty(n_))) - 1)]])
set(scenario scenarios/two_leaders.yaml)
set(checker agreement)
