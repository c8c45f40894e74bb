# The root mixes the skills in each team, whatever the chart says.
set(source src/protocols/hierarchy/root/planning.cpp)
replace([[charted_.empty() ? seats_in_mixed_teams(shape, skills) : seats_in_chart(skills)]]
        [[seats_in_mixed_teams(shape, skills)]])
set(scenario tests/mutants/hierarchy/hierarchy_charted.yaml)
set(checker expect)
