# An elector does not verify the profiles that a collector passes on.
set(source src/protocols/hierarchy/bundles/profile_relay.cpp)
replace([[if (!view.crypto.verify(envelope, envelope.author)) return false;]]
        [[]])
set(scenario tests/mutants/hierarchy/hierarchy_false_collector.yaml)
set(checker expect)
