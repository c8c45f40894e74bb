# Continuous CBBA: a claim is held without news of the other agents.
set(source src/protocols/auction/cbba/continuous.cpp)
replace([[tasks_.heard()[rank] > stamp]]
        [[stamp >= Time()]])
set(scenario tests/mutants/auction/auction_bundle_stream.yaml)
set(checker cbba_bundles)
