# Proposals and votes leave before they are durable.
set(source src/protocols/consensus/hotstuff/persistence.cpp)
replace([[Disk disk(view, out);
  disk.write(stored_state());
  disk.barrier();]]
        [[Disk disk(view, out);
  disk.write(stored_state());]])
replace([[disk.write(stored_state());
  }
  disk.barrier();]]
        [[disk.write(stored_state());
  }]])
set(scenario tests/mutants/consensus/hotstuff_stalled_disks.yaml)
set(checker durability)
