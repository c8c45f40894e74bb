# A member sends its further profiles at once, instead of in its turn.
set(source src/protocols/hierarchy/bundles/profile_relay.cpp)
replace([[4 * std::uint64_t{rules_.members.rank(view.self)}]]
        [[0]])
set(scenario tests/mutants/hierarchy/hierarchy_profiles_after_partition.yaml)
set(checker expect)
