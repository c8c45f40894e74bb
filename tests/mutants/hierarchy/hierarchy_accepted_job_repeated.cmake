# An elected root begins every job whose end it has not heard of.
set(source src/protocols/hierarchy/root/owner_check.cpp)
replace([[  return answer && job <= answer->latest &&]] [[  return answer && job == 0 &&]])
set(scenario tests/mutants/hierarchy/hierarchy_missed_end.yaml)
set(checker job_finality)
