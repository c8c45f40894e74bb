# What is expected of a job is said when it has begun.
set(source src/protocols/hierarchy/root/root_office.cpp)
replace([[  out.emit(std::move(predicted));
  out.emit(JobStarted{.epoch = epoch, .job = id});]]
        [[  out.emit(JobStarted{.epoch = epoch, .job = id});
  out.emit(std::move(predicted));]])
set(scenario scenarios/hierarchy/tree.yaml)
set(checker prediction)
