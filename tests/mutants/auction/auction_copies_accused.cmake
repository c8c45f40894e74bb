# A copy of a bid is taken for a second bid.
set(source src/protocols/auction/assessment/testimony.cpp)
replace([[!one.same_place(other) || one.content == other.content]]
        [[!one.same_place(other)]])
set(scenario tests/mutants/auction/auction_copies.yaml)
set(checker accountability)
