# A peer never requests a message again, so one peer that advertises without serving keeps it from the message.
set(source src/protocols/gossip/pull.cpp)
replace([[ != round_of(view)) requested_.clear();]] [[ > round_of(view)) requested_.clear();]])
set(scenario scenarios/gossip/advertise_only.yaml)
set(checker coverage)
