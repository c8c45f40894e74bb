# A client that says something else than it tells the checker.
set(source src/protocols/maelstrom/workloads/echo.cpp)
replace([[{"echo", words}}]] [[{"echo", words + "?"}}]])
set(scenario tests/mutants/maelstrom/program_echo.yaml)
set(checker echoes)
