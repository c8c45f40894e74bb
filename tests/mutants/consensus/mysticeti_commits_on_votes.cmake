# A wave has two rounds: a quorum of votes commits. A validator that decides through an anchor may find no certificate.
set(source src/protocols/consensus/mysticeti/committer.cpp)
replace([[if (candidate.certificates.authors.weight() >= stake.quorum())]]
        [[if (candidate.votes.authors.weight() >= stake.quorum())]])
set(scenario tests/mutants/consensus/mysticeti_lone_certificate.yaml)
set(checker agreement)
set(explored tests/mutants/consensus/mysticeti_explored.yaml agreement)
