# What is thrown away because it is beyond the window is acknowledged all the same.
set(source src/protocols/delivery/reliable/reliable_receiving.cpp)
replace([[      return acknowledge(from, incoming, envelope.sequence, envelope.attempt, false, out);
  }]] [[      return acknowledge(from, incoming, envelope.sequence, envelope.attempt, true, out);
  }]])
set(scenario tests/mutants/delivery/delivery_narrow.yaml)
set(checker sender_belief)
