# An entry applies to all agents of its group.
set(source src/simulator/scenario/groups/per_agent.cpp)
replace([[return select_agents(*written, draft_.scenario.roster, diagnostics);]]
        [[return {members_};]])
set(scenario tests/mutants/consensus/per_agent_backup.yaml)
set(checker expect)
