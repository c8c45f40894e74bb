# Whatever is written to n1 is lost.
set(source src/protocols/programs/maelstrom.cpp)
replace([[if (!to) return refuse(]] [[if (message.dest == "n1") return;
    if (!to) return refuse(]])
set(scenario tests/mutants/maelstrom/program_broadcast.yaml)
set(checker set_full)
