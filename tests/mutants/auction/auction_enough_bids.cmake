# Three bids are enough: later ones are refused, although they are in time.
set(source src/protocols/auction/auctioneer.cpp)
replace([[  if (bid.bidder != from) return "somebody else's bid";]]
        [[  if (session->bids.size() == 3) return "enough bids";
  if (bid.bidder != from) return "somebody else's bid";]])
set(scenario tests/mutants/auction/auction_sealed.yaml)
set(checker auction_trust)
