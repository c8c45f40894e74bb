# Continuous CBBA: a silent agent keeps its tasks.
set(source src/protocols/auction/cbba/continuous.cpp)
replace([[if (!has_quorum_ || !reallocates()) return;]]
        [[if (has_quorum_) return;]])
set(scenario tests/mutants/auction/auction_bundle_stream.yaml)
set(checker cbba_bundles)
