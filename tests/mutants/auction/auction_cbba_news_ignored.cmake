# CBBA: word of third agents is never newer.
set(source src/protocols/auction/cbba/bundle_consensus.cpp)
replace([[return group.contains(of) && table.heard[group.rank(of)] > own.heard[group.rank(of)];]]
        [[return false;]])
set(scenario tests/mutants/auction/auction_bundles.yaml)
set(checker cbba_bundles)
