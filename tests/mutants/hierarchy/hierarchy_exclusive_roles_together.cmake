# Roles that exclude each other are given to the same agents.
set(source src/protocols/hierarchy/root/planning.cpp)
replace([[push_back(role == one || role == other);]] [[push_back(0);]])
set(scenario scenarios/hierarchy/roles.yaml)
set(checker capacity)
