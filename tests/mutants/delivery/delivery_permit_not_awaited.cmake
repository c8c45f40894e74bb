# An agent sends without waiting for the permits of the messages that it has delivered.
set(source src/protocols/delivery/causal/causal_sending.cpp)
replace([[  if (compact.permit > 0) awaited_.push_back({from, envelope, view.now});
]] [[]])
set(scenario tests/mutants/delivery/delivery_permits.yaml)
set(checker causal_order)
