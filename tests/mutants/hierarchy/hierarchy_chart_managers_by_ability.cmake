# The root takes the shape of the chart, but chooses the managers itself.
set(source src/protocols/hierarchy/root/planning.cpp)
replace([[if (!charted_.empty()) {]]
        [[if (false) {]])
set(scenario tests/mutants/hierarchy/hierarchy_charted.yaml)
set(checker expect)
