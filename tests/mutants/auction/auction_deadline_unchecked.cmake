# A bid that comes after the deadline is taken all the same, as long as nothing has been awarded.
set(source src/protocols/auction/auctioneer.cpp)
replace([[if (session->settled || view.now > session->deadline) return BidRefused::kLate;]]
        [[if (session->over()) return BidRefused::kLate;]])
set(scenario tests/mutants/auction/auction_sniped.yaml)
set(checker auction_bids)
