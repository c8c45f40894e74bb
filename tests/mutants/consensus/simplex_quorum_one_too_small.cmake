# Two quorums of this size need not share an honest replica.
set(source src/protocols/consensus/simplex/simplex.cpp)
replace([[quorum_(stake_.quorum())]]
        [[quorum_(mutated("simplex_quorum_one_too_small") ? stake_.quorum() - 1 : stake_.quorum())]])
set(scenario tests/mutants/consensus/simplex_split.yaml)
set(checker agreement)
set(explored tests/mutants/consensus/simplex_explored.yaml agreement)
