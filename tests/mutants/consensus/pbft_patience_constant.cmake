# Views that achieve nothing are not followed by longer ones.
set(source src/protocols/consensus/pbft/view_change.cpp)
replace([[view_timer_.leave_views(next - view_.number(), out);]]
        [[view_timer_.leave_views(0, out);]])
set(scenario tests/mutants/consensus/pbft_far_apart.yaml)
set(checker progress)
