# A receiver that restarts forgets the messages that wait for their turn, but still takes them for duplicates.
set(source src/protocols/delivery/reliable/reliable_persistence.cpp)
replace([[  for (const auto& [place, copy] : journal_->inbox()) hand_over(view, place, copy.body, out);
]] [[]])
set(scenario tests/mutants/delivery/delivery_durable_held.yaml)
set(checker conservation)
set(explored tests/mutants/delivery/delivery_durable.yaml conservation)
