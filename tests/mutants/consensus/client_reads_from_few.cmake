# Reads are believed as soon as one honest replica confirms them: it may be one that is behind.
set(source src/protocols/consensus/client/reply_quorum.cpp)
replace([[byzantine_quorum(stake.members(), f)]]
        [[honest_witness(f)]])
set(scenario tests/mutants/consensus/pbft_stale_reads.yaml)
set(checker belief)
