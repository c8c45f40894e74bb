# VCG pays the mean of the price and the correct payment, which rewards a higher price.
set(source src/protocols/auction/mechanisms/vcg.cpp)
replace([[tasks[task].reserve - prices.at(savings[place].right)]]
        [[tasks[task].reserve - (prices.at(savings[place].right) + savings[place].gain) / 2]])
set(scenario tests/mutants/auction/auction_vcg_large.yaml)
set(checker auction_dominance)
