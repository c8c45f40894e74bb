# What has been agreed is how many bundles are next, and not whose.
set(source src/protocols/delivery/total/atomic_log.cpp)
replace([[stored_.find(*slot.name)]] [[stored_.begin()]])
set(scenario tests/mutants/delivery/delivery_agreed.yaml)
set(checker common_order)
