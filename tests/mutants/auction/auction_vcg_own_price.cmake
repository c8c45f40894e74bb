# VCG pays what was asked.
set(source src/protocols/auction/mechanisms/vcg.cpp)
replace([[tasks[task].reserve - prices.at(savings[place].right)]]
        [[tasks[task].reserve - savings[place].gain]])
set(scenario tests/mutants/auction/auction_vcg.yaml)
set(checker auction_optimum)
