# A result that races the recall of a stopped job settles its task again.
set(source src/protocols/hierarchy/root/root_office.cpp)
replace([[  if (!known) return jobs_.keep_early_result(result);]]
        [[  if (!known && closed(result.name.job))
    out.emit(TaskSettled{.epoch = epoch, .job = result.name.job, .task = result.name.task, .reason = {}});
  if (!known) return jobs_.keep_early_result(result);]])
set(scenario tests/mutants/hierarchy/hierarchy_failing.yaml)
set(checker completion)
