# Two quorums of this size share f replicas, and these may all be liars.
set(source src/protocols/consensus/pbft/pbft.cpp)
replace([[group_{deployment.group.agents,]]
        [[group_{deployment.group.agents, mutated("quorum_one_too_small") ? quorum_of(options, deployment) - 1 :]])
set(scenario tests/mutants/consensus/equivocating.yaml)
set(checker agreement)
