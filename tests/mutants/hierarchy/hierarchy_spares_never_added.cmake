# The root keeps its first staff, whatever happens to it.
set(source src/protocols/hierarchy/root/root_office_staffing.cpp)
replace([[if (!nodes.empty() && forecast.try_nodes(nodes, in_teams(), {}).meets_deadlines) return false;]]
        [[if (!nodes.empty()) return false;]])
set(scenario tests/mutants/hierarchy/hierarchy_staffed.yaml)
set(checker completion)
