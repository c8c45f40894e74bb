# A replica syncs before its commit, but has not written its prepared certificate.
set(source src/protocols/consensus/pbft/persistence.cpp)
replace([[disk.write(slot.certificate);]]
        [[]])
set(scenario tests/mutants/consensus/pbft_power_failure_then_view_change.yaml)
set(checker durability)
