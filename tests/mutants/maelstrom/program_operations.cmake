# A client that does not recognise its answers.
set(source src/protocols/maelstrom/client.cpp)
replace([[id != asked_]] [[id != asked_ + 1]])
set(scenario tests/mutants/maelstrom/program_echo.yaml)
set(checker operations)
