# The winner is promised what it asked for, whatever the mechanism says.
set(source src/protocols/auction/selling/session.cpp)
replace([[contract.payment = settled_task.payment;]]
        [[contract.payment = contract.offer.price;]])
set(scenario tests/mutants/auction/auction_sealed.yaml)
set(checker auction_trust)
