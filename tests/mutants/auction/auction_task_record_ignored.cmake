# An auctioneer with records by task assesses each bidder by all its contracts.
set(source src/protocols/auction/detail/bidder_records.cpp)
replace([[if (!is_by_task_) return overall;]]
        [[if (!task_name.empty()) return overall;]])
set(scenario tests/mutants/auction/auction_specialists.yaml)
set(checker auction_awards)
