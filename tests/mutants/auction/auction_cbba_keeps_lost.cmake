# CBBA: who is outbid keeps the task.
set(source src/protocols/auction/cbba/static.cpp)
replace([[    finals_.apply(builder_.beliefs());
    builder_.give_up_lost();
]]
        [[]])
set(scenario tests/mutants/auction/auction_bundles.yaml)
set(checker cbba_bundles)
