# Bertsekas: bidding is over after three rounds.
set(source src/protocols/auction/selling/price_rounds.cpp)
replace([[return agreed_ = quiet_ >= kQuietRounds;]]
        [[return agreed_ = round_ > 3;]])
set(scenario tests/mutants/auction/auction_rounds.yaml)
set(checker auction_epsilon)
