# A replica restarts from its disk with its last vote, but without its lock and its highest certificate.
set(source src/protocols/consensus/hotstuff/persistence.cpp)
replace([[  untold_ = 0;]]
        [[  untold_ = 0;
  lock_ = {};
  high_ = genesis_certificate();]])
set(scenario tests/mutants/consensus/hotstuff_locked_power_failure.yaml)
set(checker agreement)
