# A worker gives up a role in which it is working.
set(source src/protocols/hierarchy/role_switching.cpp)
replace([[kept = held_ & busy;]] [[kept = held_ & busy & wanted;]])
set(scenario tests/mutants/hierarchy/hierarchy_switching.yaml)
set(checker capacity)
