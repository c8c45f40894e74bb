# A worker goes on with the tasks that were recalled.
set(source src/protocols/hierarchy/member/labour.cpp)
replace([[  if (item == queue_.end()) return nullptr;
  const bool under_way]] [[  if (item == queue_.end() || item->started) return nullptr;
  const bool under_way]])
set(scenario tests/mutants/hierarchy/hierarchy_expiring.yaml)
set(checker job_stop)
