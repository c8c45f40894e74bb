# Who takes over a state goes on one slot too late.
set(source src/protocols/consensus/pbft/checkpoints.cpp)
replace([[  execute_in_order(view, out);]]
        [[  log_.jump_to(log_.executed() + 1);
  execute_in_order(view, out);]])
set(scenario tests/mutants/consensus/pbft_state_transfer.yaml)
set(checker total_order)
