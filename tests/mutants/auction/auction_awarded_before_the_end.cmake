# A task is awarded again before its last contract is over, and nobody is told.
set(source src/protocols/auction/auctioneer_contracts.cpp)
replace([[const Duration left = session.states[at].contract->vacated - view.now + options_.grace;]]
        [[const Duration left = (session.states[at].contract->vacated - view.now) / 8;]])
replace([[if (end != ContractEnd::declined) {]]
        [[if (end == ContractEnd::failed) {]])
set(scenario tests/mutants/auction/auction_slow.yaml)
set(checker auction_holders)
