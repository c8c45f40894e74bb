# A bid counts for whoever it says it is of.
set(source src/protocols/auction/auctioneer.cpp)
replace([[  Session* session = sessions_.find(bid->auction);]]
        [[  from = bid->bidder;
  Session* session = sessions_.find(bid->auction);]])
replace([[  if (!view.crypto.verify(bid, from)) return "the signature does not fit";
]]
        [[]])
set(scenario tests/mutants/auction/auction_false_name.yaml)
set(checker auction_bids)
