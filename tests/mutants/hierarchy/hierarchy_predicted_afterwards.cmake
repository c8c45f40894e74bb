# What is expected of a job is said when it has begun.
set(source src/protocols/hierarchy/root/root_office.cpp)
replace([[  out.emit(schedule(epoch, ledger, nodes, progress, std::move(start_up), std::move(plan)));
  out.emit(JobStarted{.epoch = epoch, .job = id});]]
        [[  out.emit(JobStarted{.epoch = epoch, .job = id});
  out.emit(schedule(epoch, ledger, nodes, progress, std::move(start_up), std::move(plan)));]])
set(scenario scenarios/hierarchy/tree.yaml)
set(checker prediction)
