# An agent whose host was off waits for a timer that went with it.
set(source src/protocols/delivery/reliable/reliable_layer.cpp)
replace([[    armed_ = kNever;
    want_next();
    answer_owed(view, kNoAttempt, out);
]] [[]])
set(scenario tests/mutants/delivery/delivery_off.yaml)
set(checker conservation)
