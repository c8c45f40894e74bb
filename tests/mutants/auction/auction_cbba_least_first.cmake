# CBBA: the tasks that add least first.
set(source src/protocols/auction/cbba/builder.cpp)
replace([[way.gain <= best_way.gain]]
        [[way.gain >= best_way.gain]])
set(scenario tests/mutants/auction/auction_shuttles.yaml)
set(checker cbba_bundles)
