# A backup collects the view changes that a short NEW-VIEW names, but does not compare the proposals with them.
set(source src/protocols/consensus/pbft/short_new_view.cpp)
replace([[if (!proposes_as_obliged(*news, group_, view.crypto))]]
        [[if (news->view_changes.empty())]])
set(scenario tests/mutants/consensus/pbft_forgetful_digests.yaml)
set(checker agreement)
