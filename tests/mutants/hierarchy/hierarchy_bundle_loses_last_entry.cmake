# The receiver of a bundle drops its last entry. Heartbeats repair that, but late.
set(source src/protocols/hierarchy/bundles/branch_bundler.cpp)
replace([[if (entry) take_entry(]]
        [[if (entry && entry != bundle->entries.back()) take_entry(]])
set(scenario tests/mutants/hierarchy/hierarchy_bundles.yaml)
set(checker expect)
