# What has been agreed is how many bundles are next, and not whose.
set(source src/protocols/delivery/atomic_broadcast.cpp)
replace([[bundles_.find({ordered_[0].client, ordered_[0].request})]] [[bundles_.begin()]])
set(scenario tests/mutants/delivery/delivery_agreed.yaml)
set(checker common_order)
