# Programs are told nonsense first, and do not survive it.
set(source src/protocols/programs/maelstrom.cpp)
replace([[{"type", "init"}]] [[{"type", "inti"}]])
set(scenario tests/mutants/maelstrom/program_echo.yaml)
set(checker programs)
