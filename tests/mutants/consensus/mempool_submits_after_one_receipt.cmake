# A client submits its bundle as soon as one other client has stored it.
set(source src/protocols/consensus/client/mempool.cpp)
replace([[!is_certified(unsubmitted_.begin()->second)]]
        [[unsubmitted_.begin()->second.receipts.count() < 2]])
set(scenario tests/mutants/consensus/mempool_slow_members.yaml)
set(checker availability)
