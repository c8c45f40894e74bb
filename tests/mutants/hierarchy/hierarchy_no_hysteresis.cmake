# The root changes its organisation for any gain, and as often as it likes.
set(source src/protocols/hierarchy/member/formation.cpp)
replace([[  if (!may_change(view)) return;]] [[]])
set(scenario tests/mutants/hierarchy/hierarchy_restless.yaml)
set(checker reorganisations)
