# The indirect rule takes any certificate that the validator has, also one that the anchor does not descend from.
set(source src/protocols/consensus/mysticeti/committer.cpp)
replace([[if (candidate.certificates.contains(position))]]
        [[if (candidate.certificates.contains(position) || candidate.certificates.authors.weight() > 0)]])
set(scenario tests/mutants/consensus/mysticeti_lone_certificate.yaml)
set(checker agreement)
set(explored tests/mutants/consensus/mysticeti_explored.yaml agreement)
