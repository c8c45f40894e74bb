# The lowest bid wins and is still paid the reserve, so bidding below the true cost is profitable.
set(source unison.cpp)
replace([[best_two(bids, better_lot)]] [[best_two(bids, better_price)]])
set(scenario scenarios/unison.yaml)
set(checker auction_dominance)
