# CBBA: who is outbid keeps the task.
set(source src/protocols/auction/cbba.cpp)
replace([[    finals_.apply(beliefs_);
    give_up_lost(view.self);
]]
        [[]])
set(scenario tests/mutants/auction/auction_bundles.yaml)
set(checker cbba_bundles)
