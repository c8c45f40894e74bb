# A client that does not recognise its answers.
set(source src/protocols/maelstrom/client.cpp)
replace([[message.from == node_]] [[message.from != node_]])
set(scenario tests/mutants/maelstrom/program_echo.yaml)
set(checker operations)
