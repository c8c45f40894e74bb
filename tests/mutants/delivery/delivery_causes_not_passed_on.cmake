# Dependencies are those of the sender itself: they are not transitive (as in a published causal layer).
set(source src/protocols/delivery/causal/causal.cpp)
replace([[  knowledge_.learn(header.sent(), header.shape());
]] [[]])
set(scenario tests/mutants/delivery/delivery_causes.yaml)
set(checker causal_order)
