# The leader counts itself while its write is pending, so a single replica answers before the sync (etcd issue 14370).
set(source src/protocols/consensus/raft/replication.cpp)
replace([[if (!await_sync(view, {.name = kEntrySynced, .id = index}, out)) note_holder]]
        [[await_sync(view, {.name = kEntrySynced, .id = index}, out);
  note_holder]])
set(scenario tests/mutants/consensus/raft_single_replica.yaml)
set(checker durability)
