# A replica installs any snapshot that arrives, whether or not it is the offered one.
set(source src/protocols/consensus/state_transfer.cpp)
replace([[ || snapshot->name() != *search_->chosen]]
        [[]])
set(scenario tests/mutants/consensus/tendermint_false_content.yaml)
set(checker total_order)
