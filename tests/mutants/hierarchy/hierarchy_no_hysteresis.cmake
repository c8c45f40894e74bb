# The root changes its organisation for any gain, and as often as it likes.
set(source src/protocols/hierarchy/root/reorganiser.cpp)
replace([[  if (!calm_has_passed(view)) return;]] [[]])
set(scenario tests/mutants/hierarchy/hierarchy_restless.yaml)
set(checker reorganisations)
