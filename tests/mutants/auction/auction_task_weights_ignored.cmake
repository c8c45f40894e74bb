# The call publishes the weights of its task, but the bids are scored by the auctioneer's.
set(source src/protocols/auction/auctioneer.cpp)
replace([[const AuctionTerms terms = options_.terms_for(terms_, session.tasks);]]
        [[const AuctionTerms terms = options_.terms_for(terms_, {});]])
set(scenario tests/mutants/auction/auction_task_weights.yaml)
set(checker auction_awards)
