# A receiver that has restarted takes every later message for a stale one.
set(source src/protocols/delivery/reliable/at_most_once.cpp)
replace([[    const auto* message = std::get_if<Message>(&input);]]
        [[    if (std::holds_alternative<Restarted>(input))
      for (auto& [from, incoming] : incoming_) incoming.epoch = UINT64_MAX;
    const auto* message = std::get_if<Message>(&input);]])
set(scenario tests/mutants/delivery/delivery_churned.yaml)
set(checker no_duplication)
