# An entry replaces the earlier entries of its agents as a whole.
set(source src/simulator/scenario/groups/per_agent.cpp)
replace([[entries_by_rank[members.rank(id)].push_back(entry);]]
        [[entries_by_rank[members.rank(id)] = {entry};]])
set(scenario tests/mutants/consensus/per_agent_two_entries.yaml)
set(checker expect)
