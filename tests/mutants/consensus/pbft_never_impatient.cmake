# Nobody ever gives up on a primary.
set(source src/protocols/consensus/pbft/pbft.cpp)
replace([[arrival ? out.set_timer({kViewTimer}, timeout) : out.cancel_timer({kViewTimer});]]
        [[static_cast<void>(timeout);
  if (!arrival) out.cancel_timer({kViewTimer});]])
set(scenario tests/mutants/consensus/pbft_silent_primary.yaml)
set(checker deadlock)
