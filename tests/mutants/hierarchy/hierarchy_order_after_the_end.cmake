# The root answers a repeated offer of a finished job, but has a worker execute one of its tasks as well.
set(source src/protocols/hierarchy/root/elector_jobs.cpp)
replace([[  if (view.peers.contains(from) ||]]
        [[  if (is_root() && office_.closed(job->job)) {
    HierarchyDelegate order;
    order.name = {job->job, 0};
    order.task = job->tasks[0];
    tasks_.root_team().tasks().enqueue(share(std::move(order)));
  }
  if (view.peers.contains(from) ||]])
set(scenario tests/mutants/hierarchy/hierarchy_late_offer.yaml)
set(checker job_finality)
