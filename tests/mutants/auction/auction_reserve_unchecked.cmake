# Bids above the reserve are considered.
set(source src/protocols/auction/assessment/evaluation.cpp)
replace([[if (offer.price > task.reserve) return {BidLimit::reserve, over_reserve(terms, task, offer)};]]
        [[if (offer.price < 0) return {BidLimit::reserve, over_reserve(terms, task, offer)};]])
set(scenario tests/mutants/auction/auction_shading.yaml)
set(checker auction_awards)
