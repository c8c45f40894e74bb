# A peer never requests a message again, so one peer that advertises without serving keeps it from the message.
set(source src/protocols/gossip/pull.cpp)
replace([[requests_.advance(round_of(view));]] [[requests_.advance(0);]])
set(scenario scenarios/gossip/advertise_only.yaml)
set(checker coverage)
