# A follower learns the commit index only together with new entries, so it never executes the last one.
set(source src/protocols/consensus/raft/replication.cpp)
replace([[if (append.commit > commit_)]] [[if (append.commit > commit_ && !append.entries.empty())]])
set(scenario tests/mutants/consensus/raft_last_entry.yaml)
set(checker catch_up)
