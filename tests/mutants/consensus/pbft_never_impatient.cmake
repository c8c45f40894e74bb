# Nobody ever gives up on a primary.
set(source src/protocols/consensus/pbft/pbft.cpp)
replace([[view_timer_.await_request(view.now, awaited, out);]]
        [[view_timer_.await_request(view.now, std::nullopt, out);]])
set(scenario tests/mutants/consensus/pbft_silent_primary.yaml)
set(checker deadlock)
