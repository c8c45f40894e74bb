# A quorum is everyone, so one silent replica stops them all.
set(source src/protocols/consensus/pbft/pbft.cpp)
replace([[group_{deployment.group.agents,]]
        [[group_{deployment.group.agents, mutated("quorum_of_all") ? deployment.group.agents.count :]])
set(scenario tests/mutants/consensus/pbft_one_silent.yaml)
set(checker progress)
