# What was ordered twice is executed twice.
set(source src/protocols/consensus/service.cpp)
replace([[if (request->number <= session.executed) continue;  // ordered twice, executed once]]
        [[]])
set(scenario tests/mutants/consensus/repeating.yaml)
set(checker integrity)
