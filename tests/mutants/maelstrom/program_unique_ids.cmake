# All programs are told the same name.
set(source src/protocols/programs/maelstrom.cpp)
replace([[{"node_id", names_.of(view.self)}]] [[{"node_id", names_.of(view.peers.first)}]])
set(scenario tests/mutants/maelstrom/program_unique_ids.yaml)
set(checker unique_ids)
