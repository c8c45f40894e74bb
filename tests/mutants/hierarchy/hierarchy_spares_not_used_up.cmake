# A backfilled task leaves the spare cores to the next one too.
set(source src/protocols/hierarchy/team/detail/reservation.cpp)
replace([[if (end > start_) spare_ = spare_.less(needs);]]
        [[]])
set(scenario tests/mutants/hierarchy/hierarchy_backfilled.yaml)
set(checker expect)
