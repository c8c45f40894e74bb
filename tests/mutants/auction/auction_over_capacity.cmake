# A bidder takes one task more than its capacity.
set(source src/protocols/auction/bidder.cpp)
replace([[const bool room = used() < options_.capacity && commitments_.bears(view.now, work) &&]]
        [[const bool room = used() <= options_.capacity &&]])
set(scenario tests/mutants/auction/auction_one_bidder.yaml)
set(checker auction_holders)
