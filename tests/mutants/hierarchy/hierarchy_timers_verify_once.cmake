# The timers assume that the root has all its time for verifying results.
set(source src/protocols/hierarchy/timers.cpp)
replace([[kVerifyStretch = 4;]]
        [[kVerifyStretch = 1;]])
set(scenario tests/mutants/hierarchy/hierarchy_bundled_signatures.yaml)
set(checker expect)
