# The payment is booked twice.
set(source src/protocols/auction/auctioneer_contracts.cpp)
replace([[    pay(session.number, task, contract, out);
]]
        [[    pay(session.number, task, contract, out);
    pay(session.number, task, contract, out);
]])
set(scenario tests/mutants/auction/auction_plain.yaml)
set(checker auction_payments)
