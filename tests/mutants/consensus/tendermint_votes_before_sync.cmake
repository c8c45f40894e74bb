# Proposals and votes leave before they are durable.
set(source src/protocols/consensus/tendermint/persistence.cpp)
replace([[disk.write(std::move(step));
  disk.barrier();]]
        [[disk.write(std::move(step));]])
set(scenario tests/mutants/consensus/tendermint_stalled_disks.yaml)
set(checker durability)
