# Proposals, prepares and commits leave before they are durable.
set(source src/protocols/consensus/pbft/persistence.cpp)
replace([[.batch = known ? nullptr : batch});
  disk.barrier();]]
        [[.batch = known ? nullptr : batch});]])
replace([[disk.write(slot.certificate);
  disk.barrier();]]
        [[disk.write(slot.certificate);]])
set(scenario tests/mutants/consensus/pbft_stalled_disks.yaml)
set(checker durability)
