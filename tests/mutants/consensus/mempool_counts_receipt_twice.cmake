# Each copy of a receipt counts as that of another member.
set(source src/protocols/consensus/client/mempool.cpp)
replace([[bundle.receipts.add(rank, members_.count);]]
        [[bundle.receipts.add((members_.rank(view.self) + bundle.receipts.count()) % members_.count, members_.count);]])
set(scenario tests/mutants/consensus/mempool_slow_members.yaml)
set(checker availability)
