# A slot without requests takes time too.
set(source src/protocols/consensus/execution_layer.cpp)
replace([[const Record* event = event_of_effect(wanted);]]
        [[const Record* event = event_of_effect(wanted);
    if (const auto* decided = event ? event->as<Decided>() : nullptr) add_request(decided->sequence, 1);]])
set(scenario tests/mutants/consensus/execution_empty_blocks.yaml)
set(checker expect)
