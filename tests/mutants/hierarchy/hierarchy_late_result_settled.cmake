# A result that races the recall of a stopped job settles its task again.
set(source src/protocols/hierarchy/root/root_office.cpp)
replace([[    if (const auto offer = jobs_.find(result.name.job); offer != jobs_.end() && result.completed)]]
        [[    if (closed(result.name.job))
      out.emit(TaskSettled{.epoch = epoch, .job = result.name.job, .task = result.name.task, .reason = {}});
    if (const auto offer = jobs_.find(result.name.job); offer != jobs_.end() && result.completed)]])
set(scenario tests/mutants/hierarchy/hierarchy_failing.yaml)
set(checker completion)
